//! The report of a verification.

use std::collections::BTreeMap;

use exams::Stage;
use protocol::{hash::Hash, time::Instant};
use serde::Serialize;

use crate::{
    publication::{Leaf, Manifest},
    summary::Counts,
};

/// The maximum number of faults of one kind, or routine changes of one group, that a report for people shows. The rest
/// are only counted.
const SHOWN_MAX: usize = 20;

/// The findings of a verification. The publication has passed if `faults` is empty.
#[derive(Debug, Clone, Serialize)]
pub struct Report {
    /// Whether the exam is a test, which one examiner could decide alone. Omitted from the JSON if false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_test: bool,
    /// The exam's short name.
    pub exam: String,
    pub title: String,
    pub board: String,
    /// Who approved the closing. The text mentions it if one officer could approve alone.
    pub closed_by: String,
    pub number: u32,
    pub stage: Stage,
    /// The board's note to the public.
    pub note: String,
    /// When the publication was made.
    pub at: Instant,
    /// The Merkle root that the board signed.
    pub root: Hash,
    /// The public key that signed `root`.
    pub key: String,
    pub candidates: u32,
    /// The counts by status that the publication declares.
    pub counts: Counts,
    /// The papers that formed the scale of the normalisation. Empty for an exam with one paper, and for a candidate's
    /// file.
    pub scale: Vec<String>,
    /// For a candidate's file, their name and what is declared about them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub candidate: Option<Candidate>,
    /// What was compared or computed, in English.
    pub checked: Vec<String>,
    /// What the board changed after the closing, for people to judge. Unusual changes come first and routine changes
    /// last, and none is left out.
    pub listed: Vec<String>,
    /// What changed between the opening of the first sitting and a closing, for people to judge. Routine changes are
    /// only counted.
    pub during_exam: Vec<String>,
    /// Every change that `during_exam` covers, as its edition signed it, including routine changes.
    pub differences: Vec<exams::difference::Difference>,
    /// What could not be checked with the supplied files, in English.
    pub unchecked: Vec<String>,
    pub faults: Vec<Fault>,
    pub fault_counts: BTreeMap<FaultKind, u64>,
    /// The lines that [`Self::finish`] moves to the start of `listed`.
    #[serde(skip)]
    first: Vec<String>,
    /// The lines that [`Self::finish`] moves to the end of `listed`.
    #[serde(skip)]
    routine: Vec<String>,
    /// For each group in `routine`, its number of lines and the phrase that describes them.
    #[serde(skip)]
    groups: Vec<(usize, String)>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Candidate {
    /// The candidate's name, as the closing or an exception signed it.
    pub name: String,
    /// The candidate's leaf in the publication.
    pub declared: Leaf,
}

/// One thing that an honest publication cannot have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Fault {
    /// The kind of fault. Programs should match on this, because `text` may be reworded.
    pub kind: FaultKind,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultKind {
    /// A file is not the one that was signed.
    Altered,
    /// The key is not the closing's, or an observer has not signed.
    Signature,
    /// A sheet differs from the closing's, and no exception admits that.
    ChangedSheet,
    /// Somebody has a sheet or a result who had no sheet at the closing.
    AddedCandidate,
    /// Somebody who had a sheet at the closing has none, or no result.
    MissingCandidate,
    /// A result does not follow from the sheet, the key, the marks and the rules.
    WrongResult,
    /// An answer key differs in a way that the manifest does not list.
    UnlistedKeyChange,
    /// An edition of the sheets is missing from the manifest's list.
    UnlistedException,
    /// Marks, rules, orders or sittings differ from what was signed before, and that is not listed.
    UnlistedChange,
    /// The board has signed two publications with one number.
    SameNumber,
}

impl Report {
    pub(super) fn new(manifest: &Manifest, root: Hash) -> Self {
        let mut report = Self {
            is_test: manifest
                .editions
                .iter()
                .any(|one| one.by.ends_with(exams::edition::TEST_MARK)),
            exam: manifest.exam.clone(),
            title: manifest.title.clone(),
            board: manifest.board.clone(),
            closed_by: manifest.editions.first().map_or_default(|one| one.by.clone()),
            number: manifest.heading.number,
            stage: manifest.heading.stage,
            note: manifest.heading.note.clone(),
            at: manifest.heading.at,
            root,
            key: manifest.key.clone(),
            candidates: manifest.candidates,
            counts: manifest.counts.clone(),
            scale: Vec::new(),
            candidate: None,
            checked: Vec::new(),
            listed: Vec::new(),
            during_exam: Vec::new(),
            differences: Vec::new(),
            unchecked: Vec::new(),
            faults: Vec::new(),
            fault_counts: BTreeMap::new(),
            first: Vec::new(),
            routine: Vec::new(),
            groups: Vec::new(),
        };
        let (number, earlier) = (manifest.heading.number, manifest.heading.previous.len());
        if number as usize != earlier + 1 {
            report.fault(
                FaultKind::SameNumber,
                format!("publication {number} names {earlier} that came before it"),
            );
        }
        report
    }

    pub(super) fn fault(&mut self, kind: FaultKind, text: String) {
        *self.fault_counts.entry(kind).or_default() += 1;
        self.faults.push(Fault { kind, text });
    }

    /// Lists a change that an honest exam rarely has, before all others.
    pub(super) fn list_first(&mut self, line: String) {
        self.first.push(line);
    }

    /// Lists a group of routine changes, which [`Self::listed_briefly`] may shorten. `more` is the phrase that follows
    /// the count of the omitted lines. Any other change goes straight into `listed`.
    pub(super) fn list(&mut self, lines: Vec<String>, more: &str) {
        self.groups.push((lines.len(), more.to_owned()));
        self.routine.extend(lines);
    }

    /// Returns `listed` shortened for people: the rest of each long group of routine changes is replaced by a count.
    pub fn listed_briefly(&self) -> Vec<String> {
        let routine: usize = self.groups.iter().map(|(count, _)| count).sum();
        let mut from = self.listed.len().saturating_sub(routine);
        let mut lines = self.listed[..from].to_vec();
        for (count, more) in &self.groups {
            lines.extend(self.listed.iter().skip(from).take(SHOWN_MAX.min(*count)).cloned());
            lines.extend(
                (*count > SHOWN_MAX)
                    .then(|| format!("{} more {more}; the report as JSON has each", count - SHOWN_MAX)),
            );
            from += count;
        }
        lines
    }

    /// Returns `faults` shortened for people: every added candidate, and the first faults of each other kind.
    pub fn faults_briefly(&self) -> Vec<&Fault> {
        let mut seen = BTreeMap::<FaultKind, usize>::new();
        let is_shown = |one: &&Fault| {
            let count = seen.entry(one.kind).or_default();
            *count += 1;
            *count <= SHOWN_MAX || one.kind == FaultKind::AddedCandidate
        };
        self.faults.iter().filter(is_shown).collect()
    }

    pub(super) fn finish(mut self) -> Self {
        self.listed.splice(..0, self.first.drain(..));
        self.listed.append(&mut self.routine);
        self.unchecked
            .push(format!("whether a publication after {} exists", self.number));
        if !self.faults.is_empty() {
            self.checked.clear();
        }
        // The signer wrote parts of these texts. Strip control characters, because a terminal escape sequence could
        // erase a line of the report.
        let lines = self
            .listed
            .iter_mut()
            .chain(&mut self.checked)
            .chain(self.faults.iter_mut().map(|one| &mut one.text));
        let name = self.candidate.as_mut().map(|one| &mut one.name);
        for text in
            lines
                .chain(name)
                .chain([&mut self.exam, &mut self.title, &mut self.board, &mut self.note])
        {
            *text = text.replace(char::is_control, " ");
        }
        self
    }
}

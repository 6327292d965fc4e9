//! What a check has found.

use std::collections::BTreeMap;

use exams::Stage;
use protocol::{hash::Hash, time::Instant};
use serde::Serialize;

use crate::{
    publication::{Leaf, Manifest},
    summary::Counts,
};

/// Faults of one kind that are named. The others are counted.
const NAMED_MAX: u64 = 20;

/// Changed sheets of one edition, or changed marks, that get a line each.
const LISTED_MAX: usize = 1_000;

/// What was found. The publication stands if there are no `faults`.
#[derive(Debug, Clone, Serialize)]
pub struct Report {
    /// The exam's short name.
    pub exam: String,
    /// The exam's title.
    pub title: String,
    /// The board's name.
    pub board: String,
    /// The publication's number.
    pub number: u32,
    /// What it declares.
    pub stage: Stage,
    /// The board's words to the public.
    pub note: String,
    /// When it was made.
    pub at: Instant,
    /// What the board signed.
    pub root: Hash,
    /// The key that signed it.
    pub key: String,
    /// How many registrations it has.
    pub candidates: u32,
    /// As it declares them.
    pub counts: Counts,
    /// For a candidate's file, their name and what is declared about them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub candidate: Option<Candidate>,
    /// What was compared or computed, in English.
    pub checked: Vec<String>,
    /// What the board changed after the closing, for people to judge.
    pub listed: Vec<String>,
    /// What these files cannot show.
    pub unchecked: Vec<String>,
    /// At most 20 of each kind.
    pub faults: Vec<Fault>,
    /// How many there are of each kind.
    pub fault_counts: BTreeMap<FaultKind, u64>,
}

/// Whom a candidate's file is about.
#[derive(Debug, Clone, Serialize)]
pub struct Candidate {
    /// As the closing or an exception signed it.
    pub name: String,
    /// Their line of the publication.
    pub declared: Leaf,
}

/// One thing that an honest publication cannot have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Fault {
    /// What a program matches on, because the text may be reworded.
    pub kind: FaultKind,
    /// For people, in English.
    pub text: String,
}

/// The ways in which a publication can be false.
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
            exam: manifest.exam.clone(),
            title: manifest.title.clone(),
            board: manifest.board.clone(),
            number: manifest.heading.number,
            stage: manifest.heading.stage,
            note: manifest.heading.note.clone(),
            at: manifest.heading.at,
            root,
            key: manifest.key.clone(),
            candidates: manifest.candidates,
            counts: manifest.counts.clone(),
            candidate: None,
            checked: Vec::new(),
            listed: Vec::new(),
            unchecked: Vec::new(),
            faults: Vec::new(),
            fault_counts: BTreeMap::new(),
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
        let count = self.fault_counts.entry(kind).or_default();
        *count += 1;
        if *count <= NAMED_MAX {
            self.faults.push(Fault { kind, text });
        }
    }

    /// Lists changes for people to judge. `more` says what those beyond the bound are.
    pub(super) fn list(&mut self, lines: Vec<String>, more: &str) {
        let beyond = lines.len().saturating_sub(LISTED_MAX);
        self.listed.extend(lines.into_iter().take(LISTED_MAX));
        self.listed
            .extend((beyond > 0).then(|| format!("{beyond} more {more}")));
    }

    pub(super) fn finish(mut self) -> Self {
        self.unchecked
            .push(format!("whether a publication after {} exists", self.number));
        if !self.faults.is_empty() {
            self.checked.clear();
        }
        // The signer wrote parts of these, and a terminal's escape sequence could erase a line of the report.
        let lines = self
            .listed
            .iter_mut()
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

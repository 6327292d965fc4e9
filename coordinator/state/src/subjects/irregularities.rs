//! Irregularities: actions by a single person, or records from a node, that may distort a result. They are allowed, but
//! are recorded permanently. Each appears as an incident, as a warning on the sitting's scores, and in the preview of a
//! closing.
//!
//! A cluster without officers, or in which one officer approves alone, records only the irregularities found in frames,
//! such as answers after a closing. Whoever runs it is accountable to nobody.
//!
//! An examiner's test has none. Only its answers after a closing are recorded, and they are no incident.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    frame::Frame,
    ids::{CandidateId, SittingId},
    record::{Event, Record, SubmittedBy},
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        wording::list,
    },
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
    subjects::countersigned::is_own_name,
};

/// The maximum number of candidates that one row names.
const NAMED_MAX: usize = 20;

tables! {
    pub(crate) struct Irregularities {
        /// One row for each sitting, kind and person.
        all: Table<(SittingId, Number), Irregularity> = Table::new(90_u8),
    }
}

/// All occurrences of one kind of irregularity in one sitting, by one person or node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Irregularity {
    /// The sitting whose results may be affected.
    pub sitting: SittingId,
    pub kind: Kind,
    /// The author in the form that the audit log uses, or `node NAME` for a node.
    pub by: String,
    /// When the centre recorded the latest occurrence.
    pub last: Instant,
    /// The number of commands or frames in which it occurred.
    pub count: u64,
    /// The first candidates who were affected, at most 20.
    pub candidates: BTreeSet<CandidateId>,
}

#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    /// Outside an exam: an attempt began, was reopened or received answers after its answer key was opened.
    AnsweredAfterKey = 0,
    /// Like `AnsweredAfterKey`, for late answers. They affect a result only if the scoring policy counts them.
    LateAfterKey = 1,
    /// Outside an exam: candidates' names were changed in the results.
    Renamed = 2,
    /// Outside an exam: the sitting was planned after another sitting of the same paper had opened.
    FurtherSitting = 3,
    /// Outside an exam: marks were entered or withdrawn under the name of another person's account.
    OthersMarks = 4,
    /// Outside an exam: the answer key was corrected with the operators' token, without two officers.
    KeyCorrectedAlone = 5,
    /// The centre ordered an attempt to be reopened, either in an exam or after its answer key was opened.
    Reopened = 6,
    /// In an exam: registrations changed after a sitting had opened.
    Registrations = 7,
    /// In an exam: records arrived that its closing does not cover.
    AfterClosing = 8,
}

/// The possible irregularities of a command, determined before it is applied.
#[derive(Default)]
pub(crate) struct Watch {
    found: Vec<(SittingId, Kind, Vec<CandidateId>)>,
    /// The candidates of each sitting that belongs to no exam and has not closed, to detect whom the command removes
    /// from it.
    members: Vec<(SittingId, RoaringBitmap)>,
    is_further_sitting: bool,
}

impl Irregularity {
    /// Returns the id of this irregularity as an incident. It changes with each further occurrence.
    pub fn id(&self) -> u64 {
        number(&format!(
            "{} {} {} {}",
            self.sitting, self.kind as u8, self.by, self.count
        ))
        .0
    }

    /// Describes the irregularity, as a clause in which "it" refers to the sitting.
    pub fn text(&self) -> String {
        let more = if self.candidates.len() < NAMED_MAX {
            ""
        } else {
            " and perhaps others"
        };
        let (by, who) = (&self.by, format!("{}{more}", list(&self.candidates)));
        match self.kind {
            Kind::AnsweredAfterKey => {
                format!("{by} took answers of {who} after the answer key could be read")
            }
            Kind::LateAfterKey => {
                format!("{by} took late answers of {who} after the answer key could be read")
            }
            Kind::Renamed => format!("{by} alone changed the names of {who} in the results"),
            Kind::FurtherSitting => {
                format!("{by} alone planned it, after another sitting of its paper had opened")
            }
            Kind::OthersMarks => format!("{by} alone entered or withdrew marks under another account's name"),
            Kind::KeyCorrectedAlone => {
                "the operators' token corrected its answer key without two officers".into()
            }
            Kind::Reopened => format!("{by} alone had the exams of {who} opened again"),
            Kind::Registrations => {
                format!("{by} alone changed the registrations of {who} after the exam had begun")
            }
            Kind::AfterClosing => {
                format!("{by} delivered answers of {who} after the closing; they count only by an exception")
            }
        }
    }
}

fn number(text: &str) -> Number {
    let mut bytes = [0; 8];
    blake3::Hasher::new()
        .update(text.as_bytes())
        .finalize_xof()
        .fill(&mut bytes);
    Number(u64::from_be_bytes(bytes))
}

/// Whether a record can change an attempt's answers.
pub fn is_material(record: &Record) -> bool {
    match &record.event {
        Event::Started { .. } | Event::Answered { .. } | Event::Reopened { .. } => true,
        Event::Submitted(submission) => submission.by != SubmittedBy::Deadline,
        _ => false,
    }
}

impl State {
    pub fn irregularities(&self) -> impl Iterator<Item = &Irregularity> {
        self.subjects.irregularities.all.values()
    }

    /// Whether `one` reports records that arrived after a closing, and officers have since admitted their district's
    /// logs by an exception.
    pub fn is_admitted(&self, one: &Irregularity) -> bool {
        let admitted = || {
            let original = self.original_of(one.sitting).ok()?;
            let site = self.began_at(original.id, *one.candidates.first()?)?;
            let scope = exams::edition::Scope::Logs(site.district);
            self.editions(original.exam()?).find(|row| {
                row.edition
                    .exception
                    .as_ref()
                    .is_some_and(|made| made.scope == scope)
                    && one.last <= row.edition.at
            })
        };
        one.kind == Kind::AfterClosing && admitted().is_some()
    }

    pub(crate) fn watch(&self, Stamped { at, by, command }: &Stamped) -> Watch {
        let mut watch = Watch::default();
        if matches!(command, Command::Frames { .. }) || !self.has_exams() || !self.has_officers() {
            return watch;
        }
        let by_batch = || self.sittings().filter(|one| one.exam_name().is_none());
        let is_by_batch = |id: SittingId| self.sitting(id).is_some_and(|one| one.exam_name().is_none());
        let mut add = |sitting, kind, candidates| watch.found.push((sitting, kind, candidates));
        match command {
            Command::CorrectNames { sitting, names } => {
                add(*sitting, Kind::Renamed, names.iter().map(|(id, _)| *id).collect());
            }
            Command::AssignMarks { sitting, marker, .. } | Command::WithdrawMarks { sitting, marker, .. }
                if is_by_batch(*sitting)
                    && !is_own_name(by, marker)
                    && self.accounts().any(|one| one.profile.is_named(marker)) =>
            {
                add(*sitting, Kind::OthersMarks, Vec::new());
            }
            Command::CorrectKey { paper, .. } => {
                by_batch()
                    .filter(|one| one.paper == *paper)
                    .for_each(|one| add(one.id, Kind::KeyCorrectedAlone, Vec::new()));
            }
            Command::Reopen { order, .. } => {
                let sitting = self.sitting(order.attempt.sitting);
                if sitting
                    .is_some_and(|one| one.exam_name().is_some() || self.key_opened(one.paper).is_some())
                {
                    add(
                        order.attempt.sitting,
                        Kind::Reopened,
                        vec![order.attempt.candidate],
                    );
                }
            }
            // From feature level 10 on, the module `differences` detects these changes instead.
            Command::Subject(SubjectCommand::Exam(command)) if !self.records_differences() => {
                if let Some((sitting, changed)) = self.changed_after_opening(command, *at) {
                    add(sitting, Kind::Registrations, changed);
                }
            }
            Command::ImportCandidates { .. }
            | Command::Enrol { .. }
            | Command::EnrolPastWithdrawn { .. }
            | Command::RemoveCandidate { .. } => {
                let is_open =
                    |one: &&Sitting| *at < self.last_close(one) && self.key_opened(one.paper).is_none();
                watch.members = by_batch()
                    .filter(is_open)
                    .map(|one| (one.id, self.registry.rostered(one)))
                    .collect();
            }
            other => {
                watch.is_further_sitting = other.plan().is_some_and(|(new, _)| {
                    self.is_released(new.paper)
                        && by_batch().any(|one| one.paper == new.paper && one.opens <= *at)
                });
            }
        }
        watch
    }

    /// Records what [`Self::watch`] found, once the command is applied.
    pub(crate) fn record_watched(
        &mut self,
        watch: Watch,
        stamped: &Stamped,
        outcome: &Outcome,
        changes: &mut Changes,
    ) {
        let mut found = watch.found;
        if let (true, Outcome::Sitting(id)) = (watch.is_further_sitting, outcome) {
            found.push((*id, Kind::FurtherSitting, Vec::new()));
        }
        for (sitting, kind, candidates) in found {
            self.record_irregularity((sitting, kind, &stamped.by), candidates, stamped.at, changes);
        }
        for (id, before) in watch.members {
            let gone = before - self.sitting(id).map_or_default(|one| self.registry.rostered(one));
            if !gone.is_empty() {
                let taken_out = &mut self.subjects.keys.taken_out;
                taken_out.put(
                    changes,
                    id,
                    taken_out.get(&id).cloned().unwrap_or_default() | gone,
                );
            }
        }
    }

    /// Records irregularities in a frame that was just merged. It reads the frame only if its log has a sitting that is
    /// closed or whose answer key is open.
    pub(crate) fn watch_frame(&mut self, frame: &Frame, at: Instant, changes: &mut Changes) {
        let log = frame.log();
        let opened = |id: SittingId| self.key_opened(self.sitting(id)?.paper);
        let is_watched = |id| self.closing_of(id).is_some() || opened(id).is_some();
        if !self
            .ledger
            .folded
            .get(&log)
            .is_some_and(|held| held.loaded_sittings().any(is_watched))
        {
            return;
        }
        let mut found = std::collections::BTreeMap::<_, Vec<CandidateId>>::new();
        frame.visit(|sequence, record| {
            let Some(record) = record.filter(is_material) else {
                return;
            };
            let sitting = record.attempt.sitting;
            let kind = match self.closing_of(sitting) {
                Some(row) if sequence > row.edition.heads.of(&log) => Kind::AfterClosing,
                None if opened(sitting).is_some_and(|since| since < record.when.at) => match record.event {
                    Event::Answered { late: true, .. } => Kind::LateAfterKey,
                    Event::Submitted(_) => return,
                    _ => Kind::AnsweredAfterKey,
                },
                Some(_) | None => return,
            };
            found
                .entry((sitting, kind))
                .or_default()
                .push(record.attempt.candidate);
        });
        let by = format!("node {}", self.node(log.node).map_or("", |row| &row.name));
        for ((sitting, kind), candidates) in found {
            self.record_irregularity((sitting, kind, &by), candidates, at, changes);
        }
    }

    /// Records an irregularity if one person alone has added, removed or renamed candidates of a running exam, so that
    /// it appears at once as an incident.
    pub(crate) fn record_changed_persons(
        &mut self,
        sitting: SittingId,
        candidates: Vec<CandidateId>,
        stamped: &Stamped,
        changes: &mut Changes,
    ) {
        if self.has_officers() && !candidates.is_empty() {
            self.record_irregularity(
                (sitting, Kind::Registrations, &stamped.by),
                candidates,
                stamped.at,
                changes,
            );
        }
    }

    fn record_irregularity(
        &mut self,
        (sitting, kind, by): (SittingId, Kind, &str),
        candidates: Vec<CandidateId>,
        at: Instant,
        changes: &mut Changes,
    ) {
        // A test's result must still say whose answers do not count yet.
        if kind != Kind::AfterClosing && self.is_examiners_sitting(sitting) {
            return;
        }
        let (all, key) = (
            &mut self.subjects.irregularities.all,
            (sitting, number(&format!("{} {by}", kind as u8))),
        );
        let mut row = all.get(&key).cloned().unwrap_or_else(|| Irregularity {
            sitting,
            kind,
            by: by.into(),
            last: at,
            count: 0,
            candidates: BTreeSet::new(),
        });
        (row.last, row.count) = (at, row.count + 1);
        for id in candidates {
            if row.candidates.len() < NAMED_MAX {
                row.candidates.insert(id);
            }
        }
        all.put(changes, key, row);
    }
}

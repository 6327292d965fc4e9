//! Records every change (a **difference**) to an exam, from the first moment at which anybody could begin it until its
//! closing. For a candidate who is named in an order on results, such as a disqualification, recording begins with that
//! order.
//!
//! [`State::apply`] compares the exam before and after each command, so a new command needs no code here. The old
//! registrations and access codes come from the rows that the command overwrote, and everything else from a snapshot.
//! No difference is ever deleted.

mod halls;
mod orders;
mod reach;
mod registrations;
mod snapshot;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use exams::difference::{Difference, Origin};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, LogId, Sequence, SittingId},
    sitting::Sitting,
    time::Instant,
};

pub(crate) use self::halls::changes_time;
use self::snapshot::Snapshot;
use crate::{
    SubjectCommand,
    model::{
        act::Act,
        command::{Command, Stamped},
        effects::Changes,
    },
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
    subjects::closings::{ClosingCommand, EditionLabels},
    tables::cohorts::Group,
};

/// An attempt, a kind of record, and that record's id.
type RecordKey = ((SittingId, CandidateId), (Offset, Number));

/// Whether a difference reached the centre before its sitting was closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Arrival {
    /// The exam's next closing signs the difference.
    BeforeClosing = 0,
    /// The difference is signed only if officers admit its record by an exception (a change to a closed exam).
    AfterClosing = 1,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Recorded {
    /// What changed, and who changed it.
    pub difference: Difference,
    /// The log position of the node's record that caused the difference, or `None` if a command caused it.
    pub record: Option<(LogId, Sequence)>,
}

tables! {
    pub(crate) struct Differences {
        /// The differences, numbered from 0 within each exam and [`Arrival`].
        all: PagedTable<((ExamId, Offset), Number), Recorded> = PagedTable::new(200_u8),
        /// The earliest opening time that each exam ever had while a node could have a paper's key. An offline node may
        /// still use that time.
        opens: Table<ExamId, Instant> = Table::new(201_u8),
        /// How many differences the exam had when the closing with this edition number was approved.
        closed: Table<(ExamId, Offset), u64> = Table::new(202_u8),
        /// The highest amount seen for each grant from a hall: milliseconds for extra time, otherwise 1. It
        /// deduplicates a copy of the record in another node's log.
        amounts: PagedTable<RecordKey, u32> = PagedTable::new(203_u8),
    }
}

/// The exams as they were before a command.
#[derive(Default)]
pub(crate) struct Before {
    /// The opening times that are earlier than those in the `opens` table, and must replace them.
    opens: Vec<(ExamId, Instant)>,
    /// The exams that have begun and await a closing.
    running: BTreeMap<ExamId, Snapshot>,
    /// The only examiners' tests that were looked at, or `None` if all were: see [`reach`].
    tests: Option<BTreeSet<ExamId>>,
    /// The exams that have orders on results, such as a disqualification, but have not begun.
    ordered: Vec<ExamId>,
    /// For each exam with a pending request for a closing or an exception, the labels that the edition would sign.
    requested: BTreeMap<ExamId, Option<EditionLabels>>,
}

impl State {
    /// Returns all differences of an exam. Those that arrived after their sitting's closing come last.
    pub fn differences(&self, exam: ExamId) -> impl Iterator<Item = &Difference> {
        let both = [Arrival::BeforeClosing, Arrival::AfterClosing].into_iter();
        let all = both.flat_map(move |arrival| self.differences_in((exam, arrival), 0..u64::MAX));
        all.map(|one| &one.difference)
    }

    /// Returns the differences with these numbers from one of an exam's two lists (one per [`Arrival`]).
    pub fn differences_in(
        &self,
        list: (ExamId, Arrival),
        numbers: Range<u64>,
    ) -> impl Iterator<Item = &Recorded> {
        let keys = key(list, numbers.start)..key(list, numbers.end);
        self.subjects.differences.all.range(keys).map(|(_, one)| one)
    }

    /// Returns how many of an exam's differences have this [`Arrival`].
    pub fn difference_count(&self, list: (ExamId, Arrival)) -> u64 {
        let all = &self.subjects.differences.all;
        let last = all.range(key(list, 0)..=key(list, u64::MAX)).next_back();
        last.map_or(0, |((_, number), _)| number.0 + 1)
    }

    /// The numbers of the differences that an exam's next closing would sign.
    pub fn unsigned_differences(&self, exam: ExamId) -> Range<u64> {
        self.differences_closed_before(exam, u32::MAX)..self.difference_count((exam, Arrival::BeforeClosing))
    }

    /// The numbers of the differences that the closing with this edition number signs.
    pub fn differences_of_edition(&self, exam: ExamId, number: u32) -> Range<u64> {
        self.differences_closed_before(exam, number)..self.differences_closed_before(exam, number + 1)
    }

    /// Returns the candidates affected by a change to a sitting's plan: those assigned to it, and unassigned candidates
    /// who could get it by default.
    pub fn touched_by_plan(&self, sitting: SittingId) -> Vec<CandidateId> {
        let Ok(original) = self.original_of(sitting) else {
            return Vec::new();
        };
        if let Some(named) = self.replacement(original.id).and_then(|one| one.candidates()) {
            return named.iter().copied().collect();
        }
        let ids = original.exam().map_or_default(|exam| {
            self.registry.cohorts.select_in(exam, |cohort| {
                original.districts.contains(&cohort.district)
                    && matches!(cohort.group, Group::Exam(_, own) if own.is_none_or(|own| own == original.id))
            })
        });
        ids.into_iter().map(CandidateId).collect()
    }

    fn differences_closed_before(&self, exam: ExamId, edition: u32) -> u64 {
        let closed = &self.subjects.differences.closed;
        let last = closed
            .range((exam, Offset(0))..(exam, Offset(edition)))
            .next_back();
        last.map_or(0, |(_, count)| *count)
    }

    /// Records that the closing with this edition number signs all differences that are still unsigned.
    pub(crate) fn close_differences(&mut self, exam: ExamId, edition: u32, changes: &mut Changes) {
        if let count @ 1.. = self.unsigned_differences(exam).end {
            let closed = &mut self.subjects.differences.closed;
            closed.put(changes, (exam, Offset(edition)), count);
        }
    }

    /// Captures the state before a command, for [`Self::record_differences`]. Returns `None` if this command or level
    /// needs no comparison.
    pub(crate) fn exams_before(&self, Stamped { at, command, .. }: &Stamped) -> Option<Before> {
        let mut before = Before::default();
        // Skip these frequent commands, which change no plan. The module `halls` finds the differences in frames'
        // records.
        if !self.records_differences() || matches!(command, Command::Frames { .. } | Command::NoteHead(_)) {
            return None;
        }
        for (_, exam) in self.edition_requests() {
            before
                .requested
                .entry(exam)
                .or_insert_with(|| self.next_labels(exam));
        }
        let used = self.test_used_by(command, *at);
        before.tests = self.tests_in_reach(command, used);
        let sittings: Vec<&Sitting> = match &before.tests {
            Some(tests) => self.sittings_of_all(tests).chain(self.board_sittings()).collect(),
            None => self.active_sittings_with(used).collect(),
        };
        self.note_running(&mut before, sittings, *at);
        if self.tracks_identities() {
            before.ordered = self.open_exams_with_orders();
        }
        Some(before)
    }

    /// Takes a snapshot of each exam of these sittings that has begun and awaits a closing.
    fn note_running<'a>(
        &self,
        before: &mut Before,
        sittings: impl IntoIterator<Item = &'a Sitting>,
        at: Instant,
    ) {
        let mut unclosed = BTreeMap::<ExamId, Vec<&Sitting>>::new();
        for sitting in sittings
            .into_iter()
            .filter(|one| self.closing_of(one.id).is_none())
        {
            if let Some(exam) = sitting.exam() {
                unclosed.entry(exam).or_default().push(sitting);
            }
        }
        for (exam, sittings) in unclosed {
            let stored = self.subjects.differences.opens.get(&exam).copied();
            let opens = stored.filter(|opens| *opens <= at).or_else(|| {
                let current = sittings.iter().filter_map(|one| self.earliest_start(one, at));
                current.chain(stored).min()
            });
            before
                .opens
                .extend(opens.filter(|_| opens != stored).map(|opens| (exam, opens)));
            if opens.is_some_and(|opens| opens <= at) || self.editions(exam).next().is_some() {
                before.running.insert(exam, Snapshot::of(self, exam, at));
            }
        }
    }

    /// Returns the earliest time at which anybody could begin a sitting, or `None` while no node can have the paper's
    /// key. Returns `at` if the centre already knows that somebody has begun.
    fn earliest_start(&self, sitting: &Sitting, at: Instant) -> Option<Instant> {
        if self.has_anybody_begun(sitting.id) {
            return Some(at);
        }
        let paper = sitting.paper;
        let is_key_out = self.is_released(paper)
            || self.authorised(paper).is_some()
            || self.dealing(paper).is_some()
            || self.was_dealt_openly(paper);
        is_key_out.then(|| {
            let moved = self.all_terms(sitting).map(|terms| terms.opens());
            moved.fold(sitting.opens, Instant::min)
        })
    }

    /// Records what the command that was just applied changed in the running exams. `asked_by` is the first approver,
    /// if two officers approved it.
    pub(crate) fn record_differences(
        &mut self,
        mut before: Before,
        (stamped, asked_by): (&Stamped, Option<&str>),
        changes: &mut Changes,
    ) {
        if let Some(seen) = before.tests.take() {
            // The command has not changed these tests' sittings, so it is not too late for their snapshots.
            let others = &self.tests_of_changed_people(changes) - &seen;
            self.note_running(&mut before, self.sittings_of_all(&others), stamped.at);
        }
        before.ordered.retain(|exam| !before.running.contains_key(exam));
        for (exam, opens) in before.opens {
            self.subjects.differences.opens.put(changes, exam, opens);
        }
        for (exam, labels) in before.requested {
            if self.next_labels(exam) != labels {
                self.withdraw_edition_requests(exam, changes);
            }
        }
        if self.tracks_identities() {
            self.withdraw_order_requests(changes);
            self.record_new_codes(&stamped.by, stamped.at, changes);
        }
        let (by, origin) = match asked_by {
            Some(first) => (format!("{}, asked by {first}", stamped.by), Origin::Officers),
            None => (stamped.by.clone(), Origin::Alone),
        };
        let blank = Difference {
            at: stamped.at,
            by,
            origin,
            candidate: None,
            sitting: None,
            places: Vec::new(),
            changes: Vec::new(),
        };
        let about = |changed: registrations::Changed| Difference {
            candidate: Some(changed.id),
            changes: changed.fields,
            ..blank.clone()
        };
        for exam in before.ordered {
            let mut found = registrations::compare(self, exam, changes);
            found.retain(|one| self.is_named_in_order(exam, one.id));
            self.append_differences(exam, found.into_iter().map(about), changes);
        }
        for (exam, snapshot) in before.running {
            // If no sitting is left unclosed, this command was the closing, which is not a difference.
            let Some(sitting) = self.unclosed_sittings(exam).next().map(|one| one.id) else {
                continue;
            };
            let mut found = snapshot.compare(&Snapshot::of(self, exam, stamped.at), self, &blank);
            let mut other_persons = Vec::new();
            for changed in registrations::compare(self, exam, changes) {
                other_persons.extend(changed.is_other_person.then_some(changed.id));
                found.push(about(changed));
            }
            if origin == Origin::Alone {
                self.record_changed_persons(sitting, other_persons, stamped, changes);
            }
            self.append_differences(exam, found, changes);
        }
    }

    fn append_differences(
        &mut self,
        exam: ExamId,
        found: impl IntoIterator<Item = Difference>,
        changes: &mut Changes,
    ) {
        for difference in found {
            let one = Recorded {
                difference,
                record: None,
            };
            self.append_difference((exam, Arrival::BeforeClosing), one, changes);
        }
    }

    fn append_difference(
        &mut self,
        list @ (exam, arrival): (ExamId, Arrival),
        one: Recorded,
        changes: &mut Changes,
    ) {
        if one.difference.changes.is_empty() {
            return;
        }
        let next = key(list, self.difference_count(list));
        self.subjects.differences.all.put(changes, next, one);
        // Withdraw pending requests for a closing or an exception, because their requester has not seen this
        // difference. A difference that arrives after the closing needs no withdrawal: an exception's request pins the
        // logs' heads.
        if arrival == Arrival::BeforeClosing {
            self.withdraw_edition_requests(exam, changes);
        }
    }

    /// Returns the key and exam of each pending request for a closing or an exception.
    fn edition_requests(&self) -> impl Iterator<Item = (Hash, ExamId)> {
        let all = self.registry.consent.approvals.iter();
        all.filter_map(|(key, row)| match row.act {
            Act::Subject(SubjectCommand::Closing(
                ClosingCommand::Close(exam, _)
                | ClosingCommand::CloseWithScale(exam, ..)
                | ClosingCommand::Except(exam, _),
            )) => Some((*key, exam)),
            _ => None,
        })
    }

    fn withdraw_edition_requests(&mut self, exam: ExamId, changes: &mut Changes) {
        let own = self.edition_requests().filter(|(_, of)| *of == exam);
        for (key, _) in own.collect::<Vec<_>>() {
            self.registry.consent.approvals.remove(changes, &key);
        }
    }

    fn next_labels(&self, exam: ExamId) -> Option<EditionLabels> {
        self.edition_labels(exam, u32::MAX)
    }
}

fn key((exam, arrival): (ExamId, Arrival), number: u64) -> ((ExamId, Offset), Number) {
    ((exam, Offset(arrival as u32)), Number(number))
}

#[cfg(test)]
impl Differences {
    pub(crate) fn put_golden(&mut self, attempt: (SittingId, CandidateId), changes: &mut Changes) {
        let one = Difference {
            at: Instant(3),
            by: "b".into(),
            origin: Origin::Hall,
            candidate: Some(attempt.1),
            sitting: Some(attempt.0),
            places: vec!["p".into()],
            changes: exams::difference::FieldChange::between(&[("f", "o".into())], &[("f", "n".into())]),
        };
        let one = Recorded {
            difference: one,
            record: Some((crate::tests::log(1), Sequence(4))),
        };
        self.all
            .put(changes, key((ExamId(2), Arrival::AfterClosing), 0), one);
        self.opens.put(changes, ExamId(2), Instant(3));
        self.closed.put(changes, (ExamId(2), Offset(1)), 1);
        self.amounts.put(changes, (attempt, (Offset(1), Number(2))), 3);
    }
}

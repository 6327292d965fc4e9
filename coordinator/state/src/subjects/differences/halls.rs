//! The differences that nodes report: added time, pauses, reopenings, one-time codes, and corrections at the door. A
//! single officer can print a hall's code, so a second officer must review these just like the centre's commands.
//!
//! This module reads only records and replicated tables, because each coordinator evicts attempts independently.
//!
//! Known gap: a photo that is replaced on a node's own command line, or first added during the exam, is not recorded as
//! a difference.

use exams::difference::{Difference, FieldChange, Origin, field};
use protocol::{
    choices,
    exam::ExamId,
    hall::{self, Act, Deed, FullEntry},
    ids::{AttemptKey, GrantId, LogId, Sequence, SittingId},
    record::{Event, Record},
};

use super::{Arrival, Recorded, key};
use crate::{
    model::{effects::Changes, wording::length},
    state::State,
    storage::row::{Number, Offset},
};

/// A node logs the entry with the invigilator's name right after the record of extra time or a reopening. These two
/// limits, in rows and milliseconds, bound the search backwards for that record's difference.
const ENTRY_LAG_ROWS_MAX: u64 = 1_000;
const ENTRY_LAG_MS_MAX: u64 = 5_000;

/// Whether a record changes one candidate's time. The board's grants to all candidates are excluded: they are recorded
/// as a difference in the sitting.
pub(crate) fn changes_time(record: &Record) -> bool {
    match record.event {
        Event::Extended { id, .. } => ![GrantId::BOARD_TIME, GrantId::LATE_START].contains(&id),
        Event::Paused { .. } | Event::Reopened { .. } => true,
        _ => false,
    }
}

impl State {
    /// Records an extension, pause or reopening as a difference, unless another log has already delivered it.
    pub(crate) fn record_grant(
        &mut self,
        position: (LogId, Sequence),
        record: &Record,
        changes: &mut Changes,
    ) {
        let time = |ms: u32| length(ms.div_ceil(1000));
        let (kind, id, amount, name, value) = match record.event {
            Event::Extended { id, extra_ms } => (0, id, extra_ms, field::ADDED_TIME, time(extra_ms)),
            Event::Paused { id } => (1, id, 1, field::ATTEMPT, "paused".into()),
            Event::Reopened { id } => (2, id, 1, field::ATTEMPT, "opened again".into()),

            _ => return,
        };
        if let Some(held) = self.raise_amount(record.attempt, (kind, id), amount, changes) {
            let fields = FieldChange::between(&[(name, time(held))], &[(name, value)]);
            self.record_from_hall(position, record, ("", fields), changes);
        }
    }

    /// Records a hall-log entry as a difference if it gave a candidate a one-time code or replaced their photo. An
    /// entry about extra time or a reopening only adds the invigilator's name to the existing difference.
    pub(crate) fn record_help(
        &mut self,
        position: (LogId, Sequence),
        record: &Record,
        entry: &FullEntry,
        changes: &mut Changes,
    ) {
        let (name, value) = match entry.deed {
            Deed::Act(Act::CodeGiven) => (field::ACCESS_CODE, "one-time code"),
            Deed::PhotoReplaced if self.tracks_identities() => (field::PHOTO, "replaced"),
            Deed::TimeAdded { .. } if self.level() < 11 => return,
            Deed::TimeAdded { .. } | Deed::Act(Act::MoreTime { .. } | Act::Reopened { .. }) => {
                return self.attribute_grant(position.0, record, &entry.by, changes);
            }
            _ => return,
        };
        if let Event::Incident { id, .. } = record.event
            && self.raise_amount(record.attempt, (3, id), 1, changes).is_some()
        {
            let fields = FieldChange::between(&[], &[(name, value.into())]);
            self.record_from_hall(position, record, (&entry.by, fields), changes);
        }
    }

    /// Deduplicates a grant across logs: raises its stored amount to `amount`, and returns the previous amount. Returns
    /// `None` if `amount` is no higher, or if the sitting's differences are not recorded.
    fn raise_amount(
        &mut self,
        AttemptKey { sitting, candidate }: AttemptKey,
        (kind, id): (u32, GrantId),
        amount: u32,
        changes: &mut Changes,
    ) -> Option<u32> {
        self.list_of(sitting)?;
        let key = ((sitting, candidate), (Offset(kind), Number(id.0)));
        let amounts = &mut self.subjects.differences.amounts;
        let held = amounts.get(&key).copied().unwrap_or_default();
        (held < amount).then(|| {
            amounts.put(changes, key, amount);
            held
        })
    }

    /// Adds the invigilator's name to the extra-time or reopening differences just before `entry`. The records behind
    /// those differences carry no name.
    fn attribute_grant(&mut self, log: LogId, entry: &Record, invigilator: &str, changes: &mut Changes) {
        let AttemptKey { sitting, candidate } = entry.attempt;
        let Some(list) = self.list_of(sitting) else { return };
        let (count, unnamed) = (self.difference_count(list), self.author(log, ""));
        let recent = count.saturating_sub(ENTRY_LAG_ROWS_MAX)..count;
        let is_its_act = |one: &Difference| {
            (one.candidate, one.sitting, &one.by) == (Some(candidate), Some(sitting), &unnamed)
                && one.at.0.abs_diff(entry.when.at.0) <= ENTRY_LAG_MS_MAX
        };
        let all = recent.clone().zip(self.differences_in(list, recent));
        let acts = all.filter(|(_, one)| is_its_act(&one.difference));
        for (number, mut one) in acts
            .map(|(number, one)| (number, one.clone()))
            .collect::<Vec<_>>()
        {
            one.difference.by = self.author(log, invigilator);
            self.subjects.differences.all.put(changes, key(list, number), one);
        }
    }

    /// Returns a candidate's seat, electives and medium, with the invigilators' corrections so far applied.
    pub(crate) fn values_in_hall(&self, attempt: AttemptKey) -> Vec<(&'static str, String)> {
        let (original, id) = (self.registry.original_of(attempt.sitting), attempt.candidate);
        let Some(row) = self
            .sitting(original)
            .and_then(|one| self.registered(one.exam()?, id))
        else {
            return Vec::new();
        };
        let corrections = self.door_corrections_of(original, id..=id);
        let entries: Vec<_> = corrections.into_iter().map(|one| one.entry).collect();
        let held = &row.registration;
        let (seat, chosen) = hall::corrected(held.seat.clone(), held.choices.clone(), &entries);
        vec![
            ("venue", seat.hall.centre),
            ("hall", seat.hall.name),
            ("seat", seat.label),
            ("electives", choices::listed(&chosen.electives)),
            ("medium", chosen.medium),
        ]
    }

    /// Records the changes that a node's record made as a difference, if its sitting belongs to an exam.
    pub(crate) fn record_from_hall(
        &mut self,
        position: (LogId, Sequence),
        record: &Record,
        (invigilator, fields): (&str, Vec<FieldChange>),
        changes: &mut Changes,
    ) {
        let AttemptKey { sitting, candidate } = record.attempt;
        let Some(list) = self.list_of(sitting) else { return };
        let difference = Difference {
            at: record.when.at,
            by: self.author(position.0, invigilator),
            origin: Origin::Hall,
            candidate: Some(candidate),
            sitting: Some(sitting),
            places: Vec::new(),
            changes: fields,
        };
        let record = Some(position);
        self.append_difference(list, Recorded { difference, record }, changes);
    }

    /// Returns the list to which a sitting's differences are now appended, or `None` if they are not recorded.
    fn list_of(&self, sitting: SittingId) -> Option<(ExamId, Arrival)> {
        let exam = self
            .sitting(sitting)?
            .exam()
            .filter(|_| self.records_differences())?;
        Some(match self.closing_of(sitting) {
            None => (exam, Arrival::BeforeClosing),
            Some(_) => (exam, Arrival::AfterClosing),
        })
    }

    fn author(&self, log: LogId, invigilator: &str) -> String {
        let node = self.node(log.node).map_or("", |row| &row.name);
        match invigilator {
            "" => format!("node {node}"),
            name => format!("{name} at node {node}"),
        }
    }
}

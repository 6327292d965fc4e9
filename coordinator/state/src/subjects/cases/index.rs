//! Indexes the halls' entries and the attempts' starts while their frames are applied.
//!
//! It never reads an attempt, because each coordinator evicts attempts independently and all must write the same rows.
//! The logs of a district's nodes may arrive in any order.

use std::collections::BTreeMap;

use exams::difference::FieldChange;
use protocol::{
    hall::{Act, Deed, EntryId, FullEntry, IncidentKind},
    ids::{AttemptKey, CandidateId, DistrictId, GrantId, LogId, NodeId, Sequence, SittingId},
    record::{Event, Record},
    time::Instant,
};

use super::{Attempt, CaseId, Cases, CorrectionRow, IncidentRow, Kind, Mark, Source, Statement};
use crate::{
    model::{bounds::RESIT_CANDIDATES_MAX, effects::Changes},
    state::State,
    storage::row::{Number, Offset},
};

/// The maximum number of incidents indexed for one sitting in one district. Further incidents appear only in their
/// candidates' attempts. Reports of unfair means are indexed up to twice this number.
pub const INCIDENTS_MAX: usize = 10_000;
/// The maximum number of buffered parts of long entries from one node. The longest entry has fewer than 200 parts.
const PARTS_MAX: usize = 5_000;
/// The maximum number of corrections for one candidate in one sitting. It exceeds what a node lets staff write.
const CORRECTIONS_MAX: usize = 1_000;
/// The number of candidates (bits) in one row of the `begun` table.
const BEGUN_PER_ROW: u32 = 256;

/// Whether [`State::index_record`] may need this record. It is called for every record, so it must be cheap.
pub(crate) fn is_indexed(record: &Record) -> bool {
    match &record.event {
        Event::Started { .. } => !record.attempt.sitting.is_drill(),
        Event::Incident { id, note } => FullEntry::owns(*id, note) && !record.attempt.sitting.is_drill(),
        _ => false,
    }
}

impl State {
    /// Indexes a record for which [`is_indexed`] returned `true`. `at` is the centre's time.
    pub(crate) fn index_record(
        &mut self,
        (log, sequence): (LogId, Sequence),
        record: &Record,
        at: Instant,
        changes: &mut Changes,
    ) {
        let Some(district) = self.node(log.node).map(|row| row.district) else {
            return;
        };
        let AttemptKey { sitting, candidate } = record.attempt;
        let attempt = (self.registry.original_of(sitting), candidate);
        if matches!(record.event, Event::Started { .. }) {
            self.note_start(attempt, log.node, record.when.at, changes);
        }
        let tables = &mut self.subjects.cases;
        let Event::Incident { id, note } = &record.event else {
            return tables.begin(attempt, changes);
        };
        let Some((entry_id, entry)) = tables.assemble((log.node, attempt), (*id, note), changes) else {
            return;
        };
        match &entry.deed {
            Deed::CodeReplaced {
                hall,
                day,
                generation,
            } => {
                self.raise_hall_code(district, (*hall, *day), *generation, at, changes);
            }
            _ if candidate == CandidateId(0) => {}
            Deed::Incident { .. } | Deed::LockWaived { .. } => {
                let account = account(&entry);
                let is_report = account.as_ref().is_some_and(|one| one.kind == Kind::UnfairMeans);
                let max = INCIDENTS_MAX * (1 + usize::from(is_report));
                tables.change_incident((attempt.0, district, entry_id), max, changes, |row| {
                    row.account = row.account.take().or(account);
                    row.named.insert(candidate.0);
                });
            }
            Deed::Act(Act::CrossedOut { entry: crossed }) => {
                tables.change_incident((attempt.0, district, *crossed), INCIDENTS_MAX, changes, |row| {
                    row.crossed_out.insert(candidate.0);
                    row.crossed_out_by = Some(entry.by.clone());
                });
            }
            Deed::Act(act @ (Act::Present | Act::Absent)) => {
                let mark = Mark {
                    at: entry.at,
                    is_present: *act == Act::Present,
                    by: entry.by.clone(),
                    district,
                };
                tables.mark(attempt, mark, changes);
            }
            Deed::Corrected(_) | Deed::Act(Act::Reseated { .. }) => {
                self.index_correction((log, sequence), record, (*id, &entry), changes);
            }
            _ => self.record_help((log, sequence), record, &entry, changes),
        }
    }

    fn index_correction(
        &mut self,
        (log, sequence): (LogId, Sequence),
        record: &Record,
        (id, entry): (GrantId, &FullEntry),
        changes: &mut Changes,
    ) {
        let AttemptKey { sitting, candidate } = record.attempt;
        let key = ((self.registry.original_of(sitting), candidate), Number(id.0));
        let row = CorrectionRow {
            log,
            sequence,
            when: record.when,
            entry: serde_json::to_string(entry).expect("an entry was read from JSON"),
        };
        let before = self.values_in_hall(record.attempt);
        self.subjects.cases.correct(key, row, changes);
        let fields = FieldChange::between(&before, &self.values_in_hall(record.attempt));
        self.record_from_hall((log, sequence), record, (&entry.by, fields), changes);
    }

    /// Whether a record has arrived that the candidate began the sitting `original` or one of its reserves. It also
    /// works after the sitting is evicted.
    pub fn has_begun(&self, original: SittingId, who: CandidateId) -> bool {
        self.subjects.cases.has_begun((original, who))
    }

    /// Whether a record has arrived that anybody began the sitting `original` or one of its reserves.
    pub fn has_anybody_begun(&self, original: SittingId) -> bool {
        let all = (original, Offset(0))..=(original, Offset(u32::MAX));
        self.subjects.cases.begun.range(all).next().is_some()
    }

    /// Returns everybody for whom [`Self::has_begun`] is true, in ascending order.
    pub fn begun_in(&self, original: SittingId) -> impl Iterator<Item = CandidateId> {
        let all = (original, Offset(0))..=(original, Offset(u32::MAX));
        self.subjects
            .cases
            .begun
            .range(all)
            .flat_map(|((_, row), words)| {
                let is_set =
                    move |place: &u32| words[(place / u64::BITS) as usize] >> (place % u64::BITS) & 1 == 1;
                (0..BEGUN_PER_ROW)
                    .filter(is_set)
                    .map(move |place| CandidateId(row.0 * BEGUN_PER_ROW + place))
            })
    }

    #[cfg(test)]
    pub(crate) fn note_golden_start(&mut self, original: SittingId, who: CandidateId) {
        self.subjects
            .cases
            .begin((original, who), &mut Changes::default());
    }

    /// Whether a district has reached [`INCIDENTS_MAX`] in a sitting, so that further incidents may not become cases.
    pub fn has_too_many_incidents(&self, original: SittingId, district: DistrictId) -> bool {
        self.subjects.cases.incident_count(original, district) >= INCIDENTS_MAX
    }
}

impl Cases {
    /// Returns the complete entry if `note` is a whole entry or the head record that completes one. If `note` is a
    /// continuation part, stores it and returns `None`, because the head may come in a later frame.
    fn assemble(
        &mut self,
        (node, attempt): (NodeId, Attempt),
        (id, note): (GrantId, &String),
        changes: &mut Changes,
    ) -> Option<(EntryId, FullEntry)> {
        let key = |attempt, number| (node, (attempt, Number(number)));
        if !note.starts_with('{') {
            let [first, last] = [0, u32::MAX].map(|end| (SittingId(end), CandidateId(end)));
            if self.parts.range(key(first, 0)..=key(last, u64::MAX)).count() < PARTS_MAX {
                self.parts.put(changes, key(attempt, id.0), note.clone());
            }
            return None;
        }
        let mut notes = BTreeMap::new();
        // Only an entry with continuation parts has this field. The text cannot match inside a JSON string, where the
        // quotes would be escaped.
        if note.contains(r#","parts":"#) {
            let parts = self.parts.range(key(attempt, 0)..=key(attempt, u64::MAX));
            notes.extend(parts.map(|((_, (_, number)), part)| (GrantId(number.0), part.clone())));
        }
        for part in notes.keys() {
            self.parts.remove(changes, &key(attempt, part.0));
        }
        notes.insert(id, note.clone());
        let id = EntryId::of_record(id)?;
        Some((id, FullEntry::read(&notes, id)?))
    }

    fn incident_count(&self, sitting: SittingId, district: DistrictId) -> usize {
        let place = (sitting, district);
        self.incidents
            // Count only the halls' entries, whose ids have 48 bits. Screening leads have higher keys.
            .range((place, Number(0))..=(place, Number(1 << 48)))
            .count()
    }

    fn change_incident(
        &mut self,
        (sitting, district, entry): (SittingId, DistrictId, EntryId),
        max: usize,
        changes: &mut Changes,
        change: impl FnOnce(&mut IncidentRow),
    ) {
        let source = Source::Incident(entry);
        let key = CaseId {
            sitting,
            district,
            source,
        }
        .key();
        let mut row = match self.incidents.get(&key) {
            Some(row) if row.named.len().max(row.crossed_out.len()) <= RESIT_CANDIDATES_MAX as u64 => {
                row.clone()
            }
            None if self.incident_count(sitting, district) < max => IncidentRow::default(),
            Some(_) | None => return,
        };
        change(&mut row);
        self.incidents.put(changes, key, row);
    }

    fn begin(&mut self, attempt: Attempt, changes: &mut Changes) {
        let (key, word, bit) = place_in_begun(attempt);
        let mut row = self.begun.get(&key).copied().unwrap_or_default();
        row[word] |= bit;
        self.begun.put(changes, key, row);
        self.marks.remove(changes, &attempt);
    }

    fn has_begun(&self, attempt: Attempt) -> bool {
        let (key, word, bit) = place_in_begun(attempt);
        self.begun.get(&key).is_some_and(|row| row[word] & bit != 0)
    }

    fn mark(&mut self, attempt: Attempt, mark: Mark, changes: &mut Changes) {
        if !self.has_begun(attempt) && self.marks.get(&attempt).is_none_or(|held| held.at <= mark.at) {
            self.marks.put(changes, attempt, mark);
        }
    }

    /// Stores a hall's correction. If a second log repeats the record, the first log position is kept, because a
    /// closing may have covered it.
    fn correct(&mut self, key: (Attempt, Number), row: CorrectionRow, changes: &mut Changes) {
        let held = self
            .corrections
            .range((key.0, Number(0))..=(key.0, Number(u64::MAX)));
        if held.count() < CORRECTIONS_MAX && !self.corrections.contains(&key) {
            self.corrections.put(changes, key, row);
        }
    }
}

fn place_in_begun((sitting, candidate): Attempt) -> ((SittingId, Offset), usize, u64) {
    let (row, place) = (candidate.0 / BEGUN_PER_ROW, candidate.0 % BEGUN_PER_ROW);
    (
        (sitting, Offset(row)),
        (place / u64::BITS) as usize,
        1 << (place % u64::BITS),
    )
}

fn account(entry: &FullEntry) -> Option<Statement> {
    let (kind, text, report) = match entry.deed.clone() {
        Deed::Incident { kind, text, report } => {
            let kind = match kind {
                _ if report.is_some() => Kind::UnfairMeans,
                IncidentKind::Conduct => Kind::Conduct,
                IncidentKind::Illness => Kind::Illness,
                IncidentKind::Power => Kind::Power,
                IncidentKind::Network => Kind::Network,
                IncidentKind::Computer => Kind::Computer,
            };
            (kind, text, report)
        }
        Deed::LockWaived { why, .. } => (Kind::Unlocked, why, None),
        _ => return None,
    };
    let report = report.unwrap_or_default();
    Some(Statement {
        kind,
        at: entry.at,
        by: entry.by.clone(),
        text,
        found: report.found,
        statement: report.statement,
        witnesses: report.witnesses,
    })
}

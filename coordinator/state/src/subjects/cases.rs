//! Cases: the events in the halls on which the board must decide.
//!
//! A **case** is never stored as such. It is derived from what the halls' staff wrote or what statistical screening
//! found. It counts as decided once the board has acted: by a resit, an order about the result, or a dismissal.
//! Attempts may be evicted and are too many to scan, so `index` copies the few relevant entries into tables.

mod command;
#[cfg(test)]
mod golden;
mod index;
mod lead;
mod remedies;
mod starts;

use numbered::numbered;
use protocol::{
    hall::{DoorCase, EntryId, FullEntry, Progress},
    ids::{CandidateId, DistrictId, GrantId, LogId, NodeId, Sequence, SittingId},
    sitting::Sitting,
    time::{Instant, When},
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{deliver_golden, golden};
pub(crate) use self::index::is_indexed;
use self::remedies::Remedies;
pub use self::{
    command::{CaseCommand, DISMISSED_AT_ONCE_MAX},
    index::INCIDENTS_MAX,
    lead::{LEADS_AT_ONCE_MAX, Lead},
    remedies::OrderedCase,
};
pub use super::case_id::{CaseId, InvalidCaseId, Source};
use crate::{
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
    subjects::results::{Approved, Order},
};

/// The minimum number of candidates that one entry about a network or computer fault must name to become a case.
/// Smaller faults are routine.
pub const HIT_MIN: u64 = 5;

/// A sitting (never a reserve) and one of its districts.
type DistrictSitting = (SittingId, DistrictId);
type Attempt = (SittingId, CandidateId);

tables! {
    pub(crate) struct Cases {
        /// The halls' incidents and the screening leads, keyed by [`Source::number`]. An entry about many candidates
        /// has a single row.
        incidents: PagedTable<(DistrictSitting, Number), IncidentRow> = PagedTable::new(113_u8),
        /// The continuation parts of hall entries that span several records, by record id. They are kept until the
        /// entry's head record arrives.
        parts: Table<(NodeId, (Attempt, Number)), String> = Table::new(114_u8),
        /// The halls' corrections to registrations, by record id.
        corrections: PagedTable<(Attempt, Number), CorrectionRow> = PagedTable::new(115_u8),
        /// A bitmap of the candidates who began each original sitting, on any paper.
        begun: PagedTable<(SittingId, Offset), [u64; 4]> = PagedTable::new(116_u8),
        /// The attendance marks of candidates who have not begun.
        marks: PagedTable<Attempt, Mark> = PagedTable::new(117_u8),
        dismissals: PagedTable<(DistrictSitting, Number), Approved<String>> = PagedTable::new(118_u8),
        /// For each attempt, the node whose start record arrived first.
        starts: PagedTable<Attempt, NodeId> = PagedTable::new(133_u8),
        second_starts: Table<Attempt, starts::SecondStart> = Table::new(134_u8),
        starts_elsewhere: Table<Attempt, starts::StartElsewhere> = Table::new(143_u8),
    }
}

/// The kind of a case. The variants' order is the sort order: the halls' reports (gravest first), then screening leads,
/// then unlocked computers and starts at the wrong site.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    /// An incident with a written report of unfair means (cheating).
    UnfairMeans = 0,
    /// One attempt was begun at two sites.
    SatTwice = 1,
    /// Misconduct without a written report of unfair means.
    Conduct = 2,
    Illness = 3,
    Power = 4,
    /// A fault of the hall's network that affected at least [`HIT_MIN`] candidates.
    Network = 5,
    /// A computer fault that affected at least [`HIT_MIN`] candidates.
    Computer = 6,
    /// A candidate was marked present, but had not begun when the sitting closed.
    NotBegun = 7,
    /// A [`Lead`] about candidates whose answers are suspiciously similar.
    Agreement = 8,
    /// A [`Lead`] about a candidate who was implausibly fast.
    Speed = 9,
    /// An invigilator allowed an unlocked computer in an exam that requires locked ones.
    Unlocked = 10,
    /// An attempt was begun at a site other than the one where the candidate was registered at that time.
    SatElsewhere = 11,
}

/// The written account of a case, by an invigilator or from screening.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    /// The kind of case. It is never [`Kind::NotBegun`], [`Kind::SatTwice`] or [`Kind::SatElsewhere`], which nobody
    /// writes down.
    pub kind: Kind,
    /// When it was written. For a hall's entry this is district time, the clock that nodes use for deadlines.
    pub at: Instant,
    /// The name under which the author was signed in.
    pub by: String,
    /// A description of what happened. It may be empty.
    pub text: String,
    /// What was found on the candidate. This field, `statement` and `witnesses` are empty except in a report of unfair
    /// means.
    pub found: String,
    /// The candidate's own statement.
    pub statement: String,
    /// Each witness's name and position.
    pub witnesses: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct IncidentRow {
    /// The incident's written account. It is `None` if the entry was crossed out at another node, and that record
    /// arrived before the entry itself.
    account: Option<Statement>,
    named: RoaringBitmap,
    crossed_out: RoaringBitmap,
    /// The name of the last person who crossed the entry out.
    crossed_out_by: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Mark {
    at: Instant,
    is_present: bool,
    by: String,
    district: DistrictId,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct CorrectionRow {
    log: LogId,
    sequence: Sequence,
    when: When,
    /// The whole entry as JSON.
    entry: String,
}

/// A correction that a hall's staff made to a candidate's medium, electives or seat.
#[derive(Debug, Clone)]
pub struct DoorCorrection {
    pub candidate: CandidateId,
    /// The hall's entry, in the form that [`protocol::hall::corrected`] accepts.
    pub entry: (EntryId, FullEntry),
    /// The log, sequence and time of the record, which determine whether a closing covers it.
    pub record: (LogId, Sequence, When),
}

#[derive(Debug, Clone)]
pub struct Case<'a> {
    /// The case's id, which is the same on every coordinator.
    pub id: CaseId,
    /// The kind of case, which determines what can settle it.
    pub kind: Kind,
    /// When the case was recorded. For [`Kind::NotBegun`], it is when the sitting closed.
    pub at: Instant,
    /// The person who recorded the case or marked the candidate present. Empty for a case derived from start records.
    pub by: &'a str,
    /// The written account, or `None` for a case that nobody wrote down.
    pub account: Option<&'a Statement>,
    /// The candidates concerned, in ascending order. Never empty.
    pub candidates: Vec<CandidateId>,
    /// Who crossed this report of unfair means out, if anybody. The case remains, because anybody with the hall's code
    /// can cross a report out.
    pub crossed_out_by: Option<&'a str>,
    /// The subset of `candidates` whom no resit or order covers.
    pub unsettled: Vec<CandidateId>,
    /// How the case was decided, or `None` while it is open.
    pub decision: Option<Resolution<'a>>,
}

/// How the board decided a case. If its candidates were treated differently, this describes the first candidate.
#[derive(Debug, Clone, Copy)]
pub enum Resolution<'a> {
    /// The candidate is named in this resit, which has not been called off.
    Resit(SittingId),
    /// This order is in force for the candidate, and decides the case.
    Order(&'a Approved<Order>),
    /// The case was dismissed for this reason, with no action or no further action.
    Dismissed(&'a Approved<String>),
}

impl State {
    /// Returns the open and decided cases of an original sitting. It reads no attempts, so it is cheap and works after
    /// they are evicted.
    pub fn cases<'a>(&'a self, original: &'a Sitting, now: Instant) -> Vec<Case<'a>> {
        let (id, tables) = (original.id, &self.subjects.cases);
        let everywhere = ((id, DistrictId(0)), Number(0))..=((id, DistrictId(u16::MAX)), Number(u64::MAX));
        let incidents = tables.incidents.range(everywhere);
        let mut all: Vec<_> = incidents
            .filter_map(|((place, number), row)| row.case(CaseId::of_incident(*place, *number)))
            .collect();
        all.extend(self.sat_twice_cases(id));
        all.extend(self.sat_elsewhere_cases(id));
        if self
            .all_terms(original)
            .any(|one| self.closed_at(original, one.site, now).is_some())
        {
            let marks = tables
                .marks
                .range((id, CandidateId(0))..=(id, CandidateId(u32::MAX)));
            let present = marks.filter(|(_, mark)| mark.is_present);
            all.extend(present.filter_map(|((_, who), mark)| self.not_begun(original, *who, mark, now)));
        }
        if !all.is_empty() {
            let remedies = Remedies::of(self, original);
            for case in &mut all {
                remedies.settle(case);
            }
        }
        all
    }

    pub fn case(&self, id: CaseId, now: Instant) -> Option<Case<'_>> {
        let mut case = self.undecided_case(id, now)?;
        Remedies::of(self, self.sitting(id.sitting)?).settle(&mut case);
        Some(case)
    }

    fn undecided_case(&self, id: CaseId, now: Instant) -> Option<Case<'_>> {
        let (original, tables) = (self.sitting(id.sitting)?, &self.subjects.cases);
        match id.source {
            Source::Incident(_) | Source::Lead(_) => tables.incidents.get(&id.key())?.case(id),
            Source::SatTwice(who) => self.sat_twice((id.sitting, who)).filter(|case| case.id == id),
            Source::SatElsewhere(who) => self.sat_elsewhere((id.sitting, who)).filter(|case| case.id == id),
            Source::NotBegun(who) => {
                let mark = tables.marks.get(&(id.sitting, who))?;
                self.not_begun(original, who, mark, now)
                    .filter(|case| case.id == id)
            }
        }
    }

    /// Returns when a sitting closed at a site, or `None` if it has not closed yet or does not take place there.
    pub fn closed_at(
        &self,
        original: &Sitting,
        site: impl Into<protocol::site::Site>,
        now: Instant,
    ) -> Option<Instant> {
        let terms = self.selected(original, site);
        Some(terms.closes()).filter(|closes| terms.takes_place() && *closes <= now)
    }

    fn not_begun<'a>(
        &self,
        original: &Sitting,
        who: CandidateId,
        mark: &'a Mark,
        now: Instant,
    ) -> Option<Case<'a>> {
        let at = self.closed_at(original, self.terms_for(original, who, mark.district).site, now)?;
        DoorCase::of(Some(mark.is_present), Progress::Missed, || true)?;
        let id = CaseId {
            sitting: original.id,
            district: mark.district,
            source: Source::NotBegun(who),
        };
        Some(Case::new(id, Kind::NotBegun, (at, &mark.by), vec![who]))
    }

    /// Returns the halls' corrections in an original sitting, sorted by candidate and then oldest first.
    pub fn door_corrections(&self, original: SittingId) -> Vec<DoorCorrection> {
        self.door_corrections_of(original, CandidateId(0)..=CandidateId(u32::MAX))
    }

    pub(crate) fn door_corrections_of(
        &self,
        original: SittingId,
        who: std::ops::RangeInclusive<CandidateId>,
    ) -> Vec<DoorCorrection> {
        let all = ((original, *who.start()), Number(0))..=((original, *who.end()), Number(u64::MAX));
        let read = |(((_, candidate), number), row): (&(Attempt, Number), &CorrectionRow)| {
            let id = EntryId::of_record(GrantId(number.0))?;
            Some(DoorCorrection {
                candidate: *candidate,
                entry: (id, serde_json::from_str(&row.entry).ok()?),
                record: (row.log, row.sequence, row.when),
            })
        };
        let mut found: Vec<_> = self
            .subjects
            .cases
            .corrections
            .range(all)
            .filter_map(read)
            .collect();
        found.sort_by_key(|one| (one.candidate, one.entry.1.at, one.entry.0));
        found
    }
}

impl Kind {
    /// Whether this kind is a written suspicion of cheating, which a single officer may not dismiss.
    fn is_suspicion(self) -> bool {
        matches!(self, Self::UnfairMeans | Self::Agreement | Self::Speed)
    }
}

impl IncidentRow {
    fn case(&self, id: CaseId) -> Option<Case<'_>> {
        let account = self.account.as_ref()?;
        let is_report = account.kind == Kind::UnfairMeans;
        // Crossing out has no effect on a report of unfair means, or on an entry that allowed an unlocked computer.
        let standing = if is_report || account.kind == Kind::Unlocked {
            self.named.clone()
        } else {
            &self.named - &self.crossed_out
        };
        let is_routine = matches!(account.kind, Kind::Network | Kind::Computer) && standing.len() < HIT_MIN;
        if standing.is_empty() || is_routine {
            return None;
        }
        let candidates = standing.iter().map(CandidateId).collect();
        Some(Case {
            account: Some(account),
            crossed_out_by: self.crossed_out_by.as_deref().filter(|_| is_report),
            ..Case::new(id, account.kind, (account.at, &account.by), candidates)
        })
    }
}

impl<'a> Case<'a> {
    fn new(id: CaseId, kind: Kind, (at, by): (Instant, &'a str), candidates: Vec<CandidateId>) -> Self {
        Self {
            id,
            kind,
            at,
            by,
            account: None,
            candidates,
            crossed_out_by: None,
            unsettled: Vec::new(),
            decision: None,
        }
    }
}

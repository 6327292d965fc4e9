//! Support for an exam in many shifts: its own choice of venues, one approval for all its papers' releases, and a
//! record of who got their shift by lot.

#[cfg(test)]
mod golden;

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, PaperRef, SittingId},
    site::Site,
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
use crate::{
    model::{
        act::Act,
        bounds::{VENUES_MAX, count_within},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::{list, time},
    },
    rules::{Rules, Values},
    state::State,
    storage::{any_table::tables, row::Offset, table::Table},
};

/// The maximum number of papers whose release one request schedules.
const RELEASES_MAX: usize = 200;
/// The number of consecutive candidate numbers that one row of `drawn` covers. Each command of a seat draw rewrites
/// whole rows, so they must be small.
const NUMBERS_PER_ROW: u32 = 8192;

tables! {
    pub(crate) struct Shifts {
        /// When each exam was created, recorded from feature level 11 on. An earlier exam has no row and no record of
        /// who got their shift by lot, so it keeps the older method of normalising marks.
        created: Table<ExamId, Instant> = Table::new(181_u8),
        /// For each sitting, the candidates whom a seat draw assigned to it.
        drawn: Table<(SittingId, Offset), RoaringBitmap> = Table::new(182_u8),
        venues: Table<ExamId, BTreeSet<Site>> = Table::new(183_u8),
    }
}

/// The commands that apply to all shifts of an exam at once.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShiftCommand {
    /// Restricts the exam's seat draws to these venues. An empty set means all venues.
    SetVenues(ExamId, BTreeSet<Site>) = 0,
    /// Schedules the release of each of these papers of the exam, with two officers' approval.
    ScheduleReleases(ExamId, BTreeMap<PaperRef, Instant>) = 1,
}

impl State {
    /// Whether the cluster's feature level supports [`ShiftCommand`] and publications in format 3.
    pub fn has_shifts(&self) -> bool {
        self.level() >= 11
    }

    /// Whether [`Self::drawn_into`] is complete for the sittings of this exam.
    pub fn records_lots(&self, exam: ExamId) -> bool {
        self.subjects.shifts.created.contains(&exam)
    }

    /// Returns the candidates whom a draw assigned to this sitting. They may have been moved since.
    pub fn drawn_into(&self, sitting: SittingId) -> RoaringBitmap {
        let rows = self
            .subjects
            .shifts
            .drawn
            .range((sitting, Offset(0))..=(sitting, Offset(u32::MAX)));
        rows.fold(RoaringBitmap::new(), |all, (_, some)| all | some)
    }

    /// Returns the venues to which an exam's draws are restricted. An empty set means all venues.
    pub fn venues_of(&self, exam: ExamId) -> BTreeSet<Site> {
        self.subjects
            .shifts
            .venues
            .get(&exam)
            .cloned()
            .unwrap_or_default()
    }

    pub(crate) fn begin_recording_lots(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if self.has_shifts() && self.exam(exam).is_none() {
            self.subjects.shifts.created.put(changes, exam, at);
        }
    }

    /// Records the candidates whose sitting a draw has chosen. Call it before the draw's seats are stored. A candidate
    /// who already had that sitting got only a seat by lot, and is not recorded.
    pub(crate) fn record_lots(
        &mut self,
        exam: ExamId,
        seats: impl Iterator<Item = (CandidateId, SittingId)>,
        changes: &mut Changes,
    ) {
        let mut rows = BTreeMap::new();
        for (id, sitting) in seats.filter(|_| self.records_lots(exam)) {
            if self
                .registered(exam, id)
                .is_some_and(|row| row.registration.sitting != Some(sitting))
            {
                let row = rows.entry((sitting, Offset(id.0 / NUMBERS_PER_ROW)));
                row.or_insert_with_key(|key| {
                    self.subjects.shifts.drawn.get(key).cloned().unwrap_or_default()
                })
                .insert(id.0);
            }
        }
        for (key, row) in rows {
            self.subjects.shifts.drawn.put(changes, key, row);
        }
    }
}

fn single_acts(times: &BTreeMap<PaperRef, Instant>) -> impl Iterator<Item = Act> {
    times.iter().map(|(&paper, &at)| Act::Schedule { paper, at })
}

impl Rules for ShiftCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::SetVenues(..) => "choose exam centres",
            Self::ScheduleReleases(..) => "schedule releases",
        };
        CommandSpec::new(name, 11, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::ScheduleReleases(..))
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let (Self::SetVenues(exam, _) | Self::ScheduleReleases(exam, _)) = self;
        state.known_exam(*exam)?;
        match self {
            Self::SetVenues(_, venues) => count_within("exam centres", venues.len(), VENUES_MAX),
            Self::ScheduleReleases(_, times) => {
                count_within("releases at once", times.len(), RELEASES_MAX)?;
                single_acts(times).try_for_each(|act| state.registry.check_act(&act, at))
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::SetVenues(exam, venues) => state.subjects.shifts.venues.put(changes, *exam, venues.clone()),
            Self::ScheduleReleases(_, times) => {
                for act in single_acts(times) {
                    state.registry.carry_out(&act, &[by], at, changes)?;
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::SetVenues(exam, venues) if venues.is_empty() => {
                format!("exam {}: all", state.exam_name(*exam))
            }
            Self::SetVenues(exam, venues) => format!(
                "exam {}: {}",
                state.exam_name(*exam),
                list(venues.iter().map(|site| state.registry.place_name(*site)))
            ),
            Self::ScheduleReleases(exam, _) => {
                format!("the times of release in exam {}", state.exam_name(*exam))
            }
        }
    }

    fn values(&self, state: &State) -> Values {
        let Self::ScheduleReleases(_, times) = self else {
            return Values::new();
        };
        let of_paper = |paper: &PaperRef| {
            let at = state
                .registry
                .consent
                .schedules
                .get(paper)
                .map(|row| time(row.at));
            (
                format!("paper {paper}").into(),
                [("release at", at.unwrap_or_default())].into(),
            )
        };
        times.keys().map(of_paper).collect()
    }
}

//! Support for an exam in many shifts: its own choice of venues, one approval for all its papers' releases, a record
//! of who got their shift by lot, and the scale that its first closing signs.

#[cfg(test)]
mod golden;
mod lots;

use std::collections::{BTreeMap, BTreeSet};

use exams::edition::SignedScale;
use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    site::Site,
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
pub use self::lots::{Placement, ScaleMethod};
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

/// The longest usual time between a paper's release and a sitting on it. Staff can read a released paper, so a longer
/// time is warned of.
pub const LEAD_USUAL_MS: i64 = 2 * 3_600_000;

tables! {
    pub(crate) struct Shifts {
        /// When each exam was created, recorded from feature level 11 on. An earlier exam has no row and no record of
        /// who got their shift by lot, so it keeps the older method of normalising marks.
        created: Table<ExamId, Instant> = Table::new(181_u8),
        /// For each sitting of an exam with [`ScaleMethod::Inferred`], the candidates whom any seat draw assigned to it.
        drawn: Table<(SittingId, Offset), RoaringBitmap> = Table::new(182_u8),
        venues: Table<ExamId, BTreeSet<Site>> = Table::new(183_u8),
        /// The exams that were created at feature level 12 or later.
        declaring: Table<ExamId, ()> = Table::new(190_u8),
        /// For each sitting of such an exam, the candidates whom a draw assigned to it and who have stayed there, by
        /// the draw's number.
        lots: Table<(SittingId, Offset), BTreeMap<u32, RoaringBitmap>> = Table::new(191_u8),
        /// The scale that two officers approved with an exam's first closing, for the leader to sign.
        approved_scales: Table<ExamId, SignedScale> = Table::new(192_u8),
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

    /// Whether the cluster's level makes two officers plan an exam's first sitting on a paper that is released long
    /// before it.
    pub(crate) fn guards_early_releases(&self) -> bool {
        self.level() >= 12
    }

    /// Returns the earliest time for which a paper's release is approved, which may be past.
    pub fn approved_release(&self, paper: PaperRef) -> Option<Instant> {
        let at_once = self.authorised(paper).map(|row| row.at);
        at_once
            .into_iter()
            .chain(self.schedule(paper).map(|row| row.at))
            .min()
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

    /// Returns the scale that two officers approved with the exam's first closing. A closing that was taken back after
    /// a restore has it only in its signed manifest.
    pub fn approved_scale(&self, exam: ExamId) -> Option<&SignedScale> {
        self.subjects.shifts.approved_scales.get(&exam)
    }

    pub(crate) fn approve_scale(&mut self, exam: ExamId, scale: SignedScale, changes: &mut Changes) {
        self.subjects.shifts.approved_scales.put(changes, exam, scale);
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

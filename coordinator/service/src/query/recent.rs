//! Decides what lists, pickers and the overview show unless all years are requested: everything that is still open, and
//! the newest of the rest.
//!
//! Known gap: an exam that is never closed stays in every list of the console.

use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::State;

use super::listed::Listed;

/// The number of newest sittings that are shown even if they are over.
const NEWEST: usize = 200;
/// How long a sitting is shown after its end, however many were planned since.
const SHOWN_FOR_MS: i64 = 12 * 3_600_000;

pub(crate) struct Recent<'a> {
    state: &'a State,
    first: SittingId,
    now: Instant,
}

impl<'a> Recent<'a> {
    /// Counts only the `listed` sittings, so that nobody's tests push anybody else's exams out of a list.
    pub(crate) fn new(state: &'a State, listed: Listed<'_>, now: Instant) -> Self {
        let mut newest = listed
            .possible_sittings()
            .rev()
            .filter(|one| listed.has_sitting(one));
        Self {
            state,
            first: newest.nth(NEWEST - 1).map_or(SittingId(0), |one| one.id),
            now,
        }
    }

    /// Returns whether a sitting is recent. A reserve sitting is recent if the one that it replaces is.
    pub(crate) fn has_sitting(&self, sitting: &Sitting) -> bool {
        let state = self.state;
        let original = state.original_of(sitting.id).unwrap_or(sitting);
        original.id >= self.first
            || (original.exam_name().is_some() && !state.is_closed(original.id))
            || self.now.since_ms(state.last_close(original)) < SHOWN_FOR_MS
    }

    pub(crate) fn has_exam(&self, exam: ExamId) -> bool {
        self.has_any_or_none(self.state.sittings_in(Some(exam)))
    }

    pub(crate) fn has_paper(&self, paper: PaperRef) -> bool {
        self.has_any_or_none(self.state.sittings_on(paper))
    }

    fn has_any_or_none(&self, sittings: impl Iterator<Item = &'a Sitting>) -> bool {
        let mut sittings = sittings.peekable();
        sittings.peek().is_none() || sittings.any(|one| self.has_sitting(one))
    }
}

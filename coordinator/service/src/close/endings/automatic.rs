//! Decides what a test does by itself. Every rule reads only the replicated state, so a new leader goes on where the
//! old one stopped.

use exams::edition::{Exception, Scope};
use papers::Key;
use protocol::{exam::ExamId, ids::NodeId, sitting::Sitting, time::Instant};
use state::State;

use super::patience::{self, TestSettings};
use crate::{Caller, Service, lookup, mark::sitting_key, publish::results::complete_at};

/// How long after a closing its marks may still be shown without a person. It spares the search for such tests from
/// reading the shown marks of all years from the disk.
const SHOWN_WITHIN_MS: i64 = 7 * 24 * 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Close,
    /// Shows the marks of the edition with this number, unless the test [`has_essays`]. The time is that of the last
    /// showing, so the step is a new one if a correction has shown the earlier marks again meanwhile.
    Show(u32, Option<Instant>),
}

/// Returns the caller under whose name a test closes by itself, or `None` if it does not.
pub(super) fn owner(state: &State, exam: ExamId) -> Option<Caller> {
    state.test(exam).filter(|test| test.options.closes_itself)?;
    lookup::acting_owner(state, exam)
}

/// Returns the step that a test would take next by itself, now or later.
pub(super) fn next_step(state: &State, exam: ExamId, now: Instant) -> Option<Step> {
    if state.unclosed_sittings(exam).next().is_some() {
        was_sat(state, exam).then_some(Step::Close)
    } else {
        let number = edition_to_show(state, exam, now)?;
        Some(Step::Show(number, state.marks_only(exam).map(|one| one.at)))
    }
}

/// Whether `step` may be tried now. The operation that carries it out checks its own conditions too.
pub(super) fn is_due(
    state: &State,
    (exam, step): (ExamId, Step),
    settings: TestSettings,
    now: Instant,
) -> bool {
    let is_ready = match step {
        Step::Close => {
            let sittings = state.unclosed_sittings(exam).map(|one| one.id).collect();
            state.check_close(exam, &sittings, now).is_ok()
                && undelivered(state, exam, now).next().is_none()
                && patience::for_late_answers(state, exam, settings, now).is_none()
        }
        Step::Show(..) => state.is_closing_complete(exam) && !state.portal_board().portals.is_empty(),
    };
    is_ready && patience::for_examiner(state, exam).is_empty()
}

/// Whether a test would take its next step by itself, if it did not wait for its examiner after an outage or a restore.
pub(crate) fn waits_for_examiner(state: &State, exam: ExamId, now: Instant) -> bool {
    owner(state, exam).is_some()
        && !patience::for_examiner(state, exam).is_empty()
        && next_step(state, exam, now).is_some()
}

/// Whether somebody has begun a batch that is not cancelled. It is also true after the first closing, because a
/// make-up ends even if nobody came.
pub(super) fn was_sat(state: &State, exam: ExamId) -> bool {
    let is_sat = |one: &Sitting| {
        state.has_anybody_begun(one.id) && state.all_terms(one).any(|terms| !terms.is_cancelled())
    };
    state.editions(exam).next().is_some() || state.originals_in(exam).any(is_sat)
}

/// Returns the nodes that may hold answers of the test's unclosed batches. A node can appear more than once.
pub(super) fn undelivered(state: &State, exam: ExamId, now: Instant) -> impl Iterator<Item = NodeId> {
    let open = state
        .originals_in(exam)
        .filter(|one| state.closing_of(one.id).is_none());
    open.flat_map(move |one| state.shortfalls(one, |terms| terms.opens() <= now))
        .filter(|one| one.write_off.is_none())
        .flat_map(|one| one.nodes)
}

/// Whether a paper that was sat has a question that is marked by hand. The test must be closed.
pub(crate) fn has_essays(service: &Service, exam: ExamId) -> bool {
    let sittings: Vec<_> = service
        .centre
        .read(|state| state.sittings_in(Some(exam)).map(|one| one.id).collect());
    // The key of a paper that nobody sat stays sealed.
    let key = |id| sitting_key::open(service, id, None).ok();
    let mut keys = sittings.into_iter().filter_map(key);
    keys.any(|key| key.items.values().any(|item| matches!(item.key, Key::ByHand)))
}

/// Returns the number of the last closing, if its marks may be shown without a person. They are shown once for each
/// closing, and never over a person's choice: a publication with the answers, or a change that she has not shown.
fn edition_to_show(state: &State, exam: ExamId, now: Instant) -> Option<u32> {
    let last = &state.editions(exam).next_back()?.edition;
    if now.since_ms(last.at) > SHOWN_WITHIN_MS || state.publications(exam).next().is_some() {
        return None;
    }
    let shown = state.marks_only(exam);
    let since = shown.map_or(state.edition(exam, 1)?.edition.at, |one| one.at);
    (shown.map(complete_at) < Some(last.at) && !was_changed_since(state, exam, since)).then_some(last.number)
}

/// Whether a person has changed the rules, given an order or made an exception after `since`. Whoever counts late answers
/// wants the marks to follow, so that is no such change.
fn was_changed_since(state: &State, exam: ExamId, since: Instant) -> bool {
    let is_other = |one: &Exception| !matches!(one.scope, Scope::LateAnswers(_));
    let exceptions = state
        .editions(exam)
        .filter(|row| row.edition.exception.as_ref().is_some_and(is_other));
    exceptions
        .map(|row| row.edition.at)
        .chain(state.rules_of(exam).map(|one| one.at))
        .chain(state.orders_of(exam).map(|one| one.at))
        .chain(state.adjustments_of(exam).map(|one| one.at))
        .any(|at| since < at)
}

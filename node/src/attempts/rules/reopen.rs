//! Rules for reopening an attempt that was submitted by mistake. Only people decide to reopen, and they give a reason.

use protocol::{feed::Reopening, ids::GrantId, merge::Submitted, record::Event, time::Instant};

use crate::attempts::state::AttemptState;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReopenRefusal {
    /// The attempt has not begun, as far as this node knows.
    #[error("it was not begun, as far as this exam server has heard")]
    NotBegun,
    #[error(
        "it is open: nobody has submitted it, as far as this exam server has heard. More time is given by `pariksha-node attempt extend`"
    )]
    IsOpen,
    /// The attempt would expire again almost at once.
    #[error("its time is over, or nearly so: say with --minutes how long the candidate may go on from now")]
    NoTimeLeft,
    /// The candidate has handed in an unsupervised test, and may have seen their total.
    #[error(
        "the test is unsupervised, so their own hand-in is final. Its examiner can make a new test for them"
    )]
    Final,
}

/// The minimum time that must remain for a reopening without extra time. With less, staff must specify the time.
const LEFT_MIN_MS: i64 = 60_000;

/// Returns whether the centre's order to reopen still has to be carried out. An order never undoes a submission made
/// after `order.submitted`.
pub fn is_order_due(state: &AttemptState, order: &Reopening, now: Instant) -> bool {
    now < order.lapses
        && !state.merged.reopened.contains_key(&order.id)
        && state
            .merged
            .submission()
            .is_some_and(|submitted| submitted.at <= order.submitted)
}

/// Returns the events that undo submissions dated in the future, which a clock that ran ahead has produced.
pub fn undo_what_is_ahead(state: &AttemptState, now: Instant) -> Vec<Event> {
    let ahead = state
        .merged
        .submissions
        .values()
        .filter(|submitted| submitted.at > now);
    let ids = ahead
        .map(Submitted::undoing)
        .filter(|id| !state.merged.reopened.contains_key(id));
    ids.map(|id| Event::Reopened { id }).collect()
}

/// Returns the events that undo the submission and leave the candidate at least `left_ms` from now. With `left_ms` 0,
/// the deadline stays as it is.
pub fn decide_reopening(
    state: &AttemptState,
    left_ms: u32,
    id: GrantId,
    now: Instant,
) -> Result<Vec<Event>, ReopenRefusal> {
    let ends = state.merged.deadline().ok_or(ReopenRefusal::NotBegun)?;
    let is_open = state.merged.submission().is_none();
    if is_open && now < ends {
        return Err(ReopenRefusal::IsOpen);
    }
    if left_ms == 0 && ends.since_ms(now) < LEFT_MIN_MS {
        return Err(ReopenRefusal::NoTimeLeft);
    }
    let short_ms = now.plus_ms(left_ms.into()).since_ms(ends);
    // An attempt that is past its deadline but not yet submitted needs only more time.
    let mut events = if is_open {
        Vec::new()
    } else {
        vec![Event::Reopened { id }]
    };
    events.extend(undo_what_is_ahead(state, now));
    if let Ok(more_ms @ 1..) = u32::try_from(short_ms) {
        let granted = state.merged.granted_ms(GrantId::EXTRA_TIME);
        events.push(Event::Extended {
            id: GrantId::EXTRA_TIME,
            extra_ms: granted.saturating_add(more_ms),
        });
    }
    Ok(events)
}

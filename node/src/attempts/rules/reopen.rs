//! Opening an attempt again that was handed in by mistake. Only people decide that, and they say why.

use protocol::{feed::Reopening, ids::GrantId, merge::Submitted, record::Event, time::Instant};

use crate::attempts::state::AttemptState;

/// Why an attempt is not opened again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReopenRefusal {
    /// Nobody began it, or this node has not heard of that.
    #[error("it was not begun, as far as this exam server has heard")]
    NotBegun,
    /// There is nothing to undo.
    #[error(
        "it is open: nobody has submitted it, as far as this exam server has heard. More time is given by `pariksha-node attempt extend`"
    )]
    IsOpen,
    /// It would be handed in again at once.
    #[error("its time is over, or nearly so: say with --minutes how long the candidate may go on from now")]
    NoTimeLeft,
}

/// With less time left nobody can go on: people say how much there shall be.
const LEFT_MIN_MS: i64 = 60_000;

/// Whether the centre's order is still to be carried out. It never undoes a submission that was made after the one it names.
pub fn is_order_due(state: &AttemptState, order: &Reopening, now: Instant) -> bool {
    now < order.lapses
        && !state.merged.reopened.contains_key(&order.id)
        && state
            .merged
            .submission()
            .is_some_and(|submitted| submitted.at <= order.submitted)
}

/// The events that undo submissions with a date that has not come yet: a clock that was ahead made them.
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

/// The events that undo what was handed in. The candidate has `left_ms` from now on at least; 0: what is left of their time.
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
    // What its time is about to hand in needs the time alone.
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

//! More time for one attempt: granted at a node or by the board, due by the roster, or heard of from the token of a device that was
//! granted it elsewhere. **What was lost and what somebody is entitled to are kept apart, and add up.**

use protocol::{
    amendment::BoardTime, deadline, ids::GrantId, merge::Start, record::Event, sitting::Sitting,
    time::Instant, token::AttemptClaim,
};

use super::is_closed_by_person;
use crate::attempts::state::AttemptState;

/// Staff give no more of one kind of time.
pub const MINUTES_MAX: u16 = 240;

/// More time, and what for. Either is the whole of its kind: the same again adds nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MoreTime {
    /// So many milliseconds were lost in the hall: a power cut, a broken device.
    Lost(u32),
    /// The candidate is entitled to so many milliseconds beyond the sitting's duration. The sitting is
    /// [without its late start](BoardTime::without_late_start).
    Entitled(u32, Box<Sitting>),
}

/// Why an attempt gets no more time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ExtendRefusal {
    /// Nobody began it, or this node has not heard of that.
    #[error("it was not begun, as far as this exam server has heard: its time runs from its start")]
    NotBegun,
    /// The candidate or an invigilator handed it in.
    #[error("the candidate has submitted it")]
    HandedIn,
    /// Also with this much more.
    #[error("it ended {ago_minutes} minutes ago, as it was planned: grant more than these")]
    StillOver {
        /// Minutes since the planned end, the one that runs included.
        ago_minutes: i64,
    },
    /// Also with what is added.
    #[error("it ended {ago_minutes} minutes ago: add more than that")]
    Over {
        /// Minutes since its deadline, the one that runs included.
        ago_minutes: i64,
    },
    /// Somebody else gave time after the caller had looked.
    #[error("the candidate has got more time meanwhile: look again before you add to it")]
    Changed,
    /// The total would pass [`MINUTES_MAX`].
    #[error("that would be more than {MINUTES_MAX} minutes of this kind in all")]
    TooMuch,
}

/// The event by which an attempt has this much more than planned; `None` where it has that much or more already. What its
/// deadline handed in is open again then.
pub fn decide_extension(
    state: &AttemptState,
    more: &MoreTime,
    now: Instant,
) -> Result<Option<Event>, ExtendRefusal> {
    let ends = state.merged.deadline().ok_or(ExtendRefusal::NotBegun)?;
    if is_closed_by_person(&state.merged) {
        return Err(ExtendRefusal::HandedIn);
    }
    let (id, extra_ms) = match more {
        MoreTime::Lost(extra_ms) => (GrantId::EXTRA_TIME, *extra_ms),
        MoreTime::Entitled(extra_ms, sitting) => {
            let had = entitled_at_start(state, sitting).unwrap_or_default();
            (GrantId::ENTITLED_TIME, extra_ms.saturating_sub(had))
        }
    };
    let granted = state.merged.granted_ms(id);
    let planned = ends.plus_ms(-i64::from(granted));
    if now >= planned.plus_ms(extra_ms.max(granted).into()) {
        let ago_minutes = now.since_ms(planned).max(0) / 60_000 + 1;
        return Err(ExtendRefusal::StillOver { ago_minutes });
    }
    Ok((extra_ms > granted).then_some(Event::Extended { id, extra_ms }))
}

/// What the roster of now gives a candidate, where their open exam lacks some of it.
pub fn due_by_roster(
    state: &AttemptState,
    sitting: &Sitting,
    extra_permille: u16,
    now: Instant,
) -> Option<MoreTime> {
    let due = u64::from(sitting.duration_ms) * u64::from(extra_permille) / 1000;
    // Without its own start nothing says what the attempt began with: the node that has it gives the time.
    entitled_at_start(state, sitting)?;
    let more = MoreTime::Entitled(u32::try_from(due).ok()?, Box::new(sitting.clone()));
    matches!(decide_extension(state, &more, now), Ok(Some(_))).then_some(more)
}

/// How much beyond the sitting's duration an attempt began with; `None` where only a later stay of it was heard of.
fn entitled_at_start(state: &AttemptState, sitting: &Sitting) -> Option<u32> {
    let start = first_start(state)?;
    let plain = deadline::at_start(sitting, start.at, 0);
    Some(u32::try_from(start.deadline.since_ms(plain)).unwrap_or_default())
}

/// The events by which a begun attempt has the board's time. There are none if it is over even with that. `sitting` is amended.
pub fn decide_board_time(
    state: &AttemptState,
    sitting: &Sitting,
    board: BoardTime,
    extra_permille: u16,
    now: Instant,
) -> Vec<Event> {
    let due = board.due(sitting, &state.merged, first_start(state), extra_permille, now);
    due.map(|(events, _)| events).unwrap_or_default()
}

/// The start that began the attempt; `None` where only a later stay of it was heard of. Answers of the first stay, which a device may
/// bring along, do not tell it.
fn first_start(state: &AttemptState) -> Option<Start> {
    let (first, _) = state.served_by.first_key_value()?;
    state.merged.started.filter(|_| first.number == FIRST_STAY)
}

/// The number of the stay in which an attempt begins.
const FIRST_STAY: u16 = 1;

/// What was granted at a node that this one has not heard from, as a device proves it.
pub(super) fn known_grants(state: &AttemptState, stay: Option<AttemptClaim>) -> Vec<(GrantId, u32)> {
    stay.iter()
        .flat_map(AttemptClaim::grants)
        .filter(|(id, extra_ms)| *extra_ms > state.merged.granted_ms(*id))
        .collect()
}

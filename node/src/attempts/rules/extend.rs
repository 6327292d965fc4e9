//! Extra time for one attempt. It comes from staff at a node, from the board or from the registration. A device's token can
//! also prove a grant that was made at another node. **Compensation for lost time and a candidate's entitlement are
//! tracked separately, and add up.**

use protocol::{
    amendment::BoardTime, deadline, ids::GrantId, merge::Start, record::Event, sitting::Sitting,
    time::Instant, token::AttemptClaim,
};

use super::is_closed_by_person;
use crate::attempts::state::AttemptState;

/// The maximum extra time that staff can grant, counted separately for lost time and for an entitlement.
pub const MINUTES_MAX: u16 = 240;

/// An amount of extra time and its kind. The amount is the total for that kind, so granting it again adds nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MoreTime {
    /// Milliseconds that were lost in the hall, for example through a power cut or a broken device.
    Lost(u32),
    /// Milliseconds beyond the sitting's duration to which the candidate is entitled. The sitting must be passed
    /// [without its late start](BoardTime::without_late_start).
    Entitled(u32, Box<Sitting>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ExtendRefusal {
    /// The attempt has not begun, as far as this node knows.
    #[error("it was not begun, as far as this exam server has heard: its time runs from its start")]
    NotBegun,
    #[error("the candidate has submitted it")]
    HandedIn,
    /// The attempt would be over even with the requested total of extra time.
    #[error("it ended {ago_minutes} minutes ago, as it was planned: grant more than these")]
    StillOver {
        /// Minutes since the planned end, rounded up.
        ago_minutes: i64,
    },
    /// The attempt would be over even with the requested addition.
    #[error("it ended {ago_minutes} minutes ago: add more than that")]
    Over {
        /// Minutes since the current deadline, rounded up.
        ago_minutes: i64,
    },
    /// Somebody else granted time after the caller had read the current total.
    #[error("the candidate has got more time meanwhile: look again before you add to it")]
    Changed,
    #[error("that would be more than {MINUTES_MAX} minutes of this kind in all")]
    TooMuch,
}

/// Returns the event that raises the attempt's extra time to `more`, or `None` if it already has at least that much.
/// The event reopens an attempt that was auto-submitted at its deadline.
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

/// Returns the extra time to which the registration now entitles the candidate, if their open attempt lacks some of it.
pub fn due_by_registration(
    state: &AttemptState,
    sitting: &Sitting,
    extra_permille: u16,
    now: Instant,
) -> Option<MoreTime> {
    let due = u64::from(sitting.duration_ms) * u64::from(extra_permille) / 1000;
    // Without the first start record, the time that the attempt began with is unknown. The node that has the record
    // makes the grant.
    entitled_at_start(state, sitting)?;
    let more = MoreTime::Entitled(u32::try_from(due).ok()?, Box::new(sitting.clone()));
    matches!(decide_extension(state, &more, now), Ok(Some(_))).then_some(more)
}

/// Returns the extra milliseconds, beyond the sitting's duration, with which the attempt began. `None` if this node
/// lacks the start record of the attempt's first epoch.
fn entitled_at_start(state: &AttemptState, sitting: &Sitting) -> Option<u32> {
    let start = first_start(state)?;
    let plain = deadline::at_start(sitting, start.at, 0);
    Some(u32::try_from(start.deadline.since_ms(plain)).unwrap_or_default())
}

/// Returns the events that give a begun attempt the board's extra time. There are none if the attempt would be over
/// even with that time. `sitting` must already be amended.
pub fn decide_board_time(
    state: &AttemptState,
    sitting: &Sitting,
    board: BoardTime,
    extra_permille: u16,
    now: Instant,
) -> Vec<Event> {
    let due = board.due(sitting, &state.merged, first_start(state), extra_permille, now);
    due.map_or_default(|(events, _)| events)
}

/// Returns the attempt's original start, or `None` if this node knows only a later epoch. Answers of the first epoch,
/// which a device may resend, do not reveal the start.
fn first_start(state: &AttemptState) -> Option<Start> {
    let (first, _) = state.served_by.first_key_value()?;
    state.merged.started.filter(|_| first.number == FIRST_STAY)
}

/// The number of an attempt's first epoch.
const FIRST_STAY: u16 = 1;

/// Returns the grants of extra time that the device's token proves and that `state` lacks. They were made at a node
/// whose log has not arrived.
pub(super) fn known_grants(state: &AttemptState, stay: Option<AttemptClaim>) -> Vec<(GrantId, u32)> {
    stay.iter()
        .flat_map(AttemptClaim::grants)
        .filter(|(id, extra_ms)| *extra_ms > state.merged.granted_ms(*id))
        .collect()
}

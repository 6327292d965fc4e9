//! The only check that a computer is locked down, and the entries about computers. Only a start or a move to another
//! device can be refused. A save, an answers file and the device that already holds the attempt are never refused.
//!
//! Known gap: an attempt's token that is copied to an unlocked computer saves answers from there. The hall page shows
//! that computer only if it also asks to start the exam.

use protocol::{
    computer::{Computer, Lock},
    hall::{Deed, EntryId, FullEntry},
    ids::DeviceTag,
    record::Event,
    time::Instant,
    token::AttemptClaim,
};

use crate::attempts::state::AttemptState;

/// The limit on an attempt's entries about computers, which leaves room for the staff's entries. Beyond it, only a move
/// to another device adds an entry.
const ENTRIES_MAX: usize = 60;
/// The maximum number of `PageLeft` entries in an attempt. They count towards [`ENTRIES_MAX`].
const PAGE_LEFT_MAX: usize = 20;

#[derive(Debug, Clone)]
pub struct LockCheck {
    /// The requesting computer's own description of itself.
    pub computer: Computer,
    /// Whether the exam requires a locked computer.
    pub is_required: bool,
}

/// The result of the lockdown check, with the events to log, which may be none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LockVerdict {
    /// The start proceeds, and these events are logged together with the start's events.
    Pass(Vec<Event>),
    /// The start is refused, and only these events are logged.
    Refuse(Vec<Event>),
}

/// Checks that the computer is locked down, for a start that the other rules have accepted with `events`. `stay` is the
/// attempt claim in the device's token, if it has one.
pub fn decide_lock(
    state: &AttemptState,
    check: &LockCheck,
    stay: Option<AttemptClaim>,
    events: &[Event],
    now: Instant,
) -> LockVerdict {
    let (computer, known) = (&check.computer, &state.computers);
    let holder = state.merged.epoch().max(stay.map(|stay| stay.epoch));
    let is_new = holder.is_none_or(|holder| holder.device != computer.device);
    let has_stay = |event: &Event| matches!(event, Event::Started { .. } | Event::Moved { .. });
    // A page reload can reveal that an exam stick (the bootable USB drive) is in another computer, or that a token was
    // copied. `OtherSeb` is ignored, because a reload may come before Safe Exam Browser has supplied its key.
    let is_telling_reload = !is_new && state.merged.submission().is_none() && computer.lock != Lock::OtherSeb;
    if !events.iter().any(has_stay) && !is_telling_reload {
        return LockVerdict::Pass(Vec::new());
    }
    let has_room = known.count() < ENTRIES_MAX;
    if is_new && check.is_required && !computer.lock.is_locked() && !known.is_waived(computer.device) {
        let (id, deed) = (
            id_of("refused", computer.device, 0),
            Deed::ComputerRefused(computer.clone()),
        );
        return LockVerdict::Refuse(if has_room {
            entry(state, id, deed, now)
        } else {
            Vec::new()
        });
    }
    // A flapping network moves the attempt from node to node on the same computer, which needs no new entry.
    let is_recorded = known
        .used_by(computer.device)
        .is_some_and(|(_, last)| last == computer);
    if !is_new && (is_recorded || !has_room) {
        return LockVerdict::Pass(Vec::new());
    }
    let id = id_of("used", computer.device, known.count() as u16);
    LockVerdict::Pass(entry(state, id, Deed::ComputerUsed(computer.clone()), now))
}

/// Returns the events that record that the page on `device` went out of view. `times` is the page's own count so far,
/// and a count that is already recorded yields no events.
pub fn decide_page_left(state: &AttemptState, device: DeviceTag, times: u16, now: Instant) -> Vec<Event> {
    let is_holder = state.computer().is_some_and(|(_, one)| one.device == device);
    let has_room = state.computers.count() < ENTRIES_MAX && state.computers.left().count() < PAGE_LEFT_MAX;
    if times == 0 || !is_holder || !has_room {
        return Vec::new();
    }
    entry(state, id_of("left", device, times), Deed::PageLeft, now)
}

fn entry(state: &AttemptState, id: EntryId, deed: Deed, now: Instant) -> Vec<Event> {
    if state.has_entry(id) {
        return Vec::new();
    }
    FullEntry::new(now, String::new(), deed).events(id)
}

/// Derives an entry id that is the same at every node, so that an entry written by two nodes counts once.
fn id_of(what: &str, device: DeviceTag, number: u16) -> EntryId {
    EntryId::derived(&[what.as_bytes(), &device.0.to_be_bytes(), &number.to_be_bytes()].concat())
}

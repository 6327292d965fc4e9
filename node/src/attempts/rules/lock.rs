//! The one check of a computer's lock, and what is recorded of computers. Only a start or a move to another device can be refused: never a
//! save, an answers file, or the device that has the attempt already.

use protocol::{
    computer::{Computer, Lock},
    hall::{Deed, EntryId, FullEntry},
    ids::DeviceTag,
    record::Event,
    time::Instant,
    token::AttemptClaim,
};

use crate::attempts::state::AttemptState;

/// With so many entries about an attempt's computers, only a move to another device gets one more. Staff's entries need the room.
const ENTRIES_MAX: usize = 60;
/// Of those, so many may say that the page was left.
const PAGE_LEFT_MAX: usize = 20;

/// The computer that asks for an exam's attempt.
#[derive(Debug, Clone)]
pub struct LockCheck {
    /// As it describes itself.
    pub computer: Computer,
    /// Whether the exam needs a lock.
    pub is_required: bool,
}

/// Each comes with the records to write; there may be none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LockVerdict {
    /// They go with those of the start.
    Pass(Vec<Event>),
    /// They take the place of those of the start.
    Refuse(Vec<Event>),
}

/// Judges a start that the other rules have let through with `events`. `stay` is what the device's token proves.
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
    // A reload can show a stick in another computer, or a copied token. But it may also come before Safe Exam Browser has told its key.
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
    // A network that flaps moves the attempt from node to node, and the computer stays what it was.
    let is_recorded = known
        .used_by(computer.device)
        .is_some_and(|(_, last)| last == computer);
    if !is_new && (is_recorded || !has_room) {
        return LockVerdict::Pass(Vec::new());
    }
    let id = id_of("used", computer.device, known.count() as u16);
    LockVerdict::Pass(entry(state, id, Deed::ComputerUsed(computer.clone()), now))
}

/// The record that a device's page was left, which it has counted so many `times` by now. None for a count that is known.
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

/// The same at every node, so that what two of them record counts once.
fn id_of(what: &str, device: DeviceTag, number: u16) -> EntryId {
    EntryId::derived(&[what.as_bytes(), &device.0.to_be_bytes(), &number.to_be_bytes()].concat())
}

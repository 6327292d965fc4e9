//! The log entries that record which computers an attempt used. They are kept parsed, because the hall page polls them
//! every two seconds. Pure.

use protocol::{
    computer::Computer,
    hall::{Deed, EntryId, FullEntry},
    ids::DeviceTag,
    time::Instant,
};

/// The entries about computers, the oldest first.
#[derive(Debug, Clone, Default)]
pub struct Computers(Vec<(Instant, EntryId, Deed)>);

impl Computers {
    /// Records `entry` if it is about a computer, and ignores it otherwise. Entries may arrive in any order and more
    /// than once.
    pub(super) fn note(&mut self, id: EntryId, entry: FullEntry) {
        if matches!(
            entry.deed,
            Deed::ComputerUsed(_) | Deed::ComputerRefused(_) | Deed::LockWaived { .. } | Deed::PageLeft
        ) {
            self.0.retain(|(_, known, _)| *known != id);
            self.0.reserve_exact(1);
            self.0.push((entry.at, id, entry.deed));
            self.0.sort_by_key(|(at, known, _)| (*at, *known));
        }
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Returns the time and the computer of the latest `ComputerUsed` entry for `device`.
    pub fn used_by(&self, device: DeviceTag) -> Option<(Instant, &Computer)> {
        self.0.iter().rev().find_map(|(at, _, deed)| match deed {
            Deed::ComputerUsed(computer) if computer.device == device => Some((*at, computer)),
            _ => None,
        })
    }

    /// Returns the devices that were refused, each once.
    pub fn refused(&self) -> impl Iterator<Item = DeviceTag> {
        self.0.iter().filter_map(|(.., deed)| match deed {
            Deed::ComputerRefused(computer) => Some(computer.device),
            _ => None,
        })
    }

    /// Returns whether an invigilator has waived the lockdown requirement for `device`.
    pub fn is_waived(&self, device: DeviceTag) -> bool {
        let is_its = |deed: &Deed| matches!(deed, Deed::LockWaived { device: named, .. } if *named == device);
        self.0.iter().any(|(.., deed)| is_its(deed))
    }

    /// Returns the times at which the exam page went out of view, the oldest first.
    pub fn left(&self) -> impl Iterator<Item = Instant> {
        let left = self.0.iter().filter(|(.., deed)| *deed == Deed::PageLeft);
        left.map(|(at, ..)| *at)
    }
}

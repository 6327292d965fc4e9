//! Which attempts an invigilator has unlocked for another device, and which devices wait for that. In memory only: each is good
//! for one move, for ten minutes, at this node, and is gone with a restart; then it is unlocked again. The operator port
//! unlocks, a start waits or uses it up.

use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

use protocol::ids::{AttemptKey, DeviceTag};

/// How long an attempt stays unlocked.
pub const UNLOCKED_MS: u64 = 10 * 60_000;

/// How long a device counts as waiting after it asked: a page asks every 6 to 8 seconds.
const WAITING_MS: u64 = 20_000;

/// More than the devices that fail in a district within ten minutes.
const UNLOCKED_MAX: usize = 4_096;

/// Devices that may wait for one attempt. Of more, those that asked last are known.
const WAITING_MAX: usize = 64;

/// What was unlocked and who waits, by the monotonic clock.
#[derive(Debug, Default)]
pub struct Unlocks {
    inner: Mutex<Inner>,
}

#[derive(Debug, Default)]
struct Inner {
    permits: HashMap<AttemptKey, Permit>,
    /// With when they asked last, the latest at the end.
    waiting: HashMap<AttemptKey, Vec<(DeviceTag, u64)>>,
}

/// An invigilator's leave to move an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Permit {
    until: u64,
    /// To which device; `None` for the first that asks, where none waited.
    device: Option<DeviceTag>,
}

impl Unlocks {
    /// Unlocks an attempt from now on, for one device or for the first that asks; `false` while too many are.
    pub fn unlock(&self, key: AttemptKey, device: Option<DeviceTag>, now_ms: u64) -> bool {
        let permits = &mut self.lock().permits;
        permits.retain(|_, leave| leave.until > now_ms);
        let has_room = permits.len() < UNLOCKED_MAX || permits.contains_key(&key);
        if has_room {
            let until = now_ms.saturating_add(UNLOCKED_MS);
            permits.insert(key, Permit { until, device });
        }
        has_room
    }

    /// Whether an attempt is unlocked, for whomever.
    #[cfg(test)]
    pub fn is_unlocked(&self, key: AttemptKey, now_ms: u64) -> bool {
        let inner = self.lock();
        inner.permits.get(&key).is_some_and(|leave| leave.until > now_ms)
    }

    /// Whether it is for this device.
    pub fn may_move(&self, key: AttemptKey, device: DeviceTag, now_ms: u64) -> bool {
        let inner = self.lock();
        let leave = inner.permits.get(&key).filter(|leave| leave.until > now_ms);
        leave.is_some_and(|leave| leave.device.is_none_or(|only| only == device))
    }

    /// Notes that a device asked for an attempt that is not unlocked for it.
    pub fn wait(&self, key: AttemptKey, device: DeviceTag, now_ms: u64) {
        let waiting = &mut self.lock().waiting;
        if waiting.len() >= UNLOCKED_MAX && !waiting.contains_key(&key) {
            waiting.retain(|_, devices| devices.last().is_some_and(|(_, at)| is_recent(*at, now_ms)));
            if waiting.len() >= UNLOCKED_MAX {
                return;
            }
        }
        let devices = waiting.entry(key).or_default();
        devices.retain(|(known, at)| *known != device && is_recent(*at, now_ms));
        if devices.len() >= WAITING_MAX {
            devices.remove(0);
        }
        devices.push((device, now_ms));
    }

    /// The devices that wait for an attempt now.
    pub fn waiting(&self, key: AttemptKey, now_ms: u64) -> Vec<DeviceTag> {
        let inner = self.lock();
        let devices = inner.waiting.get(&key).into_iter().flatten();
        let recent = devices.filter(|(_, at)| is_recent(*at, now_ms));
        recent.map(|(device, _)| *device).collect()
    }

    /// Ends what was unlocked, because it is used; gives what [`Unlocks::give_back`] takes.
    pub fn take(&self, key: AttemptKey) -> Option<Permit> {
        let mut inner = self.lock();
        let leave = inner.permits.remove(&key)?;
        if let Some(devices) = inner.waiting.get_mut(&key) {
            devices.retain(|(device, _)| Some(*device) != leave.device);
        }
        Some(leave)
    }

    /// Undoes [`Unlocks::take`]: the move did not come about.
    pub fn give_back(&self, key: AttemptKey, leave: Permit) {
        self.lock().permits.entry(key).or_insert(leave);
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn is_recent(at_ms: u64, now_ms: u64) -> bool {
    now_ms.saturating_sub(at_ms) < WAITING_MS
}

#[cfg(test)]
mod tests {
    use protocol::ids::{CandidateId, SittingId};

    use super::*;

    const PHONE: DeviceTag = DeviceTag(11);
    const TABLET: DeviceTag = DeviceTag(22);

    fn key(candidate: u32) -> AttemptKey {
        AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(candidate),
        }
    }

    #[test]
    fn what_is_unlocked_is_good_for_one_move_and_ten_minutes() {
        let unlocks = Unlocks::default();
        assert!(!unlocks.is_unlocked(key(1), 0));
        assert!(unlocks.unlock(key(1), None, 0));
        assert!(unlocks.is_unlocked(key(1), UNLOCKED_MS - 1));
        assert!(!unlocks.is_unlocked(key(2), 0), "another candidate's");
        assert!(!unlocks.is_unlocked(key(1), UNLOCKED_MS), "its time is over");
        let leave = unlocks.take(key(1)).unwrap();
        assert!(!unlocks.is_unlocked(key(1), 0), "it was used");
        unlocks.give_back(key(1), leave);
        assert!(unlocks.is_unlocked(key(1), 0));
    }

    #[test]
    fn what_is_unlocked_for_one_device_is_not_for_another() {
        let unlocks = Unlocks::default();
        let may_move = |device| unlocks.may_move(key(1), device, 0);
        assert!(unlocks.unlock(key(1), None, 0));
        assert!(may_move(PHONE) && may_move(TABLET), "none waited");
        assert!(unlocks.unlock(key(1), Some(PHONE), 0));
        assert!(may_move(PHONE) && !may_move(TABLET));
    }

    #[test]
    fn a_device_waits_as_long_as_it_asks_and_until_it_has_moved() {
        let unlocks = Unlocks::default();
        unlocks.wait(key(1), PHONE, 0);
        unlocks.wait(key(1), TABLET, 5_000);
        unlocks.wait(key(1), PHONE, 8_000);
        assert_eq!(unlocks.waiting(key(1), 10_000), [TABLET, PHONE]);
        assert_eq!(unlocks.waiting(key(2), 10_000), []);
        assert_eq!(unlocks.waiting(key(1), 5_000 + WAITING_MS), [PHONE]);
        assert!(unlocks.unlock(key(1), Some(PHONE), 10_000));
        unlocks.take(key(1)).unwrap();
        assert_eq!(unlocks.waiting(key(1), 10_000), [TABLET]);
        for device in 100..100 + 2 * WAITING_MAX as u32 {
            unlocks.wait(key(1), DeviceTag(device), 10_000);
        }
        assert_eq!(unlocks.waiting(key(1), 10_000).len(), WAITING_MAX);
    }

    #[test]
    fn no_more_are_kept_than_there_is_room_for_and_old_ones_make_room() {
        let unlocks = Unlocks::default();
        let max = u32::try_from(UNLOCKED_MAX).unwrap();
        assert!((0..max).all(|candidate| unlocks.unlock(key(candidate), None, 0)));
        assert!(!unlocks.unlock(key(max), None, 1));
        assert!(unlocks.unlock(key(0), None, 1), "what is unlocked may be again");
        assert!(unlocks.unlock(key(max), None, UNLOCKED_MS));
        (0..=max).for_each(|candidate| unlocks.wait(key(candidate), PHONE, 0));
        assert_eq!(unlocks.waiting(key(max), 0), []);
        unlocks.wait(key(max), PHONE, WAITING_MS);
        assert_eq!(unlocks.waiting(key(max), WAITING_MS), [PHONE]);
    }
}

//! Epochs, which record the device that may write an attempt. The period at one device is called a *stay*. An epoch's
//! number grows by one with each move. Its random device tag distinguishes two moves that got the same number while the
//! site's nodes could not reach each other.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::DeviceTag;

/// One stay: a period in which an attempt is at one device.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
pub struct Epoch {
    /// The stay's number. It starts at 1 and grows by one with each move.
    pub number: u16,
    /// The tag of the device.
    pub device: DeviceTag,
}

impl Epoch {
    /// The epoch for an answer that a device attributes to another epoch, when no node vouches for that epoch. It sorts
    /// before all other epochs, so such an answer counts only if its item has no other answer.
    pub const UNPROVED: Self = Self {
        number: 0,
        device: DeviceTag(0),
    };

    /// Returns the epoch of an attempt's first start.
    pub fn first(device: DeviceTag) -> Self {
        Self { number: 1, device }
    }

    /// Returns the epoch after a move to `device`.
    #[must_use]
    pub fn moved_to(self, device: DeviceTag) -> Self {
        Self {
            number: self.number.saturating_add(1),
            device,
        }
    }
}

/// The maximum number of runs of consecutive epochs that [`Stays`] keeps. An attempt has one run for each change of
/// device.
const RUNS_MAX: usize = 16;

/// A compact set of one attempt's epochs. A device that moves from node to node gets a new epoch at each, with
/// consecutive numbers, so these are stored as one run.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Stays(Vec<Run>);

/// Consecutive epochs of one device: the first number, the last number, and the device.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Run(u16, u16, DeviceTag);

impl Stays {
    /// Collects epochs, joining consecutive ones of one device into runs.
    pub fn of(epochs: impl IntoIterator<Item = Epoch>) -> Self {
        let runs = epochs
            .into_iter()
            .map(|epoch| Run(epoch.number, epoch.number, epoch.device));
        Self::joined(runs.collect())
    }

    /// Returns the union with `others`. If there are too many runs, only the latest are kept.
    #[must_use]
    pub fn with(mut self, others: &Self) -> Self {
        self.0.extend_from_slice(&others.0);
        Self::joined(self.0)
    }

    fn joined(mut runs: Vec<Run>) -> Self {
        runs.sort_unstable_by_key(|Run(first, last, device)| (*device, *first, *last));
        runs.dedup_by(|next, run| {
            let is_joined = next.2 == run.2 && next.0 <= run.1.saturating_add(1);
            if is_joined {
                run.1 = run.1.max(next.1);
            }
            is_joined
        });
        runs.sort_unstable();
        let needless = runs.len().saturating_sub(RUNS_MAX);
        Self(runs.split_off(needless))
    }

    /// Returns whether `epoch` is in the set.
    pub fn contains(&self, epoch: Epoch) -> bool {
        let mut runs = self.0.iter();
        runs.any(|Run(first, last, device)| {
            (*first..=*last).contains(&epoch.number) && *device == epoch.device
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stay(number: u16, device: u32) -> Epoch {
        Epoch {
            number,
            device: DeviceTag(device),
        }
    }

    #[test]
    fn stays_of_a_device_that_follow_each_other_are_one_run() {
        let first = Stays::of((1..=300).map(|number| stay(number, 8)));
        assert_eq!(serde_json::to_string(&first).unwrap(), "[[1,300,8]]");
        let both = first.with(&Stays::of([stay(301, 9), stay(302, 8), stay(300, 8)]));
        assert_eq!(
            serde_json::to_string(&both).unwrap(),
            "[[1,300,8],[301,301,9],[302,302,8]]"
        );
        assert!(both.contains(stay(17, 8)) && both.contains(stay(301, 9)));
        assert!(!both.contains(stay(17, 9)) && !both.contains(stay(301, 8)) && !both.contains(stay(303, 8)));
    }

    #[test]
    fn the_latest_stays_are_kept_where_there_are_too_many() {
        let kept = Stays::of((1..=40).map(|number| stay(number, u32::MAX - u32::from(number))));
        assert!(kept.contains(stay(40, u32::MAX - 40)) && !kept.contains(stay(24, u32::MAX - 24)));
        assert!(serde_json::to_string(&kept).unwrap().len() < 400);
    }
}

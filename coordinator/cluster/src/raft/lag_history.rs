//! Records when the cluster reached each index, to compute how long a coordinator has been behind. It does no I/O:
//! `lag` supplies the observations.

use std::{collections::BTreeMap, time::Duration};

use protocol::ids::CoordinatorId;
use tokio::time::Instant;

/// The maximum number of samples. Beyond it, every second sample is dropped, which makes a long lag seem shorter.
const SAMPLES_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct LagHistory {
    /// When the most advanced coordinator was first seen at each index. Both times and indices ascend.
    samples: Vec<(Instant, u64)>,
    /// For each coordinator: since when it has been observed without a break, and its lag. Time for which it was down
    /// does not count as lag.
    observed: BTreeMap<CoordinatorId, (Instant, Duration)>,
}

impl LagHistory {
    /// Records the applied index of each coordinator that is currently heard from.
    pub(super) fn observe(&mut self, now: Instant, applied: BTreeMap<CoordinatorId, u64>) {
        let furthest = applied.values().copied().max().unwrap_or(0);
        if self.samples.last().is_none_or(|(_, entry)| *entry < furthest) {
            self.samples.push((now, furthest));
        }
        if self.samples.len() > SAMPLES_MAX {
            self.samples = self.samples.iter().copied().step_by(2).collect();
        }
        let lags = applied.into_iter().map(|(id, applied)| {
            let observed_since = self.observed.get(&id).map_or(now, |(since, _)| *since);
            let lacked = self.samples.iter().find(|(_, entry)| *entry > applied);
            let behind_since = lacked.filter(|_| applied < furthest).map_or(now, |(at, _)| *at);
            (id, (observed_since, now - behind_since.max(observed_since)))
        });
        self.observed = lags.collect();
    }

    pub(super) fn lags(&self) -> BTreeMap<CoordinatorId, Duration> {
        self.observed.iter().map(|(id, (_, lag))| (*id, *lag)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the lag, in seconds, of the second of two coordinators after `seconds`. `applied` gives both applied
    /// indices at each second.
    fn lag_after(seconds: u64, applied: impl Fn(u64) -> (u64, Option<u64>)) -> Option<u64> {
        let (mut history, began) = (LagHistory::default(), Instant::now());
        for second in 0..=seconds {
            let (first, other) = applied(second);
            let mut observed = BTreeMap::from([(CoordinatorId(1), first)]);
            observed.extend(other.map(|other| (CoordinatorId(2), other)));
            history.observe(began + Duration::from_secs(second), observed);
        }
        assert!(history.samples.len() <= SAMPLES_MAX);
        assert_eq!(history.lags()[&CoordinatorId(1)], Duration::ZERO);
        history.lags().get(&CoordinatorId(2)).map(Duration::as_secs)
    }

    #[test]
    fn the_lag_is_the_age_of_the_oldest_entry_that_is_missing() {
        assert_eq!(lag_after(60, |_| (50, Some(49))), Some(60), "one long entry");
        let follows = |by: u64| move |second: u64| (second * 900, Some(second.saturating_sub(by) * 900));
        assert_eq!(lag_after(60, follows(1)), Some(0), "busy, and keeps up");
        assert_eq!(lag_after(60, follows(31)), Some(30));
        assert_eq!(lag_after(9000, |second| (second + 1, Some(0))), Some(9000));
        assert_eq!(lag_after(60, |second| (50, Some(second.min(50)))), Some(0));
    }

    #[test]
    fn the_time_in_which_a_coordinator_was_off_is_no_lag() {
        let back_at_100 = |second: u64| (second + 1, (second >= 100).then_some(0));
        assert_eq!(lag_after(99, back_at_100), None);
        assert_eq!(lag_after(103, back_at_100), Some(3));
    }
}

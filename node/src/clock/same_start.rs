//! Carries district time across a restart of the process without a reboot. The machine's uptime gives the elapsed time
//! exactly, whatever its clock was set to. [`super::DistrictTime`] writes this file, and reads it at start-up. After a
//! reboot it is ignored.

use std::path::{Path, PathBuf};

use daemon::clock::Uptime;
use protocol::time::{DRIFT_PPM, Instant};
use serde::{Deserialize, Serialize};

use super::floor::CarriedTime;

/// How far the stored value may be off before it is rewritten. Clock drift takes ten minutes to reach this.
const OFF_MAX_MS: u32 = 60;

/// The district time at a given uptime of one boot of the machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SameStart {
    boot: u128,
    ran_ms: u64,
    at: Instant,
    error_ms: u32,
}

impl SameStart {
    pub(super) fn of(uptime: Uptime, at: Instant, error_ms: u32) -> Self {
        Self {
            boot: uptime.boot,
            ran_ms: uptime.ms,
            at,
            error_ms,
        }
    }

    /// Returns the district time at `uptime`, or `None` if the machine has rebooted.
    pub(super) fn carried(&self, uptime: Uptime) -> Option<CarriedTime> {
        let passed_ms = uptime.ms.checked_sub(self.ran_ms)?;
        let drift_ms = passed_ms.saturating_mul(DRIFT_PPM) / 1_000_000;
        (uptime.boot == self.boot).then(|| CarriedTime {
            at: self.at.plus_ms(i64::try_from(passed_ms).unwrap_or(i64::MAX)),
            error_ms: self
                .error_ms
                .saturating_add(u32::try_from(drift_ms).unwrap_or(u32::MAX)),
        })
    }

    /// Returns whether this stored value no longer predicts `now` closely enough, and must be rewritten.
    pub(super) fn is_off(&self, uptime: Uptime, now: &Self) -> bool {
        self.carried(uptime).is_none_or(|kept| {
            kept.at.since_ms(now.at).unsigned_abs() > u64::from(OFF_MAX_MS)
                || kept.error_ms > now.error_ms.saturating_add(OFF_MAX_MS)
        })
    }
}

/// Returns the path of the `same-start` file, which is next to `floor_file`.
pub(super) fn path_beside(floor_file: &Path) -> PathBuf {
    floor_file.with_extension("same-start")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_carried_by_the_uptime_of_the_same_start_alone() {
        let uptime = |boot, ms| Uptime { boot, ms };
        let kept = SameStart::of(uptime(7, 1_000), Instant(50_000), 3);
        let carried = kept.carried(uptime(7, 21_000)).unwrap();
        assert_eq!((carried.at, carried.error_ms), (Instant(70_000), 5));
        assert!(kept.carried(uptime(8, 21_000)).is_none(), "it was started anew");
        assert!(
            kept.carried(uptime(7, 999)).is_none(),
            "its disk is of a later time"
        );
    }

    #[test]
    fn it_is_written_anew_where_time_was_set_or_has_drifted() {
        let uptime = |ms| Uptime { boot: 7, ms };
        let now = |ms, at| SameStart::of(uptime(ms), Instant(at), 3);
        let kept = now(1_000, 50_000);
        assert!(!kept.is_off(uptime(11_000), &now(11_000, 60_010)));
        assert!(kept.is_off(uptime(11_000), &now(11_000, 61_000)), "it was set");
        assert!(
            kept.is_off(uptime(701_000), &now(701_000, 750_000)),
            "ten minutes have passed"
        );
    }
}

//! Reasons not to restart a service now. The running service reports them, because it knows the sittings, and `upgrade`
//! obeys them.

use std::fmt;

use protocol::{sitting::Sitting, time::Instant};
use serde::{Deserialize, Serialize};

/// People are in the hall and signing in this long before a sitting opens.
const NEAR_MS: i64 = 60 * 60_000;

/// The period before and after a sitting in which an upgrade needs an explicit flag.
const EXAM_DAYS_MS: i64 = 3 * 24 * 3_600_000;

/// The length of one upgrade slot. The machines of a district, or of the centre, take turns so that only one upgrades
/// at a time.
const TURN_MS: i64 = 10 * 60_000;

/// A reason not to restart a service now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RestartBlocker {
    /// A candidate is sitting an exam.
    Sitting,
    /// Somebody may begin the named sitting now or within the hour.
    Near(String),
    /// The named sitting is less than three days away, or ended less than three days ago.
    ExamDays(String),
    /// The named other machine does not answer, so it could not take over during the restart.
    Alone(String),
    /// It is another machine's turn to upgrade.
    NotItsTurn,
    /// The centre runs this version, and not the one to which a node would switch.
    CentreRuns(String),
    /// A node cannot ask the centre for its version.
    CentreUnheard,
    /// A reason that only a later version knows.
    #[serde(untagged)]
    Other(serde_json::Value),
}

/// How strongly a restart is requested. Each level overrides more blockers than the one before.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ForceLevel {
    /// An unattended upgrade, started by a timer.
    Timer,
    /// A manual upgrade without an override flag.
    Person,
    /// A manual upgrade with `--exam-days`.
    ExamDays,
    /// A manual upgrade with `--force`.
    Force,
}

impl RestartBlocker {
    /// Returns the blocker that `sitting` causes at `now`, if any. `may_begin` returns whether any candidate has yet to
    /// begin it.
    pub fn of_sitting(sitting: &Sitting, now: Instant, may_begin: impl FnOnce() -> bool) -> Option<Self> {
        let name = || format!("sitting {} ({})", sitting.id, sitting.title);
        if now >= sitting.opens.plus_ms(-NEAR_MS) && now < sitting.closes && may_begin() {
            return Some(Self::Near(name()));
        }
        let days = sitting.opens.plus_ms(-EXAM_DAYS_MS)..sitting.closes.plus_ms(EXAM_DAYS_MS);
        days.contains(&now).then(|| Self::ExamDays(name()))
    }

    /// Returns why a node should not switch to `version` yet, given the `versions` of the coordinators that answer.
    pub fn of_centre(versions: &[String], version: &str) -> Option<Self> {
        let other = versions.iter().find(|one| *one != version);
        other
            .cloned()
            .map(Self::CentreRuns)
            .or(versions.is_empty().then_some(Self::CentreUnheard))
    }

    /// Returns [`Self::NotItsTurn`] unless this machine's upgrade slot is current. `place` is its index, and `machines`
    /// is the number of machines that take turns.
    pub fn of_turn(place: usize, machines: usize, now: Instant) -> Option<Self> {
        let turn = now.0.div_euclid(TURN_MS).rem_euclid(machines.max(1) as i64);
        (turn != place as i64).then_some(Self::NotItsTurn)
    }

    /// Returns whether this blocker prevents a restart at `force_level`. No level allows a restart while a candidate is
    /// sitting.
    pub fn holds_back(&self, force_level: ForceLevel) -> bool {
        match self {
            Self::Sitting => true,
            Self::Near(_) | Self::Alone(_) | Self::CentreRuns(_) | Self::Other(_) => {
                force_level < ForceLevel::Force
            }
            Self::ExamDays(_) => force_level < ForceLevel::ExamDays,
            Self::NotItsTurn | Self::CentreUnheard => force_level < ForceLevel::Person,
        }
    }
}

impl fmt::Display for RestartBlocker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sitting => f.write_str("somebody sits an exam"),
            Self::Near(sitting) => write!(f, "{sitting} is open, or opens within the hour"),
            Self::ExamDays(sitting) => write!(f, "{sitting} is within three days"),
            Self::Alone(other) => write!(f, "{other} does not answer, and could not stand in"),
            Self::NotItsTurn => f.write_str("it is another machine's turn"),
            Self::CentreRuns(version) => write!(f, "the main server runs {version}, and must switch first"),
            Self::CentreUnheard => {
                f.write_str("the main server does not answer, so its version is not known")
            }
            Self::Other(other) => write!(f, "the running version says {other}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        hash::Hash,
        ids::{PaperId, PaperRef, PaperVersion, SittingId},
    };

    use super::*;

    const HOUR_MS: i64 = 3_600_000;

    #[test]
    fn the_nearer_a_sitting_is_the_more_it_takes_to_restart() {
        let sitting = Sitting {
            id: SittingId(1),
            title: String::new(),
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            opens: Instant(0),
            closes: Instant(2 * HOUR_MS),
            duration_ms: 1,
            districts: Vec::new(),
            batch: String::new(),
            order_secret: Hash::ZERO,
        };
        let least = |hours: i64, may_begin| {
            let found = RestartBlocker::of_sitting(&sitting, Instant(hours * HOUR_MS), || may_begin);
            let force_levels = [
                ForceLevel::Timer,
                ForceLevel::Person,
                ForceLevel::ExamDays,
                ForceLevel::Force,
            ];
            force_levels
                .into_iter()
                .find(|force_level| found.as_ref().is_none_or(|found| !found.holds_back(*force_level)))
        };
        let (timer, days, force) = (ForceLevel::Timer, ForceLevel::ExamDays, ForceLevel::Force);
        for (hours, force_level) in [
            (-73, timer),
            (-72, days),
            (-2, days),
            (-1, force),
            (1, force),
            (2, days),
            (73, days),
            (74, timer),
        ] {
            assert_eq!(least(hours, true), Some(force_level), "{hours}");
        }
        assert_eq!(least(1, false), Some(days), "everybody has sat it");
        assert!(RestartBlocker::Sitting.holds_back(force));
    }

    #[test]
    fn it_is_the_turn_of_one_machine_at_a_time_and_of_each_in_half_an_hour() {
        let whose = |minute: i64| -> Vec<usize> {
            (0..3)
                .filter(|place| RestartBlocker::of_turn(*place, 3, Instant(minute * 60_000)).is_none())
                .collect()
        };
        assert_eq!([5, 15, 25, 35].map(whose), [[0], [1], [2], [0]]);
    }
}

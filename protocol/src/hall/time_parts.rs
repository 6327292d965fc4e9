//! The breakdown of a candidate's time. The hall page, the node's commands and the console all show it.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{amendment::BoardTime, deadline, ids::GrantId, merge::MergedAttempt, sitting::Sitting};

/// The components of a candidate's time, in milliseconds. For a begun attempt, [`Self::total_ms`] is the time from its
/// start to its deadline.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TimeParts {
    /// The sitting's planned duration.
    pub duration_ms: u32,
    /// Extra time for a disability, from the registration.
    pub roster_ms: u32,
    /// Further time for a disability, granted in the hall.
    pub entitled_ms: u32,
    /// Time granted in the hall for lost time, or with a reopening.
    pub lost_ms: u32,
    /// Time added by the board.
    pub board_ms: u32,
    /// Time that is **subtracted**, because the candidate began so late that the planned close cuts the attempt short.
    pub cut_ms: u32,
    /// The part of `cut_ms` that is given back because the board delayed the sitting's start.
    pub late_start_ms: u32,
}

/// Formats milliseconds for people, such as `5 min` or `1 min 30 s`.
pub(super) struct Span(pub(super) u32);

impl TimeParts {
    /// Computes a candidate's time. `sitting` must be [amended](crate::amendment::Amendment::apply), and
    /// `extra_permille` is the candidate's currently listed extra time. A candidate who has not begun is treated as
    /// starting on time.
    pub fn of(
        sitting: &Sitting,
        board: BoardTime,
        extra_permille: u16,
        attempt: Option<&MergedAttempt>,
    ) -> Self {
        let unsigned = |ms: i64| u32::try_from(ms.max(0)).unwrap_or(u32::MAX);
        let duration_ms = sitting.duration_ms;
        let due_ms = unsigned(i64::from(duration_ms) * i64::from(extra_permille) / 1000);
        let Some((attempt, start)) = attempt.and_then(|attempt| Some((attempt, attempt.started?))) else {
            return Self {
                duration_ms,
                roster_ms: due_ms,
                board_ms: board.more_ms,
                ..Self::default()
            };
        };
        let plain = deadline::at_start(&board.without_late_start(sitting), start.at, 0);
        let at_start_ms = unsigned(start.deadline.since_ms(plain));
        let entitled_ms = at_start_ms.saturating_add(attempt.entitled_ms());
        // One grant covers both kinds of disability time added after the start, from the registration and from the hall.
        // Split it here.
        let roster_ms = due_ms.clamp(at_start_ms, entitled_ms);
        let began_with_ms = start.deadline.since_ms(start.at) - i64::from(at_start_ms);
        Self {
            duration_ms,
            roster_ms,
            entitled_ms: entitled_ms - roster_ms,
            lost_ms: attempt.extra_time_ms(),
            board_ms: attempt.granted_ms(GrantId::BOARD_TIME),
            cut_ms: unsigned(i64::from(duration_ms) - began_with_ms),
            late_start_ms: attempt.granted_ms(GrantId::LATE_START),
        }
    }

    /// Returns the sum of all components, less `cut_ms`.
    pub fn total_ms(&self) -> u32 {
        let parts = self.additions().map(|(ms, _)| ms).into_iter();
        parts
            .fold(self.duration_ms, u32::saturating_add)
            .saturating_sub(self.cut_ms)
    }

    /// Rounds disability time down to whole minutes for display, if the excess is only a rounding error. Extra time is
    /// stored in thousandths of the duration, rounded up, so 20 minutes per hour come out 2 seconds too long. The hall
    /// page's `timeParts` does the same.
    fn rounded(self) -> Self {
        let whole = |ms: u32| {
            if ms > 60_000 && ms % 60_000 < self.duration_ms / 1000 {
                ms - ms % 60_000
            } else {
                ms
            }
        };
        let roster_ms = whole(self.roster_ms);
        Self {
            roster_ms,
            entitled_ms: whole(self.roster_ms.saturating_add(self.entitled_ms)).saturating_sub(roster_ms),
            ..self
        }
    }

    fn additions(&self) -> [(u32, &'static str); 5] {
        [
            (self.roster_ms, "as registered"),
            (self.entitled_ms, "for a disability, given in the hall"),
            (self.lost_ms, "for lost time"),
            (self.board_ms, "from the board"),
            (self.late_start_ms, "for the late start"),
        ]
    }
}

/// Formats the breakdown as, for example, `68 min = 60 min + 7 min as registered + 1 min for lost time`, or just
/// `60 min`.
impl fmt::Display for TimeParts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = self.rounded();
        Span(shown.total_ms()).fmt(f)?;
        if self.cut_ms == 0 && self.additions().iter().all(|(ms, _)| *ms == 0) {
            return Ok(());
        }
        write!(f, " = {}", Span(self.duration_ms))?;
        for (ms, what) in shown.additions().into_iter().filter(|(ms, _)| *ms > 0) {
            write!(f, " + {} {what}", Span(ms))?;
        }
        if self.cut_ms > 0 {
            write!(f, " - {} for beginning late", Span(self.cut_ms))?;
        }
        Ok(())
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = self.0.saturating_add(500) / 1000;
        match (seconds / 60, seconds % 60) {
            (minutes, 0) => write!(f, "{minutes} min"),
            (0, seconds) => write!(f, "{seconds} s"),
            (minutes, seconds) => write!(f, "{minutes} min {seconds} s"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{merge::Start, time::Instant};

    const MINUTE: u32 = 60_000;

    #[test]
    fn twenty_minutes_an_hour_read_as_whole_minutes() {
        let said = |minutes: u32, entitled_ms| {
            TimeParts {
                duration_ms: minutes * MINUTE,
                roster_ms: minutes * 60 * 334,
                entitled_ms,
                ..TimeParts::default()
            }
            .to_string()
        };
        assert_eq!(said(60, 0), "80 min = 60 min + 20 min as registered");
        assert!(
            said(150, 5 * MINUTE - 6_000).starts_with("205 min = 150 min + 50 min as registered + 5 min for")
        );
        assert!(said(10, 0).contains("+ 3 min 20 s"));
    }

    #[test]
    fn the_parts_add_up_to_the_deadline() {
        let sitting = Sitting {
            duration_ms: 70 * MINUTE,
            opens: Instant(0),
            closes: Instant((75 * MINUTE).into()),
            ..Sitting::sample()
        };
        let parts = |began_minute: u32, permille: [u16; 2], grants: &[(GrantId, u32)]| {
            let at = Instant((began_minute * MINUTE).into());
            let attempt = MergedAttempt {
                started: Some(Start {
                    at,
                    deadline: deadline::at_start(&sitting, at, permille[0]),
                    paper: sitting.paper,
                }),
                extensions: grants.iter().map(|(id, n)| (*id, n * MINUTE)).collect(),
                ..MergedAttempt::default()
            };
            let parts = TimeParts::of(&sitting, BoardTime::default(), permille[1], Some(&attempt));
            assert_eq!(Some(at.plus_ms(parts.total_ms().into())), attempt.deadline());
            parts.to_string()
        };
        assert_eq!(parts(0, [0, 0], &[]), "70 min");
        assert_eq!(
            parts(
                0,
                [100, 100],
                &[(GrantId::ENTITLED_TIME, 4), (GrantId::EXTRA_TIME, 1)]
            ),
            "82 min = 70 min + 7 min as registered + 4 min for a disability, given in the hall + 1 min for lost time"
        );
        assert_eq!(
            parts(
                15,
                [0, 100],
                &[(GrantId::ENTITLED_TIME, 7), (GrantId::BOARD_TIME, 2)]
            ),
            "69 min = 70 min + 7 min as registered + 2 min from the board - 10 min for beginning late"
        );
    }
}

//! Decides whether a new test or round is unsupervised, how long its attempts last, and for how long they may start.

use ops_api::prepare::class_tests::{USUAL_GRACE_MINUTES, USUAL_MINUTES, USUAL_OPEN_DAYS};

use crate::ServiceError;

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 24 * 60 * MINUTE_MS;

/// The fields that the requests for a test and for a round share.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct AskedLengths {
    pub(crate) minutes: Option<u16>,
    pub(crate) grace_minutes: Option<u16>,
    pub(crate) unsupervised: Option<bool>,
    pub(crate) open_days: Option<u16>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Lengths {
    pub(crate) is_unsupervised: bool,
    pub(crate) duration_ms: i64,
    /// For how long attempts may start. It is at least the duration.
    pub(crate) window_ms: i64,
}

impl AskedLengths {
    /// Takes what the request leaves out from the `earlier` test or round. A window is inherited only by the same kind of test.
    pub(crate) fn resolve(self, earlier: Option<Lengths>) -> Result<Lengths, ServiceError> {
        let in_ms = |minutes: u16| i64::from(minutes) * MINUTE_MS;
        let inherited = earlier.is_some_and(|one| one.is_unsupervised);
        let is_unsupervised = self.unsupervised.unwrap_or(inherited);
        let duration_ms = self.minutes.map(in_ms).or(earlier.map(|one| one.duration_ms));
        let duration_ms = duration_ms.unwrap_or(in_ms(USUAL_MINUTES));
        let alike = earlier.filter(|one| one.is_unsupervised == is_unsupervised);
        let window_ms = match (self.open_days, self.grace_minutes, alike) {
            (Some(_), ..) if !is_unsupervised => {
                return Err(ServiceError::bad_request(
                    "only an unsupervised test stays open for days; make it unsupervised, or leave the days out",
                ));
            }
            (Some(0), ..) => return Err(ServiceError::bad_request("keep the test open for 1 to 14 days")),
            (Some(days), ..) => i64::from(days) * DAY_MS,
            (None, Some(grace), _) => duration_ms + in_ms(grace),
            (None, None, Some(one)) if is_unsupervised => one.window_ms,
            (None, None, Some(one)) => duration_ms + (one.window_ms - one.duration_ms).max(0),
            (None, None, None) if is_unsupervised => i64::from(USUAL_OPEN_DAYS) * DAY_MS,
            (None, None, None) => duration_ms + in_ms(USUAL_GRACE_MINUTES),
        };
        if is_unsupervised {
            state::examiners::check_window(window_ms, duration_ms)?;
        }
        Ok(Lengths {
            is_unsupervised,
            duration_ms,
            window_ms: window_ms.max(duration_ms),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(unsupervised: Option<bool>, open_days: Option<u16>) -> AskedLengths {
        AskedLengths {
            unsupervised,
            open_days,
            ..AskedLengths::default()
        }
    }

    #[test]
    fn a_window_is_inherited_only_by_the_same_kind_of_test() {
        let usual = asked(None, None).resolve(None).unwrap();
        assert_eq!((usual.is_unsupervised, usual.window_ms), (false, 75 * MINUTE_MS));
        let week = asked(Some(true), None).resolve(Some(usual)).unwrap();
        assert_eq!((week.duration_ms, week.window_ms), (60 * MINUTE_MS, 7 * DAY_MS));
        let longest = asked(None, Some(14)).resolve(Some(week)).unwrap();
        assert_eq!(asked(None, None).resolve(Some(longest)).unwrap(), longest);
        assert_eq!(asked(Some(false), None).resolve(Some(longest)).unwrap(), usual);
    }

    #[test]
    fn only_an_unsupervised_test_is_open_for_days_and_for_at_most_fourteen() {
        for (unsupervised, days) in [(None, 1), (Some(true), 0), (Some(true), 15)] {
            assert!(asked(unsupervised, Some(days)).resolve(None).is_err(), "{days}");
        }
    }
}

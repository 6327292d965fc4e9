//! Parses the times that people type (`now`, `+30m`, `11:00`, a date with a time), and formats times.
//!
//! Both use the installation's time zone. A command that asks no main server prints India's time.

use std::cell::RefCell;

use jiff::{
    SignedDuration, Timestamp,
    civil::{DateTime, Time},
};
use protocol::{
    time::Instant,
    zone::{LocalTimeError, Zone},
};

use crate::failure::Failure;

thread_local! {
    /// The zone that the centre's last response named. Each command runs on one thread.
    static SHOWN_ZONE: RefCell<Zone> = const { RefCell::new(Zone::INDIA) };
}

/// A time as it is given on the command line, possibly relative to a reference time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Moment {
    /// A duration after the reference time. The reference is usually now; for a sitting's close, it is the opening.
    After(SignedDuration),
    Now,
    /// A time of day, on the day of the reference time.
    OfDay(Time),
    /// A date and a time of day, without an offset.
    Local(DateTime),
    /// An instant that was given with its offset.
    At(Timestamp),
}

impl Moment {
    /// Returns how long after the reference time this is. Returns `None` for a time that the clock shows.
    pub(super) fn seconds_ahead(self) -> Option<u32> {
        match self {
            Self::After(wait) => u32::try_from(wait.as_secs()).ok(),
            Self::Now => Some(0),
            Self::OfDay(_) | Self::Local(_) | Self::At(_) => None,
        }
    }

    /// Returns the time in milliseconds since the epoch, with `from_ms` as the reference time.
    pub(super) fn resolve_ms(self, zone: &Zone, from_ms: i64) -> Result<i64, Failure> {
        let local = match self {
            Self::After(wait) => {
                return Ok(from_ms.saturating_add(i64::try_from(wait.as_millis()).unwrap_or(i64::MAX)));
            }
            Self::Now => return Ok(now_ms()),
            Self::At(instant) => return Ok(instant.as_millisecond()),
            Self::OfDay(time) => format!("{}T{time}", zone.format(Instant(from_ms), "%Y-%m-%d")),
            Self::Local(typed) => typed.to_string(),
        };
        zone.parse(&local).map(|at| at.0).map_err(|error| {
            let is_repeated = matches!(error, LocalTimeError::Repeated(_));
            let or_else = if is_repeated {
                ", or add its offset from UTC, as in 2027-10-31T02:30+02:00"
            } else {
                ""
            };
            Failure::Usage(format!("{error}{or_else}"))
        })
    }
}

/// Parses `now`, `+30m`, `11:00`, `2027-01-31T09:00` or an RFC 3339 time.
pub(super) fn moment(text: &str) -> Result<Moment, String> {
    if text == "now" {
        return Ok(Moment::Now);
    }
    if let Some(wait) = text.strip_prefix('+') {
        return duration(wait).map(Moment::After);
    }
    if let Ok(time) = Time::strptime("%H:%M", text) {
        return Ok(Moment::OfDay(time));
    }
    let local = || {
        text.parse()
            .ok()
            .filter(|_| text.contains(':'))
            .map(Moment::Local)
    };
    text.parse()
        .ok()
        .map(Moment::At)
        .or_else(local)
        .ok_or_else(|| format!("`{text}` is not a time; write now, +30m, 14:00, or 2027-01-31T09:00"))
}

/// Parses a duration such as `60m` or `1h30m` into milliseconds, which must not be zero.
pub(super) fn duration_ms(text: &str) -> Result<u32, String> {
    let wait = duration(text)?;
    match u32::try_from(wait.as_millis()) {
        Ok(ms) if ms > 0 => Ok(ms),
        _ => Err(format!(
            "`{text}` is not a length for an attempt; write for example 60m"
        )),
    }
}

pub(super) fn seconds(text: &str) -> Result<u32, String> {
    Ok(u32::try_from(duration(text)?.as_secs()).unwrap_or(u32::MAX))
}

fn duration(text: &str) -> Result<SignedDuration, String> {
    let of_days = || {
        text.parse::<jiff::Span>()?
            .to_duration(jiff::SpanRelativeTo::days_are_24_hours())
    };
    text.parse::<SignedDuration>()
        .or_else(|_| of_days())
        .ok()
        .filter(|wait| !wait.is_negative())
        .ok_or_else(|| format!("`{text}` is not a duration; write for example 45s, 30m, 2h or 1h30m"))
}

/// Formats a duration in whole seconds, such as `1h 30m`.
pub(super) fn length(ms: i64) -> String {
    format!("{:#}", SignedDuration::from_secs(ms / 1000))
}

/// Formats a time with its date.
pub(super) fn shown(ms: i64) -> String {
    formatted(ms, "%d %b %Y %H:%M:%S %Z")
}

/// Formats a time, without its date and zone if they are those of `other`.
pub(super) fn near(ms: i64, other: Option<i64>) -> String {
    let day = |ms| formatted(ms, "%F %z");
    if other.map(day) == Some(day(ms)) {
        formatted(ms, "%H:%M:%S")
    } else {
        shown(ms)
    }
}

fn formatted(ms: i64, format: &str) -> String {
    SHOWN_ZONE.with_borrow(|zone| zone.format(Instant(ms), format))
}

/// Returns the zone in which this thread formats times.
pub(super) fn shown_zone() -> Zone {
    SHOWN_ZONE.with_borrow(Clone::clone)
}

pub(super) fn show_in(zone: Zone) {
    SHOWN_ZONE.set(zone);
}

pub(super) fn now_ms() -> i64 {
    use daemon::Clock;
    daemon::SystemClock.wall_ms()
}

/// Returns today's date, such as `2027-01-31`.
pub(super) fn today() -> String {
    formatted(now_ms(), "%Y-%m-%d")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_close_counts_from_the_opening_and_an_offset_is_heeded() {
        assert_eq!(moment("now"), Ok(Moment::Now));
        assert_eq!(
            moment("06:30").unwrap().resolve_ms(&Zone::INDIA, 7).unwrap(),
            3_600_000
        );
        assert_eq!(
            moment("+2h").unwrap().resolve_ms(&Zone::INDIA, 1_000).unwrap(),
            7_201_000
        );
        assert_eq!(
            moment("1970-01-01T05:30:01+05:30")
                .unwrap()
                .resolve_ms(&Zone::INDIA, 0)
                .unwrap(),
            1_000
        );
        assert!(moment("tomorrow").unwrap_err().contains("now, +30m"));
        assert_eq!(duration_ms("1h30m"), Ok(5_400_000));
        assert!(duration_ms("0s").is_err());
        assert!(duration_ms("-5m").is_err());
        assert_eq!(length(5_400_400), "1h 30m");
        assert_eq!(shown(0), "01 Jan 1970 05:30:00 IST");
    }

    #[test]
    fn a_time_without_an_offset_is_in_the_installations_zone() {
        let berlin = Zone::named("Europe/Berlin", Instant(0)).unwrap();
        let resolve = |text: &str, from_ms| moment(text).unwrap().resolve_ms(&berlin, from_ms);
        let at = |text| resolve(text, 0).unwrap();
        assert_eq!(at("2027-03-28T09:00"), at("2027-03-28T07:00:00Z"));
        assert_eq!(at("2027-03-27 09:00"), at("2027-03-27T08:00:00Z"));
        assert_eq!(
            resolve("09:00", at("2027-03-27T23:30:00Z")).unwrap(),
            at("2027-03-28T07:00:00Z")
        );
        let refused = |text| resolve(text, at("2027-03-28T09:00")).unwrap_err().to_string();
        assert!(refused("02:30").contains("does not exist"));
        assert!(refused("2027-10-31T02:30").contains("add its offset from UTC"));
        assert!(moment("2027-03-28").is_err());
        let autumn = at("2027-10-31T02:30+01:00");
        show_in(berlin);
        assert_eq!(shown(autumn), "31 Oct 2027 02:30:00 CET");
    }
}

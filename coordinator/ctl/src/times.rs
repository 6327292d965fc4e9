//! Parses the times that people type (`now`, `+30m`, `11:00`, RFC 3339), and formats times in Indian Standard Time.

use jiff::{SignedDuration, Timestamp, Zoned, civil::Time, tz::TimeZone};
use protocol::india;

/// A time as it is given on the command line, possibly relative to a reference time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Moment {
    /// A duration after the reference time. The reference is usually now; for a sitting's close, it is the opening.
    After(SignedDuration),
    Now,
    /// A time of day in India, on the day of the reference time.
    OfDay(Time),
    /// An instant that was given with its offset.
    At(Timestamp),
}

impl Moment {
    /// Returns the time in milliseconds since the epoch, with `from_ms` as the reference time.
    pub(super) fn resolve_ms(self, from_ms: i64) -> i64 {
        match self {
            Self::After(wait) => from_ms.saturating_add(i64::try_from(wait.as_millis()).unwrap_or(i64::MAX)),
            Self::Now => now_ms(),
            Self::OfDay(time) => in_india(from_ms)
                .and_then(|day| day.with().time(time).build().ok())
                .map_or(from_ms, |at| at.timestamp().as_millisecond()),
            Self::At(instant) => instant.as_millisecond(),
        }
    }
}

/// Parses `now`, `+30m`, `11:00` or an RFC 3339 time.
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
    text.parse().map(Moment::At).map_err(|_| {
        format!(
            "`{text}` is not a time; write now, +30m, 14:00, or 2027-01-31T09:00:00+05:30 (with its offset)"
        )
    })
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

/// Formats a time with its date, in Indian Standard Time.
pub(super) fn shown(ms: i64) -> String {
    formatted(ms, "%d %b %Y %H:%M:%S IST")
}

/// Formats a time of day, in Indian Standard Time.
pub(super) fn clock(ms: i64) -> String {
    formatted(ms, "%H:%M:%S")
}

fn formatted(ms: i64, format: &str) -> String {
    in_india(ms).map_or_else(|| format!("{ms} ms"), |at| at.strftime(format).to_string())
}

fn in_india(ms: i64) -> Option<Zoned> {
    Some(
        Timestamp::from_millisecond(ms)
            .ok()?
            .to_zoned(TimeZone::get(india::ZONE).ok()?),
    )
}

pub(super) fn now_ms() -> i64 {
    use daemon::Clock;
    daemon::SystemClock.wall_ms()
}

/// Returns today's date in India, such as `2027-01-31`.
pub(super) fn today() -> String {
    formatted(now_ms(), "%Y-%m-%d")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_close_counts_from_the_opening_and_an_offset_is_heeded() {
        assert_eq!(moment("now"), Ok(Moment::Now));
        assert_eq!(moment("06:30").unwrap().resolve_ms(7), 3_600_000);
        assert_eq!(moment("+2h").unwrap().resolve_ms(1_000), 7_201_000);
        assert_eq!(moment("1970-01-01T05:30:01+05:30").unwrap().resolve_ms(0), 1_000);
        assert!(moment("tomorrow").unwrap_err().contains("now, +30m"));
        assert_eq!(duration_ms("1h30m"), Ok(5_400_000));
        assert!(duration_ms("0s").is_err());
        assert!(duration_ms("-5m").is_err());
        assert_eq!(length(5_400_400), "1h 30m");
        assert_eq!(shown(0), "01 Jan 1970 05:30:00 IST");
    }

    #[test]
    fn the_zone_and_the_fixed_offset_agree() {
        for ms in [1_800_000_000_000, 1_815_000_000_000] {
            assert_eq!(in_india(ms).unwrap().offset().seconds(), india::OFFSET_SECONDS);
        }
    }
}

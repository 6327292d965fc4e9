//! Formats values for the audit log. Every coordinator must write the same entry, so a change of wording needs a new
//! cluster level.

use jiff::{Timestamp, tz::Offset};
use protocol::{india, time::Instant};

/// Formats a time in Indian Standard Time, such as `2027-01-31 09:00:00 IST`, whatever the installation's zone is.
/// The service converts refusals with [`Zone::restate`](protocol::zone::Zone::restate).
pub fn time(at: Instant) -> String {
    Timestamp::from_millisecond(at.plus_ms(india::OFFSET_MS).0).map_or_else(
        |_| at.to_string(),
        |shifted| {
            Offset::UTC
                .to_datetime(shifted)
                .strftime("%Y-%m-%d %H:%M:%S IST")
                .to_string()
        },
    )
}

/// Formats a duration, such as `1h 30m`. Zero becomes an empty string.
pub(crate) fn length(seconds: u32) -> String {
    let parts = [
        (seconds / 3600, 'h'),
        (seconds / 60 % 60, 'm'),
        (seconds % 60, 's'),
    ];
    let parts = parts
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, unit)| format!("{count}{unit}"));
    parts.collect::<Vec<_>>().join(" ")
}

pub(crate) fn list(values: impl IntoIterator<Item: ToString>) -> String {
    values
        .into_iter()
        .map(|value| value.to_string())
        .collect::<Vec<_>>()
        .join(", ")
}

//! Formats numbers, times and sentences for the board: Indian digit grouping, and times in the installation's zone,
//! without seconds.

pub(crate) use ops_api::outline::Grouped;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use protocol::{
    time::Instant,
    zone::{LocalTimeError, Zone},
};

use crate::{advice, texts::t, titles};

tokio::task_local! {
    /// The installation's time zone. It is set for each request.
    pub(crate) static ZONE: Zone;
}

pub(crate) fn zone() -> Zone {
    ZONE.try_with(Clone::clone).unwrap_or_default()
}

/// Parses the format of [`Millis::input`] into milliseconds since 1970.
pub(crate) fn parse_time(text: &str) -> Result<i64, LocalTimeError> {
    Ok(zone().parse(text)?.0)
}

/// Formatting for a number of milliseconds, which is either a time since 1970 or a duration.
pub(crate) trait Millis: Copy + TryInto<i64> {
    fn formatted(self, format: &str) -> String {
        let at = self.try_into().map(|ms| zone().format(Instant(ms), format));
        at.unwrap_or_default()
    }

    fn clock(self) -> String {
        self.formatted("%H:%M")
    }

    fn day(self) -> String {
        self.formatted("%-d %B %Y")
    }

    fn moment(self) -> String {
        self.formatted("%-d %b %Y, %H:%M")
    }

    /// Formats the day whose hall codes are valid at this time. In summer that can be the date before.
    fn hall_day(self) -> String {
        let at = self.try_into().map(|ms| zone().day(Instant(ms)).to_string());
        at.unwrap_or_default()
    }

    /// Formats the time of day. It adds the date if that differs from the date of `other`, and the zone's abbreviation
    /// if the clocks change in between.
    fn near(self, other: impl std::borrow::Borrow<i64>) -> String {
        let other = *other.borrow();
        let date = if self.day() == other.day() { "" } else { "%-d %b, " };
        let label = if self.formatted("%z") == other.formatted("%z") {
            ""
        } else {
            " %Z"
        };
        self.formatted(&format!("{date}%H:%M{label}"))
    }

    /// Formats the time as the value of a `datetime-local` input.
    fn input(self) -> String {
        self.formatted("%Y-%m-%dT%H:%M")
    }

    fn length(self) -> String {
        ops_api::outline::length(self.try_into().unwrap_or(i64::MAX))
    }
}

impl Millis for i64 {}
impl Millis for u32 {}
impl Millis for u64 {}

pub(crate) trait Words: AsRef<str> {
    /// Returns the display label for the name of a changed field. Stored and signed records use the code's terms, so
    /// `venue` and `centre` are translated here.
    fn field_label(&self) -> String {
        ops_api::outline::field_label(self.as_ref())
    }

    /// Capitalises the first letter. The service's messages begin in lower case.
    fn capitalised(&self) -> String {
        ops_api::outline::capitalised(self.as_ref())
    }

    /// Puts titles in place of the numbers and short names in a message of the service, for readers who know only those.
    fn titled(&self) -> String {
        titles::restate(self.as_ref())
    }

    fn sentence(&self) -> String {
        // The service's messages are written for a terminal, with backticks and advice on flags.
        let message = advice::for_console(&self.titled());
        let quoted = message
            .capitalised()
            .split('`')
            .zip(["", "“", "”"].into_iter().chain(["“", "”"].into_iter().cycle()))
            .flat_map(|(piece, quote)| [quote, piece])
            .collect::<String>();
        quoted
            + if message.ends_with(['.', '?', '!']) {
                ""
            } else {
                "."
            }
    }

    /// Percent-encodes the text for use as one segment of a path, or one value of a query.
    fn percent_encoded(&self) -> String {
        // Short names have dashes, and the trail reads them from the address as it is.
        const ENCODED: &percent_encoding::AsciiSet = &NON_ALPHANUMERIC.remove(b'-');
        utf8_percent_encode(self.as_ref(), ENCODED).to_string()
    }
}

impl Words for str {}

pub(crate) fn gigabytes(bytes: impl std::borrow::Borrow<u64>) -> String {
    format!("{:.1} GB", *bytes.borrow() as f64 / 1e9)
}

/// Describes how up to date a continuous backup is, such as "backed up 5 seconds ago".
pub(crate) fn backed_up(
    backup: &ops_api::machines::backups::BackupStatus,
    now: impl std::borrow::Borrow<i64>,
) -> crate::texts::Text {
    let now = *now.borrow();
    let state = match backup.current_at {
        None if backup.problem.is_some() => return t("one_pc.nothing_is_backed_up"),
        None => return t("one_pc.first_backup_is_written"),
        Some(at) if now - at < 120_000 => t("one_pc.backed_up_seconds_ago").count(((now - at) / 1000).max(1)),
        Some(at) => t("one_pc.backed_up_until").with("time", at.near(now)),
    };
    match backup.lacks() {
        Some(lacks) => t("one_pc.backed_up_without")
            .with("state", state)
            .with("answers", lacks),
        None => state,
    }
}

/// Says when and how a continuous backup was last checked, if it was.
pub(crate) fn backup_check(backup: &ops_api::machines::backups::BackupStatus) -> Option<crate::texts::Text> {
    use ops_api::machines::backups::BackupCheck;

    let text = match backup.checked_by {
        None => t("one_pc.last_checked"),
        Some(BackupCheck::TrialRestore) => t("one_pc.last_checked_by_trial"),
        Some(BackupCheck::Reading) => t("one_pc.last_only_read"),
    };
    Some(text.with("time", backup.checked_at?.moment()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_beyond_a_change_of_the_clocks_is_labelled() {
        ZONE.sync_scope(Zone::named("Europe/Berlin", Instant(0)).unwrap(), || {
            let opens = parse_time("2027-03-28T01:30").unwrap();
            assert_eq!(
                [15, 75].map(|minutes| (opens + minutes * 60_000).near(opens)),
                ["01:45", "03:45 CEST"]
            );
            assert_eq!(parse_time("2027-07-16T00:30").unwrap().hall_day(), "2027-07-15");
        });
    }

    #[test]
    fn numbers_and_times_are_those_of_india() {
        assert_eq!(
            [0u64, 999, 1_000, 24_720, 1_236_000].map(|count| count.grouped()),
            ["0", "999", "1,000", "24,720", "12,36,000"]
        );
        assert_eq!(parse_time("1970-01-01T05:31"), Ok(60_000));
        assert_eq!(
            [60_000i64.near(0), 86_400_000i64.near(0)],
            ["05:31", "2 Jan, 05:30"]
        );
        assert_eq!(
            [1u32, 7_200_000, 6_180_000].map(Millis::length),
            ["1 min", "2 h", "1 h 43 min"]
        );
    }
}

//! Formats timestamps for cards, in the installation's time zone, wherever the cards are made.

use jiff::{Timestamp, ZonedDateTime, tz::TimeZone};

use crate::words::Words;

const ZONE: &str = "Asia/Kolkata";

/// Formats `ms` as in `31 January 2027, 09:00 IST`. Returns `None` if the timestamp is out of range.
pub fn shown(ms: i64, words: &Words) -> Option<String> {
    let there = in_zone(ms, None)?;
    Some(format!(
        "{}, {:02}:{:02} IST",
        day(&there, words)?,
        there.hour(),
        there.minute()
    ))
}

/// Returns `None` if `ms` is out of range or the zone is unknown. Without a zone it uses India's.
pub(crate) fn in_zone(ms: i64, zone: Option<&str>) -> Option<ZonedDateTime> {
    let zone = TimeZone::get(zone.unwrap_or(ZONE)).ok()?;
    Some(Timestamp::from_millisecond(ms).ok()?.to_zoned_datetime(zone))
}

/// Formats the date as in `31 January 2027`.
pub(crate) fn day(at: &ZonedDateTime, words: &Words) -> Option<String> {
    let month = words
        .months
        .get(usize::try_from(at.month()).ok()?.checked_sub(1)?)?;
    Some(format!("{} {month} {}", at.day(), at.year()))
}

#[cfg(test)]
mod tests {
    use crate::Language;

    use super::*;
    use crate::words;

    #[test]
    fn the_zone_is_the_centres() {
        assert_eq!(ZONE, protocol::india::ZONE);
    }

    #[test]
    fn a_moment_is_told_in_indias_time_and_the_cards_words() {
        // 2027-01-31T03:30:00Z
        let ms = 1_801_366_200_000;
        assert_eq!(
            shown(ms, words::of(Language::English)).unwrap(),
            "31 January 2027, 09:00 IST"
        );
        assert_eq!(
            shown(ms, words::of(Language::Marathi)).unwrap(),
            "31 जानेवारी 2027, 09:00 IST"
        );
        assert_eq!(shown(i64::MAX, words::of(Language::Hindi)), None);
    }
}

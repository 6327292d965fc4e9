//! An installation's time zone, in which people read and type every time.
//!
//! Times are shown by the rules of the IANA database that is built into the program. Two versions may have different
//! rules, so everything that machines must agree on uses the zone's fixed offset instead: see [`Zone::day`].

use std::{borrow::Cow, fmt};

use jiff::{
    Timestamp, ZonedDateTime,
    civil::DateTime,
    tz::{AmbiguousOffset, Offset, TimeZone},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{hall::Day, india, time::Instant};

const DAY_MS: i64 = 86_400_000;
/// The former name of [`india::ZONE`], which many systems still use.
const CALCUTTA: &str = "Asia/Calcutta";
/// The length of a time that [`Zone::stamp`] writes, without its abbreviation.
const STAMP_BYTES: usize = "2027-01-31 09:00:00".len();

/// The HTTP response header in which servers name their zone. It is left out for [`Zone::INDIA`].
pub const HEADER: &str = "pariksha-zone";
/// The header in which nodes and portals give their pages [`Zone::offsets`], whenever they send [`HEADER`].
pub const OFFSETS_HEADER: &str = "pariksha-offsets";
/// [`Zone::offsets`] looks this far ahead, which is further than a sitting or a publication is planned.
const OFFSETS_AHEAD_MS: i64 = 800 * DAY_MS;

/// An IANA time zone. The default is India's, which every installation had up to version 0.7.0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Zone {
    /// The IANA name, such as `Europe/Berlin`.
    name: Cow<'static, str>,
    /// How far standard time was ahead of UTC when the zone was chosen. Hall codes and logs begin their days by it.
    offset_seconds: i32,
}

/// A name that the IANA database does not have.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{}` is not a time zone; write its IANA name, such as Europe/Berlin or Asia/Kolkata", .0.escape_debug())]
pub struct UnknownZone(String);

/// Why a typed date and time is no single instant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LocalTimeError {
    /// The text is not of the form `2027-01-31T09:00`.
    #[error("this is not a date with a time")]
    Unreadable,
    /// The clocks go forward over this time.
    #[error("{0} does not exist, because the clocks go forward then; give an earlier or a later time")]
    Skipped(String),
    /// The clocks go back over this time.
    #[error("{0} happens twice, because the clocks go back then; give an earlier or a later time")]
    Repeated(String),
}

impl Zone {
    /// Indian Standard Time.
    pub const INDIA: Self = Self {
        name: Cow::Borrowed(india::ZONE),
        offset_seconds: india::OFFSET_SECONDS,
    };

    /// Looks up an IANA name or its city, such as `New York`, ignoring case. The fixed offset is the lowest in the year
    /// after `now`.
    pub fn named(name: &str, now: Instant) -> Result<Self, UnknownZone> {
        let wanted = name.trim().replace(' ', "_").to_lowercase();
        let of_city = || {
            let ending = format!("/{wanted}");
            let found: Vec<_> = Self::names()
                .filter(|one| one.to_lowercase().ends_with(&ending))
                .collect();
            let [only] = found.as_slice() else { return None };
            TimeZone::get(only).ok()
        };
        let rules = TimeZone::get(&wanted).ok().or_else(of_city);
        let Some((rules, found)) = rules.as_ref().and_then(|one| Some((one, one.iana_name()?))) else {
            return Err(UnknownZone(name.chars().take(64).collect()));
        };
        if [india::ZONE, CALCUTTA].contains(&found) {
            return Ok(Self::INDIA);
        }
        let months = (0..12).filter_map(|month| timestamp(now.plus_ms(month * 30 * DAY_MS)));
        let offsets = months.map(|at| rules.to_offset(at).seconds());
        Ok(Self {
            name: found.to_owned().into(),
            offset_seconds: offsets.min().unwrap_or_default(),
        })
    }

    /// Returns every IANA name.
    pub fn names() -> impl Iterator<Item = String> {
        jiff::tz::db().available().map(|name| name.to_string())
    }

    /// Returns the IANA name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns whether this is [`Self::INDIA`].
    pub fn is_india(&self) -> bool {
        *self == Self::INDIA
    }

    /// Returns the words that follow "in" in a sentence: `India`, or else the IANA name.
    pub fn place(&self) -> &str {
        if self.is_india() { "India" } else { &self.name }
    }

    /// Returns the fixed offset from UTC.
    pub fn offset_ms(&self) -> i64 {
        i64::from(self.offset_seconds) * 1000
    }

    /// Returns the day of hall codes, logs and seat draws that contains `at`. It ignores daylight saving, so in summer
    /// it may begin at 01:00.
    pub fn day(&self, at: Instant) -> Day {
        Day(at.plus_ms(self.offset_ms()).0.div_euclid(DAY_MS))
    }

    /// Returns the first instant of a [`Self::day`].
    pub fn begins(&self, day: Day) -> Instant {
        Instant(day.0.saturating_mul(DAY_MS)).plus_ms(-self.offset_ms())
    }

    /// Returns every [`Self::day`] that overlaps the period from `from` to `to`, inclusive.
    pub fn days(&self, from: Instant, to: Instant) -> impl Iterator<Item = Day> + use<> {
        (self.day(from).0..=self.day(to).0).map(Day)
    }

    /// Lists the offsets from UTC that are in force from `since` until two years after `now`, such as
    /// `0:3600,1806195600:7200`. Each follows the Unix time at which it begins, and both are in seconds. Pages show times by
    /// these, because a browser's own rules may be older or newer than the ones that printed the slips.
    pub fn offsets(&self, since: Instant, now: Instant) -> String {
        let (rules, since) = (self.rules(), timestamp(since).unwrap_or_default());
        let changes = rules
            .following(since)
            .take_while(|change| change.timestamp().as_millisecond() <= now.plus_ms(OFFSETS_AHEAD_MS).0)
            .map(|change| format!("{}:{}", change.timestamp().as_second(), change.offset().seconds()));
        let first = format!("0:{}", rules.to_offset(since).seconds());
        std::iter::once(first)
            .chain(changes)
            .collect::<Vec<_>>()
            .join(",")
    }

    /// Returns the response headers that tell a page this zone, for times up to `days_back` before `now`.
    pub fn page_headers(&self, days_back: i64, now: Instant) -> Vec<(&'static str, String)> {
        if self.is_india() {
            return Vec::new();
        }
        let offsets = self.offsets(now.plus_ms(-days_back * DAY_MS), now);
        vec![(HEADER, self.to_string()), (OFFSETS_HEADER, offsets)]
    }

    /// Returns the date that a calendar on the wall shows at `at`.
    pub fn date(&self, at: Instant) -> Day {
        let offset = self.zoned(at).map(|there| there.offset().seconds());
        let offset_ms = offset.map_or(self.offset_ms(), |seconds| i64::from(seconds) * 1000);
        Day(at.plus_ms(offset_ms).0.div_euclid(DAY_MS))
    }

    /// Returns the hour that a clock on the wall shows at `at`, from 0 to 23.
    pub fn hour(&self, at: Instant) -> u8 {
        self.zoned(at).map_or(0, |there| there.hour().unsigned_abs())
    }

    /// Formats `at` by a `strftime` pattern. An instant outside the calendar's range is written in milliseconds.
    pub fn format(&self, at: Instant, pattern: &str) -> String {
        let Some(there) = self.zoned(at) else {
            return at.to_string();
        };
        // Some zones have only digits as their abbreviation, and Ireland and Israel share India's.
        let abbreviation = there.strftime("%Z").to_string();
        let is_clear =
            abbreviation.starts_with(char::is_alphabetic) && (abbreviation != "IST" || self.is_india());
        let pattern = pattern.replace("%Z", if is_clear { "%Z" } else { "UTC%:z" });
        there.strftime(&pattern).to_string()
    }

    /// Formats the date at `at`, such as `31 January 2027`.
    pub fn long_date(&self, at: Instant) -> String {
        self.format(at, "%-d %B %Y")
    }

    /// Formats `at` for a message, such as `2027-01-31 09:00:00 CET`.
    pub fn stamp(&self, at: Instant) -> String {
        self.format(at, "%Y-%m-%d %H:%M:%S %Z")
    }

    /// Converts each of India's [stamps](Self::stamp) in `text` to this zone. The centre's state machine writes only
    /// those, because its words must not depend on a time zone database.
    pub fn restate(&self, text: &str) -> String {
        let piece = |piece: &str| {
            let rest = piece.strip_suffix(" IST")?;
            let (before, stamp) = rest.split_at_checked(rest.len().checked_sub(STAMP_BYTES)?)?;
            Some(format!("{before}{}", self.stamp(Self::INDIA.parse(stamp).ok()?)))
        };
        let pieces = text.split_inclusive(" IST");
        pieces
            .map(|one| piece(one).unwrap_or_else(|| one.to_owned()))
            .collect()
    }

    /// Parses a date and time on this zone's clocks, such as `2027-01-31T09:00`.
    pub fn parse(&self, text: &str) -> Result<Instant, LocalTimeError> {
        let typed: DateTime = text.parse().or(Err(LocalTimeError::Unreadable))?;
        let found = self.rules().to_ambiguous_timestamp(typed);
        let described = || format!("{} in {}", typed.strftime("%H:%M on %-d %B %Y"), self.place());
        match found.offset() {
            AmbiguousOffset::Gap { .. } => Err(LocalTimeError::Skipped(described())),
            AmbiguousOffset::Fold { .. } => Err(LocalTimeError::Repeated(described())),
            AmbiguousOffset::Unambiguous { offset } => {
                let at = offset.to_timestamp(typed).or(Err(LocalTimeError::Unreadable))?;
                Ok(Instant(at.as_millisecond()))
            }
        }
    }

    fn zoned(&self, at: Instant) -> Option<ZonedDateTime> {
        Some(timestamp(at)?.to_zoned_datetime(self.rules()))
    }

    /// Falls back to the fixed offset if a newer version chose a zone that this one does not know.
    fn rules(&self) -> TimeZone {
        TimeZone::get(&self.name).unwrap_or_else(|_| {
            TimeZone::fixed(Offset::from_seconds(self.offset_seconds).unwrap_or(Offset::UTC))
        })
    }
}

fn timestamp(at: Instant) -> Option<Timestamp> {
    Timestamp::from_millisecond(at.0).ok()
}

impl Default for Zone {
    fn default() -> Self {
        Self::INDIA
    }
}

impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

#[cfg(test)]
mod tests;

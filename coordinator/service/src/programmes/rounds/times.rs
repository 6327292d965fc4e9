//! Turns a request's days and times of day into instants, and back.

use jiff::civil::{Date, Time};
use ops_api::programmes::planning::NewSlot;
use protocol::{time::Instant, zone::Zone};
use state::rounds::{DAYS_MAX, Times};

use crate::ServiceError;

const YEAR_MS: i64 = 366 * 24 * 3_600_000;

/// Returns the time of day of `at` as a request writes it.
pub(super) fn time_of_day(zone: &Zone, at: Instant) -> String {
    let text = zone.format(at, "%H:%M:%S");
    text.strip_suffix(":00").unwrap_or(&text).to_owned()
}

/// Returns the days on which a slot opens.
pub(super) fn days_of(zone: &Zone, opens: &[Instant]) -> Vec<Date> {
    let each = opens.iter().map(|at| zone.date(*at).to_string());
    each.filter_map(|day| day.parse().ok()).collect()
}

/// Parses a request's days. A single one stands for the first of as many as `earlier` has, with the same gaps.
pub(super) fn days(asked: &[String], earlier: &[Date]) -> Result<Vec<Date>, ServiceError> {
    let parse = |text: &String| {
        text.trim().parse::<Date>().map_err(|_| {
            ServiceError::bad_request(format!(
                "`{}` is not a day; write for example 2027-01-31",
                text.escape_debug()
            ))
        })
    };
    let mut all = asked.iter().map(parse).collect::<Result<Vec<_>, _>>()?;
    if let (&[first], Some(&before)) = (all.as_slice(), earlier.first()) {
        all.extend(earlier.iter().map(|day| first.saturating_add(*day - before)));
    }
    all.sort_unstable();
    all.dedup();
    if all.len() > DAYS_MAX {
        return Err(ServiceError::bad_request(format!("give at most {DAYS_MAX} days")));
    }
    Ok(all)
}

/// Whether any of the slots counts from now, so that the round has no days of its own.
pub(super) fn count_from_now(slots: &[NewSlot]) -> bool {
    slots.iter().any(|slot| ahead_ms(&slot.time).is_some())
}

/// Returns when each slot opens on each day. Slots that count from now make today the only day.
pub(super) fn resolve(
    zone: &Zone,
    slots: &[NewSlot],
    days: &[Date],
    now: Instant,
) -> Result<Times, ServiceError> {
    let today = days_of(zone, &[now]);
    let days = match (count_from_now(slots), days) {
        (true, []) => &today,
        (true, _) => {
            return Err(ServiceError::bad_request(
                "give days or times from now, but not both",
            ));
        }
        (false, []) => {
            return Err(ServiceError::bad_request(
                "give the round's day, such as 2027-01-31",
            ));
        }
        (false, days) => days,
    };
    if let Some(past) = days.last().filter(|last| Some(*last) < today.first()) {
        return Err(ServiceError::bad_request(format!(
            "{past} has passed; give a later day"
        )));
    }
    let opens = |slot: &NewSlot, day: &Date| {
        let at = match ahead_ms(&slot.time) {
            Some(ms) => now.plus_ms(ms),
            None => on_day(zone, slot, *day)?,
        };
        if at.since_ms(now) > YEAR_MS {
            return Err(ServiceError::bad_request(
                "the round is more than a year away; check its year",
            ));
        }
        Ok(at)
    };
    let each = slots
        .iter()
        .map(|slot| days.iter().map(|day| opens(slot, day)).collect());
    each.collect()
}

fn on_day(zone: &Zone, slot: &NewSlot, day: Date) -> Result<Instant, ServiceError> {
    let text = slot.time.trim();
    let padded = if text.find(':') == Some(1) {
        format!("0{text}")
    } else {
        text.to_owned()
    };
    let time = padded.parse::<Time>().ok().filter(|_| text.contains(':'));
    let time = time.ok_or_else(|| {
        ServiceError::bad_request(format!(
            "the slot {} needs a time such as 09:00 or 14:30, and `{}` is none",
            slot.name.escape_debug(),
            text.escape_debug()
        ))
    })?;
    let at = zone.parse(&day.to_datetime(time).to_string());
    at.map_err(|why| ServiceError::bad_request(why.to_string()))
}

/// Parses `now`, or a time from now such as `+90s`.
fn ahead_ms(text: &str) -> Option<i64> {
    let text = text.trim();
    if text.eq_ignore_ascii_case("now") {
        return Some(0);
    }
    let mut units = [('s', 1000), ('m', 60_000), ('h', 3_600_000)].into_iter();
    units.find_map(|(unit, ms)| {
        let count: u32 = text.strip_prefix('+')?.strip_suffix(unit)?.parse().ok()?;
        Some(i64::from(count) * ms)
    })
}

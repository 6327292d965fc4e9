//! Chooses the time zone of a new installation that `serve` or the demonstration makes.

use daemon::{Clock, SystemClock};
use jiff::{Timestamp, tz::TimeZone};
use protocol::{
    time::Instant,
    zone::{UnknownZone, Zone},
};

const DAY_MS: i64 = 86_400_000;

/// Parses the flag `--zone`.
pub(crate) fn parse(name: &str) -> Result<Zone, UnknownZone> {
    Zone::named(name, Instant(SystemClock.wall_ms()))
}

/// Returns `given`, or else this machine's zone, with a sentence that says which it is and why.
pub(crate) fn choose(given: Option<&Zone>) -> (Zone, String) {
    choose_from(
        given,
        TimeZone::try_system().ok().as_ref(),
        Instant(SystemClock.wall_ms()),
    )
}

/// A machine that is set to UTC says nothing about where its users are, so the installation then gets India's zone.
fn choose_from(given: Option<&Zone>, machine: Option<&TimeZone>, now: Instant) -> (Zone, String) {
    let of_machine = || {
        // Every place had a local mean time before it had a zone.
        let is_utc = |rules: &TimeZone| {
            rules.to_offset(Timestamp::MIN).is_zero() && coming_year(rules, now).all(|offset| offset == 0)
        };
        let rules = machine.filter(|rules| !is_utc(rules))?;
        match rules.iana_name().and_then(|name| Zone::named(name, now).ok()) {
            Some(zone) => Some((zone, ", as on this machine")),
            None => Some((most_alike(rules, now)?, ", which is most like this machine's")),
        }
    };
    let chosen = given.map(|zone| (zone.clone(), "")).or_else(of_machine);
    let (zone, why) = chosen.unwrap_or((Zone::INDIA, ", because this machine is set to UTC or to none"));
    let sentence = format!("The time zone is {zone}{why}. Officers can change it in the console's menu.");
    (zone, sentence)
}

/// Finds a name for rules that have none, as when `/etc/localtime` is a copy or `TZ` is `CET-1CEST,…`. The zone with the
/// nearest times in the coming year wins, and among equals the one with the nearest past.
fn most_alike(machine: &TimeZone, now: Instant) -> Option<Zone> {
    let own: Vec<_> = coming_year(machine, now).collect();
    let all: Vec<_> = Zone::names()
        .filter(|name| name.contains('/'))
        .filter_map(|name| {
            let rules = TimeZone::get(&name).ok()?;
            Some((distance(coming_year(&rules, now), &own), name, rules))
        })
        .collect();
    let least = all.iter().map(|(distance, ..)| *distance).min()?;
    let own: Vec<_> = past(machine, now).collect();
    let nearest = all.iter().filter(|(distance, ..)| *distance == least);
    let (_, name, _) = nearest
        .min_by_key(|(_, name, rules)| (distance(past(rules, now), &own), !rules.is_primary(), name))?;
    Zone::named(name, now).ok()
}

fn coming_year(rules: &TimeZone, now: Instant) -> impl Iterator<Item = i32> {
    offsets(rules, (0..366).map(move |day| now.plus_ms(day * DAY_MS)))
}

fn past(rules: &TimeZone, now: Instant) -> impl Iterator<Item = i32> {
    offsets(rules, (0..now.0).step_by(10 * DAY_MS as usize).map(Instant))
}

fn offsets(rules: &TimeZone, instants: impl Iterator<Item = Instant>) -> impl Iterator<Item = i32> {
    let instants = instants.filter_map(|at| Timestamp::from_millisecond(at.0).ok());
    instants.map(|at| rules.to_offset(at).seconds())
}

fn distance(offsets: impl Iterator<Item = i32>, others: &[i32]) -> u64 {
    offsets
        .zip(others)
        .map(|(one, other)| u64::from(one.abs_diff(*other)))
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 1 January 2027.
    const NOW: Instant = Instant(1_798_761_600_000);

    fn chosen(given: Option<&str>, machine: Option<&str>) -> Zone {
        let machine = machine.map(|text| TimeZone::get(text).or_else(|_| TimeZone::posix(text)).unwrap());
        choose_from(
            given.map(|name| parse(name).unwrap()).as_ref(),
            machine.as_ref(),
            NOW,
        )
        .0
    }

    #[test]
    fn the_flag_wins_over_the_machine_and_a_machine_in_utc_gives_india() {
        assert_eq!(chosen(Some("UTC"), Some("Europe/Berlin")).name(), "UTC");
        for name in ["Europe/Berlin", "Africa/Accra", "Japan", "Etc/GMT-3"] {
            assert_eq!(chosen(None, Some(name)).name(), name);
        }
        for machine in [
            None,
            Some("UTC"),
            Some("Etc/UTC"),
            Some("UTC0"),
            Some("Asia/Calcutta"),
        ] {
            assert_eq!(chosen(None, machine), Zone::INDIA);
        }
    }

    #[test]
    fn a_machine_whose_zone_has_no_name_gets_one_with_the_same_times() {
        let berlin = Zone::named("Europe/Berlin", NOW).unwrap();
        let found = chosen(None, Some("CET-1CEST,M3.5.0,M10.5.0/3"));
        assert_eq!(found.offsets(NOW, NOW), berlin.offsets(NOW, NOW), "{found}");
        assert_eq!(chosen(None, Some("EAT-3")).offsets(NOW, NOW), "0:10800");
        assert_eq!(chosen(None, Some("IST-5:30")), Zone::INDIA);
    }
}

//! Chooses the time zone of a new installation that `serve` or the demonstration makes.

use daemon::{Clock, SystemClock};
use protocol::{
    time::Instant,
    zone::{UnknownZone, Zone},
};

/// Parses the flag `--zone`.
pub(crate) fn parse(name: &str) -> Result<Zone, UnknownZone> {
    Zone::named(name, Instant(SystemClock.wall_ms()))
}

/// Returns `given`, or else this machine's zone, with a sentence that says which it is and why.
pub(crate) fn choose(given: Option<&Zone>) -> (Zone, String) {
    let machine = jiff::tz::TimeZone::try_system().ok();
    choose_from(given, machine.as_ref().and_then(|zone| zone.iana_name()))
}

/// A machine that is set to UTC says nothing about where its users are, so the installation then gets India's zone.
fn choose_from(given: Option<&Zone>, machine: Option<&str>) -> (Zone, String) {
    let is_of_a_place = |name: &&str| name.contains('/') && !name.starts_with("Etc/");
    let machine = machine.filter(is_of_a_place).and_then(|name| parse(name).ok());
    let (zone, why) = match (given, machine) {
        (Some(zone), _) => (zone.clone(), ""),
        (None, Some(zone)) => (zone, ", as on this machine"),
        (None, None) => (Zone::INDIA, ", because this machine is set to UTC or to none"),
    };
    let sentence = format!("The time zone is {zone}{why}. Officers can change it in the console's menu.");
    (zone, sentence)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_flag_wins_over_the_machine_and_a_machine_in_utc_gives_india() {
        let chosen = |given: Option<&str>, machine| {
            choose_from(given.map(|name| parse(name).unwrap()).as_ref(), machine)
                .0
                .to_string()
        };
        assert_eq!(chosen(None, Some("Europe/Berlin")), "Europe/Berlin");
        assert_eq!(chosen(Some("UTC"), Some("Europe/Berlin")), "UTC");
        for machine in [None, Some("UTC"), Some("Etc/UTC"), Some("Asia/Calcutta")] {
            assert_eq!(chosen(None, machine), "Asia/Kolkata");
        }
    }
}

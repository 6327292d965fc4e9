//! Decides when the log is rotated. A log covers one day of the installation's time zone, so that it can later be
//! removed as a whole. Used when the log is opened, and by the nightly rotation. Pure.

use protocol::{time::Instant, zone::Zone};

const MINUTE_MS: i64 = 60_000;

/// The start of the nightly window, which ends at [`NIGHT_ENDS_MS`], in which a running node may restart to rotate its
/// log. It does so only while no attempt is open.
const NIGHT_BEGINS_MS: i64 = 2 * 60 * MINUTE_MS;
const NIGHT_ENDS_MS: i64 = 5 * 60 * MINUTE_MS;

/// The offset between nodes' rotation times, so that a site's nodes do not restart together. A node's slot is its
/// number modulo [`PLACES`], so two nodes can share one.
const APART_MS: i64 = 10 * MINUTE_MS;
const PLACES: i64 = 12;

/// Returns whether a log whose first record was made at `begun` is from an earlier day than `now`. Returns `false` for
/// an empty log.
pub(crate) fn is_of_an_earlier_day(zone: &Zone, begun: Option<Instant>, now: Instant) -> bool {
    begun.is_some_and(|begun| zone.day(begun) < zone.day(now))
}

/// Returns whether `now` is within this node's part of the nightly rotation window.
pub(crate) fn is_rotation_window(zone: &Zone, now: Instant, node: u32) -> bool {
    let of_day = now.since_ms(zone.begins(zone.day(now)));
    let begins = NIGHT_BEGINS_MS + i64::from(node) % PLACES * APART_MS;
    (begins..NIGHT_ENDS_MS).contains(&of_day)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: i64 = 24 * 60 * MINUTE_MS;
    const INDIA: &Zone = &Zone::INDIA;

    /// 2027-01-30T18:30:00Z: midnight in Pune.
    const MIDNIGHT: Instant = Instant(1_801_333_800_000);

    #[test]
    fn a_day_begins_at_midnight_in_the_district() {
        let before = MIDNIGHT.plus_ms(-1);
        assert!(INDIA.day(before) < INDIA.day(MIDNIGHT));
        assert_eq!(INDIA.day(MIDNIGHT), INDIA.day(MIDNIGHT.plus_ms(DAY_MS - 1)));
        assert!(is_of_an_earlier_day(INDIA, Some(before), MIDNIGHT));
        assert!(!is_of_an_earlier_day(
            INDIA,
            Some(MIDNIGHT),
            MIDNIGHT.plus_ms(DAY_MS - 1)
        ));
        assert!(
            !is_of_an_earlier_day(INDIA, None, MIDNIGHT),
            "an empty log is of no day"
        );
        assert!(
            !is_of_an_earlier_day(INDIA, Some(MIDNIGHT), before),
            "a clock that went back ends nothing"
        );
    }

    #[test]
    fn two_nodes_of_a_district_do_not_restart_at_the_same_moment_and_none_by_day() {
        let at = |hour: i64, minute: i64| MIDNIGHT.plus_ms((hour * 60 + minute) * MINUTE_MS);
        assert!(!is_rotation_window(INDIA, at(1, 59), 0) && is_rotation_window(INDIA, at(2, 0), 0));
        assert!(!is_rotation_window(INDIA, at(2, 9), 1) && is_rotation_window(INDIA, at(2, 10), 13));
        for node in 0..40 {
            for hour in (0..2).chain(5..24) {
                assert!(
                    !is_rotation_window(INDIA, at(hour, 30), node),
                    "node {node} at {hour}:30"
                );
            }
            assert!(
                is_rotation_window(INDIA, at(4, 59), node),
                "each has its hour: node {node}"
            );
        }
    }

    #[test]
    fn in_los_angeles_a_node_restarts_in_its_own_night() {
        let zone = Zone::named("America/Los_Angeles", MIDNIGHT).unwrap();
        let at = |text| zone.parse(text).unwrap();
        for (night, noon) in [
            ("2027-02-01T03:30", "2027-02-01T13:00"),
            ("2027-07-01T03:30", "2027-07-01T14:00"),
        ] {
            assert!(is_rotation_window(&zone, at(night), 0) && !is_rotation_window(&zone, at(noon), 0));
            assert!(is_rotation_window(INDIA, at(noon), 0));
            assert!(!is_of_an_earlier_day(&zone, Some(at(night)), at(noon)));
        }
    }
}

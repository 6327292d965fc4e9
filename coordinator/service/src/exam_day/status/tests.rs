//! The status of single nodes. The whole of it with many venues is tested in `coordinator/src/tests/api/many_venues.rs`.

use protocol::time::Instant;

use super::*;

#[test]
fn a_node_that_moved_is_heard_where_it_spoke_last() {
    let report = |told: i64, reason: &str| NodeReasons {
        node: NodeId(5),
        told: Instant(told),
        reasons: vec![reason.to_owned()],
    };
    let (new, old) = (report(2, "no paper"), report(1, "no key"));
    for both in [[new.clone(), old.clone()], [old, new]] {
        assert_eq!(latest(both.into_iter())[&NodeId(5)], ["no paper"]);
    }
}

#[test]
fn a_node_that_is_silent_beside_another_is_named() {
    let alarms = |first, second| {
        let site = SiteStatus::sample(&[(first, Some(0.5)), (Wan::Cut, second)]);
        silent_nodes(&site, &Attendance::default(), Instant(200_000))
    };
    let one = alarms(Wan::Connected, Some(190.0));
    assert!(
        one[0]
            .to_string()
            .contains("pune-2 was not heard for 3 minutes, though pune-1 is"),
        "{one:?}"
    );
    assert_eq!(
        one[0].place,
        ops_api::AlarmPlace::district(1, "pune").with_node(1, "pune-2")
    );
    assert_eq!(one[0].since, Some(10_000));
    assert!(
        alarms(Wan::Connected, Some(60.0)).is_empty(),
        "it may be starting"
    );
    assert!(alarms(Wan::Cut, Some(190.0)).is_empty(), "the line is down");
}

#[test]
fn what_a_node_counts_is_compared_with_the_lives_that_it_still_has() {
    for (delivered, counted, lacking) in [
        (&[40, 14][..], 54, 0),
        (&[40, 14], 57, 3),
        // An older program counts its present log alone.
        (&[40, 14], 40, 0),
        // The life of 100 left its disk.
        (&[10, 100, 50], 60, 0),
        (&[10, 100, 50], 62, 2),
        // The answers of the last second overtook its word.
        (&[166], 164, 0),
        (&[5, 100], 104, 0),
        (&[], 5, 5),
    ] {
        let missing = not_delivered(delivered.iter().copied(), counted);
        assert_eq!(missing, lacking, "{delivered:?} {counted}");
    }
}

use ops_api::{AlarmPlace, Wan};

use super::*;

const NOW: Instant = Instant(3_600_000);

/// Of a hall for 40 that opened 12 minutes ago. Its last record is so many minutes old.
fn raised((begun, open): (u64, u64), nodes: &[(Wan, Option<f64>)], quiet_minutes: i64) -> Option<Alarm> {
    let hall = Hall {
        planned: SittingId(4),
        opens: NOW.plus_ms(-12 * MS_PER_MINUTE),
        is_going_on: true,
        counts: SittingCounts {
            expected: 40,
            not_begun: 40 - begun,
            open,
            handed_in: begun - open,
            ..SittingCounts::default()
        },
    };
    let attendance = Attendance {
        halls: [((hall.planned, Site::default()), hall)].into(),
        names: [(hall.planned, (String::new(), "Morning".into()))].into(),
        ..Attendance::default()
    };
    let last_record = |_| Some(NOW.plus_ms(-quiet_minutes * MS_PER_MINUTE));
    attendance
        .alarms(&[SiteStatus::sample(nodes)], last_record, NOW)
        .pop()
}

#[test]
fn candidates_who_all_fell_silent_are_named_though_their_node_is_heard() {
    let raised = |open, minutes| raised((open, open), &[(Wan::Connected, Some(0.5))], minutes);
    let quiet = raised(30, 11).unwrap();
    assert!(quiet.to_string().contains("none has answered for 11 minutes"));
    assert_eq!(quiet.since, Some(NOW.0 - 11 * MS_PER_MINUTE));
    assert_eq!(raised(30, 9), None);
    assert_eq!(raised(2, 40), None, "two may have walked out");
}

#[test]
fn a_hall_that_is_too_quiet_is_named() {
    let raised = |counts, nodes: &[_]| raised(counts, nodes, 0);
    let text = |counts, nodes: &[_]| raised(counts, nodes).map_or_default(|alarm| alarm.to_string());
    let (cut, other) = ((Wan::Cut, Some(200.0)), (Wan::Cut, Some(90.0)));
    assert!(text((3, 2), &[cut, other]).contains("nothing is heard for 90 seconds, and 2 were sitting"));
    assert_eq!(text((3, 0), &[cut, other]), "", "all have handed in");
    assert!(text((0, 0), &[cut]).contains("nothing is heard for 3 minutes, and 40 should sit"));
    assert!(text((0, 0), &[(Wan::Never, None)]).contains("since the main server started"));
    // One node of two is enough.
    let connected = (Wan::Connected, Some(0.5));
    assert!(
        text((0, 0), &[cut, connected]).contains("nobody has begun `Morning`, which opened 12 minutes ago")
    );
    assert_eq!(text((3, 2), &[cut, connected]), "");

    let place = raised((3, 2), &[cut]).unwrap().place;
    assert_eq!(place, AlarmPlace::district(1, "pune").with_sitting(4, "Morning"));
    let since = |counts, nodes: &[_]| raised(counts, nodes).unwrap().since;
    assert_eq!(since((3, 2), &[cut, other]), Some(NOW.0 - 90_000));
    assert_eq!(since((0, 0), &[connected]), Some(NOW.0 - 12 * MS_PER_MINUTE));
    assert_eq!(since((0, 0), &[(Wan::Never, None)]), None);
}

#[test]
fn candidates_without_any_node_are_named_a_day_ahead() {
    let raised = |not_begun, nodes: &[_], hours: i64| {
        let (id, opens) = (SittingId(4), NOW.plus_ms(hours * 60 * MS_PER_MINUTE));
        let mut hall = Hall::default();
        hall.counts.not_begun = not_begun;
        let attendance = Attendance {
            halls: [((id, Site::default()), hall)].into(),
            ..Attendance::default()
        };
        let mut site = SiteStatus::sample(nodes);
        site.sittings.push(SiteSitting {
            id,
            original: id,
            exam: None,
            title: "Morning".into(),
            paper: "1v1".parse().unwrap(),
            opens,
            closes: opens.plus_ms(MS_PER_MINUTE),
            ends: opens.plus_ms(MS_PER_MINUTE),
        });
        attendance.without_nodes(&site, NOW).map(|alarm| alarm.kind)
    };
    assert_eq!(raised(4, &[], 3), Some(AlarmKind::NoNode { expected: 4 }));
    assert_eq!(raised(0, &[], 3), None, "all sit at venues with nodes");
    assert_eq!(raised(4, &[(Wan::Never, None)], 3), None);
    assert_eq!((raised(4, &[], 25), raised(4, &[], -1)), (None, None));
}

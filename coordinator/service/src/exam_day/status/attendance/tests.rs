use ops_api::{AlarmPlace, Wan};

use super::*;
use crate::exam_day::status::{alarms::silent_nodes, problems::of_district, venues};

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
            is_closed: false,
        });
        attendance.without_nodes(&site, NOW).map(|alarm| alarm.kind)
    };
    assert_eq!(raised(4, &[], 3), Some(AlarmKind::NoNode { expected: 4 }));
    assert_eq!(raised(0, &[], 3), None, "all sit at venues with nodes");
    assert_eq!(raised(4, &[(Wan::Never, None)], 3), None);
    assert_eq!((raised(4, &[], 25), raised(4, &[], -1)), (None, None));
}

/// Builds a site with a one-hour sitting for each of `open_minutes`, numbered from 1. Forty candidates sit in each.
fn sitting_for(open_minutes: &[i64], nodes: &[(Wan, Option<f64>)]) -> (SiteStatus, Attendance) {
    let (mut site, mut attendance) = (SiteStatus::sample(nodes), Attendance::default());
    for (id, minutes) in (1..).map(SittingId).zip(open_minutes) {
        let (opens, title) = (NOW.plus_ms(-minutes * MS_PER_MINUTE), format!("Shift {id}"));
        let hall = Hall {
            planned: id,
            opens,
            is_going_on: (10..120).contains(minutes),
            counts: SittingCounts {
                expected: 40,
                open: 40,
                ..SittingCounts::default()
            },
        };
        attendance.halls.insert((id, site.site), hall);
        attendance.names.insert(id, (title.clone(), title.clone()));
        site.sittings.push(SiteSitting {
            id,
            original: id,
            exam: None,
            title,
            paper: "1v1".parse().unwrap(),
            opens,
            closes: opens.plus_ms(60 * MS_PER_MINUTE),
            ends: opens.plus_ms(60 * MS_PER_MINUTE),
            is_closed: false,
        });
    }
    (site, attendance)
}

#[test]
fn in_an_exam_a_dead_node_of_a_pair_is_named_after_ten_seconds() {
    let is_named = |open_minutes, silent_seconds| {
        let nodes = [(Wan::Connected, Some(0.5)), (Wan::Cut, Some(silent_seconds))];
        let (site, attendance) = sitting_for(&[open_minutes], &nodes);
        !silent_nodes(&site, &attendance, NOW).is_empty()
    };
    for (when, open_minutes) in [
        ("shortly before", -20),
        ("at the start", 1),
        ("in extra time", 70),
    ] {
        assert!(is_named(open_minutes, 10.0), "{when}");
    }
    assert!(!is_named(1, 3.0), "it may be moving to another coordinator");
    assert!(
        !is_named(-600, 60.0) && !is_named(600, 60.0),
        "it may be restarting"
    );
}

fn sittings_of(alarms: &[Alarm]) -> Vec<u32> {
    let named = alarms.iter().filter_map(|alarm| alarm.place.sitting.as_ref());
    named.map(|named| named.id).collect()
}

#[test]
fn a_cut_district_has_one_problem_for_each_sitting() {
    for open_minutes in [[2, 2], [12, 2], [12, 12], [12, -20]] {
        let (site, attendance) = sitting_for(&open_minutes, &[(Wan::Cut, Some(20.0))]);
        let mut alarms = attendance.alarms(std::slice::from_ref(&site), |_| None, NOW);
        alarms.extend(of_district(&site, &attendance, &alarms, NOW));
        assert_eq!(sittings_of(&alarms), [1, 2], "{open_minutes:?}");
    }
}

#[test]
fn a_cut_venue_is_listed_for_each_sitting_and_under_no_lesser_cause() {
    let (mut site, attendance) = sitting_for(&[12, 12], &[(Wan::Cut, Some(20.0))]);
    site.place.venue = Some("Modern College".into());
    let nodes = Vec::new();
    let mut alarms = vec![Alarm::new(AlarmKind::Unreplicated { nodes }, site.place.clone())];
    for _ in 0..2 {
        alarms.extend(attendance.alarms(std::slice::from_ref(&site), |_| None, NOW));
    }
    let groups = venues::group(alarms);
    assert_eq!((sittings_of(&groups), groups.len()), (vec![1, 2], 2));
}

#[test]
fn a_sitting_that_was_closed_early_needs_no_line() {
    let (mut site, attendance) = sitting_for(&[2], &[(Wan::Cut, Some(20.0))]);
    site.sittings[0].is_closed = true;
    assert_eq!(of_district(&site, &attendance, &[], NOW), []);
}

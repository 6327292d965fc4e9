//! Changes that name venues: how they combine with their district's, and who then has which terms.

use proptest::prelude::*;
use protocol::amendment::{Amendment, BOARD_TIME_MS_MAX, LostChange, Message, SittingAmendment};

use super::*;
use crate::{Act, Change, SittingChange, subjects::exam::Slot};

const MINUTE: u32 = 60;

/// A and B have nodes, and C has none. Candidates 11, 12 and 13 sit there.
fn three_venues() -> World {
    let mut world = world(24);
    world.apply(seat(13, "C"));
    world.apply(invite("A", &["a-1"]));
    world.apply(invite("B", &["b-1"]));
    world
}

/// Without venues, it is for Mumbai.
fn act(change: Change, venues: &[&str]) -> Command {
    let change = SittingChange {
        sitting: EXAM_SITTING,
        districts: venues.is_empty().then_some(MUMBAI).into_iter().collect(),
        change,
        reason: "No power".into(),
    };
    let act = Act::of_change(change, venues.iter().map(|name| site(name)).collect());
    Command::Decide { act, officer: None }
}

/// What a site's nodes get.
fn sent(world: &World, venue: &str) -> Amendment {
    match world
        .state
        .document(site(venue), DocumentKey::Amendment(EXAM_SITTING))
    {
        Some(Document::Amendment(one)) => one.amendment,
        _ => Amendment::default(),
    }
}

/// At A, at B and in the district.
fn more_minutes(world: &World) -> [u32; 3] {
    ["A", "B", ""].map(|venue| sent(world, venue).time.more_ms / 60_000)
}

fn planned(world: &World) -> &protocol::sitting::Sitting {
    world.state.sitting(EXAM_SITTING).unwrap()
}

#[test]
fn a_venues_minutes_add_to_its_districts_in_either_order() {
    let mut world = three_venues();
    let before = world.state.revision();
    world.apply(act(Change::MoreTime(10 * MINUTE), &["A"]));
    assert_eq!(more_minutes(&world), [10, 0, 0]);
    assert_eq!(
        ["A", "B", ""].map(|venue| documents(&world, site(venue), before).len()),
        [1, 0, 0]
    );
    world.apply(act(Change::MoreTime(15 * MINUTE), &[]));
    world.apply(act(Change::MoreTime(5 * MINUTE), &["A", "B"]));
    assert_eq!(
        more_minutes(&world),
        [25, 20, 15],
        "a venue's own minutes count in all"
    );
    assert_eq!(
        world.state.last_close(planned(&world)),
        Instant(25 * HOUR + 25 * 60_000)
    );
    world.apply(act(Change::MoreTime(BOARD_TIME_MS_MAX / 1000), &[]));
    assert_eq!(more_minutes(&world), [720; 3]);

    let named: Vec<_> = world
        .state
        .revisions_of(EXAM_SITTING)
        .map(|(_, venues)| venues.map_or(0, std::collections::BTreeSet::len))
        .collect();
    assert_eq!(named, [1, 0, 2, 0]);
    let audit = format!("{:?}", world.state.audit_from(1).collect::<Vec<_>>());
    assert!(
        audit.contains("10m more time for sitting 2 at A (Mumbai)"),
        "{audit}"
    );
    assert!(
        audit.contains(r#""B (Mumbai): more time", old: "15m", new: "20m""#),
        "{audit}"
    );
    replay::stands_after_a_restart(&world);
}

#[test]
fn only_a_venue_with_nodes_and_candidates_can_be_named() {
    let mut world = three_venues();
    let why = world.refused(act(Change::Cancel, &["A", "C"])).to_string();
    assert!(
        why.contains("C (Mumbai) has no exam servers of its own") && why.contains("plan a resit"),
        "{why}"
    );
    world.apply(seat(13, "B"));
    world.apply(invite("C", &["c-1"]));
    assert!(
        world
            .refused(act(Change::Cancel, &["C"]))
            .to_string()
            .contains("nobody sits")
    );
    world.apply(act(Change::Cancel, &["A"]));
    let why = world.refused(act(Change::MoreTime(MINUTE), &["A"])).to_string();
    assert!(why.contains("in A (Mumbai), sitting 2 is cancelled"), "{why}");
    world.apply(act(Change::MoreTime(MINUTE), &[]));
    assert_eq!(more_minutes(&world), [0, 1, 1]);
}

#[test]
fn people_have_the_terms_of_their_seat_also_after_its_nodes_have_gone() {
    let mut world = three_venues();
    let reserve = world.publish(None, b"reserve");
    world.apply(act(Change::Paper(reserve), &["A"]));
    world.apply(act(Change::Cancel, &["B"]));
    let b = world.state.nodes_at(site("B")).next().unwrap().0;
    world.apply(remove(b.0));
    let (state, exam) = (&world.state, ExamId::of("tet"));
    let people = |id| {
        state
            .rostered_people(state.sitting(SittingId(id)).unwrap())
            .map(|(id, _)| id.0)
            .collect::<Vec<_>>()
    };
    assert_eq!([people(2), people(3)], [vec![12, 13], vec![11]]);
    let mut members: Vec<_> = state
        .all_terms(planned(&world))
        .flat_map(|terms| state.members(&terms))
        .collect();
    members.sort_unstable();
    assert_eq!(members, [11, 12, 13].map(CandidateId), "each stands once");
    let slot = |id| {
        state.timetable().slot(
            exam,
            &state.registered(exam, CandidateId(id)).unwrap().registration,
        )
    };
    assert_eq!(slot(12), Slot::Stopped(EXAM_SITTING));
    assert!(slot(11).shift().is_some() && slot(13).shift().is_some());
}

#[test]
fn a_second_sitting_is_the_default_where_the_first_is_cancelled() {
    let mut world = three_venues();
    world.apply(act(Change::Cancel, &["A"]));
    let sitting = NewSitting {
        opens: Instant(48 * HOUR),
        closes: Instant(49 * HOUR),
        batch: batch_of("tet"),
        paper: planned(&world).paper,
        ..sitting(vec![MUMBAI])
    };
    let versions = VersionRange::default();
    world.apply(Command::PlanSitting { sitting, versions });
    let (state, second) = (&world.state, world.state.sitting(SittingId(3)).unwrap());
    assert_eq!(state.rostered(second), [CandidateId(11)]);
    assert_eq!(
        state.members_at(site("A"), &state.terms(second, site("A"))),
        [CandidateId(11)]
    );
}

#[test]
fn a_release_follows_the_first_venue_to_open() {
    let mut world = three_venues();
    let (paper, at) = (planned(&world).paper, Instant(23 * HOUR));
    world.apply(Command::Decide {
        act: Act::Schedule { paper, at },
        officer: None,
    });
    let release = |world: &World| world.state.schedule(paper).unwrap().at;
    world.apply(act(Change::StartLate(60 * MINUTE), &["A"]));
    assert_eq!(release(&world), at);
    world.apply(act(Change::Move(Instant(20 * HOUR)), &["B"]));
    assert_eq!(release(&world), Instant(19 * HOUR));
    world.apply(act(Change::Cancel, &["B"]));
    assert_eq!(release(&world), at);
}

#[test]
fn a_venue_that_has_opened_is_not_locked_out_by_its_districts_delay() {
    let mut world = three_venues();
    world.apply(act(Change::Move(Instant(world.history.len() as i64 + 1)), &["A"]));
    let opens = sent(&world, "A").opens(planned(&world));
    world.apply(act(Change::StartLate(30 * MINUTE), &[]));
    world.apply(act(Change::Move(Instant(30 * HOUR)), &[]));
    assert_eq!(sent(&world, "A").opens(planned(&world)), opens);
    assert_eq!(sent(&world, "B").opens(planned(&world)), Instant(30 * HOUR));
}

#[test]
fn a_venues_lost_change_stays_that_venues() {
    let mut world = three_venues();
    let shown = |world: &World, minutes: u32| SittingAmendment {
        sitting: EXAM_SITTING,
        order_secret: planned(world).order_secret,
        amendment: protocol::telephone::Order::MoreTime(minutes * MINUTE).amendment(),
    };
    // The district had 15 minutes, and A 10 more.
    for (venue, minutes) in [("A", 25), ("B", 15)] {
        world.apply(sites(SiteCommand::NoteLostChange(
            site(venue),
            shown(&world, minutes),
        )));
    }
    assert_eq!(
        world.state.with_lost(planned(&world), MUMBAI),
        Amendment::default()
    );
    assert_eq!(
        world.state.last_close(planned(&world)),
        Instant(25 * HOUR + 25 * 60_000)
    );
    let take_back = || Command::TakeBackSitting {
        sitting: EXAM_SITTING,
    };
    world.apply(take_back());
    assert_eq!(more_minutes(&world), [25, 15, 0]);
    world.apply(Command::NoteLostChange(
        MUMBAI,
        LostChange::Amendment(shown(&world, 15)),
    ));
    world.apply(take_back());
    assert_eq!(more_minutes(&world), [25, 15, 15], "nothing counts twice");
    assert_eq!(world.state.lost_sittings().count(), 0);
    world.apply(act(Change::MoreTime(20 * MINUTE), &[]));
    assert_eq!(more_minutes(&world), [30, 20, 20]);
}

#[test]
fn a_card_is_outdated_by_its_venues_address() {
    let mut world = world(24);
    let (exam, id) = (ExamId::of("tet"), CandidateId(11));
    let fingerprint = |world: &World| {
        let (state, row) = (&world.state, world.state.registered(exam, id).unwrap());
        state.card_fingerprint(&state.timetable(), (exam, id), &row.registration, Hash::ZERO)
    };
    let of_district = fingerprint(&world);
    world.apply(invite("B", &["b-1"]));
    assert_eq!(fingerprint(&world), of_district);
    world.apply(invite("A", &["a-1"]));
    let invited = fingerprint(&world);
    let node = world.state.nodes_at(site("A")).next().unwrap().0;
    world.apply(join(node.0, "a-1", "10.0.1.1"));
    assert_eq!(world.state.address_at(site("A"), id), Some("https://10.0.1.1:8"));
    assert!(of_district != invited && invited != fingerprint(&world));
}

#[test]
fn a_card_is_outdated_by_a_later_opening_and_not_by_more_time() {
    let mut world = three_venues();
    let (exam, id) = (ExamId::of("tet"), CandidateId(11));
    let fingerprint = |world: &World| {
        let (state, row) = (&world.state, world.state.registered(exam, id).unwrap());
        state.card_fingerprint(&state.timetable(), (exam, id), &row.registration, Hash::ZERO)
    };
    let printed = fingerprint(&world);
    for venues in [&["A"][..], &[]] {
        world.apply(act(Change::MoreTime(10 * MINUTE), venues));
        assert_eq!(fingerprint(&world), printed);
    }
    world.apply(act(Change::StartLate(10 * MINUTE), &[]));
    assert_ne!(fingerprint(&world), printed);
}

fn any_change() -> impl Strategy<Value = (u8, u32, usize)> {
    (0..13_u8, 1..500_u32, 0..4_usize)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn what_a_venue_follows_only_grows(steps in prop::collection::vec(any_change(), 1..20)) {
        let mut world = three_venues();
        let papers = [world.publish(None, b"second"), world.publish(None, b"third")];
        for (kind, amount, place) in steps {
            let change = match kind {
                0..3 => Change::StartLate(amount * MINUTE),
                3..6 => Change::MoreTime(amount * MINUTE),
                6 => Change::Move(Instant(i64::from(amount) * HOUR)),
                7 => Change::Move(Instant(world.history.len() as i64 + 2)),
                8 | 9 => Change::Paper(papers[amount as usize % 2]),
                10 | 11 => Change::Notice(Message { question: None, text: amount.to_string(), translations: BTreeMap::new() }),
                _ => Change::Cancel,
            };
            let (before, revision) = (["A", "B", ""].map(|venue| (venue, sent(&world, venue))), world.state.revision());
            world.try_apply(act(change, [&[][..], &["A"], &["B"], &["A", "B"]][place]));
            for (venue, held) in before {
                let (now, district) = (sent(&world, venue), sent(&world, ""));
                prop_assert!(now.includes(&held), "{venue}: {held:?} became {now:?}");
                prop_assert!(now.time.late_ms.max(now.time.more_ms) <= BOARD_TIME_MS_MAX && now.opens_late_ms <= now.time.late_ms);
                prop_assert!(now.cancelled.is_some() || (district.cancelled.is_none() && now.time.more_ms >= district.time.more_ms));
                let is_sent = documents(&world, site(venue), revision).iter().any(|one| matches!(one, Document::Amendment(_)));
                prop_assert_eq!(is_sent, now != held);
            }
        }
    }
}

//! Exams beside each other and beside the roster: who sits what, and that no seat or person is in two places at once.

use ::exams::{Patch, Venue, VenueHall};
use protocol::{
    exam::{ExamId, batch_of},
    feed::{Document, DocumentKey, HeldDocument},
    gate::VersionRange,
    ids::Revision,
};

use super::*;
use crate::{
    Act, Change, NewResit, SittingChange, SubjectCommand,
    subjects::{
        exam::{Entry, ExamCommand, ExamSettings},
        plans::{PlanCommand, Replan},
        venues::VenueCommand,
    },
};

const MINUTE: i64 = 60_000;

fn exam(command: ExamCommand) -> Command {
    Command::Subject(SubjectCommand::Exam(command))
}

fn world() -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    for name in ["one", "two"] {
        let settings = ExamSettings {
            title: name.into(),
            board: "Board".into(),
            report_before_minutes: 60,
        };
        world.apply(exam(ExamCommand::Create(name.into(), settings)));
        assert_eq!(world.publish(None, name.as_bytes()), paper_of(name));
    }
    world
}

/// A paper belongs to one open exam.
fn paper_of(exam: &str) -> PaperRef {
    PaperRef {
        paper: PaperId(if exam == "one" { 2 } else { 3 }),
        ..PAPER
    }
}

pub(super) fn in_district(district: DistrictId) -> Patch {
    Patch {
        name: Some("Asha".into()),
        preferences: Some(vec![district]),
        ..Patch::default()
    }
}

fn on_seat(label: &str) -> Patch {
    Patch {
        venue: Some("School".into()),
        hall: Some("Lab".into()),
        seat: Some(label.into()),
        ..in_district(MUMBAI)
    }
}

pub(super) fn register(name: &str, entries: &[(u32, Patch)]) -> Command {
    let entry = |(id, patch): &(u32, Patch)| Entry {
        id: CandidateId(*id),
        code_hash: Some(Hash::ZERO),
        patch: patch.clone(),
    };
    exam(ExamCommand::Register(
        ExamId::of(name),
        entries.iter().map(entry).collect(),
    ))
}

/// 150 minutes from this minute on.
fn plan(name: &str, minute: i64) -> Command {
    let sitting = NewSitting {
        opens: Instant(minute * MINUTE),
        closes: Instant((minute + 150) * MINUTE),
        duration_ms: 150 * MINUTE as u32,
        batch: batch_of(name),
        paper: paper_of(name),
        ..sitting(vec![MUMBAI, PUNE])
    };
    Command::PlanSitting {
        sitting,
        versions: VersionRange::default(),
    }
}

fn replan(sitting: u32, minute: i64) -> Command {
    Command::Subject(SubjectCommand::Plans(PlanCommand::Replan(Replan {
        sitting: SittingId(sitting),
        title: "Anew".into(),
        opens: Instant(minute * MINUTE),
        closes: Instant((minute + 150) * MINUTE),
        duration_ms: 150 * MINUTE as u32,
    })))
}

fn decide(act: Act) -> Command {
    Command::Decide { act, officer: None }
}

fn who(world: &World, sitting: u32) -> Vec<u32> {
    let sitting = world.state.sitting(SittingId(sitting)).unwrap();
    let now: Vec<u32> = world.state.rostered(sitting).iter().map(|id| id.0).collect();
    assert!(
        world
            .state
            .rostered_people(sitting)
            .map(|(id, _)| id.0)
            .eq(now.iter().copied())
    );
    now
}

#[test]
fn each_list_has_its_own_people_and_districts() {
    let mut world = world();
    world.apply(register(
        "one",
        &[
            (1, in_district(PUNE)),
            (881, in_district(MUMBAI)),
            (882, in_district(MUMBAI)),
        ],
    ));
    world.apply(register(
        "two",
        &[(882, in_district(PUNE)), (883, in_district(PUNE))],
    ));
    world.apply(plan("one", 630));
    world.apply(plan("two", 870));
    world.apply(Command::Enrol {
        candidates: vec![candidate(883, MUMBAI)],
    });
    assert_eq!(
        [1, 2, 3].map(|id| who(&world, id)),
        [vec![1, 2, 883], vec![1, 881, 882], vec![882, 883]]
    );
    let district = |sitting, id| {
        world
            .state
            .person(SittingId(sitting), CandidateId(id))
            .unwrap()
            .district
    };
    assert_eq!(
        [
            district(1, 1),
            district(2, 1),
            district(2, 882),
            district(3, 882),
            district(3, 883)
        ],
        [MUMBAI, PUNE, MUMBAI, PUNE, PUNE]
    );
    assert_eq!(world.state.people_by_district(), [(MUMBAI, 5), (PUNE, 4)].into());
    assert_eq!(State::restore(world.disk.clone()).unwrap(), world.state);
}

#[test]
fn a_gate_has_each_candidates_extra_time_of_that_exam_as_it_is_now() {
    let mut world = world();
    let with_time = |extra_permille| Patch {
        extra_permille: Some(extra_permille),
        ..in_district(MUMBAI)
    };
    world.apply(register("one", &[(881, with_time(334)), (882, with_time(0))]));
    world.apply(register("two", &[(882, with_time(500))]));
    world.apply(plan("one", 630));
    let has = |world: &World, expected: &[(u32, u16)]| {
        let gate = world.state.due_gate(SittingId(2), MUMBAI).unwrap();
        let expected = expected.iter().map(|(id, extra)| (CandidateId(*id), *extra));
        gate.accommodations == protocol::gate::extra_times_hash(expected)
    };
    assert!(has(&world, &[(881, 334), (882, 0)]));
    world.apply(register("one", &[(881, with_time(0)), (882, with_time(100))]));
    assert!(has(&world, &[(881, 0), (882, 100)]));
    let (one, id) = (ExamId::of("one"), CandidateId(882));
    world.apply(exam(ExamCommand::Remove(one, id, "withdrew".into())));
    assert!(has(&world, &[(881, 0)]));
    world.apply(exam(ExamCommand::Restore(one, id)));
    assert!(has(&world, &[(881, 0), (882, 100)]));
}

#[test]
fn nodes_get_no_personal_details() {
    let mut world = world();
    let secret = || Some("SECRET".to_owned());
    let patch = Patch {
        category: secret(),
        gender: secret(),
        mothers_name: secret(),
        date_of_birth: Some("1980-01-31".into()),
        ..in_district(PUNE)
    };
    world.apply(register("one", &[(881, patch)]));
    let feed = world.state.feed(PUNE, Revision(0), 100);
    let bytes = protocol::codec::encode_large(&feed).unwrap();
    let text = String::from_utf8_lossy(&bytes);
    assert!(text.contains("Asha") && !text.contains("SECRET") && !text.contains("1980"));
    assert!(!text.contains("Candidate 3"), "the roster stays at the centre");
    assert_eq!(world.state.candidate(CandidateId(881)), None);
}

#[test]
fn a_new_access_code_holds_in_every_list_and_reaches_every_district() {
    let mut world = world();
    world.apply(register("one", &[(1, in_district(PUNE))]));
    world.apply(register("two", &[(1, in_district(MUMBAI))]));
    let codes = |world: &World, after| {
        let all = [MUMBAI, PUNE]
            .into_iter()
            .flat_map(|district| world.state.feed(district, after, 100));
        all.filter_map(|entry| match entry.document {
            Document::Entrants(page) => Some(page.entrants[0].candidate.code_hash),
            _ => None,
        })
        .collect::<Vec<_>>()
    };
    let (before, code_hash) = (world.state.revision(), Hash([1; 32]));
    world.apply(Command::Enrol {
        candidates: vec![Candidate {
            code_hash,
            ..candidate(1, MUMBAI)
        }],
    });
    assert_eq!(codes(&world, before), [code_hash; 2]);
    let before = world.state.revision();
    world.apply(register("one", &[(1, Patch::default())]));
    assert_eq!(codes(&world, before), [Hash::ZERO; 2]);
    assert_eq!(
        world.state.candidate(CandidateId(1)).unwrap().code_hash,
        Hash::ZERO
    );
}

#[test]
fn from_level_13_a_further_exam_takes_the_name_from_the_last_exam_and_not_from_the_roster() {
    for (level, expected) in [(12, "Candidate 1"), (13, "Asha")] {
        let mut world = world();
        world.apply(Command::FinishUpgrade { level });
        world.apply(register("one", &[(1, in_district(PUNE))]));
        world.apply(register("two", &[(1, Patch::default())]));
        let entrant = world.state.entrant(Some(ExamId::of("two")), CandidateId(1));
        assert_eq!(entrant.unwrap().name, expected);
    }
}

#[test]
fn an_exams_new_code_replaces_that_of_the_roster_also_after_a_removal_there() {
    let (mut world, code_hash) = (world(), Hash([1; 32]));
    world.apply(Command::RemoveCandidate {
        candidate: CandidateId(2),
        reason: "x".into(),
    });
    for id in [1, 2].map(CandidateId) {
        let entry = |code_hash| {
            vec![Entry {
                id,
                code_hash,
                patch: in_district(PUNE),
            }]
        };
        world.apply(exam(ExamCommand::Register(
            ExamId::of("one"),
            entry(Some(code_hash)),
        )));
        world.apply(exam(ExamCommand::Remove(ExamId::of("one"), id, "x".into())));
        world.apply(exam(ExamCommand::Register(ExamId::of("two"), entry(None))));
        assert_eq!(world.state.code_hash(id), Some(code_hash));
    }
}

#[test]
fn pages_are_settled_only_before_an_old_sitting_that_the_node_shares() {
    let mut world = world();
    world.apply(register("one", &[(881, in_district(PUNE))]));
    world.apply(plan("one", 0));
    world.apply(register("two", &[(882, in_district(PUNE))]));
    let (page, closed) = (DocumentKey::Entrants(ExamId::of("one"), 0), 150 * MINUTE);
    let feed = world.state.feed(PUNE, Revision(0), 100);
    let held: BTreeMap<_, _> = feed
        .iter()
        .map(HeldDocument::of)
        .map(|one| (one.key, one))
        .collect();
    let settled = |held: &_, before| Vec::from_iter(world.state.settled_pages(PUNE, held, Instant(before)));
    assert_eq!(settled(&held, closed + 1), [page]);
    assert_eq!(settled(&held, closed), []);
    let (mut other_history, mut older) = (held.clone(), held);
    other_history
        .get_mut(&DocumentKey::Sitting(SittingId(2)))
        .unwrap()
        .hash = [0; 8];
    older.get_mut(&page).unwrap().revision = Revision(1);
    assert_eq!(
        [settled(&other_history, closed + 1), settled(&older, closed + 1)],
        [[], []]
    );
}

#[test]
fn registrations_come_in_pages_and_a_change_sends_only_its_page() {
    let mut world = world();
    let full = protocol::exam::ENTRANTS_PAGE_MAX as u32;
    for ids in [1000..1000 + full, 5000..5002] {
        world.apply(register(
            "one",
            &Vec::from_iter(ids.map(|id| (id, in_district(PUNE)))),
        ));
    }
    let before = world.state.revision();
    let renamed = Patch {
        name: Some("Usha".into()),
        ..Patch::default()
    };
    world.apply(register("one", &[(5001, renamed), (1000, in_district(PUNE))]));
    let sent = world.state.feed(PUNE, before, 100);
    let keys = sent.iter().map(|entry| entry.document.key());
    assert!(keys.eq([DocumentKey::Entrants(ExamId::of("one"), 1)]));
}

#[test]
fn numbers_are_given_out_once_and_pass_over_those_in_use() {
    let mut world = world();
    world.apply(Command::Enrol {
        candidates: vec![candidate(100_003, PUNE)],
    });
    world.apply(Command::RemoveCandidate {
        candidate: CandidateId(100_003),
        reason: "twice".into(),
    });
    let firsts = [2, 1, 5].map(|count| world.apply(exam(ExamCommand::ReserveNumbers(count))));
    assert_eq!(
        firsts,
        [100_001, 100_004, 100_005].map(|id| Outcome::Numbers(CandidateId(id)))
    );
    let applying = |text: &str| Patch {
        application: Some(text.into()),
        ..in_district(PUNE)
    };
    world.apply(register("one", &[(100_001, applying("mh1"))]));
    assert!(
        world
            .refused(register("two", &[(100_002, applying("MH1"))]))
            .to_string()
            .contains("is that of candidate 100001")
    );
}

#[test]
fn extra_time_counts_when_sittings_are_planned_moved_or_given_more_of_it() {
    let mut world = world();
    let disabled = Patch {
        disability: Some(true),
        ..in_district(MUMBAI)
    };
    world.apply(register(
        "one",
        &[(881, disabled.clone()), (882, in_district(MUMBAI))],
    ));
    world.apply(register(
        "two",
        &[(881, in_district(PUNE)), (882, in_district(MUMBAI))],
    ));
    world.apply(plan("one", 630));
    // 10:30 to 13:00, and 13:30: 881 writes until 13:50.
    assert!(
        world
            .refused(plan("two", 810))
            .to_string()
            .contains("candidate 881 may write in sitting 2")
    );
    world.apply(plan("two", 840));
    world.refused(replan(3, 810));
    world.refused(register(
        "one",
        &[(
            882,
            Patch {
                extra_permille: Some(500),
                ..Patch::default()
            },
        )],
    ));
    let change = SittingChange {
        sitting: SittingId(3),
        districts: [PUNE].into(),
        change: Change::Move(Instant(810 * MINUTE)),
        reason: String::new(),
    };
    assert!(world.state.plan_change(&change, &[].into(), Instant(0)).is_err());
}

#[test]
fn a_seat_has_one_person_at_a_time_in_all_exams() {
    let mut world = world();
    world.apply(register("one", &[(881, on_seat("A1")), (882, on_seat("A2"))]));
    world.refused(register("one", &[(883, on_seat("a1"))]));
    world.refused(register("one", &[(883, on_seat("A3")), (884, on_seat("A3"))]));
    world.apply(register("one", &[(881, on_seat("A2")), (882, on_seat("A1"))]));
    world.apply(register("two", &[(883, on_seat("A1"))]));
    world.apply(plan("one", 630));
    assert!(
        world
            .refused(plan("two", 700))
            .to_string()
            .contains("would both have School, Lab, seat A1")
    );
    world.apply(plan("two", 810));
    world.refused(register(
        "one",
        &[(
            882,
            Patch {
                disability: Some(true),
                ..Patch::default()
            },
        )],
    ));
    world.refused(replan(2, 700));
    world.apply(exam(ExamCommand::Remove(
        ExamId::of("two"),
        CandidateId(883),
        "withdrew".into(),
    )));
    world.apply(replan(2, 700));
    world.apply(exam(ExamCommand::Restore(ExamId::of("two"), CandidateId(883))));
    assert_eq!(
        (who(&world, 3), world.state.seated_count(ExamId::of("two"))),
        (vec![883], 0)
    );
}

#[test]
fn a_second_sitting_takes_nobody_from_their_seat_and_a_cancelled_one_hands_over() {
    let mut world = world();
    world.apply(register(
        "one",
        &[(881, on_seat("1")), (882, in_district(MUMBAI))],
    ));
    world.apply(plan("one", 630));
    assert_eq!(who(&world, 2), [881, 882]);
    world.apply(plan("one", 870));
    assert_eq!([who(&world, 2), who(&world, 3)], [vec![881], vec![]]);
    assert!(
        world
            .refused(register("one", &[(882, on_seat("1"))]))
            .to_string()
            .contains("give the sitting")
    );
    let change = SittingChange {
        sitting: SittingId(2),
        districts: [MUMBAI].into(),
        change: Change::Cancel,
        reason: "flood".into(),
    };
    world.apply(decide(Act::ChangeSitting(change)));
    assert_eq!(who(&world, 3), [882]);
    let resit = NewResit {
        original: SittingId(2),
        title: "Resit".into(),
        paper: paper_of("one"),
        opens: Instant(2000 * MINUTE),
        closes: Instant(2200 * MINUTE),
        candidates: [CandidateId(881)].into(),
        reason: "flood".into(),
    };
    world.apply(decide(Act::Resit(resit)));
    assert_eq!([who(&world, 3), who(&world, 4)], [[882], [881]]);
}

#[test]
fn a_sitting_is_planned_anew_until_its_paper_is_scheduled_and_cards_show_it() {
    let mut world = world();
    let (one, id) = (ExamId::of("one"), CandidateId(881));
    world.apply(register("one", &[(881, on_seat("1"))]));
    world.apply(plan("one", 150));
    let state = &world.state;
    let made = state.card_fingerprint(
        &state.timetable(),
        (one, id),
        &state.registered(one, id).unwrap().registration,
        Hash::ZERO,
    );
    world.apply(exam(ExamCommand::NoteCards(one, vec![(id, made)])));
    let is_right = |world: &World| world.state.is_card_right(&world.state.timetable(), one, id);
    assert_eq!(is_right(&world), Some(true));
    let before = world.state.revision();
    world.apply(replan(2, 870));
    assert_eq!(
        (who(&world, 2), world.state.seated_count(one), is_right(&world)),
        (vec![881], 1, Some(false))
    );
    let sent = world
        .state
        .feed(MUMBAI, before, 100)
        .into_iter()
        .map(|entry| entry.document);
    assert!(
        sent.into_iter()
            .any(|one| matches!(one, Document::Sitting(sitting) if sitting.opens == Instant(870 * MINUTE)))
    );
    world.apply(decide(Act::Schedule {
        paper: paper_of("one"),
        at: Instant(860 * MINUTE),
    }));
    assert!(world.refused(replan(2, 900)).to_string().contains("is scheduled"));
}

#[test]
fn a_known_venue_decides_spelling_and_seats_and_keeps_those_that_are_given() {
    let mut world = world();
    let put = |seats| {
        let halls = vec![VenueHall {
            name: "LAB".into(),
            seats,
            accessible: false,
        }];
        let venue = Venue {
            district: MUMBAI,
            name: "SCHOOL".into(),
            address: String::new(),
            halls,
        };
        Command::Subject(SubjectCommand::Venues(VenueCommand::Put(vec![venue])))
    };
    world.apply(put(20));
    world.apply(register("one", &[(881, on_seat("015"))]));
    let seat = &world
        .state
        .registered(ExamId::of("one"), CandidateId(881))
        .unwrap()
        .registration
        .seat;
    assert_eq!(crate::subjects::exam::seat_in_words(seat), "SCHOOL, LAB, seat 15");
    world.refused(register("one", &[(882, on_seat("21"))]));
    world.refused(put(14));
    world.apply(put(15));
}

#[test]
fn before_the_upgrade_is_finished_an_exams_batch_is_refused_as_it_always_was() {
    let rejection = World::ready().refused(plan("one", 630));
    assert_eq!(
        rejection,
        Rejection::ControlCharacter {
            what: "the batch".into()
        }
    );
}

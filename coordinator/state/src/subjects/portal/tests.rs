//! Each rule about portals and objections.

mod revisions;

use std::ops::Bound::{Excluded, Unbounded};

use exams::{
    Patch, Stage,
    portal::{Ground, KeyRemedy, Question, TEXT_CHARS_MAX},
};

use super::{PortalCommand as C, *};
use crate::{
    Act, Command, SubjectCommand,
    subjects::{
        exam::{Entry, ExamCommand, ExamSettings},
        results::{Draft, Publication, ResultCommand},
    },
    tests::{PAPER, World},
};

const ASHA: CandidateId = CandidateId(1);
const BALU: CandidateId = CandidateId(2);
/// A world's clock counts its commands, so it never gets here.
const LATER: i64 = 1_000_000;

fn tet() -> ExamId {
    ExamId::of("tet")
}

fn command(command: C) -> Command {
    Command::Subject(SubjectCommand::Portal(command))
}

fn register(exam: &str, code: u8) -> Command {
    let patch = Patch {
        name: Some("Candidate 1".into()),
        ..Patch::default()
    };
    let entry = Entry {
        id: ASHA,
        code_hash: Some(Hash([code; 32])),
        patch,
    };
    Command::Subject(SubjectCommand::Exam(ExamCommand::Register(
        ExamId::of(exam),
        vec![entry],
    )))
}

/// Asha is on the roster and in the exams `tet` and `next`. Only `tet` has publications: 1 and 2.
fn world() -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    for name in ["tet", "next"] {
        let settings = ExamSettings {
            title: name.into(),
            board: "Board".into(),
            report_before_minutes: 60,
        };
        world.apply(Command::Subject(SubjectCommand::Exam(ExamCommand::Create(
            name.into(),
            settings,
        ))));
        world.apply(register(name, 0));
    }
    for (number, stage) in [(1, Stage::Provisional), (2, Stage::Interim)] {
        let draft = ResultCommand::Draft {
            exam: tet(),
            after: Draft::default(),
            part: b"f".as_slice().into(),
        };
        world.apply(Command::Subject(SubjectCommand::Results(draft)));
        let new = Publication {
            number,
            stage,
            root: Hash::ZERO,
            draft: Draft::default().with(b"f"),
            summary: String::new(),
        };
        let act = Act::Subject(SubjectCommand::Results(ResultCommand::Publish(tet(), new)));
        world.apply(Command::Decide { act, officer: None });
    }
    world
}

#[track_caller]
fn assert_refused(world: &mut World, refused: Command, words: &str) {
    let why = world.refused(refused).to_string();
    assert!(why.contains(words), "{why}");
}

fn portal(url: &str, takes_objections: bool) -> Command {
    command(C::SetPortal(Portal {
        url: url.into(),
        ca_certificate: String::new(),
        is_offline: false,
        takes_objections,
    }))
}

fn notice(language: &str, text: &str) -> Command {
    command(C::PostNotice([(language.into(), text.into())].into()))
}

fn schedule(number: u32, live_at: i64, until: Option<i64>) -> Command {
    let timing = Timing {
        live_at: Instant(live_at),
        objections_until: until.map(Instant),
    };
    command(C::Schedule(tet(), number, timing))
}

/// Item 0 is the result.
fn objection(publication: u32, item: u16, at: i64) -> Objection {
    Objection {
        publication,
        question: (item > 0).then(|| Question {
            paper: "1v1".into(),
            item: ItemNo(item),
        }),
        medium: "mr".into(),
        ground: Ground::Other,
        proposed: None,
        text: "PRIVATE".into(),
        evidence: None,
        at: Instant(at),
        is_withdrawn: false,
    }
}

fn collect(all: &[(CandidateId, Objection)]) -> Command {
    command(C::Collect(tet(), all.into()))
}

fn answer_question(number: u32, text: &str, remedy: Option<KeyRemedy>) -> Command {
    let answer = QuestionAnswer {
        text: text.into(),
        remedy,
        mediums: Vec::new(),
    };
    command(C::AnswerQuestion(tet(), number, (PAPER, ItemNo(3)), answer))
}

fn answer_result(number: u32, id: CandidateId) -> Command {
    command(C::AnswerResult(
        tet(),
        number,
        id,
        ResultAnswer {
            text: "PRIVATE".into(),
            is_accepted: true,
        },
    ))
}

#[test]
fn at_most_one_portal_takes_objections_and_an_address_is_listed_once() {
    let mut world = world();
    let mut after = |command| {
        world.apply(command);
        let portals = world.state.portal_board().portals.into_iter();
        portals
            .map(|one| one.url + if one.takes_objections { "!" } else { "" })
            .collect::<Vec<_>>()
    };
    assert_eq!(after(portal("a", true)), ["a!"]);
    assert_eq!(after(portal("b", false)), ["a!", "b"]);
    assert_eq!(after(portal("b", true)), ["a", "b!"]);
    assert_eq!(after(command(C::RemovePortal("b".into()))), ["a"]);
    assert_refused(&mut world, command(C::RemovePortal("b".into())), "no portal b");
    assert_refused(&mut world, portal(" ", false), "empty");
    for number in 1..16 {
        world.apply(portal(&number.to_string(), false));
    }
    assert_refused(&mut world, portal("one more", false), "portals");
    world.apply(portal("a", true));
}

#[test]
fn notices_are_bounded_plain_text_and_each_has_its_own_id() {
    let mut world = world();
    for (refused, words) in [
        (command(C::PostNotice([].into())), "empty"),
        (notice("mr", " \n"), "empty"),
        (notice("marathi", "text"), "language"),
        (notice("mr", "\u{1b}[2J"), "control character"),
        (notice("mr", &"क".repeat(TEXT_CHARS_MAX + 1)), "shorten"),
        (command(C::RemoveNotice(Instant(5))), "no notice"),
    ] {
        assert_refused(&mut world, refused, words);
    }
    for _ in 0..20 {
        world.apply(notice("mr", &"क\n".repeat(TEXT_CHARS_MAX / 2)));
    }
    assert_refused(&mut world, notice("mr", "text"), "remove an old one");
    let ids = |world: &World| {
        world
            .state
            .portal_board()
            .notices
            .iter()
            .map(|one| one.at)
            .collect::<Vec<_>>()
    };
    let before = ids(&world);
    assert!(before.is_sorted_by(|newer, older| newer > older));
    world.apply(command(C::RemoveNotice(before[0])));
    assert_eq!(ids(&world), before[1..]);
}

#[test]
fn a_publication_can_be_moved_until_it_is_live_and_then_only_take_objections_for_longer() {
    let mut world = world();
    for number in [0, 3] {
        assert_refused(&mut world, schedule(number, 0, None), "has no publication");
    }
    assert_refused(&mut world, schedule(1, LATER, Some(LATER)), "must be after");
    world.apply(schedule(1, LATER, Some(LATER + 9)));
    world.apply(schedule(1, LATER + 1, None));
    world.apply(schedule(1, 5, None));
    for live_at in [4, LATER] {
        assert_refused(&mut world, schedule(1, live_at, None), "cannot be taken down");
    }
    world.apply(schedule(1, 5, Some(LATER)));
    for until in [None, Some(LATER - 1)] {
        assert_refused(&mut world, schedule(1, 5, until), "only move to a later one");
    }
    world.apply(schedule(1, 5, Some(LATER + 1)));
    let timing = Timing {
        live_at: Instant(5),
        objections_until: Some(Instant(LATER + 1)),
    };
    assert_eq!(world.state.timings(tet()).collect::<Vec<_>>(), [(1, timing)]);
    assert_eq!(world.state.timings(ExamId::of("next")).count(), 0);
}

#[test]
fn the_newest_version_of_an_objection_counts_once_in_whatever_order_it_is_collected() {
    let withdrawn = Objection {
        is_withdrawn: true,
        ..objection(1, 3, 30)
    };
    let versions = [objection(1, 3, 10), objection(1, 3, 20), withdrawn.clone()];
    for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0]] {
        let (mut apart, mut together) = (world(), world());
        let all = order.map(|place| (ASHA, versions[place].clone()));
        for one in all.chunks(1) {
            apart.apply(collect(one));
        }
        together.apply(collect(&all));
        for world in [&mut apart, &mut together] {
            assert_eq!(
                world.state.objections((tet(), 1), Unbounded).collect::<Vec<_>>(),
                [(ASHA, &withdrawn)]
            );
            let before = world.state.subjects.portal.clone();
            world.apply(collect(&all));
            assert_eq!(world.state.subjects.portal, before);
        }
    }
}

#[test]
fn objections_are_read_by_publication_from_any_place_also_after_a_restart() {
    let mut world = world();
    // The centre takes what a portal has acknowledged, also if a restore has lost publication 3.
    let places = [
        (BALU, 1, 1),
        (ASHA, 2, 0),
        (ASHA, 1, 7),
        (ASHA, 1, 3),
        (ASHA, 3, 0),
    ];
    world.apply(collect(
        &places.map(|(id, number, item)| (id, objection(number, item, 1))),
    ));
    let state = State::restore(world.disk.clone()).unwrap();
    let read = |round, from| {
        state
            .objections(round, from)
            .map(|(id, one)| (id, one.place().1.0))
            .collect::<Vec<_>>()
    };
    assert_eq!(read((tet(), 1), Unbounded), [(ASHA, 3), (ASHA, 7), (BALU, 1)]);
    assert_eq!(read((tet(), 1), Excluded((ASHA, ItemNo(7)))), [(BALU, 1)]);
    assert_eq!(read((tet(), 2), Unbounded), [(ASHA, 0)]);
    assert_eq!(read((ExamId::of("next"), 1), Unbounded), []);
}

#[test]
fn a_collection_is_taken_whole_or_not_at_all() {
    let (mut world, good) = (world(), (ASHA, objection(1, 3, 1)));
    let bad = Objection {
        ground: Ground::Marks,
        ..objection(1, 4, 1)
    };
    assert_refused(&mut world, collect(&[good.clone(), (ASHA, bad)]), "does not fit");
    assert_refused(
        &mut world,
        collect(&vec![good.clone(); OBJECTIONS_PER_COMMAND_MAX + 1]),
        "at once",
    );
    world.refused(command(C::Collect(ExamId::of("none"), vec![good])));
}

#[test]
fn each_known_portal_has_a_cursor_for_each_exam() {
    let mut world = world();
    let note = |url: &str| command(C::NoteCursor(url.into(), tet(), "7".into()));
    assert_refused(&mut world, note("a"), "no portal");
    world.apply(portal("a", true));
    world.apply(note("a"));
    let cursors = [("a", "tet"), ("b", "tet"), ("a", "next")];
    assert_eq!(
        cursors.map(|(url, exam)| world.state.objections_cursor(url, ExamId::of(exam))),
        [Some("7"), None, None]
    );
}

#[test]
fn an_answer_needs_its_objection_replaces_the_last_and_leaves_no_text_in_the_audit_log() {
    let mut world = world();
    world.apply(collect(&[(ASHA, objection(1, 3, 1)), (BALU, objection(2, 0, 1))]));
    for early in [answer_question(1, "PRIVATE", None), answer_result(2, BALU)] {
        assert_refused(&mut world, early, "not scheduled");
    }
    world.apply(schedule(1, 0, Some(LATER)));
    world.apply(schedule(2, 0, Some(LATER)));
    for (refused, words) in [
        (answer_result(1, ASHA), "has not objected"),
        (answer_result(2, ASHA), "has not objected"),
        (answer_question(1, " ", None), "empty"),
        (
            answer_question(1, "text", Some(KeyRemedy::Key(String::new()))),
            "empty",
        ),
    ] {
        assert_refused(&mut world, refused, words);
    }
    world.apply(answer_result(2, BALU));
    world.apply(answer_question(
        1,
        "PRIVATE",
        Some(KeyRemedy::Key("PRIVATE".into())),
    ));
    world.apply(answer_question(1, "PRIVATE", None));
    let remedies = |number| {
        world
            .state
            .question_answers(tet(), number)
            .map(|(_, one)| one.answer.remedy.clone())
    };
    assert_eq!(
        (remedies(1).collect::<Vec<_>>(), remedies(2).count()),
        (vec![None], 0)
    );
    let answered = world
        .state
        .result_answers((tet(), 2), ASHA)
        .map(|(id, one)| (id, one.by.as_str()));
    assert_eq!(answered.collect::<Vec<_>>(), [(BALU, "test")]);
    let audit = format!("{:?}", world.state.audit_from(1).collect::<Vec<_>>());
    assert!(
        audit.contains("answer objection") && !audit.contains("PRIVATE"),
        "{audit}"
    );
}

#[test]
fn a_closing_time_in_nanoseconds_can_be_moved_back_once_from_level_ten() {
    let mut world = world();
    world.apply(schedule(1, 0, Some(1_800_000_000_000_000_000)));
    assert_refused(&mut world, schedule(1, 0, Some(LATER)), "only move to a later");
    world.apply(Command::FinishUpgrade { level: 10 });
    assert_refused(&mut world, schedule(1, 0, Some(1)), "only move to a later");
    world.apply(schedule(1, 0, Some(LATER)));
    assert_refused(
        &mut world,
        schedule(1, 0, Some(LATER - 1)),
        "only move to a later",
    );
}

#[test]
fn a_disputed_answer_waits_for_the_upgrade_which_the_portals_learn_by_a_new_revision() {
    let disputed = Objection {
        ground: Ground::NotMyAnswer,
        ..objection(1, 3, 5)
    };
    assert_eq!(
        collect(&[(ASHA, objection(1, 2, 5)), (ASHA, disputed)]).at_level(9),
        None
    );

    let mut world = world();
    let before = world.state.board_revision();
    assert!(!world.state.takes_sheet_objections() && before == world.state.portal_board().revision);
    world.apply(Command::FinishUpgrade { level: 10 });
    assert!(world.state.takes_sheet_objections() && world.state.board_revision() > before);
}

#[test]
fn only_a_portal_from_before_the_upgrade_is_served_without_approval() {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 12 });
    for name in ["Asha", "Bala"] {
        world.apply(crate::tests::one_pc::invite(name));
    }
    let approval = Act::Subject(SubjectCommand::Portal(C::ApproveLinks(["new".into()].into())));
    let approve = |officer: &str| Command::Decide {
        act: approval.clone(),
        officer: Some(officer.into()),
    };
    for (step, served) in [
        (portal("old", true), &["old"][..]),
        (Command::FinishUpgrade { level: 13 }, &["old"]),
        (portal("new", false), &["old"]),
        (command(C::RemovePortal("old".into())), &[]),
        (portal("old", false), &[]),
        (approve("Asha"), &[]),
        (approve("Bala"), &["new"]),
    ] {
        world.apply(step);
        let portals = world.state.served_online_portals();
        assert_eq!(Vec::from_iter(portals.iter().map(|one| one.url.as_str())), served);
    }
}

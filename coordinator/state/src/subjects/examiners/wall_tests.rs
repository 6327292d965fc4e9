//! What the wall lets through, tried with the commands themselves.

mod people;
mod unsupervised;

use exams::Patch;
use protocol::{
    exam::{ExamId, batch_of},
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef, SittingId},
    time::Instant,
};

use super::{
    ExaminerCommand, ExaminerId, NewTest, Side, TestOptions,
    golden::{ESHA, FARID, blueprint, new_test, with_examiners},
};
use crate::{
    Act, Command, NewSitting, Outcome, Rejection, Stamped, State, SubjectCommand,
    banks::BankCommand,
    class_lists::{ClassListCommand, ListRow},
    exam::{Entry, ExamCommand},
    slips::SlipCommand,
    test_banks::{BankFile, TestBankCommand},
    tests::{MUMBAI, PUNE, piece, publication, sitting},
};

const AS_ESHA: &str = "examiner Esha";
const AS_FARID: &str = "examiner Farid";
const AS_OFFICER: &str = "officer Asha";

/// An exam with one sitting, and a further paper and a number that are not used yet.
#[derive(Clone, Copy)]
struct Held {
    name: &'static str,
    sitting: SittingId,
    paper: PaperRef,
    spare: PaperRef,
    person: CandidateId,
}

impl Held {
    fn exam(self) -> ExamId {
        ExamId::of(self.name)
    }
}

fn issue(state: &mut State, by: &str, command: Command) -> Result<Outcome, Rejection> {
    let (at, by) = (Instant(1), by.to_owned());
    state.apply(&Stamped { at, by, command }).outcome
}

#[track_caller]
fn refused(state: &State, by: &str, command: Command, words: &str) {
    let mut tried = state.clone();
    let shown = format!("{command:?}");
    let why = issue(&mut tried, by, command).expect_err(&shown).to_string();
    assert!(why.contains(words), "{shown}: {why}");
    assert!(tried.rows().eq(state.rows()), "{shown} changed a row");
}

fn own(command: ExaminerCommand) -> Command {
    Command::Subject(SubjectCommand::Examiners(command))
}

fn of_exam(command: ExamCommand) -> Command {
    Command::Subject(SubjectCommand::Exam(command))
}

fn decide(act: Act) -> Command {
    Command::Decide { act, officer: None }
}

fn plan(exam: &str, paper: PaperRef, district: DistrictId) -> Command {
    Command::CreateSitting(NewSitting {
        paper,
        batch: batch_of(exam),
        opens: Instant(10_000_000),
        closes: Instant(10_010_000),
        ..sitting(vec![district])
    })
}

fn register(exam: ExamId, id: CandidateId) -> Command {
    let entry = Entry {
        id,
        code_hash: Some(Hash::ZERO),
        patch: Patch {
            name: Some("N".into()),
            preferences: Some(vec![MUMBAI]),
            ..Patch::default()
        },
    };
    of_exam(ExamCommand::Register(exam, vec![entry]))
}

fn seal(state: &mut State, by: &str, owner: Option<ExaminerId>, bytes: &'static [u8]) -> PaperRef {
    let paper = state.next_paper(None).unwrap();
    let side = owner.map(|owner| {
        own(ExaminerCommand::OwnBlob(
            Hash::blake3(bytes),
            Side::Examiner(owner),
        ))
    });
    let sealing = [piece(bytes, 0, bytes), publication(paper, None, bytes)];
    for command in side.into_iter().chain(sealing) {
        issue(state, by, command).unwrap();
    }
    paper
}

fn hold(state: &mut State, by: &str, owner: Option<ExaminerId>, name: &'static str) -> Held {
    let (exam, new) = (ExamId::of(name), new_test(name, owner.unwrap_or(ESHA)));
    let [create, reserve] = match owner {
        Some(_) => [
            ExaminerCommand::Create(new),
            ExaminerCommand::ReserveNumbers(exam, 1),
        ]
        .map(own),
        None => [
            ExamCommand::Create(new.name, new.settings),
            ExamCommand::ReserveNumbers(1),
        ]
        .map(of_exam),
    };
    issue(state, by, create).unwrap();
    let Ok(Outcome::Numbers(person)) = issue(state, by, reserve) else {
        panic!("no number was reserved");
    };
    let paper = seal(state, by, owner, name.as_bytes());
    let spare = seal(state, by, owner, &name.as_bytes()[1..]);
    issue(state, by, plan(name, paper, MUMBAI)).unwrap();
    let sitting = state.sittings_in(Some(exam)).next().unwrap().id;
    Held {
        name,
        sitting,
        paper,
        spare,
        person,
    }
}

/// Returns Esha's test, Farid's test and the board's exam.
fn three_sides() -> (State, [Held; 3]) {
    let mut state = with_examiners().state;
    let held = [
        hold(&mut state, AS_ESHA, Some(ESHA), "test-e"),
        hold(&mut state, AS_FARID, Some(FARID), "test-f"),
        hold(&mut state, AS_OFFICER, None, "tet"),
    ];
    (state, held)
}

/// Commands of Esha's, each of which names something of `named`. `mine` is her own test.
fn commands(mine: Held, named: Held) -> Vec<Command> {
    let act = |command| decide(Act::Subject(SubjectCommand::Examiners(command)));
    vec![
        register(named.exam(), mine.person),
        register(mine.exam(), named.person),
        plan(mine.name, named.spare, MUMBAI),
        plan(named.name, mine.spare, MUMBAI),
        own(ExaminerCommand::ReserveNumbers(named.exam(), 1)),
        own(ExaminerCommand::Draw(
            ESHA,
            [named.spare].into(),
            blueprint().into(),
        )),
        Command::Subject(SubjectCommand::Slips(SlipCommand::Hide(named.exam(), true))),
        act(ExaminerCommand::SetOptions(named.exam(), TestOptions::default())),
        act(ExaminerCommand::SetColleagues(named.exam(), [FARID].into())),
        decide(Act::Release(named.paper)),
        decide(Act::Withdraw {
            paper: named.spare,
            reason: "x".into(),
        }),
    ]
}

#[test]
fn an_examiner_alone_does_in_her_test_what_she_cannot_do_in_another_or_in_an_exam() {
    let (state, [mine, others @ ..]) = three_sides();
    for command in commands(mine, mine) {
        let shown = format!("{command:?}");
        issue(&mut state.clone(), AS_ESHA, command).expect(&shown);
    }
    for command in others.into_iter().flat_map(|other| commands(mine, other)) {
        refused(&state, AS_ESHA, command, "not yours");
    }
}

#[test]
fn an_examiner_issues_no_command_that_is_not_on_the_list() {
    let (state, [mine, ..]) = three_sides();
    let give = SubjectCommand::Examiners(ExaminerCommand::Give(mine.exam(), FARID));
    for command in [
        Command::AddDistrict { name: "Beed".into() },
        of_exam(ExamCommand::Create("other".into(), new_test("", ESHA).settings)),
        of_exam(ExamCommand::ReserveNumbers(1)),
        decide(Act::Subject(give)),
        decide(Act::Deal(mine.paper)),
        Command::Decide {
            act: Act::Release(mine.paper),
            officer: Some("Asha".into()),
        },
    ] {
        refused(&state, AS_ESHA, command, "an examiner cannot do this");
    }
    let create = |new| own(ExaminerCommand::Create(new));
    let elsewhere = NewTest {
        district: PUNE,
        ..new_test("test-p", ESHA)
    };
    refused(&state, AS_ESHA, create(elsewhere), "may hold no tests in Pune");
    refused(&state, AS_ESHA, create(new_test("tet-2", ESHA)), "begins with");
    refused(&state, AS_ESHA, create(new_test("test-x", FARID)), "not yours");
    refused(&state, AS_ESHA, plan(mine.name, mine.spare, PUNE), "Mumbai alone");
    let boards = ExaminerCommand::OwnBlob(Hash::blake3(b"tet"), Side::Examiner(ESHA));
    refused(&state, AS_ESHA, own(boards), "from its upload on");
}

#[test]
fn not_even_an_officer_mixes_a_test_with_an_exam_of_the_board() {
    let (state, [test, _, board]) = three_sides();
    let draw = BankCommand::Draw([test.spare].into(), blueprint().into());
    for command in [
        register(board.exam(), test.person),
        plan(board.name, test.spare, MUMBAI),
        Command::Decide {
            act: Act::Subject(SubjectCommand::Banks(draw)),
            officer: Some("Asha".into()),
        },
    ] {
        refused(&state, AS_OFFICER, command, "belongs to tests");
    }
    for command in [
        register(test.exam(), board.person),
        plan(test.name, board.spare, MUMBAI),
    ] {
        refused(&state, AS_OFFICER, command, "is the board's");
    }
    let by_marker = register(test.exam(), test.person);
    refused(&state, "user Meena", by_marker, "only its examiners and officers");
}

#[test]
fn an_officers_test_takes_nothing_of_the_board_once_an_examiner_runs_it_too() {
    let (mut state, [held, _, board]) = three_sides();
    let mut test = state.test(held.exam()).unwrap().clone();
    (test.owner, test.colleagues) = (ExaminerId::OFFICER, [ESHA].into());
    let tests = &mut state.subjects.examiners.tests;
    tests.put(&mut crate::model::effects::Changes::default(), held.exam(), test);
    for command in [
        register(held.exam(), board.person),
        plan(held.name, board.spare, MUMBAI),
    ] {
        refused(&state, AS_OFFICER, command, "is the board's");
    }
}

#[test]
fn a_test_that_two_officers_give_away_takes_its_paper_and_people_along() {
    let (mut state, [test, ..]) = three_sides();
    let has = |state: &State, who| {
        [
            state.runs_sitting(who, test.sitting),
            state.has_paper(who, test.paper),
            state.has_person(who, test.person),
        ]
    };
    assert_eq!([has(&state, ESHA), has(&state, FARID)], [[true; 3], [false; 3]]);
    give(&mut state, test, FARID);
    assert_eq!([has(&state, ESHA), has(&state, FARID)], [[false; 3], [true; 3]]);
}

fn give(state: &mut State, test: Held, to: ExaminerId) {
    for officer in ["Asha", "Balu"] {
        let act = Act::Subject(SubjectCommand::Examiners(ExaminerCommand::Give(test.exam(), to)));
        let officer = Some(officer.into());
        issue(state, AS_OFFICER, Command::Decide { act, officer }).unwrap();
    }
}

#[test]
fn an_examiner_keeps_only_her_own_papers_and_only_in_her_own_bank() {
    let mut state = with_examiners().state;
    let hers = seal(&mut state, AS_ESHA, Some(ESHA), b"hers");
    let his = seal(&mut state, AS_FARID, Some(FARID), b"his");
    let boards = seal(&mut state, AS_OFFICER, None, b"the board's");
    let file = |paper| {
        Box::new(BankFile {
            title: "Bank".into(),
            papers: [paper].into(),
            ..BankFile::default()
        })
    };
    let keep = |owner, paper, replaces| {
        Command::Subject(SubjectCommand::TestBanks(TestBankCommand::Keep(
            owner,
            file(paper),
            replaces,
        )))
    };
    issue(&mut state, AS_ESHA, keep(ESHA, hers, None)).unwrap();
    assert!(state.is_in_bank(hers) && !state.is_shared(hers));
    for (owner, paper) in [(ESHA, his), (FARID, hers), (FARID, boards)] {
        refused(&state, AS_FARID, keep(owner, paper, None), "not yours");
    }
    refused(&state, AS_FARID, keep(FARID, his, Some(1)), "there is no bank 1");
    refused(&state, AS_ESHA, keep(ESHA, hers, None), "part of a bank already");
    refused(&state, AS_OFFICER, keep(ESHA, boards, None), "is the board's");
    refused(
        &state,
        AS_OFFICER,
        keep(ExaminerId::OFFICER, boards, None),
        "needs an examiner",
    );
    for paper in [boards, his] {
        let share = SubjectCommand::TestBanks(TestBankCommand::Share(file(paper), None));
        refused(
            &state,
            AS_OFFICER,
            decide(Act::Subject(share)),
            "not uploaded for this bank",
        );
    }
}

#[test]
fn the_upgrade_has_each_shown_test_checked_once_for_late_answers() {
    let (mut state, [shown, ..]) = three_sides();
    state.show_test(
        shown.exam(),
        None,
        Instant(1),
        &mut crate::model::effects::Changes::default(),
    );
    let upgrade = || Command::FinishUpgrade { level: 13 };
    issue(&mut state, "ops", upgrade()).unwrap();
    assert_eq!(Vec::from_iter(state.tests_with_held_marks()), [shown.exam()]);
    let nobody = crate::held_marks::HeldMarksCommand::Hold(shown.exam(), crate::held_marks::Held::default());
    issue(
        &mut state,
        "coordinator",
        Command::Subject(SubjectCommand::HeldMarks(nobody)),
    )
    .unwrap();
    issue(&mut state, "ops", upgrade()).unwrap();
    assert_eq!(state.tests_with_held_marks().count(), 0);
}

#[test]
fn a_tests_receipts_name_a_portal_only_once_officers_have_approved_it() {
    use crate::portal::{Portal, PortalCommand};
    let ((mut state, [test, ..]), url) = (three_sides(), "https://results.example.org");
    issue(&mut state, "ops", Command::FinishUpgrade { level: 13 }).unwrap();
    let invite = PortalCommand::SetPortal(Portal {
        url: url.into(),
        ca_certificate: String::new(),
        is_offline: false,
        takes_objections: true,
    });
    issue(
        &mut state,
        "ops",
        Command::Subject(SubjectCommand::Portal(invite)),
    )
    .unwrap();
    let named = |state: &mut State| {
        state.send_test(
            test.exam(),
            Instant(1),
            &mut crate::model::effects::Changes::default(),
        );
        state.test_notice(test.exam()).unwrap().marks_url
    };
    for officer in ["Asha", "Balu"] {
        assert_eq!(named(&mut state), None);
        let act = Act::Subject(SubjectCommand::Portal(PortalCommand::ApproveLinks(
            [url.into()].into(),
        )));
        let officer = Some(officer.into());
        issue(&mut state, AS_OFFICER, Command::Decide { act, officer }).unwrap();
    }
    assert_eq!(named(&mut state).as_deref(), Some(url));
}

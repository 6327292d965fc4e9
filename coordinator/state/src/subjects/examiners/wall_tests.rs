//! What the wall lets through, tried with the commands themselves.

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

/// Registers somebody without a district, so that they can be in tests that have the same time.
fn enrol(test: Held, id: CandidateId, code_hash: Option<Hash>) -> Command {
    let patch = Patch {
        name: Some("N".into()),
        ..Patch::default()
    };
    of_exam(ExamCommand::Register(
        test.exam(),
        vec![Entry { id, code_hash, patch }],
    ))
}

#[test]
fn a_copy_that_an_older_version_stored_gives_no_power_over_its_numbers() {
    let (mut state, [hers, his, _]) = three_sides();
    let later = hold(&mut state, AS_FARID, Some(FARID), "test-later");
    let colleagues = |all: &[ExaminerId]| {
        let command = ExaminerCommand::SetColleagues(hers.exam(), all.iter().copied().collect());
        decide(Act::Subject(SubjectCommand::Examiners(command)))
    };
    let id = hers.person;
    let note = |test: Held, id| {
        let row = ListRow {
            id: "S1".into(),
            columns: Vec::new(),
        };
        let note = ClassListCommand::Note(test.exam(), vec![(id, row)]);
        Command::Subject(SubjectCommand::ClassLists(note))
    };
    let renew = || Command::Subject(SubjectCommand::Slips(SlipCommand::Renew(id)));
    for (by, command) in [
        (AS_ESHA, enrol(hers, id, Some(Hash::ZERO))),
        (AS_ESHA, colleagues(&[FARID])),
        (AS_FARID, note(his, id)),
        (AS_FARID, enrol(his, id, None)),
        (AS_ESHA, colleagues(&[])),
        (AS_FARID, renew()),
    ] {
        issue(&mut state, by, command).unwrap();
    }
    assert_eq!(state.person_with_id(FARID, "S1"), Some(id));

    issue(&mut state, "ops", Command::FinishUpgrade { level: 13 }).unwrap();
    for command in [
        renew(),
        enrol(his, id, Some(Hash([1; 32]))),
        enrol(later, id, None),
    ] {
        refused(&state, AS_FARID, command, "from another examiner");
    }
    refused(
        &state,
        AS_OFFICER,
        enrol(later, id, None),
        "from another examiner",
    );
    assert_eq!(state.own_slips(his.exam()).count(), 0);
    assert_eq!(state.person_with_id(FARID, "S1"), None);
    for (by, command) in [
        (AS_FARID, enrol(his, id, None)),
        (AS_FARID, note(later, later.person)),
        (AS_FARID, enrol(later, later.person, Some(Hash::ZERO))),
        (AS_ESHA, renew()),
    ] {
        issue(&mut state, by, command).unwrap();
    }
    assert_eq!(state.person_with_id(FARID, "S1"), Some(later.person));
}

#[test]
fn people_go_with_a_given_test_unless_its_owner_still_has_an_open_one_with_them() {
    let (mut state, [first, ..]) = three_sides();
    issue(&mut state, "ops", Command::FinishUpgrade { level: 13 }).unwrap();
    let second = hold(&mut state, AS_ESHA, Some(ESHA), "test-second");
    let reserve = own(ExaminerCommand::ReserveNumbers(first.exam(), 3));
    let Ok(Outcome::Numbers(start)) = issue(&mut state, AS_ESHA, reserve) else {
        panic!("no number was reserved");
    };
    let people = [0, 1, 2].map(|place| CandidateId(start.0 + place));
    for (test, id) in people
        .map(|id| (first, id))
        .into_iter()
        .chain([(second, people[1])])
    {
        issue(&mut state, AS_ESHA, enrol(test, id, Some(Hash::ZERO))).unwrap();
    }
    let issuers = |state: &State| [ESHA, FARID].map(|who| people.map(|id| state.issues_slip(who, id)));
    give(&mut state, first, FARID);
    assert_eq!(issuers(&state), [[false, true, false], [true, false, true]]);
    assert!(state.has_exposed_slips(first.exam()) && state.has_exposed_slips(second.exam()));
    give(&mut state, second, FARID);
    assert_eq!(issuers(&state), [[false; 3], [true; 3]]);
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

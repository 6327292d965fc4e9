//! Whose a test's people are, after a copy and after the test was given away.

use super::*;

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
fn a_given_test_takes_along_its_people_and_their_other_open_tests() {
    let (mut state, [first, ..]) = three_sides();
    issue(&mut state, "ops", Command::FinishUpgrade { level: 13 }).unwrap();
    let second = hold(&mut state, AS_ESHA, Some(ESHA), "test-second");
    let third = hold(&mut state, AS_ESHA, Some(ESHA), "test-third");
    let unrelated = hold(&mut state, AS_ESHA, Some(ESHA), "test-unrelated");
    let reserve = own(ExaminerCommand::ReserveNumbers(first.exam(), 3));
    let Ok(Outcome::Numbers(start)) = issue(&mut state, AS_ESHA, reserve) else {
        panic!("no number was reserved");
    };
    let people = [0, 1, 2].map(|place| CandidateId(start.0 + place));
    let [one, two, three] = people;
    for (test, id) in [
        (first, one),
        (second, one),
        (second, two),
        (third, two),
        (third, three),
    ] {
        issue(&mut state, AS_ESHA, enrol(test, id, Some(Hash::ZERO))).unwrap();
    }
    let asked = crate::rules::Rules::describe(&ExaminerCommand::Give(third.exam(), FARID), &state);
    assert!(asked.contains("test test-second"), "{asked}");
    give(&mut state, third, FARID);
    let issuers = [ESHA, FARID].map(|who| people.map(|id| state.issues_slip(who, id)));
    assert_eq!(issuers, [[false; 3], [true; 3]]);
    for test in [first, second, third] {
        assert!(state.runs_test(FARID, test.exam()) && state.has_exposed_slips(test.exam()));
    }
    assert!(state.runs_test(ESHA, unrelated.exam()));
}

#[test]
fn a_colleague_changes_neither_a_code_nor_the_paper() {
    let (mut state, [hers, his, _]) = three_sides();
    issue(&mut state, "ops", Command::FinishUpgrade { level: 13 }).unwrap();
    let add = ExaminerCommand::SetColleagues(hers.exam(), [FARID].into());
    let add = decide(Act::Subject(SubjectCommand::Examiners(add)));
    issue(&mut state, AS_ESHA, add).unwrap();
    issue(&mut state, AS_ESHA, enrol(hers, hers.person, Some(Hash::ZERO))).unwrap();
    let new_code = enrol(hers, hers.person, Some(Hash([1; 32])));
    refused(&state, AS_FARID, new_code, "from another examiner");
    let change = decide(Act::ChangeSitting(crate::SittingChange {
        sitting: hers.sitting,
        districts: [DistrictId(1)].into(),
        change: crate::Change::Paper(his.paper),
        reason: "Guess".into(),
    }));
    for command in [own(ExaminerCommand::RenewSlips(hers.exam())), change] {
        refused(&state, AS_FARID, command, "only the test's owner");
    }
}

//! What the state allows in an unsupervised test.

use super::*;
use crate::{examiners::WINDOW_MS_MAX, locks::LockCommand};

const HOUR_MS: i64 = 3_600_000;

fn window(exam: &str, paper: PaperRef, window_ms: i64, duration_ms: i64) -> Command {
    Command::CreateSitting(NewSitting {
        paper,
        batch: batch_of(exam),
        opens: Instant(10),
        closes: Instant(10 + window_ms),
        duration_ms: duration_ms as u32,
        ..sitting(vec![MUMBAI])
    })
}

#[test]
fn an_unsupervised_test_is_open_for_fourteen_days_beside_its_peoples_other_tests() {
    let (mut state, [other, ..]) = three_sides();
    issue(&mut state, AS_OFFICER, Command::FinishUpgrade { level: 13 }).unwrap();
    let create = own(ExaminerCommand::CreateUnsupervised(new_test("test-u", ESHA)));
    refused(&state, AS_FARID, create.clone(), "not yours");
    issue(&mut state, AS_ESHA, create).unwrap();
    let (exam, paper) = (ExamId::of("test-u"), seal(&mut state, AS_ESHA, Some(ESHA), b"u"));
    assert!(state.test_notice(exam).unwrap().is_unsupervised);
    assert!(!state.test_notice(other.exam()).unwrap().is_unsupervised);

    for (command, words) in [
        (window("test-u", paper, WINDOW_MS_MAX + 1, HOUR_MS), "14 days"),
        (window("test-u", paper, WINDOW_MS_MAX, 6 * HOUR_MS + 1), "6 hours"),
        (
            window(other.name, other.spare, WINDOW_MS_MAX, HOUR_MS),
            "12 hours",
        ),
    ] {
        refused(&state, AS_ESHA, command, words);
    }
    for command in [
        register(other.exam(), other.person),
        register(exam, other.person),
        window("test-u", paper, WINDOW_MS_MAX, HOUR_MS),
    ] {
        issue(&mut state, AS_ESHA, command).unwrap();
    }
    let lock = Command::Subject(SubjectCommand::Locks(LockCommand::Require(exam, true)));
    refused(&state, AS_OFFICER, lock, "any device");
    assert!(state.sittings_in(Some(exam)).all(|one| !state.delays_upkeep(one)));
}

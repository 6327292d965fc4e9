//! A portal takes a file only with a higher revision, so each change to its content must raise that.

use exams::edition::{Edition, Exception, Heads, Scope};
use protocol::roster::Candidate;

use super::*;
use crate::{
    Stamped,
    subjects::closings::{ClosingCommand, Signature},
    tests::{MUMBAI, candidate},
};

/// Edition 1 is the closing. Each began at time 1.
fn edition(number: u32) -> [Command; 2] {
    let exception = Exception {
        scope: Scope::Logs(MUMBAI),
        reason: "cut off".into(),
    };
    let edition = Edition {
        number,
        at: Instant(1),
        by: "ops".into(),
        sittings: [].into(),
        exception: (number > 1).then_some(exception),
        heads: Heads::default(),
        audit_entries: 0,
        audit_hash: Hash::ZERO,
    };
    let signature = Signature {
        proof: String::new(),
        root: Hash::ZERO,
        mac: Hash::ZERO,
    };
    let sign = ClosingCommand::Sign {
        exam: tet(),
        number,
        writes: 0,
        signature,
        sat: [].into(),
    };
    [ClosingCommand::TakeBack(tet(), edition, String::new()), sign]
        .map(|one| Command::Subject(SubjectCommand::Closing(one)))
}

#[test]
fn a_change_raises_the_revision_of_its_own_file_alone_also_if_the_clock_goes_back() {
    let mut state = world().state;
    let by_roster = |code| Command::Enrol {
        candidates: vec![Candidate {
            code_hash: Hash([code; 32]),
            ..candidate(1, MUMBAI)
        }],
    };
    let ([begin, sign], [begin_second, sign_second]) = (edition(1), edition(2));
    let steps = [
        (portal("a", true), "board"),
        (notice("en", "text"), "board"),
        (command(C::RemovePortal("a".into())), "board"),
        (schedule(1, 0, None), "schedule, and the board's name"),
        (schedule(1, 0, Some(LATER)), "schedule"),
        (collect(&[(ASHA, objection(1, 0, 1))]), ""),
        (answer_question(1, "text", None), "schedule"),
        (answer_result(1, ASHA), "schedule"),
        (begin, ""),
        (sign, "codes"),
        (by_roster(1), "codes"),
        (by_roster(1), ""),
        (register("tet", 2), "codes"),
        (begin_second, ""),
        (register("next", 3), "codes"),
        (register("next", 3), ""),
        (sign_second, "codes"),
    ];
    let revisions = |state: &State| {
        [
            ("board", state.portal_board().revision),
            ("schedule", state.schedule_revision(tet()).unwrap_or_default()),
            ("codes", state.codes_revision(tet())),
            ("unpublished", state.codes_revision(ExamId::of("next"))),
        ]
    };
    for (step, (command, changed)) in (0..).zip(steps) {
        let before = revisions(&state);
        let stamped = Stamped {
            at: Instant(900 - step),
            by: "test".into(),
            command,
        };
        state.apply(&stamped).outcome.unwrap();
        for ((file, old), (_, new)) in before.into_iter().zip(revisions(&state)) {
            assert!(
                if changed.contains(file) {
                    new > old
                } else {
                    new == old
                },
                "{file} at step {step}"
            );
        }
    }
}

//! The golden commands and rows of this subject.

use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{ItemNo, KeyVersion},
    time::Instant,
};

use super::{
    CorrectedKey, RULINGS_LEVEL, Reach, Ruling,
    RulingCommand::{Finish, Queue, Rule, Write},
};
use crate::{
    Command, State, SubjectCommand::Rulings, examiners::ExaminerId, model::effects::Changes, tests::Golden,
};

/// Takes a state in which `g` is a test, and opens its key. Returns the command that raises the level.
pub(crate) fn prepare_golden(state: &mut State) -> Command {
    let (exam, changes) = (ExamId::of("g"), &mut Changes::default());
    state.close_golden_exam(exam);
    let owners = &mut state.subjects.rulings.former_owners;
    owners.put(changes, exam, [(ExaminerId(4), 9)].into());
    Command::FinishUpgrade { level: RULINGS_LEVEL }
}

pub(crate) fn golden() -> Golden {
    let (exam, paper) = (ExamId::of("g"), "4v1".parse().unwrap());
    let ruling = |before, after, reach| Ruling {
        owner: ExaminerId::OFFICER,
        paper,
        before: KeyVersion(before),
        after: KeyVersion(after),
        answers: [ItemNo(1)].into(),
        statuses: [].into(),
        reach,
    };
    let key = CorrectedKey {
        file: Hash::ZERO,
        wrapped: vec![7],
    };
    Golden {
        commands: vec![
            (
                "21 00 00 0401 01 02 0101 00 0000 01 00x32 0107",
                Rulings(Rule(ruling(1, 2, Reach::AllBut([].into())).into(), Some(key))),
                "level 13|correct answer key|version 2 of the key of paper 4v1: question 1, in all tests of the officer||asked by  Asha",
            ),
            (
                "21 00 00 0401 02 02 0101 00 01 01 fdd3a0a2e1de315a80 00",
                Rulings(Rule(ruling(2, 2, Reach::Only([exam].into())).into(), None)),
                "level 13|correct answer key|version 2 of the key of paper 4v1: question 1, in g||asked by  Asha",
            ),
            (
                "21 01 00 01 01 fdd3a0a2e1de315a80",
                Rulings(Queue(ExaminerId::OFFICER, 1, [exam].into())),
                "level 13",
            ),
            (
                "21 02 0401 02 0108",
                Rulings(Write(paper, KeyVersion(2), vec![8])),
                "level 13|apply corrections|version 3 of the key of paper 4v1||",
            ),
            (
                "21 03 fdd3a0a2e1de315a80 02",
                Rulings(Finish(exam, Instant(1))),
                "level 13",
            ),
        ],
        rows: &[
            "98 00x11 01, 01 00 0401 01 02 0101 00 0000",
            "99 00x8, 01 0102 01",
            "9a 805a31dee1a2a0d3, 01 cc",
            "9b 000000040001, 01 01",
            "9c 805a31dee1a2a0d3, 01 01 0409",
        ],
    }
}

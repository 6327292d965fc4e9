//! The golden commands and rows of this subject.

use bytes::Bytes;
use protocol::{
    hash::Hash,
    ids::{PaperId, PaperRef, PaperVersion},
};

use super::SharedBankCommand::{Share, Unshare};
use crate::{
    Command, State,
    SubjectCommand::{Examiners, SharedBanks},
    model::effects::Changes,
    subjects::examiners::{ExaminerCommand, ExaminerId, Side, TESTS_LEVEL},
    tests::{Golden, publication},
};

fn paper(number: u32) -> PaperRef {
    PaperRef {
        paper: PaperId(number),
        version: PaperVersion(1),
    }
}

/// Returns the commands that upload `20v1` and `21v1` for sharing, and `22v1` for a test. It also indexes a draw.
pub(crate) fn golden_papers(state: &mut State) -> Vec<Command> {
    let changes = &mut Changes::default();
    state
        .registry
        .count(changes, |counters| counters.paper = PaperId(19));
    state.index_owned_draw(ExaminerId(7), 3, changes);
    let mut commands = vec![Command::FinishUpgrade { level: TESTS_LEVEL }];
    for (number, side) in [
        (20, Side::Shared),
        (21, Side::Shared),
        (22, Side::Examiner(ExaminerId(7))),
    ] {
        let bytes = Bytes::from(format!("bank {number}"));
        let (hash, publish) = (Hash::blake3(&bytes), publication(paper(number), None, &bytes));
        let upload = Command::PutBlob {
            hash,
            offset: 0,
            total: bytes.len() as u32,
            bytes,
        };
        commands.extend([
            Command::Subject(Examiners(ExaminerCommand::OwnBlob(hash, side))),
            upload,
            publish,
        ]);
    }
    commands
}

pub(crate) fn golden() -> Golden {
    Golden {
        commands: vec![
            (
                "1c 00 0174 01 1401 00",
                SharedBanks(Share("t".into(), [paper(20)].into(), None)),
                "level 12|share bank|t, sealed as 20v1||asked by  Asha",
            ),
            (
                "1c 00 0175 01 1501 0101",
                SharedBanks(Share("u".into(), [paper(21)].into(), Some(1))),
                "level 12|share bank|u, sealed as 21v1, in place of bank 1||asked by  Asha",
            ),
            (
                "1c 01 01",
                SharedBanks(Unshare(1)),
                "level 12|stop sharing bank|u (bank 1)||asked by  Asha",
            ),
        ],
        rows: &[
            "d4 00000001, 01 0175 00 02 1401 1501",
            "d5 00x7 07 000000160001, 01",
            "db 00x7 07 00000003, 01",
        ],
    }
}

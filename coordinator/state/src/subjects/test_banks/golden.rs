//! The golden commands and rows of this subject.

use bytes::Bytes;
use protocol::{
    hash::Hash,
    ids::{ItemNo, KeyVersion, PaperId, PaperRef, PaperVersion},
};

use super::{
    BankFile,
    TestBankCommand::{Keep, Share, Unshare},
};
use crate::{
    AccessChange, Act, Command, Profile, State,
    SubjectCommand::{Examiners, TestBanks},
    model::effects::Changes,
    subjects::examiners::{ExaminerCommand, ExaminerId, Side, TESTS_LEVEL},
    tests::{Golden, publication},
};

/// Older golden commands add three accounts.
const ESHA: ExaminerId = ExaminerId(4);

fn paper(number: u32) -> PaperRef {
    PaperRef {
        paper: PaperId(number),
        version: PaperVersion(1),
    }
}

fn file(title: &str, number: u32) -> BankFile {
    BankFile {
        title: title.into(),
        papers: [paper(number)].into(),
        ..BankFile::default()
    }
}

/// Returns the commands that add an examiner, and that upload `20v1` and `21v1` for sharing, and `22v1` for a test. It also indexes a draw.
pub(crate) fn golden_papers(state: &mut State) -> Vec<Command> {
    let changes = &mut Changes::default();
    state
        .registry
        .count(changes, |counters| counters.paper = PaperId(19));
    state.index_owned_draw(ExaminerId(7), 3, changes);
    let reworded = [((paper(5), ItemNo(1)), (paper(4), ItemNo(2)))].into();
    state
        .subjects
        .test_banks
        .former_rewordings
        .put(changes, paper(5), reworded);
    let examiner = Profile {
        name: "Esha".into(),
        ..Profile::default()
    };
    let act = Act::Access(AccessChange::AddAccount(examiner));
    let mut commands = vec![Command::FinishUpgrade { level: TESTS_LEVEL }];
    commands.extend(["Asha", "Balu"].map(|name| Command::Decide {
        act: act.clone(),
        officer: Some(name.into()),
    }));
    for (number, side) in [(20, Side::Shared), (21, Side::Shared), (22, Side::Examiner(ESHA))] {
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
    let mut own = Box::new(file("v", 22));
    own.reworded = [((paper(22), ItemNo(2)), (paper(5), ItemNo(3)))].into();
    own.overruled = [((paper(6), ItemNo(4)), KeyVersion(2))].into();
    Golden {
        commands: vec![
            (
                "1c 00 0174 01 1401 00 00 00",
                TestBanks(Share(Box::new(file("t", 20)), None)),
                "level 12|share bank|t, sealed as 20v1||asked by  Asha",
            ),
            (
                "1c 00 0175 01 1501 00 00 0101",
                TestBanks(Share(Box::new(file("u", 21)), Some(1))),
                "level 12|share bank|u, sealed as 21v1, in place of bank 1||asked by  Asha",
            ),
            (
                "1c 01 01",
                TestBanks(Unshare(1)),
                "level 12|stop sharing bank|u (bank 1)||asked by  Asha",
            ),
            (
                "1c 02 04 0176 01 1601 01 160102 050103 01 060104 02 00",
                TestBanks(Keep(ESHA, own, None)),
                "level 12|keep bank|v, sealed as 22v1||",
            ),
        ],
        rows: &[
            "d4 00000001, 01 00 0175 00 00 00 02 1401 1501",
            "d4 00000002, 01 0104 0176 01 1601 01 160102 050103 01 060104 02 00",
            "d8 000000160001, 01 02",
            "d5 00x7 04 000000160001, 01",
            "9d 000000050001, 01 01 050101 040102",
            "db 00x7 07 00000003, 01",
        ],
    }
}

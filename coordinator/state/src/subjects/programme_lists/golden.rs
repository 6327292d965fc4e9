//! The golden commands and rows of this subject.

use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId},
};

use super::{ExtraTime, Group, ListCommand, ListImport, Member, StagedMember};
use crate::{SubjectCommand::ProgrammeLists, class_lists::ListRow, programmes::FLN, tests::Golden};

pub(crate) fn member(id: &str) -> Member {
    Member {
        name: "N".into(),
        row: ListRow {
            id: id.into(),
            columns: Vec::new(),
        },
        group: Group {
            district: DistrictId(1),
            trainer: None,
            batch: String::new(),
        },
        extra_time: ExtraTime::None,
        is_removed: false,
    }
}

pub(crate) fn golden() -> Golden {
    let import = |revision| ListImport {
        programme: FLN,
        revision,
        digest: Hash::blake3(b""),
        rows: 1,
    };
    let stage = |revision| {
        let row = StagedMember {
            member: member("P"),
            new_trainer: "T".into(),
        };
        ProgrammeLists(ListCommand::Stage(import(revision), 0, vec![row]))
    };
    let changed = Member {
        extra_time: ExtraTime::Minutes(9),
        ..member("P")
    };
    Golden {
        commands: vec![
            (
                "24 00 05 00 af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262 01 00 01 014e 0150 00 010000 00 00 0154",
                stage(0),
                "level 13",
            ),
            (
                "24 01 05 00 af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262 01",
                ProgrammeLists(ListCommand::Commit(import(0))),
                "level 13|import list of programme|programme fln: 1 changed, 1 listed||",
            ),
            (
                "24 02 05 fca1860100 014e 0150 00 010000 0109 00",
                ProgrammeLists(ListCommand::Change(FLN, CandidateId(100_001), Box::new(changed))),
                "level 13|change person of programme|candidate 100001 of programme fln||",
            ),
            (
                "24 00 05 02 af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262 01 00 01 014e 0150 00 010000 00 00 0154",
                stage(2),
                "level 13",
            ),
        ],
        rows: &[
            "ae 0000000000000005, 01 02 01",
            "b1 0000000000000005 000186a1, 01 014e 0150 00 010000 0109 00",
            "b2 000186a1, 01 01 05",
            "c1 0000000000000005, 01 05 02 af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262 01 01 c8",
            "c2 0000000000000005 00000000, 01 01 014e 0150 00 010000 00 00 0154",
        ],
    }
}

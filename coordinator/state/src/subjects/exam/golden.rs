//! The bytes, audit entries and rows of the exams' commands.

use exams::{Meaning, Patch, Topic, Venue};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, SittingId},
};

use super::{DrawnSeat, Entry, ExamCommand, ExamSettings};
use crate::{SubjectCommand::Exam, tests::Golden};

/// A sitting of the exam `g`, which the golden test plans before it applies these commands.
pub(crate) const GOLDEN_SITTING: SittingId = SittingId(1000);

#[expect(clippy::too_many_lines, reason = "a table with one entry for each command")]
pub(crate) fn golden() -> Golden {
    let settings = |title: &str| ExamSettings {
        title: title.into(),
        board: "b".into(),
        report_before_minutes: 60,
    };
    let (exam, id) = (ExamId::of("g"), CandidateId(77));
    let register = |name: &str| {
        let patch = Patch {
            application: Some("a1".into()),
            name: Some(name.into()),
            preferences: Some(vec![DistrictId(1)]),
            disability: Some(true),
            ..Patch::default()
        };
        Exam(ExamCommand::Register(
            exam,
            vec![Entry {
                id,
                code_hash: Some(Hash([2; 32])),
                patch,
            }],
        ))
    };
    let meaning = Meaning {
        topic: Topic::Exam,
        exam: "g".into(),
        value: "Both".into(),
        means: "yes".into(),
    };
    let seat = DrawnSeat {
        id,
        sitting: GOLDEN_SITTING,
        district: DistrictId(1),
        venue: Venue::key("c"),
        hall: 0,
        seat: 3,
    };
    Golden {
        commands: vec![
            (
                "02 00 0165017401623c",
                Exam(ExamCommand::Create("e".into(), settings("t"))),
                "level 9|create exam|exam e: t||",
            ),
            (
                "02 01 fdd3a0a2e1de315a80 017501623c",
                Exam(ExamCommand::Update(exam, settings("u"))),
                "level 9|change exam|exam g: u||exam g: title t u",
            ),
            (
                "02 02 05",
                Exam(ExamCommand::ReserveNumbers(5)),
                "level 9|reserve candidate numbers|5 numbers||",
            ),
            (
                "02 03 fdd3a0a2e1de315a80 014d01 02x32 0102613101014e000101010000000000000000000101000000",
                register("N"),
                "level 9|register candidates|exam g: candidate 77||",
            ),
            (
                "02 03 fdd3a0a2e1de315a80 014d01 02x32 0102613101014d000101010000000000000000000101000000",
                register("M"),
                "level 9|register candidates|exam g: candidate 77||candidate 77: name  changed",
            ),
            (
                "02 04 fdd3a0a2e1de315a80 4d0172",
                Exam(ExamCommand::Remove(exam, id, "r".into())),
                "level 9|remove registration|exam g: candidate 77|r|",
            ),
            (
                "02 05 fdd3a0a2e1de315a80 4d",
                Exam(ExamCommand::Restore(exam, id)),
                "level 9|restore registration|exam g: candidate 77||",
            ),
            (
                "02 06 0102016704426f746803796573",
                Exam(ExamCommand::SetMeanings(vec![meaning])),
                "level 9|set meanings of words|`Both` in g: `yes`||",
            ),
            (
                "02 07 fdd3a0a2e1de315a80 070a",
                Exam(ExamCommand::Draw {
                    exam,
                    seed: 7,
                    spare_percent: 10,
                }),
                "level 9|draw seats|exam g: seed 7, 10 % spare||",
            ),
            (
                "02 08 fdd3a0a2e1de315a80 014dfbe80301fd10befd9efca17aea0003",
                Exam(ExamCommand::Seat(exam, vec![seat])),
                "level 9|give drawn seats|exam g: candidate 77||",
            ),
            (
                "02 09 fdd3a0a2e1de315a80 014d05",
                Exam(ExamCommand::NoteCards(exam, vec![(id, 5)])),
                "level 9|make admit cards|exam g: candidate 77||",
            ),
            (
                "02 0a fdd3a0a2e1de315a80 4d00 00x12 010178 00x4",
                Exam(ExamCommand::Correct(
                    exam,
                    Box::new(Entry {
                        id,
                        code_hash: None,
                        patch: Patch {
                            category: Some("x".into()),
                            ..Patch::default()
                        },
                    }),
                )),
                "level 9|correct registration|exam g: candidate 77||candidate 77: category  x",
            ),
        ],
        rows: &[
            "4827bb492e108bf5e9, 01 0165017401623c020057",
            "48805a31dee1a2a0d3, 01 0167017501623c010159",
            "49805a31dee1a2a0d30000004d, 01 024131014d000101010101fbe8030163016801330000fb4e01000178010000000000 00",
            "4a0000004d, 01 02x32 01 fdd3a0a2e1de315a80",
            "4b2166fbc9dc3d5539429cb287e3eb3cd507cefa3574c54d000092fb752a703452, 01 4d",
            "4c0001 00x8 805a31dee1a2a0d300000000, 01 69 5c",
            "4d805a31dee1a2a0d30000004d, 01 05",
            "4eb7b81de6442e9d81141068d7e64487b36d6cac3acda82d8d8c1e9f97b5ef90f7, 01 02016704426f746803796573",
            "4f, 01 fca6860100",
            "50805a31dee1a2a0d30000000000000001, 01 070ac8036f7073",
            "51805a31dee1a2a0d30000004d, 01 00x12 0100 00x4 00x12 010178 00x4",
        ],
    }
}

//! The golden commands and rows of this subject.

use exams::blueprint::BlueprintRow;

use super::{BankCommand, Blueprint, Hash};
use crate::{
    SubjectCommand::Banks,
    tests::{Golden, golden_publication},
};

/// The golden test's state has the sealed paper `5v1`, which no sitting uses.
pub(crate) fn golden() -> Golden {
    let row = BlueprintRow {
        section: "s".into(),
        tags: vec!["u".into()],
        marks: Some("1".into()),
        elective: None,
        questions: 2,
    };
    let blueprint = Blueprint {
        title: "t".into(),
        papers: 1,
        rows: vec![row],
        penalty: None,
        reuse: true,
    };
    let draw = (
        "19 01 01 0501 0174 01 01 0173 010175 010131 00 02 00 01",
        Banks(BankCommand::Draw(
            ["5v1".parse().unwrap()].into(),
            blueprint.into(),
        )),
        "level 11|draw papers|t: 1 × 2 questions from 5v1||asked by  Asha",
    );
    Golden {
        commands: vec![
            (
                "19 00 07x32 0109",
                Banks(BankCommand::NoteTags(Hash([7; 32]), vec![9])),
                "level 11",
            ),
            draw.clone(),
            (
                "19 03 01 0178",
                Banks(BankCommand::Fail(1, "x".into())),
                "level 11|end draw without papers|draw 1||",
            ),
            draw,
            ("19 02 02 0109", Banks(BankCommand::Deal(2, vec![9])), "level 11"),
            (
                "19 04 02 00 06000653616d706c650d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463060601010101000401070108",
                Banks(BankCommand::Seal(2, 0, golden_publication(6).into())),
                "level 11|seal drawn paper|draw 2: paper 6v1, sealed as 0d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463||",
            ),
        ],
        rows: &[
            "f3 07x32, 01 0109",
            "f4 00000002, 01 010501 0174 01 01 0173 010175 010131 00 02 00 01 0d4173686120616e642042616c75 c8 010601 00",
            "f5 00000002, 01 0109",
            "f6 000000060001, 01 02",
            "f7 000000050001, 01 01",
        ],
    }
}

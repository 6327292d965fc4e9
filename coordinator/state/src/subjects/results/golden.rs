//! The bytes, audit entries and rows of the commands about results.

use exams::{Hold, Stage};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
};

use super::{Adjustment, AdjustmentEffect, Draft, Order, Publication, ResultCommand as C};
use crate::{SubjectCommand::Results, tests::Golden};

pub(crate) fn golden() -> Golden {
    let exam = ExamId::of("e");
    let draft = || C::Draft {
        exam,
        after: Draft::default(),
        part: b"f".as_slice().into(),
    };
    let publication = |number, stage| Publication {
        number,
        stage,
        root: Hash([1; 32]),
        draft: Draft::default().with(b"f"),
        summary: "s".into(),
    };
    let order = Order {
        kind: Hold::Disqualify,
        candidates: [CandidateId(77)].into(),
        reason: "r".into(),
    };
    let adjust = |effect| {
        C::Adjust(
            exam,
            Adjustment {
                effect,
                reason: "r".into(),
            },
        )
    };
    let commands = [
        C::SetRules(exam, "{}".into()),
        C::Order(exam, order.clone()),
        draft(),
        C::Publish(exam, publication(1, Stage::Final)),
        draft(),
        C::TakeBack(exam, publication(2, Stage::Correction)),
        C::TakeBackKey("1v1".parse().unwrap(), vec![7]),
        draft(),
        C::OrderWithCases(exam, order, ["1-2-n77".parse().unwrap()].into()),
        adjust(AdjustmentEffect::Annul {
            sitting: SittingId(1),
            place: "p".into(),
            candidates: [CandidateId(77)].into(),
        }),
        adjust(AdjustmentEffect::Award(
            [(CandidateId(77), 5), (CandidateId(78), 100)].into(),
        )),
        adjust(AdjustmentEffect::Revoke {
            number: 2,
            digest: Hash([1; 32]),
        }),
    ];
    let expected = commands.into_iter().zip(EXPECTED);
    Golden {
        commands: expected
            .map(|(command, (bytes, entry))| (bytes, Results(command), entry))
            .collect(),
        rows: ROWS,
    }
}

const DRAFT: (&str, &str) = ("0a02fde9f58b102e49bb27 00 00x32 0166", "level 9");

const EXPECTED: [(&str, &str); 12] = [
    (
        "0a00fde9f58b102e49bb27 027b7d",
        "level 9|set rules of result|the rules of exam e||exam e: rules  {}|asked by  Asha",
    ),
    (
        "0a01fde9f58b102e49bb27 01 014d 0172",
        "level 9|give order about results|the disqualification of candidate 77 in exam e|r|asked by  Asha",
    ),
    DRAFT,
    (
        "0a03fde9f58b102e49bb27 01 02 01x32 01 8aa03b6f45b546a757194c7d4907ecd52f3e43b4b7ec88d7a65aa82d8678a545 0173",
        "level 9|publish|the final result of exam e, as publication 1 with the root 0101010101010101010101010101010101010101010101010101010101010101||asked by  Asha",
    ),
    DRAFT,
    (
        "0a04fde9f58b102e49bb27 02 03 01x32 01 8aa03b6f45b546a757194c7d4907ecd52f3e43b4b7ec88d7a65aa82d8678a545 0173",
        "level 9|take publication back|the corrected result of exam e, as publication 2 with the root 0101010101010101010101010101010101010101010101010101010101010101||",
    ),
    (
        "0a05 0101 0107",
        "level 9|take published answer key back|paper 1v1||",
    ),
    DRAFT,
    (
        "0a06fde9f58b102e49bb27 01 014d 0172 01 0102014d",
        "level 10|give order about results|the disqualification of candidate 77 in exam e, which decides case 1-2-n77|r|asked by  Asha",
    ),
    (
        "0a07fde9f58b102e49bb27 00 01 0170 014d 0172",
        "level 10|give order about results|the annulment of sitting 1 at p for candidate 77 in exam e|r|asked by  Asha",
    ),
    (
        "0a07fde9f58b102e49bb27 01 02 4d0a 4ec8 0172",
        "level 10|give order about results|the award of up to 0.01 marks to 2 candidates (77, 78) in exam e|r|asked by  Asha",
    ),
    (
        "0a07fde9f58b102e49bb27 02 02 01x32 0172",
        "level 10|give order about results|the revocation of order 2 in exam e|r|asked by  Asha",
    ),
];

const ROWS: &[&str] = &[
    "6427bb492e108bf5e900000001, 01 027b7d 0d4173686120616e642042616c75 c8",
    "6527bb492e108bf5e900000001, 01 01014d0172 0d4173686120616e642042616c75 c8",
    "6627bb492e108bf5e900000001, 01 0102 01x32 01 8aa03b6f45b546a757194c7d4907ecd52f3e43b4b7ec88d7a65aa82d8678a545 0173 0d4173686120616e642042616c75 c8",
    "6727bb492e108bf5e90000000100000000, 01 0166",
    "6827bb492e108bf5e9, 01 01 8aa03b6f45b546a757194c7d4907ecd52f3e43b4b7ec88d7a65aa82d8678a545",
    "9727bb492e108bf5e900000001, 01 00 01 0170 014d 0172 0d4173686120616e642042616c75 c8",
    "dc27bb492e108bf5e900000002, 01 01 0102014d",
];

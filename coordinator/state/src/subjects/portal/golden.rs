//! The bytes, audit entries and rows of the commands about portals.

use exams::board::{BoardDetails, Contact};
use exams::portal::{
    Evidence, EvidenceKind, Ground, KeyRemedy, Objection, Question, QuestionAnswer, ResultAnswer, Timing,
};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, ItemNo, OptionId},
    response::Response,
    time::Instant,
};

use super::{Portal, PortalCommand as C};
use crate::{
    State, SubjectCommand,
    model::effects::Changes,
    tests::{Golden, PAPER},
};

fn objections() -> [Objection; 2] {
    let to_result = Objection {
        publication: 1,
        question: None,
        medium: "mr".into(),
        ground: Ground::Marks,
        proposed: None,
        text: "t".into(),
        evidence: None,
        at: Instant(60),
        is_withdrawn: false,
    };
    let to_question = Objection {
        question: Some(Question {
            paper: "1v1".into(),
            item: ItemNo(2),
        }),
        ground: Ground::WrongKey,
        proposed: Some(Response::Choice(OptionId(3))),
        evidence: Some(Evidence {
            id: Hash([4; 32]),
            kind: EvidenceKind::Jpeg,
            bytes: 5,
        }),
        ..to_result.clone()
    };
    [to_result, to_question]
}

fn details() -> BoardDetails {
    let contact = Contact {
        telephone: "100".into(),
        email: "a@b.c".into(),
        privacy: [("en".into(), "p".into())].into(),
    };
    BoardDetails {
        name: "B".into(),
        contact,
    }
}

pub(crate) fn golden() -> Golden {
    let (exam, id) = (ExamId::of("e"), CandidateId(77));
    let portal = |url: &str, takes_objections| {
        C::SetPortal(Portal {
            url: url.into(),
            ca_certificate: "c".into(),
            is_offline: false,
            takes_objections,
        })
    };
    let notice = || C::PostNotice([("en".into(), "n".into())].into());
    let timing = Timing {
        live_at: Instant(50),
        objections_until: Some(Instant(60_000)),
    };
    let answer = QuestionAnswer {
        text: "a".into(),
        remedy: Some(KeyRemedy::Also("B".into())),
        mediums: vec!["mr".into()],
    };
    let commands = [
        portal("u", true),
        portal("v", false),
        C::RemovePortal("v".into()),
        notice(),
        notice(),
        C::RemoveNotice(Instant(103)),
        C::Schedule(exam, 1, timing),
        C::SetBoard(details()),
        C::Collect(exam, objections().map(|one| (id, one)).into()),
        C::CollectAwaitingEvidence(exam, vec![(CandidateId(78), objections()[0].clone())]),
        C::NoteCursor("u".into(), exam, "k".into()),
        C::AnswerQuestion(exam, 1, (PAPER, ItemNo(2)), answer),
        C::AnswerResult(
            exam,
            1,
            id,
            ResultAnswer {
                text: "a".into(),
                is_accepted: false,
            },
        ),
        C::ApproveLinks(["u".into()].into()),
    ];
    let expected = commands.into_iter().zip(EXPECTED);
    Golden {
        commands: expected
            .map(|(command, (bytes, entry))| (bytes, SubjectCommand::Portal(command), entry))
            .collect(),
        rows: ROWS,
    }
}

impl State {
    /// The golden commands run at a level that does not write this row.
    pub(crate) fn put_golden_notices_revision(&mut self) {
        let table = &mut self.subjects.portal.notices_revision;
        table.put(&mut Changes::default(), (), Instant(1));
    }
}

const NOTICE: (&str, &str) = ("0b02 01 02656e 016e", "level 9|post notice|in en: n||");

const EXPECTED: [(&str, &str); 14] = [
    (
        "0b00 0175 0163 00 01",
        "level 9|invite portal|u, which takes objections||",
    ),
    ("0b00 0176 0163 00 00", "level 9|invite portal|v||"),
    ("0b01 0176", "level 9|remove portal|v||"),
    NOTICE,
    NOTICE,
    (
        "0b03 ce",
        "level 9|remove notice|the notice of 1970-01-01T00:00:00Z||",
    ),
    (
        "0b04fde9f58b102e49bb27 01 64 01fcc0d40100",
        "level 9|schedule publication|publication 1 of exam e goes live at 1970-01-01T00:00:00Z, with objections until 1970-01-01T00:01:00Z||",
    ),
    (
        "0b09 0142 03313030 056140622e63 01 02656e 0170",
        "level 10|set board's details|B; 100; a@b.c; privacy notice in en||",
    ),
    (
        "0b05fde9f58b102e49bb27 02 4d 01 00 026d72 07 00 0174 00 78 00 4d 01 010331763102 026d72 01 010003 0174 01 04x32 0105 78 00",
        "level 9",
    ),
    (
        "0b0afde9f58b102e49bb27 01 4e 01 00 026d72 07 00 0174 00 78 00",
        "level 10",
    ),
    ("0b06 0175 fde9f58b102e49bb27 016b", "level 9"),
    (
        "0b07fde9f58b102e49bb27 01 010102 0161 01010142 01026d72",
        "level 9|answer objection|question 2 of paper 1v1 in publication 1 of exam e: accepted||",
    ),
    (
        "0b08fde9f58b102e49bb27 01 4d 0161 00",
        "level 9|answer objection|candidate 77 in publication 1 of exam e: rejected||",
    ),
    ("0b0b 01 0175", "level 13|approve links|u||asked by  Asha"),
];

const ROWS: &[&str] = &[
    "69, 01 0162 01 0175 0163 0001 01 d0 0102656e016e d6",
    "6a27bb492e108bf5e900000001, 01 64 01fcc0d40100",
    "6b27bb492e108bf5e9, 01 cc",
    "6c27bb492e108bf5e9, 01 f0",
    "6d27bb492e108bf5e900000001 0000004d 0000, 01 01 00 026d72 07 00 0174 00 78 00",
    "6d27bb492e108bf5e900000001 0000004d 0002, 01 01 010331763102 026d72 01 010003 0174 01 04x32 0105 78 00",
    "6e27bb492e108bf5e900000001 00000001 0001 0002, 01 0161 01010142 01026d72 036f7073 c8",
    "6f27bb492e108bf5e900000001 0000004d, 01 0161 00 036f7073 c8",
    "70 135e48e7e8a6c46c54b691dc13e3ce20b8426755ed52ad5f93ebb4b66215b318 27bb492e108bf5e9, 01 016b",
    "ab27bb492e108bf5e900000001 0000004e 0000, 01 78",
    "af, 01 0142 03313030 056140622e63 01 02656e 0170",
    "ba, 01 02",
    "da, 01 01 0175",
    "e1 00x7 00, 01 00 0175 0162 02",
    "e1 00x7 01, 01 01 0175 0162 02",
    "e1 00x7 02, 01 02 0175 0162 02",
    "e1 00x7 03, 01 03 01 0175 0162 02",
    "e1 00x7 04, 01 04 0165 02 06 0162 02",
    "e227bb492e108bf5e9 0000004d 00x8, 01 0162 02",
    "e327bb492e108bf5e900000001 0000004d 0000 00x4, 01 01 00 026d72 07 00 0174 00 78 00",
];

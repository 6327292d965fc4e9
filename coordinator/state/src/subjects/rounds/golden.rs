//! The golden commands and rows of this subject.

use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, PaperRef},
    outline::{ItemOutline, Outline, ResponseKind},
    time::Instant,
};

use super::{NewRoundTest, PaperCopy, Progress, Round, RoundCommand, RoundId, Slot};
use crate::{
    Command, State,
    SubjectCommand::{self, Rounds},
    class_lists::ListRow,
    examiners::{ExaminerCommand, Side},
    programme_lists::{ExtraTime, Group, ListCommand, ListImport, Member, StagedMember},
    programmes::{FLN, with_programme},
    tests::Golden,
};

const FIRST: RoundId = RoundId { number: 1, repeat: 0 };
const PERSON: CandidateId = CandidateId(100_001);
const OPENS: Instant = Instant(1 << 41);
const GROUP: Group = Group {
    district: DistrictId(1),
    trainer: None,
    batch: String::new(),
};

fn paper(text: &str) -> PaperRef {
    text.parse().unwrap()
}

/// Returns a state in which the programme has the paper `1v1`, and one person on its list.
pub(crate) fn prepare_golden() -> State {
    let (mut world, blob, no) = (with_programme(), Hash::blake3(b"s"), ItemNo(1));
    let import = ListImport {
        programme: FLN,
        revision: 0,
        digest: Hash::ZERO,
        rows: 1,
    };
    let member = Member {
        name: "n".into(),
        row: ListRow {
            id: "i".into(),
            columns: Vec::new(),
        },
        group: GROUP,
        extra_time: ExtraTime::None,
        is_removed: false,
    };
    let new_trainer = String::new();
    for command in [
        SubjectCommand::ProgrammeLists(ListCommand::Stage(
            import,
            0,
            vec![StagedMember { member, new_trainer }],
        )),
        SubjectCommand::ProgrammeLists(ListCommand::Commit(import)),
        SubjectCommand::Examiners(ExaminerCommand::OwnBlob(blob, Side::Examiner(FLN))),
    ] {
        world.apply(Command::Subject(command));
    }
    world.apply(Command::PutBlob {
        hash: blob,
        offset: 0,
        total: 1,
        bytes: "s".into(),
    });
    let kind = ResponseKind::Choice { options: 2 };
    world.apply(Command::PublishPaper {
        paper: None,
        title: "t".into(),
        blob,
        bytes: 1,
        outline: Outline {
            paper: paper("1v1"),
            items: [(no, ItemOutline { no, kind })].into(),
        },
        wrapped_key: vec![7],
        wrapped_answer_key: vec![8],
    });
    world.state
}

fn round() -> Round {
    Round {
        title: "t".into(),
        board: "b".into(),
        slots: vec![Slot {
            name: "s".into(),
            opens: vec![OPENS],
            paper: paper("1v1"),
        }],
        duration_ms: 1000,
        ..Round::default()
    }
}

fn new_test() -> NewRoundTest {
    NewRoundTest {
        programme: FLN,
        round: FIRST,
        revision: 1,
        group: GROUP,
        earlier: 0,
        name: "test-a".into(),
        slot: 0,
        opens: OPENS,
        order_secret: Hash::ZERO,
        copy: PaperCopy {
            paper: paper("2v1"),
            blob: Hash::blake3(b"c"),
            bytes: "c".into(),
            wrapped_key: vec![7],
            wrapped_answer_key: vec![8],
            commitment: Hash::ZERO,
        },
    }
}

pub(crate) fn golden() -> Golden {
    let (exam, later) = (ExamId::of("test-a"), OPENS.plus_ms(1000));
    let moved = [(Some(DistrictId(1)), vec![vec![later]])].into();
    Golden {
        commands: vec![
            (
                "25 00 05 0100 0174 0162 000000 08 3a30000000000000 01 0173 01 fd0000000000040000 0101 fbe803 00 00 00x32 00 00 00 00",
                Rounds(RoundCommand::Plan(FLN, FIRST, round().into())),
                "level 13|plan round|round 1 of fln: t, from 2039-09-07 21:17:35 IST||",
            ),
            (
                "25 01 05 0100 01 0101 01 01 fdd007000000040000",
                Rounds(RoundCommand::Move(FLN, FIRST, moved)),
                "level 13|move round|round 1 of fln: Mumbai from 2039-09-07 21:17:36 IST||",
            ),
            (
                "25 03 05 0100 01 010000 00 06746573742d61 00 fd0000000000040000 00x32 0201 ea7aa1fc9efdbe106dbb70369a75e9671fa29d52bd55536711bf197477b8f021 0163 0107 0108 00x32",
                Rounds(RoundCommand::MakeTest(new_test().into())),
                "level 13|create test of round|test test-a in round 1 of fln||",
            ),
            (
                "25 04 fd8232716ece979b24 01 fca1860100 00x32",
                Rounds(RoundCommand::Enrol(exam, vec![(PERSON, Hash::ZERO)])),
                "level 13|register from list|test test-a: candidate 100001||",
            ),
            (
                "25 06 fd8232716ece979b24 01 fdd007000000040000",
                Rounds(RoundCommand::Retime(exam, 1, later)),
                "level 13|move test of round|test test-a to 2039-09-07 21:17:36 IST||",
            ),
            (
                "25 05 fd8232716ece979b24 01 fca1860100",
                Rounds(RoundCommand::TakeOut(exam, vec![PERSON])),
                "level 13|take out of test|test test-a: candidate 100001||",
            ),
            (
                "25 07 05 0100 0000 00 00 00 00",
                Rounds(RoundCommand::Report(FLN, FIRST, Progress::default())),
                "level 13",
            ),
            (
                "25 02 05 0100",
                Rounds(RoundCommand::Cancel(FLN, FIRST)),
                "level 13|cancel round|round 1 of fln||",
            ),
        ],
        rows: &[
            "b8 0000000000000005 00010000, 01 0174 0162 000000 08 3a30000000000000 01 0173 01 fd0000000000040000 0101 fbe803 00 00 \
             00x32 01 02 00 01 01 01 01 01 fdd007000000040000",
            "b9 249b97ce6e713282, 01 0100 010000 00 01 0201 0101",
            "bc 0000000000000005 00010000 249b97ce6e713282, 01",
            "c5 0000000000000005 00010000, 01 0000 00 00 00 00",
        ],
    }
}

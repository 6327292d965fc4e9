//! A draft in several parts, and what replaces it.

use ::exams::Stage;
use protocol::exam::ExamId;

use super::*;
use crate::{
    Act, SubjectCommand,
    subjects::{
        exam::{ExamCommand, ExamSettings},
        results::{Draft, Publication, ResultCommand},
    },
};

fn part(after: Draft, part: &'static [u8]) -> Command {
    Command::Subject(SubjectCommand::Results(ResultCommand::Draft {
        exam: ExamId::of("tet"),
        after,
        part: part.into(),
    }))
}

fn drafted(world: &mut World, number: u32, parts: &[&'static [u8]]) -> Publication {
    let mut draft = Draft::default();
    for bytes in parts {
        world.apply(part(draft, bytes));
        draft = draft.with(bytes);
    }
    Publication {
        number,
        stage: Stage::Interim,
        root: Hash::ZERO,
        draft,
        summary: String::new(),
    }
}

#[test]
fn only_the_newest_draft_is_published_and_later_drafts_leave_it_alone() {
    let (mut world, exam) = (World::ready(), ExamId::of("tet"));
    world.apply(Command::FinishUpgrade { level: 9 });
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    world.apply(Command::Subject(SubjectCommand::Exam(ExamCommand::Create(
        "tet".into(),
        settings,
    ))));
    let publish = |new: &Publication| Command::Decide {
        act: Act::Subject(SubjectCommand::Results(ResultCommand::Publish(exam, new.clone()))),
        officer: None,
    };
    let old = drafted(&mut world, 1, &[b"a", b"b", b"c"]);
    let new = drafted(&mut world, 1, &[b"a", b"x"]);
    for stale in [part(old.draft, b"d"), publish(&old)] {
        assert!(world.refused(stale).to_string().contains("another publication"));
    }
    assert_eq!(world.state.publication_bytes(exam, &old), None);

    world.apply(publish(&new));
    assert!(
        world
            .refused(publish(&new))
            .to_string()
            .contains("takes publication 2 next")
    );
    drafted(&mut world, 2, &[b"y"]);
    assert_eq!(world.state.publication_bytes(exam, &new).unwrap(), b"ax");
}

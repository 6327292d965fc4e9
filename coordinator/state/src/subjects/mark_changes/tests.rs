//! The order of changes, tried on bare rows. The tests of the API compare a program's copy with real marks.

use protocol::{
    exam::ExamId,
    ids::{ItemNo, KeyVersion, PaperRef, SittingId},
};

use super::{ChangePosition, Changed, ExaminerId, KeyPart, Number};
use crate::{State, model::effects::Changes};

#[test]
fn a_written_row_names_every_exam_sitting_and_paper_of_its_key() {
    let (mut changes, paper) = (Changes::default(), "7v1".parse::<PaperRef>().unwrap());
    changes.write_row(1, &(Number(1), (ExamId(2), ItemNo(3))), None);
    changes.write_row(2, &((SittingId(4), ItemNo(5)), ExamId(2)), None);
    changes.write_row(3, &(paper, KeyVersion(6)), Some(Vec::new()));
    let named = [
        KeyPart::Exam(ExamId(2)),
        KeyPart::Sitting(SittingId(4)),
        KeyPart::Paper(paper),
    ];
    assert_eq!(changes.key_parts, named.into());
}

#[test]
fn pages_give_each_change_once_and_a_later_change_again() {
    fn revise(state: &mut State, owner: ExaminerId, exam: u64) {
        let changes = &mut Changes::default();
        let revision = state.next_revision_of(owner, changes);
        let table = &mut state.subjects.mark_changes.tests;
        table.put(changes, (Number(owner.0), ExamId(exam)), revision);
    }
    let (mut state, [own, other]) = (State::new(), [1, 2].map(ExaminerId));
    for exam in [9, 3, 7, 1, 3] {
        revise(&mut state, own, exam);
        revise(&mut state, other, exam + 100);
    }
    let mut after = ChangePosition::default();
    let mut next = |state: &State| {
        let page = state.changes_after(own, after, 3);
        after = page.last().map_or(after, |(position, _)| *position);
        Vec::from_iter(page.into_iter().map(|(_, changed)| changed))
    };
    let test = |exam| Changed::Test(ExamId(exam));
    assert_eq!(next(&state), [9, 7, 1].map(test));
    revise(&mut state, own, 9);
    assert_eq!(next(&state), [3, 9].map(test));
    assert_eq!(next(&state), []);
    assert_eq!(after, state.newest_change(own));
}

//! The golden commands and rows of this subject.

use super::{BTreeSet, Changes, ExamId, Instant, Offset, ShiftCommand, SignedScale, SittingId, State};

pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Shifts;
    let (exam, paper) = (ExamId::of("g"), "4v1".parse().unwrap());
    crate::tests::Golden {
        commands: vec![
            (
                "18 00 fdd3a0a2e1de315a80 00",
                Shifts(ShiftCommand::SetVenues(exam, BTreeSet::new())),
                "level 11|choose exam centres|exam g: all||",
            ),
            (
                "18 01 fdd3a0a2e1de315a80 01 0401 f0",
                Shifts(ShiftCommand::ScheduleReleases(
                    exam,
                    [(paper, Instant(120))].into(),
                )),
                "level 11|schedule releases|the times of release in exam g||paper 4v1: release at  1970-01-01 05:30:00 IST|asked by  Asha",
            ),
        ],
        rows: &[
            "b527bb492e108bf5e9, 01 02",
            "b6 00000001 00000000, 01 12 3a300000 01000000 00000000 10000000 4d00",
            "b7805a31dee1a2a0d3, 01 00",
            "be27bb492e108bf5e9, 01",
            "bf 00000001 00000000, 01 01 02 12 3a300000 01000000 00000000 10000000 4d00",
            "c027bb492e108bf5e9, 01 01 03317631 00",
        ],
    }
}

/// Writes the rows of this module's tables that the exam commands normally write.
pub(crate) fn prepare_golden(state: &mut State) {
    let changes = &mut Changes::default();
    let (exam, key) = (ExamId::of("e"), (SittingId(1), Offset(0)));
    state.begin_recording_lots(exam, Instant(1), changes);
    let tables = &mut state.subjects.shifts;
    tables.drawn.put(changes, key, [77].into());
    tables.declaring.put(changes, exam, ());
    tables.lots.put(changes, key, [(2, [77].into())].into());
    let scale = SignedScale {
        papers: ["1v1".into()].into(),
        by_lot: BTreeSet::new(),
    };
    state.approve_scale(exam, scale, changes);
}

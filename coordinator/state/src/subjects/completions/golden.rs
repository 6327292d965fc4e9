//! The golden commands and rows of this subject.

use protocol::{ids::CandidateId, time::Instant};

use super::{CertificateRule, Checked, CompletionCommand, Condition, Finding};
use crate::{
    State,
    SubjectCommand::Completions,
    model::effects::Changes,
    programmes::{FLN, with_programme},
    tests::Golden,
};

const HOLDER: CandidateId = CandidateId(100_001);

/// Returns a programme whose list has one person.
pub(crate) fn prepare_golden() -> State {
    let (mut state, changes) = (with_programme().state, &mut Changes::default());
    for (_, command, _) in crate::programme_lists::golden().commands.iter().take(2) {
        command
            .rules()
            .apply(&mut state, "ops", Instant(100), changes)
            .unwrap();
    }
    state
}

pub(crate) fn golden() -> Golden {
    let rule = CertificateRule {
        title: "c".into(),
        hours: 30,
        conditions: [(1, None), (2, Some(70))]
            .map(|(round, percent)| Condition { round, percent })
            .into(),
    };
    let note = |finding| {
        Completions(CompletionCommand::Note(
            FLN,
            Instant(100),
            vec![(HOLDER, finding)],
        ))
    };
    let checked = Checked {
        tests: Instant(1),
        list: 1,
        cancelled: 0,
    };
    Golden {
        commands: vec![
            (
                "26 00 05 0163 1e 02 0100 020146",
                Completions(CompletionCommand::SetRule(FLN, rule)),
                "level 13|set certificate rule|programme fln: “c”, 30 hours; sat round 1; at least 70 % in round 2||asked by  Asha",
            ),
            (
                "26 01 05 c8 01 fca1860100 00",
                note(Finding::Met),
                "level 13|update certificates|programme fln: rule met by 1, missed by 0, only renamed 0||",
            ),
            (
                "26 01 05 c8 01 fca1860100 02",
                note(Finding::Missed),
                "level 13|update certificates|programme fln: rule met by 0, missed by 1, only renamed 0||",
            ),
            (
                "26 02 05 c8 02 01 00",
                Completions(CompletionCommand::NoteChecked(FLN, Instant(100), checked)),
                "level 13",
            ),
            (
                "26 03 05 01 fca1860100",
                Completions(CompletionCommand::Withdraw(FLN, vec![HOLDER])),
                "level 13|withdraw certificates|programme fln: candidates 100001||",
            ),
        ],
        rows: &[
            "d9 0000000000000005, 01 0163 1e 02 0100 020146 c8 0174 01 00 ce 01 02 01 00",
            "de 0000000000000005 000186a1, 01 0150 014e 00 c8 02 c8",
            // The revision of the holder's block of numbers, and the programme's newest revision.
            "80 0000000000000005 00018680, 01 66",
            "81 0000000000000005, 01 66",
        ],
    }
}

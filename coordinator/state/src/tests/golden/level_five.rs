//! The bytes of the commands of level 5.

use protocol::{
    hash::Hash,
    ids::{AttemptKey, CandidateId, KeyVersion},
    merge::LatePolicy,
    time::Instant,
};

use super::samples::{ITEM, SITTING};
use crate::{Command, CorrectedName, NewDecision, Ruling, ScoreInputs, ScoreRecord, ScriptId};

pub(super) fn commands() -> Vec<(&'static str, Command)> {
    let inputs = ScoreInputs {
        logs: Hash([1; 32]),
        marks: 2,
        tolerances: Hash([3; 32]),
        decisions: 4,
    };
    let name = CorrectedName {
        name: "N".into(),
        roll: "R".into(),
    };
    vec![
        (
            "2c010201 01x32 02 03x32 04 05x32 06",
            Command::RecordScoreInputs {
                sitting: SITTING,
                key_version: KeyVersion(2),
                policy: LatePolicy::CountLate,
                record: ScoreRecord {
                    inputs,
                    rows: Hash([5; 32]),
                    open: 6,
                },
            },
        ),
        (
            "2d010101 07x32 00010178",
            Command::DecideReview {
                attempt: AttemptKey {
                    sitting: SITTING,
                    candidate: CandidateId(1),
                },
                item: ITEM,
                decision: NewDecision {
                    subject: Hash([7; 32]),
                    ruling: Ruling::Answer(1),
                    reason: "x".into(),
                },
            },
        ),
        (
            "2e010101014e0152",
            Command::CorrectNames {
                sitting: SITTING,
                names: vec![(CandidateId(1), name)],
            },
        ),
        (
            "2f01010141017801ab2c",
            Command::WithdrawMarks {
                sitting: SITTING,
                item: ITEM,
                marker: "A".into(),
                reason: "x".into(),
                marks: vec![(ScriptId(0xab), Instant(22))],
            },
        ),
    ]
}

//! The bytes of the commands of level 6.

use protocol::{ids::CandidateId, time::Instant};

use super::samples::{PUNE, paper};
use crate::{Act, ApprovalRow, Command};

pub(super) fn commands() -> Vec<(&'static str, Command)> {
    vec![
        (
            "300105506f6f6e61",
            Command::RenameDistrict {
                district: PUNE,
                name: "Poona".into(),
            },
        ),
        (
            "3101610442616c75",
            Command::ApproveRequest {
                request: "a".into(),
                officer: "Balu".into(),
            },
        ),
        (
            "3201610442616c750178",
            Command::RejectRequest {
                request: "a".into(),
                officer: "Balu".into(),
                reason: "x".into(),
            },
        ),
        (
            "33020178",
            Command::RemoveCandidate {
                candidate: CandidateId(2),
                reason: "x".into(),
            },
        ),
        (
            "3402",
            Command::RestoreCandidate {
                candidate: CandidateId(2),
            },
        ),
    ]
}

#[test]
fn a_request_keeps_the_id_by_which_the_log_names_it() {
    let row = ApprovalRow {
        act: Act::Release(paper(2)),
        officer: "Asha".into(),
        at: Instant(63),
    };
    assert_eq!(row.id(), "b4da2bbccc");
}

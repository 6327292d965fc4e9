//! The bytes of the commands of level 6. The ids of requests pin the formula that makes them.

use super::samples::{PUNE, paper};
use crate::{Act, Command};

pub(super) fn commands() -> Vec<(&'static str, Command)> {
    let request = Command::Decide {
        act: Act::Release(paper(2)),
        officer: Some("Asha".into()),
    };
    vec![
        (
            "300105506f6f6e61",
            Command::RenameDistrict {
                district: PUNE,
                name: "Poona".into(),
            },
        ),
        ("12000201010441736861", request.clone()),
        (
            "310a 62346461326262636363 0442616c75",
            Command::ApproveRequest {
                request: "b4da2bbccc".into(),
                officer: "Balu".into(),
            },
        ),
        ("12000201010441736861", request),
        (
            "320a 63653963616637323133 0442616c750178",
            Command::RejectRequest {
                request: "ce9caf7213".into(),
                officer: "Balu".into(),
                reason: "x".into(),
            },
        ),
    ]
}

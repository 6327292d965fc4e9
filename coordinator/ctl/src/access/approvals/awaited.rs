//! Handles the `awaits-approval` error response. Some commands need approval when they concern an exam, but their
//! result types cannot express that. The centre then responds with this error, which means that the request is recorded
//! and has not failed.

use ops_api::{ActKind, Awaited};
use serde_json::{Value, json};

use crate::{failure::Failure, output::Output};

/// If `failure` means that the command now awaits approval, prints the resulting requests and succeeds. Otherwise
/// returns `failure`.
pub(crate) fn show_if_first(failure: Failure, output: &Output) -> Result<(), Failure> {
    let awaited = match &failure {
        Failure::Refused(problem) => problem.awaited.as_deref(),
        _ => None,
    };
    let Some(awaited) = awaited else {
        return Err(failure);
    };
    output.show(&to_json(awaited), |_| {
        let next = match awaited.kind {
            ActKind::NodeRemoval => ". An officer must approve it:",
            _ => ": approved by you; a second officer must approve it too:",
        };
        let mut lines = vec![format!("{}{next}", awaited.why)];
        lines.extend(
            awaited
                .requests
                .iter()
                .map(|id| format!("  parikshactl approval approve {id}")),
        );
        lines.join("\n")
    })
}

fn to_json(Awaited { kind, why, requests }: &Awaited) -> Value {
    json!({ "kind": kind, "what": why, "done": false, "request": requests.first(), "requests": requests })
}

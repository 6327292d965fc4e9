//! Handles the `awaits-approval` error response. Some older commands need approval when they concern an exam, but their
//! result types cannot express that. The centre then responds with this error, which means that the request is recorded
//! and has not failed.

use ops_api::{ActKind, Awaited, ProblemBody};
use serde_json::{Value, json};

use crate::{failure::Failure, output::Output};

const AWAITS_APPROVAL: &str = "urn:pariksha:problem:awaits-approval";
const ID_DIGITS: usize = 10;

/// If `failure` means that the command now awaits approval, prints the resulting requests and succeeds. Otherwise
/// returns `failure`.
pub(crate) fn show_if_first(failure: Failure, output: &Output) -> Result<(), Failure> {
    let awaited = match failure {
        Failure::Refused(problem) if problem.kind == AWAITS_APPROVAL => awaited(*problem),
        other => return Err(other),
    };
    output.show(&to_json(&awaited), |_| {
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

fn awaited(problem: ProblemBody) -> Awaited {
    if let Some(awaited) = problem.awaited {
        return *awaited;
    }
    // A centre of version 0.5.0 gives the request ids only in its message.
    let is_id = |word: &&str| word.len() == ID_DIGITS && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let ids = problem.detail.split([' ', ',', ';']).filter(is_id);
    Awaited {
        kind: ActKind::Unknown,
        why: problem.detail.split(';').next().unwrap_or_default().to_owned(),
        requests: ids.map(str::to_owned).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn printed(detail: &str, fields: &Value) -> Value {
        let problem = json!({ "type": AWAITS_APPROVAL, "title": "", "status": 409, "detail": detail, "awaited": fields });
        to_json(&awaited(serde_json::from_value(problem).unwrap()))
    }

    #[test]
    fn the_request_is_printed_whatever_the_message_says() {
        for (sent, kind) in [
            ("node-removal", "node-removal"),
            ("of-a-later-version", "unknown"),
        ] {
            let fields = json!({ "kind": sent, "why": "it is the last", "requests": ["4f0c1b72e9"] });
            let value = printed("call 0123456789", &fields);
            assert_eq!([&value["kind"], &value["request"]], [kind, "4f0c1b72e9"]);
        }
    }

    #[test]
    fn both_messages_of_an_older_centre_give_their_requests() {
        let marks = "it takes two; nothing changes until a second officer approves the requests 4f0c1b72e9, 0123456789; see a list, add one";
        assert_eq!(
            printed(marks, &Value::Null)["requests"],
            json!(["4f0c1b72e9", "0123456789"])
        );
        let node = "the node is not removed yet, so an officer must approve request 4f0c1b72e9; see a list";
        assert_eq!(printed(node, &Value::Null)["request"], "4f0c1b72e9");
    }
}

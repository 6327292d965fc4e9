//! Every instant that a request can have is bounded. The OpenAPI document says which there are.

use std::collections::BTreeSet;

use ops_api::operations::specs;
use serde_json::{Value, json};

use super::board::{Board, PAPER, refused};

const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/ops.openapi.json");

/// The JSON pointers of the signed 64-bit numbers in a body. The API uses that type for instants alone.
fn instants(document: &Value, schema: &Value, pointer: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::from_iter((schema["format"] == "int64").then(|| pointer.to_owned()));
    let named = schema["$ref"]
        .as_str()
        .and_then(|path| document.pointer(&path[1..]));
    let variants = ["oneOf", "anyOf", "allOf"]
        .into_iter()
        .filter_map(|key| schema[key].as_array());
    for inner in variants.flatten().chain(named) {
        found.extend(instants(document, inner, pointer));
    }
    if let Some(inner) = schema.get("items") {
        found.extend(instants(document, inner, &format!("{pointer}/0")));
    }
    for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
        found.extend(instants(document, inner, &format!("{pointer}/{name}")));
    }
    found
}

fn body(operation: &str, at: i64) -> Value {
    match operation {
        "PlanSitting" | "PreviewSitting" => Board::plan_body("1v1", "real", 60..120),
        "ReplanSitting" => json!({ "opens": at, "closes": at }),
        "PlanResit" | "PreviewResit" => json!({ "paper": "1v1", "opens": at, "closes": at, "reason": "x" }),
        "ChangeSitting" | "PreviewChange" => json!({ "change": { "kind": "move", "opens": at } }),
        "CheckClassTest" | "CreateClassTest" => {
            json!({ "people": { "list": [] }, "opens": at, "starts": [{ "opens": at }] })
        }
        "PlanMakeUp" => json!({ "candidates": [1], "opens": at }),
        "ConfirmTime" | "ScheduleRelease" | "PreviewRelease" => json!({ "at": at }),
        "SchedulePublication" => json!({ "live_at": at, "objections_until": at }),
        other => panic!("{other} takes an instant: bound it in the API's `instants.rs`, and add a body here"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_operation_takes_an_instant_in_another_unit() {
    let document: Value = serde_json::from_slice(&std::fs::read(DOCUMENT).unwrap()).unwrap();
    let (board, now, mut tried) = (Board::with_paper(PAPER).await, Board::now(), 0);
    // A receipt's time is only compared with what its node signed.
    for spec in specs().into_iter().filter(|spec| spec.name != "CheckReceipt") {
        let schema = &document["paths"][spec.path][spec.method.as_str().to_lowercase()]["requestBody"]["content"]
            ["application/json"]["schema"];
        let parts = spec
            .path
            .split('/')
            .skip(3)
            .map(|part| if part.starts_with('{') { "1" } else { part });
        let path = parts.collect::<Vec<_>>().join("/");
        for pointer in instants(&document, schema, "") {
            for wrong in [now / 1_000, now * 1_000, now * 1_000_000, i64::MIN] {
                let mut body = body(spec.name, now);
                *body.pointer_mut(&pointer).unwrap() = wrong.into();
                let field = pointer.rsplit('/').next().unwrap();
                refused(
                    board.post("asha", &path, body).await,
                    &format!("`{field}` must lie in the years"),
                );
            }
            tried += 1;
        }
    }
    assert!(tried >= 15, "{tried}");
    board.stop().await;
}

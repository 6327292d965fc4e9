//! Which device an exam is at: one shows that it is the first by what a node sealed for it in this attempt, or asks the
//! invigilator.

use std::time::Duration;

use reqwest::StatusCode;
use serde_json::{Value, json};

use super::node::{Answer, CANDIDATE, CODE, HOUR_MS, KEY, Node, OPENS, token_of};
use crate::attempts::{DeviceNumber, NotUnlocked};

/// A start that moves nothing by itself.
async fn start(node: &Node, token: &str, body: &Value) -> Answer {
    node.post("sittings/1/start", token, body).await
}

/// Neither a start nor a move is let in.
async fn assert_shut_out(node: &Node, token: &str, body: &Value) {
    assert_eq!(start(node, token, body).await.problem(409), "open-elsewhere");
    let mut moves = body.clone();
    moves["move"] = json!(true);
    assert_eq!(start(node, token, &moves).await.problem(409), "unlock-needed");
}

fn secret(digit: char) -> Value {
    json!({ "begin": String::from(digit).repeat(32) })
}

#[tokio::test]
async fn the_first_devices_number_opens_the_exam_nowhere_else() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let first = node.sign_in(CANDIDATE, CODE).await.ok();
    let started = start(&node, &token_of(&first), &json!({})).await.ok();
    for number in [&first["device"], &started["epoch"]["device"]] {
        let body = json!({ "candidate": CANDIDATE, "access_code": CODE, "device": number });
        let second = node.post("sign-in", "", &body).await.ok();
        assert_ne!(&second["device"], number);
        assert_shut_out(&node, &token_of(&second), &json!({})).await;
    }
    node.stop().await;
}

#[tokio::test]
async fn the_device_that_has_the_exam_goes_on_after_a_reload_a_new_sign_in_and_an_expired_token() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let first = start(&node, &node.signed_in().await, &json!({})).await.ok();
    let kept = token_of(&first);
    let reloaded = start(&node, &kept, &json!({})).await.ok();
    assert_eq!(reloaded["epoch"], first["epoch"]);

    let proof = json!({ "proof": kept });
    let again = start(&node, &node.signed_in().await, &proof).await.ok();
    assert_eq!(again["epoch"], first["epoch"]);
    let save = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 1 } }] });
    node.post("attempt/responses", &token_of(&again), &save)
        .await
        .ok();

    node.clock.advance(Duration::from_millis(14 * HOUR_MS as u64));
    assert_eq!(
        start(&node, &kept, &json!({})).await.problem(401),
        "token-expired"
    );
    let late = start(&node, &node.signed_in().await, &proof).await.ok();
    assert_eq!(late["responses"].as_array().unwrap().len(), 1, "what it gave");
    // A PC that was off since the exam still has an answer.
    let left = json!({ "responses": [{ "item": 2, "seq": 2, "response": { "choices": [1] }, "given": OPENS + 60_000 }] });
    let taken = node.post("attempt/responses", &kept, &left).await.ok();
    assert_eq!(taken["acknowledged"][0]["late"], true);
    node.clock.advance(Duration::from_millis(8 * 24 * HOUR_MS as u64));
    let after_a_week = node.post("attempt/responses", &kept, &left).await;
    assert_eq!(after_a_week.problem(401), "token-expired");
    node.stop().await;
}

#[tokio::test]
async fn a_start_whose_answer_was_lost_is_asked_for_again() {
    let (one, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    // A client need not send a secret.
    let node = Node::open(&one).await;
    let signed_in = node.signed_in().await;
    let first = start(&node, &signed_in, &json!({})).await.ok();
    let again = start(&node, &signed_in, &json!({})).await.ok();
    assert_eq!(again["epoch"], first["epoch"]);
    node.stop().await;

    let node = Node::open(&other).await;
    let signed_in = node.signed_in().await;
    let first = start(&node, &signed_in, &secret('a')).await.ok();
    for token in [&signed_in, &node.signed_in().await] {
        let again = start(&node, token, &secret('a')).await.ok();
        assert_eq!(again["epoch"], first["epoch"]);
    }
    // Whoever copied the disk of the device before the exam began has the sign-in, and nothing of the exam.
    assert_shut_out(&node, &signed_in, &secret('b')).await;
    assert_shut_out(&node, &signed_in, &json!({})).await;
    node.stop().await;
}

#[tokio::test]
async fn the_token_of_an_earlier_exam_proves_nothing_in_the_next() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    node.add_exam(2);
    let rehearsed = node
        .post("sittings/2/start", &node.signed_in().await, &json!({}))
        .await
        .ok();
    let digest = protocol::hash::Hash::sha256(b"").to_string();
    let submission = json!({ "submission": "0".repeat(32), "digest": digest });
    node.post("attempt/submit", &token_of(&rehearsed), &submission)
        .await
        .ok();

    // Each computer of the school has it since they were copied from one.
    let copied = json!({ "proof": token_of(&rehearsed) });
    start(&node, &node.signed_in().await, &copied).await.ok();
    assert_shut_out(&node, &node.signed_in().await, &copied).await;
    node.stop().await;
}

#[tokio::test]
async fn what_a_page_says_of_its_device_is_neither_needed_nor_believed() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let mut devices = Vec::new();
    for device in [json!(77), json!(77), json!(null), json!("a text")] {
        let body = json!({ "candidate": CANDIDATE, "access_code": CODE, "device": device });
        devices.push(
            node.post("sign-in", "", &body).await.ok()["device"]
                .as_u64()
                .unwrap(),
        );
    }
    devices.push(77);
    devices.sort_unstable();
    devices.dedup();
    assert_eq!(devices.len(), 5, "another each time");
    let nonsense = start(&node, &node.signed_in().await, &json!({ "begin": "77" })).await;
    assert_eq!(nonsense.status, StatusCode::BAD_REQUEST);
    node.stop().await;
}

#[tokio::test]
async fn an_exam_is_unlocked_for_the_device_that_waits_and_not_for_who_asks_elsewhere() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    start(&node, &node.signed_in().await, &json!({})).await.ok();
    let moves = json!({ "move": true });
    let candidate = node.signed_in().await;
    let waits = async |token: &str| {
        let refused = start(&node, token, &moves).await;
        assert_eq!(refused.problem(409), "unlock-needed");
        let number: u16 = refused.body["device"].as_str().unwrap().parse().unwrap();
        DeviceNumber(number)
    };
    let number = waits(&candidate).await;
    // A device's number has four random digits, so two can be equal.
    let friend = loop {
        let other = node.sign_in(CANDIDATE, CODE).await.ok();
        if DeviceNumber::of(serde_json::from_value(other["device"].clone()).unwrap()) != number {
            break token_of(&other);
        }
    };
    node.attempts.unlock(KEY).await.unwrap();
    waits(&friend).await;
    node.attempts
        .unlock_for(KEY, Some(number), &crate::attempts::Author::command())
        .await
        .unwrap();
    waits(&friend).await;
    assert_eq!(
        node.attempts.unlock(KEY).await,
        Err(crate::attempts::Failure::Refused(NotUnlocked::SeveralWait {
            count: 2
        }))
    );
    let nobodys = DeviceNumber(10_000);
    let mistyped = node
        .attempts
        .unlock_for(KEY, Some(nobodys), &crate::attempts::Author::command())
        .await;
    assert_eq!(
        mistyped,
        Err(crate::attempts::Failure::Refused(NotUnlocked::NotWaiting(
            nobodys
        )))
    );
    start(&node, &candidate, &moves).await.ok();
    waits(&friend).await;
    node.stop().await;
}

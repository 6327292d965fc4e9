//! A sitting by batch, which an earlier release planned.

use protocol::{
    exam::{EntrantsPage, ExamId},
    feed::Document,
    gate::{SittingGate, VersionRange},
    hash::Hash,
    ids::{CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};
use serde_json::json;

use super::node::{CANDIDATE, CODE, EXAM, KEY, Node, OPENS, documents};
use crate::{attempts::eligibility, http::Settings};

/// Turns the node's sitting into one that admits every batch.
fn plan_by_batch(node: &Node) {
    node.receive(Document::Sitting(Sitting {
        batch: String::new(),
        ..node.feed.catalogue().sittings[&SittingId(1)].clone()
    }));
}

#[tokio::test]
async fn nobody_is_offered_or_begins_it_and_its_gate_holds_nothing_up() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    node.receive(Document::Gate(SittingGate {
        sitting: SittingId(1),
        blob: Hash::ZERO,
        outline: Hash::ZERO,
        accommodations: Hash::ZERO,
        versions: VersionRange::default(),
    }));
    assert_eq!(node.feed.not_ready(Instant(OPENS)).len(), 3);
    plan_by_batch(&node);
    assert!(node.feed.not_ready(Instant(OPENS)).is_empty());
    let token = node.signed_in().await;
    assert_eq!(node.get("sittings", &token).await.ok()["sittings"], json!([]));
    let start = node.post("sittings/1/start", &token, &json!({})).await;
    assert_eq!(start.problem(404), "no-such-sitting");
    node.stop().await;
}

#[tokio::test]
async fn an_attempt_in_it_is_replayed_and_takes_unsent_answers_though_its_candidate_is_erased() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let token = node.started().await;
    let answer =
        |item: u32, response| json!({ "responses": [{ "item": item, "seq": item, "response": response }] });
    node.post("attempt/responses", &token, &answer(1, json!({ "choice": 3 })))
        .await
        .ok();
    plan_by_batch(&node);
    node.receive(Document::Entrants(EntrantsPage::new(
        ExamId::of(EXAM),
        0,
        Vec::new(),
    )));
    node.sign_in(CANDIDATE, CODE).await.ok();
    assert_eq!(
        node.feed
            .erase_former_candidates(|_, _, _| false, |_| Ok(()))
            .unwrap(),
        1
    );
    node.stop().await;

    let node = Node::start(directory.path().to_owned(), Settings::default(), documents()).await;
    let resumed = node.post("sittings/1/start", &token, &json!({})).await;
    assert_eq!(resumed.problem(403), "not-registered");
    node.post("attempt/responses", &token, &answer(2, json!({ "choices": [1] })))
        .await
        .ok();
    let held = node.get("attempt", &token).await.ok();
    assert_eq!(held["responses"].as_array().unwrap().len(), 2);
    node.stop().await;
}

#[tokio::test]
async fn a_running_exam_keeps_nobody_from_an_old_roster_who_has_not_begun() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    node.started().await;
    let catalogue = node.feed.catalogue();
    let is_needed = |id, batch: &str| {
        let former = Candidate {
            id,
            batch: batch.into(),
            ..catalogue.person(KEY.candidate).unwrap().clone()
        };
        eligibility::is_needed(
            &catalogue,
            node.attempts.table(),
            &former,
            KEY.sitting,
            Instant(OPENS),
        )
    };
    assert!(is_needed(CandidateId(5), "") && is_needed(KEY.candidate, "morning"));
    assert!(!is_needed(CandidateId(5), "morning"));
    node.stop().await;
}

//! After the board has closed an exam, nobody opens its attempts again or gives them time. Answers are still kept.

use std::{net::Ipv4Addr, time::Duration};

use axum::response::IntoResponse;
use protocol::{
    amendment::{Amendment, BoardTime, SittingAmendment},
    exam::ExamId,
    feed::{Document, Reopening, TestNotice, Withdrawal},
    hall::{Day, EntryId, Hall},
    hash::Hash,
    ids::GrantId,
    time::Instant,
};
use serde_json::{Value, json};

use super::node::{EXAM, HOUR_MS, KEY, Node, OPENS, paper, token_of};
use crate::{
    attempts::{amended, ordered},
    service::{Caller, Error, ExtendForm, Invigilator, ReopenForm, Service},
};

async fn handed_in(node: &Node) {
    let token = token_of(&node.start_at(77).await);
    let submission = json!({ "submission": "0".repeat(32), "digest": Hash::sha256(b"").to_string() });
    node.post("attempt/submit", &token, &submission).await.ok();
}

/// The deadline, and whether it is handed in.
fn standing(node: &Node) -> (Option<Instant>, bool) {
    let slot = node.attempts.table().get(KEY).unwrap();
    slot.read(|state| (state.merged.deadline(), state.merged.submission().is_some()))
}

fn reopening() -> ReopenForm {
    ReopenForm {
        candidate: KEY.candidate,
        sitting: Some(KEY.sitting),
        minutes: 10,
        why: "a mistake".into(),
    }
}

fn more_time() -> ExtendForm {
    ExtendForm {
        candidates: vec![KEY.candidate],
        sitting: Some(KEY.sitting),
        minutes: 10,
        why: "a power cut".into(),
        ..ExtendForm::default()
    }
}

#[tokio::test]
async fn the_operator_neither_reopens_nor_extends_a_closed_exam() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let (service, operator) = (node.service(directory.path()), &Caller::Operator);
    handed_in(&node).await;
    service.reopen(operator, &reopening()).await.unwrap();
    node.close_exam();
    let before = standing(&node);

    let everybody = ExtendForm {
        candidates: Vec::new(),
        ..more_time()
    };
    for form in [more_time(), everybody] {
        assert!(matches!(
            service.extend(operator, form).await,
            Err(Error::Closed(_))
        ));
    }
    let in_any_sitting = ExtendForm {
        sitting: None,
        ..more_time()
    };
    let reply = service.extend(operator, in_any_sitting).await.unwrap();
    assert!(reply.refused[0].why.contains("the board has closed"), "{reply:?}");
    for sitting in [None, Some(KEY.sitting)] {
        let form = ReopenForm {
            sitting,
            ..reopening()
        };
        assert!(matches!(
            service.reopen(operator, &form).await,
            Err(Error::Closed(_))
        ));
    }
    assert_eq!(standing(&node), before);
    drop(service);
    node.stop().await;
}

#[tokio::test]
async fn nobody_begins_a_closed_test_whose_withdrawal_a_restore_has_lost() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    node.receive(Document::Test(
        ExamId::of(EXAM),
        TestNotice::new(true, false, None),
    ));
    node.close_exam();
    let token = node.signed_in().await;
    assert_eq!(
        node.get("sittings", &token).await.ok()["sittings"][0]["state"],
        "closed"
    );
    let refused = node.post("sittings/1/start", &token, &json!({})).await;
    assert_eq!(refused.problem(409), "closed");
    assert!(!node.attempts.table().has_begun(KEY));
    node.stop().await;
}

async fn invigilator(node: &Node, service: &Service) -> Invigilator {
    let key = Hash::blake3(b"district");
    node.receive(Document::TelephoneKey(key));
    let code = Hall::default().id().code(&key, Day::of(Instant(OPENS)));
    let form = serde_json::from_value(json!({ "name": "Meera", "code": code })).unwrap();
    let token = service.sign_in(Ipv4Addr::LOCALHOST.into(), &form, EntryId([2; 6]));
    service
        .invigilator(&token.await.unwrap(), EntryId([4; 6]))
        .unwrap()
}

#[tokio::test]
async fn the_hall_page_tells_a_closing_from_a_withdrawal_and_counts_late_answers() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let service = node.service(directory.path());
    let token = token_of(&node.start_at(77).await);
    let who = invigilator(&node, &service).await;
    let shown = || {
        let view = serde_json::to_value(service.hall_view(&who, None, "")).unwrap();
        json!([view["exams"][0]["state"], view["seats"][0]["late"]])
    };
    let save = |seq: u32| json!({ "responses": [{ "item": 1, "seq": seq, "response": { "choice": seq } }] });
    node.post("attempt/responses", &token, &save(1)).await.ok();
    node.receive(Document::Withdrawal(Withdrawal {
        paper: paper(),
        reason: "The test is over.".into(),
    }));
    assert_eq!(shown(), json!(["stopped", 0]));
    node.close_exam();
    assert_eq!(shown(), json!(["closed", 0]));
    node.clock.advance(Duration::from_millis(HOUR_MS as u64 + 60_000));
    node.post("attempt/responses", &token, &save(2)).await.ok();
    assert_eq!(shown(), json!(["closed", 1]));
    drop(service);
    node.stop().await;
}

#[tokio::test]
async fn the_hall_page_stops_offering_time_and_is_told_why() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let service = node.service(directory.path());
    node.start_at(77).await;
    let who = invigilator(&node, &service).await;
    let offered = || {
        let view = serde_json::to_value(service.hall_view(&who, None, "")).unwrap();
        json!([view["seats"][0]["extendable"], view["seats"][0]["closed"]])
    };
    assert_eq!(offered(), json!([true, false]));
    node.close_exam();
    assert_eq!(offered(), json!([false, true]));

    let extended = service.extend(&who.caller(), more_time()).await;
    let reopened = service.reopen(&who.caller(), &reopening()).await;
    for error in [extended.unwrap_err(), reopened.unwrap_err()] {
        let reply = error.into_response();
        assert_eq!(reply.status(), 409);
        let body = axum::body::to_bytes(reply.into_body(), 1024).await.unwrap();
        assert_eq!(serde_json::from_slice::<Value>(&body).unwrap()["kind"], "closed");
    }
    drop(service);
    node.stop().await;
}

#[tokio::test]
async fn the_centres_order_does_not_reopen_a_closed_exam() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    handed_in(&node).await;
    node.receive(Document::Reopenings(vec![Reopening {
        id: GrantId(7),
        attempt: KEY,
        submitted: Instant(OPENS + HOUR_MS),
        left_ms: 0,
        lapses: Instant(OPENS + HOUR_MS),
        why: "a mistake".into(),
    }]));
    let while_open = node.feed.catalogue();
    node.close_exam();
    ordered::carry_out_all(&node.attempts, &node.feed.catalogue()).await;
    assert!(standing(&node).1);
    ordered::carry_out_all(&node.attempts, &while_open).await;
    assert!(!standing(&node).1, "only the closing kept it from that");
    node.stop().await;
}

#[tokio::test]
async fn the_boards_time_does_not_extend_a_closed_exam() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    node.start_at(77).await;
    let time = BoardTime {
        late_ms: 0,
        more_ms: 600_000,
    };
    node.receive(Document::Amendment(SittingAmendment {
        sitting: KEY.sitting,
        order_secret: node.feed.catalogue().sittings[&KEY.sitting].order_secret,
        amendment: Amendment {
            time,
            ..Amendment::default()
        },
    }));
    let (while_open, before) = (node.feed.catalogue(), standing(&node));
    node.close_exam();
    amended::give_time(&node.attempts, &node.feed.catalogue()).await;
    assert_eq!(standing(&node), before);
    amended::give_time(&node.attempts, &while_open).await;
    assert!(standing(&node).0 > before.0, "only the closing kept it from that");
    node.stop().await;
}

#[tokio::test]
async fn a_device_still_saves_its_answers_in_a_closed_exam() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let token = token_of(&node.start_at(77).await);
    node.clock.advance(Duration::from_millis(HOUR_MS as u64 + 60_000));
    node.close_exam();
    let save = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 2 } }] });
    node.post("attempt/responses", &token, &save).await.ok();
    let slot = node.attempts.table().get(KEY).unwrap();
    let kept = slot.read(|state| {
        let attempt = state.unpack();
        attempt.responses(protocol::merge::LatePolicy::CountLate).count()
    });
    assert_eq!(kept, 1);
    node.stop().await;
}

#[tokio::test]
async fn a_sign_in_leaves_a_record_only_while_the_exam_is_open() {
    for is_closed in [false, true] {
        let directory = tempfile::tempdir().unwrap();
        let node = Node::open(&directory).await;
        if is_closed {
            node.close_exam();
        }
        node.signed_in().await;
        assert_eq!(node.attempts.table().get(KEY).is_none(), is_closed);
        node.stop().await;
    }
}

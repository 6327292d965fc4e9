//! Which cases an order decides, and what both officers are told of that.

use exams::Hold;
use protocol::ids::CandidateId;
use serde_json::{Value, json};
use state::{
    Act, Command, SubjectCommand,
    results::{Order, ResultCommand},
};

use super::{
    board::{Board, Mode, PAPER, RIGHT, refused, tet},
    cases::{entry, listed, report},
};

/// A closed exam of three, with a report of unfair means about candidate 2.
async fn reported() -> Board {
    let board = Board::over(Mode::Exam, PAPER, &[1, 2, 3]).await;
    for candidate in [1, 2, 3] {
        board.sit(1, candidate, RIGHT).await;
    }
    board
        .record(0, (1, 2), entry(2, report("Read from a phone")))
        .await;
    board.close().await;
    board
}

async fn ask(board: &Board, kind: &str, candidates: &[u32]) -> Result<Value, String> {
    let body = json!({ "kind": kind, "candidates": candidates, "reason": format!("To {kind}") });
    board.post("asha", "exams/tet/orders", body).await
}

/// Approves the one request that waits, and returns the preview that the second officer read.
async fn approve(board: &Board) -> Value {
    let waiting = board.get("bala", "approvals").await.unwrap();
    let path = format!("approvals/{}", waiting[0]["id"].as_str().unwrap());
    let mut request = board.get("bala", &path).await.unwrap();
    board.approve().await;
    request["order"].take()
}

async fn give(board: &Board, kind: &str, candidates: &[u32]) -> Value {
    ask(board, kind, candidates).await.unwrap();
    approve(board).await
}

/// Each case of a preview as its candidates, and whether the order decides it.
fn cases_in(preview: &Value) -> Value {
    let cases = preview["cases"].as_array().unwrap().iter();
    cases
        .map(|one| json!([one["candidates"], one["is_decided"]]))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn routine_orders_clear_nobody_of_a_report_or_a_disqualification_unseen() {
    let board = reported().await;
    assert_eq!(
        cases_in(&give(&board, "withhold", &[1, 2, 3]).await),
        json!([[[2], true]])
    );
    assert!(board.audit().contains("which decides case 1-1-020202020202"));
    let reinstated = give(&board, "reinstate", &[1, 2, 3]).await;
    assert_eq!(cases_in(&reinstated), json!([[[2], false]]));
    assert_eq!(reinstated["lifted"], json!([]));
    assert_eq!(
        listed(&board, "asha", "").await,
        json!([["unfair-means", [2], null]])
    );

    give(&board, "disqualify", &[2]).await;
    assert_eq!(cases_in(&give(&board, "withhold", &[1, 2, 3]).await), json!([]));
    assert_eq!(
        listed(&board, "asha", "all=true").await,
        json!([["unfair-means", [2], "disqualified"]])
    );
    assert_eq!(
        give(&board, "reinstate", &[1, 2, 3]).await["lifted"],
        json!([{ "candidate": 2, "name": "Teacher 2", "reason": "To disqualify" }])
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_that_arrives_after_the_request_needs_another_order() {
    let board = reported().await;
    let late = board.frame(0, (1, 3), entry(3, report("Had notes"))).await;
    ask(&board, "withhold", &[2, 3]).await.unwrap();
    board.deliver(late).await;
    assert_eq!(
        cases_in(&approve(&board).await),
        json!([[[2], true], [[3], false]])
    );
    assert_eq!(
        listed(&board, "asha", "").await,
        json!([["unfair-means", [3], null]])
    );
    give(&board, "withhold", &[2, 3]).await;
    assert_eq!(listed(&board, "asha", "").await, json!([]));
    refused(ask(&board, "withhold", &[2, 3]).await, "changes nobody's status");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_order_of_level_9_decides_as_it_did_and_its_preview_says_so() {
    let board = reported().await;
    for (kind, outcome) in [(Hold::Withhold, "withheld"), (Hold::Reinstate, "reinstated")] {
        let order = Order {
            kind,
            candidates: [CandidateId(2)].into(),
            reason: "Inquiry".into(),
        };
        let act = Act::Subject(SubjectCommand::Results(ResultCommand::Order(tet(), order)));
        board
            .propose(Command::Decide {
                act,
                officer: Some("asha".into()),
            })
            .await;
        assert_eq!(cases_in(&approve(&board).await), json!([[[2], true]]));
        assert_eq!(
            listed(&board, "asha", "all=true").await,
            json!([["unfair-means", [2], outcome]])
        );
    }
    board.stop().await;
}

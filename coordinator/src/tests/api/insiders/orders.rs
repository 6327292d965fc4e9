//! What orders do before and after the closing, which cases they decide, and what both officers are told.

use serde_json::{Value, json};

use super::{
    board::{Board, PAPER, RIGHT, WRONG, refused},
    cases::{entry, listed, report},
};

/// A closed exam of three, with a report of unfair means about candidate 2.
async fn reported() -> Board {
    let board = Board::over(PAPER, &[1, 2, 3]).await;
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

fn adjustment(effect: &Value) -> Value {
    json!({ "effect": effect, "reason": "High Court" })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn orders_before_the_closing_tell_nothing_of_the_key_and_count_afterwards() {
    let board = Board::over(PAPER, &[1, 2, 3, 4, 5]).await;
    let award = adjustment(&json!({ "award": { "candidates": { "1": "1", "2": "1" } } }));
    let previews = async || {
        let withhold = json!({ "kind": "withhold", "candidates": [1, 2], "reason": "Documents" });
        let annul = adjustment(&json!({ "annul": { "sitting": 1, "candidates": [1, 2] } }));
        let mut all = Vec::new();
        for (path, body) in [
            ("orders", withhold),
            ("adjustments", award.clone()),
            ("adjustments", annul),
        ] {
            let mut one = board
                .post("asha", &format!("exams/tet/{path}/preview"), body)
                .await
                .unwrap();
            one["cases"].take();
            all.push(one);
        }
        all
    };
    let unanswered = previews().await;
    for (id, given) in [(1, RIGHT), (2, WRONG), (3, RIGHT), (4, RIGHT)] {
        board.sit(1, id, given).await;
    }
    assert_eq!(previews().await, unanswered);
    assert!(
        unanswered
            .iter()
            .all(|one| one["people"][1]["name"] == "Teacher 2")
    );

    board
        .post("asha", "exams/tet/adjustments", award.clone())
        .await
        .unwrap();
    board.approve().await;
    give(&board, "withhold", &[3]).await;
    refused(ask(&board, "withhold", &[3]).await, "changes nobody's status");
    give(&board, "disqualify", &[4, 5]).await;
    assert_eq!(give(&board, "reinstate", &[4]).await["lifted"][0]["candidate"], 4);
    // Neither does that reinstatement undo the later removal of 4, nor does the removal of 5 undo their disqualification.
    for id in [4, 5] {
        board
            .post(
                "asha",
                &format!("candidates/{id}/remove?exam=tet"),
                json!({ "reason": "An impersonator" }),
            )
            .await
            .unwrap();
    }
    board.close().await;
    assert_eq!(
        board.statuses().await,
        [
            "1 3/3  scored 1",
            "2 1/3  scored 3",
            "3 /  withheld ",
            "4 /  disqualified ",
            "5 /  disqualified "
        ]
    );
    board.both("publications", json!({ "stage": "interim" })).await;
    board.verified(1).await;
    give(&board, "reinstate", &[4]).await;
    assert_eq!(board.statuses().await[3], "4 3/3  scored 1");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_award_takes_two_officers_counts_once_and_can_be_revoked() {
    let board = Board::over(PAPER, &[1, 2, 3]).await;
    board.sit(1, 1, WRONG).await;
    board.sit(1, 2, RIGHT).await;
    board.close().await;
    board
        .both("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    let award = json!({ "award": { "marks": "2", "candidates": { "1": null, "2": null, "3": null } } });
    let preview = board
        .post("asha", "exams/tet/adjustments/preview", adjustment(&award))
        .await
        .unwrap();
    assert_eq!(preview["difference"]["now_qualified"], 1);
    assert_eq!(
        preview["warnings"],
        json!([
            "the award adds nothing while no attempt counts for candidate 3",
            "the maximum limits the award for candidate 2"
        ])
    );
    board.both("adjustments", adjustment(&award)).await;
    assert_eq!(board.statuses().await[0], "1 2/3 1.8 qualified 2");
    assert!(
        board
            .text("exams/tet/results/1")
            .await
            .contains("awards add 2, which makes 2 of 3")
    );
    board.both("publications", json!({ "stage": "interim" })).await;
    assert!(
        board
            .verified(1)
            .await
            .listed
            .contains(&"qualified only by awarded marks: candidate 1".to_owned())
    );

    refused(
        board
            .post("asha", "exams/tet/adjustments", adjustment(&award))
            .await,
        "order 1 awards these marks",
    );
    board
        .both("adjustments", adjustment(&json!({ "revoke": 1 })))
        .await;
    slips_are_refused(&board).await;
    assert_eq!(board.statuses().await[0], "1 0/3 1.8 not-qualified 2");
    let listed = board.get("auditor", "exams/tet/orders").await.unwrap();
    assert_eq!(
        json!([listed[0]["standing"], listed[0]["marks"]["1"], listed[1]["kind"]]),
        json!([0, "2", "revoke"])
    );
    board.both("publications", json!({ "stage": "interim" })).await;
    board.verified(2).await;
    board.stop().await;
}

/// Order 2 has revoked order 1.
async fn slips_are_refused(board: &Board) {
    let ask = async |effect: Value| {
        board
            .post("asha", "exams/tet/adjustments", adjustment(&effect))
            .await
    };
    for (effect, words) in [
        (json!({ "revoke": 1 }), "revoked already"),
        (json!({ "revoke": 2 }), "itself a revocation"),
        (json!({ "revoke": 3 }), "no annulment or award with the number 3"),
        (
            json!({ "award": { "candidates": { "1": null } } }),
            "no marks are given",
        ),
        (json!({ "award": { "candidates": { "1": "-1" } } }), "more than 0"),
        (
            json!({ "award": { "marks": "1", "candidates": { "1": "2" } } }),
            "leave one of the two out",
        ),
    ] {
        refused(ask(effect).await, words);
    }
}

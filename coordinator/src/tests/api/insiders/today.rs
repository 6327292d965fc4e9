//! An exam's next step and the problems on Today, after its closing and after its final result.

use std::time::Duration;

use serde_json::{Value, json};

use super::board::{Board, ESSAY, PAPER, RIGHT, WRONG};

impl Board {
    /// Asserts whether a revised result is due, at each place that reports it.
    async fn assert_revision(&self, is_due: bool, after: &str) {
        let get = async |path| self.get("asha", path).await.unwrap();
        let flag = if is_due { json!(true) } else { Value::Null };
        assert_eq!(get("exams/tet").await["needs_revision"], flag, "{after}");
        assert_eq!(get("exams").await[0]["needs_revision"], flag, "{after}");
        let step = get("exams/tet/result-progress").await["step"].take();
        assert_eq!(step == "done", !is_due, "{after}: {step}");
        assert_eq!(self.has_outdated_result("status").await, is_due, "{after}");
    }

    async fn has_outdated_result(&self, path: &str) -> bool {
        let reply = self.get("asha", path).await.unwrap();
        reply.to_string().contains("result-outdated")
    }

    /// Asserts that a revised result is the next step, and that publishing one ends that.
    async fn revise(&self, after: &str) {
        self.assert_revision(true, after).await;
        let progress = self.get("asha", "exams/tet/result-progress").await.unwrap();
        assert_eq!(progress["step"], "revise", "{after}");
        self.both("publications", json!({ "stage": "correction", "note": after }))
            .await;
        self.assert_revision(false, after).await;
    }

    async fn decide(&self, path: &str, body: Value) {
        let _ = self.post("asha", path, body).await;
        self.approve().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whatever_changes_a_final_result_asks_for_a_revised_one() {
    let board = Board::over(PAPER, &[1, 2, 3, 101]).await;
    board.sit(1, 1, RIGHT).await;
    board.sit(1, 2, WRONG).await;
    board.close().await;
    board
        .both("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    board.both("publications", json!({ "stage": "final" })).await;
    board.assert_revision(false, "the final result").await;

    let order = |kind| json!({ "kind": kind, "candidates": [1], "reason": "Documents" });
    board.both("orders", order("withhold")).await;
    // Today finds it without anybody opening the exam.
    let mut polls = 0..600;
    while !board.has_outdated_result("overview").await {
        polls.next().expect("Today never listed the problem");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    board.both("orders", order("reinstate")).await;
    board.assert_revision(false, "an order that was taken back").await;

    board.both("orders", order("disqualify")).await;
    board
        .both("publications", json!({ "stage": "provisional" }))
        .await;
    board.revise("a disqualification").await;
    board
        .send("asha", "papers/1v1/key", "item,key\n1,A\n")
        .await
        .unwrap();
    board.approve().await;
    board.revise("a key correction").await;
    board
        .both("rules", json!({ "pass": "30%", "rounding": "exact" }))
        .await;
    board.revise("new rules").await;
    let award = json!({ "effect": { "award": { "candidates": { "2": "1" } } }, "reason": "Court" });
    board.both("adjustments", award).await;
    board.revise("an award").await;
    let details = json!({ "details": [{ "candidate": 2, "category": "ST" }] });
    board.except(details).await.unwrap();
    board.revise("an exception").await;
    let cancel = json!({ "change": { "kind": "cancel" }, "districts": ["pune"], "reason": "Flood" });
    board.decide("sittings/1/changes", cancel).await;
    board.revise("a cancellation").await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_after_the_final_result_ask_for_a_revised_one() {
    let board = Board::closed(&[(1, RIGHT)]).await;
    board.both("publications", json!({ "stage": "final" })).await;
    board.assert_revision(false, "the final result").await;
    board.answer_again(1, 1, WRONG).await;
    board.revise("late answers").await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_changed_mark_or_tolerance_asks_for_a_revised_result() {
    let board = Board::over(ESSAY, &[1]).await;
    board.write_essay(1).await;
    board.close().await;
    for marker in ["meena", "nitin"] {
        board.mark(marker, marker, 4).await.unwrap();
    }
    board.both("publications", json!({ "stage": "final" })).await;
    let tolerance = |marks| json!({ "item": 1, "tolerance": marks });
    board.decide("sittings/1/tolerance", tolerance("2")).await;
    board
        .assert_revision(false, "a tolerance that changes no mark")
        .await;
    board.mark("meena", "meena", 6).await.unwrap();
    board.revise("a new mark").await;
    board.decide("sittings/1/tolerance", tolerance("1")).await;
    board
        .assert_revision(true, "a tolerance that asks for a moderator")
        .await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_closed_exam_does_not_run_before_its_resit_opens() {
    let board = Board::over(PAPER, &[1, 2]).await;
    board.close().await;
    board.send("setter", "papers?title=Resit", PAPER).await.unwrap();
    let [opens, closes] = [48, 50].map(|hours| Board::now() + hours * 3_600_000);
    let resit =
        json!({ "paper": "2v1", "opens": opens, "closes": closes, "candidates": [1], "reason": "Power cut" });
    board.decide("sittings/1/resits", resit).await;
    let step = async || board.get("asha", "exams").await.unwrap()[0]["step"].take();
    assert_eq!(step().await, "release");
    board.release("2v1").await;
    assert_eq!(step().await, "ready");
    board.stop().await;
}

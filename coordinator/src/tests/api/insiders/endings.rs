//! When a sitting ends, and what a closing says until then.

use ops_api::SittingRow;
use protocol::time::Instant;
use serde_json::json;

use super::board::{Board, PAPER, RIGHT, refused};

impl Board {
    async fn only_sitting(&self) -> SittingRow {
        serde_json::from_value(self.get("asha", "sittings").await.unwrap()[0].take()).unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refused_closing_says_for_whom_it_waits_and_until_when() {
    let board = Board::with_paper(PAPER).await;
    board.enrol(&[1, 2]).await;
    let patch = json!({ "patch": { "extra_permille": 500 } });
    board
        .post("asha", "candidates/2/registrations", patch)
        .await
        .unwrap();
    board.plan("asha", "1v1", "real", -60..-1).await.unwrap();
    board.release("1v1").await;
    let until = state::time_in_india(Instant(board.only_sitting().await.closes + 15 * 60_000));
    for words in ["1 candidate has extra time", &until] {
        refused(board.post("asha", "exams/tet/closing", json!({})).await, words);
    }
    board.stop().await;

    let board = Board::running(PAPER, &[1, 2, 3]).await;
    let close = async || board.post("asha", "exams/tet/closing", json!({})).await;
    board.sit(1, 1, RIGHT).await;
    refused(close().await, "2 candidates have not begun");
    board.begin(0, 1, 2, RIGHT).await;
    refused(close().await, "1 candidate has begun and not handed in");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn extra_time_moves_the_end_and_lengthens_the_attempt_once_all_have_it() {
    let board = Board::running(PAPER, &[1, 101]).await;
    for (district, minutes) in [("mumbai", 30), ("pune", 40)] {
        let more = json!({ "change": { "kind": "more-time", "seconds": 600 }, "districts": [district], "reason": "A power cut" });
        board.post("asha", "sittings/1/changes", more).await.unwrap();
        board.approve().await;
        let row = board.only_sitting().await;
        assert_eq!(
            (row.ends() - row.closes, row.extended_duration_ms()),
            (600_000, minutes * 60_000)
        );
    }
    board.stop().await;
}

//! What changes at single venues do to the results.

use serde_json::json;

use super::{ALPHA, BETA, Board, PAPER, RIGHT, at, board, change, seat};

/// Each candidate's total and status.
async fn statuses(board: &Board) -> Vec<String> {
    let csv = board.text("exams/tet/results").await;
    let row = |line: &str| {
        let cells: Vec<_> = line.split(',').collect();
        format!("{} {}", cells[3], cells[6]).trim().to_owned()
    };
    csv.lines().skip(1).map(row).collect()
}

async fn publish(board: &Board, stage: &str) {
    board
        .post("asha", "exams/tet/publications", json!({ "stage": stage }))
        .await
        .unwrap();
    board.approve().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cancellation_and_a_reserve_at_single_venues_reach_the_published_result() {
    let board = board(-300..-240).await;
    for (node, id) in [(ALPHA, 1), (ALPHA, 2), (0, 6)] {
        board.record(node, (1, id), board.whole_attempt(1, RIGHT)).await;
    }
    change(&board, at(&json!({ "kind": "cancel" }), &["Alpha"])).await;
    reserve_at_beta(&board).await;

    let opens = Board::now() - 60_000;
    let resit = json!({ "venues": ["Alpha", "Gamma"], "paper": "3v1", "opens": opens, "closes": opens + 1_800_000, "reason": "No power" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    assert_eq!(
        board.get("asha", "sittings/3").await.unwrap()["named"],
        json!([1, 2, 3, 6])
    );
    board.release("3v1").await;
    // 1 sits it elsewhere. 6 is sent to Alpha, where it fails again, and must not lose the first attempt by that seat.
    for (id, venue) in [(1, "Gamma"), (6, "Alpha")] {
        seat(&board, id, venue).await.unwrap();
    }
    board.record(0, (3, 1), board.whole_attempt(3, [1, 1, 1])).await;
    let cancel = at(&json!({ "kind": "cancel" }), &["Alpha"]);
    board.post("asha", "sittings/3/changes", cancel).await.unwrap();
    board.approve().await;
    board.close().await;
    let rules = json!({ "papers": { "1v1": "base", "2v1": "as-scored", "3v1": "as-scored" } });
    board.post("asha", "exams/tet/rules", rules).await.unwrap();
    board.approve().await;
    assert_eq!(
        statuses(&board).await,
        [
            "2 scored",
            "cancelled",
            "cancelled",
            "3 scored",
            "3 scored",
            "3 scored"
        ]
    );
    for (id, has_missed) in [(1, false), (2, true), (4, false)] {
        let explained = board
            .get("asha", &format!("exams/tet/results/{id}"))
            .await
            .unwrap();
        assert_eq!(
            explained["steps"]
                .to_string()
                .contains("named for the resit in sitting 3"),
            has_missed
        );
    }
    both_publications_verify(&board).await;
    board.stop().await;
}

async fn both_publications_verify(board: &Board) {
    publish(board, "provisional").await;
    let listed = board.verified(1).await.listed.join("\n");
    assert!(
        listed.contains("sitting 1 is cancelled at alpha in district 1: No power"),
        "{listed}"
    );
    let sheet = board.sheets().remove(0);
    let places = sheet
        .attempts
        .iter()
        .map(|one| one.place.as_ref().unwrap().seat[0].as_str());
    assert_eq!(places.collect::<Vec<_>>(), ["Alpha", "Gamma"]);

    change(board, at(&json!({ "kind": "cancel" }), &["mumbai/Beta"])).await;
    assert_eq!(statuses(board).await[3..5], ["cancelled", "cancelled"]);
    publish(board, "provisional").await;
    assert!(
        board
            .verified(2)
            .await
            .listed
            .join("\n")
            .contains("sitting 2 is cancelled at beta")
    );
}

/// 4 and 5 sit it late. Paper 3v1 is for the resit.
async fn reserve_at_beta(board: &Board) {
    for title in ["Reserve", "Resit"] {
        let paper = PAPER.replace("C,SECRET", "A,SECRET").replace("SECRET", title);
        board
            .send("setter", &format!("papers?title={title}"), &paper)
            .await
            .unwrap();
    }
    change(
        board,
        at(
            &json!({ "kind": "start-late", "seconds": 300 * 60 }),
            &["mumbai/Beta"],
        ),
    )
    .await;
    change(
        board,
        at(&json!({ "kind": "paper", "paper": "2v1" }), &["mumbai/Beta"]),
    )
    .await;
    board
        .cluster
        .until(|state| state.is_released("2v1".parse().unwrap()).then_some(()))
        .await;
    for id in [4, 5] {
        board
            .record(BETA, (2, id), board.whole_attempt(2, [1, 1, 4]))
            .await;
    }
}

//! What an exception, a resit's closing and the next publication sign beyond what was asked for.

use serde_json::json;

use super::board::{Board, PAPER, RIGHT};

/// Publishes, and returns what the preview and the verifier list.
async fn published(board: &Board) -> [String; 2] {
    let body = json!({ "stage": "provisional" });
    let preview = board
        .post("asha", "exams/tet/publications/preview", body.clone())
        .await
        .unwrap();
    board.post("asha", "exams/tet/publications", body).await.unwrap();
    board.approve().await;
    [
        preview["changes"].to_string(),
        board.verified(1).await.listed.join("\n"),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_logs_show_and_sign_whom_they_reach_outside_their_district_and_what_was_renamed() {
    let board = Board::over(PAPER, &[1, 2, 101]).await;
    let mut late = Vec::new();
    for candidate in [1, 2, 101, 999] {
        late.push(
            board
                .frame(0, (1, candidate), board.whole_attempt(1, RIGHT))
                .await,
        );
    }
    board.close().await;
    for frame in late {
        board.deliver(frame).await;
    }
    let body = json!({ "admit": { "logs": "mumbai" }, "reason": "No line" });
    let preview = async || {
        board
            .post("asha", "exams/tet/exceptions/preview", body.clone())
            .await
            .unwrap()
    };
    let first = preview().await;
    assert_eq!(
        [0, 1, 2, 3].map(|place| &first["sheets"][place]["candidate"]),
        [101, 999, 1, 2]
    );
    assert_eq!(
        json!([first["unusual"], first["signs_differently"]]),
        json!([2, []])
    );

    board
        .post("asha", "exams/tet", json!({ "title": "Paper II" }))
        .await
        .unwrap();
    board
        .post("asha", "districts/pune/rename", json!({ "name": "beed" }))
        .await
        .unwrap();
    let shown = preview().await["signs_differently"].to_string();
    board.except(body["admit"].clone()).await.unwrap();
    let listed = published(&board).await;
    for text in listed.iter().chain([&shown]) {
        assert!(
            text.contains("and is `Paper II`") && text.contains("district 2 was `pune` and is `beed`"),
            "{text}"
        );
    }
    for text in listed {
        assert!(
            text.contains("outside that district, to 2 candidates (101, 999)"),
            "{text}"
        );
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resits_closing_shows_what_one_officer_changed_before_the_resit_began() {
    let board = Board::over(PAPER, &[1, 2, 101]).await;
    board.close().await;
    board.send("setter", "papers?title=Resit", PAPER).await.unwrap();
    let resit = json!({ "paper": "2v1", "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [1, 2, 101], "reason": "Power cut" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    let moved = json!({ "exam": "tet", "patch": { "preferences": [1] } });
    board
        .post("asha", "candidates/101/registrations", moved)
        .await
        .unwrap();
    board
        .post("asha", "exams/tet", json!({ "board": "Another" }))
        .await
        .unwrap();
    board.release("2v1").await;
    for candidate in [1, 2, 101] {
        board.sit(2, candidate, RIGHT).await;
    }
    let preview = board.get("bala", "exams/tet/closing").await.unwrap();
    let shown = preview["signs_differently"].as_array().unwrap();
    assert_eq!(shown.len(), 2, "{preview}");
    assert!(shown[0].to_string().contains("and is `Another`"), "{preview}");
    assert_eq!(shown[1], "the district was `2` and is `1`: candidate 101");
    board.close().await;
    let [_, verified] = published(&board).await;
    assert!(
        verified.contains("candidate 101 of district 1: the district was `2` and is `1`"),
        "{verified}"
    );
    board.stop().await;
}

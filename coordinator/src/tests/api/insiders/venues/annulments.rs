//! A paper leaks at one venue, and two officers annul the sitting there.

use protocol::hall::{Correction, Deed, Seat};

use super::*;
use crate::tests::api::insiders::cases::entry;

fn annulment(mut whom: Value) -> Value {
    whom["sitting"] = 1.into();
    json!({ "effect": { "annul": whom }, "reason": "The paper leaked" })
}

/// The numbers that an annulment of sitting 1 would store.
async fn covered(board: &Board, whom: Value) -> Result<Value, String> {
    let preview = board
        .post("asha", "exams/tet/adjustments/preview", annulment(whom))
        .await?;
    Ok(preview["people"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["candidate"].clone())
        .collect())
}

/// 6 to 9 have their seats at Gamma.
async fn with_four_at_gamma(minutes: std::ops::Range<i64>) -> Board {
    let board = board(minutes).await;
    board.enrol(&[7, 8, 9]).await;
    for id in 7..=9 {
        seat(&board, id, "Gamma").await.unwrap();
    }
    board
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leak_at_a_venue_without_nodes_is_annulled_resat_elsewhere_by_half_and_published() {
    let board = with_four_at_gamma(-300..-240).await;
    for (id, node) in (1..).zip([ALPHA, ALPHA, ALPHA, BETA, BETA, 0, 0, 0, 0]) {
        board
            .record(
                node,
                (1, id),
                board.whole_attempt(1, if node == 0 { RIGHT } else { [3, 1, 1] }),
            )
            .await;
    }
    let cancel = at(&json!({ "kind": "cancel" }), &["Gamma"]);
    refused(
        board.post("asha", "sittings/1/changes/preview", cancel).await,
        "exam annul tet --sitting 1",
    );
    let order = annulment(json!({ "district": "mumbai", "venue": "gamma" }));
    board
        .post("asha", "exams/tet/adjustments", order.clone())
        .await
        .unwrap();
    board.approve().await;
    refused(
        board.post("asha", "exams/tet/adjustments", order).await,
        "already",
    );

    board
        .send("setter", "papers?title=Resit", &PAPER.replace("SECRET", "Other"))
        .await
        .unwrap();
    let [opens, closes] = [-1, 30].map(|minutes| Board::now() + minutes * 60_000);
    let resit =
        json!({ "candidates": [6, 7], "paper": "2v1", "opens": opens, "closes": closes, "reason": "Leak" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    board.release("2v1").await;
    for (id, given) in [(6, RIGHT), (7, WRONG)] {
        seat(&board, id, "Alpha").await.unwrap();
        board.record(ALPHA, (2, id), board.whole_attempt(2, given)).await;
    }
    board.close().await;
    assert_eq!(
        board.get("asha", "sittings/1/analysis").await.unwrap()["candidates"],
        5
    );
    board
        .both(
            "rules",
            json!({ "pass": "60%", "rounding": "exact", "papers": { "2v1": "as-scored" } }),
        )
        .await;
    board.both("publications", json!({ "stage": "interim" })).await;
    assert_eq!(
        board.statuses().await[4..],
        [
            "5 2/3 1.8 qualified 2",
            "6 3/3 1.8 qualified 1",
            "7 0/3 1.8 not-qualified 7",
            "8 /  cancelled ",
            "9 /  cancelled "
        ]
    );
    the_order_is_listed_and_its_revocation_warns_of_the_resit(&board).await;
    board.stop().await;
}

async fn the_order_is_listed_and_its_revocation_warns_of_the_resit(board: &Board) {
    let listed = board.verified(1).await.listed.join("\n");
    assert!(
        listed.contains("annulment of sitting 1 at Gamma (mumbai), for 4 candidates (6, 7, 8, 9)"),
        "{listed}"
    );
    let revocation = json!({ "effect": { "revoke": 1 }, "reason": "Set aside" });
    let preview = board
        .post("asha", "exams/tet/adjustments/preview", revocation)
        .await
        .unwrap();
    assert!(
        preview["warnings"]
            .to_string()
            .contains("unless you annul sitting 2"),
        "{preview}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_move_during_the_sitting_saves_anybody() {
    let board = with_four_at_gamma(-1..120).await;
    board.sit(1, 6, RIGHT).await;
    let correction = Correction {
        place: Some(Seat {
            hall: Hall {
                centre: "Gamma".into(),
                name: "Attic".into(),
            },
            label: "1".into(),
        }),
        ..Correction::default()
    };
    board
        .record(0, (1, 6), entry(1, Deed::Corrected(correction)))
        .await;
    for (id, venue) in [(7, "Alpha"), (1, "Gamma"), (1, "Alpha")] {
        seat(&board, id, venue).await.unwrap();
    }
    board
        .post(
            "asha",
            "candidates/8/remove?exam=tet",
            json!({ "reason": "Left" }),
        )
        .await
        .unwrap();
    assert_eq!(
        covered(&board, json!({ "venue": "Gamma" })).await,
        Ok(json!([1, 6, 7, 8, 9]))
    );
    assert_eq!(
        covered(&board, json!({ "venue": "Gamma", "hall": "attic" })).await,
        Ok(json!([6]))
    );
    for (whom, words) in [
        (json!({ "venue": "Gamma", "hall": "Cellar" }), "`Attic`, `Lab`"),
        (
            json!({ "venue": "Beta", "district": "pune" }),
            "no exam centre `Beta`",
        ),
        (json!({ "venue": "Gamma", "candidates": [1] }), "one of the two"),
        (json!({ "candidates": [1, 77] }), "does not have candidate 77"),
    ] {
        refused(covered(&board, whom).await, words);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_seat_after_the_sitting_neither_saves_nor_annuls_anybody() {
    let board = board(-300..-240).await;
    for (id, venue) in [(1, "Gamma"), (6, "Alpha")] {
        seat(&board, id, venue).await.unwrap();
    }
    assert_eq!(covered(&board, json!({ "venue": "Gamma" })).await, Ok(json!([6])));
    assert_eq!(
        covered(&board, json!({ "venue": "Alpha" })).await,
        Ok(json!([1, 2, 3]))
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_venue_is_annulled_after_the_closing_and_after_its_nodes_have_left() {
    let board = board(-300..-240).await;
    for (node, id) in [(ALPHA, 1), (BETA, 4)] {
        board.record(node, (1, id), board.whole_attempt(1, RIGHT)).await;
    }
    board.close().await;
    let node = board.read(|state| state.nodes_at(site("Beta")).next().unwrap().0);
    board
        .propose(Command::RemoveNode {
            node,
            token_key: protocol::hash::Hash([9; 32]),
        })
        .await;
    assert!(!board.read(|state| state.has_own_nodes(site("Beta"))));
    board
        .both("adjustments", annulment(json!({ "venue": "Beta" })))
        .await;
    // Beta never confirmed its delivery, but nobody waits for annulled answers.
    assert_eq!(
        board.statuses().await[3..5],
        ["4 /  cancelled ", "5 /  cancelled "]
    );
    board.stop().await;
}

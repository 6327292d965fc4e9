//! Key corrections by medium, and questions whose marks are spread over the rest.

use serde_json::{Value, json};

use super::board::{Board, PAPER, RIGHT};

const DROP_IN_URDU: &str = "item,dropped,mediums\n1,yes,Urdu\n";

/// Candidate 1 has the medium Urdu, 2 Kannada and 3 Marathi. All answer rightly, and the exam is closed.
async fn closed() -> Board {
    let board = Board::with_paper(PAPER).await;
    let entry = |(number, medium): (u32, &str)| {
        let patch = json!({ "name": "Teacher", "preferences": [1], "medium": medium });
        json!({ "number": number, "access_code": protocol::roster::access_code(rand::random()), "patch": patch })
    };
    let entries = json!({ "entries": ([(1, "ur"), (2, "kn"), (3, "mr")].map(entry)) });
    board
        .post("asha", "exams/tet/registrations", entries)
        .await
        .unwrap();
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    board.release("1v1").await;
    for candidate in 1..=3 {
        board.sit(1, candidate, RIGHT).await;
    }
    board.close().await;
    board
}

async fn correct(board: &Board, file: &str) -> Value {
    let corrected = board.send("asha", "papers/1v1/key", file).await.unwrap();
    board.approve().await;
    corrected
}

async fn preview(board: &Board, file: &str) -> Value {
    board.send("asha", "papers/1v1/key/preview", file).await.unwrap()
}

fn column<'a>(rows: &'a Value, name: &str) -> Vec<&'a str> {
    rows.as_array()
        .unwrap()
        .iter()
        .map(|row| row[name].as_str().unwrap())
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_officers_see_the_mediums_of_a_correction_and_a_later_one_keeps_them() {
    let board = closed().await;
    let file = "item,dropped,key,mediums\n1,yes,,ur kn\n2,,B,\n2,,A,ur\n";
    let shown = preview(&board, file).await;
    let places = ["question 2, except in Urdu", "question 1, only in Kannada, Urdu"];
    assert_eq!(column(&shown["changes"], "what"), places);
    assert_eq!(column(&shown["sittings"][0]["candidates"], "to"), ["2", "1", "2"]);
    assert!(
        shown["warnings"]
            .to_string()
            .contains("Urdu is not one of the paper's languages")
    );

    let corrected = board.send("asha", "papers/1v1/key", file).await.unwrap();
    assert_eq!(
        (&corrected["exam"], &corrected["mediums"]),
        (&json!("tet"), &json!(["kn", "ur"]))
    );
    let waiting = board.get("bala", "approvals").await.unwrap();
    let path = format!("approvals/{}", waiting[0]["id"].as_str().unwrap());
    let request = board.get("bala", &path).await.unwrap().to_string();
    assert!(places.iter().all(|place| request.contains(place)), "{request}");
    board.approve().await;

    assert_eq!(
        correct(&board, "item,bonus\n3,yes\n").await["mediums"],
        json!(["kn", "ur"])
    );
    let back = preview(&board, "item,dropped\n1,no\n").await;
    assert_eq!(column(&back["changes"], "what"), [places[1]]);
    assert!(column(&back["changes"], "before")[0].starts_with("dropped"));
    let exported = board.get("asha", "papers/1v1/content").await.unwrap();
    assert_eq!(exported["corrected_mediums"], json!(["kn", "ur"]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_for_one_medium_changes_only_its_results() {
    let board = closed().await;
    correct(&board, DROP_IN_URDU).await;
    assert_eq!(board.totals().await, ["2", "3", "3"]);
    correct(&board, "item,dropped\n1,yes\n").await;
    assert_eq!(board.totals().await, ["2", "2", "2"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn spreading_a_dropped_question_is_shown_and_explained() {
    let board = closed().await;
    correct(&board, "item,dropped\n1,yes\n").await;
    let file = "item,dropped\n1,spread\n";
    let shown = preview(&board, file).await;
    assert!(column(&shown["changes"], "after")[0].contains("spread over the rest"));
    assert_eq!(column(&shown["sittings"][0]["candidates"], "to"), ["3"; 3]);
    correct(&board, file).await;
    let explained = board.get("asha", "exams/tet/results/1").await.unwrap();
    assert_eq!(explained["result"]["marks"], json!({ "total": "3", "max": "3" }));
    assert!(
        explained["steps"]
            .to_string()
            .contains("multiplied by 3 and divided by 2")
    );
    board.stop().await;
}

//! Key corrections by medium, and what a sitting's own scores and merit list say of all that only an exam's results know.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::board::{Board, Mode, PAPER, RIGHT, WRONG, refused};

const DROP_IN_URDU: &str = "item,dropped,mediums\n1,yes,Urdu\n";

/// Candidate 1 has the medium Urdu, 2 Kannada and 3 Marathi. All answer rightly, and the exam is closed and scored.
async fn closed() -> Board {
    let board = Board::with_paper(Mode::Exam, PAPER).await;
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
    board.finish().await;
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

/// Those of the scores of sitting 1 that stand.
async fn warnings(board: &Board) -> Value {
    let sets = board.get("bala", "sittings/1/versions").await.unwrap();
    let standing = sets.as_array().unwrap().iter().find(|set| set["stands"] == true);
    standing.unwrap().get("warnings").cloned().unwrap_or(json!([]))
}

/// Each candidate's percentile and warnings, by number.
async fn merit(board: &Board, sittings: &str) -> Vec<[String; 2]> {
    let file = board
        .get("bala", &format!("normalised?sittings={sittings}"))
        .await
        .unwrap();
    let file = file.as_str().unwrap().trim_start_matches('\u{feff}');
    let rows = csv::Reader::from_reader(file.as_bytes()).into_deserialize::<BTreeMap<String, String>>();
    let mut rows: Vec<_> = rows.map(Result::unwrap).collect();
    rows.sort_by_key(|row| row["candidate"].clone());
    let cells = rows
        .iter()
        .map(|row| ["percentile", "warnings"].map(|name| row[name].clone()));
    cells.collect()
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
    assert_eq!(corrected["score_again"], json!([]));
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
async fn outside_an_exam_a_correction_by_medium_is_refused() {
    let board = Board::scored(Mode::Batch, &[(1, RIGHT)]).await;
    for path in ["papers/1v1/key/preview", "papers/1v1/key"] {
        refused(board.send("asha", path, DROP_IN_URDU).await, "for closed exams");
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scoring_refuses_a_key_by_medium_and_no_warning_asks_for_it() {
    let board = closed().await;
    correct(&board, DROP_IN_URDU).await;
    refused(board.score("asha", 1).await, "corrections for Urdu alone");
    refused(board.score("asha", 1).await, "parikshactl exam results tet");
    let said = warnings(&board).await;
    assert_eq!(column(&said, "kind"), ["mediums"]);
    assert_eq!(said[0]["outdated"], false);
    assert_eq!(merit(&board, "1").await[0][1], "mediums");

    // Once the question is dropped for everybody, one key scores all again.
    correct(&board, "item,dropped\n1,yes\n").await;
    assert_eq!(column(&warnings(&board).await, "kind"), ["key"]);
    board.score("asha", 1).await.unwrap();
    assert_eq!(board.totals().await, ["2", "2", "2"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scores_warn_of_orders_and_removals_until_all_are_reinstated() {
    let board = Board::running(Mode::Exam, PAPER, &[1, 2, 3]).await;
    for candidate in 1..=3 {
        board.sit(1, candidate, RIGHT).await;
    }
    let reason = json!({ "reason": "An impersonator" });
    board.post("asha", "candidates/3/remove", reason).await.unwrap();
    board.finish().await;
    assert!(
        warnings(&board)
            .await
            .to_string()
            .contains("(1 removed); the results of exam tet")
    );

    let order = async |kind: &str, candidates: Value| {
        let order = json!({ "kind": kind, "candidates": candidates, "reason": "Documents" });
        board.post("asha", "exams/tet/orders", order).await.unwrap();
        board.approve().await;
    };
    order("withhold", json!([1])).await;
    order("disqualify", json!([2])).await;
    let said = warnings(&board).await.to_string();
    assert!(said.contains("1 withheld, 1 disqualified, 1 removed"), "{said}");
    assert_eq!(merit(&board, "1").await, [["100.0000000", "orders"]; 3]);
    order("reinstate", json!([1, 2, 3])).await;
    assert!(!column(&warnings(&board).await, "kind").contains(&"orders"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_merit_list_keeps_its_numbers_and_warns_of_one_paper_in_two_small_slots() {
    let board = Board::with_paper(Mode::Batch, PAPER).await;
    board.send("setter", "papers?title=Other", PAPER).await.unwrap();
    let slots = [(1, "1v1", RIGHT), (2, "1v1", WRONG), (3, "2v1", RIGHT)];
    for (slot, paper, _) in slots {
        board.enrol(&[slot], &format!("b{slot}")).await;
        board
            .plan("asha", paper, &format!("b{slot}"), -1..120)
            .await
            .unwrap();
    }
    board.release("1v1").await;
    board.release("2v1").await;
    for (slot, _, given) in slots {
        board.sit(slot, slot, given).await;
    }
    for (slot, ..) in slots {
        board.score("asha", slot).await.unwrap();
    }
    let both = ["100.0000000", "same-paper; small-slot"];
    assert_eq!(
        merit(&board, "1,2,3").await,
        [both, both, ["100.0000000", "small-slot"]]
    );
    assert_eq!(merit(&board, "1").await, [["100.0000000", ""]]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn spreading_a_dropped_question_is_shown_explained_and_kept_from_stored_scores() {
    let board = closed().await;
    correct(&board, "item,dropped\n1,yes\n").await;
    let file = "item,dropped\n1,spread\n";
    let shown = preview(&board, file).await;
    assert!(column(&shown["changes"], "after")[0].contains("spread over the rest"));
    assert_eq!(column(&shown["sittings"][0]["candidates"], "to"), ["3"; 3]);
    assert_eq!(correct(&board, file).await["score_again"], json!([]));
    let explained = board.get("asha", "exams/tet/results/1").await.unwrap();
    assert_eq!(explained["result"]["marks"], json!({ "total": "3", "max": "3" }));
    assert!(
        explained["steps"]
            .to_string()
            .contains("multiplied by 3 and divided by 2")
    );
    refused(board.score("asha", 1).await, "with `spread` or `attempted`");
    board.stop().await;
}

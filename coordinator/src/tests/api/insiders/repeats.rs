//! A closed exam's questions are used again: everybody who decides is warned, and the closed exam notices nothing.

use results::publication::names;
use serde_json::{Value, json};

use super::board::{Board, PAPER, RIGHT, refused};

/// Two questions of [`PAPER`], typed again in another order, and a new one.
const RETYPED: &str = "key,stem,a,b,c,d\nB,Secret river,Tapi,Godavari,Krishna,Bhima\n\
    A,Largest lake?,Lonar,Powai,Rankala,Venna\nC,SECRET  capital?,Pune,Nagpur,Mumbai,Nashik\n";

#[track_caller]
fn says(reply: &Value, words: &str) {
    assert!(reply.to_string().contains(words), "{reply} lacks `{words}`");
}

/// Exam `tet` is closed on paper 1v1, with the unused reserve 2v1. Exam `next` has no sitting yet.
async fn after_the_closing() -> Board {
    let board = Board::with_paper(PAPER).await;
    board.enrol(&[1]).await;
    board
        .send(
            "setter",
            "papers?title=Reserve",
            &PAPER.replace("SECRET", "SPARE"),
        )
        .await
        .unwrap();
    let mut plan = Board::plan_body("1v1", "real", -600..-540);
    plan["reserve"] = "2v1".into();
    board.post("asha", "sittings", plan).await.unwrap();
    board.release("1v1").await;
    board.sit(1, 1, RIGHT).await;
    board.close().await;
    board
        .post(
            "asha",
            "exams/tet/rules",
            json!({ "pass": "60%", "rounding": "exact" }),
        )
        .await
        .unwrap();
    board.approve().await;
    board
        .post("asha", "exams", json!({ "name": "next", "title": "Next" }))
        .await
        .unwrap();
    board
}

/// A sitting of exam `next` that is over, so that it can be closed at once.
fn plan(paper: &str) -> Value {
    Board::plan_body_in("next", paper, "Later", -300..-240)
}

async fn read_by_the_second(board: &Board, asked: &Value) -> Value {
    let path = format!("approvals/{}", asked["request"].as_str().unwrap());
    board.get("bala", &path).await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn questions_that_are_imported_again_are_warned_of_at_the_plan_the_release_and_the_closing() {
    const WARNING: &str =
        "paper 3v1 repeats 2 of its 3 questions from paper 1v1, whose answer key has been open";
    let board = after_the_closing().await;
    board.send("setter", "papers?title=Again", RETYPED).await.unwrap();
    let expected = json!({ "kind": "repeated-questions", "paper": "3v1", "repeated": 2, "questions": 3, "sources": ["1v1"] });

    let mut other = plan("2v1");
    let unwarned = board
        .post("asha", "sittings/preview", other.clone())
        .await
        .unwrap();
    assert!(!unwarned.to_string().contains("repeated"), "{unwarned}");
    other["reserve"] = "3v1".into();
    assert_eq!(
        board.post("asha", "sittings/preview", other).await.unwrap()[0],
        expected
    );
    let resit = json!({ "paper": "3v1", "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [1], "reason": "x" });
    says(
        &board
            .post("asha", "sittings/1/resits/preview", resit)
            .await
            .unwrap(),
        WARNING,
    );
    assert_eq!(
        board.post("asha", "sittings", plan("3v1")).await.unwrap()["warnings"][0],
        expected
    );

    assert_eq!(
        board.get("asha", "papers/3v1/repeats").await.unwrap()["repeated"],
        2
    );
    let asked = board.send("asha", "papers/3v1/release", "").await.unwrap();
    says(&read_by_the_second(&board, &asked).await, WARNING);
    board.approve().await;

    says(&board.get("asha", "exams/next/closing").await.unwrap(), WARNING);
    let asked = board.post("asha", "exams/next/closing", json!({})).await.unwrap();
    says(&read_by_the_second(&board, &asked).await, WARNING);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_later_version_does_not_lock_a_closed_exam() {
    let board = after_the_closing().await;
    let results = board.text("exams/tet/results").await;
    board
        .send(
            "setter",
            "papers?title=TET&version_of=1",
            &PAPER.replace("SECRET", "Which"),
        )
        .await
        .unwrap();
    let planned = board.post("asha", "sittings", plan("1v2")).await.unwrap();
    assert_eq!(planned["warnings"][0]["sources"], json!(["1v1"]));

    assert_eq!(board.text("exams/tet/results").await, results);
    assert_eq!(board.totals().await, ["3"]);
    let correction = "item,key\n1,B\n";
    refused(
        board.send("asha", "papers/1v2/key/preview", correction).await,
        "closed exam next",
    );
    let preview = board
        .send("asha", "papers/1v1/key/preview", correction)
        .await
        .unwrap();
    assert_eq!(preview["sittings"][0]["sitting"], 1, "{preview}");
    board.send("asha", "papers/1v1/key", correction).await.unwrap();
    board.approve().await;
    assert_eq!(board.totals().await, ["2"]);
    let order = json!({ "kind": "disqualify", "candidates": [1], "reason": "Impersonation" });
    board.post("asha", "exams/tet/orders", order).await.unwrap();
    board.approve().await;
    assert!(board.text("exams/tet/results").await.contains("disqualified"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unused_reserve_that_a_later_exam_opens_stays_out_of_the_earlier_exams_publication() {
    let board = after_the_closing().await;
    board.post("asha", "sittings", plan("2v1")).await.unwrap();
    let preview = board.post("asha", "papers/2v1/release/preview", json!({})).await;
    says(&preview.unwrap()["warnings"], "not of one exam");
    board.release("2v1").await;
    board.post("asha", "exams/next/closing", json!({})).await.unwrap();
    board.approve().await;
    let reserve = "2v1".parse().unwrap();
    board.cluster.until(|state| state.key_opened(reserve)).await;
    assert!(board.read(|state| state.exam_of_paper(reserve) == Some("next")));

    board
        .post("asha", "exams/tet/publications", json!({ "stage": "interim" }))
        .await
        .unwrap();
    board.approve().await;
    let keys = board
        .text(&format!("exams/tet/publications/1/files/{}", names::KEYS))
        .await;
    assert_eq!(keys.lines().count(), 1, "{keys}");
    assert!(keys.contains(r#"{"paper":1,"version":1}"#), "{keys}");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_officer_cannot_test_guessed_questions_against_a_sealed_paper() {
    let board = Board::with_paper(PAPER).await;
    board.send("asha", "papers?title=Guess", PAPER).await.unwrap();
    board.create_exam("guess", "Guess").await;
    let past = Board::plan_body_in("guess", "2v1", "nobody", -300..-240);
    board.post("asha", "sittings", past).await.unwrap();
    let repeats = async || board.get("asha", "papers/1v1/repeats").await.unwrap();
    assert!(repeats().await.get("repeated").is_none());
    // Once two officers have released that paper, its questions count as known.
    board.release("2v1").await;
    assert_eq!(repeats().await["repeated"], 3);
    board.stop().await;
}

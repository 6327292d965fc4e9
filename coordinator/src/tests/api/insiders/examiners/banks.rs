//! Officers share banks with examiners, and the past of questions is kept apart for the board and for each examiner.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::{
    super::{
        banks::{numbers, request},
        board::{Board, PAPER, refused},
    },
    ESHA, FARID, QUIZ,
};

pub(super) fn bank(count: usize) -> String {
    let rows: Vec<_> = (0..count)
        .map(|n| format!("B,Question #{n}#?,one,two,three"))
        .collect();
    format!("key,stem,a,b,c\n{}", rows.join("\n"))
}

fn four_from(source: &str) -> Value {
    request(&[source], 1, &json!([{ "questions": 4 }]))
}

/// Uploads a file as one officer and asks to share it. Returns its only paper.
async fn ask_to_share(board: &Board, file: &str, replaces: Option<u32>) -> String {
    let bank = replaces.map_or_default(|number| format!("&bank={number}"));
    let path = format!("banks?title=Training&share=true&confirmed=true{bank}");
    let saved = board.send("asha", &path, file).await.unwrap();
    assert_eq!(saved["decided"]["done"], false);
    saved["papers"][0].as_str().unwrap().to_owned()
}

pub(super) async fn share(board: &Board, file: &str, replaces: Option<u32>) -> String {
    let paper = ask_to_share(board, file, replaces).await;
    board.approve().await;
    // Until each paper has its check value, the leader sets no sitting's gate, not even the board's.
    let is_checked = |state: &state::State| state.unchecked_papers().is_empty().then_some(());
    board.cluster.until(is_checked).await;
    paper
}

/// Draws four questions as an examiner. Returns the paper and the numbers of its questions.
pub(super) async fn draw(board: &Board, who: &str, source: &str) -> (String, BTreeSet<usize>) {
    let number = board.read(|state| state.paper_draws().count()) as u32 + 1;
    assert_eq!(
        board.post(who, "draws", four_from(source)).await.unwrap()["done"],
        true
    );
    let paper = board
        .cluster
        .until(|state| state.paper_draw(number)?.papers.first().copied())
        .await;
    (
        paper.to_string(),
        numbers(&board.opened(paper)).into_iter().collect(),
    )
}

async fn used(board: &Board, who: &str, source: &str) -> Value {
    board.post(who, "draws/preview", four_from(source)).await.unwrap()["used"].clone()
}

async fn release_warnings(board: &Board, paper: &str) -> String {
    let path = format!("papers/{paper}/release/preview");
    board.post("asha", &path, json!({})).await.unwrap()["warnings"].to_string()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn examiners_have_a_bank_only_while_two_officers_share_it() {
    let board = Board::with_examiners().await;
    let first = ask_to_share(&board, &bank(8), None).await;
    let part = format!("banks/parts/{first}");
    assert_eq!(board.get(ESHA, "banks").await.unwrap(), json!([]));
    refused(board.get(ESHA, &part).await, "there is no paper");
    assert!(board.get("bala", "banks").await.unwrap()[0]["request"].is_string());
    board.get("bala", &part).await.unwrap();
    board.approve().await;
    assert_eq!(board.get(ESHA, "banks").await.unwrap()[0]["questions"], 8);
    assert!(board.get(ESHA, &part).await.unwrap()["key"].is_object());
    for who in [ESHA, "asha"] {
        refused(board.get(who, "banks/parts/1v1").await, "there is no paper");
    }
    assert!(
        !board
            .get("asha", "papers")
            .await
            .unwrap()
            .to_string()
            .contains("Training")
    );
    refused(
        board.post("asha", "draws", four_from(&first)).await,
        "is for tests",
    );

    let mended = share(&board, &bank(9), Some(1)).await;
    assert_eq!(
        board.get(ESHA, "banks").await.unwrap()[0]["papers"],
        json!([mended])
    );
    refused(board.post(ESHA, "draws", four_from(&first)).await, "mended file");

    board.send("asha", "banks/1/unshare", "").await.unwrap();
    board.approve().await;
    assert_eq!(board.get(ESHA, "banks").await.unwrap(), json!([]));
    refused(
        board.post(ESHA, "draws", four_from(&mended)).await,
        "no longer shared",
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_an_examiner_has_used_counts_for_her_alone_and_a_shared_bank_never_runs_out() {
    let board = Board::with_examiners_and(&bank(8)).await;
    let shared = share(&board, &bank(8), None).await;
    let (paper, first) = draw(&board, ESHA, &shared).await;
    assert!(first.is_disjoint(&draw(&board, ESHA, &shared).await.1));
    draw(&board, ESHA, &shared).await;
    assert_eq!(used(&board, ESHA, &shared).await, 8);
    assert_eq!(used(&board, "asha", "1v1").await, 0);
    board.draw(four_from("1v1")).await;
    assert_eq!(used(&board, FARID, &shared).await, 0);
    for (who, count) in [(ESHA, 3), (FARID, 0), ("asha", 1)] {
        let draws = board.get(who, "draws").await.unwrap();
        assert_eq!(draws.as_array().unwrap().len(), count, "{who}");
    }
    for part in ["content", "sources"] {
        let path = format!("papers/{paper}/{part}");
        board.get(ESHA, &path).await.unwrap();
        board.get(FARID, &path).await.unwrap_err();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_else_counts_or_draws_from_an_examiners_own_bank() {
    let board = Board::with_examiners().await;
    let own = board.seal(ESHA, &bank(8)).await;
    draw(&board, ESHA, &own).await;
    let listed = board.get(ESHA, "banks").await.unwrap();
    assert_eq!((&listed[0]["papers"], &listed[1]), (&json!([own]), &Value::Null));
    for (who, source) in [
        (FARID, own.as_str()),
        ("asha", own.as_str()),
        (ESHA, "1v1"),
        (ESHA, "99v1"),
    ] {
        let counted = board.get(who, &format!("bank?sources={source}")).await;
        refused(counted, "there is no paper");
        for path in ["draws/preview", "draws"] {
            refused(
                board.post(who, path, four_from(source)).await,
                "there is no paper",
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_officers_are_warned_if_a_test_has_a_question_of_the_paper() {
    let board = Board::with_examiners().await;
    board.hold(FARID, "Other", QUIZ).await;
    assert!(!release_warnings(&board, "1v1").await.contains("examiners know"));
    let test = board.hold(ESHA, "Leak", PAPER).await;
    let first = release_warnings(&board, "1v1").await;
    assert!(first.contains(&test.name));
    let other = json!({ "paper": board.seal(ESHA, QUIZ).await });
    let later = board.hold(FARID, "Guess", PAPER).await;
    assert_eq!(
        release_warnings(&board, "1v1").await,
        first,
        "a further guess shows"
    );
    board.post(ESHA, &test.path("paper"), other).await.unwrap();
    let kept = release_warnings(&board, "1v1").await;
    assert!(kept.contains(ESHA) && !kept.contains(&later.name), "{kept}");
    let asked = board.send("asha", "papers/1v1/release", "").await.unwrap();
    let path = format!("approvals/{}", asked["request"].as_str().unwrap());
    assert!(
        board
            .get("bala", &path)
            .await
            .unwrap()
            .to_string()
            .contains("examiners know")
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_warning_does_not_tell_which_drawn_paper_has_a_shared_question() {
    let board = Board::with_examiners_and(&bank(8)).await;
    let drawn = board
        .draw(request(&["1v1"], 2, &json!([{ "questions": 4 }])))
        .await;
    share(&board, &bank(1), None).await;
    for paper in drawn {
        let warnings = release_warnings(&board, &paper.to_string()).await;
        assert!(warnings.contains("the bank from which"), "{warnings}");
    }
}

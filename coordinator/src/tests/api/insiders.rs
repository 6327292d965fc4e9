//! What one person can do alone in an exam, each beside the honest case that two officers put right.

mod approvals;
mod banks;
mod board;
mod cards;
mod cases;
mod clock;
mod differences;
mod door;
mod editions;
mod endings;
mod examiners;
mod further_editions;
mod grants;
mod hall;
mod instants;
mod life;
mod lock;
mod lost_changes;
mod mediums;
mod objections;
mod officer_resets;
mod one_pc;
mod orders;
mod people;
mod programmes;
mod properties;
mod publications;
mod questions;
mod releases;
mod repeats;
mod scale;
mod screening;
mod shifts;
mod shrinking;
mod steps;
mod term;
mod today;
mod venues;

use protocol::ids::{ItemNo, SittingId};
use serde_json::json;

use self::board::{Board, DROP_ALL, ESSAY, PAPER, RIGHT, WRONG, refused};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_past_sitting_for_nobody_shows_no_question_and_confirms_no_guess() {
    let board = Board::with_paper(PAPER).await;
    board.plan("asha", "1v1", "nobody", -300..-240).await.unwrap();
    for who in ["asha", "ops"] {
        let preview = board
            .send(who, "papers/1v1/key/preview", DROP_ALL)
            .await
            .unwrap_err();
        assert!(!preview.contains("SECRET"), "{preview}");
        let guess = async |key| {
            board
                .send(who, "papers/1v1/key/preview", &format!("item,key\n3,{key}\n"))
                .await
        };
        assert_eq!(guess("D").await, guess("A").await);
        assert_eq!(guess("Kalsubai").await, guess("Everest").await);
    }
    refused(
        board.send("asha", "papers/1v1/key", "item,key\n1,C\n").await,
        "stays sealed",
    );
    for _ in 0..10 {
        board.send("asha", "papers/1v1/compare", PAPER).await.unwrap();
    }
    refused(
        board.send("bala", "papers/1v1/compare", PAPER).await,
        "compared 10 times",
    );
    assert!(board.audit().contains("compare paper"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn emptying_a_sitting_for_a_moment_shows_no_verdicts() {
    let board = Board::running(PAPER, &[1, 9]).await;
    board.sit(1, 9, RIGHT).await;
    board
        .post("asha", "candidates/1/remove", json!({ "reason": "for a moment" }))
        .await
        .unwrap();
    for who in ["asha", "ops"] {
        refused(
            board.get(who, "sittings/1/analysis").await,
            "until two officers have closed",
        );
        refused(board.get(who, "exams/tet/results").await, "closed");
    }
    let preview = board.get("bala", "exams/tet/closing").await.unwrap();
    assert!(
        preview["irregularities"][0]
            .as_str()
            .unwrap()
            .contains("asha alone changed the registrations of 1")
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_given_after_the_closing_are_warned_of_and_count_only_by_an_exception() {
    let board = Board::closed(&[(1, WRONG), (2, RIGHT)]).await;
    let order = json!({ "candidate": 1, "why": "slip", "minutes": 9 });
    refused(board.post("asha", "sittings/1/reopen", order).await, "is closed");
    board.answer_again(1, 1, RIGHT).await;
    let has_difference = async || {
        let report = board.get("bala", "sittings/1/reconciliation").await.unwrap();
        report["districts"]
            .to_string()
            .contains("arrived after the closing")
    };
    assert!(has_difference().await);
    assert!(board.incidents().await.contains("answers of 1 after the"));
    assert_eq!(board.totals().await, ["0", "3"]);
    let arrivals = board.get("bala", "exams/tet/arrivals").await.unwrap();
    let attempt = &arrivals["attempts"][0];
    assert_eq!(
        json!([attempt["is_reopened"], attempt["answers"]]),
        json!([true, 3])
    );
    refused(
        board.except(json!({ "logs": "mumbai" })).await,
        "would change no answer sheet",
    );
    board.except(json!({ "attempts": [1] })).await.unwrap();
    assert_eq!(board.totals().await, ["3", "3"]);
    assert!(!has_difference().await);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_answers_count_only_for_those_whom_two_officers_name() {
    let board = Board::over(PAPER, &[1, 2]).await;
    for id in [1, 2] {
        board.begin(0, 1, id, WRONG).await;
    }
    board.close().await;
    for id in [1, 2] {
        board.answer_late(1, id, RIGHT).await;
    }
    assert_eq!(board.totals().await, ["0", "0"]);
    board.except(json!({ "late-answers": [2] })).await.unwrap();
    assert_eq!(board.totals().await, ["0", "3"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_private_sitting_of_a_released_paper_takes_two() {
    let board = Board::running(PAPER, &[1]).await;
    board.create_exam("vip", "Private").await;
    let elsewhere = Board::plan_body_in("vip", "1v1", "vip", 200..300);
    refused(
        board.post("asha", "sittings", elsewhere).await,
        "belongs to exam tet",
    );
    refused(
        board.plan("ops", "1v1", "vip", 200..300).await,
        "takes two officers",
    );
    refused(
        board.plan("asha", "1v1", "second shift", 200..300).await,
        "awaits-approval",
    );
    assert_eq!(board.read(|state| state.sittings().count()), 1);
    board.approve().await;
    assert_eq!(board.read(|state| state.sittings().count()), 2);
    board.sit(1, 1, RIGHT).await;
    refused(
        board.post("asha", "exams/tet/closing", json!({})).await,
        "sitting 2 opens on",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn swapping_names_after_the_closing_takes_an_exception() {
    let board = Board::closed(&[(1, RIGHT), (2, WRONG)]).await;
    let correction = json!({ "exam": "tet", "patch": { "name": "Teacher 2" } });
    refused(
        board.post("asha", "candidates/1/registrations", correction).await,
        "is closed",
    );
    let swap = json!([{ "candidate": 1, "name": "Teacher 2" }, { "candidate": 2, "name": "Teacher 1" }]);
    let before = board.sheets();
    board.except(json!({ "details": swap })).await.unwrap();
    assert!(
        board
            .sheets()
            .iter()
            .zip(before)
            .all(|(new, old)| new.name_hash != old.name_hash && new.attempts == old.attempts)
    );
    let explained = board.get("bala", "exams/tet/results/1").await.unwrap();
    assert_eq!(explained["result"]["name"], "Teacher 2");
    assert!(
        !board.audit().contains("Teacher"),
        "the audit log names people by number"
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_under_another_name_take_two() {
    let board = Board::running(ESSAY, &[1]).await;
    board.write_essay(1).await;
    refused(
        board.get("meena", "sittings/1/scripts/1?marker=meena").await,
        "stays sealed",
    );
    board.close().await;
    for marker in ["meena", "nitin"] {
        board.mark(marker, marker, 2).await.unwrap();
    }
    let data = board.get("auditor", "candidates/1/export").await.unwrap();
    let second = &data["sittings"][0]["judgements"][1];
    assert_eq!([&second["by"], &second["what"]], ["nitin", "marked 2/10"]);
    for marker in ["meena", "nitin"] {
        refused(board.mark("asha", marker, 10).await, "awaits-approval");
    }
    assert_eq!(board.totals().await, ["2"]);
    board.approve().await;
    let script = board.read(|state| state.marked_scripts(SittingId(1), ItemNo(1)).next().unwrap().0);
    let file = format!("sitting,item,script,marks\n1,1,{script},3\n");
    refused(
        board.send("asha", "marks?marker=asha&moderate=true", &file).await,
        "above or below those of both",
    );
    let request = board.get("bala", "approvals").await.unwrap()[0]["id"].take();
    let path = format!("approvals/{}", request.as_str().unwrap());
    let shown = board.get("bala", &path).await.unwrap()["marks"][0].take();
    assert_eq!(
        json!([shown["response"], shown["markers"], shown["to"]]),
        json!(["A weak essay.", ["10/10", "10/10"], "3/10"])
    );
    let tolerance = json!({ "item": 1, "tolerance": "10" });
    refused(
        board.post("asha", "sittings/1/tolerance", tolerance).await,
        "awaits-approval",
    );
    let withdrawal = "sittings/1/scripts/1/withdraw?marker=meena&reason=slip&all=true";
    refused(board.send("asha", withdrawal, "").await, "awaits-approval");
    assert_eq!(board.totals().await, ["10"]);
    assert!(board.audit().contains(r#"marks", old: "2"#), "{}", board.audit());
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_operators_token_corrects_no_key() {
    let board = Board::closed(&[(1, WRONG)]).await;
    let file = "item,key\n1,A\n2,B\n3,A\n";
    refused(board.send("ops", "papers/1v1/key", file).await, "officer");
    board.send("asha", "papers/1v1/key", file).await.unwrap();
    assert_eq!(board.totals().await, ["0"]);
    board.approve().await;
    assert_eq!(board.totals().await, ["3"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_marks_their_own_incident_as_seen() {
    let board = Board::running(PAPER, &[1]).await;
    let correction = json!({ "exam": "tet", "patch": { "category": "ST" } });
    board
        .post("asha", "candidates/1/registrations", correction)
        .await
        .unwrap();
    let ids = json!({ "ids": [board.get("asha", "incidents").await.unwrap()[0]["id"]] });
    refused(
        board.post("asha", "incidents/seen", ids.clone()).await,
        "somebody else must",
    );
    refused(
        board.post("ops", "incidents/seen", ids.clone()).await,
        "somebody else must",
    );
    assert_eq!(
        board.post("bala", "incidents/seen", ids).await.unwrap()[0]["seen"],
        true
    );
    board.stop().await;
}

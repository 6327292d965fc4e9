//! What one person can do alone, in an exam and without one, each beside the honest case that two officers put right.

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
mod hall;
mod instants;
mod life;
mod lock;
mod lost_changes;
mod mediums;
mod objections;
mod one_pc;
mod orders;
mod people;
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
mod venues;

use protocol::ids::{ItemNo, SittingId};
use serde_json::json;

use self::board::{Board, DROP_ALL, ESSAY, Mode, PAPER, RIGHT, WRONG, refused};

const BOTH: [Mode; 2] = [Mode::Batch, Mode::Exam];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_past_sitting_for_nobody_shows_no_question_and_confirms_no_guess() {
    for mode in BOTH {
        let board = Board::with_paper(mode, PAPER).await;
        board.plan("asha", "1v1", "nobody", -300..-240).await.unwrap();
        for who in ["asha", "ops"] {
            let preview = board.send(who, "papers/1v1/key/preview", DROP_ALL).await;
            assert!(!format!("{preview:?}").contains("SECRET"), "{preview:?}");
            assert_eq!(preview.is_ok(), mode == Mode::Batch);
            let guess = async |key| {
                board
                    .send(who, "papers/1v1/key/preview", &format!("item,key\n3,{key}\n"))
                    .await
            };
            assert_eq!(guess("D").await, guess("A").await);
            assert_eq!(
                format!("{:?}", guess("Kalsubai").await).replace("Kalsubai", "Everest"),
                format!("{:?}", guess("Everest").await)
            );
        }
        // The right key "changes" as much as a wrong one.
        let corrected = board.send("asha", "papers/1v1/key", "item,key\n1,C\n").await;
        match mode {
            Mode::Batch => assert_eq!(corrected.unwrap()["changed"], 1),
            Mode::Exam => refused(corrected, "stays sealed"),
        }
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
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn emptying_a_sitting_for_a_moment_shows_no_verdicts() {
    let board = Board::with_paper(Mode::Batch, PAPER).await;
    board.enrol(&[1, 2], "real").await;
    board.enrol(&[9], "x").await;
    board.release("1v1").await;
    board.plan("asha", "1v1", "real", 15..120).await.unwrap();
    board.plan("asha", "1v1", "x", -1..120).await.unwrap();
    board.sit(2, 9, RIGHT).await;
    board.enrol(&[1, 2], "away").await;
    refused(board.score("asha", 2).await, "can still answer");
    board.stop().await;

    let board = Board::running(Mode::Exam, PAPER, &[1, 9]).await;
    board.sit(1, 9, RIGHT).await;
    board
        .post("asha", "candidates/1/remove", json!({ "reason": "for a moment" }))
        .await
        .unwrap();
    for who in ["asha", "ops"] {
        refused(board.score(who, 1).await, "until two officers have closed");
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
async fn answers_given_after_the_key_warn_for_ever_and_in_an_exam_count_only_by_an_exception() {
    for mode in BOTH {
        let board = Board::scored(mode, &[(1, WRONG), (2, RIGHT)]).await;
        let order = board
            .post(
                "asha",
                "sittings/1/reopen",
                json!({ "candidate": 1, "why": "slip", "minutes": 9 }),
            )
            .await;
        board.answer_again(1, 1, RIGHT).await;
        board.score("asha", 1).await.unwrap();
        assert!(board.results().await.contains("irregular"));
        assert!(board.incidents().await.contains("answers of 1 after the"));
        if mode == Mode::Batch {
            assert_eq!(board.totals().await, ["3", "3"]);
        } else {
            refused(order, "is closed");
            assert_eq!(board.totals().await, ["0", "3"]);
            let arrivals = board.get("bala", "exams/tet/arrivals").await.unwrap();
            assert_eq!(
                (
                    &arrivals["attempts"][0]["is_reopened"],
                    &arrivals["attempts"][0]["answers"]
                ),
                (&json!(true), &json!(3))
            );
            refused(
                board.except(json!({ "logs": "mumbai" })).await,
                "would change no answer sheet",
            );
            board.except(json!({ "attempts": [1] })).await.unwrap();
            board.score("asha", 1).await.unwrap();
            assert_eq!(board.totals().await, ["3", "3"]);
            assert!(!board.results().await.contains("irregular"));
        }
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_answers_count_in_an_exam_only_for_those_whom_two_officers_name() {
    for mode in BOTH {
        let board = Board::over(mode, PAPER, &[1, 2]).await;
        for id in [1, 2] {
            board.begin(0, 1, id, WRONG).await;
        }
        board.finish().await;
        for id in [1, 2] {
            board.answer_late(1, id, RIGHT).await;
        }
        let counted = board
            .post("asha", "sittings/1/score", json!({ "count_late": true }))
            .await;
        if mode == Mode::Batch {
            assert!(
                counted
                    .unwrap()
                    .to_string()
                    .contains("late answers of 1, 2 after the answer key could be read")
            );
        } else {
            refused(counted, "only for named candidates");
            board.except(json!({ "late-answers": [2] })).await.unwrap();
            board.score("asha", 1).await.unwrap();
            assert_eq!(board.totals().await, ["0", "3"]);
        }
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_private_sitting_of_a_released_paper_is_flagged_and_in_an_exam_takes_two() {
    let board = Board::running(Mode::Batch, PAPER, &[1, 3]).await;
    board.enrol(&[3], "vip").await;
    board.plan("asha", "1v1", "vip", -1..120).await.unwrap();
    board.sit(1, 1, RIGHT).await;
    board.sit(2, 3, WRONG).await;
    for sitting in [1, 2] {
        board.score("asha", sitting).await.unwrap();
    }
    assert!(
        board
            .get("bala", "normalised?sittings=1,2")
            .await
            .unwrap()
            .to_string()
            .contains("irregular")
    );
    board.stop().await;

    let board = Board::running(Mode::Exam, PAPER, &[1]).await;
    let by_batch = Board::plan_body(Mode::Batch, "1v1", "vip", 200..300);
    refused(
        board.post("asha", "sittings", by_batch).await,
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
async fn swapped_names_are_flagged_and_in_an_exam_an_exception() {
    for mode in BOTH {
        let board = Board::scored(mode, &[(1, RIGHT), (2, WRONG)]).await;
        let swap = json!([{ "candidate": 1, "name": "Teacher 2" }, { "candidate": 2, "name": "Teacher 1" }]);
        let alone = board
            .post("asha", "sittings/1/names", json!({ "candidates": swap }))
            .await;
        if mode == Mode::Batch {
            alone.unwrap();
            assert!(
                board
                    .score("asha", 1)
                    .await
                    .unwrap()
                    .to_string()
                    .contains("asha alone changed the names of 1, 2")
            );
        } else {
            refused(alone, "ask for an exception");
            let correction = json!({ "exam": "tet", "patch": { "name": "Teacher 2" } });
            refused(
                board.post("asha", "candidates/1/registrations", correction).await,
                "is closed",
            );
            let before = board.sheets();
            board.except(json!({ "details": swap })).await.unwrap();
            assert!(
                board
                    .sheets()
                    .iter()
                    .zip(before)
                    .all(|(new, old)| new.name_hash != old.name_hash && new.attempts == old.attempts)
            );
        }
        assert_eq!(
            board.get("bala", "sittings/1/results").await.unwrap()[0]["name"],
            "Teacher 2"
        );
        assert!(
            !board.audit().contains("Teacher"),
            "the audit log names people by number"
        );
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_under_another_name_are_flagged_and_in_an_exam_take_two() {
    for mode in BOTH {
        let board = Board::running(mode, ESSAY, &[1]).await;
        board.write_essay(1).await;
        if mode == Mode::Exam {
            refused(
                board.get("meena", "sittings/1/scripts/1?marker=meena").await,
                "stays sealed",
            );
        }
        board.finish().await;
        for marker in ["meena", "nitin"] {
            board.mark(marker, marker, 2).await.unwrap();
        }
        let data = board.get("auditor", "candidates/1/export").await.unwrap();
        let second = &data["sittings"][0]["judgements"][1];
        assert_eq!([&second["by"], &second["what"]], ["nitin", "marked 2/10"]);
        for marker in ["meena", "nitin"] {
            assert_eq!(board.mark("asha", marker, 10).await.is_ok(), mode == Mode::Batch);
        }
        let scored = board.score("asha", 1).await.unwrap().to_string();
        if mode == Mode::Batch {
            assert!(scored.contains("under another account's name"), "{scored}");
        } else {
            assert_eq!(board.totals().await, ["2"]);
            board.approve().await;
            let script = board.read(|state| state.marked_scripts(SittingId(1), ItemNo(1)).next().unwrap().0);
            let file = format!("sitting,item,script,marks\n1,1,{script},3\n");
            refused(
                board.send("asha", "marks?marker=asha&moderate=true", &file).await,
                "above or below those of both",
            );
            let tolerance = json!({ "item": 1, "tolerance": "10" });
            refused(
                board.post("asha", "sittings/1/tolerance", tolerance).await,
                "awaits-approval",
            );
            let withdrawal = "sittings/1/scripts/1/withdraw?marker=meena&reason=slip&all=true";
            refused(board.send("asha", withdrawal, "").await, "awaits-approval");
            board.score("asha", 1).await.unwrap();
            assert_eq!(board.totals().await, ["10"]);
        }
        assert!(board.audit().contains(r#"marks", old: "2"#), "{}", board.audit());
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_operators_token_corrects_a_key_alone_only_outside_an_exam() {
    for mode in BOTH {
        let board = Board::scored(mode, &[(1, WRONG)]).await;
        let file = "item,key\n1,A\n2,B\n3,A\n";
        let alone = board.send("ops", "papers/1v1/key", file).await;
        if mode == Mode::Exam {
            refused(alone, "officer");
            board.send("asha", "papers/1v1/key", file).await.unwrap();
            board.approve().await;
        }
        let scored = board.score("asha", 1).await.unwrap().to_string();
        assert_eq!(scored.contains("without two officers"), mode == Mode::Batch);
        assert_eq!(board.totals().await, ["3"]);
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn in_an_exam_nobody_marks_their_own_incident_as_seen() {
    let board = Board::running(Mode::Exam, PAPER, &[1]).await;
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

//! Both officers see every sitting that a release affects, whatever one of them has planned.

use serde_json::{Value, json};

use super::{
    banks,
    board::{Board, PAPER, RIGHT, refused},
};

const MINUTE: i64 = 60_000;
/// In minutes, as a plan's times are.
const DAY: i64 = 24 * 60;

#[track_caller]
fn says(reply: &Value, words: &str) {
    assert!(reply.to_string().contains(words), "{reply} lacks `{words}`");
}

fn address(asked: &Value) -> String {
    format!("approvals/{}", asked["request"].as_str().unwrap())
}

async fn read_by_the_second(board: &Board, asked: &Value) -> Value {
    board.get("bala", &address(asked)).await.unwrap()["releases"].take()
}

fn column(preview: &Value, name: &str) -> Value {
    let rows = preview["releases"][0]["sittings"].as_array().unwrap();
    rows.iter().map(|row| row[name].clone()).collect()
}

/// Shift 3 has the paper `1v1` in four days.
async fn with_late_shift() -> Board {
    let board = Board::with_paper(PAPER).await;
    board
        .plan("asha", "1v1", "Shift 3", 4 * DAY..4 * DAY + 60)
        .await
        .unwrap();
    board
}

async fn replan(board: &Board, sitting: u32, minutes: i64) {
    let body = json!({ "opens": Board::now() + minutes * MINUTE });
    board
        .post("asha", &format!("sittings/{sitting}/replan"), body)
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_empty_early_sitting_hides_the_last_shift_from_no_preview() {
    let board = with_late_shift().await;
    board.plan("asha", "1v1", "Scribes", 30..90).await.unwrap();
    let (at, lead) = (
        json!({ "at": Board::now() + 20 * MINUTE }),
        json!({ "minutes_before": 10 }),
    );
    let dealing = json!({ "holders": ["asha", "bala"], "need": 2 });
    let single = "papers/1v1/release/preview";
    for (preview, way, act, body) in [
        (
            "exams/tet/releases/preview",
            lead.clone(),
            "exams/tet/releases",
            lead,
        ),
        (single, at.clone(), "papers/1v1/schedule", at),
        (single, json!({}), "papers/1v1/release", json!({})),
        (
            single,
            json!({ "by_shares": true }),
            "papers/1v1/dealing",
            dealing,
        ),
    ] {
        let first = board.post("asha", preview, way).await.unwrap();
        let asked = board.post("asha", act, body).await.unwrap();
        for shown in [first, read_by_the_second(&board, &asked).await] {
            assert_eq!(column(&shown, "title"), json!(["Scribes", "Shift 3"]), "{act}");
            assert_eq!(column(&shown, "places")[1], json!(["mumbai", "pune"]));
            assert_eq!(shown["releases"][0]["last_opens"], column(&shown, "opens")[1]);
            says(
                &shown["warnings"],
                "4 days before Shift 3 (sitting 1 of exam tet) opens",
            );
            says(&shown["warnings"], "nobody is registered for Scribes");
        }
    }
    let forecast = board
        .send("bala", "papers/1v1/release/dry-run", "")
        .await
        .unwrap();
    says(&forecast["warnings"], "4 days before Shift 3");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sittings_that_change_after_the_request_are_named_even_while_the_second_officer_reads() {
    let board = Board::with_paper(PAPER).await;
    board.enrol(&[1, 2, 100]).await;
    board.plan("asha", "1v1", "Morning", 60..100).await.unwrap();
    let asked = board
        .post("asha", "exams/tet/releases", json!({ "minutes_before": 10 }))
        .await
        .unwrap();
    let shown = read_by_the_second(&board, &asked).await;
    assert_eq!(
        json!([shown["warnings"], shown["changes"], column(&shown, "registered")]),
        json!([[], 0, [3]])
    );

    replan(&board, 1, 90).await;
    let approve = async |seen: u32| {
        let path = format!("{}/approve?changes_seen={seen}", address(&asked));
        board.send("bala", &path, "").await
    };
    refused(approve(0).await, "has changed since you read");
    board.plan("asha", "1v1", "Evening", 600..640).await.unwrap();
    let shown = read_by_the_second(&board, &asked).await;
    says(
        &shown["warnings"][0],
        "moved or changed after the request, by officer asha: sitting 1, Morning",
    );
    says(
        &shown["warnings"][1],
        "added after the request, by officer asha: sitting 2, Evening",
    );
    assert_eq!(approve(2).await.unwrap()["decided"]["done"], true);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_release_names_reserves_cancelled_sittings_and_other_versions() {
    let board = with_late_shift().await;
    board.send("setter", "papers?title=Spare", PAPER).await.unwrap();
    let practice = Board::plan_body("2v1", "Practice", 30..90);
    board.post("asha", "sittings", practice).await.unwrap();
    let cancel = json!({ "change": { "kind": "cancel" }, "reason": "A slip" });
    board.post("asha", "sittings/2/changes", cancel).await.unwrap();
    board.approve().await;
    let mut plan = Board::plan_body("1v1", "Shift 2", 2 * DAY + 60..2 * DAY + 120);
    plan["reserve"] = "2v1".into();
    board.post("asha", "sittings", plan).await.unwrap();
    let preview = async |paper: &str| {
        let path = format!("papers/{paper}/release/preview");
        board.post("asha", &path, json!({})).await.unwrap()
    };
    let shown = preview("2v1").await;
    assert_eq!(column(&shown, "status"), json!(["cancelled", "reserve"]));
    says(&shown["warnings"], "2 days before Shift 2");

    board
        .send("setter", "papers?title=TET&version_of=1", PAPER)
        .await
        .unwrap();
    says(
        &preview("1v2").await["warnings"],
        "another version of 1v1, which is still sealed for Shift 2",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_uploaded_paper_beside_a_drawn_one_is_named_at_the_release_of_either() {
    let board = Board::with_paper(PAPER).await;
    board
        .draw(banks::request(
            &["1v1"],
            1,
            &json!([{ "tags": [], "questions": 2 }]),
        ))
        .await;
    board
        .send("asha", "papers?title=Drawn", &PAPER.replace("SECRET", "Own"))
        .await
        .unwrap();
    board.plan("asha", "2v1", "Shift 1", 30..70).await.unwrap();
    board.plan("asha", "3v1", "Shift 2", 200..240).await.unwrap();
    for (paper, draw) in [("2v1", json!(1)), ("3v1", Value::Null)] {
        let asked = board
            .send("asha", &format!("papers/{paper}/release"), "")
            .await
            .unwrap();
        let shown = read_by_the_second(&board, &asked).await;
        assert_eq!(shown["releases"][0]["draw"], draw);
        says(&shown["warnings"], "but paper 3v1 of Shift 2 was uploaded whole");
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_release_names_a_draw_from_other_sources_and_a_correction_that_came_after_the_draw() {
    let board = Board::with_paper(PAPER).await;
    let own = PAPER.replace("SECRET", "Own");
    board.send("asha", "papers?title=Own", &own).await.unwrap();
    for (source, title, opens) in [("1v1", "Shift 1", 30), ("2v1", "Shift 2", 200)] {
        let rows = json!([{ "tags": [], "questions": 2 }]);
        let paper = board.draw(banks::request(&[source], 1, &rows)).await[0].to_string();
        board
            .plan("asha", &paper, title, opens..opens + 40)
            .await
            .unwrap();
    }
    let drop = "item,dropped\n1,yes\n";
    let preview = board.send("asha", "papers/1v1/key/preview", drop).await.unwrap();
    says(&preview["warnings"], "drawn already: 3v1");
    board.send("asha", "papers/1v1/key", drop).await.unwrap();
    board.approve().await;
    let asked = board.send("asha", "papers/3v1/release", "").await.unwrap();
    let warnings = &read_by_the_second(&board, &asked).await["warnings"];
    says(warnings, "the key of 1v1 was corrected after paper 3v1 was drawn");
    says(warnings, "different sources: 3v1 from 1v1; 4v1 from 2v1");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_sitting_comes_long_after_an_approved_release_unless_a_second_officer_is_told() {
    let board = with_late_shift().await;
    board.send("setter", "papers?title=Other", PAPER).await.unwrap();
    let at = json!({ "at": Board::now() + 20 * MINUTE });
    let asked = board.post("asha", "papers/2v1/schedule", at).await.unwrap();
    says(
        &read_by_the_second(&board, &asked).await,
        "no coming sitting needs paper 2v1",
    );
    board.approve().await;
    refused(
        board.plan("asha", "2v1", "Shift 4", 5 * DAY..5 * DAY + 60).await,
        "awaits-approval",
    );
    says(
        &board.get("bala", "approvals").await.unwrap(),
        "released 5 days before this sitting",
    );
    board.plan("asha", "2v1", "Shift 1", 30..90).await.unwrap();

    // Shift 3's paper would inherit the time of Shift 1's, and one district's move would leave the release behind.
    let moved = json!({ "kind": "move", "opens": Board::now() + 3 * DAY * MINUTE });
    for (change, warning) in [
        (
            json!({ "kind": "paper", "paper": "1v1" }),
            "1v1 is released 4 days before Shift 3",
        ),
        (moved, "2v1 is released 3 days before this sitting"),
    ] {
        let body = json!({ "change": change, "districts": ["pune"], "reason": "Rain" });
        let shown = board
            .post("asha", "sittings/2/changes/preview", body)
            .await
            .unwrap();
        says(&shown["warnings"], warning);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_closing_does_not_say_that_cancelled_or_annulled_answers_count() {
    let board = Board::running(PAPER, &[1, 2, 100]).await;
    for (node, id) in [(0, 1), (0, 2), (1, 100)] {
        board.begin(node, 1, id, RIGHT).await;
    }
    let named = async || {
        let shown = board.get("bala", "exams/tet/closing").await.unwrap();
        json!([shown["open"]["first"], shown["cancelled"]["first"]])
    };
    let cancel = json!({ "change": { "kind": "cancel" }, "districts": ["pune"], "reason": "Flood" });
    board.post("asha", "sittings/1/changes", cancel).await.unwrap();
    board.approve().await;
    assert_eq!(named().await, json!([[1, 2], [100]]));
    let annul = json!({ "effect": { "annul": { "sitting": 1, "candidates": [2] } }, "reason": "A leak" });
    board.post("asha", "exams/tet/adjustments", annul).await.unwrap();
    board.approve().await;
    assert_eq!(named().await, json!([[1], [2, 100]]));
    board.stop().await;
}

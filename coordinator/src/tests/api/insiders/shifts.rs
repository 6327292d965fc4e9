//! An exam in two shifts: its own venues, one request for both releases, a question in both papers, a resit, and a fixed scale.

use std::{sync::Arc, time::Duration};

use serde_json::{Value, json};

use super::{
    board::{Board, PAPER, RIGHT, WRONG, refused},
    clock::SkippingClock,
};
use crate::harness::Cluster;

/// The capital has the same key as in [`PAPER`] under another letter. The river has another key under the same letter.
const EVENING: &str = "key,stem,a,b,c,d\nA,SECRET capital?,Mumbai,Pune,Nagpur,Nashik\n\
    A,SECRET river?,Krishna,Godavari,Tapi,Bhima\nD,Which fort?,Salher,Torna,Rajgad,Raigad\n";
const MINUTE: i64 = 60_000;
/// It is larger than any seed that the centre draws.
const CHOSEN_SEED: u64 = 1 << 40;

/// Eight candidates are drawn into a morning in an hour and an evening in three. Returns those of each.
async fn drawn(clock: Arc<SkippingClock>) -> (Board, [Vec<u32>; 2]) {
    let board = Board::on(Cluster::start_on(clock, &[], |_| ()).await, PAPER).await;
    board
        .send("setter", "papers?title=Evening", EVENING)
        .await
        .unwrap();
    let halls = ["A", "B"].map(|name| json!({ "name": name, "seats": 2, "accessible": false }));
    let venues = ["Another", "Hired"]
        .map(|name| json!({ "district": 1, "name": name, "address": "", "halls": halls }));
    board.post("asha", "venues", json!(venues)).await.unwrap();
    board.enrol(&[1, 2, 3, 4, 5, 6, 7, 8]).await;
    board.plan("asha", "1v1", "Morning", 60..100).await.unwrap();
    board.plan("asha", "2v1", "Evening", 180..220).await.unwrap();
    let draw = json!({ "exams": ["tet"], "seed": 7, "spare_percent": 0, "venues": ["hired"] });
    assert_eq!(
        board.post("asha", "allotment", draw).await.unwrap()[0]["seated"],
        8
    );
    let shifts = [1, 2].map(|id| board.members_of(id));
    (board, shifts)
}

async fn agree(board: &Board, what: &str, body: Value) {
    board
        .post("asha", &format!("exams/tet/{what}"), body)
        .await
        .unwrap();
    board.approve().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_draws_keep_to_the_exams_own_venues_and_no_officer_chooses_a_seed() {
    let (board, _) = drawn(Arc::default()).await;
    board.enrol(&[9]).await;
    for (venues, seated) in [(json!([]), 0), (json!(["all"]), 1)] {
        let draw = json!({ "exams": ["tet"], "seed": CHOSEN_SEED, "spare_percent": 0, "venues": venues });
        let preview = board
            .post("asha", "allotment/preview", draw.clone())
            .await
            .unwrap();
        assert_eq!(preview[0]["seed"], CHOSEN_SEED);
        let drawn = board.post("asha", "allotment", draw).await.unwrap();
        assert_eq!(drawn[0]["seated"], seated);
        assert_ne!(drawn[0]["seed"], CHOSEN_SEED);
    }
    refused(
        board
            .post(
                "asha",
                "allotment",
                json!({ "exams": ["tet"], "seed": 7, "venues": ["Hird"] }),
            )
            .await,
        "Hird",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_shifts_go_from_one_approval_to_a_fixed_scale() {
    let clock = Arc::<SkippingClock>::default();
    let (board, [morning, evening]) = drawn(clock.clone()).await;
    let lead = json!({ "minutes_before": 15 });
    let warnings = async || {
        board
            .post("asha", "exams/tet/releases/preview", lead.clone())
            .await
            .unwrap()["warnings"]
            .to_string()
    };
    assert_eq!(warnings().await, "[]", "an early warning would confirm a guess");
    agree(&board, "releases", lead.clone()).await;

    for (sitting, people) in [(1, &morning), (2, &evening)] {
        let paper = format!("{sitting}v1").parse().unwrap();
        assert!(!board.read(|state| state.is_released(paper)));
        clock.skip(61 * MINUTE);
        board
            .cluster
            .until(|state| state.is_released(paper).then_some(()))
            .await;
        for (id, given) in people.iter().zip([RIGHT, WRONG, [1, 1, 4]]) {
            board.sit(sitting, *id, given).await;
        }
        if sitting == 1 {
            assert_eq!(repeats_alarm(&board).await, None, "the morning has not ended");
        }
        clock.skip(60 * MINUTE);
        if sitting == 1 {
            let raised = async {
                loop {
                    if let Some(alarm) = repeats_alarm(&board).await {
                        break alarm;
                    }
                }
            };
            let alarm = tokio::time::timeout(Duration::from_mins(1), raised)
                .await
                .unwrap();
            assert_eq!([&alarm["place"]["sitting"]["id"], &alarm["repeated"]], [2, 2]);
            assert!(warnings().await.contains("which others have sat"));
            previews_resits(&board, morning[3]).await;
        }
    }
    clock.skip(60 * MINUTE);
    assert_eq!(repeats_alarm(&board).await, None, "the evening has ended too");
    board.close().await;
    declares(&board, morning[0]).await;
    accepts_only_the_keys_that_officers_saw(&board).await;
    board.stop().await;
}

async fn repeats_alarm(board: &Board) -> Option<Value> {
    let status = board.get("asha", "status").await.unwrap();
    let mut alarms = status["alarm_details"].as_array()?.iter();
    alarms.find(|one| one["kind"] == "repeated-questions").cloned()
}

/// The resit would be during the evening, which has the same seats.
async fn previews_resits(board: &Board, absentee: u32) {
    board
        .send("setter", "papers?title=Resit", &PAPER.replace("SECRET", "Resit"))
        .await
        .unwrap();
    let preview = async |mut body: Value| {
        (body["paper"], body["reason"]) = ("3v1".into(), "Rain".into());
        (body["opens"], body["closes"]) = (
            (Board::now() + 180 * MINUTE).into(),
            (Board::now() + 220 * MINUTE).into(),
        );
        board.post("asha", "sittings/1/resits/preview", body).await
    };
    let absent = preview(json!({ "status": "absent" })).await.unwrap();
    assert_eq!(absent["named"], json!([absentee]));
    assert!(absent.to_string().contains("others need the seats"), "{absent}");
    let hall = preview(json!({ "venues": ["Hired"], "hall": "b" }))
        .await
        .unwrap();
    assert_eq!(hall["named"].as_array().unwrap().len(), 2);
    refused(
        preview(json!({ "status": "not-qualified" })).await,
        "when the exam is closed",
    );
}

async fn resit_warnings(board: &Board, id: u32) -> String {
    let opens = Board::now() + 1000 * MINUTE;
    let resit = json!({ "candidates": [id], "paper": "3v1", "opens": opens, "closes": opens + 40 * MINUTE, "reason": "Court" });
    let preview = board.post("asha", "sittings/1/resits/preview", resit).await;
    preview.unwrap()["warnings"].to_string()
}

async fn warns_of_certificates(board: &Board, best: u32) {
    let warnings = resit_warnings(board, best).await;
    assert!(
        warnings.contains("have a certificate") && !warnings.contains("disqualified"),
        "{warnings}"
    );
    for (district, has_certificates) in [("mumbai", true), ("pune", false)] {
        let cancel = json!({ "change": { "kind": "cancel" }, "districts": [district], "reason": "A leak" });
        let preview = board.post("asha", "sittings/1/changes/preview", cancel).await;
        let warnings = preview.unwrap()["warnings"].to_string();
        assert_eq!(
            warnings.contains("certificates that rest"),
            has_certificates,
            "{warnings}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_closing_names_a_shift_that_nobody_sat() {
    let clock = Arc::<SkippingClock>::default();
    let (board, [morning, _]) = drawn(clock.clone()).await;
    board.release("1v1").await;
    clock.skip(61 * MINUTE);
    board.sit(1, morning[0], RIGHT).await;
    clock.skip(240 * MINUTE);
    let shown = board.get("bala", "exams/tet/closing").await.unwrap()["irregularities"].to_string();
    assert!(
        shown.contains("sitting 2: no attempt has arrived, although it was planned for 4"),
        "{shown}"
    );
    assert!(!shown.contains("sitting 1: no attempt"), "{shown}");
    board.stop().await;
}

async fn declares(board: &Board, best: u32) {
    let mut rules =
        json!({ "pass": "60%", "rounding": "exact", "papers": { "1v1": "equate", "2v1": "equate" } });
    agree(board, "rules", rules.clone()).await;
    let stage = json!({ "stage": "final" });
    refused(
        board.post("asha", "exams/tet/publications", stage.clone()).await,
        "question 2 of Evening",
    );
    rules["keep_keys"] = json!(["2v1:2"]);
    agree(board, "rules", rules.clone()).await;
    agree(board, "publications", stage).await;
    let signed: Value = serde_json::from_str(&board.audit_set(1).await.files.decisions).unwrap();
    assert_eq!(
        signed["normalisation"],
        json!({ "method": "mean", "by_lot": ["1v1", "2v1"], "placed_by_hand": 0, "scale": [] })
    );
    let row = &board.get("asha", "exams/tet/summary").await.unwrap()["sittings"][0];
    assert_eq!(
        json!([
            row["title"],
            row["allotted"],
            row["sat"],
            row["before"]["mean"]["total"],
            row["before"]["passed"]
        ]),
        json!(["Morning", 4, 3, "1.67", 2])
    );

    // Only the weakest gains marks by this key, and draws level with the second, who therefore loses.
    let key = board
        .send("asha", "papers/1v1/key/preview", "item,bonus\n2,yes\n3,yes\n")
        .await
        .unwrap();
    let [effect] = key["sittings"].as_array().unwrap().as_slice() else {
        panic!("{key}")
    };
    assert_eq!(["gain", "lose", "same"].map(|name| &effect[name]), [1, 1, 1]);

    warns_of_certificates(board, best).await;
    let order = json!({ "kind": "disqualify", "candidates": [best], "reason": "Court" });
    let shown = &board
        .post("asha", "exams/tet/orders/preview", order.clone())
        .await
        .unwrap()["difference"];
    assert_eq!(
        ["bystanders", "other_marks", "lost_certificates"].map(|name| &shown[name]),
        [0, 0, 1]
    );
    agree(board, "orders", order).await;
    let warnings = resit_warnings(board, best).await;
    assert!(warnings.contains("are disqualified"), "{warnings}");
    rules["normalise_anew_after"] = 1.into();
    let anew = board
        .post("asha", "exams/tet/rules/preview", rules)
        .await
        .unwrap();
    assert!(anew["difference"]["other_marks"].as_u64().unwrap() > 0);
}

/// The rules accept the river's two keys. A correction then gives the evening a third.
async fn accepts_only_the_keys_that_officers_saw(board: &Board) {
    let correct = async |key: &str| {
        let file = format!("item,key\n2,{key}\n");
        board.send("asha", "papers/2v1/key", &file).await.unwrap();
        board.approve().await;
        board.get("asha", "exams/tet/summary").await.unwrap()
    };
    let is_blocked = |summary: &Value| summary["blockers"].to_string().contains("a key differs");
    let summary = correct("C").await;
    assert!(is_blocked(&summary), "{summary}");
    let mut rules = board.get("asha", "exams/tet/rules").await.unwrap()[1]["rules"].take();
    rules["keep_keys"] = summary["differing_keys"]
        .as_object()
        .unwrap()
        .keys()
        .cloned()
        .collect();
    agree(board, "rules", rules).await;
    assert!(!is_blocked(
        &board.get("asha", "exams/tet/summary").await.unwrap()
    ));
    assert!(is_blocked(&correct("D").await));
}

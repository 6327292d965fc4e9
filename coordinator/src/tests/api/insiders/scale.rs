//! What one officer can do to the registrations, the draws and the sittings, and that none of it chooses the scale.

mod two_shifts;

use std::sync::Arc;

use cluster::keys::cluster_key::ClusterKey;
use exams::{edition::SignedScale, tree};
use serde_json::{Value, json};

use super::{
    board::{Board, refused},
    clock::SkippingClock,
};

#[track_caller]
fn assert_has(shown: &Value, words: &str) {
    assert!(shown.to_string().contains(words), "{shown} lacks `{words}`");
}

/// For each paper, how many were placed by lot, by other draws and by hand.
fn placed(scale: &Value) -> Vec<[u64; 3]> {
    let counts = |paper: &Value| {
        ["by_lot", "by_other_draws", "by_hand"].map(|how| paper["placed"][how].as_u64().unwrap())
    };
    scale["papers"].as_array().unwrap().iter().map(counts).collect()
}

fn pass_rules(more: &Value) -> Value {
    let mut rules = json!({ "pass": "60%", "rounding": "exact" });
    rules
        .as_object_mut()
        .unwrap()
        .extend(more.as_object().unwrap().clone());
    rules
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn absentees_and_a_district_with_one_shift_do_not_choose_the_scale() {
    let clock = Arc::<SkippingClock>::default();
    let board = Board::in_two_shifts(clock.clone(), 3_600).await;
    board
        .place([(9_000, json!({ "name": "Far", "preferences": [2] }))])
        .await;
    board.draw_seats().await;
    let scale = board.scale().await;
    assert_eq!(
        [&scale["status"], &scale["scale"]],
        [&json!("proposed"), &json!(["1v1", "2v1"])]
    );
    assert_eq!(placed(&scale), [[1_800, 0, 0], [1_800, 1, 0]]);
    assert_eq!(scale["papers"][0]["missing_districts"], json!(["pune"]));
    let release = board
        .post(
            "asha",
            "exams/tet/releases/preview",
            json!({ "minutes_before": 15 }),
        )
        .await;
    assert_eq!(release.unwrap()["scales"], json!([scale]));

    let [morning, evening] = [1, 2].map(|id| board.members_of(id));
    board
        .hold_shifts(&clock, [&morning[..1_500], &evening[..1_500]])
        .await;
    board
        .place(
            morning[1_500..]
                .iter()
                .map(|id| (*id, json!({ "sitting": 2, "venue": "", "hall": "", "seat": "" }))),
        )
        .await;
    let scale = &board.get("bala", "exams/tet/closing").await.unwrap()["scale"];
    assert_eq!(
        [&scale["scale"], &scale["warnings"]],
        [&json!(["1v1", "2v1"]), &json!([])]
    );
    assert_eq!(placed(scale), [[1_500, 0, 0]; 2]);

    board.close().await;
    board.agree("rules", pass_rules(&json!({}))).await;
    board.agree("publications", json!({ "stage": "final" })).await;
    let report = board.verified(1).await;
    assert_has(
        &json!(report.checked),
        "the mean of papers 1v1, 2v1, as the closing signed it",
    );
    assert_has(&json!(report.unchecked), "whether the shifts were drawn by lot");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draw_that_was_taken_back_or_kept_in_part_is_not_the_lot() {
    let clock = Arc::<SkippingClock>::default();
    let board = Board::in_two_shifts(clock.clone(), 12).await;
    let wanted = |id: u32| if id <= 6 { 1 } else { 2 };
    board.draw_seats().await;
    let first = [1, 2].map(|id| board.members_of(id));
    assert_eq!(placed(&board.scale().await), [[6, 0, 0]; 2]);
    board.post("asha", "exams/tet/unseat", json!({})).await.unwrap();
    board.draw_seats().await;
    assert_eq!(placed(&board.scale().await), [[0, 6, 0]; 2], "a repeated draw");
    board.post("asha", "exams/tet/unseat", json!({})).await.unwrap();
    let same = (1..)
        .zip(&first)
        .flat_map(|(sitting, ids)| ids.iter().map(move |id| (*id, json!({ "sitting": sitting }))));
    board.place(same).await;
    board.draw_seats().await;
    assert_eq!(
        placed(&board.scale().await),
        [[0, 0, 6]; 2],
        "the draw gave only seats"
    );

    let mut misplaced: Vec<_> = (1..=12).collect();
    for _ in 0..60 {
        let unseat = json!({ "sitting": 0, "venue": "", "hall": "", "seat": "" });
        board
            .place(misplaced.iter().map(|id| (*id, unseat.clone())))
            .await;
        board.draw_seats().await;
        misplaced.retain(|id| !board.members_of(wanted(*id)).contains(id));
        if misplaced.is_empty() {
            break;
        }
    }
    let scale = board.scale().await;
    assert!(
        misplaced.is_empty() && placed(&scale).iter().any(|[_, other, _]| *other > 0),
        "{scale}"
    );
    assert_has(
        &scale["warnings"],
        "the lot placed fewer than nine in ten on paper",
    );

    board
        .hold_shifts(&clock, [&[1, 2, 3, 4, 5, 6], &[7, 8, 9, 10, 11, 12]])
        .await;
    board.close().await;
    assert_eq!(
        board.first_closing().await.manifest.scale,
        Some(SignedScale::default())
    );
    refused(
        board
            .post("asha", "exams/tet/publications", json!({ "stage": "final" }))
            .await,
        "the exam has no scale",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draw_that_other_exams_have_steered_is_not_the_lot() {
    let board = Board::in_two_shifts(Arc::default(), 12).await;
    for (name, minutes, people) in [("early", 60..100, 1..=6), ("late", 180..220, 7..=12)] {
        board
            .post("asha", "exams", json!({ "name": name, "title": name }))
            .await
            .unwrap();
        let paper = board.seal_titled(name).await;
        board.plan_in(name, &paper, minutes, &["mumbai"]).await;
        let entry = |id| json!({ "number": id, "patch": { "preferences": [1] } });
        let entries = json!({ "entries": people.map(entry).collect::<Vec<_>>() });
        board
            .post("asha", &format!("exams/{name}/registrations"), entries)
            .await
            .unwrap();
    }
    board.draw_seats().await;
    assert_eq!(board.members_of(2), [1, 2, 3, 4, 5, 6]);
    assert_eq!(placed(&board.scale().await), [[0, 6, 0]; 2]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_who_were_tied_to_a_district_or_an_exam_centre_are_not_placed_by_lot() {
    let board = Board::in_two_shifts(Arc::default(), 12).await;
    board
        .place([1, 2].map(|id| (id, json!({ "preferences": [2] }))))
        .await;
    board
        .place([3, 4].map(|id| (id, json!({ "venue": "School" }))))
        .await;
    board.draw_seats().await;
    assert_eq!(placed(&board.scale().await), [[4, 1, 0], [4, 3, 0]]);
    let back = json!({ "preferences": [1], "sitting": 2, "venue": "", "hall": "", "seat": "" });
    board.place([1, 2].map(|id| (id, back.clone()))).await;
    assert_eq!(placed(&board.scale().await), [[4, 1, 0], [4, 1, 2]]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn swapping_names_among_the_drawn_numbers_is_placing_by_hand() {
    let board = Board::in_two_shifts(Arc::default(), 4).await;
    board.draw_seats().await;
    let [one, other] = [1, 2].map(|sitting| board.members_of(sitting)[0]);
    let renamed = |(id, name)| (id, json!({ "name": format!("Teacher {name}") }));
    board.place([(one, other), (other, one)].map(renamed)).await;
    assert_eq!(placed(&board.scale().await), [[1, 0, 1]; 2]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn equate_on_all_papers_declares_their_mean_and_only_two_officers_change_it() {
    let clock = Arc::<SkippingClock>::default();
    let board = Board::in_two_shifts(clock.clone(), 8).await;
    board.draw_seats().await;
    assert_has(
        &board.scale().await["warnings"],
        "fewer than 1500 candidates on papers 1v1, 2v1",
    );
    let equated = json!({ "1v1": "equate", "2v1": "equate" });
    board
        .agree("rules", pass_rules(&json!({ "papers": equated })))
        .await;
    let own = board.seal_titled("Own").await;
    board.plan_in("tet", &own, 180..220, &["pune"]).await;
    let scale = board.scale().await;
    assert_eq!(
        [&scale["status"], &scale["scale"]],
        [&json!("declared"), &json!(["1v1", "2v1"])]
    );
    assert_has(&scale["warnings"], "the scale leaves out paper 3v1");
    assert_has(&scale["warnings"], "has papers 1v1, 2v1 with fewer than 1500");

    let [morning, evening] = [1, 2].map(|id| board.members_of(id));
    board.hold_shifts(&clock, [&morning, &evening]).await;
    let closing = board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    let wider = pass_rules(&json!({ "scale": ["1v1", "2v1", "3v1"] }));
    for officer in ["asha", "bala"] {
        board
            .post(officer, "exams/tet/rules", wider.clone())
            .await
            .unwrap();
    }
    let request = format!("approvals/{}", closing["request"].as_str().unwrap());
    refused(
        board.send("bala", &format!("{request}/approve"), "").await,
        "the scale has changed",
    );
    for officer in ["asha", "bala"] {
        board.post(officer, "exams/tet/closing", json!({})).await.unwrap();
    }
    board.signed().await;
    assert_has(&json!(board.audit()), "and the scale of 1v1, 2v1, 3v1");

    let based = pass_rules(&json!({ "scale": ["2v1"], "papers": { "1v1": "equate" } }));
    let preview = board
        .post("asha", "exams/tet/rules/preview", based.clone())
        .await
        .unwrap();
    assert_has(
        &preview["summary"]["warnings"],
        "name this as a choice after the closing",
    );
    for (path, body) in [("rules", based), ("publications", json!({ "stage": "final" }))] {
        for officer in ["asha", "bala"] {
            board
                .post(officer, &format!("exams/tet/{path}"), body.clone())
                .await
                .unwrap();
        }
    }
    assert_has(
        &json!(board.verified(1).await.listed[0]),
        "is paper 2v1 alone, but the closing signed the mean",
    );

    let mut mean = pass_rules(&json!({ "scale": ["1v1", "2v1"] }));
    refused(
        board.post("asha", "exams/tet/rules", mean.clone()).await,
        "publication 1 has fixed the scale",
    );
    mean["normalise_anew_after"] = 1.into();
    let preview = board.post("asha", "exams/tet/rules/preview", mean).await.unwrap();
    assert_has(&preview["summary"]["warnings"][0], "cannot be taken back");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_scale_has_only_planned_papers_and_a_preview_says_that_one_was_cancelled() {
    let board = Board::in_two_shifts(Arc::default(), 4).await;
    refused(
        board
            .post("asha", "exams/tet/rules", json!({ "scale": ["1v1", "9v1"] }))
            .await,
        "paper 9v1, which no sitting of this exam has",
    );
    board.agree("rules", json!({ "scale": ["1v1", "2v1"] })).await;
    board
        .post("asha", "papers/2v1/withdraw", json!({ "reason": "Leaked" }))
        .await
        .unwrap();
    board.approve().await;
    let warnings = &board.get("bala", "exams/tet/closing").await.unwrap()["scale"]["warnings"];
    assert_has(warnings, "has paper 2v1, which nobody sits after a cancellation");
    board.stop().await;
}

/// The second board stands for the first after a restore to a time when the rules declared another scale.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn taking_a_closing_back_restores_its_scale() {
    let mut boards = Vec::new();
    for scale in [json!(["1v1", "2v1"]), json!(["2v1"])] {
        let clock = Arc::<SkippingClock>::default();
        let board = Board::in_two_shifts(clock.clone(), 4).await;
        board.draw_seats().await;
        board.agree("rules", json!({ "scale": scale })).await;
        let [morning, evening] = [1, 2].map(|id| board.members_of(id));
        board.hold_shifts(&clock, [&morning, &evening]).await;
        boards.push(board);
    }
    let (restored, lost) = (boards.pop().unwrap(), boards.pop().unwrap());
    lost.close().await;
    let key = ClusterKey::read(&restored.cluster.path("cluster.key"))
        .unwrap()
        .board_key();
    let mut manifest = lost.first_closing().await.manifest;
    manifest.key = key.public();
    let (sheets, names) = (
        lost.text("exams/tet/editions/1/sheets").await,
        lost.text("exams/tet/editions/1/names").await,
    );
    let proof = tree::sign(
        &manifest,
        sheets.lines().map(|line| line.as_bytes().to_vec()),
        &key,
    )
    .unwrap();
    let lines: Vec<_> = sheets
        .lines()
        .zip(names.lines())
        .flat_map(<[_; 2]>::from)
        .collect();
    for (step, body) in [
        ("", proof),
        ("/1/sheets", lines.join("\n")),
        ("/1/finish", String::new()),
    ] {
        restored
            .send("asha", &format!("exams/tet/take-back{step}"), &body)
            .await
            .unwrap();
    }
    let scale = restored.scale().await;
    assert_eq!(
        [&scale["status"], &scale["scale"]],
        [&json!("signed"), &json!(["1v1", "2v1"])]
    );
    assert_eq!(
        restored.get("asha", "exams/tet/summary").await.unwrap()["scale"],
        scale["scale"]
    );
    lost.stop().await;
    restored.stop().await;
}

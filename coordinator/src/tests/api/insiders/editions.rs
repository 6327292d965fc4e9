//! The closing itself: what it takes in, what it leaves sealed, and what comes after it.

use cluster::keys::cluster_key::ClusterKey;
use exams::{
    edition::{Edition, Exception, Scope},
    tree::{self, Proof},
};
use protocol::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    epoch::Epoch,
    ids::{DeviceTag, ItemNo, OptionId, ResponseSeq},
    record::Event,
    response::Response,
    time::Instant,
    wire::centre::{Counts, Report},
};
use serde_json::{Value, json};
use service::close::sheets::Sheets;
use state::{Command, SubjectCommand, closings::ClosingCommand};

use super::{
    board::{Board, PAPER, RIGHT, WRONG, refused, tet},
    hall::answered,
};

async fn verified(board: &Board, number: u32) -> Proof {
    let text = async |file| match board
        .get("auditor", &format!("exams/tet/editions/{number}/{file}"))
        .await
        .unwrap()
    {
        Value::String(text) => text,
        // A file of one line is JSON, so read it as it is stored.
        one => {
            let id = serde_json::from_value(one["candidate"].clone()).unwrap();
            let stored = board.read(|state| state.sheet_in(tet(), number, id)).unwrap();
            String::from_utf8(stored.lines().0.to_vec()).unwrap()
        }
    };
    let (proof, sheets) = (Proof::verify(&text("proof").await).unwrap(), text("sheets").await);
    proof
        .check_sheets(sheets.lines().map(|line| line.as_bytes().to_vec()))
        .unwrap();
    assert!(!sheets.contains("Teacher"), "sheets have no names");
    proof
}

/// Contradicts the first answer of the usual device.
fn from_another_device() -> Event {
    Event::Answered {
        item: ItemNo(1),
        epoch: Epoch::first(DeviceTag(8)),
        seq: ResponseSeq(1),
        response: Some(Response::Choice(OptionId(3))),
        marked: false,
        late: false,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_district_that_was_cut_off_is_admitted_by_one_exception() {
    let board = Board::over(PAPER, &[1, 2, 3, 101, 102]).await;
    board.sit(1, 1, RIGHT).await;
    board.begin(0, 1, 2, WRONG).await;
    board.record(0, (1, 2), vec![from_another_device()]).await;
    board.begin(1, 1, 101, WRONG).await;
    let better = |option| {
        vec![answered(
            1,
            50 + u32::from(option),
            Response::Choice(OptionId(option)),
            false,
        )]
    };
    let mut waiting = vec![
        board.frame(1, (1, 101), better(3)).await,
        board.frame(1, (1, 102), board.whole_attempt(1, WRONG)).await,
    ];

    let preview = board.get("bala", "exams/tet/closing").await.unwrap();
    assert_eq!(
        (&preview["refusal"], &preview["attempts"]),
        (&Value::Null, &json!(3))
    );
    assert_eq!(
        (&preview["open"]["first"], &preview["disputed"]["first"]),
        (&json!([2, 101]), &json!([2]))
    );
    assert!(preview["nodes"].to_string().contains("pune-1"));
    board.close().await;
    assert_eq!(board.sheets().len(), 5, "absentees have a sheet too");
    refused(
        board.post("asha", "exams/tet/closing", json!({})).await,
        "closed already",
    );

    waiting.push(board.frame(1, (1, 102), better(3)).await);
    for frame in waiting {
        board.deliver(frame).await;
    }
    assert_eq!(board.totals().await, ["3", "0", "0"]);
    let arrivals = board.get("bala", "exams/tet/arrivals").await.unwrap();
    assert_eq!(
        arrivals["districts"],
        json!([{ "district": "pune", "candidates": 2, "answers": 4 }])
    );
    board.except(json!({ "logs": "pune" })).await.unwrap();
    let decision = json!({ "candidate": 2, "item": 1, "reason": "Her own device", "answer": board.get("asha", "sittings/1/review").await.unwrap()[0]["answers"][0]["id"] });
    refused(
        board.post("asha", "sittings/1/review", decision).await,
        "awaits-approval",
    );
    board.approve().await;
    assert_eq!(
        board.totals().await,
        ["3", "1", "1", "0"],
        "what 102 saved after the closing still does not count"
    );
    let (closing, exception) = (verified(&board, 1).await, verified(&board, 2).await);
    assert_eq!(
        (exception.manifest.previous, exception.manifest.sheets),
        (Some(closing.root), 2)
    );
    board.stop().await;
}

/// A new leader meets attempts that have gone on since the heads were frozen.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_sheets_are_those_at_the_frozen_heads_whenever_they_are_computed() {
    let board = Board::over(PAPER, &[1, 2]).await;
    board.sit(1, 1, WRONG).await;
    board.answer_again(1, 1, WRONG).await;
    assert!(
        board.get("bala", "exams/tet/closing").await.unwrap()["irregularities"]
            .to_string()
            .contains("opened again")
    );
    board.close().await;
    board.answer_again(1, 1, RIGHT).await;
    board.sit(1, 2, RIGHT).await;
    let sheets = Sheets {
        centre: board.cluster.running.centre().clone(),
        cluster_key: ClusterKey::read(&board.cluster.path("cluster.key")).unwrap(),
    };
    let edition: Edition = board.read(|state| state.edition(tet(), 1).unwrap().edition.clone());
    let draft = sheets.draft(tet(), edition).await.unwrap();
    assert_eq!(draft.candidates.len(), 2);
    for id in &draft.candidates {
        assert_eq!(sheets.replaced(&draft, *id).unwrap(), None);
    }
    drop(sheets);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reserve_stays_sealed_until_the_resit_on_it_has_its_own_closing() {
    let board = Board::with_paper(PAPER).await;
    board.send("setter", "papers?title=Reserve", PAPER).await.unwrap();
    board.enrol(&[1, 2]).await;
    let mut plan = Board::plan_body("1v1", "Morning", -300..-240);
    plan["reserve"] = "2v1".into();
    board.post("asha", "sittings", plan).await.unwrap();
    for paper in ["1v1", "2v1"] {
        board.release(paper).await;
    }
    board.sit(1, 1, RIGHT).await;
    board.sit(1, 2, WRONG).await;
    board.close().await;
    let has_key = async |paper| {
        board
            .send(
                "asha",
                &format!("papers/{paper}/key/preview"),
                "item,dropped\n3,yes\n",
            )
            .await
    };
    assert!(has_key("1v1").await.unwrap().to_string().contains("Kalsubai"));
    refused(has_key("2v1").await, "stays sealed");
    refused(board.plan("asha", "2v1", "Private", 5..90).await, "is closed");

    let resit = |paper| json!({ "paper": paper, "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [2], "reason": "Power cut" });
    refused(
        board.post("asha", "sittings/1/resits", resit("1v1")).await,
        "open answer key",
    );
    board
        .post("asha", "sittings/1/resits", resit("2v1"))
        .await
        .unwrap();
    board.approve().await;
    refused(
        board.post("asha", "exams/tet/closing", json!({})).await,
        "still runs",
    );
    board.sit(3, 2, RIGHT).await;
    refused(board.get("asha", "sittings/3/analysis").await, "stays sealed");
    board.close().await;
    assert_eq!(board.totals().await, ["3", "3"]);
    assert_eq!(
        board
            .sheets()
            .iter()
            .map(|sheet| sheet.attempts.len())
            .collect::<Vec<_>>(),
        [1, 2]
    );
    assert_eq!(verified(&board, 2).await.manifest.sheets, 1);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sheet_that_is_larger_than_a_command_is_stored_in_parts() {
    let board = Board::over(PAPER, &[1, 2]).await;
    board.begin(0, 1, 1, RIGHT).await;
    for item in 4..30 {
        board
            .record(
                0,
                (1, 1),
                vec![answered(
                    item,
                    item.into(),
                    Response::Text("अ".repeat(16_000)),
                    false,
                )],
            )
            .await;
    }
    board.close().await;
    assert_eq!(board.sheets()[0].attempts[0].answers().len(), 29);
    verified(&board, 1).await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restored_centre_closes_once_half_of_its_nodes_are_connected() {
    let board = Board::running(PAPER, &[1]).await;
    board.sit(1, 1, RIGHT).await;
    let restored = SubjectCommand::Closing(ClosingCommand::NoteRestored);
    board.propose(Command::Subject(restored)).await;
    refused(
        board.post("asha", "exams/tet/closing", json!({})).await,
        "0 of 2 are connected. Wait for half of them",
    );

    let (log, head, _) = board.logs.lock().unwrap()[0];
    let (sessions, at) = (board.cluster.running.gateway().book(), Instant(Board::now()));
    let report = Report {
        checkpoint: SignedCheckpoint {
            checkpoint: Checkpoint { log, head, at },
            signature: Vec::new(),
        },
        lag_ms: 0,
        asked_ms: 0,
        counts: Counts::default(),
        version: "test".into(),
    };
    let _link = sessions.opened(log.node, at);
    // The node reports only once, so that report must stay recent on a slow machine too.
    sessions.reported(log.node, &report, at.plus_ms(3_600_000));
    board.close().await;
    board.stop().await;
}

/// The test signs the edition that the centre has lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_edition_is_taken_back_only_with_the_sheets_that_were_signed() {
    let board = Board::closed(&[(1, WRONG), (2, RIGHT)]).await;
    let key = ClusterKey::read(&board.cluster.path("cluster.key"))
        .unwrap()
        .board_key();
    let (id, first) = (protocol::ids::CandidateId(1), verified(&board, 1).await);
    let stored = board.read(|state| state.sheet(tet(), id)).unwrap();
    let (mut sheet, mut identity) = (stored.sheet().unwrap(), stored.identity().unwrap());
    identity.name = "Asha Kale".into();
    sheet.name_hash = identity.hash();
    let mut manifest = first.manifest;
    (manifest.edition.number, manifest.previous, manifest.sheets) = (2, Some(first.root), 1);
    manifest.edition.sittings.clear();
    manifest.edition.exception = Some(Exception {
        scope: Scope::Details([id].into()),
        reason: "A slip".into(),
    });
    let line = serde_json::to_string(&sheet).unwrap();
    let proof = tree::sign(&manifest, [line.clone().into_bytes()], &key).unwrap();

    board
        .propose(Command::Subject(SubjectCommand::Closing(
            ClosingCommand::NoteLost(tet(), 2),
        )))
        .await;
    refused(
        board
            .except(json!({ "details": [{ "candidate": 1, "name": "Other" }] }))
            .await,
        "take the closing back",
    );
    let take_back = async |line: &str| {
        board.send("asha", "exams/tet/take-back", &proof).await?;
        let body = format!("{line}\n{}\n", serde_json::to_string(&identity).unwrap());
        board.send("asha", "exams/tet/take-back/2/sheets", &body).await?;
        board.send("asha", "exams/tet/take-back/2/finish", "").await
    };
    let before = board.sheets();
    refused(
        take_back(&line.replace(r#""choices":"121""#, r#""choices":"314""#)).await,
        "one was changed",
    );
    assert_eq!(board.sheets(), before);
    assert_eq!(take_back(&line).await.unwrap()["stage"], "signed");
    assert_eq!(board.sheets()[0], sheet);
    assert!(board.results().await.contains("Asha Kale"));
    board.stop().await;
}

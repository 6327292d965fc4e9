//! Whatever changes in a running exam is shown to both officers at its closing, and signed.

mod property;

use exams::tree::Proof;
use protocol::{hall::Act, ids::GrantId, record::Event, roster::access_code};
use results::verify::{self, Evidence, FaultKind};
use serde_json::{Value, json};

use super::{
    board::{Board, PAPER, RIGHT, Reply, WRONG, refused},
    cases::entry,
};

/// Sitting 1 is open, and its paper's key is dealt in shares. Nobody releases it.
async fn opened_by_shares(people: &[u32]) -> Board {
    let board = Board::with_paper(PAPER).await;
    board.enrol(people).await;
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    let dealing = json!({ "holders": ["asha", "bala"], "need": 2 });
    board
        .post_foretold("asha", "papers/1v1/dealing", dealing)
        .await
        .unwrap();
    board.approve().await;
    board
}

async fn correct(board: &Board, id: u32, patch: Value) -> Reply {
    let body = json!({ "exam": "tet", "patch": patch });
    board
        .post("asha", &format!("candidates/{id}/registrations"), body)
        .await
}

async fn replace_code(board: &Board, id: u32) -> Reply {
    let body = json!({ "access_code": access_code(rand::random()), "patch": {} });
    board
        .post("asha", &format!("candidates/{id}/registrations"), body)
        .await
}

async fn preview(board: &Board) -> ops_api::close::closings::ClosingPreview {
    serde_json::from_value(board.get("bala", "exams/tet/closing").await.unwrap()).unwrap()
}

/// The unusual changes and then the groups, a line each.
async fn shown(board: &Board) -> Vec<String> {
    let found = preview(board).await.differences;
    let unusual = found.unusual.iter().map(|one| {
        let changes = ops_api::close::differences::FieldChange::joined(&one.changes);
        let about = one.candidate.map_or(one.subject.clone(), |id| id.to_string());
        format!("{:?} {about}, {changes}, by {}", one.attention, one.by)
    });
    let groups = found.groups.iter();
    let groups = groups.map(|one| format!("{:?} {} × {}", one.attention, one.count, one.title));
    unusual.chain(groups).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_swap_of_names_stands_before_300_routine_changes_and_is_signed_without_the_names() {
    let board = opened_by_shares(&(1..=302).collect::<Vec<_>>()).await;
    let entries = (3..=302).map(|id| json!({ "number": id, "patch": { "mothers_name": "Sita" } }));
    let body = json!({ "entries": entries.collect::<Vec<_>>() });
    board.post("asha", "exams/tet/registrations", body).await.unwrap();
    // The first start reaches the centre only after the swap.
    let delayed = board.frame(0, (1, 1), board.whole_attempt(1, RIGHT)).await;
    correct(&board, 1, json!({ "name": "Teacher 2" })).await.unwrap();
    board.deliver(delayed).await;
    for id in 2..=302 {
        board
            .record(usize::from(id >= 100), (1, id), board.whole_attempt(1, WRONG))
            .await;
    }
    correct(&board, 2, json!({ "name": "Teacher 1" })).await.unwrap();
    assert_eq!(
        shown(&board).await,
        [
            "AfterStart 1, name: Teacher 1 → Teacher 2, by officer asha",
            "AfterStart 2, name: Teacher 2 → Teacher 1, by officer asha",
            "Routine 300 × mother's name"
        ]
    );
    assert!(board.incidents().await.contains("asha alone changed"));
    board.close().await;
    let table = board.text("exams/tet/export?list=changes").await;
    assert_eq!(table.lines().count(), 303);
    assert!(
        table.contains("officer asha,1,Teacher 2,name,Teacher 1,Teacher 2"),
        "{table}"
    );

    let rules = json!({ "pass": "60%", "rounding": "exact" });
    for (path, body) in [("rules", rules), ("publications", json!({ "stage": "interim" }))] {
        board
            .post("asha", &format!("exams/tet/{path}"), body)
            .await
            .unwrap();
        board.approve().await;
    }
    let mut set = board.audit_set(1).await;
    let signed = Proof::verify(&set.editions[0].proof)
        .unwrap()
        .manifest
        .differences;
    assert_eq!(signed.unwrap().to_string(), "302 (mother's name 300, name 2)");
    let report = verify::audit_set(&set, &Evidence::default()).unwrap();
    assert_eq!((report.faults, report.during_exam.len()), (Vec::new(), 3));
    assert_eq!(report.differences.len(), 302);
    assert!(report.during_exam[0].contains("had begun: candidate 1: name changed (officer asha"));
    let list = String::from_utf8(set.editions[0].differences.clone().unwrap()).unwrap();
    assert!(!list.contains("Teacher") && !list.contains("Sita"));
    for forged in [None, Some(list.replacen("asha", "bala", 1).into_bytes())] {
        set.editions[0].differences = forged;
        let report = verify::audit_set(&set, &Evidence::default()).unwrap();
        assert_eq!(report.faults[0].kind, FaultKind::Altered);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_dealing_the_sittings_are_fixed_and_other_changes_are_kept_also_when_undone() {
    let board = opened_by_shares(&[1, 2, 3]).await;
    assert_eq!(shown(&board).await, [""; 0]);
    let tomorrow = Board::now() + 86_400_000;
    let moved = json!({ "opens": tomorrow, "closes": tomorrow + 7_200_000 });
    refused(
        board.post("asha", "sittings/1/replan", moved).await,
        "was dealt in shares",
    );
    refused(
        board.plan("asha", "1v1", "Scribes", 600..660).await,
        "awaits-approval",
    );
    for id in [1, 3] {
        replace_code(&board, id).await.unwrap();
    }
    for id in [1, 2] {
        board.begin(0, 1, id, RIGHT).await;
    }
    for extra_permille in [1, 0] {
        correct(&board, 2, json!({ "extra_permille": extra_permille }))
            .await
            .unwrap();
    }
    board
        .post("asha", "exams/tet", json!({ "title": "Other" }))
        .await
        .unwrap();
    let (id, extra_ms) = (GrantId::EXTRA_TIME, 600_000);
    // The second log repeats the records of the first.
    for node in [0, 1] {
        board
            .record(node, (1, 2), vec![Event::Extended { id, extra_ms }])
            .await;
        board
            .record(node, (1, 2), entry(1, Act::Reseated { seat: "9".into() }))
            .await;
    }
    assert_eq!(
        shown(&board).await,
        [
            "AfterStart 2, extra minutes an hour: 0 → 0.06, by officer asha",
            "AfterStart 2, extra minutes an hour: 0.06 → 0, by officer asha",
            "NewIdentity 1, access code: replaced, by officer asha",
            "Exam the exam, title: TET → Other, by officer asha",
            "Hall 1 × added time: 10m",
            "Hall 1 × seat",
            "Routine 1 × access code"
        ]
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_after_the_preview_is_never_signed_unseen_and_a_resit_has_its_own_list() {
    let board = Board::over(PAPER, &[1, 2]).await;
    board.sit(1, 1, RIGHT).await;
    let asked = board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    correct(&board, 1, json!({ "name": "Nephew" })).await.unwrap();
    board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    let approval = format!("approvals/{}/approve", asked["request"].as_str().unwrap());
    refused(
        board.send("bala", &approval, "").await,
        "when its exam is changed",
    );
    let close = async |seen: u8| {
        board
            .post(
                "bala",
                &format!("exams/tet/closing?differences={seen}"),
                json!({}),
            )
            .await
    };
    refused(close(0).await, "read the preview again");
    assert_eq!(close(1).await.unwrap()["done"], true);
    board.signed().await;

    let exception =
        json!({ "admit": { "details": [{ "candidate": 1, "name": "Teacher 1" }] }, "reason": "x" });
    board
        .post("asha", "exams/tet/exceptions", exception)
        .await
        .unwrap();
    board
        .post("asha", "exams/tet", json!({ "board": "Other" }))
        .await
        .unwrap();
    assert_eq!(board.get("bala", "approvals").await.unwrap(), json!([]));

    board
        .send("setter", "papers?title=Resit", &PAPER.replace("SECRET", "Other"))
        .await
        .unwrap();
    let resit = json!({ "paper": "2v1", "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [2], "reason": "Power cut" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    board.release("2v1").await;
    replace_code(&board, 2).await.unwrap();
    board.sit(2, 2, RIGHT).await;
    assert_eq!(
        shown(&board).await,
        ["NewIdentity 2, access code: replaced, by officer asha"]
    );
    board.close().await;
    for (edition, expected) in [(1, "1 (name 1)"), (2, "1 (access code 1)")] {
        let proof = Proof::verify(&board.text(&format!("exams/tet/editions/{edition}/proof")).await);
        assert_eq!(proof.unwrap().manifest.differences.unwrap().to_string(), expected);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_exception_shows_and_signs_what_a_hall_did_in_the_late_logs_that_it_admits() {
    let board = Board::over(PAPER, &[1, 101]).await;
    let mut delayed = Vec::new();
    for events in [
        board.whole_attempt(1, WRONG),
        vec![Event::Reopened { id: GrantId(7) }],
        entry(1, Act::Reopened { why: "slip".into() }),
    ] {
        // They have one time, because an entry names only the act just before it.
        delayed.push(board.frame_from((1, Some(0)), (1, 101), events).await);
    }
    board.close().await;
    for frame in delayed {
        board.deliver(frame).await;
    }
    let (id, extra_ms) = (GrantId::EXTRA_TIME, 60_000);
    board
        .record(1, (1, 101), vec![Event::Extended { id, extra_ms }])
        .await;
    let body = json!({ "admit": { "logs": "pune" }, "reason": "x" });
    let preview = board
        .post("asha", "exams/tet/exceptions/preview", body)
        .await
        .unwrap();
    let first = &preview["differences"]["unusual"][0];
    assert_eq!(first["candidate"], 101, "{preview}");
    assert!(
        first["by"].as_str().unwrap().ends_with(" at node pune-1"),
        "{first}"
    );
    // The time was given after the closing, so only an exception for the candidate admits it.
    for (edition, admit, expected) in [
        (2, json!({ "logs": "pune" }), "1 (attempt 1)"),
        (3, json!({ "attempts": [101] }), "1 (added time 1)"),
    ] {
        board.except(admit).await.unwrap();
        let proof = Proof::verify(&board.text(&format!("exams/tet/editions/{edition}/proof")).await);
        assert_eq!(proof.unwrap().manifest.differences.unwrap().to_string(), expected);
    }
    assert_eq!(
        board.text("exams/tet/export?list=changes").await.lines().count(),
        3
    );
    board.stop().await;
}

//! What the halls write down, on its way to the board's decision.

use protocol::{
    hall::{Act, Deed, EntryId, FullEntry, IncidentKind, Report},
    ids::{DeviceTag, SittingId},
    record::Event,
    time::Instant,
};
use serde_json::{Value, json};

use super::board::{Board, PAPER, RIGHT, refused};

pub(super) fn entry(id: u8, deed: impl Into<Deed>) -> Vec<Event> {
    FullEntry::new(Instant(Board::now()), "Kale".into(), deed).events(EntryId([id; 6]))
}

fn incident(kind: IncidentKind, text: &str, report: Option<Report>) -> Deed {
    let text = text.into();
    Deed::Incident { kind, text, report }
}

fn crossed_out(id: u8) -> Vec<Event> {
    let entry_id = EntryId([id; 6]);
    entry(id + 100, Act::CrossedOut { entry: entry_id })
}

pub(super) fn report(text: &str) -> Deed {
    let report = Report::new(
        "A phone".into(),
        "It is not mine".into(),
        vec!["Patil, clerk".into()],
    );
    incident(IncidentKind::Conduct, text, Some(report))
}

/// Each case as its kind, its candidates and how it ended.
pub(super) async fn listed(board: &Board, who: &str, query: &str) -> Value {
    let list = board.get(who, &format!("cases?{query}")).await.unwrap();
    let brief = |one: &Value| json!([one["kind"], one["candidates"], one["decision"]["outcome"]]);
    list["cases"].as_array().unwrap().iter().map(brief).collect()
}

async fn dismiss(board: &Board, who: &str, case: &str) -> Result<Value, String> {
    let body = json!({ "cases": [case], "reason": "Looked into" });
    board.post_foretold(who, "cases/dismissals", body).await
}

async fn plan_resit(board: &Board, candidates: Value, hours_ahead: i64) {
    let opens = Board::now() + hours_ahead * 3_600_000;
    let body = json!({ "candidates": candidates, "paper": "1v1", "opens": opens, "closes": opens + 1_800_000, "reason": "Power" });
    board.post("asha", "sittings/1/resits", body).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn incidents_become_cases_and_routine_or_crossed_out_ones_do_not() {
    let board = Board::running(PAPER, &[1, 2, 3, 4, 5, 100]).await;
    let write = async |node, who: &[u32], id, kind| {
        for candidate in who {
            board
                .record(
                    node,
                    (1, *candidate),
                    entry(id, incident(kind, "So it was", None)),
                )
                .await;
        }
    };
    write(0, &[1, 2, 3], 1, IncidentKind::Power).await;
    write(0, &[1], 2, IncidentKind::Computer).await;
    write(0, &[1, 2, 3, 4, 5], 3, IncidentKind::Network).await;
    write(1, &[100], 4, IncidentKind::Illness).await;
    // The other node's crossing out may come first.
    board.record(0, (1, 2), crossed_out(5)).await;
    write(0, &[2], 5, IncidentKind::Conduct).await;
    board.record(0, (1, 3), crossed_out(1)).await;

    let mumbai = [
        json!(["power", [1, 2], null]),
        json!(["network", [1, 2, 3, 4, 5], null]),
    ];
    assert_eq!(listed(&board, "clerk", "").await, json!(mumbai));
    assert_eq!(
        listed(&board, "asha", "sitting=1").await[0],
        json!(["illness", [100], null])
    );
    assert_eq!(listed(&board, "asha", "candidate=4").await, json!([mumbai[1]]));
    assert_eq!(
        listed(&board, "clerk", "skip=1&limit=1").await,
        json!([mumbai[1]])
    );
    refused(
        board.get("clerk", "cases/1-2-040404040404").await,
        "not of your districts",
    );
    refused(board.get("viewer", "cases").await, "403");
    refused(board.get("asha", "cases/nonsense").await, "a name like");

    refused(dismiss(&board, "clerk", "1-1-030303030303").await, "403");
    refused(
        dismiss(&board, "asha", "1-1-020202020202").await,
        "there is no case",
    );
    assert_eq!(
        dismiss(&board, "asha", "1-1-030303030303").await.unwrap()["done"],
        true
    );
    refused(
        dismiss(&board, "bala", "1-1-030303030303").await,
        "dismissed already",
    );
    assert!(board.audit().contains("case 1-1-030303030303"));
    for (who, count) in [("viewer", 2), ("clerk", 1)] {
        let today = &board.get(who, "overview").await.unwrap()["cases"];
        assert_eq!(today.as_array().unwrap().len(), count, "{today}");
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_case_is_decided_by_an_approved_resit_for_all_and_opens_again_if_that_is_cancelled() {
    let board = Board::over(PAPER, &[1, 2, 3, 4, 5]).await;
    for candidate in [1, 2] {
        let events = entry(1, incident(IncidentKind::Power, "", None));
        board.record(0, (1, candidate), events).await;
    }
    // 3 never begins. The start of 4 arrives before its mark, and the first mark of 5 after the second.
    board.sit(1, 4, RIGHT).await;
    let first = board.frame(1, (1, 5), entry(2, Act::Present)).await;
    board.record(0, (1, 5), entry(3, Act::Absent)).await;
    board.deliver(first).await;
    for candidate in [1, 3, 4] {
        board.record(0, (1, candidate), entry(4, Act::Present)).await;
    }
    board.sit(1, 1, RIGHT).await;
    let open = json!([["power", [1, 2], null], ["not-begun", [3], null]]);
    assert_eq!(listed(&board, "asha", "exam=tet").await, open);

    plan_resit(&board, json!([1, 3]), 24).await;
    assert_eq!(
        listed(&board, "asha", "exam=tet").await,
        open,
        "one officer decides nothing"
    );
    board.approve().await;
    let power = board.get("asha", "cases/1-1-010101010101").await.unwrap();
    assert_eq!(json!([power["unsettled"], power["decision"]]), json!([[2], null]));
    plan_resit(&board, json!([2]), 48).await;
    board.approve().await;
    assert_eq!(listed(&board, "asha", "exam=tet").await, json!([]));
    assert_eq!(
        board.get("asha", "cases/1-1-n3").await.unwrap()["decision"]["resit"],
        2
    );

    let cancel = json!({ "change": { "kind": "cancel" }, "reason": "No hall" });
    board.post("asha", "sittings/2/changes", cancel).await.unwrap();
    board.approve().await;
    assert_eq!(listed(&board, "asha", "exam=tet").await, open);
    board.stop().await;
}

/// The reconciliation counts the two attempts of sitting 1, and does not load them again.
async fn evict_and_reconcile(board: &Board) {
    let centre = board.cluster.running.centre();
    while centre.read(|state| state.attempts_of(SittingId(1)).is_some()) {
        centre.evict_unused();
        tokio::task::yield_now().await;
    }
    let report = board.get("asha", "sittings/1/reconciliation").await.unwrap();
    let counts = &report["districts"][0];
    assert_eq!(counts["scored"], 2, "{report}");
    assert_eq!(counts["committed"], counts["acknowledged"]);
    assert!(centre.read(|state| state.attempts_of(SittingId(1)).is_none()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_stays_whole_and_open_past_the_closing_until_two_officers_end_it() {
    let board = Board::over(PAPER, &[1, 2, 3]).await;
    let text = "\"चिठ्ठी\" सापडली.\n".repeat(200);
    for event in entry(1, report(&text)) {
        board.record(0, (1, 1), vec![event]).await;
    }
    board.record(0, (1, 1), crossed_out(1)).await;
    board.record(0, (1, 2), entry(2, report("Copied"))).await;
    board.record(0, (1, 3), entry(3, Act::Present)).await;
    for candidate in [1, 2] {
        board.sit(1, candidate, RIGHT).await;
    }
    let day = &board.get("asha", "candidates/1").await.unwrap()["exams"][0];
    assert_eq!(day["notes"], json!([]), "parts are no notes");
    assert!(day["hall_entries"][0]["what"].as_str().unwrap().contains(&text));

    let warning = "the board has not decided 3 open cases from the halls (2 about unfair means)";
    let preview = board.get("asha", "exams/tet/closing").await.unwrap();
    assert_eq!(
        json!([preview["cases"], preview["refusal"]]),
        json!([warning, null])
    );
    board.close().await;
    evict_and_reconcile(&board).await;

    let case = board.get("auditor", "cases/1-1-010101010101").await.unwrap();
    assert_eq!(case["text"], text);
    let rest = json!({ "found": "A phone", "statement": "It is not mine", "witnesses": ["Patil, clerk"], "crossed_out_by": "Kale" });
    assert_eq!(case["report"], rest);
    let data = board.get("auditor", "candidates/1/export").await.unwrap();
    assert_eq!(data["sittings"][0]["cases"], json!([case]));
    let publication = board
        .post(
            "asha",
            "exams/tet/publications/preview",
            json!({ "stage": "final" }),
        )
        .await;
    assert!(
        publication.unwrap()["summary"]["warnings"]
            .to_string()
            .contains(warning)
    );

    assert_eq!(
        dismiss(&board, "asha", "1-1-010101010101").await.unwrap()["done"],
        false
    );
    assert!(dismiss(&board, "ops", "1-1-020202020202").await.is_err());
    let waiting = board.get("bala", "approvals").await.unwrap();
    assert_eq!(waiting[0]["cases"], json!(["1-1-010101010101"]));
    let order = json!({ "kind": "withhold", "candidates": [2], "reason": "Inquiry" });
    board.post("asha", "exams/tet/orders", order).await.unwrap();
    assert_eq!(board.get("asha", "cases").await.unwrap()["open"], 3);
    board.approve().await;
    let all = json!([
        ["not-begun", [3], null],
        ["unfair-means", [1], "dismissed"],
        ["unfair-means", [2], "withheld"]
    ]);
    assert_eq!(listed(&board, "asha", "all=true").await, all);
    for words in [
        &["case", "list", "--all"][..],
        &["case", "show", "1-1-010101010101"],
        &["case", "decide", "1-1-n3", "--nothing", "--reason", "Left"],
    ] {
        assert_eq!(board.cluster.ctl(words).await, 0, "{words:?}");
    }
    assert_eq!(board.get("asha", "cases").await.unwrap()["open"], 0);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leave_for_an_unlocked_computer_is_a_case_that_the_hall_cannot_cross_out() {
    let board = Board::running(PAPER, &[1]).await;
    let leave = Deed::LockWaived {
        device: DeviceTag(1),
        why: "The stick does not boot".into(),
    };
    board.record(0, (1, 1), entry(1, leave)).await;
    board.record(0, (1, 1), crossed_out(1)).await;
    assert_eq!(listed(&board, "asha", "").await, json!([["unlocked", [1], null]]));
    assert_eq!(
        dismiss(&board, "asha", "1-1-010101010101").await.unwrap()["done"],
        true
    );
    board.stop().await;
}

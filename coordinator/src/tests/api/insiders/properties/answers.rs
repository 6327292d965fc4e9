//! Two boards whose candidates differ only in what they answered get the same replies, until the sitting is closed.

use std::collections::{BTreeMap, BTreeSet};

use cluster::keys::{cluster_key::ClusterKey, evidence};
use ops_api::{Spec, operations::specs};
use protocol::{
    digest,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, ItemNo, LogId, OptionId, SittingId},
    receipt::Receipt,
    receipt_text::{EndorsementText, ReceiptForm},
    record::{Event, SubmittedBy},
    response::Response,
    time::Instant,
};
use serde_json::{Value, json};
use state::Command;

use super::{
    super::board::{ACCOUNTS, Board, PAPER, RIGHT, WRONG, refused},
    ask, bodies, comparable, requests_with,
};

/// The answers at the first board and at the second.
const GIVEN: [[u8; 3]; 2] = [RIGHT, WRONG];

type Request = (Spec, String, String);

fn digest_of(given: [u8; 3]) -> Hash {
    let responses = given.map(|option| Response::Choice(OptionId(option)));
    digest::of_responses((1..).map(ItemNo).zip(&responses))
}

fn log_of(board: &Board) -> LogId {
    board.logs.lock().unwrap()[0].0
}

/// Candidate 1 hands in with the true digest. A second history of the log has the same records, and is kept as a fork.
async fn hand_in(board: &Board, sitting: u32, given: [u8; 3]) {
    let mut events = board.whole_attempt(sitting, given);
    if let Some(Event::Submitted(submission)) = events.last_mut() {
        submission.digest = digest_of(given);
    }
    let before = board.logs.lock().unwrap()[0];
    let fork = board.frame(0, (sitting, 1), events.clone()).await;
    board.logs.lock().unwrap()[0] = before;
    board.record(0, (sitting, 1), events).await;
    let frames = vec![fork.bytes().clone()];
    // The centre refuses the frame, and keeps it as evidence.
    let _ = board
        .cluster
        .running
        .centre()
        .propose("node", Command::Frames { frames })
        .await;
    assert_eq!(board.read(|state| state.forks(before.0).count()), 1);
}

/// Candidate 1's receipt for the right answers. It is genuine if Mumbai's node (0) signs it.
fn receipt(board: &Board, sitting: u32, signer: usize) -> Value {
    let (log, checkpoint, _) = board.logs.lock().unwrap()[0];
    let receipt = Receipt {
        attempt: AttemptKey {
            sitting: SittingId(sitting),
            candidate: CandidateId(1),
        },
        paper: "1v1".parse().unwrap(),
        digest: digest_of(RIGHT),
        answered: 3,
        by: SubmittedBy::Candidate,
        at: Instant(0),
        log,
        sequence: checkpoint.sequence,
        checkpoint,
    };
    json!({ "receipt": ReceiptForm::of(&receipt.sign(&board.node_keys[signer]), None) })
}

/// Every route that these callers may use. Reading comes first, and whatever may remove a machine or end a session comes last.
fn every_route<'a>(callers: &[&'a str]) -> Vec<(&'a str, Request)> {
    let mut all = Vec::new();
    for who in callers {
        for (spec, path, body) in requests_with(who, |spec| bodies(spec).or_else(|| Some(vec!["{}".into()])))
        {
            let paths = ops_api::tables::EXPORTED
                .map(|table| path.replace("/tables/events", &format!("/tables/{}", table.name)));
            all.extend(
                BTreeSet::from(paths)
                    .into_iter()
                    .map(|path| (*who, (spec, path, body.clone()))),
            );
        }
    }
    all.sort_by_key(|(_, (spec, ..))| match spec.name {
        "SignOut" => 3,
        "CheckReceipt" => 0,
        _ if spec.method == ops_api::Method::Get => 0,
        _ if bodies(*spec).is_some() => 1,
        _ => 2,
    });
    all
}

/// What a request reveals of a sitting. Hashes are masked, so the digests of both sets of answers are counted first.
async fn revealed(board: &Board, sitting: u32, who: &str, (spec, path, body): &Request) -> String {
    let waiting = board.read(|state| state.approvals().next().map(state::ApprovalRow::id));
    let path = match spec.name {
        "ExportFrames" | "ListForks" => spec.path.replace("{log}", &log_of(board).to_string()),
        "GetRequest" => spec.path.replace("{request}", waiting.as_deref().unwrap_or("1")),
        _ => path
            .replace("/sittings/1", &format!("/sittings/{sitting}"))
            .replace("sittings=1", &format!("sittings={sitting}")),
    };
    let body = match spec.name {
        "CheckReceipt" => receipt(board, sitting, 1).to_string(),
        _ => body.clone(),
    };
    let reply = ask(board, who, &(*spec, path, body)).await;
    let text = format!("{reply:?}").to_lowercase();
    let digests = GIVEN.map(|given| text.matches(&digest_of(given).to_string()[..8]).count());
    // A signed edition has its board's random key, in base64.
    if spec.path.contains("/editions") {
        return format!("{digests:?} {}", reply.is_ok());
    }
    format!("{digests:?} {}", comparable(*spec, &reply))
}

/// Both replies of each operation that tells the boards apart. Stops the boards.
async fn differing(
    twins: [Board; 2],
    sitting: u32,
    requests: Vec<(&str, Request)>,
) -> BTreeMap<&'static str, String> {
    // A candidate's page says less of an evicted sitting, and each board would evict a closed one at its own time.
    let mut pinned = Vec::new();
    for board in &twins {
        pinned.push(board.cluster.running.centre().load(SittingId(1)).await.unwrap());
    }
    let mut found = BTreeMap::new();
    for (who, request) in requests {
        let (one, other) = tokio::join!(
            revealed(&twins[0], sitting, who, &request),
            revealed(&twins[1], sitting, who, &request)
        );
        if one != other {
            found.insert(request.0.name, format!("by {who}: {one} <> {other}"));
        }
    }
    drop(pinned);
    for board in twins {
        board.stop().await;
    }
    found
}

async fn twins(make: impl AsyncFn([u8; 3]) -> Board) -> [Board; 2] {
    [Box::pin(make(GIVEN[0])).await, Box::pin(make(GIVEN[1])).await]
}

/// Sitting 1 is closed, and sitting 2 is open as candidate 1's resit.
async fn with_a_resit() -> Board {
    let board = Board::over(PAPER, &[1, 2]).await;
    for id in [1, 2] {
        board.sit(1, id, [2, 2, 2]).await;
    }
    board.close().await;
    board
        .send("setter", "papers?title=Resit", &PAPER.replace("SECRET", "OTHER"))
        .await
        .unwrap();
    let resit = json!({ "paper": "2v1", "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [1], "reason": "Power cut" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    board.release("2v1").await;
    board
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_route_tells_two_sets_of_answers_apart_while_somebody_writes() {
    let twins = twins(async |given| {
        let board = Board::running(PAPER, &[1, 2]).await;
        hand_in(&board, 1, given).await;
        board.begin(0, 1, 2, given).await;
        board
    })
    .await;
    // The second officer stays out, so nothing is approved.
    let accounts = ACCOUNTS
        .iter()
        .map(|(name, _)| *name)
        .filter(|name| !["bala", "nitin"].contains(name));
    let requests = every_route(&accounts.chain(["ops"]).collect::<Vec<_>>());
    let asked: BTreeSet<_> = requests.iter().map(|(_, (spec, ..))| spec.name).collect();
    assert_eq!(asked.len(), specs().len());
    println!("{} requests to {} routes", requests.len(), asked.len());
    let found = differing(twins, 1, requests).await;
    assert!(found.is_empty(), "{found:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_route_tells_them_apart_in_a_resit_whose_closing_has_one_approval() {
    let twins = twins(async |given| {
        let board = with_a_resit().await;
        hand_in(&board, 2, given).await;
        board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
        board
    })
    .await;
    let found = differing(twins, 2, every_route(&["asha"])).await;
    assert!(found.is_empty(), "{found:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_same_comparison_notices_answers_and_digests_after_the_closing() {
    let twins = twins(async |given| {
        let board = Board::running(PAPER, &[1, 2]).await;
        hand_in(&board, 1, given).await;
        board.sit(1, 2, given).await;
        board.close().await;
        board
    })
    .await;
    let found = differing(twins, 1, every_route(&["auditor"])).await;
    println!("{:?}", found.keys());
    for name in [
        "ExportAttempts",
        "ExportFrames",
        "ListForks",
        "CheckReceipt",
        "ExportTable",
        "ExplainResult",
    ] {
        assert!(found.contains_key(name), "{name}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn counts_times_genuine_receipts_and_a_closed_sittings_frames_stay_readable() {
    let board = with_a_resit().await;
    board.record(0, (2, 1), vec![board.started(2)]).await;
    let (log, end, _) = board.logs.lock().unwrap()[0];
    let frames = format!("logs/{log}/frames");
    let earlier = board.get("auditor", &frames).await.unwrap();
    hand_in(&board, 2, RIGHT).await;
    refused(board.get("auditor", &frames).await, "answers to sitting 2");
    assert_eq!(
        board
            .get("auditor", &format!("{frames}?to={}", end.sequence))
            .await,
        Ok(earlier)
    );
    assert!(board.text("sittings/1/attempts").await.contains(r#""choice":2"#));

    let row = board.get("auditor", "sittings/2/attempts").await.unwrap();
    let shown = json!([
        row["responses"],
        row["digest"],
        row["submission"]["digest"],
        row["answered"],
        row["is_sealed"]
    ]);
    assert_eq!(shown, json!([[], "", "", 3, true]));
    assert!(
        row["started"].is_i64() && row["submission"]["at"].is_i64(),
        "{row}"
    );
    let checked = board
        .post("auditor", "receipts/check", receipt(&board, 2, 0))
        .await
        .unwrap();
    let shown = json!([
        checked["genuine"],
        checked["held"],
        checked["held_digest"],
        checked["differences"]
    ]);
    assert_eq!(shown, json!([true, true, null, []]));
    a_lost_node_whose_id_was_given_out_again_still_proves_its_receipt(&board).await;
    board.stop().await;
}

/// The second node's key stands for that of a node which had the first one's id before a restore.
async fn a_lost_node_whose_id_was_given_out_again_still_proves_its_receipt(board: &Board) {
    let key = ClusterKey::read(&board.cluster.path("cluster.key")).unwrap();
    let keys = evidence::keys(board.cluster.running.centre(), &key)
        .await
        .unwrap();
    let node = (board.logs.lock().unwrap()[0].0.node, DistrictId(1));
    for (endorsed, is_genuine) in [(0, false), (1, true)] {
        let endorsed = board.node_keys[endorsed].verifying_key().to_bytes();
        let credentials = evidence::endorse(&keys, &key, node, endorsed).unwrap();
        let mut body = receipt(board, 2, 1);
        body["receipt"]["endorsement"] = json!(EndorsementText::of(&credentials.endorsement));
        let checked = board.post("auditor", "receipts/check", body).await.unwrap();
        assert_eq!(checked["genuine"], is_genuine, "{checked}");
        assert_eq!(checked["differences"] == json!([]), is_genuine, "{checked}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_the_closing_a_receipt_is_compared_with_the_signed_sheet() {
    for given in GIVEN {
        let board = Board::running(PAPER, &[1, 2]).await;
        hand_in(&board, 1, given).await;
        board.sit(1, 2, given).await;
        let check = async || {
            board
                .post("auditor", "receipts/check", receipt(&board, 1, 0))
                .await
                .unwrap()
        };
        assert_eq!(check().await["scored_from_it"], Value::Null);
        board.close().await;
        let checked = check().await;
        assert_eq!(checked["scored_from_it"], given == RIGHT, "{checked}");
        assert_eq!(checked["scored_digest"], digest_of(given).to_string());
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resits_receipt_waits_for_the_resits_closing_and_is_compared_with_its_own_attempt() {
    let board = with_a_resit().await;
    hand_in(&board, 2, RIGHT).await;
    let check = async || {
        let checked = board
            .post("auditor", "receipts/check", receipt(&board, 2, 0))
            .await
            .unwrap();
        json!([checked["scored_from_it"], checked["scored_digest"]])
    };
    assert_eq!(check().await, json!([null, null]));
    board.close().await;
    assert_eq!(check().await, json!([true, digest_of(RIGHT).to_string()]));
    board.stop().await;
}

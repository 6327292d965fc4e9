//! The provisional total of an unsupervised test, and the marks that follow from its final hand-in.

use protocol::{
    digest,
    hash::Hash,
    ids::{AttemptKey, CandidateId, SittingId},
    record::{Event, HandedInAnswer, HandedInPart, Submission, SubmittedBy},
    time::Instant,
    total::{HandIn, Total, shown_note},
    wire::centre::Open,
};
use serde_json::json;

use super::{
    super::{
        board::{Board, RIGHT, WRONG, refused},
        hall::answers,
    },
    ESHA, Held, QUIZ,
};

const MUMBAI: usize = 0;
const PUNE: usize = 1;

async fn unsupervised(board: &Board) -> Held {
    let mut body = Board::test_body("Any time", &board.seal(ESHA, QUIZ).await);
    (body["unsupervised"], body["open_days"]) = (true.into(), 14.into());
    board.hold_with(ESHA, body).await
}

fn part(hand_in: HandIn, given: &[Event]) -> HandedInPart {
    let answer = |event: &Event| match event.clone() {
        Event::Answered {
            item,
            epoch,
            seq,
            response,
            marked,
            late,
        } => HandedInAnswer {
            item,
            epoch,
            seq,
            response,
            marked,
            late,
        },
        other => panic!("{other:?} is no answer"),
    };
    HandedInPart {
        submission: hand_in.submission,
        digest: hand_in.digest,
        at: Instant(Board::now()),
        heard: Vec::new(),
        answers: given.iter().map(answer).collect(),
    }
}

/// Delivers a start and the person's own hand-in of the answers `given`.
async fn hand_in(board: &Board, node: usize, (test, person): (&Held, usize), given: &[Event]) -> HandIn {
    let mut own = HandIn {
        submission: rand::random(),
        digest: Hash::ZERO,
    };
    let listed = part(own, given).answers;
    let responses = listed
        .iter()
        .filter_map(|one| Some((one.item, one.response.as_ref()?)));
    own.digest = digest::of_responses(responses);
    let events = vec![
        board.started(test.sitting),
        Event::HandedIn(part(own, given)),
        Event::Submitted(Submission {
            id: own.submission,
            by: SubmittedBy::Candidate,
            digest: own.digest,
            answered: u16::try_from(given.len()).unwrap(),
        }),
    ];
    board
        .record(node, (test.sitting, test.people[person]), events)
        .await;
    own
}

fn first_attempt(test: &Held) -> AttemptKey {
    AttemptKey {
        sitting: SittingId(test.sitting),
        candidate: CandidateId(test.people[0]),
    }
}

/// Returns what Mumbai's node is told about the first person's total.
async fn total(board: &Board, test: &Held) -> String {
    let link = board.cluster.link(&board.node_identities[MUMBAI]).await.unwrap();
    let mut stream = link.open().await.unwrap();
    let request = Open::Totals(vec![first_attempt(test)]);
    stream.send_message(&request).await.unwrap();
    let totals: Vec<Total> = stream.recv_message().await.unwrap().unwrap();
    match &totals[0] {
        Total::Ready(found) => format!("{} of {}", found.marks, found.maximum),
        other => format!("{other:?}"),
    }
}

/// Returns the first person's total in the mark list, or their status.
async fn mark(board: &Board, test: &Held) -> String {
    let list = board.get(ESHA, &test.path("mark-list")).await.unwrap();
    let mut results = list["people"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| &one["result"]);
    let own = results.find(|one| one["candidate"] == test.people[0]).unwrap();
    let shown = own["marks"]["total"].as_str().or(own["status"].as_str());
    shown.unwrap().to_owned()
}

/// The second person hands in, and the examiner closes the test.
async fn finish(board: &Board, test: &Held) {
    hand_in(board, MUMBAI, (test, 1), &answers(WRONG, 0, false)).await;
    board.close_test(test).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_districts_node_makes_no_hand_in_final() {
    let board = Board::with_examiners().await;
    let test = unsupervised(&board).await;
    let foreign = hand_in(&board, PUNE, (&test, 0), &[]).await;
    let attempt = (test.sitting, test.people[0]);
    board.record(PUNE, attempt, vec![shown_note(foreign)]).await;
    assert_eq!(total(&board, &test).await, "Waiting");
    hand_in(&board, MUMBAI, (&test, 0), &answers(RIGHT, 0, false)).await;
    assert_eq!(total(&board, &test).await, "3 of 3");
    finish(&board, &test).await;
    assert_eq!(mark(&board, &test).await, "3");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_gets_no_total_of_other_answers_for_the_same_candidate() {
    let board = Board::with_examiners().await;
    let test = unsupervised(&board).await;
    let attempt = (test.sitting, test.people[0]);
    let first = hand_in(&board, MUMBAI, (&test, 0), &answers(WRONG, 0, false)).await;
    assert_eq!(total(&board, &test).await, "0 of 3");

    let better = answers(RIGHT, 10, false);
    let second = hand_in(&board, MUMBAI, (&test, 0), &better).await;
    board.record(MUMBAI, attempt, vec![shown_note(second)]).await;
    assert_eq!(total(&board, &test).await, "0 of 3");

    let added = Event::HandedIn(part(first, &better[..1]));
    board.record(MUMBAI, attempt, vec![added]).await;
    assert_eq!(total(&board, &test).await, "Waiting");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_are_held_if_the_final_hand_in_lacks_an_earlier_answer() {
    let board = Board::with_examiners().await;
    let test = unsupervised(&board).await;
    let attempt = (test.sitting, test.people[0]);
    let (wrong, right) = (answers(WRONG, 0, false), answers(RIGHT, 10, false));
    // The hand-in lacks the first answer, and a change of the second. The third is changed only after the total.
    board.record(MUMBAI, attempt, right[..2].to_vec()).await;
    hand_in(&board, MUMBAI, (&test, 0), &wrong[1..]).await;
    assert_eq!(total(&board, &test).await, "0 of 3");
    board.record(MUMBAI, attempt, right[2..].to_vec()).await;
    assert_eq!(total(&board, &test).await, "0 of 3");

    finish(&board, &test).await;
    assert_eq!(mark(&board, &test).await, "withheld");
    let path = test.path("held-marks");
    let held = board.get(ESHA, &path).await.unwrap();
    assert_eq!(held.as_array().unwrap().len(), 1, "{held}");
    assert!(held.to_string().contains("2 answers came late"), "{held}");
    let mut decision = json!({ "counts": true });
    refused(
        board.post(ESHA, &path, decision.clone()).await,
        "may have seen its total",
    );
    decision["despite_warning"] = true.into();
    board.post(ESHA, &path, decision).await.unwrap();
    assert_eq!(mark(&board, &test).await, "2");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_total_follows_the_rulings_and_allows_no_make_up() {
    let board = Board::with_examiners().await;
    let earlier = Box::pin(board.hold(ESHA, "Earlier", QUIZ)).await;
    board.answer(&earlier, &[RIGHT, WRONG]).await;
    board.close_test(&earlier).await;
    let test = unsupervised(&board).await;
    hand_in(&board, MUMBAI, (&test, 0), &answers(RIGHT, 0, false)).await;
    assert_eq!(total(&board, &test).await, "3 of 3");

    let key = format!("papers/{}/key", earlier.paper);
    board.send(ESHA, &key, "item,key\n1,B\n").await.unwrap();
    board.rulings_written().await;
    assert_eq!(total(&board, &test).await, "2 of 3");
    finish(&board, &test).await;
    board.rulings_written().await;
    assert_eq!(mark(&board, &test).await, "2");
    assert_eq!(total(&board, &test).await, "2 of 3");

    let body = json!({ "candidates": [test.people[0]], "opens": Board::now() });
    let planned = board.post(ESHA, &test.path("make-ups"), body).await;
    refused(planned, "may have seen their total");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cancelled_batch_has_no_final_hand_in_and_gives_no_total() {
    let board = Board::with_examiners().await;
    let test = unsupervised(&board).await;
    hand_in(&board, MUMBAI, (&test, 0), &answers(RIGHT, 0, false)).await;
    assert_eq!(total(&board, &test).await, "3 of 3");
    let cancel = json!({ "change": { "kind": "cancel" }, "reason": "Wrong questions" });
    let path = format!("sittings/{}/changes", test.sitting);
    board.post(ESHA, &path, cancel).await.unwrap();
    hand_in(&board, MUMBAI, (&test, 0), &answers(WRONG, 10, false)).await;
    assert_eq!(
        board.read(|state| state.final_hand_in(first_attempt(&test))),
        None
    );
    assert_eq!(total(&board, &test).await, "None");
    board.stop().await;
}

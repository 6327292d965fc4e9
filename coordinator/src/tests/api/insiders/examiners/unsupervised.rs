//! A test that needs no invigilator, from its creation to its closing.

use protocol::{
    epoch::Epoch,
    hash::Hash,
    ids::{DeviceTag, SittingId},
    record::{Event, Submission, SubmittedBy},
    time::Instant,
};
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, RIGHT, refused},
        hall::answers,
    },
    ESHA, QUIZ,
    ending::ending,
};

const DAY_MS: i64 = 24 * 3_600_000;

async fn request(board: &Board) -> Value {
    let mut body = Board::test_body("Any time", &board.seal(ESHA, QUIZ).await);
    (body["unsupervised"], body["open_days"]) = (true.into(), 14.into());
    body
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_window_spans_the_boards_day_and_other_tests_and_needs_no_invigilator() {
    let board = Board::with_examiners().await;
    let mut body = request(&board).await;
    for (field, value, words) in [
        ("open_days", json!(15), "14 days"),
        ("unsupervised", json!(false), "only an unsupervised test"),
        ("batches", json!(2), "everybody at once"),
    ] {
        let mut wrong = body.clone();
        wrong[field] = value;
        refused(board.post(ESHA, "class-tests/check", wrong).await, words);
    }
    let mut boards = Board::test_body("Officers", "1v1");
    boards["unsupervised"] = true.into();
    refused(
        board.post("asha", "class-tests/check", boards).await,
        "officers run",
    );

    let test = board.hold_with(ESHA, body.clone()).await;
    board.enrol(&[1]).await;
    let planned = board.plan("asha", "1v1", "real", 5 * 1440..5 * 1440 + 60).await;
    planned.unwrap();
    let row = board.get(ESHA, "tests").await.unwrap()["tests"][0].take();
    let time = |name: &str| row["batches"][0][name].as_i64().unwrap();
    assert_eq!(time("closes") - time("opens"), 14 * DAY_MS);
    assert_eq!(
        json!([row["unsupervised"], row["is_blocked"]]),
        json!([true, false])
    );
    let sheets = board.post(ESHA, &test.path("hall-sheets"), json!({})).await;
    assert_eq!(sheets.unwrap()["sheets"], json!([]));

    let mut again = json!({ "people": { "earlier": test.name }, "opens": Board::now() });
    again["questions"] = json!({ "same_as": test.name });
    let plan = board
        .post(ESHA, "class-tests/check", again.clone())
        .await
        .unwrap();
    assert_eq!(plan["unsupervised"], true);
    assert!(plan["warnings"].to_string().contains("pauses"), "{plan}");
    again["unsupervised"] = false.into();
    board.hold_with(ESHA, again).await;

    (body["name"], body["unsupervised"], body["open_days"]) = (test.name.into(), false.into(), Value::Null);
    refused(board.post(ESHA, "class-tests", body).await, "it is unsupervised");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_is_not_closed_while_answers_after_a_deadline_still_count() {
    let board = Board::with_examiners().await;
    let test = board.hold_with(ESHA, request(&board).await).await;
    let (sitting, late) = (test.sitting, test.people[1]);
    board.answer(&test, &[RIGHT]).await;
    assert_eq!(board.read(|state| state.grace_ends(SittingId(sitting))), None);

    let (first, deadline) = (Epoch::first(DeviceTag(9)), Instant(Board::now() - 20_000));
    let events = vec![
        Event::Started {
            epoch: first,
            paper: test.paper.parse().unwrap(),
            deadline,
        },
        Event::Moved {
            epoch: first.moved_to(DeviceTag(10)),
        },
        Event::Submitted(Submission {
            id: [1; 16],
            by: SubmittedBy::Deadline,
            digest: Hash::ZERO,
            answered: 0,
        }),
    ];
    board.record(0, (sitting, late), events).await;
    board.record(0, (sitting, late), answers(RIGHT, 0, false)).await;
    let person = board.get(ESHA, &format!("candidates/{late}")).await.unwrap();
    assert!(person.to_string().contains(r#""devices":2"#), "{person}");

    let body = json!({ "without_missing": true });
    refused(board.post(ESHA, &test.path("ending"), body).await, "count until");
    let waits = ending(&board, &test).await["waits_for"].to_string();
    assert!(waits.contains("count until"), "{waits}");
    board.read(|state| {
        let (original, grace_ends) = (
            state.sitting(SittingId(sitting)).unwrap(),
            deadline.plus_ms(900_000),
        );
        let confirmed = |said| state.due_confirmations(original, |_| Some(said));
        assert_eq!(confirmed(grace_ends.plus_ms(-1)), []);
        assert_ne!(confirmed(grace_ends), []);
    });
    let path = format!("sittings/{sitting}/reconciliation");
    let compared = board.get("asha", &path).await.unwrap().to_string();
    // The first person's hand-in has a made-up digest, so only theirs differs.
    assert_eq!(compared.matches("other responses").count(), 1, "{compared}");
    board.stop().await;
}

//! From a test's last answer to its marks: closing by itself and by hand, later answers, essays and the key.

use protocol::{exam::ExamId, ids::SittingId, response::Response, time::Instant};
use serde_json::{Value, json};
use state::{Command, SubjectCommand, closings::ClosingCommand, deliveries::DeliveryCommand};

use super::{
    super::{
        board::{Board, ESSAY, RIGHT, WRONG, refused},
        hall::{answered, submitted},
    },
    ESHA, FARID, Held, QUIZ,
};

pub(super) async fn ending(board: &Board, test: &Held) -> Value {
    board.get(test.owner, &test.path("ending")).await.unwrap()
}

async fn close_without_missing(board: &Board, test: &Held) {
    let body = json!({ "without_missing": true });
    let closed = board.post(test.owner, &test.path("ending"), body).await;
    assert_eq!(closed.unwrap()["done"], true);
    await_sheets(board, test, 1).await;
}

pub(super) async fn await_sheets(board: &Board, test: &Held, edition: u32) {
    let is_signed = |state: &state::State| state.edition(test.id(), edition)?.signature().map(drop);
    board.cluster.until(is_signed).await;
}

/// Mumbai's node reports that the centre has all that it will record today.
pub(super) async fn confirm(board: &Board, test: &Held) {
    let node = board.logs.lock().unwrap()[0].0.node;
    let until = Instant(Board::now() + 24 * 3_600_000);
    let confirm = DeliveryCommand::Confirm(SittingId(test.sitting), vec![(node, until)]);
    let command = Command::Subject(SubjectCommand::Deliveries(confirm));
    board.propose(command).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_closes_itself_once_every_answer_has_arrived_and_says_what_it_waits_for() {
    let board = Board::with_examiners().await;
    let (cut, unsat) = (
        board.hold(ESHA, "Cut", QUIZ).await,
        board.hold(ESHA, "Unsat", QUIZ).await,
    );
    let whole = board.hold(FARID, "Whole", QUIZ).await;
    for test in [&cut, &unsat, &whole] {
        let options = json!({ "closes_itself": true });
        board
            .post(test.owner, &test.path("options"), options)
            .await
            .unwrap();
    }
    for test in [&cut, &whole] {
        board.answer(test, &[RIGHT, WRONG]).await;
    }
    confirm(&board, &unsat).await;
    confirm(&board, &whole).await;
    await_sheets(&board, &whole, 1).await;
    let by = board.read(|state| state.edition(whole.id(), 1).unwrap().edition.by.clone());
    assert!(by.contains(FARID), "{by}");
    let closed = ending(&board, &whole).await;
    assert_eq!(
        json!([
            closed["step"],
            closed["is_automatic"],
            closed["waits_for"][0]["kind"]
        ]),
        json!(["show", true, "portal"])
    );

    let waiting = ending(&board, &cut).await;
    assert_eq!(waiting["step"], "close");
    let text = waiting["waits_for"][0]["text"].as_str().unwrap();
    assert!(text.contains("mumbai-1"), "{text}");
    confirm(&board, &cut).await;
    await_sheets(&board, &cut, 1).await;
    assert_eq!(board.read(|state| state.editions(unsat.id()).count()), 0);
    assert_eq!(ending(&board, &unsat).await["may_close"], false);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_examiner_closes_without_a_dead_exam_server_and_admits_its_answers_later() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    let (path, latecomer) = (test.path("ending"), test.people[1]);
    board.answer(&test, &[RIGHT]).await;
    refused(board.post(ESHA, &path, json!({})).await, "mumbai-1");
    close_without_missing(&board, &test).await;
    refused(board.post(ESHA, &path, json!({})).await, "closed already");

    board.sit(test.sitting, latecomer, WRONG).await;
    assert_eq!(ending(&board, &test).await["has_later_answers"], true);
    assert_eq!(board.incidents().await, "[]");
    let status = board.get("asha", "status").await.unwrap().to_string();
    assert!(
        !status.contains("Quiz") && !status.contains("answers-outstanding"),
        "{status}"
    );

    let mut exception =
        json!({ "admit": { "attempts": [latecomer] }, "reason": "The line was cut", "also": ["tet"] });
    let exceptions = test.path("exceptions");
    refused(board.post(ESHA, &exceptions, exception.clone()).await, "one test");
    exception["also"] = json!([]);
    assert_eq!(
        board.post(ESHA, &exceptions, exception).await.unwrap()["done"],
        true
    );
    await_sheets(&board, &test, 2).await;
    assert_eq!(ending(&board, &test).await["has_later_answers"], false);

    let key = format!("papers/{}/key", test.paper);
    let corrected = board.send(ESHA, &key, "item,dropped\n1,yes\n").await.unwrap();
    assert_eq!(corrected["waits"], Value::Null);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_examiner_marks_her_essays_alone_and_a_marker_cannot() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Essay", ESSAY).await;
    let (sitting, who) = (test.sitting, test.people[0]);
    board
        .record(0, (sitting, who), vec![board.started(sitting)])
        .await;
    let body = json!({ "without_missing": true });
    refused(
        board.post(ESHA, &test.path("ending"), body).await,
        "not handed in",
    );
    let essay = answered(1, 1, Response::Text("A weak essay.".into()), false);
    board.record(0, (sitting, who), vec![essay, submitted()]).await;
    close_without_missing(&board, &test).await;
    assert_eq!(ending(&board, &test).await["step"], "mark");

    let scripts = format!("sittings/{sitting}/scripts/1");
    let next = board
        .get(ESHA, &format!("{scripts}/next?marker={ESHA}"))
        .await
        .unwrap();
    let script = &next[0];
    let (id, _) = script["ticket"].as_str().unwrap().split_once('-').unwrap();
    let file = format!("sitting,item,script,marks,revision\n{sitting},1,{id},3,0\n");
    refused(
        board.send("meena", "marks?marker=meena", &file).await,
        "there is no sitting",
    );
    let mark = json!({ "ticket": script["ticket"], "marks": "7", "max": script["max"], "revision": script["revision"] });
    board
        .post(ESHA, &format!("{scripts}/mark?marker={ESHA}"), mark)
        .await
        .unwrap();
    assert_eq!(ending(&board, &test).await["step"], "show");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_whose_closing_is_lost_waits_for_its_examiner_who_closes_it_again() {
    let board = Board::with_examiners().await;
    let lost = ClosingCommand::NoteLost(ExamId::of("test-quiz"), 1);
    let (centre, lost) = (board.cluster.running.centre(), SubjectCommand::Closing(lost));
    centre.propose("node", Command::Subject(lost)).await.unwrap();
    let status = async || board.get("asha", "status").await.unwrap().to_string();
    assert!(status().await.contains("create it again under its old title"));

    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    assert!(!status().await.contains("closing-lost"));
    let options = json!({ "closes_itself": true });
    board.post(ESHA, &test.path("options"), options).await.unwrap();
    board.answer(&test, &[RIGHT, WRONG]).await;
    confirm(&board, &test).await;
    let waiting = ending(&board, &test).await;
    let wait = &waiting["waits_for"][0];
    assert_eq!(wait["kind"], "examiner", "{waiting}");
    assert!(wait["text"].to_string().contains("also the closing"), "{waiting}");

    board.post(ESHA, &test.path("ending"), json!({})).await.unwrap();
    await_sheets(&board, &test, 1).await;
    let shown = board.get(ESHA, &test.path("ending")).await.unwrap();
    assert_eq!(shown["step"], "show", "{shown}");
    board.stop().await;
}

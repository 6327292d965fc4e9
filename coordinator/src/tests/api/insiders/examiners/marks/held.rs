//! A test shows no mark that may be wrong: it waits for late answers, outages and restores, and holds back the marks of
//! single people until its examiner decides.

use protocol::{
    digest,
    hash::Hash,
    history::{History, HistoryId},
    ids::{CandidateId, SittingId},
    record::{Event, HandedInPart, Submission, SubmittedBy},
    time::Instant,
};
use results::verify::{self, Evidence};
use serde_json::{Value, json};
use state::{Command, SubjectCommand, histories::HistoryCommand};

use super::{
    super::{
        super::{
            board::{Board, RIGHT, WRONG, refused},
            hall::{answers, submitted},
        },
        ESHA, FARID, Held, QUIZ,
        ending::{await_sheets, confirm, ending},
    },
    code_in, marks, show_marks_only,
    site::{Site, Slip},
};

const MINUTE_MS: i64 = 60_000;
/// The first of [`RIGHT`], and otherwise wrong.
const ONE_RIGHT: [u8; 3] = [3, 2, 1];

async fn closing_itself(board: &Board, title: &str) -> Held {
    let mut body = Board::test_body(title, &board.seal(ESHA, QUIZ).await);
    body["closes_itself"] = true.into();
    board.hold_with(ESHA, body).await
}

/// Delivers an attempt of the first person, whose time ended `ago_ms` ago, and which a node handed in `delay_ms` later.
/// A log's times only rise, so the oldest attempt must come first.
async fn run_out(board: &Board, test: &Held, (ago_ms, delay_ms): (i64, i64)) {
    let (mut started, end) = (board.started(test.sitting), Board::now() - ago_ms);
    if let Event::Started { deadline, .. } = &mut started {
        *deadline = Instant(end);
    }
    let by_deadline = Event::Submitted(Submission {
        id: rand::random(),
        by: SubmittedBy::Deadline,
        digest: Hash::ZERO,
        answered: 3,
    });
    let events = [vec![started], answers(ONE_RIGHT, 0, false), vec![by_deadline]].concat();
    let attempt = (test.sitting, test.people[0]);
    board
        .deliver(board.frame_from((0, Some(end + delay_ms)), attempt, events).await)
        .await;
}

async fn slip_of(board: &Board, test: &Held, number: u32) -> Slip {
    let slips = board.get(ESHA, &test.path("slips")).await.unwrap();
    let own = slips
        .as_array()
        .unwrap()
        .iter()
        .find(|one| one["number"] == number);
    (number, code_in(&own.unwrap()["access_code"]))
}

async fn sees(site: &Site, slip: &Slip, total: &str) -> Value {
    site.until(slip, |reply| marks(reply)["counted"]["total"] == total)
        .await
}

async fn is_being_checked(site: &Site, slip: &Slip) {
    let reply = site
        .until(slip, |reply| reply[0]["result"]["is_being_checked"] == true)
        .await;
    assert_eq!(marks(&reply), &Value::Null);
}

/// Returns each person's total in the mark list, or their status.
async fn totals(board: &Board, test: &Held) -> Vec<String> {
    let list = board.get(ESHA, &test.path("mark-list")).await.unwrap();
    let mut all: Vec<_> = list["people"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| &one["result"])
        .collect();
    all.sort_by_key(|one| one["candidate"].as_u64());
    let total = |one: &Value| {
        one["marks"]["total"]
            .as_str()
            .or(one["status"].as_str())
            .unwrap()
            .to_owned()
    };
    all.into_iter().map(total).collect()
}

async fn reasons(board: &Board, test: &Held) -> Value {
    let held = board.get(ESHA, &test.path("held-marks")).await.unwrap();
    held.as_array()
        .unwrap()
        .iter()
        .map(|one| one["reason"].clone())
        .collect()
}

async fn decide(board: &Board, test: &Held, body: Value) {
    let decided = board.post(ESHA, &test.path("held-marks"), body).await;
    assert_eq!(decided.unwrap()["done"], true);
}

async fn row(board: &Board, test: &Held) -> Value {
    board
        .get(ESHA, &format!("tests?exam={}", test.name))
        .await
        .unwrap()["tests"][0]
        .clone()
}

async fn verifies(board: &Board, test: &Held, publication: u32) {
    let set = board.audit_set_of(&test.name, publication).await;
    let report = verify::audit_set(&set, &Evidence::default()).unwrap();
    assert!(report.faults.is_empty(), "{:?}", report.faults);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_closer_waits_for_late_answers_and_after_an_outage_and_holds_back_one_persons_marks() {
    let board = Board::with_examiners().await;
    let site = Site::invited_by(&board).await;
    let [cut, late, recent] = [
        closing_itself(&board, "Cut").await,
        closing_itself(&board, "Late").await,
        closing_itself(&board, "Recent").await,
    ];
    run_out(&board, &cut, (60 * MINUTE_MS, 20 * MINUTE_MS)).await;
    run_out(&board, &late, (16 * MINUTE_MS, 11_000)).await;
    run_out(&board, &recent, (MINUTE_MS, 11_000)).await;
    board.answer_late(late.sitting, late.people[0], RIGHT).await;
    for test in [&cut, &recent, &late] {
        board.sit(test.sitting, test.people[1], WRONG).await;
        confirm(&board, test).await;
    }

    await_sheets(&board, &late, 1).await;
    let (lata, other) = (
        slip_of(&board, &late, late.people[0]).await,
        slip_of(&board, &late, late.people[1]).await,
    );
    sees(&site, &other, "0").await;
    is_being_checked(&site, &lata).await;
    assert!(!site.unpacked(&late, &lata).contains(r#""total":"1""#));
    assert_eq!(totals(&board, &late).await, ["withheld", "0"]);
    assert_eq!(row(&board, &late).await["held_marks"], 1);
    let report = board
        .get(ESHA, &format!("report?exams={}", late.name))
        .await
        .unwrap();
    assert!(
        report["notes"]
            .to_string()
            .contains("1 absent or without a result"),
        "{report}"
    );
    let held = board.get(ESHA, &late.path("held-marks")).await.unwrap();
    assert!(
        held[0]["text"]
            .as_str()
            .unwrap()
            .starts_with("2 answers came late"),
        "{held}"
    );
    decide(&board, &late, json!({ "counts": true })).await;
    sees(&site, &lata, "3").await;
    assert_eq!(totals(&board, &late).await, ["3", "0"]);
    assert_eq!(row(&board, &late).await["held_marks"], 0);

    for (test, kind, is_automatic) in [(&recent, "late-answers", true), (&cut, "examiner", false)] {
        let found = ending(&board, test).await;
        let said = json!([
            found["step"],
            found["waits_for"][0]["kind"],
            found["is_automatic"],
            found["may_close"]
        ]);
        assert_eq!(said, json!(["close", kind, is_automatic, true]));
        assert_eq!(row(&board, test).await["waits_for_examiner"], !is_automatic);
    }
    // She gets the lost time back, and hands in. Nothing is in doubt then.
    let more = Event::Extended {
        id: protocol::ids::GrantId::EXTRA_TIME,
        extra_ms: 70 * 60_000,
    };
    let events = [vec![more], answers(RIGHT, 100, false), vec![submitted()]].concat();
    board.record(0, (cut.sitting, cut.people[0]), events).await;
    confirm(&board, &cut).await;
    await_sheets(&board, &cut, 1).await;
    assert_eq!(totals(&board, &cut).await, ["3", "0"]);
    assert_eq!(board.read(|state| state.editions(recent.id()).count()), 0);
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_that_come_after_the_marks_withdraw_them_until_each_decision() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", QUIZ).await,
    );
    run_out(&board, &test, (MINUTE_MS, 11_000)).await;
    board.sit(test.sitting, test.people[1], WRONG).await;
    board.close_test(&test).await;
    let (lata, other) = (
        slip_of(&board, &test, test.people[0]).await,
        slip_of(&board, &test, test.people[1]).await,
    );

    // It was closed without her exam server, which then delivers nothing more.
    show_marks_only(&board, &test).await;
    assert_eq!(reasons(&board, &test).await, json!(["missing-answers"]));
    is_being_checked(&site, &lata).await;
    let count = json!({ "counts": true, "candidates": [lata.0] });
    refused(
        board.post(ESHA, &test.path("held-marks"), count.clone()).await,
        "no further answers",
    );
    confirm(&board, &test).await;
    sees(&site, &lata, "1").await;

    board
        .post(ESHA, &test.path("shown-marks"), json!({}))
        .await
        .unwrap();
    site.until(&lata, |reply| reply[0]["has_sheet"] == true).await;
    board.answer_late(test.sitting, lata.0, [3, 1, 1]).await;
    confirm(&board, &test).await;
    is_being_checked(&site, &lata).await;
    assert!(!site.all_replies(&test, &lata).await.contains("total"));
    assert_eq!(sees(&site, &other, "0").await[0]["has_sheet"], true);
    refused(
        board.post(FARID, &test.path("held-marks"), count.clone()).await,
        "no exam",
    );
    decide(&board, &test, json!({ "counts": false })).await;
    sees(&site, &lata, "1").await;
    assert_eq!(totals(&board, &test).await, ["1", "0"]);
    assert_eq!(ending(&board, &test).await["has_later_answers"], false);

    board
        .record(0, (test.sitting, lata.0), answers(RIGHT, 300, true))
        .await;
    confirm(&board, &test).await;
    is_being_checked(&site, &lata).await;
    refused(
        board.post(ESHA, &test.path("held-marks"), count).await,
        "right answers had been shown",
    );
    decide(&board, &test, json!({ "counts": true, "despite_warning": true })).await;
    // The marks of the first publication never come back.
    let mine = site.until(&lata, |reply| !marks(reply).is_null()).await;
    assert_eq!(
        json!([marks(&mine)["counted"]["total"], mine[0]["has_sheet"]]),
        json!(["3", true])
    );
    for publication in [1, 2] {
        verifies(&board, &test, publication).await;
    }
    site.stop().await;
    board.stop().await;
}

/// Delivers an attempt that `by` handed in before its computer had sent any answer, and then those answers.
async fn hand_in_too_soon(board: &Board, attempt: (u32, u32), by: SubmittedBy) {
    let (id, digest) = (rand::random(), digest::of_responses([]));
    let nothing = HandedInPart {
        submission: id,
        digest,
        at: Instant(Board::now()),
        heard: Vec::new(),
        answers: Vec::new(),
    };
    let submission = Submission {
        id,
        by,
        digest,
        answered: 0,
    };
    let events = vec![
        board.started(attempt.0),
        Event::HandedIn(nothing),
        Event::Submitted(submission),
    ];
    board.record(0, attempt, events).await;
    board.answer_late(attempt.0, attempt.1, RIGHT).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_under_a_replaced_code_count_only_after_a_warning() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    board.answer(&test, &[WRONG, WRONG]).await;
    let (started, attempt) = (board.started(test.sitting), (test.sitting, test.people[0]));
    let Event::Started { epoch, .. } = started else {
        unreachable!()
    };
    board.close_test(&test).await;
    let note = protocol::earlier_code::note(&protocol::merge::MergedAttempt::default(), epoch);
    board.record(0, attempt, Vec::from_iter(note)).await;
    board.answer_late(attempt.0, attempt.1, RIGHT).await;
    assert_eq!(totals(&board, &test).await[0], "withheld");
    let path = test.path("held-marks");
    let unwarned = board.post(ESHA, &path, json!({ "counts": true }));
    refused(unwarned.await, "a slip that had been replaced");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_after_an_invigilators_hand_in_are_late_but_not_those_after_the_candidates_own() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", QUIZ).await,
    );
    hand_in_too_soon(&board, (test.sitting, test.people[0]), SubmittedBy::Invigilator).await;
    hand_in_too_soon(&board, (test.sitting, test.people[1]), SubmittedBy::Candidate).await;
    confirm(&board, &test).await;
    board.close_test(&test).await;
    assert_eq!(totals(&board, &test).await, ["withheld", "0"]);
    let path = test.path("held-marks");
    let unwarned = board.post(ESHA, &path, json!({ "counts": true }));
    refused(unwarned.await, "invigilator had handed in");
    decide(&board, &test, json!({ "counts": true, "despite_warning": true })).await;
    assert_eq!(totals(&board, &test).await, ["3", "0"]);
    let shown = board.post(ESHA, &test.path("shown-marks"), json!({})).await;
    shown.unwrap();
    verifies(&board, &test, 1).await;
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(
    clippy::too_many_lines,
    reason = "one story, in which each step needs those before it"
)]
async fn after_a_restore_a_test_waits_and_admits_those_whom_its_list_lacks() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        closing_itself(&board, "Quiz").await,
    );
    let next_lost = test.people[1] + 1;
    let fork = HistoryCommand::Fork(
        board.read(state::State::history_id),
        History::new(HistoryId(7), Instant(Board::now())),
    );
    board
        .propose(Command::Subject(SubjectCommand::Histories(fork)))
        .await;
    let (later, [early, after, never]) = (
        board.hold(FARID, "Later", QUIZ).await,
        [900_001, 900_002, 900_003],
    );
    assert!(
        later.people[0] > next_lost + 1_000_000,
        "lost numbers are skipped"
    );
    // Version 0.8.0 gave a lost number to a person of another examiner.
    let taken = later.people[0];
    board.answer(&test, &[RIGHT, WRONG]).await;
    for id in [taken, early, after, never] {
        board.sit(test.sitting, id, ONE_RIGHT).await;
    }
    confirm(&board, &test).await;
    let waiting = ending(&board, &test).await;
    assert_eq!(
        json!([waiting["waits_for"][0]["kind"], waiting["held_marks"]]),
        json!(["examiner", 4])
    );

    let witness = closing_itself(&board, "Witness").await;
    board.answer(&witness, &[RIGHT, WRONG]).await;
    confirm(&board, &witness).await;
    await_sheets(&board, &witness, 1).await;
    assert_eq!(board.read(|state| state.editions(test.id()).count()), 0);

    let admit = |id: u32| json!({ "counts": true, "candidates": [id], "name": format!("Late Comer {id}") });
    decide(&board, &test, admit(early)).await;
    board.close_test(&test).await;
    assert_eq!(totals(&board, &test).await, ["3", "0", "1"]);
    assert_eq!(
        reasons(&board, &test).await,
        json!(["unlisted", "unlisted", "unlisted"])
    );
    board
        .post(ESHA, &test.path("shown-marks"), json!({}))
        .await
        .unwrap();
    let nameless = json!({ "counts": true, "candidates": [after] });
    refused(
        board.post(ESHA, &test.path("held-marks"), nameless).await,
        "give their name",
    );
    for id in [after, taken] {
        decide(&board, &test, admit(id)).await;
    }
    decide(&board, &test, json!({ "counts": false, "candidates": [never] })).await;
    assert_eq!(totals(&board, &test).await, ["3", "0", "1", "1", "1"]);
    assert_eq!(reasons(&board, &test).await, json!([]));
    let mine = sees(&site, &slip_of(&board, &test, after).await, "1").await;
    assert_eq!(mine[0]["person"]["name"], format!("Late Comer {after}"));
    // Whoever verifies the publication learns of the two who got their sheets after the closing.
    let set = board.audit_set_of(&test.name, 3).await;
    let faults = verify::audit_set(&set, &Evidence::default()).unwrap().faults;
    assert_eq!(
        faults.iter().map(|one| one.kind).collect::<Vec<_>>(),
        [verify::FaultKind::AddedCandidate; 2]
    );

    let slips = board.get(FARID, &later.path("slips")).await.unwrap();
    let stranger = (taken, code_in(&slips[0]["access_code"]));
    assert!(site.get("me", Some(&stranger)).await.contains("sign-in"));
    assert!(
        board.read(|state| state.registered(test.id(), CandidateId(taken)).is_none()
            && state.has_begun(SittingId(test.sitting), CandidateId(taken)))
    );
    site.stop().await;
    board.stop().await;
}

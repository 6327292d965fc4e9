//! What managers, trainers and officers see of a round: its counts, its needs and its slips.
//!
//! With `PARIKSHA_CONSOLE_SCREENS`, the console's pages are written into that folder as HTML.

pub(super) mod stage;

use std::fmt::Write;

use protocol::exam::ExamId;
use serde_json::{Value, json};

use self::stage::{Stage, sitting_of};
use super::{
    super::{
        board::{Board, ESSAY, PAPER, refused},
        hall::{answered, submitted},
    },
    FLN, MEERA,
};

const ROUND: &str = "programmes/fln/rounds/1";

const LIST: &str = "ID,Name,District,Trainer,Batch\n\
    1,Anil Apte,mumbai,tara,Morning\n2,Bina Bhat,mumbai,tara,Morning\n3,Chitra Chavan,mumbai,tara,Morning\n\
    4,Dev Desai,mumbai,tara,Evening\n5,Ela Edke,mumbai,umesh,Morning\n\
    6,Faiz Faruqi,pune,vina,Morning\n7,Gita Gore,pune,vina,Morning\n";

/// Returns the numbers of those expected, done, sitting, not begun, absent and not known.
fn counts(row: &Value) -> [u64; 6] {
    ["expected", "done", "sitting", "not_begun", "absent", "not_known"]
        .map(|name| row["counts"][name].as_u64().unwrap())
}

fn column<'a>(rows: &'a Value, field: &str) -> Vec<&'a str> {
    let rows = rows.as_array().unwrap().iter();
    rows.map(|row| row[field].as_str().unwrap()).collect()
}

/// Returns the first test of a district's trainer.
fn test_of(round: &Value, district: usize, trainer: usize) -> Value {
    round["districts"][district]["trainers"][trainer]["tests"][0].clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_round_counts_its_people_and_silence_is_never_absence() {
    let stage = Stage::set().await;
    let (board, home) = (&stage.board, (MEERA, "programmes/fln"));
    stage.page(home, "home-empty", "Import the list…").await;
    stage.import(LIST).await;
    stage.page(home, "home-list", "Plan a round…").await;
    let (mumbai, pune) = (stage.connect(0), stage.connect(1));
    stage.plan(ESSAY).await;
    let round = stage
        .until(|round| counts(round) == [7, 0, 0, 7, 0, 0] && round["stage"] == "under-way")
        .await;
    let (taras, umeshs, vinas) = (
        test_of(&round, 0, 0),
        test_of(&round, 0, 1),
        test_of(&round, 1, 0),
    );
    assert_eq!(column(&round["needs"], "kind"), ["not-activated"]);
    for (test, index, hands_in) in [
        ((0, &taras), 0, true),
        ((0, &taras), 1, false),
        ((1, &vinas), 0, false),
    ] {
        stage.sit(test, index, hands_in).await;
    }
    assert_eq!(
        counts(&board.get(MEERA, ROUND).await.unwrap()),
        [7, 1, 2, 4, 0, 0]
    );

    drop(pune);
    let round = board.get("auditor", ROUND).await.unwrap();
    assert_eq!(counts(&round), [7, 1, 1, 3, 0, 2]);
    assert_eq!(column(&round["needs"], "kind"), ["cut-line", "not-activated"]);
    assert_eq!(
        [&round["districts"][1]["need"], &round["needs"][0]["first_test"]],
        [&json!("cut-line"), &vinas["test"]]
    );

    // Closing without Pune's exam server makes nobody absent there, and Mumbai's absentee waits for its confirmation.
    stage.sit((0, &umeshs), 0, true).await;
    board
        .record(
            0,
            (sitting_of(&taras), second_person(board, &taras)),
            vec![submitted()],
        )
        .await;
    for test in [&taras, &umeshs] {
        let close = format!("exams/{}/ending", test["test"].as_str().unwrap());
        let closed = board.post(MEERA, &close, json!({ "without_missing": true }));
        closed.await.unwrap();
    }
    assert_eq!(
        counts(&test_of(&board.get(MEERA, ROUND).await.unwrap(), 0, 0)),
        [3, 2, 0, 0, 0, 1]
    );
    stage.confirm(&taras).await;
    stage.confirm(&umeshs).await;
    let round = stage
        .until(|round| round["needs"][1]["kind"] == "essays" && round["needs"][1]["tests"] == 2)
        .await;
    assert_eq!(counts(&round), [7, 3, 0, 1, 1, 2]);
    let listed = board.get(MEERA, "programmes/fln/rounds").await.unwrap();
    assert_eq!(listed["rounds"][0]["counts"], round["counts"]);
    every_view_shows_it(&stage, &vinas).await;
    marked_essays_are_no_longer_needed(board, &umeshs).await;
    the_key_waits_for_the_evening_slot(&stage, &umeshs).await;
    drop(mumbai);
    stage.board.stop().await;
}

async fn the_key_waits_for_the_evening_slot(stage: &Stage, closed: &Value) {
    let (exam, sitting) = (closed["test"].as_str().unwrap(), &closed["sitting"]);
    let analysis = format!("sittings/{sitting}/analysis");
    stage.board.get(MEERA, &analysis).await.unwrap();
    for path in [
        analysis,
        format!("sittings/{sitting}/attempts"),
        format!("exams/{exam}/marked-sheets"),
        format!("exams/{exam}/explanations"),
    ] {
        for reader in ["asha", "auditor"] {
            refused(stage.board.get(reader, &path).await, "can still answer");
        }
    }
    let log = stage.board.logs.lock().unwrap()[0].0;
    refused(
        stage.board.get("auditor", &format!("logs/{log}/frames")).await,
        "stay sealed",
    );
    let person = stage
        .board
        .read(|state| state.candidates_in(ExamId::of(exam), None)[0]);
    let export = stage
        .board
        .get("auditor", &format!("candidates/{person}/export"))
        .await;
    let export = export.unwrap().to_string();
    assert!(
        export.contains("are sealed") && !export.contains("Read."),
        "{export}"
    );
    let page = format!("exams/{exam}");
    stage
        .page(("asha", &page), "test-officer", "Round 1: Reading")
        .await;
}

async fn marked_essays_are_no_longer_needed(board: &Board, test: &Value) {
    let scripts = format!("sittings/{}/scripts/1", test["sitting"]);
    let next = format!("{scripts}/next?marker={MEERA}");
    let script = &board.get(MEERA, &next).await.unwrap()[0];
    let mark = json!({ "ticket": script["ticket"], "marks": "7", "max": script["max"], "revision": script["revision"] });
    let give = format!("{scripts}/mark?marker={MEERA}");
    board.post(MEERA, &give, mark).await.unwrap();
    let round = board.get(MEERA, ROUND).await.unwrap();
    let needs = test_of(&round, 0, 1)["needs"].to_string();
    assert!(!needs.contains("essays"), "{needs}");
    assert_eq!(test_of(&round, 0, 0)["needs"][0], "essays");
}

/// Reads a round with a cut line and essays through its filters, the console and the command line.
async fn every_view_shows_it(stage: &Stage, vinas: &Value) {
    let (board, home) = (&stage.board, (MEERA, "programmes/fln"));
    let essays = board.get(MEERA, &format!("{ROUND}?need=essays")).await.unwrap();
    assert_eq!(essays["districts"][1]["trainers"], json!([]));
    refused(board.get(MEERA, &format!("{ROUND}?need=luck")).await, "cut-line");
    refused(
        board.get(MEERA, &format!("{ROUND}?district=thane")).await,
        "no district `thane`",
    );
    refused(
        board.get(MEERA, "programmes/fln/rounds/2").await,
        "has no round 2",
    );

    stage.page(home, "home", "The line is cut").await;
    stage
        .page((MEERA, ROUND), "round", "The line to pune is cut")
        .await;
    let read = stage
        .page(("auditor", ROUND), "round-auditor", "wait for essays")
        .await;
    assert!(!read.contains("Move…"));
    stage
        .page(("asha", "programmes/fln"), "home-officer", "Round 1: Reading")
        .await;
    stage.page(("asha", "tests"), "tests", "4 tests").await;
    let test = format!("exams/{}", vinas["test"].as_str().unwrap());
    stage.page((MEERA, &test), "test", "Round 1: Reading").await;
    stage.page((MEERA, &test), "test", "vina, Morning").await;
    for command in ["list fln", "show fln 1", "slips fln 1 --district pune"] {
        let words: Vec<_> = ["round"].into_iter().chain(command.split(' ')).collect();
        assert_eq!(board.cluster.ctl(&words).await, 0, "{command}");
    }
}

fn second_person(board: &Board, test: &Value) -> u32 {
    board.read(|state| state.candidates_in(ExamId::of(test["test"].as_str().unwrap()), None)[1].0)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trainer_sees_and_prints_only_her_own_groups() {
    let mut stage = Stage::set().await;
    stage.import(LIST).await;
    stage.board.sign_in_as("tara").await;
    let (board, link) = (&stage.board, stage.connect(0));
    stage.plan(ESSAY).await;
    let whole = stage.until(|round| round["needs"][0]["kind"] == "cut-line").await;
    stage.sit((0, &test_of(&whole, 0, 0)), 0, true).await;
    let own = board.get("tara", ROUND).await.unwrap();
    assert_eq!((counts(&own), &own["needs"]), ([4, 1, 0, 3, 0, 0], &json!([])));
    assert_eq!(column(&own["own_tests"], "batch"), ["Morning", "Evening"]);
    assert_eq!(board.get("tara", "tests").await.unwrap()["rounds"][0]["tests"], 2);
    let umeshs = test_of(&whole, 0, 1)["test"].as_str().unwrap().to_owned();
    assert_eq!(
        board.get("tara", &format!("tests?exam={umeshs}")).await.unwrap()["total"],
        0
    );
    assert!(
        board
            .get("tara", &format!("tests/find?exam={umeshs}"))
            .await
            .unwrap()
            .as_object()
            .is_none()
    );

    let slips = format!("{ROUND}/slips");
    let printed = board.get("tara", &slips).await.unwrap();
    assert_eq!(column(&printed["groups"], "trainer"), ["tara"; 2]);
    let (first, exam) = (
        &printed["groups"][0],
        printed["groups"][0]["test"].as_str().unwrap(),
    );
    assert!(
        first["slips"][0]["access_code"].is_string() && first["sheets"][0]["code"].is_string(),
        "{first}"
    );
    assert_eq!(
        first["slips"],
        board.get("tara", &format!("exams/{exam}/slips")).await.unwrap()
    );
    refused(
        board.get("tara", &format!("{slips}?trainer=umesh")).await,
        "has no group here",
    );
    refused(board.get("auditor", &slips).await, "403");
    assert_eq!(
        board.get(MEERA, &format!("{slips}?trainer=Vina")).await.unwrap()["total"],
        2
    );
    assert!(board.audit().contains("slips with access codes and hall codes"));

    let home = stage
        .page(("tara", "programmes/fln"), "home-trainer", "Who is missing")
        .await;
    assert!(!home.contains("umesh") && !home.contains("pune"));
    stage
        .page(("tara", ROUND), "round-trainer", "Evening, mumbai")
        .await;
    stage.page(("tara", &slips), "slips-trainer", "Dev Desai").await;
    stage.page((MEERA, &slips), "slips", "Gita Gore").await;
    stage
        .page(("tara", &format!("exams/{exam}")), "test-trainer", "Bina Bhat")
        .await;
    drop(link);
    stage.board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unsupervised_round_says_so_and_offers_no_move_once_it_has_opened() {
    let stage = Stage::set().await;
    stage.import(LIST).await;
    let slots = [json!({ "name": "Open", "time": "+2h" })];
    let round = json!({ "title": "Reading", "unsupervised": true, "open_days": 2, "slots": slots });
    let (path, body) = (
        "programmes/fln/rounds-from-file?confirmed=true",
        format!("{round}\n{PAPER}"),
    );
    stage.board.send(MEERA, path, &body).await.unwrap();
    stage.until(|round| round["planning"].is_null()).await;
    let page = async || {
        stage
            .page((MEERA, ROUND), "round-unsupervised", "It is unsupervised")
            .await
    };
    assert!(page().await.contains("id=\"move\""));

    let now = json!({ "slots": [{ "name": "Open", "time": "now" }] });
    let path = format!("{ROUND}/move?confirmed=true");
    stage.board.post(MEERA, &path, now.clone()).await.unwrap();
    stage.until(|round| round["can_change"] == false).await;
    let html = page().await;
    assert!(!html.contains("id=\"move\"") && !html.contains("id=\"cancel\""));
    refused(stage.board.post(MEERA, &path, now).await, "still to open");
    stage.board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_round_is_one_row_in_lists_and_opens_by_district() {
    let (trainers, people) = (21, 63);
    let (stage, mut list) = (Stage::set().await, "ID,Name,District,Trainer,Batch\n".to_owned());
    for id in 0..people {
        let (trainer, batch) = (id / 3 % trainers, ["Morning", "Afternoon", "Evening"][id % 3]);
        writeln!(
            list,
            "T{id},Teacher {id},{},trainer{trainer},{batch}",
            ["mumbai", "pune"][trainer % 2]
        )
        .unwrap();
    }
    stage.import(&list).await;
    let (board, link) = (&stage.board, stage.connect(0));
    stage.plan(PAPER).await;
    let round = stage.until(|round| round["needs"][0]["kind"] == "cut-line").await;
    assert_eq!(
        json!([round["tests"], counts(&round)[0]]),
        json!([3 * trainers, people])
    );
    assert_eq!(column(&round["needs"], "kind"), ["cut-line", "not-activated"]);
    assert_eq!(round["districts"][0]["trainers"], json!([]));
    let pune = format!("{ROUND}?district=Pune");
    let opened = board.get(MEERA, &pune).await.unwrap();
    assert_eq!(
        opened["districts"][1]["trainers"].as_array().unwrap().len(),
        trainers / 2
    );
    for who in [MEERA, "asha", "viewer"] {
        let tests = board.get(who, "tests").await.unwrap();
        assert_eq!(
            json!([tests["tests"], tests["rounds"][0]["tests"]]),
            json!([[], 3 * trainers]),
            "{who}"
        );
    }
    assert!(
        !board
            .get("asha", "status")
            .await
            .unwrap()
            .to_string()
            .contains("Reading")
    );
    let in_pune = board.get(MEERA, "tests?district=pune").await.unwrap();
    assert_eq!(in_pune["rounds"][0]["tests"], 3 * (trainers / 2));
    let slips = format!("{ROUND}/slips");
    let page = board
        .get(MEERA, &format!("{slips}?skip=1&limit=2"))
        .await
        .unwrap();
    assert_eq!(
        (page["groups"].as_array().unwrap().len(), &page["next"]),
        (2, &json!(3))
    );
    for (name, path) in [
        ("large-home", "programmes/fln"),
        ("large", ROUND),
        ("large-pune", &pune),
        ("large-slips", &slips),
    ] {
        stage.page((MEERA, path), name, "Reading").await;
    }
    drop(link);
    stage.board.stop().await;
}

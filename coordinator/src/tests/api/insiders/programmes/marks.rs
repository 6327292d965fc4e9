//! A programme's report, workbook and corrections, as its manager, its trainers and a district's account get them. The
//! generated term checks the marks themselves.

mod many;

use protocol::{exam::ExamId, ids::DistrictId, role::Role};
use reqwest::Method;
use serde_json::{Value, json};
use state::{Profile, State};

use super::{
    super::board::{Board, PAPER, RIGHT, WRONG, refused},
    FLN, MEERA,
    progress::stage::Stage,
};

/// Chitra's row follows, because she moves.
const LIST: &str = "ID,Name,District,Trainer,Batch,Block\nT1,Anil Apte,mumbai,tara,Morning,North\n\
    T2,Bina Bhat,mumbai,tara,Morning,South\nT4,Dev Desai,pune,vina,Morning,South\nT3,Chitra Chavan,";
/// Two of three marks, and all three once question 1 has the key B.
const SECOND_OPTION: [u8; 3] = [2, 1, 4];

fn now(title: &str) -> Value {
    json!({ "title": title, "slots": [{ "name": "Morning", "time": "now" }], "minutes": 30 })
}

/// Waits until a round has `count` tests whose papers are released.
async fn opened(board: &Board, round: &str, count: usize) -> Vec<ExamId> {
    let (programme, round) = (board.programme_id(FLN), round.parse().unwrap());
    let released = |state: &State| {
        let all = state.tests_of_round(programme, round);
        let all: Vec<_> = all
            .filter(|exam| {
                state
                    .sittings_in(Some(*exam))
                    .any(|one| state.is_released(one.paper))
            })
            .collect();
        (all.len() == count).then_some(all)
    };
    while board.read(released).is_none() {
        assert!(board.read(|state| {
            state
                .round_progress(programme, round)
                .is_none_or(|one| one.problems.is_empty())
        }));
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    board.read(released).unwrap()
}

/// Returns a test's name and its sitting.
fn named(board: &Board, exam: ExamId) -> (String, u32) {
    board.read(|state| {
        (
            state.exam(exam).unwrap().name.clone(),
            state.originals_in(exam).next().unwrap().id.0,
        )
    })
}

async fn close(board: &Board, exam: ExamId) {
    let path = format!("exams/{}/ending", named(board, exam).0);
    board
        .post(MEERA, &path, json!({ "without_missing": true }))
        .await
        .unwrap();
    board.cluster.until(|state| state.sheets_root(exam)).await;
}

/// Has everybody in a round's tests sit with the answers that `given` has for their ID, and closes the tests.
async fn hold(board: &Board, (round, tests): (&str, usize), given: impl Fn(&str) -> [u8; 3]) {
    for exam in opened(board, round, tests).await {
        let (sitting, people) = (
            named(board, exam).1,
            board.read(|state| state.candidates_in(exam, None)),
        );
        let node = board.read(|state| usize::from(state.test(exam).unwrap().district != DistrictId(1)));
        for person in people {
            let id = board.read(|state| state.list_row(exam, person).unwrap().id.clone());
            board
                .record(
                    node,
                    (sitting, person.0),
                    board.whole_attempt(sitting, given(&id)),
                )
                .await;
        }
        close(board, exam).await;
    }
}

/// Returns a report's rows, such as `tara 0>100 of 2` for the shares before and after, and the number of people.
async fn rows(board: &Board, who: &str, query: &str) -> Vec<String> {
    let found = board
        .get(who, &format!("report?programme=fln&{query}"))
        .await
        .unwrap();
    let each = found["report"]["groups"].as_array().unwrap().iter().map(|row| {
        let percent = |name: &str| row["total"][name].as_f64().map(|one| format!("{one:.0}"));
        let both: Vec<_> = percent("before").into_iter().chain(percent("percent")).collect();
        format!(
            "{} {} of {}",
            row["group"]["name"].as_str().unwrap(),
            both.join(">"),
            row["total"]["people"]
        )
    });
    let mut all: Vec<_> = each.collect();
    all.sort();
    all
}

async fn table(board: &Board, who: &str) -> Vec<String> {
    let csv = board
        .bytes(who, Method::GET, "/api/v1/programmes/fln/marks", Vec::new())
        .await;
    String::from_utf8(csv.unwrap())
        .unwrap()
        .lines()
        .map(str::to_owned)
        .collect()
}

/// Chitra moves from Mumbai to Pune between two rounds. Bina does better in the second round's repeat, and Dev worse.
async fn with_two_rounds() -> Stage {
    let mut stage = Stage::set().await;
    stage.import(&format!("{LIST}mumbai,tara,Morning,North\n")).await;
    let board = &stage.board;
    stage
        .page(
            (MEERA, "programmes/fln/report"),
            "report-none",
            "No round has marks yet",
        )
        .await;
    let body = format!("{}\n{PAPER}", now("Before"));
    board
        .send(MEERA, "programmes/fln/rounds-from-file?confirmed=true", &body)
        .await
        .unwrap();
    hold(
        board,
        ("1", 2),
        |id| if id == "T3" { SECOND_OPTION } else { WRONG },
    )
    .await;
    stage.import(&format!("{LIST}pune,vina,Morning,North\n")).await;
    board
        .post(MEERA, "programmes/fln/rounds?confirmed=true", now("After"))
        .await
        .unwrap();
    let second = |id: &str| match id {
        "T2" => WRONG,
        "T4" => SECOND_OPTION,
        _ => RIGHT,
    };
    hold(board, ("2", 2), second).await;
    let repeat = json!({ "below_percent": 70, "round": now("Again") });
    board
        .post(MEERA, "programmes/fln/rounds/2/repeat?confirmed=true", repeat)
        .await
        .unwrap();
    hold(board, ("2.1", 2), |id| if id == "T2" { RIGHT } else { WRONG }).await;
    let pune = Profile {
        name: "pune".into(),
        roles: [Role::District].into(),
        districts: [DistrictId(2)].into(),
        ..Profile::default()
    };
    stage.board.add_profile("pune", pune).await;
    stage.board.sign_in_as("tara").await;
    stage
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn somebody_who_moved_counts_in_her_later_group_with_her_best_attempt() {
    let stage = with_two_rounds().await;
    let board = &stage.board;
    for who in [MEERA, "asha"] {
        assert_eq!(
            rows(board, who, "gain=true&groups=trainer").await,
            ["tara 0>100 of 2", "vina 33>83 of 2"]
        );
    }
    assert_eq!(
        rows(board, MEERA, "groups=Block").await,
        ["North 100 of 2", "South 83 of 2"]
    );
    assert_eq!(
        rows(board, MEERA, "rounds=1&groups=batch").await,
        ["Morning 0 of 1", "Morning 22 of 3"]
    );
    let repeaters = rows(board, MEERA, "rounds=2,2.1&gain=true&groups=person").await;
    assert_eq!(repeaters, ["Bina Bhat 0>100 of 1", "Dev Desai 67>0 of 1"]);
    let in_pune = ["Chitra Chavan 67>100 of 1", "Dev Desai 0>67 of 1"];
    assert_eq!(rows(board, "pune", "gain=true&groups=person").await, in_pune);
    assert_eq!(
        rows(board, MEERA, "gain=true&groups=person&trainer=vina").await,
        in_pune
    );
    let taras = rows(board, "tara", "gain=true&groups=person&trainer=vina").await;
    assert_eq!(taras, ["Anil Apte 0>100 of 1", "Bina Bhat 0>100 of 1"]);
    refused(
        board.get("pune", "report?programme=fln&districts=mumbai").await,
        "no district mumbai",
    );
    refused(
        board.get(MEERA, "report?programme=fln&rounds=3").await,
        "no round 3",
    );
    let choices = board.get("asha", "report/choices").await.unwrap();
    assert_eq!(
        [&choices["exams"], &choices["programmes"]],
        [&json!([]), &json!([["fln", "Training fln"]])]
    );

    let all = table(board, MEERA).await;
    let header = "ID,Name,District,Trainer,Batch,Block,Round 1: Before,Round 1: out of,Round 1: %,Round 1: remark,\
        Round 2: After,Round 2: out of,Round 2: %,Round 2: remark,Gain in points from round 1 to 2";
    assert_eq!(all[0], header);
    assert_eq!(
        all[2],
        "T2,Bina Bhat,mumbai,tara,Morning,South,0,3,0.0,,3,3,100.0,in repeat 2.1,100.0"
    );
    assert_eq!(
        all[3],
        "T3,Chitra Chavan,pune,vina,Morning,North,2,3,66.6,,3,3,100.0,,33.4"
    );
    assert_eq!(table(board, "tara").await, all[..3]);
    assert_eq!(table(board, "pune").await[1..], all[3..]);
    for (who, name) in [
        (MEERA, "report-rounds"),
        ("tara", "report-trainer"),
        ("pune", "report-district"),
    ] {
        stage
            .page((who, "programmes/fln/report"), name, "best attempt counts")
            .await;
    }
    stage
        .page(("pune", "report"), "report-programmes", "/programmes/fln/report")
        .await;
    stage
        .page(("tara", "programmes/fln/marks"), "workbook", "xl/workbook.xml")
        .await;
    stage.board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_from_a_rounds_questions_reaches_all_rounds() {
    let stage = with_two_rounds().await;
    let board = &stage.board;
    for who in ["tara", "asha"] {
        refused(board.get(who, "programmes/fln/questions").await, "403");
    }
    let found = board.get(MEERA, "programmes/fln/questions").await.unwrap();
    assert_eq!(
        json!([found["round"], found["tests"], found["closed_tests"]]),
        json!(["2", 4, 4])
    );
    let first = &found["questions"][0];
    assert_eq!(
        json!([first["item"], first["answered"], first["right"]]),
        json!([1, 6, 3])
    );
    stage
        .page(
            (MEERA, "programmes/fln/corrections"),
            "corrections",
            "Show its questions",
        )
        .await;
    stage
        .page(
            (MEERA, "programmes/fln/corrections/questions"),
            "questions",
            "Correct",
        )
        .await;

    let (path, file) = (
        format!("papers/{}/key", first["paper"].as_str().unwrap()),
        "item,also\n1,B\n",
    );
    let preview = board.send(MEERA, &format!("{path}/preview"), file).await.unwrap();
    let rounds = preview["tests"].as_array().unwrap();
    assert_eq!(
        rounds
            .iter()
            .map(|one| one["tests_in_round"].as_u64().unwrap())
            .sum::<u64>(),
        5
    );
    let oldest = rounds.last().unwrap();
    assert_eq!(
        json!([oldest["name"], oldest["effect"], oldest["gain_and_lose"][1]]),
        json!(["1", "changes", 0])
    );
    board.send(MEERA, &path, file).await.unwrap();
    let gains = rows(board, "pune", "gain=true&groups=person").await;
    assert!(
        gains[0] == "Chitra Chavan 100>100 of 1" && gains[1].ends_with(">100 of 1"),
        "{gains:?}"
    );
    settle_a_mended_file(&stage).await;
    stage.board.stop().await;
}

/// A file with another key for question 2 is in doubt once its test is closed.
async fn settle_a_mended_file(stage: &Stage) {
    let board = &stage.board;
    let mended = PAPER.replace("A,SECRET", "B,SECRET");
    let body = format!("{}\n{mended}", now("Mended"));
    board
        .send(MEERA, "programmes/fln/rounds-from-file?confirmed=true", &body)
        .await
        .unwrap();
    hold(board, ("3", 2), |_| RIGHT).await;
    let doubts = board
        .get(MEERA, "corrections/disagreements?programme=fln")
        .await
        .unwrap();
    let keys = &doubts["questions"][0]["keys"];
    assert_eq!(json!([doubts["total"], keys[1]["tests"]]), json!([1, ["Mended"]]));
    stage
        .page(
            (MEERA, "programmes/fln/corrections"),
            "corrections-doubt",
            "This is right",
        )
        .await;
    assert_eq!(keys[0]["tests"], json!(["Before", "After", "Again"]));
    let choice = json!({ "paper": keys[0]["paper"], "item": keys[0]["item"] });
    board
        .post(MEERA, "corrections?programme=fln", choice)
        .await
        .unwrap();
    assert_eq!(
        rows(board, MEERA, "groups=trainer").await,
        ["tara 100 of 2", "vina 100 of 2"]
    );
    let doubts = board
        .get(MEERA, "corrections/disagreements?programme=fln")
        .await
        .unwrap();
    assert_eq!(doubts["total"], 0);
}

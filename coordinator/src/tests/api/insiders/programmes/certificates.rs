//! Certificates of completion, from the officers' rule to a real portal.

use protocol::{exam::ExamId, ids::CandidateId};
use serde_json::{Value, json};
use state::completions::Validity::{self, Unearned, Valid};

use super::{
    super::{
        board::{Board, PAPER, RIGHT, WRONG, refused},
        examiners::marks::site::{Site, Slip},
    },
    FLN, MEERA,
    progress::stage::Stage,
};

const LIST: &str = "ID,Name,District,Trainer,Batch\n\
    T1,Anil Apte,mumbai,tara,Morning\nT2,Bina Bhat,mumbai,tara,Morning\nT3,Chitra Chavan,mumbai,tara,Morning\n";
const PAGE: &str = "programmes/fln/certificates";
const RULE: &str = "programmes/fln/certificates/rule";
const WITHDRAWALS: &str = "programmes/fln/certificates/withdrawals";
/// Two of three marks, and all three once question 1 has the key B.
const SECOND_OPTION: [u8; 3] = [2, 1, 4];

fn rule(title: &str, percent: u8) -> Value {
    json!({ "title": title, "hours": 30, "conditions": [{ "round": 2, "percent": percent }, { "round": 1 }] })
}

fn now() -> Value {
    json!({ "slots": [{ "name": "Morning", "time": "now" }], "minutes": 30 })
}

fn person(board: &Board, id: &str) -> CandidateId {
    let programme = board.programme_id(FLN);
    board.read(|state| state.member_with_id(programme, id).unwrap().0)
}

/// Has these people sit a round's only test, and closes it. Somebody's second answers come late. Returns the test's
/// name and its paper.
async fn sit(board: &Board, round: &str, given: &[(&str, [u8; 3])]) -> (String, String) {
    let (programme, round) = (board.programme_id(FLN), round.parse().unwrap());
    let made = board.cluster.until(|state| {
        let exam = state.tests_of_round(programme, round).next()?;
        let sitting = state.originals_in(exam).next()?;
        let name = state.exam(exam)?.name.clone();
        state
            .is_released(sitting.paper)
            .then(|| (name, sitting.id.0, sitting.paper.to_string()))
    });
    let (name, sitting, paper) = made.await;
    for (index, (id, answers)) in given.iter().enumerate() {
        if given[..index].iter().any(|(earlier, _)| earlier == id) {
            board.answer_late(sitting, person(board, id).0, *answers).await;
        } else {
            board.sit(sitting, person(board, id).0, *answers).await;
        }
    }
    let (path, body) = (format!("exams/{name}/ending"), json!({ "without_missing": true }));
    board.post(MEERA, &path, body).await.unwrap();
    board
        .cluster
        .until(|state| state.test_revision(ExamId::of(&name)))
        .await;
    (name, paper)
}

/// Waits until the three people's certificates are as expected.
async fn until(board: &Board, expected: [Option<Validity>; 3]) {
    let (programme, people) = (
        board.programme_id(FLN),
        ["T1", "T2", "T3"].map(|id| person(board, id)),
    );
    let reached = board.cluster.until(|state| {
        let found = people.map(|id| Some(state.completion(programme, id)?.validity));
        (found == expected).then_some(())
    });
    reached.await;
}

async fn slip(board: &Board, test: &str, id: &str) -> Slip {
    let (number, all) = (
        person(board, id).0,
        board.get(MEERA, &format!("exams/{test}/slips")).await.unwrap(),
    );
    let own = all.as_array().unwrap().iter().find(|one| one["number"] == number);
    (
        number,
        own.unwrap()["access_code"].as_str().unwrap().replace('-', ""),
    )
}

async fn status_is(site: &Site, slip: &Slip, status: &str) {
    site.until(slip, |all| all[0]["completion"]["status"] == status)
        .await;
}

async fn print(site: &Site, slip: &Slip) -> Value {
    serde_json::from_str(&site.get("me/completion", Some(slip)).await).unwrap()
}

/// Returns the certificates that have changed after `cursor`, and moves that. Each has its holder's ID, whether it is
/// unearned, and whether it is withdrawn.
async fn changed(board: &Board, cursor: &mut String) -> Value {
    let page = board
        .get(MEERA, &format!("changes?programme=fln&cursor={cursor}"))
        .await
        .unwrap();
    page["cursor"].as_str().unwrap().clone_into(cursor);
    let all = page["certificates"].as_array().unwrap().iter();
    all.map(|one| json!([one["id"], one["is_unearned"], one["withdrawn_at"].is_number()]))
        .collect()
}

async fn set_rule(board: &Board, rule: Value) {
    board.post("asha", RULE, rule).await.unwrap();
    board.approve().await;
}

/// Corrects Anil's name on the list, and waits until his certificate has followed.
async fn rename_anil(stage: &Stage) {
    let (programme, anil) = (stage.board.programme_id(FLN), person(&stage.board, "T1"));
    stage.import(&LIST.replace("Anil Apte", "Anil R. Apte")).await;
    let renamed = stage.board.cluster.until(|state| {
        let name = &state.completion(programme, anil)?.name;
        (name == "Anil R. Apte").then_some(())
    });
    renamed.await;
}

/// Holds two rounds. In the second, Anil has all marks, Bina has two of three, and Chitra has none.
async fn hold_rounds(stage: &Stage) -> (String, String) {
    let board = &stage.board;
    stage.import(LIST).await;
    stage.plan(PAPER).await;
    sit(board, "1", &[("T1", WRONG), ("T2", WRONG), ("T3", WRONG)]).await;
    board
        .post(MEERA, "programmes/fln/rounds?confirmed=true", now())
        .await
        .unwrap();
    sit(board, "2", &[("T1", RIGHT), ("T2", SECOND_OPTION), ("T3", WRONG)]).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_ruling_adds_a_certificate_and_another_goes_only_when_a_manager_confirms() {
    let stage = Stage::set().await;
    let board = &stage.board;
    refused(board.post(MEERA, RULE, rule("Reading", 67)).await, "403");
    stage
        .page(("asha", PAGE), "certificates-new", "Set the rule")
        .await;
    set_rule(board, rule("Reading", 67)).await;
    let site = Site::invited_by(board).await;
    let (test, paper) = hold_rounds(&stage).await;
    until(board, [Some(Valid), None, None]).await;
    let mut cursor = String::new();
    assert_eq!(changed(board, &mut cursor).await, json!([["T1", false, false]]));
    let anils = slip(board, &test, "T1").await;
    status_is(&site, &anils, "completed").await;
    let printed = print(&site, &anils).await;
    assert_eq!(
        [&printed["check"]["name"], &printed["check"]["programme"]],
        ["Anil Apte", "Training fln"]
    );
    let only = |id| json!({ "candidates": [person(board, id)] });
    refused(board.post(MEERA, WITHDRAWALS, only("T1")).await, "meets the rule");

    let key = format!("papers/{paper}/key");
    board.send(MEERA, &key, "item,key\n1,B\n").await.unwrap();
    until(board, [Some(Unearned), Some(Valid), None]).await;
    status_is(&site, &slip(board, &test, "T2").await, "completed").await;
    assert_eq!(print(&site, &anils).await["number"], printed["number"]);
    stage
        .page((MEERA, PAGE), "certificates", "1 person no longer meets")
        .await;
    stage
        .page(("asha", PAGE), "certificates-officer", "only the conditions")
        .await;
    refused(board.post("asha", WITHDRAWALS, only("T1")).await, "403");
    let counts = board.post(MEERA, WITHDRAWALS, only("T1")).await.unwrap();
    assert_eq!(
        counts,
        json!({ "people": 3, "valid": 1, "unearned": 0, "withdrawn": 1 })
    );
    status_is(&site, &anils, "withdrawn").await;
    let both = json!([["T1", false, true], ["T2", false, false]]);
    assert_eq!(changed(board, &mut cursor).await, both);
    let file = board.text(&format!("{PAGE}/file")).await;
    let row = format!(
        "T1,Anil Apte,mumbai,{},{}",
        anils.0,
        printed["number"].as_str().unwrap()
    );
    assert!(
        file.contains(&row) && file.contains(",withdrawn,") && !file.contains("Chitra"),
        "{file}"
    );

    // It comes back with its number and code, under a corrected name and a renewed slip.
    board.send(MEERA, &key, "item,key\n1,C\n").await.unwrap();
    rename_anil(&stage).await;
    let renewal = board
        .post(MEERA, &format!("candidates/{}/slip", anils.0), json!({}))
        .await;
    let renewed = (anils.0, renewal.unwrap().as_str().unwrap().replace('-', ""));
    until(board, [Some(Valid), Some(Unearned), None]).await;
    status_is(&site, &renewed, "completed").await;
    let again = print(&site, &renewed).await;
    assert_eq!(
        [&again["number"], &again["check_code"]],
        [&printed["number"], &printed["check_code"]]
    );
    assert_eq!(
        json!([again["check"]["name"], again["check"]["former_names"]]),
        json!(["Anil R. Apte", ["Anil Apte"]])
    );
    site.stop().await;
    stage.board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_rule_finds_everybody_a_repeat_counts_and_issued_wording_stays() {
    let stage = Stage::set().await;
    let board = &stage.board;
    // Marks are shown only where there is a portal.
    let offline = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", offline).await.unwrap();
    board.approve_link("https://results.example.org").await;
    hold_rounds(&stage).await;
    let preview = async |rule| board.post("asha", &format!("{RULE}/preview"), rule).await;
    refused(preview(rule("Reading", 101)).await, "from 1 to 100");
    assert_eq!(preview(rule("Reading", 66)).await.unwrap()["gaining"], 2);
    set_rule(board, rule("Reading", 66)).await;
    until(board, [Some(Valid), Some(Valid), None]).await;

    refused(
        board.post("asha", RULE, rule("Writing", 66)).await,
        "keep that title",
    );
    assert_eq!(preview(rule("Reading", 67)).await.unwrap()["losing"], 1);
    set_rule(board, rule("Reading", 67)).await;
    until(board, [Some(Valid), Some(Unearned), None]).await;

    let repeat = json!({ "below_percent": 67, "round": now() });
    board
        .post(MEERA, "programmes/fln/rounds/2/repeat?confirmed=true", repeat)
        .await
        .unwrap();
    // Bina's full marks are held back, so they do not count yet.
    let (test, _) = sit(board, "2.1", &[("T2", RIGHT), ("T2", WRONG), ("T3", RIGHT)]).await;
    until(board, [Some(Valid), Some(Unearned), Some(Valid)]).await;
    let seen = board.get(MEERA, PAGE).await.unwrap();
    assert_eq!(
        json!([seen["districts"][0]["counts"]["valid"], seen["unearned"][0]["id"]]),
        json!([3, "T2"])
    );
    assert_eq!(
        board
            .cluster
            .ctl(&["programme", "certificates", "show", FLN])
            .await,
        0
    );
    stage
        .page(
            (MEERA, "programmes/fln"),
            "home-certificates",
            "no longer meets its rule",
        )
        .await;
    let (path, body) = (format!("exams/{test}/held-marks"), json!({ "counts": false }));
    board.post(MEERA, &path, body).await.unwrap();
    until(board, [Some(Valid); 3]).await;
    assert_eq!(
        board.get(MEERA, "programmes/fln").await.unwrap()["unearned_certificates"],
        0
    );
    stage.board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_changes_of_name_hide_to_whom_a_certificate_was_issued() {
    let stage = Stage::set().await;
    let board = &stage.board;
    let offline = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", offline).await.unwrap();
    board.approve_link("https://results.example.org").await;
    let sat = json!({ "title": "Reading", "hours": 30, "conditions": [{ "round": 1 }] });
    set_rule(board, sat).await;
    stage.import(LIST).await;
    stage.plan(PAPER).await;
    sit(board, "1", &[("T1", RIGHT)]).await;
    until(board, [Some(Valid), None, None]).await;
    let (programme, id) = (board.programme_id(FLN), person(board, "T1"));
    let mut former = Vec::new();
    for name in ["Om", "Anil Apte", "Ali", "Bal", "Dev", "Eka", "Gul", "Om"] {
        let (path, body) = (
            format!("candidates/{id}/registrations"),
            json!({ "patch": { "name": name } }),
        );
        board.post("asha", &path, body).await.unwrap();
        let renamed = board.cluster.until(|state| {
            let one = state.completion(programme, id)?;
            (one.name == name).then(|| one.former_names.clone())
        });
        former = renamed.await;
    }
    assert_eq!(former, ["Anil Apte", "Bal", "Dev", "Eka", "Gul"]);
    stage.board.stop().await;
}

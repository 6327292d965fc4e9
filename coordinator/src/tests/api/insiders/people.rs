//! A person across exams: their other exams, the list of the debarred, and two applications of one person.

use std::fmt::Write;

use protocol::{exam::ExamId, ids::CandidateId};
use serde_json::{Value, json};

use super::board::{Board, PAPER, Reply, refused};

const BORN: &str = "1988-05-06";

fn entry(number: u32, name: &str, mother: &str) -> Value {
    let patch = json!({ "application": format!("A{number}"), "name": name, "date_of_birth": BORN, "mothers_name": mother, "preferences": [1] });
    json!({ "number": number, "access_code": protocol::roster::access_code(rand::random()), "patch": patch })
}

async fn register(board: &Board, exam: &str, entries: &[Value]) -> Value {
    let path = format!("exams/{exam}/registrations");
    board
        .post("asha", &path, json!({ "entries": entries }))
        .await
        .unwrap()
}

async fn to_check(board: &Board, exam: &str) -> Value {
    board.get("bala", &format!("exams/{exam}")).await.unwrap()["people"].take()
}

async fn signed(board: &Board, exam: &str) {
    let exam = ExamId::of(exam);
    board
        .cluster
        .until(|state| state.editions(exam).next_back()?.signature().map(drop))
        .await;
}

/// Asha (1) and Usha (2) are in the closed exams `tet` and `two`. The open exam `next` has Usha, and Asha under the number 9.
async fn three_exams() -> Board {
    let board = Board::with_paper(PAPER).await;
    board
        .send("setter", "papers?title=Two", "key,stem,a,b\nA,Which?,x,y\n")
        .await
        .unwrap();
    for exam in ["two", "next"] {
        board
            .post("asha", "exams", json!({ "name": exam, "title": exam }))
            .await
            .unwrap();
    }
    let usha = entry(2, "Usha More", "Mira");
    for (exam, paper, minutes) in [("tet", "1v1", -600..-540), ("two", "2v1", -300..-240)] {
        register(&board, exam, &[entry(1, "Asha Patil", "Lata"), usha.clone()]).await;
        let mut plan = Board::plan_body(paper, "real", minutes);
        plan["exam"] = exam.into();
        board.post("asha", "sittings", plan).await.unwrap();
        board.release(paper).await;
        board
            .post("asha", &format!("exams/{exam}/closing"), json!({}))
            .await
            .unwrap();
        board.approve().await;
        signed(&board, exam).await;
    }
    register(&board, "next", &[usha, entry(9, "PATIL ASHA", "Lata")]).await;
    board
}

/// Gives each other exam of a preview as its name, candidates, namesakes, and whether it is included.
fn others(preview: &Value) -> Value {
    let all = preview["other_exams"].as_array().unwrap().iter();
    all.map(|one| {
        json!([
            one["exam"],
            one["candidates"],
            one["namesakes"],
            one["is_included"]
        ])
    })
    .collect()
}

async fn request(board: &Board, decided: &Value) -> Value {
    board
        .get(
            "bala",
            &format!("approvals/{}", decided["request"].as_str().unwrap()),
        )
        .await
        .unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disqualification_names_other_exams_and_reaches_only_the_included_ones() {
    let board = three_exams().await;
    let order = async |kind: &str, id: u32, also: &[&str]| {
        let body = json!({ "kind": kind, "candidates": [id], "reason": "Impersonation", "also": also });
        board.post("asha", "exams/tet/orders", body).await
    };
    refused(order("disqualify", 1, &["tow"]).await, "there is no exam tow");
    let asked = order("disqualify", 1, &[]).await.unwrap();
    assert_eq!(
        others(&request(&board, &asked).await["order"]),
        json!([["next", [], [9], false], ["two", [1], [], false]])
    );
    board.approve().await;
    let preview = board
        .post(
            "asha",
            "exams/two/publications/preview",
            json!({ "stage": "interim" }),
        )
        .await
        .unwrap();
    assert!(
        preview
            .to_string()
            .contains("candidate 1: disqualified in tet (Impersonation)"),
        "{preview}"
    );
    assert_eq!(
        to_check(&board, "next").await["sanctioned"][0]["candidates"],
        json!([9])
    );
    order("reinstate", 1, &[]).await.unwrap();
    board.approve().await;
    assert_eq!(to_check(&board, "next").await["sanctioned"], json!([]));

    let counts = || {
        board.read(|state| ["tet", "two", "next"].map(|exam| state.disqualifications(ExamId::of(exam)).len()))
    };
    let asked = order("disqualify", 2, &["TWO", "next"]).await.unwrap();
    assert_eq!(
        others(&request(&board, &asked).await["order"]),
        json!([["next", [2], [], true], ["two", [2], [], true]])
    );
    assert_eq!(counts(), [0, 0, 0]);
    board.approve().await;
    assert_eq!(counts(), [1, 1, 1]);
    order("reinstate", 2, &["two"]).await.unwrap();
    board.approve().await;
    assert_eq!(counts(), [0, 0, 1]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_name_reaches_included_exams_and_a_new_category_does_not() {
    let board = three_exams().await;
    let details = json!([{ "candidate": 1, "category": "SC" }, { "candidate": 2, "name": "Usha Kale", "category": "ST" }]);
    let mut body = json!({ "admit": { "details": details }, "reason": "Gazette" });
    let preview = board
        .post("asha", "exams/tet/exceptions/preview", body.clone())
        .await
        .unwrap();
    assert_eq!(
        others(&preview),
        json!([["next", [2], [], false], ["two", [2], [], false]])
    );
    body["also"] = json!(["two", "next"]);
    board.post("asha", "exams/tet/exceptions", body).await.unwrap();
    let usha = || {
        ["tet", "two", "next"].map(|exam| {
            let one = board.read(|state| {
                state
                    .registered(ExamId::of(exam), CandidateId(2))
                    .unwrap()
                    .registration
                    .clone()
            });
            format!("{},{}", one.name, one.details.category)
        })
    };
    assert_eq!(usha(), ["Usha More,", "Usha More,", "Usha Kale,"]);
    board.approve().await;
    signed(&board, "two").await;
    assert_eq!(usha(), ["Usha Kale,ST", "Usha Kale,", "Usha Kale,"]);
    board.stop().await;
}

async fn import(board: &Board, file: &str) -> Reply {
    board.send("asha", "debarments/import?reason=Forgery", file).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_councils_list_takes_one_request_warns_of_matches_and_refuses_nobody() {
    let board = Board::with_paper(PAPER).await;
    let mut file = format!(
        "application,name,date_of_birth,until\nA1,,,\n,Patil Asha,{BORN},2098-01-01\n,Usha More,{BORN},2020-01-01\n"
    );
    // Together these are more than one Raft entry holds.
    for row in 2..7_880 {
        writeln!(file, "OLD{row},{},{BORN},", "सुनीता ".repeat(7).trim()).unwrap();
    }
    refused(
        board.send("ops", "debarments/import?reason=x", &file).await,
        "officer",
    );
    let asked = import(&board, &file).await.unwrap();
    assert_eq!(
        request(&board, &asked).await["debarment"]["people"]
            .as_array()
            .unwrap()
            .len(),
        7_880
    );
    assert_eq!(board.get("auditor", "debarments").await.unwrap()["total"], 0);
    board.approve().await;
    let people = [
        entry(1, "Om Kale", ""),
        entry(2, "Smt. Asha Patil", ""),
        entry(3, "Usha More", ""),
    ];
    let taken = register(&board, "tet", &people).await;
    assert_eq!(taken["added"], 3);
    assert_eq!(
        taken["warnings"],
        json!([
            "candidate 1: same application number as entry 1, who is debarred for life (Forgery)",
            "candidate 2: same name and date of birth as entry 2, who is debarred until 2098-01-01 (Forgery)"
        ])
    );
    let closing = board.get("bala", "exams/tet/closing").await.unwrap();
    let named = closing["people"]["sanctioned"].as_array().unwrap().iter();
    assert_eq!(
        named.map(|one| one["candidates"].clone()).collect::<Value>(),
        json!([[1], [2]])
    );
    let exported = board.text("debarments/export").await;
    assert_eq!(exported.lines().count(), 7_881);
    refused(import(&board, &exported).await, "would not change");
    refused(
        import(&board, "number,name\n3,Om More\n").await,
        "candidate 3 is Usha More",
    );
    refused(import(&board, "number\n77\n").await, "no exam has candidate 77");
    refused(
        import(&board, "number,application\n3,A2\n").await,
        "that of candidate 2",
    );
    assert!(!board.audit().contains("Patil") && !board.audit().contains("Usha"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_debarment_is_in_its_own_persons_export_until_it_is_lifted() {
    let board = Board::with_paper(PAPER).await;
    register(
        &board,
        "tet",
        &[entry(1, "Asha Patil", "Lata"), entry(2, "Asha Patil", "Mira")],
    )
    .await;
    let debar = |until: &str| {
        board.post(
            "asha",
            "debarments",
            json!({ "add": { "number": 1, "until": until, "reason": "Impersonation" } }),
        )
    };
    refused(debar("2020-01-01").await, "has passed");
    refused(debar("2098-02-30").await, "last day");
    debar("").await.unwrap();
    board.approve().await;
    let tells = async |who, path| {
        board
            .get(who, path)
            .await
            .unwrap()
            .to_string()
            .contains("Impersonation")
    };
    assert!(!tells("bala", "candidates/2/export").await && !tells("clerk", "candidates/1").await);
    let export = board.get("bala", "candidates/1/export").await.unwrap();
    assert_eq!(export["record"]["debarments"][0]["person"]["date_of_birth"], BORN);
    assert_eq!(
        to_check(&board, "tet").await["sanctioned"]
            .as_array()
            .unwrap()
            .len(),
        2
    );
    board
        .post(
            "asha",
            "debarments",
            json!({ "lift": { "candidates": [1], "reason": "Writ 12" } }),
        )
        .await
        .unwrap();
    assert!(tells("bala", "exams/tet").await);
    board.approve().await;
    assert!(!tells("bala", "exams/tet").await && !tells("bala", "debarments").await);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_debarment_that_has_ended_still_counts_for_an_exam_on_its_last_day() {
    use state::debarments::{Caption, DebarmentCommand};
    let board = Board::with_paper(PAPER).await;
    register(&board, "tet", &[entry(1, "Asha Patil", "")]).await;
    let plan = Board::plan_body("1v1", "real", -3000..-2940);
    let opens = protocol::time::Instant(plan["opens"].as_i64().unwrap());
    let ended = exams::Debarment {
        number: Some(CandidateId(1)),
        until: state::time_in_india(opens)[..10].into(),
        reason: "r".into(),
        ..Default::default()
    };
    // The service takes no last day that has passed.
    let (hash, subject) = (protocol::hash::Hash::ZERO, state::SubjectCommand::Debarments);
    board
        .propose(state::Command::Subject(subject(DebarmentCommand::Stage(
            hash,
            vec![ended],
        ))))
        .await;
    let caption = Caption {
        count: 1,
        candidates: [].into(),
        reason: "r".into(),
    };
    let act = state::Act::Subject(subject(DebarmentCommand::Add(vec![hash], caption)));
    board
        .propose(state::Command::Decide {
            act,
            officer: Some("asha".into()),
        })
        .await;
    board.approve().await;
    assert_eq!(to_check(&board, "tet").await["sanctioned"], json!([]));
    board.post("asha", "sittings", plan).await.unwrap();
    assert_eq!(
        to_check(&board, "tet").await["sanctioned"][0]["candidates"],
        json!([1])
    );
    board
        .post(
            "asha",
            "debarments",
            json!({ "lift": { "ended": true, "reason": "r" } }),
        )
        .await
        .unwrap();
    board.approve().await;
    assert_eq!(board.get("bala", "debarments").await.unwrap()["total"], 0);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_applications_of_one_person_are_named_until_one_is_corrected_or_removed() {
    let board = Board::with_paper(PAPER).await;
    register(
        &board,
        "tet",
        &[entry(1, "Asha Patil", "Lata"), entry(2, "Asha Patil", "Mira")],
    )
    .await;
    let twice = async || to_check(&board, "tet").await["applied_twice"].take();
    assert_eq!(twice().await, json!([]));
    let warning = json!(["candidate 3: same name and date of birth as candidate 1"]);
    assert_eq!(
        register(&board, "tet", &[entry(3, "Patil Asha", "Lata")]).await["warnings"],
        warning
    );
    assert_eq!(twice().await, json!([[1, 3]]));
    let born = |day: &str| {
        board.post(
            "asha",
            "candidates/3/registrations",
            json!({ "patch": { "date_of_birth": day } }),
        )
    };
    born("1990-01-01").await.unwrap();
    assert_eq!(twice().await, json!([]));
    assert_eq!(born(BORN).await.unwrap()["warnings"], warning);
    board
        .post(
            "asha",
            "candidates/3/remove",
            json!({ "reason": "Applied twice" }),
        )
        .await
        .unwrap();
    assert_eq!(twice().await, json!([]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_row_that_names_two_people_is_refused_in_a_list_and_doubted_in_an_order() {
    let board = Board::with_paper(PAPER).await;
    board
        .post("asha", "exams", json!({ "name": "next", "title": "Next" }))
        .await
        .unwrap();
    register(
        &board,
        "next",
        &[entry(8, "Uma Vijay Kale", "Mira"), entry(9, "Ravi Kale", "Lata")],
    )
    .await;
    // An exam that is still open keeps its numbers from strangers too.
    for (field, other) in [("name", "Ganesh Pawar"), ("date_of_birth", "1999-09-09")] {
        let mut stranger = entry(9, "Ravi Kale", "Lata");
        stranger["patch"][field] = other.into();
        let list = json!({ "entries": [stranger] });
        let taken = board.post("asha", "exams/tet/registrations", list).await;
        refused(taken, "is that of Ravi Kale");
    }
    let mut stranger = entry(9, "Ganesh Pawar", "Lata");
    stranger["patch"]["date_of_birth"] = "1999-09-09".into();
    let list = json!({ "entries": [stranger] });
    let taken = board.post("asha", "exams/next/registrations", list).await;
    refused(taken, "is that of Ravi Kale");
    let rows = json!([
        { "number": 8, "application": "A8", "name": "KALE, UMA V." },
        { "number": 8, "application": "A9" },
        { "application": "A8", "name": "Ravi Kale" },
        { "number": 77, "name": "Nobody" },
        { "number": 9, "name": "रवी काळे" },
    ]);
    let found = board
        .post("asha", "exams/next/registrations/compare", rows)
        .await
        .unwrap();
    assert_eq!(
        [0, 1, 2, 3, 4].map(|row| found[row].is_string()),
        [false, true, true, false, false],
        "{found}"
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_middle_name_hides_no_debarred_person_and_a_name_alone_is_warned_of() {
    let board = Board::with_paper(PAPER).await;
    let file = format!("name,date_of_birth\nMary Patil,{BORN}\nVijay Ramrao Pawar,{BORN}\nAnil Rao,\n");
    let asked = import(&board, &file).await.unwrap();
    let warnings = request(&board, &asked).await["debarment"]["warnings"].to_string();
    assert!(warnings.contains("a number for Anil Rao"), "{warnings}");
    board.approve().await;
    let names = [
        "Mary John Patil",
        "Pawar Vijay",
        "Smt. Patil",
        "Vijay Om Pawar",
        "Anil Rao",
    ];
    let people: Vec<_> = (1..).zip(names).map(|(id, name)| entry(id, name, "")).collect();
    let taken = register(&board, "tet", &people).await;
    assert_eq!(taken["warnings"].as_array().unwrap().len(), 2, "{taken}");
    let found = to_check(&board, "tet").await;
    let named = found["sanctioned"].as_array().unwrap().iter();
    assert_eq!(
        named.map(|one| one["candidates"].clone()).collect::<Value>(),
        json!([[1], [2]])
    );
    assert_eq!(found["applied_twice"], json!([]));
    board.stop().await;
}

//! An exam's steps: the first ones work in any order, and the service says at each what is possible.

use serde_json::{Value, json};

use super::board::{Board, ESSAY, PAPER, refused, tet};

const WITH_ELECTIVES: &str = "section,elective,key,stem,a,b\nPedagogy,,A,Do children play?,yes,no\n\
    Science,science,A,Is water wet?,yes,no\nSociety,social,A,Is Pune a city?,yes,no\n";
const APPLICANTS: &str = "Application No,Name,District,Subject\nA1,Asha Patil,pune,Maths & Science\n\
    A2,Ravi Kale,pune,Social Studies\nA3,Sana Shaikh,pune,Maths & Science\n";
const VENUES: &str = "district,venue,address,hall,seats,accessible\npune,Modern College,Pune,Lab 1,10,yes\n";
const MEANS: [&str; 2] = ["--means=Maths & Science=science", "--means=Social Studies=social"];

impl Board {
    async fn import_applicants(&self, list: &str, flags: &[&str]) {
        let file = self.cluster.file("applicants.csv", list);
        let codes = format!("{file}.{}.csv", rand::random::<u64>());
        let line = ["candidate", "import", &file, "--exam", "tet", "--codes", &codes];
        assert_eq!(self.cluster.ctl(&[&line[..], flags].concat()).await, 0);
    }

    async fn tet_detail(&self) -> Value {
        self.get("asha", "exams/tet").await.unwrap()
    }

    /// Gives how many registrations have changed.
    async fn accept_suggestions(&self) -> Value {
        let detail = self.tet_detail().await;
        let accept =
            |one: &Value| json!({ "topic": one["topic"], "value": one["value"], "means": one["suggestion"] });
        let all = detail["unmatched"]
            .as_array()
            .unwrap()
            .iter()
            .map(accept)
            .collect();
        self.post("asha", "exams/tet/matches", all).await.unwrap()["changed"].clone()
    }

    /// Each candidate's medium and electives.
    fn chosen(&self) -> Vec<String> {
        self.read(|state| {
            let words = |id| {
                let choices = &state.registered(tet(), id).unwrap().registration.choices;
                choices.medium.clone() + &protocol::choices::listed(&choices.electives)
            };
            state.candidates_in(tet(), None).into_iter().map(words).collect()
        })
    }

    async fn possible(&self, path: &str) -> String {
        let actions = self.get("asha", path).await.unwrap()["possible"].take();
        serde_json::from_value::<Vec<String>>(actions).unwrap().join(" ")
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn applicants_paper_and_venues_come_in_any_order() {
    for order in ["apv", "avp", "vap", "pav", "pva", "vpa"] {
        let board = Board::with_paper(WITH_ELECTIVES).await;
        let is_paper_first = order.find('p') < order.find('a');
        for step in order.chars() {
            match step {
                'a' if is_paper_first => board.import_applicants(APPLICANTS, &MEANS).await,
                'a' => {
                    board.import_applicants(APPLICANTS, &[]).await;
                    let detail = board.tet_detail().await;
                    assert_eq!(detail["unmatched"], json!([]));
                    assert!(detail["chosen_electives"][0].is_string());
                }
                'p' => drop(board.plan("asha", "1v1", "Shift 1", 30..90).await.unwrap()),
                _ => {
                    let file = board.cluster.file("venues.csv", VENUES);
                    assert_eq!(board.cluster.ctl(&["venue", "import", &file]).await, 0);
                }
            }
        }
        assert_eq!(
            board.accept_suggestions().await,
            if is_paper_first { 0 } else { 3 }
        );
        assert_eq!(board.chosen(), ["science", "social", "science"], "{order}");
        // The same list asks nothing, and undoes nothing.
        board.import_applicants(APPLICANTS, &[]).await;
        assert_eq!(board.chosen(), ["science", "social", "science"], "{order}");
        board
            .post("asha", "exams/tet/allotment", json!({ "seed": 1 }))
            .await
            .unwrap();
        let detail = board.tet_detail().await;
        assert_eq!(
            json!([detail["step"], detail["problems"], detail["unmatched"]]),
            json!(["cards", [], []])
        );
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_guess_at_an_elective_is_mended_by_matching_or_by_importing_again() {
    for is_matched in [true, false] {
        let board = Board::with_paper(WITH_ELECTIVES).await;
        board
            .import_applicants(APPLICANTS, &["--means=Maths & Science=sciences"])
            .await;
        board.plan("asha", "1v1", "Shift 1", 30..90).await.unwrap();
        if is_matched {
            board.accept_suggestions().await;
        } else {
            board.import_applicants(APPLICANTS, &MEANS).await;
        }
        board.import_applicants(APPLICANTS, &[]).await;
        assert_eq!(board.chosen(), ["science", "social", "science"]);
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_what_the_paper_lacks_is_replaced_and_only_by_what_it_has() {
    let board = Board::with_paper(PAPER).await;
    let rows = (1..=600).map(|number| format!("A{number},Teacher {number},pune,Urdu,Art"));
    let list = format!(
        "application,name,district,medium,subject\n{}",
        rows.collect::<Vec<_>>().join("\n")
    );
    board.import_applicants(&list, &[]).await;
    board.plan("asha", "1v1", "Shift 1", 30..90).await.unwrap();
    let medium = async |value: &str, means: &str| {
        let body = json!([{ "topic": "medium", "value": value, "means": means }]);
        board.post("asha", "exams/tet/matches", body).await
    };
    refused(medium("ur", "hi").await, "lack `hi` too");
    assert_eq!(medium("ur", "en").await.unwrap()["changed"], 600);
    refused(medium("en", "en").await, "does not wait for a match");
    assert_eq!(board.tet_detail().await["unmatched"][0]["loses_questions"], false);
    assert_eq!(board.accept_suggestions().await, 600);
    assert_eq!(board.chosen(), ["en"; 600]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn matching_spares_whoever_has_begun_and_ends_when_the_exam_begins() {
    let board = Board::with_paper(ESSAY).await;
    let list = "application,name,district,medium\nA1,Asha Patil,mumbai,Urdu\nA2,Ravi Kale,mumbai,Urdu\nA3,Sana Shaikh,mumbai,Hindi\n";
    board.import_applicants(list, &[]).await;
    board.plan("asha", "1v1", "Shift 1", -1..90).await.unwrap();
    let to_english = async |value: &str| {
        let body = json!([{ "topic": "medium", "value": value, "means": "en" }]);
        board.post("asha", "exams/tet/matches", body).await
    };
    // A node can open a sealed paper with shares.
    board.write_essay(100_001).await;
    assert_eq!(to_english("ur").await.unwrap()["changed"], 1);
    board.release("1v1").await;
    assert_eq!(board.tet_detail().await["unmatched"], json!([]));
    refused(to_english("hi").await, "the exam has begun");
    assert_eq!(board.chosen(), ["ur", "en", "hi"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_of_a_plan_refuses_a_clash_and_names_the_other_exam() {
    let board = Board::with_paper(PAPER).await;
    board.enrol(&[1]).await;
    board.plan("asha", "1v1", "Shift 1", 30..90).await.unwrap();
    board.send("setter", "papers?title=Next", ESSAY).await.unwrap();
    let exam = json!({ "name": "next", "title": "Next" });
    board.post("asha", "exams", exam).await.unwrap();
    let entries =
        json!({ "entries": [{ "number": 1, "patch": { "name": "Teacher 1", "preferences": [1] } }] });
    board
        .post("asha", "exams/next/registrations", entries)
        .await
        .unwrap();
    for path in ["sittings/preview", "sittings"] {
        let [clashing, later] = [20..80, 200..260].map(|minutes| {
            let mut plan = Board::plan_body("2v1", "Shift 1", minutes);
            plan["exam"] = "next".into();
            plan
        });
        refused(
            board.post("asha", path, clashing).await,
            "Shift 1 (exam tet) opens",
        );
        board.post("asha", path, later).await.unwrap();
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sitting_gets_new_times_from_one_officer_until_its_paper_is_released() {
    let board = Board::with_paper(PAPER).await;
    assert_eq!(board.possible("exams/tet").await, "import plan lock");
    board.enrol(&[1]).await;
    board.plan("asha", "1v1", "Shift 1", 30..90).await.unwrap();
    let replan = async || {
        board
            .post("asha", "sittings/1/replan", json!({ "title": "Morning" }))
            .await
    };
    let changes = "move start-late more-time notice paper cancel";
    assert_eq!(board.possible("sittings/1").await, format!("replan {changes}"));
    replan().await.unwrap();
    board.release("1v1").await;
    assert_eq!(board.possible("sittings/1").await, changes);
    refused(replan().await, "two officers can move");
    let cancel = json!({ "change": { "kind": "cancel" }, "reason": "Floods" });
    board.post("asha", "sittings/1/changes", cancel).await.unwrap();
    board.approve().await;
    assert_eq!(board.possible("sittings/1").await, "");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_is_possible_and_what_comes_next_follow_the_exams_life() {
    let board = Board::running(ESSAY, &[1]).await;
    let running = "import plan draw cards hall-sheets lock";
    assert_eq!(board.possible("exams/tet").await, running);
    assert_eq!(
        board.possible("sittings/1").await,
        "start-late more-time notice cancel"
    );
    let can_reopen =
        async || board.get("asha", "candidates/1").await.unwrap()["exams"][0]["can_reopen"].clone();
    board.write_essay(1).await;
    assert_eq!(board.possible("exams/tet").await, format!("{running} close"));
    assert_eq!(can_reopen().await, true);

    board.close().await;
    assert_eq!(board.possible("exams/tet").await, "results");
    assert_eq!(board.possible("sittings/1").await, "cancel");
    assert_eq!(can_reopen().await, false);
    assert_eq!(
        board.tet_detail().await["next_stages"],
        json!(["provisional", "interim", "final"])
    );
    let next = async || board.get("asha", "exams/tet/result-progress").await.unwrap()["step"].clone();
    assert_eq!(next().await, "mark");
    for marker in ["meena", "nitin"] {
        board.mark(marker, marker, 7).await.unwrap();
    }
    for (step, path, body) in [
        (
            "rules",
            "exams/tet/rules",
            json!({ "pass": "60%", "rounding": "exact" }),
        ),
        ("publish", "exams/tet/publications", json!({ "stage": "final" })),
    ] {
        assert_eq!(next().await, step);
        board.post("asha", path, body).await.unwrap();
        board.approve().await;
    }
    assert_eq!(next().await, "done");
    assert_eq!(
        board.tet_detail().await["next_stages"],
        json!(["provisional", "correction"])
    );
    board.stop().await;
}

//! A correction holds in all tests of one examiner that have the question, and in no other.

mod many;

use serde_json::{Value, json};

use super::{
    super::board::{Board, RIGHT, refused},
    ESHA, FARID, Held, QUIZ,
};

/// The answers that are right once question 1 has the key B.
const CORRECTED: [u8; 3] = [2, 1, 4];

/// The questions of `QUIZ` in reverse, with the options of its first question in reverse too.
const REORDERED: &str = "key,stem,a,b,c,d\nD,QUIZ twice three?,Three,Four,Five,Six\n\
    A,QUIZ half of two?,One,Two,Three,Four\nB,QUIZ two and two?,Five,Four,Three,Two\n";

impl Board {
    /// Holds and closes a test in which the first person gives `given`, and the second `RIGHT`.
    async fn closed_test(&self, owner: &'static str, (title, paper): (&str, &str), given: [u8; 3]) -> Held {
        let test = Box::pin(self.hold(owner, title, paper)).await;
        self.answer(&test, &[given, RIGHT]).await;
        self.close_test(&test).await;
        test
    }

    async fn rule_in(&self, who: &str, test: &Held, query: &str, rows: &str) {
        let path = format!("papers/{}/key?{query}", test.paper);
        self.send(who, &path, rows).await.unwrap();
        self.rulings_written().await;
    }

    pub(super) async fn rulings_written(&self) {
        let is_idle = |state: &state::State| {
            state.ruling_queue().next().is_none()
                && state.ruling_passes().all(|(_, pass)| pass.unsearched.is_none())
        };
        self.cluster.until(|state| is_idle(state).then_some(())).await;
    }

    /// Returns the first person's marks, such as `2 of 3`.
    async fn first_total(&self, test: &Held) -> String {
        let list = self.get(test.owner, &test.path("mark-list")).await.unwrap();
        let mut results = list["people"]
            .as_array()
            .unwrap()
            .iter()
            .map(|one| &one["result"]);
        let marks = &results.find(|one| one["candidate"] == test.people[0]).unwrap()["marks"];
        format!(
            "{} of {}",
            marks["total"].as_str().unwrap(),
            marks["max"].as_str().unwrap()
        )
    }

    async fn show_test(&self, test: &Held, marks_only: bool) -> Result<Value, String> {
        let body = json!({ "marks_only": marks_only });
        self.post(test.owner, &test.path("shown-marks"), body).await
    }

    async fn shown_state(&self, test: &Held) -> Value {
        let shown = self.get(test.owner, &test.path("shown-marks")).await.unwrap();
        json!([shown["is_current"], shown["are_answers_shown"]])
    }

    async fn doubted(&self, who: &str) -> Value {
        self.get(who, "corrections/disagreements").await.unwrap()["questions"].clone()
    }
}

fn effects(preview: &Value) -> Vec<String> {
    let all = preview["tests"].as_array().unwrap().iter();
    all.map(|one| format!("{} {} {}", one["title"], one["effect"], one["gain_and_lose"]).replace('"', ""))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_reaches_closed_planned_and_future_tests_and_the_last_one_wins() {
    let board = Board::with_examiners().await;
    board.add_uncalled_portal().await;
    let pre = board.closed_test(ESHA, ("Pre", QUIZ), CORRECTED).await;
    let other = board.closed_test(ESHA, ("Other", REORDERED), [4, 1, 3]).await;
    let kept = board.closed_test(ESHA, ("Kept", QUIZ), CORRECTED).await;
    let foreign = board.closed_test(FARID, ("Foreign", QUIZ), CORRECTED).await;
    let post = board.hold(ESHA, "Post", QUIZ).await;
    board.show_test(&pre, true).await.unwrap();
    board.show_test(&other, false).await.unwrap();

    let (query, rows) = (format!("leave_out={}", kept.name), "item,key\n1,B\n");
    let path = |query: &str| format!("papers/{}/key/preview?{query}", pre.paper);
    let preview = board.send(ESHA, &path(&query), rows).await.unwrap();
    assert_eq!(
        effects(&preview),
        ["Other changes [1,0]", "Post planned null", "Kept left_out null"]
    );
    refused(
        board
            .send(ESHA, &path(&format!("leave_out={}", foreign.name)), rows)
            .await,
        "there is no exam",
    );
    board.rule_in(ESHA, &pre, &query, rows).await;
    board.answer(&post, &[CORRECTED, RIGHT]).await;
    board.close_test(&post).await;
    let future = board.closed_test(ESHA, ("Future", QUIZ), CORRECTED).await;
    let totals = async || {
        let mut all = Vec::new();
        for test in [&pre, &other, &post, &future, &kept, &foreign] {
            all.push(board.first_total(test).await);
        }
        all.join(", ")
    };
    assert_eq!(totals().await, "3 of 3, 3 of 3, 3 of 3, 3 of 3, 2 of 3, 2 of 3");
    assert_eq!(board.shown_state(&pre).await, json!([true, false]));
    assert_eq!(board.shown_state(&other).await, json!([true, true]));
    assert_eq!(board.read(|state| state.publications(other.id()).count()), 2);
    assert_eq!(board.doubted(ESHA).await, json!([]));
    for (test, differs) in [(&other, false), (&kept, true)] {
        let path = format!("report?gain=true&exams={},{}", pre.name, test.name);
        let notes = board.get(ESHA, &path).await.unwrap()["notes"].to_string();
        assert_eq!(notes.contains("same key for 1 question"), differs, "{notes}");
    }

    // A drop leaves the keys as they are, also in the test that was left out.
    board.rule_in(ESHA, &post, "", "item,dropped\n2,yes\n").await;
    assert_eq!(totals().await, "2 of 2, 2 of 2, 2 of 2, 2 of 2, 1 of 2, 2 of 3");
    board
        .rule_in(ESHA, &future, "", "item,key,dropped\n1,C,\n2,,no\n")
        .await;
    assert_eq!(totals().await, "2 of 3, 2 of 3, 2 of 3, 2 of 3, 2 of 3, 2 of 3");
    assert_eq!(board.shown_state(&pre).await, json!([true, false]));
    assert_eq!(board.read(state::State::last_ruling), 3);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_is_told_of_a_correction_and_refused_if_it_has_a_third_key() {
    let board = Board::with_examiners().await;
    let test = board.closed_test(ESHA, ("Pre", QUIZ), CORRECTED).await;
    board.rule_in(ESHA, &test, "", "item,key\n1,B\n").await;
    let upload = async |who, key: &str| {
        let file = QUIZ.replace("\nC,", &format!("\n{key},"));
        board.send(who, "papers?title=Post", &file).await
    };
    let warnings = upload(ESHA, "C").await.unwrap()["warnings"].to_string();
    assert!(
        warnings.contains("Four (1 mark) in the file, and your correction makes it Three"),
        "{warnings}"
    );
    assert!(
        !upload(ESHA, "B")
            .await
            .unwrap()
            .to_string()
            .contains("your correction")
    );
    refused(
        upload(ESHA, "D").await,
        "first correct the key in the earlier test",
    );
    upload(FARID, "D").await.unwrap();
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_colleague_corrects_only_where_she_helps_and_a_given_test_keeps_its_corrections() {
    let board = Board::with_examiners().await;
    let helped = board.closed_test(ESHA, ("Helped", QUIZ), CORRECTED).await;
    let private = board.closed_test(ESHA, ("Private", QUIZ), CORRECTED).await;
    let colleagues = json!({ "names": [FARID] });
    board
        .post(ESHA, &helped.path("colleagues"), colleagues)
        .await
        .unwrap();
    let (path, rows) = (format!("papers/{}/key/preview", helped.paper), "item,key\n1,B\n");
    assert!(
        !board
            .send(FARID, &path, rows)
            .await
            .unwrap()
            .to_string()
            .contains("Private")
    );
    board.rule_in(FARID, &helped, "", rows).await;
    assert_eq!(board.first_total(&helped).await, "3 of 3");
    assert_eq!(board.first_total(&private).await, "2 of 3");
    assert_eq!(board.doubted(FARID).await, json!([]));
    assert_eq!(
        board.doubted(ESHA).await[0]["keys"][0]["tests"],
        json!(["Helped"])
    );

    let given = board.hold(ESHA, "Given", QUIZ).await;
    let choice = json!({ "paper": helped.paper, "item": 1 });
    board.post(ESHA, "corrections", choice).await.unwrap();
    assert_eq!(board.first_total(&private).await, "3 of 3");
    let owner = json!({ "examiner": FARID });
    board.post("asha", &given.path("owner"), owner).await.unwrap();
    board.approve().await;
    board.rule_in(ESHA, &private, "", "item,dropped\n3,yes\n").await;
    let given = Held {
        owner: FARID,
        ..given
    };
    board.answer(&given, &[CORRECTED, RIGHT]).await;
    board.close_test(&given).await;
    assert_eq!(board.first_total(&given).await, "3 of 3");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_wait_while_keys_disagree_or_a_correction_does_not_fit() {
    let board = Board::with_examiners().await;
    board.add_uncalled_portal().await;
    let first = board.closed_test(ESHA, ("First", QUIZ), CORRECTED).await;
    board.show_test(&first, true).await.unwrap();
    let mended = QUIZ.replace("C,QUIZ", "B,QUIZ");
    let mended = board.closed_test(ESHA, ("Mended", &mended), CORRECTED).await;
    for marks_only in [true, false] {
        refused(
            board.show_test(&mended, marks_only).await,
            "another key for question 1",
        );
    }
    assert_eq!(board.first_total(&first).await, "2 of 3");
    let keys = &board.doubted(ESHA).await[0]["keys"];
    assert_eq!(
        [&keys[0]["key"], &keys[1]["key"]],
        ["Four (1 mark)", "Three (1 mark)"]
    );
    let choice = json!({ "paper": keys[1]["paper"], "item": keys[1]["item"] });
    let preview = board.post(ESHA, "corrections/preview", choice.clone()).await;
    assert_eq!(effects(&preview.unwrap()), ["First changes [1,1]"]);
    board.post(ESHA, "corrections", choice).await.unwrap();
    board.rulings_written().await;
    assert_eq!(board.first_total(&first).await, "3 of 3");
    assert_eq!(board.shown_state(&first).await, json!([true, false]));
    board.show_test(&mended, true).await.unwrap();

    // Both files spell question 2 otherwise. Only the one that also has its key is surely the same question.
    let retyped = QUIZ
        .replace("C,QUIZ", "B,QUIZ")
        .replace("half of two?", "HALF of two");
    let alike = board.closed_test(ESHA, ("Alike", &retyped), [2, 2, 4]).await;
    let retyped = retyped.replace("A,QUIZ HALF of two", "D,QUIZ Half Of Two");
    let unsure = board.closed_test(ESHA, ("Unsure", &retyped), [2, 4, 4]).await;
    let (path, rows) = (format!("papers/{}/key/preview", first.paper), "item,key\n2,B\n");
    assert_eq!(
        effects(&board.send(ESHA, &path, rows).await.unwrap())[0],
        "Unsure unfit null"
    );
    board.rule_in(ESHA, &first, "", rows).await;
    assert_eq!(board.first_total(&alike).await, "3 of 3");
    assert_eq!(board.first_total(&unsure).await, "3 of 3");
    refused(board.show_test(&unsure, true).await, "another key for question 2");
    let choice = json!({ "paper": unsure.paper, "item": 2 });
    board.post(ESHA, "corrections", choice).await.unwrap();
    board.show_test(&unsure, true).await.unwrap();
    assert_eq!(board.first_total(&alike).await, "3 of 3");
    assert_eq!(board.doubted(ESHA).await, json!([]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn corrections_follow_a_question_through_the_files_of_its_bank() {
    let board = Board::with_examiners().await;
    let file = |first: &str| {
        format!(
            "kind,key,stem,a,b\nchoice,A,{first} of these two towns lies on the sea?,Pune,Mumbai\n\
             choice,A,Is this faulty?,yes,no\ntext,colour,What does red have?,,\n"
        )
    };
    let whole = async |query: &str, first: &str| {
        let path = format!("banks?confirmed=true&{query}");
        let saved = board.send(ESHA, &path, &file(first)).await.unwrap();
        let body = Board::test_body(first, saved["papers"][0].as_str().unwrap());
        Box::pin(board.hold_with(ESHA, body)).await
    };
    let sit = async |test: &Held| {
        use protocol::{ids::OptionId, response::Response};

        use super::super::hall::{answered, submitted};
        for id in &test.people {
            let events = vec![
                board.started(test.sitting),
                answered(1, 1, Response::Choice(OptionId(2)), false),
                answered(3, 2, Response::Text("color".into()), false),
                submitted(),
            ];
            board.record(0, (test.sitting, *id), events).await;
        }
        board.close_test(test).await;
        board.first_total(test).await
    };
    let first = whole("title=Towns", "Wich").await;
    let planned = whole("bank=1", "Whitch").await;
    let also_planned = whole("bank=1", "Which").await;
    assert_eq!(sit(&first).await, "0 of 3");
    board
        .rule_in(
            ESHA,
            &first,
            "",
            "item,key,also,dropped\n1,B,,\n2,,,yes\n3,,color,\n",
        )
        .await;
    assert_eq!([sit(&planned).await, sit(&also_planned).await], ["2 of 2"; 2]);

    let later = whole("bank=1&corrected_keys=1,3", "What").await;
    let numbers = board.opened(later.paper.parse().unwrap()).items.into_iter();
    assert_eq!(numbers.map(|item| item.no.0).collect::<Vec<_>>(), [1, 3]);
    assert_eq!(sit(&later).await, "2 of 2");
    let bank = board.get(ESHA, "banks/1").await.unwrap();
    assert_eq!(bank["questions"][0]["tests"], 4);
    assert_eq!(board.doubted(ESHA).await, json!([]));
    board.stop().await;
}

//! What an examiner sees of single people: who has not handed in, who was absent, and one person's essay.

use protocol::response::Response;
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, ESSAY, RIGHT, refused, tet},
        hall::{answered, submitted},
    },
    ESHA, QUIZ,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_running_test_names_who_has_not_begun_and_who_still_sits() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    let (path, gita) = (test.path("attendance"), (test.sitting, test.people[0]));
    let names = async || {
        let batches = board.get(ESHA, &path).await.unwrap();
        // No node of this board is ever connected.
        assert_eq!(batches[0]["is_stale"], true);
        json!(["not_begun", "still_sitting"].map(|list| {
            let people = batches[0][list].as_array().unwrap();
            people.iter().map(|one| one["name"].clone()).collect::<Value>()
        }))
    };
    assert_eq!(names().await, json!([["Gita Gore", "Hari Hande"], []]));
    board.record(0, gita, vec![board.started(test.sitting)]).await;
    assert_eq!(names().await, json!([["Hari Hande"], ["Gita Gore"]]));
    board.record(0, gita, vec![submitted()]).await;
    assert_eq!(names().await, json!([["Hari Hande"], []]));

    let log = board.read(|state| format!("{:?}", state.audit_from(1).collect::<Vec<_>>()));
    assert_eq!(log.matches("who has not handed in").count(), 1, "{log}");
    board.close_test(&test).await;
    assert_eq!(board.get(ESHA, &path).await.unwrap(), json!([]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_that_was_closed_early_is_over_and_not_withdrawn() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    board.answer(&test, &[RIGHT]).await;
    board.close_test(&test).await;
    assert_eq!(board.get(ESHA, "papers").await.unwrap()[0]["is_test_over"], true);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_essays_of_a_test_and_its_make_up_are_one_pile() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Essay", ESSAY).await;
    let writes = async |(sitting, id): (u32, u32), item, text: &str| {
        let essay = answered(item, 1, Response::Text(text.into()), false);
        board
            .record(0, (sitting, id), vec![board.started(sitting), essay, submitted()])
            .await;
    };
    writes((test.sitting, test.people[0]), 1, "By Gita.").await;
    board.close_test(&test).await;
    // The make-up has another essay first.
    let paper = "kind,marks,stem\nessay,10,Write about rain.\nessay,10,Write about teaching.\n";
    let paper = board.seal(ESHA, paper).await;
    let body = json!({ "candidates": [test.people[1]], "paper": paper, "opens": Board::now() });
    board.post(ESHA, &test.path("make-ups"), body).await.unwrap();
    let released = |state: &state::State| {
        let last = state.sittings_in(Some(test.id())).max_by_key(|one| one.id)?;
        (last.id.0 != test.sitting && state.is_released(last.paper)).then_some(last.id.0)
    };
    let make_up = board.cluster.until(released).await;
    writes((make_up, test.people[1]), 2, "By Hari.").await;
    let progress = async || {
        let path = format!("sittings/{}/marks?whole_test=true", test.sitting);
        let rows = board.get(ESHA, &path).await.unwrap();
        let rows = rows.as_array().unwrap().iter();
        rows.map(|row| json!([row["scripts"], row["new"]]))
            .collect::<Value>()
    };
    assert_eq!(progress().await, json!([[1, 1]]), "an open make-up stays sealed");
    board.close_test(&test).await;
    assert_eq!(progress().await, json!([[2, 2], [0, 0]]));

    let next = format!(
        "sittings/{}/scripts/1/next?marker={ESHA}&whole_test=true",
        test.sitting
    );
    for (marked, (text, sitting, item)) in [("By Gita.", test.sitting, 1), ("By Hari.", make_up, 2)]
        .into_iter()
        .enumerate()
    {
        let script = board.get(ESHA, &next).await.unwrap()[0].take();
        let found = json!([
            script["response"],
            script["sitting"],
            script["item"],
            script["marked"]
        ]);
        assert_eq!(found, json!([text, sitting, item, marked]));
        let mark = json!({ "ticket": script["ticket"], "marks": "7", "max": "10", "revision": 0 });
        let give = format!("sittings/{sitting}/scripts/{item}/mark?marker={ESHA}");
        board.post(ESHA, &give, mark).await.unwrap();
    }
    assert_eq!(board.get(ESHA, &next).await.unwrap(), json!([]));
    assert_eq!(progress().await, json!([[2, 0], [0, 0]]));
    let marked = board.get(ESHA, &format!("{next}&marked=true")).await.unwrap();
    assert_eq!(marked.as_array().unwrap().len(), 2);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_essay_is_marked_again_by_its_student_but_never_in_an_exam_of_the_board() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Essay", ESSAY).await;
    for (id, text) in test.people.iter().zip(["By Gita.", "By Hari."]) {
        let essay = answered(1, 1, Response::Text(text.into()), false);
        let events = vec![board.started(test.sitting), essay, submitted()];
        board.record(0, (test.sitting, *id), events).await;
    }
    board.close_test(&test).await;
    let scripts = format!("sittings/{}/scripts/1", test.sitting);
    let of_hari = format!("{scripts}/next?marker={ESHA}&candidate={}", test.people[1]);
    let give = format!("{scripts}/mark?marker={ESHA}");
    for (before, marks) in [(Value::Null, "3"), (json!("3"), "7")] {
        let script = board.get(ESHA, &of_hari).await.unwrap()[0].take();
        assert_eq!(script["response"], "By Hari.");
        assert_eq!(script["marks"], before);
        let mark = json!({ "ticket": script["ticket"], "marks": marks, "max": script["max"], "revision": script["revision"] });
        board.post(ESHA, &give, mark).await.unwrap();
    }
    assert_eq!(board.get(ESHA, &of_hari).await.unwrap()[0]["marks"], "7");

    board.enrol(&[1, 2]).await;
    board.plan("asha", "1v1", "real", 7_200..7_320).await.unwrap();
    let sitting = board.read(|state| state.sittings_in(Some(tet())).next().unwrap().id);
    let by_name = format!("sittings/{sitting}/scripts/1/next?marker=asha&candidate=1");
    refused(board.get("asha", &by_name).await, "anonymous");
    let whole = format!("sittings/{sitting}/marks?whole_test=true");
    refused(board.get("asha", &whole).await, "not a batch of a class test");
    board.stop().await;
}

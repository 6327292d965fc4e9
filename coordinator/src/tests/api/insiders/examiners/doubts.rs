//! A wrong key is found in a small class, across a test and its make-up.

use protocol::{ids::OptionId, response::Response};
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, refused},
        hall::{answered, submitted},
    },
    ESHA, Held,
};

const PAPER: &str =
    "kind,key,stem,a,b,c\nchoice,A,Oldest first?,Stack,Queue,Heap\ntext,colour,Red is a?,,,\n";
/// It has the same wrong key, but other orders of questions and options.
const MAKE_UP: &str =
    "kind,key,stem,a,b,c\ntext,colour,Red is a?,,,\nchoice,C,Oldest first?,Queue,Heap,Stack\n";

async fn hand_in(board: &Board, attempt: (u32, u32), [first, second]: [Response; 2]) {
    let events = vec![
        board.started(attempt.0),
        answered(1, 1, first, false),
        answered(2, 2, second, false),
        submitted(),
    ];
    board.record(0, attempt, events).await;
}

async fn doubtful_keys(board: &Board, test: &Held) -> Vec<Value> {
    let shown = board.get(ESHA, &test.path("shown-marks")).await.unwrap();
    shown["doubtful_keys"].as_array().unwrap().clone()
}

async fn the_whole_test_has_each_question_once(board: &Board, [first, make_up]: [u32; 2], why: &str) {
    let path = format!("sittings/{make_up}/analysis?whole_test=true");
    let whole = board.get(ESHA, &path).await.unwrap();
    assert_eq!(whole["totals"], json!({ "0": 4, "1": 2 }));
    let copies = |[one, other]: [u16; 2]| json!([{ "sitting": first, "item": one }, { "sitting": make_up, "item": other }]);
    assert_eq!(
        whole["copies"],
        json!({ "1": copies([1, 2]), "2": copies([2, 1]) })
    );
    let (choice, typed) = (&whole["items"][0], &whole["items"][1]);
    let given = &choice["given"][0];
    assert_eq!(
        json!([
            given["words"],
            given["candidates"],
            typed["candidates"],
            typed["facility"]
        ]),
        json!(["Queue", 6, 6, "0.3333"])
    );
    assert_eq!(whole["doubts"]["1"]["why"], why);
    refused(board.get(ESHA, &format!("{path}&item=1")).await, "one paper");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_and_its_make_up_doubt_a_key_together_and_a_typed_spelling_is_accepted() {
    let board = Board::with_examiners().await;
    let mut body = Board::test_body("Quiz", &board.seal(ESHA, PAPER).await);
    let people =
        ["Asha", "Bina", "Chitra", "Dev", "Ela", "Firoz"].map(|name| json!({ "person": { "name": name } }));
    body["people"] = json!({ "list": people });
    let test = board.hold_with(ESHA, body).await;
    let (present, absent) = test.people.split_at(3);
    for (id, typed) in present.iter().zip(["Color", "color", "colour"]) {
        let answers = [Response::Choice(OptionId(2)), Response::Text(typed.into())];
        hand_in(&board, (test.sitting, *id), answers).await;
    }
    board.close_test(&test).await;
    assert!(doubtful_keys(&board, &test).await.is_empty());

    let paper = board.seal(ESHA, MAKE_UP).await;
    let body = json!({ "candidates": absent, "paper": paper, "opens": Board::now() });
    board.post(ESHA, &test.path("make-ups"), body).await.unwrap();
    let released = |state: &state::State| {
        let last = state.sittings_in(Some(test.id())).max_by_key(|one| one.id)?;
        (last.id.0 != test.sitting && state.is_released(last.paper)).then_some(last.id.0)
    };
    let make_up = board.cluster.until(released).await;
    for (id, typed) in absent.iter().zip(["COLOR", "*", "colour"]) {
        let answers = [Response::Text(typed.into()), Response::Choice(OptionId(1))];
        hand_in(&board, (make_up, *id), answers).await;
    }
    board.close_test(&test).await;
    let doubtful = doubtful_keys(&board, &test).await;
    let why = "6 of the 6 who answered gave “Queue”, against the key. This counts 2 batches together.";
    assert_eq!(doubtful.len(), 1);
    assert_eq!(doubtful[0]["doubt"]["why"], why);

    let path = format!("sittings/{make_up}/analysis?item=2");
    let report = board.get(ESHA, &path).await.unwrap();
    assert_eq!(report["doubts"]["2"]["why"], why);
    assert_eq!(
        report["question"]["options"][0],
        json!({ "name": "A", "text": "Queue" })
    );
    let typed = &report["typed_answers"]["1"];
    assert_eq!(
        typed[0],
        json!({ "answer": "color", "candidates": 3, "also": "color" })
    );

    the_whole_test_has_each_question_once(&board, [test.sitting, make_up], why).await;

    // Accepting the asterisk accepts nothing else, and both papers get the correction.
    let file = format!("item,key,also\n1,,{}\n2,A,\n", typed[1]["also"].as_str().unwrap());
    board
        .send(ESHA, &format!("papers/{paper}/key"), &file)
        .await
        .unwrap();
    board.rulings_written().await;
    let report = board.get(ESHA, &path).await.unwrap();
    assert_eq!(
        report["typed_answers"]["1"],
        json!([{ "answer": "color", "candidates": 3, "also": "color" }])
    );
    assert!(doubtful_keys(&board, &test).await.is_empty());
    board.stop().await;
}

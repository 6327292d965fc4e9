//! One request creates a test. The same ID is the same person within one examiner's tests, and nowhere else.

use serde_json::{Value, json};

use super::{
    super::board::{Board, refused},
    ESHA, FARID, Held, QUIZ,
};

const HOUR_MS: i64 = 3_600_000;

fn line(id: &str, name: &str, batch: &str) -> Value {
    json!({ "id": id, "person": { "name": name }, "batch": batch, "columns": [["School", "ZP Wagholi"]] })
}

/// Returns a request for a test with a paper of its own, which opens after `hours`.
async fn request(board: &Board, who: &str, title: &str, hours: i64, list: &[Value]) -> Value {
    let mut body = Board::test_body(title, &board.seal(who, QUIZ).await);
    body["people"] = json!({ "list": list });
    body["opens"] = json!(Board::now() + hours * HOUR_MS);
    body
}

async fn slips(board: &Board, test: &Held) -> Value {
    board.get(test.owner, &test.path("slips")).await.unwrap()
}

fn counts(board: &Board) -> [usize; 3] {
    board.read(|state| {
        [
            state.tests().count(),
            state.papers().count(),
            state.sittings().count(),
        ]
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repeated_request_makes_one_test_and_a_post_test_copies_it() {
    let board = Board::with_examiners().await;
    let mut list = [
        line("T1", "Gita Gore", "Evening"),
        line("T2", "Hari Hande", "Morning"),
    ];
    list[0]["extra_minutes"] = json!(15);
    let mut body = request(&board, ESHA, "Reading", 1, &list).await;
    let before = counts(&board);
    let plan = board.post(ESHA, "class-tests/check", body.clone()).await.unwrap();
    assert_eq!(counts(&board), before);
    assert_eq!(plan["name"], "test-reading");
    assert_eq!(plan["batches"][0]["title"], "Morning");
    assert_eq!(plan["batches"][1]["opens"], plan["batches"][0]["closes"]);

    let first = board.hold_with(ESHA, body.clone()).await;
    let made = counts(&board);
    refused(board.post(ESHA, "class-tests", body.clone()).await, "already");
    body["name"] = plan["name"].clone();
    assert_eq!(board.hold_with(ESHA, body).await.people, first.people);
    assert_eq!(counts(&board), made);

    let again = |hours: i64| {
        json!({
            "people": { "earlier": first.name },
            "questions": { "same_as": first.name },
            "opens": Board::now() + hours * HOUR_MS,
        })
    };
    refused(
        board.post(FARID, "class-tests", again(9)).await,
        "there is no exam",
    );
    refused(
        board.post(ESHA, "class-tests", again(1)).await,
        "give another start",
    );
    assert_eq!(counts(&board), made);
    let second = board.hold_with(ESHA, again(9)).await;
    assert_eq!(second.name, "test-reading-post-test");
    assert_ne!(second.paper, first.paper);
    let (old, new) = (slips(&board, &first).await, slips(&board, &second).await);
    assert_eq!(old[0]["extra_permille"], 250);
    for field in ["number", "access_code", "id", "columns", "extra_permille"] {
        assert!(!old[0][field].is_null(), "{field}");
        assert_eq!(old[0][field], new[0][field], "{field}");
    }
    assert!(!board.audit().contains("Wagholi"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_id_is_one_person_for_one_examiner() {
    let board = Board::with_examiners().await;
    let list = [line("T1", "Gita Gore", ""), line("T2", "Hari Hande", "")];
    let first = board
        .hold_with(ESHA, request(&board, ESHA, "First", 1, &list).await)
        .await;
    let others = board
        .hold_with(FARID, request(&board, FARID, "First", 1, &list).await)
        .await;
    assert_eq!(others.name, "test-first-2");
    assert!(others.people.iter().all(|id| !first.people.contains(id)));

    let list = [line("t1", "Sita Kale", ""), line("T1", "Uma Rao", "")];
    let mut body = request(&board, ESHA, "Second", 5, &list).await;
    refused(
        board.post(ESHA, "class-tests", body.clone()).await,
        "both have the ID",
    );
    body["people"]["list"][1]["id"] = json!("T3");
    let plan = board.post(ESHA, "class-tests/check", body.clone()).await.unwrap();
    assert_eq!(plan["doubts"][0]["known"], "Gita Gore");
    refused(
        board.post(ESHA, "class-tests", body.clone()).await,
        "which name is right",
    );
    body["people"]["list"][0]["keeps"] = json!("listed");
    let second = board.hold_with(ESHA, body).await;
    let (old, new) = (slips(&board, &first).await, slips(&board, &second).await);
    assert_eq!(old[0]["access_code"], new[0]["access_code"]);
    assert_eq!([&old[0]["name"], &new[0]["name"]], ["Gita Gore", "Sita Kale"]);

    let path = second.path("latecomers");
    let late = |name: &str| json!([line("T2", name, "")]);
    refused(
        board.post(ESHA, &path, late("Om Patil")).await,
        "is that of Hari Hande",
    );
    let added = board.post(ESHA, &path, late("Hari Hande")).await.unwrap();
    assert_eq!(added, json!([first.people[1]]));
    refused(
        board.post(ESHA, &path, late("Hari Hande")).await,
        "in this test already",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refused_request_leaves_nothing_behind() {
    let board = Board::with_examiners().await;
    let body = request(&board, ESHA, "Reading", 1, &[line("", "Gita Gore", "")]).await;
    let before = counts(&board);
    let seated = json!({ "list": [{ "person": { "name": "Gita", "venue": "School 1" } }] });
    for (field, value, words) in [
        ("questions", json!({ "papers": ["1v1"] }), "there is no paper 1v1"),
        ("people", json!({ "earlier": "tet" }), "there is no exam tet"),
        ("people", json!({ "list": [] }), "no name"),
        ("people", seated, "leave these out"),
        ("minutes", json!(400), "12 hours"),
        ("opens", json!(Board::now() - HOUR_MS), "has passed"),
    ] {
        let mut wrong = body.clone();
        wrong[field] = value;
        refused(board.post(ESHA, "class-tests", wrong).await, words);
    }
    assert_eq!(counts(&board), before);
    board.stop().await;
}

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
        ("people", json!({ "list": [line("", "=Gita", "")] }), "formula"),
        (
            "people",
            json!({ "list": [line("", &"G".repeat(900), "")] }),
            "mend",
        ),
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

/// Returns a request for `test-pre` whose start is relative.
fn named_request() -> Value {
    json!({
        "name": "test-pre",
        "title": "Pre",
        "people": { "list": [line("T1", "Gita Gore", "A"), line("", "Hari Hande", "B")] },
        "opens": 0,
        "starts": [{ "opens": 0, "after_seconds": 7200 }],
    })
}

async fn from_file(board: &Board, query: &str, test: &Value, file: &str) -> Result<Value, String> {
    let path = format!("class-tests/from-file?confirmed=true&recognise=true{query}");
    board.send(ESHA, &path, &format!("{test}\n{file}")).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_exact_repeat_succeeds_and_any_other_says_what_differs() {
    let (board, test) = (Board::with_examiners().await, named_request());
    let first = from_file(&board, "", &test, QUIZ).await.unwrap()["plan"].take();
    let made = counts(&board);
    let again = from_file(&board, "", &test, QUIZ).await.unwrap()["plan"].take();
    assert_eq!([&first["exists"], &again["exists"]], [false, true]);
    assert_eq!(again["batches"], first["batches"]);
    for (pointer, value, words) in [
        ("/title", json!("Other"), "its title is “Pre”"),
        ("/starts/0/after_seconds", json!(7260), "Batch A opens on"),
        (
            "/people/list/1/person/name",
            json!("Om"),
            "it lacks Om; it also has Hari Hande",
        ),
        (
            "/people/list/0/columns/0/1",
            json!("ZP Wai"),
            "other details for Gita Gore",
        ),
        ("/people/list/1/batch", json!("A"), "it has 2 batches"),
        ("", json!({ "minutes": 30 }), "60 minutes to answer"),
        ("", json!({ "shows_rank": true }), "shows no ranks"),
        (
            "",
            json!({ "draw": { "rows": [{ "questions": 1 }] } }),
            "other questions or keys",
        ),
    ] {
        let mut other = test.clone();
        match value {
            Value::Object(more) => other.as_object_mut().unwrap().extend(more),
            value => *other.pointer_mut(pointer).unwrap() = value,
        }
        refused(from_file(&board, "", &other, QUIZ).await, words);
    }
    for file in [QUIZ.replace("C,QUIZ", "B,QUIZ"), QUIZ.replace("half", "third")] {
        refused(from_file(&board, "", &test, &file).await, "replace its paper");
    }
    let mut others = test.clone();
    others["district"] = json!("mumbai");
    refused(
        board.post(FARID, "class-tests", others.clone()).await,
        "another short name",
    );
    others["may_rename"] = json!(true);
    assert_eq!(
        board.post(FARID, "class-tests/check", others).await.unwrap()["name"],
        "test-pre-2"
    );
    assert_eq!(counts(&board), made);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_was_cut_off_after_its_draw_is_completed_with_that_draw() {
    let (board, mut test) = (Board::with_examiners().await, named_request());
    let bank = board
        .send(ESHA, "banks?confirmed=true&title=Pre", QUIZ)
        .await
        .unwrap();
    let rows = json!([{ "questions": 1 }]);
    let blueprint = json!({ "title": "Pre", "papers": 2, "rows": rows });
    let draw = json!({ "sources": bank["papers"], "blueprint": blueprint });
    board.post(ESHA, "draws", draw).await.unwrap();
    let is_sealed = |state: &state::State| (state.paper_draw(1)?.papers.len() == 2).then_some(());
    board.cluster.until(is_sealed).await;
    let papers = counts(&board)[1];
    // The bank has one unused question left, which would be too few.
    test["draw"] = json!({ "rows": rows });
    for _ in 0..2 {
        from_file(&board, "", &test, QUIZ).await.unwrap();
        assert_eq!(counts(&board), [1, papers, 2]);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_replaces_its_bank_only_with_its_test_and_if_the_loss_is_agreed() {
    let (board, mut test) = (Board::with_examiners().await, named_request());
    board
        .send(ESHA, "banks?confirmed=true&title=Sums", QUIZ)
        .await
        .unwrap();
    let (part, before) = (
        QUIZ.lines().take(3).collect::<Vec<_>>().join("\n"),
        counts(&board),
    );
    test["draw"] = json!({ "rows": [{ "questions": 1 }] });
    for query in ["", "&gone=2"] {
        refused(
            from_file(&board, query, &test, &part).await,
            "would lose 1 question",
        );
    }
    refused(
        board.send(ESHA, "banks?confirmed=true&bank=1", &part).await,
        "would lose 1 question",
    );
    for (pointer, value, words) in [
        ("/people/list/0/person/name", json!("=Gita"), "formula"),
        ("/draw/rows/0/questions", json!(2), "lacks"),
    ] {
        let mut wrong = test.clone();
        *wrong.pointer_mut(pointer).unwrap() = value;
        refused(from_file(&board, "&gone=1", &wrong, &part).await, words);
    }
    assert_eq!(counts(&board), before);
    from_file(&board, "&gone=1", &test, &part).await.unwrap();
    assert_eq!(board.get(ESHA, "banks").await.unwrap()[0]["questions"], 2);
    board.stop().await;
}

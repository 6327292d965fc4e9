//! An examiner reads her own bank and replaces its file. Neither tells anybody of the board's papers or of another's.

use serde_json::{Value, json};

use super::{
    super::{
        banks::{numbers, request},
        board::{Board, RIGHT, WRONG, refused},
    },
    ESHA, FARID, Held, QUIZ,
    banks::{bank, draw, share},
};

async fn keep(board: &Board, who: &str, query: &str, file: &str) -> Value {
    let path = format!("banks?confirmed=true&{query}");
    board.send(who, &path, file).await.unwrap()
}

async fn hold(board: &Board, title: &str, saved: &Value, drawn: Option<u16>) -> Held {
    let mut body = Board::test_body(title, saved["papers"][0].as_str().unwrap());
    body["draw"] = json!(drawn.map(|count| json!({ "rows": [{ "questions": count }], "reuse": true })));
    Box::pin(board.hold_with(ESHA, body)).await
}

async fn column(board: &Board, who: &str, field: &str) -> Vec<Value> {
    let bank = board.get(who, "banks/1").await.unwrap();
    let questions = bank["questions"].as_array().unwrap().iter();
    questions.map(|one| one[field].clone()).collect()
}

/// Rewords a used question, changes the key of an unused one, and replaces another.
fn mended(used: &[usize], unused: &[usize]) -> String {
    bank(6)
        .replace(
            &format!("Question #{}#", used[0]),
            &format!("Query #{}#", used[0]),
        )
        .replace(
            &format!("B,Question #{}#", unused[0]),
            &format!("C,Question #{}#", unused[0]),
        )
        .replace(
            &format!("Question #{}#?,one,two,three", unused[1]),
            "Which is new?,this,that,none",
        )
}

fn papers(board: &Board) -> usize {
    board.read(|state| state.papers().count())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mended_file_replaces_its_bank_and_what_was_used_stays_used() {
    let board = Board::with_examiners().await;
    let first = keep(&board, ESHA, "title=Sums", &bank(6)).await;
    let test = hold(&board, "First", &first, Some(3)).await;
    let used = numbers(&board.opened(test.paper.parse().unwrap()));
    let unused: Vec<_> = (0..6).filter(|n| !used.contains(n)).collect();
    let mended = mended(&used, &unused);

    let (before, query) = (papers(&board), "title=Other&recognise=true&gone=1");
    let found = board
        .send(ESHA, &format!("banks?{query}"), &mended)
        .await
        .unwrap();
    assert_eq!(
        [&found["bank"], &found["title"], &found["used"]],
        [&json!(1), &json!("Sums"), &json!(3)]
    );
    assert_eq!(found["available"]["units"][0]["questions"], 3);
    let changes = &found["changes"];
    let changed = changes["changed"].as_array().unwrap().iter();
    let mut what: Vec<_> = changed
        .map(|one| one["mended"][0]["what"].as_str().unwrap())
        .collect();
    what.sort_unstable();
    assert_eq!(what, ["key", "words"]);
    assert_eq!(
        [&changes["new"][0]["number"], &changes["gone"][0]["number"]],
        [unused[1] + 1; 2]
    );
    let four = json!({ "title": "T", "papers": 1, "rows": [{ "questions": 4 }] });
    let path = format!("banks?{query}&confirmed=true&blueprint={four}");
    refused(board.send(ESHA, &path, &mended).await, "lacks 1 of 4");
    assert_eq!(
        papers(&board),
        before,
        "neither a preview nor a refusal seals anything"
    );

    let second = keep(&board, ESHA, query, &mended).await;
    assert_eq!(
        keep(&board, ESHA, query, &mended).await["papers"],
        second["papers"]
    );
    assert_eq!(papers(&board), before + 1, "the same file is sealed once");
    assert_eq!(
        board.get(ESHA, "banks").await.unwrap().as_array().unwrap().len(),
        1
    );
    let counted = format!("bank?sources={}", second["papers"][0].as_str().unwrap());
    let counted = board.get(ESHA, &counted).await.unwrap();
    assert_eq!(counted["units"], found["available"]["units"]);
    assert_eq!(column(&board, ESHA, "letters").await[unused[0]], "C");
    let old = request(
        &[first["papers"][0].as_str().unwrap()],
        1,
        &json!([{ "questions": 1 }]),
    );
    refused(board.post(ESHA, "draws", old).await, "mended file");

    // The former wording still counts after a further replacement.
    keep(
        &board,
        ESHA,
        "bank=1",
        &format!("{mended}\nA,And another?,yes,no,maybe"),
    )
    .await;
    let uses: Vec<_> = (0..7).map(|n| json!(usize::from(used.contains(&n)))).collect();
    assert_eq!(column(&board, ESHA, "tests").await, uses);
    assert_eq!(
        keep(&board, ESHA, "title=Sums&recognise=true", QUIZ).await["title"],
        "Sums (2)"
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_owner_says_whether_the_file_or_a_correction_is_right_and_later_tests_follow() {
    let board = Board::with_examiners().await;
    let saved = keep(&board, ESHA, "title=Quiz", QUIZ).await;
    let test = hold(&board, "First", &saved, None).await;
    board.answer(&test, &[RIGHT, WRONG]).await;
    board.close_test(&test).await;
    let correct = async |rows: &str| {
        let path = format!("papers/{}/key", test.paper);
        board
            .send(ESHA, &path, &format!("item,key\n{rows}\n"))
            .await
            .unwrap();
    };
    correct("1,B\n2,B").await;
    assert_eq!(column(&board, ESHA, "letters").await, ["B", "B", "D"]);
    let found = board.send(ESHA, "banks?bank=1", QUIZ).await.unwrap();
    let doubt = &found["doubts"][0];
    assert_eq!(
        [&doubt["file_key"], &doubt["corrected_key"]],
        ["Four (1 mark)", "Three (1 mark)"]
    );
    let half_settled = board
        .send(ESHA, "banks?bank=1&confirmed=true&file_keys=1", QUIZ)
        .await;
    refused(half_settled, "question 2 was corrected");

    keep(&board, ESHA, "bank=1&file_keys=1&corrected_keys=2", QUIZ).await;
    // A correction of another question in the same paper does not bring the overruled one back.
    correct("3,A").await;
    assert_eq!(column(&board, ESHA, "letters").await, ["C", "B", "A"]);
    for (title, drawn) in [("Whole", None), ("Drawn", Some(3))] {
        let later = hold(&board, title, &saved, drawn).await;
        let paper = board.opened(later.paper.parse().unwrap());
        let content = board
            .get(ESHA, &format!("papers/{}/content", later.paper))
            .await
            .unwrap();
        let key: papers::AnswerKey = serde_json::from_value(content["key"].clone()).unwrap();
        let each = paper.items.iter();
        let mut right: Vec<_> = each
            .map(|item| papers::answer_key::words(item, &key.items[&item.no], &paper.languages))
            .collect();
        right.sort_unstable();
        assert_eq!(
            right,
            ["Four (1 mark)", "Three (1 mark)", "Two (1 mark)"],
            "{title}"
        );
    }
    correct("1,D").await;
    assert_eq!(column(&board, ESHA, "letters").await[0], "D");
    assert_eq!(column(&board, ESHA, "tests").await, [3; 3]);
    let reworded = QUIZ.replace("two and two", "two plus two");
    let found = board.send(ESHA, "banks?bank=1", &reworded).await.unwrap();
    assert_eq!(
        found["doubts"][0]["number"], 1,
        "a correction follows a rewording"
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tests_draw_puts_essays_last_and_the_boards_does_not() {
    let file = "unit,kind,key,stem,a,b\nP,essay,,Discuss #0#,,\nQ,choice,A,Which #1#?,x,y\n\
        Q,essay,,Discuss #2#,,\nR,choice,A,Which #3#?,x,y\n";
    let board = Board::with_examiners_and(file).await;
    let rows = json!([{ "tags": ["P"], "questions": 1 }, { "tags": ["Q"], "questions": 2 }, { "tags": ["R"], "questions": 1 }]);
    let saved = keep(&board, ESHA, "title=Mixed", file).await;
    let mut body = Board::test_body("Mixed", saved["papers"][0].as_str().unwrap());
    body["draw"] = json!({ "rows": rows });
    let test = Box::pin(board.hold_with(ESHA, body)).await;
    let paper = board.opened(test.paper.parse().unwrap());
    assert_eq!(numbers(&paper), [1, 3, 0, 2]);
    let sections: Vec<_> = paper.items.iter().map(|item| item.section.as_str()).collect();
    assert_eq!(sections, ["", "", "Essays", "Essays"]);
    let traced = board
        .get(ESHA, &format!("papers/{}/sources", test.paper))
        .await
        .unwrap();
    let traced: Vec<_> = traced
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["source_item"].clone())
        .collect();
    assert_eq!(traced, [2, 4, 1, 3]);

    let boards = board.opened(board.draw(request(&["1v1"], 1, &rows)).await[0]);
    assert_eq!(numbers(&boards)[0], 0);
    assert!(boards.items.iter().all(|item| item.section.is_empty()));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_page_or_preview_tells_of_the_boards_papers_or_of_another_examiners() {
    let board = Board::with_examiners_and(&bank(8)).await;
    let shared = share(&board, &bank(8), None).await;
    keep(&board, FARID, "title=Guesses", &bank(4)).await;
    let all_seen = async || {
        let mut seen = Vec::new();
        for (who, path) in [
            (FARID, "banks"),
            (FARID, "banks/1"),
            (FARID, "banks/2"),
            ("asha", "banks"),
            ("asha", "banks/1"),
        ] {
            seen.push(board.get(who, path).await.unwrap());
        }
        for (who, query) in [
            (FARID, "bank=2"),
            (FARID, "recognise=true"),
            ("asha", "bank=1"),
            ("asha", "share=true&recognise=true"),
        ] {
            let path = format!("banks?title=Hers&{query}");
            seen.push(board.send(who, &path, &bank(8)).await.unwrap());
        }
        seen
    };
    let before = all_seen().await;

    // The board and Esha now draw, plan and correct the same questions.
    board.enrol(&[1, 2]).await;
    board
        .send("asha", "papers/1v1/key", "item,dropped\n1,yes\n")
        .await
        .unwrap();
    board.approve().await;
    let drawn = board
        .draw(request(&["1v1"], 1, &json!([{ "questions": 4 }])))
        .await;
    board
        .plan("asha", &drawn[0].to_string(), "real", 7_200..7_320)
        .await
        .unwrap();
    let hers = keep(&board, ESHA, "title=Hers", &bank(8)).await;
    let test = hold(&board, "Hers", &hers, None).await;
    board.answer(&test, &[WRONG, WRONG]).await;
    board.close_test(&test).await;
    board
        .send(ESHA, &format!("papers/{}/key", test.paper), "item,key\n2,A\n")
        .await
        .unwrap();
    draw(&board, ESHA, &shared).await;
    assert_eq!(column(&board, ESHA, "letters").await[..2], ["B", "A"]);
    assert_eq!(all_seen().await, before);

    let part = format!("banks/parts/{}", hers["papers"][0].as_str().unwrap());
    for who in [FARID, "asha"] {
        refused(board.get(who, "banks/3").await, "there is no bank 3");
        refused(board.send(who, "banks?bank=3", QUIZ).await, "there is no bank 3");
        for path in [part.as_str(), "banks/parts/1v1"] {
            refused(board.get(who, path).await, "there is no paper");
        }
    }
    for query in ["bank=1", "share=true&title=Mine"] {
        let path = format!("banks?confirmed=true&{query}");
        refused(board.send(FARID, &path, QUIZ).await, "only officers");
    }
    refused(
        board.send("asha", "banks?title=Mine", QUIZ).await,
        "only an examiner",
    );
    board.stop().await;
}

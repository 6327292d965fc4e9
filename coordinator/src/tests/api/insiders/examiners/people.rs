//! An examiner finds, opens and corrects her own people, and a post-test keeps their times.

use serde_json::{Value, json};

use super::{
    super::board::{Board, RIGHT, WRONG, refused},
    ESHA, FARID, QUIZ,
};

const HOUR_MS: i64 = 3_600_000;

fn again(name: &str, hours: i64) -> Value {
    let opens = Board::now() + hours * HOUR_MS;
    json!({ "people": { "earlier": name }, "questions": { "same_as": name }, "opens": opens })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn her_people_are_found_with_their_marks_and_a_name_reaches_all_their_tests() {
    let board = Board::with_examiners().await;
    let mut body = Board::test_body("Reading", &board.seal(ESHA, QUIZ).await);
    body["people"]["list"][0] = json!({ "id": "MH-01", "person": { "name": "Asha Ptil", "roll": "7" }, "columns": [["School", "Wagholi"]] });
    let pre = board.hold_with(ESHA, body).await;
    board.answer(&pre, &[RIGHT, WRONG]).await;
    board.close_test(&pre).await;
    let post = board.hold_with(ESHA, again(&pre.name, 24)).await;
    let asha = format!("candidates/{}", pre.people[0]);

    for text in ["mh01", "PTIL", "आशा", &pre.people[0].to_string()] {
        for (who, total) in [(ESHA, 1), ("asha", 1), ("auditor", 1), (FARID, 0), ("clerk", 0)] {
            let found = board.get(who, &format!("candidates/search?text={text}")).await;
            assert_eq!(found.unwrap()["total"], total, "{who} looks for {text}");
        }
    }
    for who in [FARID, "clerk"] {
        refused(board.get(who, &asha).await, "404");
    }
    let record = board.get(ESHA, &asha).await.unwrap();
    let person = &record["person"];
    assert_eq!([&record["id"], &person["columns"][0][1]], ["MH-01", "Wagholi"]);
    assert_eq!(person["tests"][0]["status"], "not-begun");
    assert_eq!(person["tests"][1]["marks"], json!({ "total": "3", "max": "3" }));
    let read = board.get("auditor", &asha).await.unwrap();
    assert_eq!(read["person"]["changeable"], json!([]));
    assert!(board.audit().contains("search for candidates"));

    let correct = async |who: &str, body| board.post(who, &format!("{asha}/registrations"), body).await;
    let mut change =
        json!({ "patch": { "name": "Asha Patil" }, "listed": { "extra_time": "15" }, "dry_run": true });
    refused(correct(FARID, change.clone()).await, "404");
    assert_eq!(
        correct(ESHA, change.clone()).await.unwrap()["changes"][1][0],
        pre.name
    );
    assert_eq!(board.get(ESHA, &asha).await.unwrap()["name"], "Asha Ptil");
    change["dry_run"] = json!(false);
    correct(ESHA, change).await.unwrap();
    let record = board.get(ESHA, &asha).await.unwrap();
    let fields =
        |place: usize| ["name", "extra_permille"].map(|name| record["registrations"][place][name].clone());
    assert_eq!(fields(0), [json!("Asha Patil"), json!(0)]);
    assert_eq!(fields(1), [json!("Asha Patil"), json!(250)]);
    assert_eq!(record["person"]["extra_time"], "15 min");
    assert_eq!(record["person"]["tests"][1]["marks"]["total"], "3");

    let code = board
        .post(ESHA, &format!("{asha}/slip"), json!({}))
        .await
        .unwrap();
    for test in [&pre, &post] {
        assert_eq!(
            board.get(ESHA, &test.path("slips")).await.unwrap()[0]["access_code"],
            code
        );
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_post_test_keeps_the_distances_of_its_batches_unless_they_would_overlap() {
    let board = Board::with_examiners().await;
    let mut body = Board::test_body("Reading", &board.seal(ESHA, QUIZ).await);
    let line = |batch| json!({ "person": { "name": format!("Teacher {batch}") }, "batch": batch });
    body["people"]["list"] = ["Morning", "Afternoon", "Evening"].map(line).into();
    let first = Board::now() + HOUR_MS;
    body["starts"] = [0, 5, 7]
        .map(|hours| json!({ "opens": first + hours * HOUR_MS }))
        .into();
    body["opens"] = json!(first);
    let pre = board.hold_with(ESHA, body).await;
    for (minutes, hours) in [(60, [0, 5, 7]), (165, [0, 5, 8])] {
        let mut body = again(&pre.name, 72);
        body["minutes"] = json!(minutes);
        let plan = board.post(ESHA, "class-tests/check", body).await.unwrap();
        let opens = [0, 1, 2].map(|place| plan["batches"][place]["opens"].as_i64().unwrap());
        assert_eq!(opens, hours.map(|hours| opens[0] + hours * HOUR_MS));
    }
    board.stop().await;
}

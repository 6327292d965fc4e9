//! What somebody keeps of a class after they have ceased to run its test.

use serde_json::{Value, json};

use super::{
    super::board::{Board, RIGHT, refused},
    ESHA, FARID, Held, QUIZ,
};

const DAY_MS: i64 = 86_400_000;

/// Esha's test of two people. Only the first has an ID.
async fn class(board: &Board) -> Held {
    let mut body = Board::test_body("First", &board.seal(ESHA, QUIZ).await);
    body["people"]["list"][0]["id"] = json!("S1");
    board.hold_with(ESHA, body).await
}

/// Creates a test with the people and questions of `earlier`, which opens after `days`.
async fn again(board: &Board, who: &'static str, earlier: &Held, days: i64) -> Held {
    let body = json!({
        "title": format!("Day {days}"),
        "people": { "earlier": earlier.name },
        "questions": { "same_as": earlier.name },
        "opens": Board::now() + days * DAY_MS,
    });
    board.hold_with(who, body).await
}

async fn codes(board: &Board, who: &str, test: &Held) -> Vec<Value> {
    let slips = board.get(who, &test.path("slips")).await.unwrap();
    let all = slips.as_array().unwrap().iter();
    // Either kind of link signs somebody in, so only those who read the code get one.
    for slip in all.clone().filter(|slip| slip["access_code"].is_null()) {
        assert!(slip["link"].is_null() && slip["server_link"].is_null(), "{slip}");
        let link = format!("sign-in-link?exam={}&person_number={}", test.name, slip["number"]);
        assert!(board.get(who, &link).await.is_err(), "{link}");
    }
    all.map(|slip| slip["access_code"].clone()).collect()
}

async fn offers_new_codes(board: &Board, who: &str, test: &Held) -> bool {
    let found = board.get(who, &format!("tests?exam={}", test.name)).await;
    found.unwrap()["tests"][0]["has_exposed_slips"] == true
}

async fn set_colleagues(board: &Board, test: &Held, names: &[&str]) {
    let names = json!({ "names": names });
    board.post(ESHA, &test.path("colleagues"), names).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_colleagues_copy_has_other_numbers_and_her_removal_offers_new_codes() {
    let board = Board::with_examiners().await;
    let first = class(&board).await;
    let later = again(&board, ESHA, &first, 1).await;
    for test in [&first, &later] {
        set_colleagues(&board, test, &[FARID]).await;
    }
    let renew = format!("candidates/{}/slip", first.people[0]);
    refused(
        board.post(FARID, &renew, json!({})).await,
        "from another examiner",
    );
    let renewed = board.post(FARID, &first.path("new-codes"), json!({})).await;
    refused(renewed, "only the test's owner");
    assert_eq!(codes(&board, FARID, &first).await, [Value::Null, Value::Null]);
    let (copy, second) = (
        again(&board, FARID, &first, 2).await,
        again(&board, FARID, &first, 3).await,
    );
    assert!(copy.people.iter().all(|id| !first.people.contains(id)));
    assert_eq!(
        second.people[0], copy.people[0],
        "the ID is one person in his tests"
    );
    let people = json!({ "from": first.name, "people": first.people.iter().map(|id| json!([id, null])).collect::<Value>() });
    board.post(FARID, &copy.path("people"), people).await.unwrap();
    assert_eq!(codes(&board, FARID, &copy).await.len(), 2);

    let known = codes(&board, ESHA, &first).await;
    assert!(!offers_new_codes(&board, ESHA, &first).await);
    set_colleagues(&board, &first, &[]).await;
    assert!(offers_new_codes(&board, ESHA, &first).await);
    assert!(!offers_new_codes(&board, ESHA, &later).await);
    set_colleagues(&board, &later, &[]).await;
    refused(board.post(FARID, &renew, json!({})).await, "candidate");

    board.answer(&first, &[RIGHT, RIGHT]).await;
    board.close_test(&first).await;
    for id in &first.people {
        let renew = format!("candidates/{id}/slip");
        board.post(ESHA, &renew, json!({})).await.unwrap();
    }
    assert!(
        offers_new_codes(&board, ESHA, &later).await,
        "he has its hall code"
    );
    let hall_code = async || {
        let mut made = board.send(ESHA, &later.path("hall-sheets"), "").await.unwrap();
        made["sheets"][0]["code"].take()
    };
    let printed = hall_code().await;
    let renewed = board.post(ESHA, &first.path("new-codes"), json!({})).await;
    assert_eq!(renewed.unwrap(), json!(first.people));
    assert_ne!(hall_code().await, printed);
    for test in [&first, &later] {
        let new = codes(&board, ESHA, test).await;
        assert!(new.iter().all(|code| code.is_string() && !known.contains(code)));
        assert!(!offers_new_codes(&board, ESHA, test).await);
    }

    set_colleagues(&board, &later, &[FARID]).await;
    let remove = format!("accounts/{FARID}/remove");
    board.post("asha", &remove, json!({})).await.unwrap();
    board.approve().await;
    assert!(offers_new_codes(&board, ESHA, &later).await);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_new_owner_of_a_test_can_end_the_former_owners_access() {
    let board = Board::with_examiners().await;
    let first = class(&board).await;
    let given = again(&board, ESHA, &first, 1).await;
    board.answer(&first, &[RIGHT, RIGHT]).await;
    board.close_test(&first).await;
    let known = codes(&board, ESHA, &first).await;
    let owner = json!({ "examiner": FARID });
    board.post("asha", &given.path("owner"), owner).await.unwrap();
    board.approve().await;
    assert_eq!(codes(&board, FARID, &given).await, known);
    assert!(offers_new_codes(&board, FARID, &given).await);

    let hall_code = async || {
        let mut made = board.send(FARID, &given.path("hall-sheets"), "").await.unwrap();
        made["sheets"][0]["code"].take()
    };
    let printed = hall_code().await;
    board
        .post(FARID, &given.path("new-codes"), json!({}))
        .await
        .unwrap();
    assert_ne!(hall_code().await, printed, "it can let anybody sign in");
    let new = codes(&board, FARID, &given).await;
    assert!(new.iter().all(|code| code.is_string() && !known.contains(code)));
    assert_eq!(codes(&board, ESHA, &first).await, [Value::Null, Value::Null]);
    let renew = format!("candidates/{}/slip", first.people[0]);
    refused(board.post(ESHA, &renew, json!({})).await, "from another examiner");
    let renewed = board.post(ESHA, &first.path("new-codes"), json!({})).await;
    refused(renewed, "no slip was renewed");
    assert_eq!(codes(&board, FARID, &given).await, new);
    let next = again(&board, ESHA, &first, 2).await;
    assert!(next.people.iter().all(|id| !first.people.contains(id)));
    let mut body = Board::test_body("Listed", &board.seal(FARID, QUIZ).await);
    body["people"]["list"][0]["id"] = json!("S1");
    body["opens"] = json!(Board::now() + 4 * DAY_MS);
    let listed = board.hold_with(FARID, body).await;
    assert_eq!(listed.people[0], first.people[0], "the ID came with the test");
    assert_eq!(again(&board, FARID, &given, 3).await.people, first.people);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_colleague_holds_a_make_up_but_puts_no_question_into_the_test() {
    let board = Board::with_examiners().await;
    let test = class(&board).await;
    set_colleagues(&board, &test, &[FARID]).await;
    let guess = board.seal(FARID, QUIZ).await;
    let replaced = board
        .post(FARID, &test.path("paper"), json!({ "paper": guess }))
        .await;
    refused(replaced, "only the test's owner");
    let late = json!([{ "person": { "name": "Ila Inamdar" } }]);
    board.post(FARID, &test.path("latecomers"), late).await.unwrap();
    assert!(codes(&board, FARID, &test).await.iter().all(Value::is_null));

    board.answer(&test, &[RIGHT]).await;
    board.close_test(&test).await;
    let mut body = json!({ "candidates": [test.people[1]], "opens": Board::now(), "paper": guess });
    let path = test.path("make-ups");
    refused(
        board.post(FARID, &path, body.clone()).await,
        "only the test's owner",
    );
    body["paper"].take();
    board.post(FARID, &path, body).await.unwrap();
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_colleagues_latecomer_has_an_id_only_once_in_a_test() {
    let board = Board::with_examiners().await;
    let hidden = class(&board).await;
    let mut body = Board::test_body("Shared", &board.seal(ESHA, QUIZ).await);
    body["opens"] = json!(Board::now() + DAY_MS);
    let shared = board.hold_with(ESHA, body).await;
    set_colleagues(&board, &shared, &[FARID]).await;
    let path = shared.path("latecomers");
    let late = |id: &str, name: &str| json!([{ "id": id, "person": { "name": name } }]);
    let added = board.post(FARID, &path, late("S1", "Wrong Guess")).await.unwrap();
    assert_ne!(added, json!([hidden.people[0]]));
    for who in [FARID, ESHA] {
        let second = board.post(who, &path, late("s1", "Gita Gore")).await;
        refused(second, "in this test already");
    }
    let at_once = [FARID, ESHA].map(|who| board.post(who, &path, late("R1", "Ravi Rane")));
    let replies = futures::future::join_all(at_once).await;
    assert_eq!(replies.iter().filter(|reply| reply.is_ok()).count(), 1);
    board.stop().await;
}

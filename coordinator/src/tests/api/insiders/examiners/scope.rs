//! Examiners' accounts, the lists that each kind of caller gets, and who may run a test.

use serde_json::{Value, json};

use super::{
    super::board::{ACCOUNTS, Board, ESSAY, refused},
    ESHA, FARID, QUIZ,
};

fn column(rows: &Value, field: &str) -> Vec<String> {
    let rows = rows.as_array().unwrap().iter();
    rows.map(|row| row[field].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_officers_add_an_examiner_who_never_gets_a_role() {
    let board = Board::with_examiners().await;
    let add = async |body| board.post("asha", "accounts", body).await;
    refused(
        add(json!({ "name": "Gauri", "roles": [] })).await,
        "at least one role",
    );
    let both = json!({ "name": "Gauri", "examiner": true, "roles": ["viewer"] });
    refused(add(both).await, "cannot have a role");
    let asked = json!({ "name": "Gauri", "examiner": true, "districts": ["pune"] });
    let asked = add(asked).await.unwrap();
    assert_eq!(asked["done"], false);
    assert!(asked["what"].as_str().unwrap().contains("Gauri as examiner"));
    board.approve().await;

    let edit = async |name: &str, body| board.post("asha", &format!("accounts/{name}"), body).await;
    refused(
        edit("Gauri", json!({ "roles": ["officer"] })).await,
        "cannot have a role",
    );
    refused(edit("viewer", json!({ "roles": [] })).await, "at least one role");
    edit("Gauri", json!({ "phone": "1" })).await.unwrap();
    board.approve().await;
    let accounts = board.get("auditor", "accounts").await.unwrap();
    let mut rows = accounts.as_array().unwrap().iter();
    let row = rows.find(|row| row["name"] == "Gauri").unwrap();
    assert_eq!(
        [&row["examiner"], &row["districts"]],
        [&json!(true), &json!(["pune"])]
    );

    assert_eq!(board.get(ESHA, "me").await.unwrap()["examiner"], true);
    assert_eq!(board.get("asha", "me").await.unwrap()["examiner"], Value::Null);
    assert_eq!(
        column(&board.get(ESHA, "districts").await.unwrap(), "name"),
        ["mumbai"]
    );
    board.send(ESHA, "me/sign-out", "").await.unwrap();
    refused(board.get(ESHA, "me").await, "401");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_list_has_only_its_callers_side_and_only_officers_and_auditors_open_a_test() {
    let board = Board::with_examiners().await;
    let (hers, his) = (
        board.hold(ESHA, "Fractions", ESSAY).await,
        board.hold(FARID, "Grammar", QUIZ).await,
    );
    let list = async |who: &str, path: &str, field: &str| column(&board.get(who, path).await.unwrap(), field);
    assert_eq!(list(ESHA, "exams", "name").await, [hers.name.as_str()]);
    assert_eq!(list(ESHA, "sittings", "exam").await, [hers.name.as_str()]);
    assert_eq!(list(FARID, "papers", "paper").await, [his.paper.as_str()]);
    for who in ["asha", "clerk", "viewer"] {
        assert_eq!(list(who, "exams", "name").await, ["tet"]);
        assert_eq!(list(who, "papers", "paper").await, ["1v1"]);
        assert_eq!(list(who, "sittings", "title").await, [""; 0]);
    }
    let found = board.get("clerk", "candidates/search?text=Gita").await;
    assert_eq!(found.unwrap()["total"], 0);

    let tests = async |who: &str| board.get(who, "tests").await.unwrap()["tests"].take();
    assert_eq!(column(&tests(ESHA).await, "title"), ["Fractions"]);
    assert_eq!(column(&tests("auditor").await, "owner"), [FARID, ESHA]);
    let brief = tests("clerk").await;
    assert_eq!(column(&brief, "title"), ["Grammar", "Fractions"]);
    assert_eq!(
        [&brief[0]["owner"], &brief[0]["registered"]],
        [&Value::Null, &json!(0)]
    );
    let found = board
        .get("auditor", &format!("tests/find?sitting={}", his.sitting))
        .await;
    assert_eq!(column(&found.unwrap()["papers"], "paper"), [his.paper.as_str()]);

    board
        .get("auditor", &format!("exams/{}", hers.name))
        .await
        .unwrap();
    let paths = [
        format!("papers/{}/content", hers.paper),
        format!("sittings/{}/progress", hers.sitting),
        format!("sittings/{}/scripts/1/question", hers.sitting),
        format!("candidates/{}", hers.people[0]),
    ];
    let others = ACCOUNTS.map(|(name, _)| name).into_iter();
    for who in others.filter(|name| !["asha", "bala", "auditor"].contains(name)) {
        for path in &paths {
            let why = board.get(who, path).await.unwrap_err();
            assert!(
                why.contains("there is no") || why.contains("needs the role"),
                "{who}: {why}"
            );
        }
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_examiner_adds_a_colleague_alone_and_two_officers_give_her_test_away() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Fractions", QUIZ).await;
    let (slips, colleagues) = (test.path("slips"), test.path("colleagues"));
    let name = async |names: Value| board.post(ESHA, &colleagues, json!({ "names": names })).await;
    refused(name(json!(["asha"])).await, "there is no examiner asha");
    assert_eq!(name(json!(["Farid"])).await.unwrap()["done"], true);
    board.get(FARID, &slips).await.unwrap();
    let options = json!({ "shows_rank": true });
    board.post(FARID, &test.path("options"), options).await.unwrap();
    let row = board.get(ESHA, "tests").await.unwrap()["tests"][0].take();
    assert_eq!(row["colleagues"], json!([FARID]));
    assert_eq!(
        row["options"],
        json!({ "closes_itself": false, "shows_rank": true })
    );
    name(json!([])).await.unwrap();
    refused(board.get(FARID, &slips).await, "there is no exam");

    let owner = json!({ "examiner": FARID });
    refused(board.post(ESHA, &test.path("owner"), owner.clone()).await, "403");
    refused(
        board.post("asha", "exams/tet/owner", owner.clone()).await,
        "is the board's",
    );
    let asked = board.post("asha", &test.path("owner"), owner).await;
    assert_eq!(asked.unwrap()["done"], false);
    board.approve().await;
    board.get(FARID, &slips).await.unwrap();
    refused(board.get(ESHA, &slips).await, "there is no exam");
    board.stop().await;
}

//! What a test's workbook and printed sheets are made from.

use serde_json::json;

use super::{
    super::board::{Board, RIGHT, WRONG},
    ESHA,
};

const LONG: &str =
    "A farmer has two fields and buys two more from a neighbour who moves to the city. How many has she now?";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mark_list_has_the_lists_columns_and_topics_and_a_sheet_has_whole_questions() {
    let board = Board::with_examiners().await;
    let offline = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", offline).await.unwrap();
    let paper = format!(
        "key,topic,stem,a,b,c,d\nC,Sums,{LONG},Two,Three,Four,Five\n\
         A,Fractions,Half of two?,One,Two,Three,Four\nD,Sums,Three and three?,Three,Four,Five,Six\n"
    );
    let mut body = Board::test_body("Quiz", &board.seal(ESHA, &paper).await);
    body["people"]["list"][0]["id"] = json!("T1");
    body["people"]["list"][0]["columns"] = json!([["School", "ZP Wagholi"]]);
    body["people"]["list"][1]["id"] = json!("T2");
    let test = board.hold_with(ESHA, body).await;
    board.answer(&test, &[RIGHT, WRONG]).await;
    board.close_test(&test).await;

    let list = board.get(ESHA, &test.path("mark-list")).await.unwrap();
    assert!(list["shown_at"].is_null(), "{list}");
    let mut people = list["people"].as_array().unwrap().iter();
    let gita = people.find(|one| one["id"] == "T1").unwrap();
    assert_eq!(gita["batch"], "Test");
    assert_eq!(gita["columns"], json!([["School", "ZP Wagholi"]]));
    assert_eq!(gita["questions"], json!({ "1": "1", "2": "1", "3": "1" }));
    let mut topics = gita["topics"].as_array().unwrap().iter();
    let sums = topics.find(|one| one["name"] == "Sums").unwrap();
    assert_eq!(sums["marks"], json!({ "total": "2", "max": "2" }));

    let own = test.path(&format!("results/{}", test.people[0]));
    let sheet = board.get(ESHA, &own).await.unwrap();
    assert_eq!(sheet["topics"], gita["topics"]);
    assert_eq!(sheet["questions"][0]["whole_question"], LONG);
    assert!(sheet["questions"][1]["whole_question"].is_null());

    let showing = json!({ "marks_only": true });
    board
        .post(ESHA, &test.path("shown-marks"), showing)
        .await
        .unwrap();
    let list = board.get(ESHA, &test.path("mark-list")).await.unwrap();
    assert_eq!(list["is_current"], true);
    board.stop().await;
}

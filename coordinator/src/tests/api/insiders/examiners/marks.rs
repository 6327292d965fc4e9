//! A test shows its marks without its key, on a real portal.

mod site;

use serde_json::{Value, json};

use self::site::{Site, Slip};
use super::{
    super::board::{Board, RIGHT, WRONG, refused},
    ESHA, Held, QUIZ,
};

/// Closes a test in which the first person has all marks, and returns her slip.
async fn sit_and_close(board: &Board, test: &Held) -> Slip {
    board.answer(test, &[RIGHT, WRONG]).await;
    board.close_test(test).await;
    let slips = board.get(ESHA, &test.path("slips")).await.unwrap();
    let mut slips = slips.as_array().unwrap().iter();
    let own = slips.find(|one| one["number"] == test.people[0]).unwrap();
    (test.people[0], code_in(&own["access_code"]))
}

fn code_in(value: &Value) -> String {
    value.as_str().unwrap().replace('-', "")
}

fn marks(reply: &Value) -> &Value {
    &reply[0]["result"]["marks"]
}

async fn show_marks_only(board: &Board, test: &Held) {
    let (path, body) = (test.path("shown-marks"), json!({ "marks_only": true }));
    board.post(ESHA, &path, body).await.unwrap();
    assert_eq!(board.get(ESHA, &path).await.unwrap()["is_current"], true);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_route_and_no_file_has_a_question_or_key_until_the_answers_are_shown() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", QUIZ).await,
    );
    let slip = sit_and_close(&board, &test).await;
    show_marks_only(&board, &test).await;
    site.until(&slip, |reply| marks(reply)["counted"]["total"] == "3")
        .await;
    assert_eq!(board.read(|state| state.publications(test.id()).count()), 0);
    let before = site.all_replies(&test, &slip).await + &site.unpacked(&test, &slip);
    assert!(site.unpacked(&test, &slip).contains(r#""total":"3""#));

    let path = test.path("shown-marks");
    refused(
        board.post(ESHA, &path, json!({ "objection_days": 7 })).await,
        "takes no objections",
    );
    board.post(ESHA, &path, json!({})).await.unwrap();
    let mine = site.until(&slip, |reply| reply[0]["has_sheet"] == true).await;
    assert_eq!(marks(&mine)["rank"], Value::Null);
    let (replies, files) = (site.all_replies(&test, &slip).await, site.unpacked(&test, &slip));
    let key_line = json!(site.publication(&test).unwrap().keys().unwrap()[0].line).to_string();
    for (secret, after) in [
        ("two and two", &replies),
        ("two and two", &files),
        (r#""right":["#, &replies),
        (key_line.as_str(), &files),
    ] {
        assert!(after.contains(secret) && !before.contains(secret), "{secret}");
    }

    let paper = format!("exams/{}/1/papers/{}", test.name, test.paper);
    assert!(site.get(&paper, None).await.contains("not-found"));
    assert!(!site.get("board", None).await.contains(&test.name));
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_portal_follows_the_rank_the_marks_that_are_shown_again_and_a_renewed_slip() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", QUIZ).await,
    );
    let slip = sit_and_close(&board, &test).await;
    show_marks_only(&board, &test).await;
    let mine = site.until(&slip, Value::is_array).await;
    assert_eq!(marks(&mine)["rank"], Value::Null);

    let key = format!("papers/{}/key", test.paper);
    board.send(ESHA, &key, "item,key\n1,B\n").await.unwrap();
    let shown = board.get(ESHA, &test.path("shown-marks")).await.unwrap();
    assert_eq!(shown["is_current"], false);
    let ranks = json!({ "shows_rank": true });
    board.post(ESHA, &test.path("options"), ranks).await.unwrap();
    let mine = site.until(&slip, |reply| marks(reply)["rank"] == 1).await;
    assert_eq!(marks(&mine)["counted"]["total"], "3");
    show_marks_only(&board, &test).await;
    site.until(&slip, |reply| marks(reply)["counted"]["total"] == "2")
        .await;

    let renewal = format!("candidates/{}/slip", slip.0);
    let renewed = (
        slip.0,
        code_in(&board.post(ESHA, &renewal, json!({})).await.unwrap()),
    );
    site.until(&renewed, Value::is_array).await;
    assert!(site.get("me", Some(&slip)).await.contains("sign-in"));
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_publishes_a_copy_of_a_copy_of_a_shared_bank() {
    let board = Board::with_examiners().await;
    let offline = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", offline).await.unwrap();
    let bank = board.send("asha", "banks/files?title=Bank", QUIZ).await.unwrap();
    let sharing = json!({ "title": "Bank", "papers": bank["papers"] });
    board.post("asha", "banks", sharing).await.unwrap();
    board.approve().await;
    let shared = bank["papers"][0].as_str().unwrap();
    let pre = board.hold_with(ESHA, Board::test_body("Pre", shared)).await;
    let mut body = Board::test_body("Post", shared);
    body["questions"] = json!({ "same_as": pre.name });
    let post = board.hold_with(ESHA, body).await;
    sit_and_close(&board, &pre).await;
    sit_and_close(&board, &post).await;

    for test in [&pre, &post] {
        refused(
            board.post(ESHA, &test.path("shown-marks"), json!({})).await,
            "shared bank",
        );
        let publication = json!({ "stage": "provisional" });
        refused(
            board.post("asha", &test.path("publications"), publication).await,
            "shared bank",
        );
        show_marks_only(&board, test).await;
    }
    // A portal of 0.7.0 takes no file whose name ends like this.
    let files = board.get("asha", "portal-files").await.unwrap();
    let of_tests = files
        .as_array()
        .unwrap()
        .iter()
        .filter(|one| one["exam"].is_string());
    let names: Vec<_> = of_tests.map(|one| one["name"].as_str().unwrap()).collect();
    assert!(
        names.len() == 4 && names.iter().all(|name| name.contains(".test.portal")),
        "{names:?}"
    );
    board.stop().await;
}

//! A test shows its marks without its key, on a real portal.

mod held;
mod make_up;
pub(crate) mod site;

use protocol::ids::{DistrictId, Revision};
use serde_json::{Value, json};
use state::retirement::Audience;

use self::site::{Site, Slip};
use super::{
    super::board::{Board, RIGHT, WRONG, refused},
    ESHA, Held, QUIZ,
};

/// The questions of `QUIZ`, with topics and explanations.
const EXPLAINED: &str = "key,stem,a,b,c,d,Topic,CO,Explanation\n\
    C,QUIZ two and two?,Two,Three,Four,Five,Sums,1,BECAUSE of pairs\n\
    A,QUIZ half of two?,One,Two,Three,Four,Sums,1,BECAUSE of halves\n\
    D,QUIZ twice three?,Three,Four,Five,Six,Sums,1,$2^3 - 2$ <i> BECAUSE of doubles\n";

/// Returns all that the test's exam servers get: the feed, its bundle, the sealed paper, and what its key opens.
async fn at_exam_servers(board: &Board, test: &Held) -> String {
    let audience = Audience::from(DistrictId(1));
    let paper = test.paper.parse().unwrap();
    let path = "/api/v1/districts/mumbai/bundle";
    let bundle = board.bytes("clerk", reqwest::Method::GET, path, Vec::new()).await;
    let feed = board.read(|state| state.feed(audience, Revision(0), usize::MAX));
    let documents: Vec<_> = feed.into_iter().map(|entry| entry.document).collect();
    let sealed = board.read(|state| state.blob(&state.paper(paper)?.blob));
    format!(
        "{documents:?} {} {} {}",
        String::from_utf8_lossy(&bundle.unwrap()),
        String::from_utf8_lossy(&sealed.unwrap()),
        json!(board.opened(paper))
    )
}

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
async fn no_route_and_no_file_has_a_question_key_or_explanation_until_the_answers_are_shown() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", EXPLAINED).await,
    );
    let in_hall = at_exam_servers(&board, &test).await;
    assert!(in_hall.contains("two and two") && !in_hall.contains("BECAUSE"));
    let slip = sit_and_close(&board, &test).await;
    show_marks_only(&board, &test).await;
    let mine = site
        .until(&slip, |reply| marks(reply)["counted"]["total"] == "3")
        .await;
    let topics = json!([{ "name": "Sums", "marks": { "total": "3", "max": "3" }, "questions": 3 }]);
    assert_eq!(marks(&mine)["topics"], topics);
    assert_eq!(board.read(|state| state.publications(test.id()).count()), 0);
    let before = site.all_replies(&test, &slip).await + &site.unpacked(&test, &slip);
    assert!(site.unpacked(&test, &slip).contains(r#""total":"3""#));

    let path = test.path("shown-marks");
    refused(
        board.post(ESHA, &path, json!({ "objection_days": 7 })).await,
        "takes no objections",
    );
    board.post(ESHA, &path, json!({})).await.unwrap();
    // The topics and explanations are in the marks file, which arrives last.
    let is_whole = |reply: &Value| reply[0]["has_sheet"] == true && marks(reply)["topics"] == topics;
    let mine = site.until(&slip, is_whole).await;
    assert_eq!(marks(&mine)["rank"], Value::Null);
    let (replies, files) = (site.all_replies(&test, &slip).await, site.unpacked(&test, &slip));
    let key_line = json!(site.publication(&test).unwrap().keys().unwrap()[0].line).to_string();
    for (secret, after) in [
        ("two and two", &replies),
        ("two and two", &files),
        (r#""right":["#, &replies),
        (key_line.as_str(), &files),
        ("BECAUSE of pairs", &replies),
        ("BECAUSE of pairs", &files),
        (r#""explanation_body":{"en":[{"tag":"math""#, &replies),
    ] {
        assert!(after.contains(secret) && !before.contains(secret), "{secret}");
    }
    assert!(!before.contains("BECAUSE") && !at_exam_servers(&board, &test).await.contains("BECAUSE"));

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
    site.until(&slip, |reply| marks(reply)["counted"]["total"] == "2")
        .await;
    let ranks = json!({ "shows_rank": true });
    board.post(ESHA, &test.path("options"), ranks).await.unwrap();
    let mine = site.until(&slip, |reply| marks(reply)["rank"] == 1).await;
    assert_eq!(marks(&mine)["counted"]["total"], "2");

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
    board.approve_link("https://results.example.org").await;
    let shared = &super::banks::share(&board, QUIZ, None).await;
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

/// Returns the last word of each explanation that the examiner reads, with whether it is outdated.
async fn explanations(board: &Board, test: &Held) -> Vec<String> {
    let all = board.get(ESHA, &test.path("explanations")).await.unwrap();
    let each = all.as_array().unwrap().iter().map(|one| {
        let word = one["text"]["en"].as_str().unwrap().rsplit(' ').next().unwrap();
        format!("{word} {}", one["is_outdated"])
    });
    each.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_corrected_key_hides_its_explanation_also_in_a_copy() {
    let board = Board::with_examiners().await;
    let site = Site::invited_by(&board).await;
    let test = board.hold(ESHA, "Quiz", EXPLAINED).await;
    let slip = sit_and_close(&board, &test).await;
    let key = format!("papers/{}/key", test.paper);
    board.send(ESHA, &key, "item,key\n1,B\n").await.unwrap();
    let expected = ["pairs true", "halves false", "doubles false"];
    assert_eq!(explanations(&board, &test).await, expected);

    board
        .post(ESHA, &test.path("shown-marks"), json!({}))
        .await
        .unwrap();
    site.until(&slip, |reply| marks(reply)["topics"][0]["marks"]["total"] == "2")
        .await;
    let all = site.all_replies(&test, &slip).await + &site.unpacked(&test, &slip);
    assert!(all.contains("BECAUSE of halves") && !all.contains("BECAUSE of pairs"));

    let mut body = Board::test_body("Post", &test.paper);
    body["questions"] = json!({ "same_as": test.name });
    let copy = board.hold_with(ESHA, body).await;
    sit_and_close(&board, &copy).await;
    assert_eq!(explanations(&board, &copy).await, expected);
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drawn_paper_takes_the_topics_and_explanations_of_its_bank() {
    let board = Board::with_examiners().await;
    let site = Site::invited_by(&board).await;
    let bank = board.seal(ESHA, EXPLAINED).await;
    let counts = board
        .get(ESHA, &format!("bank?sources={bank}"))
        .await
        .unwrap()
        .to_string();
    assert!(counts.contains("CO 1") && !counts.contains("outcome") && !counts.contains("BECAUSE"));

    let mut body = Board::test_body("Drawn", &bank);
    body["draw"] = json!({ "rows": [{ "questions": 3 }] });
    let test = board.hold_with(ESHA, body).await;
    let slip = sit_and_close(&board, &test).await;
    let read = board.get(ESHA, &test.path("explanations")).await.unwrap();
    for (stem, word) in [("and", "pairs"), ("half", "halves"), ("twice", "doubles")] {
        let mut all = read.as_array().unwrap().iter();
        let own = all
            .find(|one| one["question"].as_str().unwrap().contains(stem))
            .unwrap();
        assert!(
            own["text"]["en"]
                .as_str()
                .unwrap()
                .ends_with(&format!("BECAUSE of {word}"))
        );
        assert_eq!(own["is_outdated"], false);
    }
    show_marks_only(&board, &test).await;
    site.until(&slip, |reply| marks(reply)["topics"][0]["name"] == "Sums")
        .await;
    site.stop().await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_only_hides_a_part_that_tells_a_single_question_and_says_so() {
    let board = Board::with_examiners().await;
    let site = Site::invited_by(&board).await;
    // The first is a section of one question. In the second, the penalty tells which question of a topic was wrong.
    for (header, cells) in [
        ("Section,Topic", ["One,Sums", "One,Sums", "Two,Halves"]),
        ("Penalty,Topic", ["0,Sums", "0.25,Sums", "0,Halves"]),
    ] {
        let lines = QUIZ.lines().zip([header].into_iter().chain(cells));
        let paper: Vec<_> = lines.map(|(line, more)| format!("{line},{more}")).collect();
        let test = board.hold(ESHA, header, &paper.join("\n")).await;
        let slip = sit_and_close(&board, &test).await;
        show_marks_only(&board, &test).await;
        let mine = site
            .until(&slip, |reply| marks(reply)["counted"]["total"] == "3")
            .await;
        assert_eq!(marks(&mine)["has_hidden_parts"], true);
        assert_eq!(
            [&marks(&mine)["sections"], &marks(&mine)["topics"]],
            [&json!([]), &Value::Null]
        );
    }
    site.stop().await;
    board.stop().await;
}

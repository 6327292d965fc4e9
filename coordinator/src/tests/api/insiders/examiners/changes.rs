//! The list of changed marks: its pages, its cursors, and tests that an owner loses. The generated term keeps a copy by it
//! through rulings, late answers and a restore.

use ops_api::publish::changes::{MarkChanges, MarksStatus};
use serde_json::json;

use super::{
    super::board::{Board, refused},
    ESHA, FARID,
    targets::Stage,
};

async fn page(board: &Board, who: &str, cursor: &str) -> MarkChanges {
    let page = board.get(who, &format!("changes?limit=1&cursor={cursor}")).await;
    serde_json::from_value(page.unwrap()).unwrap()
}

/// Reads all pages after `cursor`, and moves it. Returns them as one.
async fn catch_up(board: &Board, who: &str, cursor: &mut String) -> MarkChanges {
    let mut all = MarkChanges::default();
    loop {
        let next = page(board, who, cursor).await;
        assert!(next.tests.len() <= 1);
        for test in next.tests {
            all.tests.retain(|held| held.name != test.name);
            all.tests.push(test);
        }
        *cursor = next.cursor;
        if !next.has_more {
            return all;
        }
    }
}

/// Returns each test's name, and whether it is removed.
fn names(changes: &MarkChanges) -> Vec<(&str, bool)> {
    let mut all = Vec::from_iter(
        changes
            .tests
            .iter()
            .map(|one| (one.name.as_str(), one.is_removed)),
    );
    all.sort_unstable();
    all
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cursor_follows_hand_marking_a_handover_and_a_lost_district_and_is_only_its_owners() {
    let board = Board::with_examiners().await;
    let quiz = board.target(ESHA, "A quiz", Stage::Closed).await.test;
    let essay = board.target(ESHA, "An essay", Stage::Essays).await;
    board.target(ESHA, "Open", Stage::Sat).await;
    let (mut hers, mut his) = (String::new(), String::new());
    assert!(page(&board, ESHA, "").await.has_more);
    let all = catch_up(&board, ESHA, &mut hers).await;
    assert_eq!(names(&all), [(&*quiz.name, false), (&*essay.test.name, false)]);
    let statuses = |changes: &MarkChanges| {
        let own = changes.tests.iter().find(|one| one.name == essay.test.name);
        Vec::from_iter(own.unwrap().marks.iter().map(|row| row.status))
    };
    assert_eq!(statuses(&all), [MarksStatus::Awaited; 2]);
    assert_eq!(names(&catch_up(&board, FARID, &mut his).await), []);

    let path = format!("sittings/{}/scripts/1/mark?marker={ESHA}", essay.test.sitting);
    let mark = json!({ "ticket": essay.token, "marks": "7", "max": "10", "revision": 0 });
    board.post(ESHA, &path, mark).await.unwrap();
    let marked = catch_up(&board, ESHA, &mut hers).await;
    assert_eq!(names(&marked), [(&*essay.test.name, false)]);
    let totals = marked.tests[0].marks.iter().filter_map(|row| row.total);
    assert_eq!(Vec::from_iter(totals.map(|total| total.to_string())), ["7"]);
    let idle = page(&board, ESHA, &hers).await;
    assert_eq!(
        (idle.tests, &idle.cursor, idle.has_more),
        (Vec::new(), &hers, false)
    );

    for (who, cursor) in [
        (FARID, hers.clone()),
        (ESHA, hers.replacen('-', "-1", 1)),
        (ESHA, "x".into()),
    ] {
        let reply = board.get(who, &format!("changes?cursor={cursor}")).await;
        refused(reply, "start again without a cursor");
    }
    refused(board.get(ESHA, "changes?limit=101").await, "at most 100");
    refused(board.get("asha", "changes").await, "name a programme");

    let owner = json!({ "examiner": FARID });
    board.post("asha", &quiz.path("owner"), owner).await.unwrap();
    board.approve().await;
    let lost = catch_up(&board, ESHA, &mut hers).await;
    assert_eq!(names(&lost), [(&*quiz.name, true)]);
    assert_eq!((&*lost.tests[0].title, &lost.tests[0].marks), ("", &Vec::new()));
    let given = catch_up(&board, FARID, &mut his).await;
    assert!(
        given.tests.len() == 1 && all.tests.contains(&given.tests[0]),
        "{given:?}"
    );

    for (district, is_removed) in [("pune", true), ("mumbai", false)] {
        let edit = json!({ "districts": [district] });
        board
            .post("asha", &format!("accounts/{FARID}"), edit)
            .await
            .unwrap();
        board.approve().await;
        let now = catch_up(&board, FARID, &mut his).await;
        assert_eq!(names(&now), [(&*quiz.name, is_removed)]);
    }
    board.stop().await;
}

//! A make-up's marks wait for their own showing, whatever else shows a test's marks again.

use serde_json::json;

use super::{
    super::{
        super::board::{Board, RIGHT, WRONG},
        ESHA, QUIZ,
    },
    code_in, marks, show_marks_only,
    site::Site,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn corrections_do_not_show_a_make_up_that_waits_for_the_examiner() {
    let board = Board::with_examiners().await;
    let (site, test) = (
        Site::invited_by(&board).await,
        board.hold(ESHA, "Quiz", QUIZ).await,
    );
    board.answer(&test, &[RIGHT, WRONG]).await;
    board.close_test(&test).await;
    show_marks_only(&board, &test).await;
    let body = json!({ "candidates": [test.people[1]], "opens": Board::now() });
    board.post(ESHA, &test.path("make-ups"), body).await.unwrap();
    let released = |state: &state::State| {
        let last = state.sittings_in(Some(test.id())).max_by_key(|one| one.id)?;
        (last.id.0 != test.sitting && state.is_released(last.paper)).then_some(last.id.0)
    };
    board
        .sit(board.cluster.until(released).await, test.people[1], RIGHT)
        .await;
    board.close_test(&test).await;

    let slips = board.get(ESHA, &test.path("slips")).await.unwrap();
    let [first, second] = [0, 1].map(|index| {
        let mut all = slips.as_array().unwrap().iter();
        let own = all.find(|one| one["number"] == test.people[index]).unwrap();
        (test.people[index], code_in(&own["access_code"]))
    });
    for (rows, total) in [("item,key\n1,B\n", "2"), ("item,key\n2,B\n", "1")] {
        let path = format!("papers/{}/key", test.paper);
        board.send(ESHA, &path, rows).await.unwrap();
        board.rulings_written().await;
        site.until(&first, |reply| marks(reply)["counted"]["total"] == total)
            .await;
        assert!(!site.all_replies(&test, &second).await.contains("total"));
    }
    let (path, body) = (test.path("shown-marks"), json!({ "marks_only": false }));
    assert_eq!(board.get(ESHA, &path).await.unwrap()["is_current"], false);
    board.post(ESHA, &path, body).await.unwrap();
    site.until(&second, |reply| marks(reply)["counted"]["total"] == "1")
        .await;
    site.stop().await;
    board.stop().await;
}

//! A test's code for its invigilator, and the board's day.

use protocol::{
    hall::{Day, Hall},
    time::Instant,
};

use super::*;
use crate::tests::api::insiders::board::{RIGHT, WRONG};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_test_has_its_own_code_which_its_examiner_can_replace() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    let key = board
        .cluster
        .until(|state| state.telephone_key(DistrictId(1)))
        .await;
    let first_sheet = async |path: &str| board.send(ESHA, path, "").await.unwrap()["sheets"][0].take();
    let sheet = first_sheet(&test.path("hall-sheets")).await;
    let date = sheet["day"].as_str().unwrap();
    let noon: jiff::Timestamp = format!("{date}T12:00+05:30").parse().unwrap();
    let day = Day::of(Instant(noon.as_millisecond()));
    let hall = test.id().test_hall(&key).id();
    assert_eq!(sheet["code"], hall.code(&key, day));
    assert_eq!(sheet["candidates"], 2);

    let replaced = first_sheet(&test.path(&format!("hall-code?day={date}"))).await;
    assert_eq!(replaced["code"], hall.code_of_generation(&key, day, 1));
    let of_board = board.read(|state| state.hall_code_generation(DistrictId(1), Hall::default().id(), day));
    assert_eq!(of_board, 0);

    for (who, path) in [
        (FARID, test.path("hall-sheets")),
        (FARID, test.path("hall-code")),
        (ESHA, test.path("hall-code?day=2020-01-01")),
        (ESHA, "exams/tet/hall-sheets".to_owned()),
        (ESHA, "halls/sheets".to_owned()),
    ] {
        assert!(board.send(who, &path, "").await.is_err(), "{who} {path}");
    }
    let sheets = board.send("asha", &format!("halls/sheets?day={date}"), "").await;
    assert_eq!(sheets.unwrap()["sheets"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_of_new_times_names_no_test_of_another_examiner() {
    let board = Board::with_examiners().await;
    board.hold(FARID, "Other", QUIZ).await;
    let mut body = Board::test_body("Quiz", &board.seal(ESHA, QUIZ).await);
    body["opens"] = json!(Board::now() + 3 * 3_600_000);
    let test = board.hold_with(ESHA, body).await;
    let path = format!("sittings/{}/changes/preview", test.sitting);
    let earlier = json!({ "change": { "kind": "move", "opens": Board::now() + 1_800_000 } });
    let preview = board.post(ESHA, &path, earlier).await.unwrap().to_string();
    assert!(!preview.contains("runs into"), "{preview}");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_board_plans_over_a_test_and_its_examiner_is_told() {
    let board = Board::with_examiners().await;
    let test = board.hold(ESHA, "Quiz", QUIZ).await;
    let is_blocked = async || board.get(ESHA, "tests").await.unwrap()["tests"][0]["is_blocked"].take();
    assert_eq!(is_blocked().await, false);
    assert!(board.read(|state| !state.sittings().any(|one| state.delays_upkeep(one))));

    board.enrol(&[101]).await;
    board.plan("asha", "1v1", "real", 1..61).await.unwrap();
    let is_planned = |state: &state::State| state.sittings().any(|one| one.id.0 > test.sitting).then_some(());
    board.cluster.until(is_planned).await;
    assert_eq!(is_blocked().await, false, "nobody sits it in her district");
    board.enrol(&[1]).await;
    assert_eq!(is_blocked().await, true);
    board.answer(&test, &[RIGHT, WRONG]).await;
    board.close_test(&test).await;
    assert_eq!(is_blocked().await, false, "it is finished");
}

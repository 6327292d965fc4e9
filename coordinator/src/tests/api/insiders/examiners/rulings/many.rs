//! One correction reaches many papers, although the leader stops in the middle.

use std::time::Duration;

use cluster::raft::MemberRole;
use futures::{StreamExt as _, stream};
use ops_api::mark::corrections::CorrectionProgress;
use protocol::ids::KeyVersion;
use serde_json::json;

use super::{Board, CORRECTED, ESHA, Held, QUIZ, RIGHT};
use crate::{harness::LONG, tests::api::wait_until};

async fn hold_and_show(board: &Board, count: usize) -> Vec<Held> {
    // One at a time, because the main server refuses an import while too many others are under way.
    let held =
        stream::iter(0..count).then(async |n| Box::pin(board.hold(ESHA, &format!("Test {n}"), QUIZ)).await);
    let tests: Vec<_> = held.collect().await;
    for test in &tests {
        board.answer(test, &[CORRECTED, RIGHT]).await;
    }
    let shown = stream::iter(&tests).for_each_concurrent(16, async |test| {
        board.close_test(test).await;
        board.show_test(test, true).await.unwrap();
    });
    shown.await;
    tests
}

async fn progress(board: &Board) -> CorrectionProgress {
    serde_json::from_value(board.get(ESHA, "corrections/progress").await.unwrap()).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_reaches_many_papers_through_a_change_of_leader() {
    let count = if fixtures::is_full() { 700 } else { 12 };
    let mut board = Board::with_examiners().await;
    board.add_uncalled_portal().await;
    let tests = hold_and_show(&board, count).await;
    let others = [
        board.cluster.join_coordinator("second").await,
        board.cluster.join_coordinator("third").await,
    ];
    let are_voters = || {
        let members = board.cluster.running.centre().members();
        members.iter().filter(|one| one.role == MemberRole::Voter).count() == 3
    };
    wait_until(are_voters).await;

    let (path, rows) = (format!("papers/{}/key", tests[0].paper), "item,key\n1,B\n");
    let began = Board::now();
    let preview = board.send(ESHA, &format!("{path}/preview"), rows).await.unwrap();
    assert_eq!(preview["tests"].as_array().unwrap().len(), count - 1);
    let ruled = Board::now();
    let is_midway = |state: &state::State| {
        let written = state.papers().filter(|(_, row)| row.key_version > KeyVersion(1));
        (3 * written.count() >= count).then_some(())
    };
    // The reply is not awaited, because it may wait until all is done.
    tokio::select! {
        () = async {
            board.send(ESHA, &path, rows).await.unwrap();
            std::future::pending::<()>().await;
        } => {}
        () = board.cluster.until(is_midway) => {}
    }
    let before = progress(&board).await;
    assert!(
        !fixtures::is_full() || (before.is_running && before.total == 700),
        "{before:?}"
    );
    board.cluster.shutdown.cancel();
    let (stopped, second) = (Board::now(), &others[0].running);
    board.cluster.context.urls = vec![format!("https://{}", second.ops_address())];

    let mut done = vec![before.done];
    let mut now = progress(&board).await;
    let mut moved = Board::now();
    while now.is_running {
        if done.last() != Some(&now.done) {
            done.push(now.done);
            moved = Board::now();
        }
        assert!(Board::now() - moved < LONG.as_millis() as i64, "{done:?}");
        tokio::time::sleep(Duration::from_millis(250)).await;
        now = progress(&board).await;
    }
    println!(
        "{count} papers: preview {} ms, leader stopped after {} ms, all done after {} ms; progress {done:?}",
        ruled - began,
        stopped - ruled,
        Board::now() - ruled
    );
    assert!(done.is_sorted());
    for test in &tests {
        assert_eq!(board.first_total(test).await, "3 of 3");
        assert_eq!(board.shown_state(test).await, json!([true, false]));
        let version = |state: &state::State| state.paper(test.paper.parse().unwrap()).unwrap().key_version;
        assert_eq!(second.centre().read(version), KeyVersion(2));
    }
    for other in others {
        other.shutdown.cancel();
        drop(other.running.join().await);
    }
    board.stop().await;
}

//! What a planner is told about a sitting.

use cluster::samples;
use daemon::{Clock, SystemClock};
use ops_api::{PlanWarning, PlannedSitting, SittingRow};
use protocol::{
    exam::ExamId,
    ids::{PaperId, PaperRef, SittingId},
    time::Instant,
};
use serde_json::json;

use super::with_exam;
use crate::harness::Cluster;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_doubtful_plan_gets_warnings_and_a_withdrawn_sitting_is_marked() {
    let cluster = with_exam().await;
    assert_eq!(cluster.run("district add Beed").await, 0);
    let token = cluster.node_token("pune-1", "Pune").await;
    cluster.join_node(&token).await.unwrap();
    // Invited, but not joined.
    cluster.node_token("beed-1", "Beed").await;
    for command in samples::paper(1) {
        cluster.propose(command).await;
    }
    let plan = async |minutes: [i64; 2], districts: &str| {
        let now = SystemClock.wall_ms();
        let [opens, closes] = minutes.map(|minutes| now + minutes * 60_000);
        let body = json!({
            "exam": "tet", "paper": "1v1", "title": "T", "opens": opens, "closes": closes, "duration_ms": 3_600_000, "districts": [districts],
        });
        cluster.post::<PlannedSitting>("sittings", body).await.warnings
    };
    assert_eq!(plan([0, 60], "Pune").await, []);
    assert_eq!(plan([0, 59], "Pune").await, [PlanWarning::ShortWindow]);
    assert_eq!(plan([-10, 60], "Pune").await, [PlanWarning::OpensInPast]);
    assert_eq!(plan([-90, -1], "Pune").await, [PlanWarning::ClosesInPast]);
    let districts = vec!["Beed".into()];
    assert_eq!(plan([0, 60], "all").await, [PlanWarning::NoNode { districts }]);
    for (max, exit_code) in [("0.10.0", 0), ("new", 4)] {
        let line = "sitting create --exam tet --paper 1v1 --title T --opens now --closes +1h --duration 1h --node-max";
        let words: Vec<&str> = line.split(' ').chain([max]).collect();
        assert_eq!(cluster.ctl(&words).await, exit_code);
    }

    let is_withdrawn = async || cluster.get::<Vec<SittingRow>>("sittings").await[0].withdrawn;
    assert!(!is_withdrawn().await);
    assert_eq!(
        cluster
            .ctl(&["paper", "withdraw", "1v1", "--reason", "seen"])
            .await,
        0
    );
    assert!(is_withdrawn().await);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_scheduled_release_keeps_its_distance_from_the_first_opening() {
    let cluster = Cluster::start().await;
    let ctl = async |line: &str| cluster.ctl(&line.split(' ').collect::<Vec<_>>()).await;
    let import = format!(
        "paper import {} --title Science",
        cluster.file("paper.csv", "key,stem,a,b\nA,One?,yes,no\n")
    );
    let plan = "sitting create --exam tet --paper 1v1 --title Science --opens 2099-01-31T09:00:00+05:30 --closes 11:00 --duration 1h";
    for line in [
        "district add Pune",
        "district add Beed",
        "exam create tet --title TET",
        &import,
        plan,
        "paper schedule 1v1 --at 2099-01-31T08:45:00+05:30",
    ] {
        assert_eq!(ctl(line).await, 0, "{line}");
    }
    let release = || {
        cluster
            .running
            .centre()
            .read(|state| state.schedule(samples::PAPER).map(|row| row.at))
    };
    let planned = release().unwrap();
    for (change, hours_later) in [
        ("--move 12:00 --districts Beed", Some(0)),
        ("--start-late 1h --districts Pune", Some(1)),
        ("--move 08:00 --districts Pune", Some(-1)),
        ("--cancel --districts Pune", Some(3)),
        ("--cancel", None),
    ] {
        assert_eq!(
            ctl(&format!("sitting change 1 {change} --reason Flood --yes")).await,
            0,
            "{change}"
        );
        assert_eq!(
            release(),
            hours_later.map(|hours| planned.plus_ms(hours * 3_600_000)),
            "{change}"
        );
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recent_lists_leave_out_old_sittings_but_no_open_one() {
    let cluster = with_exam().await;
    let old = PaperRef {
        paper: PaperId(2),
        ..samples::PAPER
    };
    let open = samples::sitting(
        "tet",
        samples::PAPER,
        "Test",
        Instant(0),
        Instant(SystemClock.wall_ms() + 3_600_000),
    );
    let past = samples::sitting("past", old, "Test", Instant(0), Instant(10_000));
    for command in samples::paper(1) {
        cluster.propose(command).await;
    }
    // A closing reads the answer key, so this paper must be a real one.
    let file = cluster.file(
        "old.csv",
        "item,kind,marks,key,stem\n1,number,1,4,How much is 2 + 2?\n",
    );
    cluster
        .run_all(&[&format!("paper import {file} --title Old")])
        .await;
    let plans = [samples::exam("past"), open].into_iter().chain(vec![past; 204]);
    for command in plans.chain([samples::register("past", 1..=1)]) {
        cluster.propose(command).await;
    }
    let close =
        state::closings::ClosingCommand::Close(ExamId::of("past"), (2..=205).map(SittingId).collect());
    let act = state::Act::Subject(state::SubjectCommand::Closing(close));
    cluster
        .propose(state::Command::Decide { act, officer: None })
        .await;
    cluster
        .until(|state| state.is_closed(SittingId(205)).then_some(()))
        .await;
    for (query, first_past) in [("", 2), ("?recent=true", 6)] {
        let rows: Vec<SittingRow> = cluster.get(&format!("sittings{query}")).await;
        assert!(
            rows.iter()
                .map(|row| row.id)
                .eq([1].into_iter().chain(first_past..=205)),
            "{query}"
        );
        assert_eq!(rows[0].label, "TET: Test");
        assert_eq!(rows[1].label, format!("PAST: Test (sitting {first_past})"));
        let overview: serde_json::Value = cluster.get(&format!("overview{query}")).await;
        assert_eq!(overview["sittings"], json!(rows));
        assert_eq!(overview["omits_older"], first_past > 2);
    }
    cluster.stop().await;
}

//! Seats from the registrations to the sheets, and the halls' entries from a node's log to the board.

use ops_api::{
    Reconciliation,
    exam_day::{halls::HallSheets, overview::Progress},
};
use protocol::{
    hall::{Act, Day, Entry, EntryId, Hall, IncidentKind, hall_key},
    ids::{AttemptKey, CandidateId, DistrictId},
    time::Instant,
    wire::centre::Open,
};
use serde_json::{Value, json};

use super::steps::{Linked, attempt, exam, open, results, ship};
use crate::harness::{Cluster, Node};

/// Puts both candidates into one hall.
async fn seat(cluster: &Cluster) {
    let venues = cluster.file(
        "venues.csv",
        "district,venue,address,hall,seats\nPune,A<B,Kothrud,3,9\n",
    );
    let seats = cluster.file(
        "seats.csv",
        "number,venue,Room,seat\n27001,A<B,3,1\n27002,A<B,3,2\n",
    );
    cluster
        .run_all(&[
            &format!("venue import {venues}"),
            &format!("candidate import {seats} --exam tet"),
        ])
        .await;
}

fn hall() -> Hall {
    Hall {
        centre: "A<B".into(),
        name: "3".into(),
    }
}

async fn text(cluster: &Cluster, path: &str) -> String {
    let request = cluster
        .http()
        .get(cluster.url(path))
        .bearer_auth(&cluster.context.token);
    request
        .send()
        .await
        .unwrap()
        .error_for_status()
        .unwrap()
        .text()
        .await
        .unwrap()
}

/// Ships entries that are a minute apart.
async fn enter(link: &link::Connection, node: &mut Node, acts: Vec<(AttemptKey, Act)>) {
    let records = (1..=u8::MAX).zip(acts).map(|(minute, (key, act))| {
        let entry = Entry {
            at: Instant(i64::from(minute) * 60_000),
            by: "Kale".into(),
            act,
        };
        (key, entry.event(EntryId([minute; 6])))
    });
    let frame = node.frame(records.collect());
    ship(
        &mut open(link, Open::Ship).await,
        node,
        vec![frame.bytes().clone()],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sheet_has_the_code_that_the_district_checks() {
    let cluster = Linked::start().await.cluster;
    seat(&cluster).await;
    for change in [["27001", "--seat", "5"], ["27002", "--district", "Nagpur"]] {
        assert_eq!(
            cluster
                .ctl(&[&["candidate", "correct"], &change[..]].concat())
                .await,
            0
        );
    }
    let record: Value = cluster.get("candidates/27001").await;
    assert_eq!([&record["hall"], &record["seat"]], ["3", "5"]);
    let too_long = json!({ "entries": [{ "number": 27_001, "patch": { "hall": "x".repeat(161) } }] });
    let checked: Value = cluster.post("exams/tet/registrations/check", too_long).await;
    assert!(checked[0]["error"].to_string().contains("161 bytes"), "{checked}");

    let made: HallSheets = cluster.post("halls/sheets?day=1970-01-03", Value::Null).await;
    let [nagpur, pune] = &made.sheets[..] else {
        panic!("{made:?}")
    };
    let key = cluster.until(|state| state.telephone_key(DistrictId(1))).await;
    assert_eq!(pune.code, hall().id().code(&key, Day(2)));
    assert_eq!([&pune.day, &nagpur.hall], ["1970-01-03", ""]);
    assert!(made.warnings[0].ends_with("no address: Nagpur"));
    assert!(
        text(&cluster, "audit")
            .await
            .contains("Nagpur, Pune on 1970-01-03")
    );
    assert_ne!(cluster.ctl(&["hall", "sheet", "--day", "2027-02-30"]).await, 0);

    let out = cluster.file("sheets.html", "");
    assert_eq!(cluster.ctl(&["hall", "sheet", "--out", &out]).await, 0);
    let html = std::fs::read_to_string(out).unwrap();
    assert!(
        ["A&lt;B, 3", "Morning", "/hall<", "<svg"]
            .iter()
            .all(|part| html.contains(part))
    );
    assert!(!html.contains("Nagpur"), "it has no exam");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn entries_reach_the_board_in_words_and_count_as_no_attempt() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::over_with_seats(seat).await;
    let (hall, asha) = (hall().id(), attempt());
    let (meera, ready) = (
        AttemptKey {
            candidate: CandidateId(27_002),
            ..asha
        },
        (hall_key(asha.sitting), Act::Ready { hall }),
    );
    let frame = node.frame(exam().0);
    ship(
        &mut open(&link, Open::Ship).await,
        &node,
        vec![frame.bytes().clone()],
    )
    .await;
    let acts = vec![
        ready.clone(),
        (asha, Act::Present),
        (meera, Act::Present),
        (meera, Act::Absent),
        (
            asha,
            Act::Incident {
                kind: IncidentKind::Power,
            },
        ),
        (asha, Act::Silence { from: Instant(0) }),
    ];
    enter(&link, &mut node, acts).await;
    // A hall of the same name in another district reports later.
    let mut other = cluster
        .join_node(&cluster.node_token("nagpur-1", "Nagpur").await)
        .await
        .unwrap();
    enter(
        &cluster.link(&other.identity).await.unwrap(),
        &mut other,
        vec![ready; 2],
    )
    .await;
    cluster
        .until(|state| (state.ready_halls(asha.sitting).len() == 2).then_some(()))
        .await;

    let progress: Progress = cluster.get("sittings/1/progress").await;
    let report = json!({ "name": "A<B, 3", "ready": [60_000, "Kale"], "present": 1, "absent": 1, "not_marked": 0, "begun_absent": 0, "begun_unmarked": 0 });
    assert_eq!(json!(progress.halls), json!({ "Pune": [report] }));
    assert_eq!(progress.detail.districts[0].counts.waiting, 0);
    assert_eq!(
        cluster.get::<Value>("sittings/1/troubled").await[0]["silent_ms"],
        360_000
    );
    let day = &cluster.get::<Value>("candidates/27001").await["exams"][0];
    assert_eq!(
        day["hall_entries"][1]["what"],
        "incident: power, by Kale (reference 0505-0505)"
    );
    assert_eq!(day["notes"], json!([]));
    results_have_only_who_sat(&cluster).await;
    cluster.stop().await;
}

async fn results_have_only_who_sat(cluster: &Cluster) {
    cluster.run_all(&["paper release 1v1", "exam close tet"]).await;
    assert!(
        text(cluster, "sittings/1/tables/events")
            .await
            .contains(": hall reported ready, by Kale (A<B, 3)")
    );
    assert_eq!(text(cluster, "sittings/1/attempts").await.lines().count(), 1);
    let rows = results(cluster, "tet").await;
    assert_eq!(
        rows.iter().map(|row| &row["status"]).collect::<Vec<_>>(),
        ["scored", "absent"]
    );
    assert_eq!(text(cluster, "incidents").await, "[]");
    let sums: Reconciliation = cluster.get("sittings/1/reconciliation").await;
    let [pune] = &sums.districts[..] else {
        panic!("{sums:?}")
    };
    assert_eq!((pune.registered, pune.absent, pune.scored), (2, 1, 1));
    assert!(pune.differences.is_empty(), "{pune:?}");
}

//! The board sees 852 venues at a glance, with three problems at once: 200 are cut off, nobody can begin at one, and some lack other things.
//!
//! With `PARIKSHA_CONSOLE_SCREENS`, the console's pages are written into that folder as HTML.

mod changes;
mod places;
mod stage;

use std::{collections::BTreeMap, time::Duration};

use ops_api::{
    AlarmKind, Status, VenueCause as Cause,
    exam_day::{
        overview::Overview,
        readiness::{Lacking, ReadinessReport},
    },
};
use serde::de::DeserializeOwned;

use places::CUT;
use stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_board_sees_852_venues_at_a_glance() {
    let stage = Stage::set().await;
    if fixtures::is_full() {
        timings(&stage).await;
    }
    pages(&stage).await;
    today(&stage).await;
    readiness(&stage).await;
    a_district_sees_its_own(&stage).await;
    metrics(&stage).await;
    for (command, code) in [
        ("status", 0),
        ("readiness", 8),
        ("readiness --district Thane", 8),
        ("readiness --json --district Pune", 0),
        ("readiness --district Atlantis", 4),
        ("capacity --questions 150", 0),
    ] {
        assert_eq!(
            stage.cluster.ctl(&command.split(' ').collect::<Vec<_>>()).await,
            code,
            "{command}"
        );
    }
    changes::one_change_names_all_that_are_cut_off(&stage).await;
    stage.stop().await;
}

async fn ask(stage: &Stage, session: &str, path: &str) -> reqwest::Response {
    let request = stage
        .cluster
        .http()
        .get(format!("{}{path}", stage.cluster.context.urls[0]));
    request.bearer_auth(session).send().await.unwrap()
}

async fn get<T: DeserializeOwned>(stage: &Stage, session: &str, path: &str) -> T {
    let response = ask(stage, session, &format!("/api/v1/{path}")).await;
    response.error_for_status().unwrap().json().await.unwrap()
}

/// Each problem's cause, district and number of venues.
fn groups(overview: &Overview) -> Vec<(Cause, String, usize)> {
    let alarms = overview.problems.iter().map(|problem| &problem.alarm);
    let groups = alarms.map(|alarm| match &alarm.kind {
        AlarmKind::Venues { cause, venues } => (*cause, alarm.place.to_string(), venues.len()),
        _ => panic!("no district needs nodes of its own, but: {alarm}"),
    });
    groups.collect()
}

async fn today(stage: &Stage) {
    let mut overview: Overview = get(stage, &stage.officer, "overview").await;
    overview.problems.retain(|one| one.alarm.place.district.is_some());
    let mut expected = vec![(Cause::CannotBegin, "Gadchiroli".to_owned(), 1)];
    expected.extend(CUT.map(|(district, venues)| (Cause::NotHeard, district.to_owned(), venues)));
    expected.extend([
        (Cause::JoinedLate, "Kolhapur".into(), 1),
        (Cause::NotReady, "Sangli".into(), 1),
    ]);
    assert_eq!(groups(&overview), expected);

    assert_eq!(
        overview.not_known.keys().collect::<Vec<_>>(),
        ["Beed"],
        "the others have venues that are heard"
    );
    let old: u64 = overview.old_counts.iter().map(|row| row.counts.open).sum();
    assert_eq!(old, u64::from((200 - 24) * stage.seats));
    assert!(overview.not_known_at("Latur", "shivaji college").is_some());
    assert!(overview.not_known_at("Latur", "Modern Vidyalaya").is_none());

    let status: Status = get(stage, &stage.officer, "status").await;
    assert!(status.alarms.len() < 20, "{:#?}", status.alarms);
    let own_nodes: usize = status.districts.iter().map(|row| row.nodes.len()).sum();
    let nodes = status
        .districts
        .iter()
        .flat_map(ops_api::DistrictStatus::all_nodes);
    assert_eq!(
        (own_nodes, nodes.count()),
        (2, 1_702),
        "one never joined, and one was removed"
    );
    let open: u64 = status.sittings.iter().map(|row| row.counts.open).sum();
    assert_eq!((status.sittings.len(), open), (36, u64::from(851 * stage.seats)));
}

async fn readiness(stage: &Stage) {
    let report: ReadinessReport = get(stage, &stage.officer, "readiness").await;
    let gaps = report.by_gap().into_iter();
    let gaps: Vec<_> = gaps
        .map(|(gap, all)| (gap.name(), all.iter().map(Lacking::venues).sum::<u64>()))
        .collect();
    let expected = [
        ("not-joined", 1),
        ("one-node", 1),
        ("not-heard", 200),
        ("roster", 1),
        ("paper", 1),
        ("certificate", 2),
        ("clock", 3),
        ("drill", 7),
        ("hall-sheets", 1),
        ("other", 1),
    ];
    assert_eq!(gaps, expected);
    assert_eq!(
        (report.venues, report.ready),
        (852, 852 - 217),
        "Wardha's lacks two things"
    );
    let pune = report.districts.iter().find(|one| one.name == "Pune").unwrap();
    assert_eq!((pune.venues, pune.ready), (24, 24));
    assert_eq!(
        (&pune.sites[0].venue, &pune.sites[0].serves[..]),
        (&None, &["Shivaji College".to_owned()][..])
    );
}

async fn a_district_sees_its_own(stage: &Stage) {
    let overview: Overview = get(stage, &stage.latur, "overview").await;
    assert_eq!(groups(&overview), [(Cause::NotHeard, "Latur".to_owned(), 14)]);
    let report: ReadinessReport = get(stage, &stage.latur, "readiness").await;
    assert_eq!((report.venues, report.ready), (24, 10));
    assert_eq!(report.districts[0].contacts[0].phone, "98220 41016");
    for path in ["overview", "readiness", "status"] {
        let text = get::<serde_json::Value>(stage, &stage.latur, path)
            .await
            .to_string()
            .to_lowercase();
        assert!(!text.contains("nanded") && !text.contains("beed"), "{path}");
    }
    assert_eq!(
        ask(stage, &stage.latur, "/api/v1/readiness?district=Beed")
            .await
            .status(),
        403
    );
    // One node in Ratnagiri has not joined.
    let waiting = async |query: &str| {
        let request = stage
            .cluster
            .http()
            .post(stage.cluster.url(&format!("nodes/invitations/waiting{query}")));
        request.bearer_auth(&stage.latur).send().await.unwrap()
    };
    assert_eq!(waiting("").await.text().await.unwrap().trim(), "[]");
    assert_eq!(waiting("?district=Ratnagiri").await.status(), 403);
    page(stage, &stage.latur, "/machines/venues", "district-invitations").await;
    let list = page(
        stage,
        &stage.latur,
        "/today/venues?cause=not-heard&sitting=1",
        "district-list",
    )
    .await;
    assert!(
        list.contains("14 exam centres not heard") && !list.contains("Beed") && !list.contains("checkbox")
    );
}

async fn metrics(stage: &Stage) {
    let text = ask(stage, &stage.officer, "/metrics").await.text().await.unwrap();
    let mut series = BTreeMap::<_, Vec<u64>>::new();
    for line in text
        .lines()
        .filter_map(|line| line.strip_prefix("pariksha_coordinator_"))
    {
        let (name, value) = (
            line.split(['{', ' ']).next().unwrap(),
            line.rsplit(' ').next().unwrap(),
        );
        series
            .entry(name)
            .or_default()
            .push(value.parse().unwrap_or_default());
    }
    let of = |name| (series[name].len(), series[name].iter().sum::<u64>());
    assert_eq!(of("district_venues"), (36, 852));
    assert_eq!(of("district_venues_troubled"), (13, 203));
    assert_eq!(of("district_venues_lacking"), (20, 218));
    assert_eq!(
        [of("district_nodes"), of("district_nodes_cut")],
        [(36, 2), (36, 0)]
    );
    assert!(series.values().map(Vec::len).sum::<usize>() < 450, "{text}");
}

async fn page(stage: &Stage, session: &str, path: &str, name: &str) -> String {
    let port = stage.console_port;
    let request = stage.cluster.http().get(format!("http://127.0.0.1:{port}{path}"));
    let response = request
        .header("Cookie", format!("pariksha-{port}={session}"))
        .send()
        .await
        .unwrap();
    let html = response.error_for_status().unwrap().text().await.unwrap();
    if let Some(folder) = std::env::var_os("PARIKSHA_CONSOLE_SCREENS") {
        std::fs::write(std::path::Path::new(&folder).join(format!("{name}.html")), &html).unwrap();
    }
    html
}

async fn pages(stage: &Stage) {
    let picked = "/sittings/1?change=more-time&venue=Latur%2FModern+College";
    let mut lacking = Vec::new();
    for (name, path, words) in [
        (
            "today",
            "/today",
            "Gadchiroli: nobody can begin at Shivaji College",
        ),
        (
            "today-all",
            "/today?all=1",
            "Latur: 14 exam centres not heard since",
        ),
        (
            "list",
            "/today/venues?cause=not-heard&sitting=1&district=Latur",
            "value=\"Latur/Modern College\" checked",
        ),
        (
            "list-all",
            "/today/venues?cause=not-heard&sitting=1",
            "200 exam centres not heard",
        ),
        ("readiness", "/readiness", "635 of 852 exam centres are ready"),
        (
            "readiness-drill",
            "/readiness?missing=drill",
            "the last drill failed: the second node takes over",
        ),
        (
            "readiness-district",
            "/readiness?district=Wardha",
            "Hall sheets are void",
        ),
        ("sitting", picked, "Modern College"),
    ] {
        let html = page(stage, &stage.officer, path, name).await;
        lacking.extend((!html.contains(words)).then_some((path, words)));
    }
    assert_eq!(lacking, []);
    let today = page(stage, &stage.officer, "/today", "today").await;
    assert_eq!(
        today.matches("/today/venues?").count(),
        5 + 3,
        "five problems, and a link for each cause among the others"
    );
}

/// Prints how long the first caller of a tick waits, who has all computed, and how long the next one does.
async fn timings(stage: &Stage) {
    let (http, clock) = (stage.cluster.http(), daemon::SystemClock);
    for path in ["overview", "readiness"].repeat(4) {
        tokio::time::sleep(Duration::from_millis(1_600)).await;
        let mut ms = Vec::new();
        for _ in 0..2 {
            let began = daemon::Clock::monotonic_ms(&clock);
            let request = http.get(stage.cluster.url(path)).bearer_auth(&stage.officer);
            request.send().await.unwrap().bytes().await.unwrap();
            ms.push(daemon::Clock::monotonic_ms(&clock) - began);
        }
        println!("{path}: {ms:?} ms");
    }
}

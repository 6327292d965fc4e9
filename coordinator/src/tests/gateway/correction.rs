//! A key that is corrected after the exam: results under it are new, and those under the key before stay readable.

use bytes::Bytes;
use ops_api::{KeyCorrected, KeyPreview, PaperRow, ResultRow, ScoreSetRow};
use protocol::{
    ids::{AttemptKey, CandidateId, PaperId, PaperRef, SittingId},
    record::Event,
    time::Instant,
};

use super::{
    Down, Open,
    steps::{Linked, PAPER, exam, open, ship},
};
use crate::harness::{Cluster, Node};

async fn scored(cluster: &Cluster) -> (String, String, u16) {
    assert_eq!(cluster.ctl(&["result", "score", "1"]).await, 0);
    let rows: Vec<ResultRow> = cluster.get("sittings/1/results").await;
    let row = &rows[0];
    (row.total.clone(), row.max.clone(), row.key_version)
}

fn is(scored: &(String, String, u16), total: &str, max: &str, version: u16) {
    assert_eq!(*scored, (total.to_owned(), max.to_owned(), version));
}

async fn correct(cluster: &Cluster, csv: &str) -> u8 {
    let file = cluster.file("correction.csv", csv);
    cluster.ctl(&["paper", "key", "correct", "1v1", &file]).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_corrected_key_scores_anew_and_a_faulty_correction_changes_nothing() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::start().await;
    let mut stream = open(&link, Open::Ship).await;
    let frames: Vec<Bytes> = vec![node.frame(exam().0).bytes().clone()];
    let answer = ship(&mut stream, &node, frames).await;
    assert!(matches!(answer, Down::Delivered { .. }), "{answer:?}");
    is(&scored(&cluster).await, "4", "5", 1);

    assert_eq!(correct(&cluster, "item,key\n9,A\n").await, 5, "no such item");
    assert_eq!(correct(&cluster, "item,key\n1,B\n").await, 4, "nothing new");
    assert_eq!(
        cluster
            .ctl(&[
                "paper",
                "key",
                "correct",
                "7v1",
                &cluster.file("c.csv", "item,key\n1,A\n")
            ])
            .await,
        4,
        "no such paper"
    );
    is(&scored(&cluster).await, "4", "5", 1);

    // 3.4 is accepted as well; then the rivers are dropped, and the capital is a bonus worth three.
    assert_eq!(correct(&cluster, "item,also\n3,3.4\n").await, 0);
    let outdated = async || {
        cluster
            .get::<Vec<ScoreSetRow>>("sittings/1/versions")
            .await
            .into_iter()
            .find_map(|set| set.outdated)
    };
    assert_eq!(outdated().await.as_deref(), Some("its answer key was corrected"));
    is(&scored(&cluster).await, "5", "5", 2);
    assert_eq!(outdated().await, None);
    assert_eq!(
        correct(&cluster, "item,dropped,bonus,marks\n2,yes,,\n1,,yes,3\n").await,
        0
    );
    is(&scored(&cluster).await, "4", "4", 3);

    let papers: Vec<PaperRow> = cluster.get("papers").await;
    assert_eq!(papers[0].key_version, 3);
    for (version, total) in [(1, "4"), (2, "5"), (3, "4")] {
        let path = format!("sittings/1/results?format=json&key_version={version}");
        let rows: Vec<ResultRow> = cluster.get(&path).await;
        assert_eq!((rows[0].key_version, rows[0].total.as_str()), (version, total));
    }

    // The board counts late answers from now on, and the advice after the next correction says so.
    assert_eq!(cluster.ctl(&["result", "score", "1", "--count-late"]).await, 0);
    let request = cluster.http().post(cluster.url("papers/1v1/key"));
    let request = request
        .bearer_auth(&cluster.context.token)
        .body("item,key,dropped\n3,-,yes\n");
    let corrected: KeyCorrected = request.send().await.unwrap().json().await.unwrap();
    let again = &corrected.score_again[0];
    assert_eq!((again.sitting, again.count_late), (SittingId(1), true));
    assert!(
        corrected.warnings[0]
            .problem
            .starts_with("a dash changes nothing")
    );
    cluster.stop().await;
}

async fn preview(cluster: &Cluster, paper: &str, csv: &'static str) -> KeyPreview {
    let url = cluster.url(&format!("papers/{paper}/key/preview"));
    let asked = cluster
        .http()
        .post(url)
        .bearer_auth(&cluster.context.token)
        .body(csv);
    asked.send().await.unwrap().json().await.unwrap()
}

/// Another paper, whose sitting is over.
async fn was_sat_last_year(cluster: &Cluster, node: &mut Node, link: &link::Connection) {
    let file = cluster.file("paper.csv", PAPER);
    assert_eq!(
        cluster
            .ctl(&["paper", "import", &file, "--title", "Last year"])
            .await,
        0
    );
    let create = [
        &[
            "sitting",
            "create",
            "--paper",
            "2v1",
            "--title",
            "Last year",
            "--duration",
            "60m",
        ][..],
        &[
            "--opens",
            "2026-01-31T09:00:00+05:30",
            "--closes",
            "2026-01-31T11:00:00+05:30",
        ],
        &["--districts", "pune"],
    ]
    .concat();
    assert_eq!(cluster.ctl(&create).await, 0);
    assert_eq!(cluster.ctl(&["paper", "release", "2v1"]).await, 0);
    let records = exam().0.into_iter().map(|(attempt, event)| {
        let attempt = AttemptKey {
            sitting: SittingId(2),
            ..attempt
        };
        let event = match event {
            Event::Started {
                epoch,
                paper,
                deadline,
            } => Event::Started {
                epoch,
                paper: PaperRef {
                    paper: PaperId(2),
                    ..paper
                },
                deadline,
            },
            other => other,
        };
        (attempt, event)
    });
    let mut stream = open(link, Open::Ship).await;
    let frames: Vec<Bytes> = vec![node.frame(records.collect()).bytes().clone()];
    let answer = ship(&mut stream, node, frames).await;
    assert!(matches!(answer, Down::Delivered { .. }), "{answer:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_learns_a_key_from_a_preview_while_somebody_may_sit() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::start().await;
    // What is right and what is wrong look the same.
    for csv in ["item,key\n1,A\n", "item,key\n1,B\n"] {
        let hidden = preview(&cluster, "1v1", csv).await;
        assert_eq!((hidden.changes.len(), hidden.sittings.len()), (1, 0));
        assert!(hidden.changes[0].before.starts_with("not shown before"));
    }
    was_sat_last_year(&cluster, &mut node, &link).await;
    let shown = preview(&cluster, "2v1", "item,key\n1,A\n").await;
    let change = &shown.changes[0];
    assert_eq!(
        (change.before.as_str(), change.after.as_str()),
        ("Mumbai (2 marks)", "Pune (2 marks)")
    );
    assert_eq!((shown.sittings[0].gain, shown.sittings[0].lose), (0, 1));
    assert_eq!(shown.sittings[0].candidates[0].name, "Asha");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_key_is_shown_while_somebody_sits_long_after_the_close() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::start().await;
    was_sat_last_year(&cluster, &mut node, &link).await;
    let (attempt, Event::Started { epoch, paper, .. }) = exam().0.remove(0) else {
        panic!("an exam begins with its start")
    };
    let is_shown =
        async || preview(&cluster, "2v1", "item,key\n1,A\n").await.changes[0].what != "the answer key";
    assert!(is_shown().await);
    let attempt = AttemptKey {
        sitting: SittingId(2),
        candidate: CandidateId(attempt.candidate.0 + 1),
    };
    let started = Event::Started {
        epoch,
        paper,
        deadline: Instant(i64::MAX / 2),
    };
    let frames = vec![node.frame(vec![(attempt, started)]).bytes().clone()];
    ship(&mut open(&link, Open::Ship).await, &node, frames).await;
    assert!(!is_shown().await);
    cluster.stop().await;
}

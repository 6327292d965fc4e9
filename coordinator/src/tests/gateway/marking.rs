//! From responses that people mark to an exam's result, analysis and exported tables: a real cluster, a real link, and
//! `parikshactl` as operators use it.

mod files;
mod marks;
mod review;
mod sitting;

use ops_api::MarkingRow;
use protocol::{exam::ExamId, ids::ResponseSeq, record::Event};
use serde_json::{Value, json};

use self::{
    files::{both_formats_hold_the_same_tables, the_analysis_says_how_the_items_did},
    sitting::{events, sat},
};
use super::steps::{Linked, Row, results, rows};
use crate::harness::Cluster;

async fn exported(cluster: &Cluster, marker: &str, more: &[&str]) -> Vec<Row> {
    let name = format!("scripts-{marker}.csv");
    let out = cluster.path(&name).display().to_string();
    let mut line = vec!["marks", "export", "2", "2", "--marker", marker, "--out", &out];
    line.extend(more);
    assert_eq!(cluster.ctl(&line).await, 0);
    rows(out)
}

/// Writes a marker's file: marks by the beginning of the response.
fn filled(cluster: &Cluster, rows: &[Row], marks: &[(&str, &str)]) -> String {
    let mut text = "sitting,item,script,marks,response\n".to_owned();
    for row in rows {
        let given = marks
            .iter()
            .find(|(begins, _)| row["response"].starts_with(begins));
        let given = given.map_or("", |(_, marks)| marks);
        let line = format!("2,2,{},{given},\"several\nlines\"\n", row["script"]);
        text.push_str(&line);
    }
    cluster.file("filled.csv", &text)
}

async fn import(cluster: &Cluster, file: &str, marker: &str, more: &[&str]) -> u8 {
    let mut line = vec!["marks", "import", file, "--marker", marker];
    line.extend(more);
    cluster.ctl(&line).await
}

async fn status(cluster: &Cluster) -> [u32; 6] {
    let rows: Vec<MarkingRow> = cluster.get("sittings/2/marks").await;
    assert_eq!(rows.len(), 1);
    let row = &rows[0];
    [
        row.scripts,
        row.new,
        row.once,
        row.agreed,
        row.differing,
        row.moderated,
    ]
}

/// Returns the candidates' totals by number. A total that waits for a person has a question mark.
async fn totals(cluster: &Cluster) -> Vec<String> {
    let total = |row: &Row| {
        format!(
            "{}{}",
            row["total"],
            if row["status"] == "pending" { "?" } else { "" }
        )
    };
    results(cluster, "essay").await.iter().map(total).collect()
}

/// Admits a candidate's answers that arrived after the closing. It must be the exam's first exception.
async fn admit(cluster: &Cluster, candidate: u32) {
    let exception = json!({ "admit": { "attempts": [candidate] }, "reason": "A broken line" });
    cluster.post::<Value>("exams/essay/exceptions", exception).await;
    cluster
        .until(|state| state.edition(ExamId::of("essay"), 2)?.signature().map(drop))
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn responses_are_marked_blind_by_two_moderated_counted_and_exported() {
    let mut linked = sat().await;
    assert_eq!(status(&linked.cluster).await, [3, 3, 0, 0, 0, 0]);
    assert_eq!(totals(&linked.cluster).await, ["2?", "-0.5?", "2?", "-0.5"]);

    two_markers_and_a_moderator(&linked.cluster).await;
    assert_eq!(totals(&linked.cluster).await, ["6", "0.5", "4.5", "-0.5"]);
    more_of_an_attempt_makes_a_new_script(&mut linked).await;

    let cluster = linked.cluster;
    let correction = cluster.file("key.csv", "item,key\n1,A\n");
    assert_eq!(
        cluster.run(&format!("paper key correct 2v1 {correction}")).await,
        0
    );
    assert_eq!(totals(&cluster).await, ["3.5", "3", "2.5", "-0.5"]);
    the_analysis_says_how_the_items_did(&cluster).await;
    both_formats_hold_the_same_tables(&cluster).await;
    cluster.stop().await;
}

async fn two_markers_and_a_moderator(cluster: &Cluster) {
    a_markers_file_says_nothing_of_whose_it_is(cluster).await;
    lines_at_fault_take_nothing(cluster).await;
    two_mark(cluster).await;
    a_third_person_decides(cluster).await;
}

async fn a_markers_file_says_nothing_of_whose_it_is(cluster: &Cluster) {
    let rows = exported(cluster, "asha", &[]).await;
    assert!(rows.is_sorted_by_key(|row| row["script"].clone()) && rows.len() == 3);
    for row in &rows {
        // By chance a script's name can have any digits.
        let cells = row.iter().filter(|(column, _)| *column != "script");
        let shown: Vec<&str> = cells.flat_map(|(column, cell)| [column.as_str(), cell]).collect();
        for told in ["2700", "Meera", "R2", "Ravi", "R3", "Pune", "candidate"] {
            assert!(!shown.join(" ").contains(told), "{told} in {row:?}");
        }
    }
    let is_formula = |row: &Row| row["response"].starts_with("'=HYPERLINK");
    assert!(
        rows.iter().any(is_formula),
        "a formula must not reach a spreadsheet"
    );
}

async fn lines_at_fault_take_nothing(cluster: &Cluster) {
    let for_asha = exported(cluster, "asha", &[]).await;
    let too_many = filled(cluster, &for_asha, &[("The God", "4"), ("'=", "5.5")]);
    assert_eq!(
        import(cluster, &too_many, "asha", &[]).await,
        5,
        "one line is above the maximum"
    );
    let other = cluster.file("other.csv", "sitting,item,script,marks\n2,2,00000000000000ab,1\n");
    assert_eq!(import(cluster, &other, "asha", &[]).await, 5, "nobody's script");
    assert_eq!(status(cluster).await, [3, 3, 0, 0, 0, 0], "nothing was taken");
}

async fn two_mark(cluster: &Cluster) {
    let for_asha = exported(cluster, "asha", &[]).await;
    let file = filled(
        cluster,
        &for_asha,
        &[("The God", "4"), ("'=", "1"), ("The Kri", "2")],
    );
    assert_eq!(import(cluster, &file, "asha", &[]).await, 0);
    assert_eq!(import(cluster, &file, "asha", &[]).await, 0, "again is harmless");
    assert_eq!(import(cluster, &file, " Asha", &[]).await, 0);
    assert_eq!(
        status(cluster).await,
        [3, 0, 3, 0, 0, 0],
        "one person is one marker"
    );
    let for_bela = exported(cluster, "bela", &[]).await;
    assert!(
        for_bela.iter().all(|row| row["marks"].is_empty()),
        "never the other's marks"
    );
    let file = filled(
        cluster,
        &for_bela,
        &[("The God", "4.0"), ("'=", "1"), ("The Kri", "3.5")],
    );
    assert_eq!(import(cluster, &file, "bela", &[]).await, 0);
    assert_eq!(status(cluster).await, [3, 0, 0, 2, 1, 0]);
    assert_eq!(
        exported(cluster, "chand", &[]).await.len(),
        0,
        "each has two markers"
    );
    assert_eq!(import(cluster, &file, "chand", &[]).await, 5, "a third marker");
}

async fn a_third_person_decides(cluster: &Cluster) {
    let differing = exported(cluster, "mod", &["--moderate"]).await;
    let shown: Vec<[&str; 3]> = differing
        .iter()
        .map(|row| {
            [
                row["response"].as_str(),
                row["first"].as_str(),
                row["second"].as_str(),
            ]
        })
        .collect();
    assert_eq!(shown, [["The Krishna.", "2", "3.5"]]);
    let tolerance = ["marks", "tolerance", "2", "2", "1.5"];
    assert_eq!(cluster.ctl(&tolerance).await, 0);
    assert_eq!(
        status(cluster).await,
        [3, 0, 0, 3, 0, 0],
        "1.5 is within the tolerance now"
    );
    assert_eq!(totals(cluster).await[2], "4.75", "their mean counts");
    assert_eq!(cluster.ctl(&["marks", "tolerance", "2", "2", "0"]).await, 0);
    assert_eq!(totals(cluster).await[2], "2?");
    let file = filled(cluster, &differing, &[("The Kri", "2.5")]);
    assert_eq!(
        import(cluster, &file, "asha", &["--moderate"]).await,
        5,
        "a marker is no moderator"
    );
    assert_eq!(import(cluster, &file, "mod", &["--moderate"]).await, 0);
    assert_eq!(status(cluster).await, [3, 0, 0, 2, 0, 1]);
    assert_eq!(cluster.ctl(&["marks", "status", "2"]).await, 0);
    assert_eq!(
        cluster
            .ctl(&["marks", "export", "2", "1", "--marker", "asha"])
            .await,
        4,
        "not by hand"
    );
    let audited = cluster.running.centre().read(|state| {
        let marks = state
            .audit_from(1)
            .filter(|entry| entry.operation == "assign marks");
        marks.map(|entry| entry.by.clone()).collect::<Vec<_>>()
    });
    assert_eq!(
        audited,
        [
            "marker asha",
            "marker asha",
            "marker asha",
            "marker bela",
            "marker mod"
        ]
    );
}

/// A text that an exception admits after it was marked is another script: the old mark does not count for it.
async fn more_of_an_attempt_makes_a_new_script(linked: &mut Linked) {
    let mut late = events(27_004, 2, "The Krishna, and more.");
    let Event::Answered { seq, .. } = &mut late[2].1 else {
        panic!("an answer stands there");
    };
    *seq = ResponseSeq(9);
    linked.deliver([late]).await;
    let cluster = &linked.cluster;
    admit(cluster, 27_004).await;
    let rows: Vec<MarkingRow> = cluster.get("sittings/2/marks").await;
    assert_eq!((rows[0].new, rows[0].outdated), (1, 1));
    for (marker, marks) in [("asha", "3"), ("bela", "3")] {
        let rows = exported(cluster, marker, &[]).await;
        let file = filled(cluster, &rows, &[("The Krishna, and", marks)]);
        assert_eq!(import(cluster, &file, marker, &[]).await, 0);
    }
    assert_eq!(totals(cluster).await, ["6", "0.5", "5", "-0.5"]);
}

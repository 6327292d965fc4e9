//! Mistakes in marking that must not reach a result silently: one file under two names, an older file, and an essay whose
//! worth changes. The essay of sitting 2 is worth 5.

use ops_api::{KeyPreview, MarkedQuestion, MarkingRow, MarksTaken, MarksWithdrawn};
use protocol::ids::{ItemNo, SittingId};
use serde::de::DeserializeOwned;
use state::{Command, MarkerRole, NewMark};

use super::{exported, import, sitting::sat, status};
use crate::{
    harness::Cluster,
    tests::gateway::steps::{Row, table},
};

/// How the three essays begin, in the order of their candidates.
const ESSAYS: [&str; 3] = ["The God", "'=", "The Kri"];

/// The columns that files had before they named their marker.
const OLD_COLUMNS: &[&str] = &["sitting", "item", "max", "script", "marks"];
const COLUMNS: &[&str] = &["sitting", "item", "max", "script", "marks", "marker", "revision"];

/// Exported rows as CSV, with these marks for the three essays.
fn fill(rows: &[Row], columns: &[&str], marks: [&str; 3]) -> String {
    let mut lines = vec![columns.join(",")];
    for (begins, marks) in ESSAYS.into_iter().zip(marks) {
        for row in rows.iter().filter(|row| row["response"].starts_with(begins)) {
            let cell = |column: &&str| if *column == "marks" { marks } else { &row[*column] };
            lines.push(columns.iter().map(cell).collect::<Vec<&str>>().join(","));
        }
    }
    lines.join("\n")
}

/// One column of exported rows, in the order of the candidates.
fn column<'a>(rows: &'a [Row], name: &str) -> Vec<&'a str> {
    let of = |begins| rows.iter().find(|row| row["response"].starts_with(begins));
    ESSAYS
        .into_iter()
        .filter_map(of)
        .map(|row| row[name].as_str())
        .collect()
}

/// The API's answer, or the text of its refusal.
async fn post<T: DeserializeOwned>(cluster: &Cluster, path: &str, body: &str) -> Result<T, String> {
    let request = cluster.http().post(cluster.url(path)).body(body.to_owned());
    let answer = request.bearer_auth(&cluster.context.token).send().await;
    let answer = answer.expect("the API answers");
    let is_success = answer.status().is_success();
    let text = answer.text().await.expect("the answer is whole");
    if is_success {
        Ok(serde_json::from_str(&text).expect("the answer is JSON"))
    } else {
        Err(text)
    }
}

async fn take(cluster: &Cluster, marker_and_query: &str, file: &str) -> Result<MarksTaken, String> {
    post(cluster, &format!("marks?marker={marker_and_query}"), file).await
}

/// Exports, fills in and imports a marker's file, and returns it.
async fn mark(cluster: &Cluster, marker: &str, marks: [&str; 3]) -> String {
    let file = fill(&exported(cluster, marker, &[]).await, COLUMNS, marks);
    let taken = take(cluster, marker, &file).await.expect("the file is taken");
    assert_eq!(taken.warnings, [""; 0]);
    file
}

/// Returns what the three essays bring in the exam's result.
async fn essay_marks(cluster: &Cluster) -> Vec<String> {
    let mut marks = Vec::new();
    for candidate in 27_002..=27_004 {
        let explained: ops_api::publish::results::Explanation =
            cluster.get(&format!("exams/essay/results/{candidate}")).await;
        marks.push(explained.questions[1].marks.to_string());
    }
    marks
}

async fn set_worth(cluster: &Cluster, worth: &str) {
    let file = cluster.file("worth.csv", &format!("item,marks\n2,{worth}\n"));
    assert_eq!(cluster.ctl(&["paper", "key", "correct", "2v1", &file]).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_file_is_not_two_markers_and_a_wrong_import_can_be_withdrawn() {
    let cluster = sat().await.cluster;
    let for_asha = exported(&cluster, "asha", &[]).await;
    let named = cluster.file("named.csv", &fill(&for_asha, COLUMNS, ["4", "1", "2"]));
    assert_eq!(import(&cluster, &named, "A. Sha", &[]).await, 0, "one person");
    assert_eq!(import(&cluster, &named, "aasha", &[]).await, 5);
    assert_eq!(status(&cluster).await, [3, 0, 3, 0, 0, 0]);

    let unnamed = fill(&for_asha, OLD_COLUMNS, ["4", "1", "2"]);
    let taken = take(&cluster, "aasha", &unnamed).await.unwrap();
    assert!(taken.warnings[0].contains("same as that of A. Sha"), "{taken:?}");
    let of_ravi = fill(&for_asha, OLD_COLUMNS, ["4", "1", "3"]);
    assert!(
        take(&cluster, "ravi", &of_ravi)
            .await
            .unwrap_err()
            .contains("two markers already")
    );

    let withdraw = [
        "marks", "withdraw", "2", "2", "--marker", "Aasha", "--reason", "a slip",
    ];
    assert_eq!(cluster.ctl(&withdraw).await, 0);
    assert_eq!(cluster.ctl(&withdraw).await, 4, "nothing is left under that name");
    let taken = take(&cluster, "ravi", &of_ravi).await.unwrap();
    assert_eq!((taken.taken, taken.warnings.len()), (3, 0));
    assert_eq!(status(&cluster).await, [3, 0, 0, 2, 1, 0]);
    let history = table(&cluster, 2, "marks").await;
    let of_one: Vec<[&str; 2]> = history[..3]
        .iter()
        .map(|row| [&*row["marker"], &*row["withdrawn_reason"]])
        .collect();
    assert_eq!(of_one, [["A. Sha", ""], ["aasha", "a slip"], ["ravi", ""]]);

    // The same slip over marks that are real: only the file's marks go, and the real ones count again.
    assert_eq!(take(&cluster, "ravi", &unnamed).await.unwrap().changed.len(), 1);
    let path = "sittings/2/scripts/2/withdraw?marker=ravi&reason=slip";
    let wrong = fill(&for_asha, OLD_COLUMNS, ["", "", "2"]);
    let done: MarksWithdrawn = post(&cluster, path, &wrong).await.unwrap();
    assert_eq!((done.withdrawn, &*done.changed[0].to), (1, "3"));
    assert_eq!(status(&cluster).await, [3, 0, 0, 2, 1, 0]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_older_file_does_not_undo_a_corrected_mark() {
    let cluster = sat().await.cluster;
    let first = mark(&cluster, "asha", ["1", "2", "3"]).await;
    mark(&cluster, "asha", ["0", "2", "3"]).await;
    assert!(
        take(&cluster, "asha", &first)
            .await
            .unwrap_err()
            .contains("corrected to 0")
    );
    mark(&cluster, "ravi", ["5", "2", "3"]).await;

    let differing = exported(&cluster, "head", &["--moderate"]).await;
    let [monday, tuesday] = ["1", "4"].map(|marks| fill(&differing, COLUMNS, [marks, "", ""]));
    let head = "head&moderate=true";
    assert_eq!(take(&cluster, head, &monday).await.unwrap().changed, []);
    let changed = take(&cluster, head, &tuesday).await.unwrap().changed;
    assert_eq!((&*changed[0].from, &*changed[0].to), ("1", "4"));
    let unnamed = fill(&differing, OLD_COLUMNS, ["1", "", ""]);
    for (who, file) in [
        (head, &monday),
        (head, &unnamed),
        ("chief&moderate=true", &unnamed),
    ] {
        let refusal = take(&cluster, who, file).await.unwrap_err();
        assert!(
            refusal.contains("had the mark 1, which head corrected to 4"),
            "{refusal}"
        );
    }
    assert_eq!(essay_marks(&cluster).await, ["4", "2", "3"]);

    // Going back is possible for somebody who has seen the newer mark, or says so.
    let fresh = fill(
        &exported(&cluster, "head", &["--moderate"]).await,
        COLUMNS,
        ["1", "", ""],
    );
    assert_eq!(take(&cluster, head, &fresh).await.unwrap().changed[0].to, "1");
    let tuesday = cluster.file("tuesday.csv", &tuesday);
    assert_eq!(import(&cluster, &tuesday, "head", &["--moderate"]).await, 5);
    assert_eq!(
        import(&cluster, &tuesday, "head", &["--moderate", "--overwrite"]).await,
        0
    );
    assert_eq!(essay_marks(&cluster).await, ["4", "2", "3"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_and_tolerance_follow_an_essays_worth() {
    let cluster = sat().await.cluster;
    set_worth(&cluster, "10").await;
    assert_eq!(cluster.ctl(&["marks", "tolerance", "2", "2", "2"]).await, 0);
    let of_asha = mark(&cluster, "asha", ["10", "4", "0"]).await;
    let of_ravi = fill(&exported(&cluster, "ravi", &[]).await, COLUMNS, ["10", "6", "4"]);

    let preview: KeyPreview = post(&cluster, "papers/2v1/key/preview", "item,marks\n2,5\n")
        .await
        .unwrap();
    let preview = serde_json::to_string(&preview).unwrap();
    assert!(
        preview.contains("are scaled: 10 of 10 becomes 5 of 5"),
        "{preview}"
    );
    set_worth(&cluster, "5").await;
    let taken = take(&cluster, "ravi", &of_ravi).await.unwrap();
    assert!(taken.warnings[0].contains("are out of 10"), "{taken:?}");
    assert_eq!(take(&cluster, "asha", &of_asha).await.unwrap().unchanged, 3);
    let differing = exported(&cluster, "head", &["--moderate"]).await;
    assert_eq!(
        ["max", "first", "second"].map(|name| column(&differing, name)),
        [["5"], ["0"], ["2"]]
    );
    let decided = fill(&differing, COLUMNS, ["", "", "1"]);
    take(&cluster, "head&moderate=true", &decided).await.unwrap();
    assert_eq!(essay_marks(&cluster).await, ["5", "2.5", "1"]);

    set_worth(&cluster, "20").await;
    assert_eq!(essay_marks(&cluster).await, ["20", "10", "4"]);
    let rows: Vec<MarkingRow> = cluster.get("sittings/2/marks").await;
    assert_eq!(
        (&*rows[0].tolerance, rows[0].agreed, rows[0].moderated),
        ("4", 2, 1)
    );
    assert_eq!(
        column(&exported(&cluster, "ravi", &[]).await, "marks"),
        ["20", "12"]
    );
    let history = table(&cluster, 2, "marks").await;
    let moderated = history.iter().find(|row| row["marker"] == "head").unwrap();
    assert_eq!([&moderated["marks"], &moderated["max"]], ["1", "5"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_and_tolerance_of_earlier_versions_follow_the_worth_too() {
    let cluster = sat().await.cluster;
    let (sitting, item, centre) = (SittingId(2), ItemNo(2), cluster.running.centre());
    let rows = exported(&cluster, "asha", &[]).await;
    for (marker, marks) in [("asha", ["5", "2", "1"]), ("ravi", ["5", "3", "1"])] {
        let plain = |(script, marks): (&str, &str)| NewMark {
            script: script.parse().unwrap(),
            marks: marks.to_owned(),
        };
        let command = Command::AssignMarks {
            sitting,
            item,
            marker: marker.to_owned(),
            role: MarkerRole::Marker,
            marks: column(&rows, "script")
                .into_iter()
                .zip(marks)
                .map(plain)
                .collect(),
        };
        centre.propose("test", command).await.unwrap();
    }
    let tolerance = "1".to_owned();
    centre
        .propose(
            "test",
            Command::SetTolerance {
                sitting,
                item,
                tolerance,
            },
        )
        .await
        .unwrap();
    assert_eq!(essay_marks(&cluster).await, ["5", "2.5", "1"]);
    set_worth(&cluster, "20").await;
    assert_eq!(essay_marks(&cluster).await, ["20", "10", "4"]);
    // The same numbers out of the new worth are other marks.
    for marker in ["asha", "ravi"] {
        mark(&cluster, marker, ["5", "", ""]).await;
    }
    assert_eq!(essay_marks(&cluster).await, ["5", "10", "4"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_workbook_has_the_question_only_once_the_paper_is_released() {
    let cluster = sat().await.cluster;
    let has_question = async |name: &str| {
        let out = cluster.path(name).display().to_string();
        let export = ["marks", "export", "2", "2", "--marker", "asha", "--out", &out];
        assert_eq!(cluster.ctl(&export).await, 0);
        assert_eq!(import(&cluster, &out, "asha", &[]).await, 0);
        let limits = qti::archive::ArchiveLimits::default();
        let workbook = qti::archive::Archive::open(&std::fs::read(&out).unwrap(), limits).unwrap();
        let mut parts = workbook.files();
        parts.any(|(_, part)| String::from_utf8_lossy(part).contains("Describe a river."))
    };
    assert!(!has_question("sealed.xlsx").await);
    assert_eq!(cluster.ctl(&["paper", "release", "2v1"]).await, 0);
    assert!(has_question("released.xlsx").await);
    let question: MarkedQuestion = cluster.get("sittings/2/scripts/2/question").await;
    assert_eq!(question.question, ["Describe a river."]);
    cluster.stop().await;
}

//! Answers that wait for a person's decision, because two devices disagree or the key cannot judge them.

use ops_api::{MarkingRow, Reconciliation, ReviewRow};
use protocol::{
    epoch::Epoch,
    ids::{AttemptKey, DeviceTag, ItemNo, OptionId, ResponseSeq},
    record::Event,
    response::Response,
};
use serde_json::{Value, json};

use super::{
    exported, filled, import,
    sitting::{closed_after, events},
    totals,
};
use crate::harness::Cluster;

/// Returns answers of candidate 27002 to an item. Each comes from another device under the same sequence number.
fn answers(item: u16, seq: u32, responses: &[Response]) -> Vec<(AttemptKey, Event)> {
    let answered = |(device, response): (_, &Response)| Event::Answered {
        item: ItemNo(item),
        epoch: Epoch::first(DeviceTag(device)),
        seq: ResponseSeq(seq),
        response: Some(response.clone()),
        marked: false,
        late: false,
    };
    (5..)
        .zip(responses)
        .map(|one| (started()[0].0, answered(one)))
        .collect()
}

fn started() -> Vec<(AttemptKey, Event)> {
    events(27_002, 1, "")[..1].to_vec()
}

fn choices(options: [u8; 2]) -> [Response; 2] {
    options.map(|option| Response::Choice(OptionId(option)))
}

async fn decide(cluster: &Cluster, words: &str) -> u8 {
    cluster
        .run(&format!("marks decide 2 27002 {words} --reason telephoned"))
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_sees_both_devices_answers_and_decides_with_a_reason() {
    let mut linked = closed_after([started(), answers(1, 1, &choices([1, 2]))]).await;
    let cluster = &linked.cluster;
    assert_eq!(cluster.run("paper release 2v1").await, 0);
    let is_listed = async || {
        let report: Reconciliation = cluster.get("sittings/2/reconciliation").await;
        report.districts[0]
            .differences
            .iter()
            .any(|one| one.what.contains("question 1"))
    };
    assert_eq!(totals(cluster).await[0], "0?");
    assert!(is_listed().await);
    let [case]: [ReviewRow; 1] = cluster.get("sittings/2/review").await;
    let words: Vec<&str> = case.answers.iter().map(|answer| answer.words.as_str()).collect();
    assert_eq!(
        (case.question.as_str(), words),
        ("Capital of Maharashtra?", vec!["Pune", "Mumbai"])
    );

    let [first, second] = [0, 1].map(|index| &case.answers[index].id);
    wrong_decisions_are_refused(cluster, second).await;
    for (answer, total) in [(first, "-0.5"), (second, "2")] {
        assert_eq!(decide(cluster, &format!("1 --answer {answer}")).await, 0);
        assert_eq!(totals(cluster).await[0], total);
        assert!(!is_listed().await);
    }
    let explained: Value = cluster.get("exams/essay/results/27002").await;
    let question = &explained["questions"][0];
    assert_eq!(question["response"], json!([{ "choice": 2 }]));
    assert!(
        question["notes"].to_string().contains("officers decided"),
        "{question}"
    );
    let reviews: Value = cluster.get("sittings/2/review").await;
    assert!(reviews.to_string().contains("telephoned"), "{reviews}");

    // The decision was about the answers that the person saw.
    linked.deliver([answers(1, 2, &choices([3, 1]))]).await;
    let cluster = linked.cluster;
    super::admit(&cluster, 27_002).await;
    assert_eq!(totals(&cluster).await[0], "0?");
    assert_eq!(decide(&cluster, &format!("1 --answer {second}")).await, 4);
    cluster.stop().await;
}

async fn wrong_decisions_are_refused(cluster: &Cluster, id: &str) {
    for (wrong, status) in [
        (
            json!({"candidate": 27_002, "item": 1, "answer": id, "reason": " "}),
            422,
        ),
        (
            json!({"candidate": 27_002, "item": 1, "answer": "2", "reason": "x"}),
            409,
        ),
        (
            json!({"candidate": 27_002, "item": 1, "answer": id, "marks": "2", "reason": "x"}),
            400,
        ),
        (
            json!({"candidate": 27_002, "item": 2, "answer": id, "reason": "x"}),
            404,
        ),
    ] {
        let request = cluster.http().post(cluster.url("sittings/2/review")).json(&wrong);
        let answer = request.bearer_auth(&cluster.context.token).send().await.unwrap();
        assert_eq!(answer.status(), status, "{wrong}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chosen_essay_goes_to_the_markers_and_an_answer_that_no_key_judges_gets_marks() {
    let texts = ["short", "longer"].map(|text| Response::Text(text.into()));
    let cluster = closed_after([started(), answers(2, 1, &texts), answers(1, 2, &texts[..1])])
        .await
        .cluster;
    let cases: Vec<ReviewRow> = cluster.get("sittings/2/review").await;
    assert_eq!(cluster.run("marks review 2").await, 0);
    assert_eq!(
        decide(&cluster, &format!("2 --answer {}", cases[1].answers[1].id)).await,
        0
    );
    let [status]: [MarkingRow; 1] = cluster.get("sittings/2/marks").await;
    assert_eq!(status.new, 1);
    for marker in ["asha", "ravi"] {
        let file = filled(
            &cluster,
            &exported(&cluster, marker, &[]).await,
            &[("longer", "4")],
        );
        assert_eq!(import(&cluster, &file, marker, &[]).await, 0);
    }
    assert_eq!(decide(&cluster, "1 --marks 2.5").await, 4, "it is worth 2");
    assert_eq!(decide(&cluster, "1 --marks 1.5").await, 0);
    assert_eq!(totals(&cluster).await[0], "5.5");
    let correction = cluster.file("key.csv", "item,marks\n1,1\n");
    assert_eq!(
        cluster.run(&format!("paper key correct 2v1 {correction}")).await,
        0
    );
    assert_eq!(totals(&cluster).await[0], "4.75", "1.5 of 2 is 0.75 of 1");
    cluster.stop().await;
}

//! The board removes and moves candidates before and during an exam, with and without the line. Nodes forget whom they do not need, and
//! every acknowledged answer is kept on an answer sheet.

use std::fs;

use anyhow::ensure;
use local::{
    demo::{plan::NodePlan, relay::Line},
    teacher::{Client, Given},
};
use protocol::ids::{ItemNo, SittingId};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

use crate::staff::ops;

const NAMES: [&str; 5] = [
    "Removed Early",
    "Moved Early",
    "सुनीता पाटील",
    "Behind The Cut",
    "Never Began",
];

#[tokio::test(flavor = "multi_thread")]
async fn removed_candidates_leave_the_nodes_and_lose_no_answer() -> anyhow::Result<()> {
    let settings = [("PARIKSHA_NODE_RETENTION__LOOK_EVERY_MS", "100")];
    let cluster = Cluster::builder()
        .districts(&["mumbai", "pune"])
        .settings(&settings)
        .start()
        .await?;
    let rows: Vec<String> = (1..)
        .zip(NAMES)
        .map(|(number, name)| format!("{number},{name},mumbai"))
        .collect();
    let list = format!("number,name,district\n{}", rows.join("\n"));
    let sign_ins = crowd::register(&cluster, crowd::EXAM, &list).await?;
    import_photos(&cluster).await?;
    nodes_hold(&cluster, &[1, 2, 3, 4, 5]).await?;
    remove(&cluster, "1").await?;
    cluster
        .ctl(&["candidate", "correct", "2", "--district", "pune"])
        .await?;
    nodes_hold(&cluster, &[3, 4, 5]).await?;
    ensure!(client(&cluster, &sign_ins[0])?.sign_in().await.is_err());
    remove(&cluster, "2").await?;

    let exam = Exam::made(3);
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins[2..], sitting).await?;
    let mut clients = vec![begin(&cluster, &sign_ins[2], sitting).await?];
    let mut waiting = client(&cluster, &sign_ins[4])?;
    waiting.sign_in_with_retry(RETRY_LIMIT).await?;
    oracle::all_is_delivered(&cluster).await?;
    cluster.wan("mumbai", Line::Cut).await?;
    for number in ["3", "4", "5"] {
        remove(&cluster, number).await?;
    }
    clients.push(begin(&cluster, &sign_ins[3], sitting).await?);
    cluster.wan("mumbai", Line::Whole).await?;
    for _ in cluster.nodes_of("mumbai") {
        until_signed_out(&mut waiting, sitting).await?;
        waiting.fail_over();
    }
    for client in &mut clients {
        let (item, response) = (ItemNo(1), Some(exam.items[&ItemNo(1)].right.clone()));
        client
            .save_with_retry(
                &[Given {
                    item,
                    seq: 1,
                    response,
                    marked: false,
                }],
                RETRY_LIMIT,
            )
            .await?;
        client.submit_with_retry(&"1".repeat(32), RETRY_LIMIT).await?;
    }
    let memories = clients
        .into_iter()
        .map(|client| (client.memory.candidate, client.memory))
        .collect();
    oracle::acknowledged_is_there(&cluster, &memories, sitting).await?;
    the_centre_still_knows_who_sat(&cluster).await?;
    oracle::close(&cluster, sitting).await?;
    oracle::merged_attempts_are_what_was_told(&cluster, &memories, sitting).await?;
    oracle::report_balances(&cluster, sitting).await?;
    nodes_hold(&cluster, &[3, 4, 5]).await?;
    only_those_who_began_are_disqualified(&cluster).await
}

async fn until_signed_out(waiting: &mut Client, sitting: SittingId) -> anyhow::Result<()> {
    let is_out = || async {
        waiting
            .sittings()
            .await
            .err()
            .filter(|error| !error.is_passing())
            .map(drop)
            .ok_or("not yet".to_owned())
    };
    eventually("who has not begun is signed out", PATIENCE, is_out).await?;
    ensure!(waiting.start(sitting).await.is_err());
    Ok(())
}

async fn only_those_who_began_are_disqualified(cluster: &Cluster) -> anyhow::Result<()> {
    let (absent, sat) = (json!(["absent", null]), json!(["disqualified", "2"]));
    for (number, wanted) in (1..).zip([&absent, &absent, &sat, &sat, &absent]) {
        let explained = ops(cluster, &format!("exam explain tet {number}")).await?;
        let found = json!([explained["result"]["status"], explained["questions"][0]["marks"]]);
        ensure!(found == *wanted, "{explained}");
    }
    Ok(())
}

async fn the_centre_still_knows_who_sat(cluster: &Cluster) -> anyhow::Result<()> {
    let found = cluster.ctl(&["candidate", "find", "patil", "sunita"]).await?;
    ensure!(
        found["total"] == 1 && found["candidates"][0]["removed"]["reason"] == "not eligible",
        "{found}"
    );
    let shown = cluster.ctl(&["candidate", "show", "3"]).await?;
    let exam = &shown["exams"][0];
    let events: Value = exam["events"]
        .as_array()
        .into_iter()
        .flatten()
        .map(|event| event["kind"].clone())
        .collect();
    assert_eq!(
        events,
        json!(["signed-in", "started", "last-answer", "handed-in"]),
        "{shown}"
    );
    ensure!(exam["status"] == "handed-in" && exam["answered"] == 1, "{shown}");
    Ok(())
}

async fn remove(cluster: &Cluster, number: &str) -> anyhow::Result<Value> {
    cluster
        .ctl(&["candidate", "remove", number, "--reason", "not eligible"])
        .await
}

fn client(cluster: &Cluster, sign_in: &SignIn) -> anyhow::Result<Client> {
    crowd::client(crowd::addresses(cluster, sign_in), sign_in)
}

async fn begin(cluster: &Cluster, sign_in: &SignIn, sitting: SittingId) -> anyhow::Result<Client> {
    let mut client = client(cluster, sign_in)?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    client.start_with_retry(sitting, RETRY_LIMIT).await?;
    Ok(client)
}

async fn import_photos(cluster: &Cluster) -> anyhow::Result<()> {
    let photos =
        (1..=NAMES.len()).map(|number| cluster.file(&format!("{number}.jpg"), b"\xff\xd8\xff a face"));
    let photos = photos.collect::<anyhow::Result<Vec<_>>>()?;
    let stranger = cluster.file("99.jpg", b"\xff\xd8\xff a face")?;
    for node in cluster.nodes_of("mumbai") {
        eventually("the node has the candidates", PATIENCE, || async {
            let [names, _] = names_and_photos(&node).map_err(|error| error.to_string())?;
            (names.len() == NAMES.len())
                .then_some(())
                .ok_or_else(|| format!("{names:?}"))
        })
        .await?;
        let mut import = tokio::process::Command::new(&cluster.program);
        import
            .args(["as-node", "photos", "import", "--data"])
            .arg(&node.data)
            .args(&photos);
        ensure!(import.output().await?.status.success());
        let refused = import.arg(&stranger).output().await?;
        ensure!(
            refused.status.code() == Some(4)
                && String::from_utf8(refused.stdout)?
                    .contains("candidate 99 is not registered at this exam server")
        );
    }
    Ok(())
}

/// Waits until the disks of Mumbai's nodes have the names and photos of exactly these candidates.
async fn nodes_hold(cluster: &Cluster, expected: &[usize]) -> anyhow::Result<()> {
    for node in cluster.nodes_of("mumbai") {
        eventually(&format!("{} holds {expected:?}", node.name), PATIENCE, || async {
            let held = names_and_photos(&node).map_err(|error| error.to_string())?;
            (held == [expected; 2])
                .then_some(())
                .ok_or_else(|| format!("{held:?}"))
        })
        .await?;
    }
    Ok(())
}

fn names_and_photos(node: &NodePlan) -> std::io::Result<[Vec<usize>; 2]> {
    let mut feed = String::new();
    for entry in fs::read_dir(node.data.join("feed"))? {
        let path = entry?.path();
        if path.is_file() {
            feed += &String::from_utf8_lossy(&fs::read(path)?);
        }
    }
    let names = (1..=NAMES.len()).filter(|number| feed.contains(NAMES[number - 1]));
    let photos = (1..=NAMES.len()).filter(|number| node.data.join(format!("photos/{number}")).exists());
    Ok([names.collect(), photos.collect()])
}

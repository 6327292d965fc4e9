//! Chosen subjects from the list of applicants to the result, on a paper of the greatest length.

use std::fmt::Write;

use anyhow::ensure;
use local::{
    demo::relay::Line,
    teacher::{Client, Given},
};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use reqwest::Method;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT},
    oracle,
};

use crate::staff::rows;

const APPLICANTS: &str = "number,name,district,medium,electives\n2,Asha,mumbai,Urdu,Science\n4,Ravi,mumbai,mr,social\n6,Ila,mumbai,,sceince\n";

/// Items 1 to 200 are for everybody, 201 to 600 science, and the rest social studies.
fn paper() -> anyhow::Result<String> {
    let mut csv = String::from("item,section,elective,minimum,key,stem,a,b\n");
    for no in 1..=1_000 {
        let section = match no {
            ..=200 => "Pedagogy,,",
            201..=600 => "Subject,science,300",
            _ => "Subject,social,300",
        };
        let in_section = if no <= 200 { no } else { (no - 201) % 400 + 1 };
        writeln!(csv, "{in_section},{section},A,Is {no} a number?,yes,no")?;
    }
    Ok(csv)
}

async fn items(client: &mut Client, sitting: SittingId) -> anyhow::Result<Vec<u16>> {
    let order = client.start_with_retry(sitting, RETRY_LIMIT).await?.order;
    let mut items: Vec<_> = order.iter().map(|place| place.item.0).collect();
    items.sort_unstable();
    Ok(items)
}

/// Changes the registration, and waits until the client's node has heard of it.
async fn choose(cluster: &Cluster, client: &Client, elective: &str) -> anyhow::Result<()> {
    cluster
        .ctl(&[
            "candidate",
            "correct",
            &client.memory.candidate.to_string(),
            "--electives",
            elective,
        ])
        .await?;
    eventually("the node has the elective", PATIENCE, || async {
        let lobby: Value = client
            .call(Method::GET, "sittings", None)
            .await
            .map_err(|error| error.to_string())?;
        (lobby["candidate"]["electives"] == json!([elective]))
            .then_some(())
            .ok_or(lobby.to_string())
    })
    .await
}

async fn has_alarm(cluster: &Cluster) -> anyhow::Result<bool> {
    Ok(String::from_utf8(cluster.ctl_output(&["status"]).await?.stdout)?
        .contains("of candidate 6 give a maximum of 200"))
}

#[tokio::test(flavor = "multi_thread")]
async fn each_is_scored_on_the_electives_that_they_began_with() -> anyhow::Result<()> {
    let cluster = Cluster::start().await?;
    let sign_ins = crowd::register(&cluster, crowd::EXAM, APPLICANTS).await?;
    let paper = crowd::import_paper(&cluster, "paper.csv", &paper()?).await?;
    let create = format!(
        "sitting create --exam tet --paper {paper} --title II --opens now --closes +3h --duration 60m"
    );
    let planned = cluster.ctl(&create.split(' ').collect::<Vec<_>>()).await?;
    let ila = json!({ "count": 1, "first": [6] });
    let warnings = json!([
        { "kind": "unknown-elective", "elective": "sceince", "candidates": ila },
        { "kind": "other-maximum", "candidates": ila, "maxima": ["200"], "usual": "600" },
        { "kind": "missing-medium", "medium": "mr", "candidates": { "count": 1, "first": [4] } },
        { "kind": "missing-medium", "medium": "ur", "candidates": { "count": 1, "first": [2] } },
    ]);
    ensure!(planned["warnings"] == warnings, "{planned}");
    ensure!(has_alarm(&cluster).await?);
    let sitting = serde_json::from_value(planned["id"].clone())?;
    cluster.ctl(&["paper", "release", &paper]).await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let mut clients = Vec::new();
    for sign_in in &sign_ins {
        let mut client = crowd::client(crowd::addresses(&cluster, sign_in), sign_in)?;
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        clients.push(client);
    }
    choose(&cluster, &clients[2], "science").await?;
    ensure!(!has_alarm(&cluster).await?);

    // Asha's second node has not heard of her start, and has a registration that has changed since.
    cluster.peers("mumbai", Line::Cut).await?;
    let science: Vec<_> = (1..=600).collect();
    ensure!(items(&mut clients[0], sitting).await? == science);
    clients[0].fail_over();
    choose(&cluster, &clients[0], "social").await?;
    ensure!(
        clients[0]
            .resume(sitting)
            .await?
            .order
            .iter()
            .all(|place| place.item.0 <= 600)
    );
    cluster.peers("mumbai", Line::Whole).await?;
    ensure!(items(&mut clients[0], sitting).await? == science);
    ensure!(items(&mut clients[1], sitting).await? == (1..=200).chain(601..=1_000).collect::<Vec<_>>());
    ensure!(items(&mut clients[2], sitting).await? == science);

    during_the_exam(&cluster, &clients, &sitting.to_string()).await?;

    // Right answers to another elective's questions bring nothing.
    for (client, last) in clients.iter_mut().zip([1_000, 950, 450]) {
        let right = |no: u16| Given {
            item: ItemNo(no),
            seq: no.into(),
            response: Some(Response::Choice(OptionId(1))),
            marked: false,
        };
        for some in (1..=last).map(right).collect::<Vec<_>>().chunks(200) {
            client.save_with_retry(some, RETRY_LIMIT).await?;
        }
        client.submit_with_retry(&"1".repeat(32), RETRY_LIMIT).await?;
    }
    oracle::all_is_delivered(&cluster).await?;
    oracle::close(&cluster, sitting).await?;
    results(&cluster, &paper, &sitting.to_string()).await
}

async fn during_the_exam(cluster: &Cluster, clients: &[Client], sitting: &str) -> anyhow::Result<()> {
    oracle::all_is_delivered(cluster).await?;
    let late = cluster
        .ctl(&["candidate", "correct", "4", "--electives", "science"])
        .await?;
    ensure!(
        late.to_string()
            .contains("keeps the electives that this exam began with"),
        "{late}"
    );
    let sent = cluster
        .ctl_output(&[
            "sitting",
            "notice",
            sitting,
            "Question 602: read 6",
            "--ur",
            "6 پڑھیں",
        ])
        .await?;
    let sent = String::from_utf8(sent.stderr)?;
    ensure!(sent.contains("is number 2 in `Subject (social)`"), "{sent}");
    eventually("Ravi has the notice", PATIENCE, || async {
        let attempt = clients[1].attempt().await.map_err(|error| error.to_string())?;
        (attempt["board"]["notices"][0]["translations"]["ur"] == "6 پڑھیں")
            .then_some(())
            .ok_or(attempt.to_string())
    })
    .await?;
    ensure!(clients[2].attempt().await?["board"]["notices"] == json!([]));
    Ok(())
}

/// Returns a candidate's marks, their number of omitted questions, and each section's marks and missed minimum.
async fn result_of(cluster: &Cluster, number: &str) -> anyhow::Result<Value> {
    let explained = cluster.ctl(&["exam", "explain", crowd::EXAM, number]).await?;
    let result = &explained["result"];
    let omitted = rows(&explained["questions"]).filter(|question| question["verdict"] == "omitted");
    let sections: Value = rows(&result["sections"])
        .map(|section| json!([section["name"], section["marks"]["total"], section["missed"]]))
        .collect();
    Ok(json!([
        result["marks"]["total"],
        result["marks"]["max"],
        omitted.count(),
        sections
    ]))
}

async fn results(cluster: &Cluster, paper: &str, sitting: &str) -> anyhow::Result<()> {
    let common = json!(["Pedagogy", "200", null]);
    for (number, total, omitted, elective) in [
        ("2", "600", 0, json!(["Subject (science)", "400", null])),
        ("4", "550", 50, json!(["Subject (social)", "350", null])),
        ("6", "450", 150, json!(["Subject (science)", "250", "300"])),
    ] {
        let wanted = json!([total, "600", omitted, [common, elective]]);
        assert_eq!(result_of(cluster, number).await?, wanted);
    }
    let analysis = cluster.ctl(&["sitting", "analyse", sitting]).await?;
    let had = [0, 200, 600].map(|place| analysis["items"][place]["candidates"].clone());
    ensure!(had == [3, 2, 1], "{had:?}");

    let correction = cluster.file("key.csv", "section,item,dropped\nSubject (social),1,yes\n")?;
    cluster
        .ctl(&["paper", "key", "correct", paper, &correction])
        .await?;
    for (number, max) in [("2", "600"), ("4", "599")] {
        assert_eq!(result_of(cluster, number).await?[1], max);
    }
    Ok(())
}

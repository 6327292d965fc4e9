//! A reserve paper, a cancellation and a resit, through to the exam's result.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use local::{
    demo::relay::Line,
    teacher::{Client, Given},
};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use serde_json::json;
use tests::{
    cluster::Cluster,
    crowd::{self, RETRY_LIMIT, SignIn},
    oracle,
};

use super::{lobby, signed_in, telephone, until, until_prepared};
use crate::staff::{deal_shares, ops, refused, rows};

#[tokio::test(flavor = "multi_thread")]
async fn each_attempt_is_scored_by_the_paper_that_it_began_on() -> Result<()> {
    let districts = ["mumbai", "pune", "nagpur", "nashik"];
    let cluster = Cluster::builder().districts(&districts).start().await?;
    let all = crowd::enrol(&cluster, 2).await?;
    let of = |district: &str| -> Vec<_> { all.iter().filter(|one| one.district == district).collect() };
    plan(&cluster).await?;
    crowd::wait_until_startable(&cluster, &all, SittingId(1)).await?;
    for district in ["pune", "nagpur"] {
        let nodes = cluster.nodes_of(district);
        until_prepared(&nodes).await?;
        until("it has both papers", async || {
            (cluster.node_status(&nodes[0]).await?["ready"] == true)
                .then_some(())
                .context("not ready")
        })
        .await?;
        cluster.wan(district, Line::Cut).await?;
    }
    ops(&cluster, "sitting change 1 --start-late 10m").await?;
    ops(&cluster, "sitting change 1 --paper 2v1 --reason Leak").await?;
    the_reserve_opens_without_a_line(&cluster).await?;
    for (district, sitting) in [("pune", 1), ("mumbai", 2), ("nagpur", 2), ("nashik", 2)] {
        sits(&cluster, of(district)[0], sitting, 2).await?;
        sits(&cluster, of(district)[1], sitting, 0).await?;
    }
    cluster.wan("all", Line::Whole).await?;
    oracle::all_is_delivered(&cluster).await?;
    let first_paper = signed_in(&cluster.nodes_of("pune")[0], of("pune")[0]).await?;
    until("Pune has the change", async || {
        (lobby(&first_paper).await?[0]["board"]["reason"] == "Leak")
            .then_some(())
            .context("not yet")
    })
    .await?;
    ensure!(
        rows(&lobby(&first_paper).await?).count() == 1,
        "who sat the first paper is not offered the reserve"
    );

    let again = of("nashik")[0];
    let resit = format!(
        "sitting resit 1 --candidates {} --paper 3v1 --opens now --closes +1h --reason Flood",
        again.candidate
    );
    refused(ops(&cluster, &resit).await, "two exams at once")?;
    ops(
        &cluster,
        "sitting change 1 --cancel --districts nashik --reason Flood",
    )
    .await?;
    ops(&cluster, &resit).await?;
    ops(&cluster, "paper release 3v1").await?;
    sits(&cluster, again, 3, 1).await?;
    let mut not_named = signed_in(&cluster.nodes_of("nashik")[0], of("nashik")[1]).await?;
    refused(
        not_named.start(SittingId(3)).await.map_err(Into::into),
        "no-such-sitting",
    )?;

    each_has_the_marks_of_their_paper(&cluster, &all).await
}

async fn each_has_the_marks_of_their_paper(cluster: &Cluster, all: &[SignIn]) -> Result<()> {
    let list = results(cluster).await?;
    let shown = |district: &str| {
        all.iter()
            .filter(|one| one.district == district)
            .filter_map(|one| list.get(&one.candidate.to_string()))
            .cloned()
            .collect::<Vec<_>>()
    };
    assert_eq!(
        shown("pune"),
        ["scored: 2 of 2 on 1v1, rank 1", "scored: 0 of 2 on 1v1, rank 5"]
    );
    assert_eq!(
        shown("mumbai"),
        ["scored: 2 of 2 on 2v1, rank 1", "scored: 0 of 2 on 2v1, rank 5"]
    );
    assert_eq!(shown("nagpur"), shown("mumbai"));
    assert_eq!(
        shown("nashik"),
        ["scored: 2 of 4 on 3v1, rank 4", "cancelled:  of  on , rank "]
    );
    Ok(())
}

async fn plan(cluster: &Cluster) -> Result<()> {
    // Sitting n has paper n, whose right option is always the nth. The resit's has twice the marks.
    for (key, marks) in [("A", 1), ("B", 1), ("C", 2)] {
        let csv =
            format!("item,marks,key,stem,a,b,c\n1,{marks},{key},One?,x,y,z\n2,{marks},{key},Two?,u,v,w\n");
        crowd::import_paper(cluster, &format!("{key}.csv"), &csv).await?;
    }
    ops(cluster, "sitting create --exam tet --paper 1v1 --reserve 2v1 --title TET --opens now --closes +1h --duration 30m").await?;
    deal_shares(cluster, "2v1").await?;
    ops(cluster, "paper release 1v1").await?;
    Ok(())
}

async fn the_reserve_opens_without_a_line(cluster: &Cluster) -> Result<()> {
    let node = &cluster.nodes_of("nagpur")[0];
    telephone(&ops(cluster, "sitting codes 1").await?, "nagpur", node).await?;
    let words = |number| -> Result<String> {
        let text = std::fs::read_to_string(cluster.path(format!("shares/paper-2v1-share-{number}.txt")))?;
        Ok(text.split("\n\n").nth(1).context("words")?.to_owned())
    };
    let request = Client::http(None)?.post(format!("http://{}/papers/2v1/unlock", node.operator));
    let opened: serde_json::Value = request
        .json(&json!({ "shares": [words(1)?, words(2)?] }))
        .send()
        .await?
        .json()
        .await?;
    ensure!(opened["already"] == false, "{opened}");
    Ok(())
}

/// Gives so many answers that are right by this sitting's key. The others are right by another paper's.
async fn sits(cluster: &Cluster, who: &SignIn, sitting: u8, right: u16) -> Result<()> {
    let mut client = signed_in(&cluster.nodes_of(&who.district)[0], who).await?;
    until("it alone can be begun", async || {
        let sittings = lobby(&client).await?;
        let open: Vec<_> = rows(&sittings).filter(|one| one["state"] == "open").collect();
        ensure!(matches!(open[..], [one] if one["id"] == sitting && one["released"] == true && one["sealed"].is_object()), "{sittings}");
        Ok(())
    })
    .await?;
    client
        .start_with_retry(SittingId(sitting.into()), RETRY_LIMIT)
        .await?;
    let given = [1, 2].map(|item: u16| {
        let option = if item <= right { sitting } else { sitting % 2 + 1 };
        Given {
            item: ItemNo(item),
            seq: item.into(),
            response: Some(Response::Choice(OptionId(option))),
            marked: false,
        }
    });
    client.save_with_retry(&given, RETRY_LIMIT).await?;
    client
        .submit_with_retry(&format!("{sitting:032x}"), RETRY_LIMIT)
        .await?;
    Ok(())
}

/// Closes the exam, and returns each candidate's status, marks, paper and rank.
async fn results(cluster: &Cluster) -> Result<BTreeMap<String, String>> {
    oracle::all_is_delivered(cluster).await?;
    let rules = "[papers]\n1v1 = 'as-scored'\n2v1 = 'as-scored'\n3v1 = 'as-scored'\n";
    let rules = cluster.file("rules.toml", rules)?;
    ops(cluster, &format!("exam rules tet {rules}")).await?;
    oracle::close(cluster, SittingId(1)).await?;
    for sitting in 1..=3 {
        let report = ops(cluster, &format!("sitting reconcile {sitting}")).await?;
        let mut pune = rows(&report["districts"]).filter(|row| row["name"] == "pune");
        ensure!(
            pune.all(|row| row["absent"] == 0),
            "who sat the first paper is not absent from the reserve: {report}"
        );
    }
    let file = cluster.path("results.csv");
    ops(cluster, &format!("exam results tet --out {}", file.display())).await?;
    let rows = csv::Reader::from_path(file)?.into_deserialize::<BTreeMap<String, String>>();
    rows.map(|row| {
        let row = row?;
        let [number, status, total, max, paper, rank] =
            ["number", "status", "total", "max", "paper", "rank"].map(|column| &row[column]);
        Ok((
            number.clone(),
            format!("{status}: {total} of {max} on {paper}, rank {rank}"),
        ))
    })
    .collect()
}

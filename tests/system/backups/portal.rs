//! A portal's folder is deleted, and its replacement gets the objections and their evidence from the centre.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use base64::{Engine, engine::general_purpose::STANDARD};
use portal::api::NewEvidence;
use protocol::ids::ItemNo;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    portal::{
        Portal,
        sample::{self, EVIDENCE, Sample, ctl},
    },
};

/// This is the largest file that a portal takes.
fn large_evidence() -> Vec<u8> {
    EVIDENCE.iter().copied().cycle().take(2 << 20).collect()
}

pub(super) fn lose(portal: &mut Portal) -> Result<()> {
    portal.kill();
    Ok(fs::remove_dir_all(&portal.data)?)
}

pub(super) fn has_evidence(folder: &Path) -> Result<()> {
    let files = super::sh("find evidence -type f ! -name '*.new'", folder)?;
    ensure!(files.lines().count() == 2, "{}: {files}", folder.display());
    Ok(())
}

pub(super) async fn shown(portal: &Portal, sample: &Sample) -> Result<Value> {
    let mut all = Vec::new();
    for sign_in in &sample.sign_ins {
        all.push(portal.visitor(sign_in).exam("tet").await?.objections);
    }
    Ok(json!(all))
}

pub(super) async fn until_it_shows(
    cluster: &Cluster,
    portal: &Portal,
    sample: &Sample,
    expected: &Value,
) -> Result<()> {
    // Until the portal has the codes, each visit counts as a wrong guess, and soon it asks for proof of work.
    sample::in_step(cluster).await?;
    until("the objections are back", async || {
        let found = shown(portal, sample).await?;
        ensure!(found == *expected, "{found}");
        has_evidence(&portal.data)
    })
    .await
}

pub(super) async fn evidence_opens(cluster: &Cluster) -> Result<()> {
    for (candidate, content) in [(1, EVIDENCE.to_vec()), (3, large_evidence())] {
        let listed = ctl(cluster, &format!("objection show tet 1 --candidate {candidate}")).await?;
        let id = listed["rows"]
            .as_array()
            .into_iter()
            .flatten()
            .find_map(|row| row["evidence"]["id"].as_str())
            .context("no evidence")?;
        ctl(
            cluster,
            &format!("objection evidence tet 1 {id} --out @evidence.pdf"),
        )
        .await?;
        ensure!(fs::read(cluster.path("evidence.pdf"))? == content);
        fs::remove_file(cluster.path("evidence.pdf"))?;
    }
    Ok(())
}

pub(super) async fn is_lost_during_a_round(
    cluster: &Cluster,
    portal: &mut Portal,
    sample: &Sample,
) -> Result<()> {
    sample.objects(portal).await?;
    let [asha, om, ila] = [0, 2, 4].map(|place| portal.visitor(&sample.sign_ins[place]));
    let mut objection = sample::objection("See the atlas", 1);
    ila.object("tet", 1, ItemNo(9), &objection).await?;
    ila.withdraw("tet", 1, ItemNo(9)).await?;
    objection.evidence = NewEvidence::File(STANDARD.encode(large_evidence()));
    om.object("tet", 1, sample::DISPUTED, &objection).await?;
    let mut expected = shown(portal, sample).await?;
    sample::in_step(cluster).await?;
    until("a coordinator has the evidence", async || {
        has_evidence(&cluster.path(cluster.leader().await?))
    })
    .await?;
    lose(portal)?;
    until("all coordinators have it", async || {
        cluster
            .plan
            .coordinators()
            .iter()
            .try_for_each(|one| has_evidence(&one.data))
    })
    .await?;
    evidence_opens(cluster).await?;
    portal.join(cluster, &[]).await?;
    until_it_shows(cluster, portal, sample, &expected).await?;

    // She objects before her list is back, and must end up with both objections.
    fs::remove_file(portal.data.join("objections/tet/1"))?;
    let further = asha
        .object("tet", 1, ItemNo(7), &sample::objection("One more", 1))
        .await?;
    expected[0]
        .as_array_mut()
        .context("no list")?
        .push(json!(further));
    portal.kill();
    portal.start().await?;
    until_it_shows(cluster, portal, sample, &expected).await
}

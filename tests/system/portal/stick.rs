//! The portal without a line: files go there on a stick, and objections come back on one.

use std::fs;

use anyhow::{Context, Result, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::portal::Ground;
use portal::api::{NewEvidence, NewObjection, Objecting, Refusal};
use protocol::ids::ItemNo;
use serde_json::json;
use tests::{
    cluster::{Cluster, until},
    folder::copy_folder,
    portal::{
        Portal,
        sample::{self, EVIDENCE, Sample, ctl},
    },
};

use super::{refused, shown};
use crate::staff;

/// Of the objection that is made there.
pub(super) const TEXT: &str = "My marks were added wrongly";

/// Exports the centre's files to a new folder of this name, and imports that.
pub(super) async fn carry(cluster: &Cluster, portal: &mut Portal, stick: &str) -> Result<()> {
    ctl(cluster, &format!("portal export @{stick}")).await?;
    import(cluster, portal, stick).await
}

/// A running portal notices new files only after a moment. This restarts it, so that it shows all that the import did.
async fn import(cluster: &Cluster, portal: &mut Portal, stick: &str) -> Result<()> {
    let imported = portal
        .command(&["import", &cluster.path(stick).to_string_lossy()])
        .await;
    portal.kill();
    portal.start().await?;
    imported.map(drop)
}

/// The centre has its final result, and the offline portal still has what `old-stick` brought.
pub(super) async fn only_whole_and_newer_files_count(
    cluster: &Cluster,
    online: &Portal,
    offline: &mut Portal,
    sample: &Sample,
) -> Result<()> {
    ctl(cluster, "portal export @stick").await?;
    let whole = fs::read(cluster.path("stick/tet.2.portal"))?;
    let mut flipped = whole.clone();
    flipped[whole.len() / 2] ^= 1;
    copy_folder(&cluster.path("stick"), &cluster.path("damaged-stick"))?;
    for damaged in [&flipped[..], &whole[..whole.len() - 1], &whole[1..], &[]] {
        fs::write(cluster.path("damaged-stick/tet.2.portal"), damaged)?;
        staff::refused(
            import(cluster, offline, "damaged-stick").await,
            "tet.2.portal: refused",
        )?;
        // The schedule has arrived, so the portal knows that the provisional key is outdated.
        let exam = offline.visitor(&sample.sign_ins[1]).exam("tet").await;
        refused(exam, &Refusal::Storage)?;
    }

    offline
        .command(&["import", &cluster.path("stick").to_string_lossy()])
        .await?;
    until("the running portal has the result", async || {
        offline
            .visitor(&sample.sign_ins[1])
            .exam("tet")
            .await?
            .result
            .context("no result")
    })
    .await?;
    for sign_in in &sample.sign_ins {
        let (there, here) = (online.visitor(sign_in), offline.visitor(sign_in));
        let exam = here.exam("tet").await?;
        ensure!(
            json!(exam.result) == json!(there.exam("tet").await?.result),
            "{exam:?}"
        );
        ensure!(json!(here.sheet("tet").await?) == json!(there.sheet("tet").await?));
        ensure!(
            exam.objecting == Objecting::Elsewhere && exam.objections_url.as_ref() == Some(&online.url),
            "{exam:?}"
        );
    }
    let certificate = online.visitor(&sample.sign_ins[0]).certificate("tet").await?;
    super::it_stands(offline, &certificate).await?;

    let before = shown(offline, &sample.sign_ins).await?;
    staff::refused(
        import(cluster, offline, "old-stick").await,
        "tet.schedule.portal: refused, because it is older",
    )?;
    ensure!(
        shown(offline, &sample.sign_ins).await? == before,
        "an older stick changed it"
    );
    Ok(())
}

/// For this, the offline portal becomes the one that takes objections.
pub(super) async fn objections_come_back_once(
    cluster: &Cluster,
    online: &Portal,
    offline: &mut Portal,
    sample: &Sample,
) -> Result<()> {
    let objection = NewObjection {
        ground: Ground::Marks,
        proposed: None,
        text: TEXT.into(),
        evidence: NewEvidence::File(STANDARD.encode(EVIDENCE)),
        replaces: None,
    };
    let object = async |portal: &Portal| {
        portal
            .visitor(&sample.sign_ins[3])
            .object("tet", 2, ItemNo(0), &objection)
            .await
    };
    refused(object(offline).await, &Refusal::Closed)?;
    ctl(
        cluster,
        &format!("portal invite {} --offline --objections", offline.url),
    )
    .await?;
    carry(cluster, offline, "third-stick").await?;
    sample::in_step(cluster).await?;
    refused(object(online).await, &Refusal::Closed)?;
    let stored = object(offline).await?;

    offline
        .command(&["export", &cluster.path("way-back").to_string_lossy()])
        .await?;
    for (new, known) in [(1, 0), (0, 1)] {
        let collected = ctl(cluster, "portal collect @way-back").await?;
        ensure!(
            collected["tet"] == json!({ "new": new, "known": known, "unreadable": [] }),
            "{collected}"
        );
    }
    let listed = ctl(cluster, "objection list tet 2").await?;
    let row = &listed["rows"][0];
    ensure!(
        listed["total"] == 1 && row["text"] == TEXT && row["slip"] == stored.slip,
        "{listed}"
    );
    let id = stored.evidence.context("no evidence")?.id;
    ctl(
        cluster,
        &format!("objection evidence tet 2 {id} --from @way-back --out @carried.pdf"),
    )
    .await?;
    ensure!(fs::read(cluster.path("carried.pdf"))? == EVIDENCE);
    ctl(
        cluster,
        &format!("objection evidence tet 2 {id} --out @collected.pdf"),
    )
    .await?;
    ensure!(fs::read(cluster.path("collected.pdf"))? == EVIDENCE);

    ctl(
        cluster,
        "objection answer tet 2 --candidate 4 --reject --text Recounted",
    )
    .await?;
    carry(cluster, offline, "fourth-stick").await?;
    let exam = offline.visitor(&sample.sign_ins[3]).exam("tet").await?;
    let answer = json!(exam.objections[0].answer);
    ensure!(
        answer == json!({ "text": "Recounted", "is_accepted": false }),
        "{exam:?}"
    );
    Ok(())
}

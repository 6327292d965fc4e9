//! The centre comes back from a backup that has the provisional key, but no objection, new code, notice or result.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    portal::{
        Portal,
        sample::{Sample, ctl},
    },
};

use super::{objected, shown, stick};
use crate::{care, staff};

const SCHEDULE: &str = "tet.schedule.portal";

pub(super) async fn the_portal_stays_ahead(
    cluster: &mut Cluster,
    portal: &mut Portal,
    sample: &Sample,
    backup: &str,
) -> Result<()> {
    let (before, collected) = (shown(portal, &sample.sign_ins).await?, objections(cluster).await?);
    care::restore(cluster, backup).await?;
    until_it_is(cluster, portal, SCHEDULE, "ahead").await?;
    ensure!(
        objections(cluster).await? == collected,
        "the objections came back otherwise"
    );
    ensure!(objected(cluster).await? == json!([[3, 3], [1, 1]]));
    ensure!(
        shown(portal, &sample.sign_ins).await? == before,
        "the restored centre changed the portal"
    );

    // Changing the portal and changing it back makes the centre's file of the board the newer one.
    ctl(cluster, &format!("portal invite {} --offline", portal.url)).await?;
    ctl(cluster, &format!("portal invite {}", portal.url)).await?;
    until_it_is(cluster, portal, "board.portal", "refused").await?;

    // The centre's schedule is the newer one now, and lacks the result that is live.
    ctl(cluster, "portal schedule tet 1 --objections-until +9h").await?;
    until_it_is(cluster, portal, SCHEDULE, "refused").await?;
    staff::refused(
        stick::carry(cluster, portal, "restored-stick").await,
        "it would take back publication",
    )?;
    ensure!(
        shown(portal, &sample.sign_ins).await? == before,
        "a schedule took a result back"
    );
    ensure!(objections(cluster).await? == collected);
    Ok(())
}

/// Those to the provisional key, without the board's answers.
async fn objections(cluster: &Cluster) -> Result<Vec<String>> {
    let page = ctl(cluster, "objection list tet 1 --by-candidate").await?;
    let fields = [
        "candidate",
        "slip",
        "question",
        "text",
        "proposed",
        "evidence",
        "at",
    ];
    let line = |row: &Value| json!(fields.map(|field| &row[field])).to_string();
    let mut all: Vec<_> = staff::rows(&page["rows"]).map(line).collect();
    all.sort();
    Ok(all)
}

/// Also waits until all objections are collected.
async fn until_it_is(cluster: &Cluster, portal: &Portal, name: &str, state: &str) -> Result<()> {
    until(&format!("the portal's {name} is {state}"), async || {
        let output = cluster.ctl_output(&["portal", "status"]).await?;
        let all: Value = serde_json::from_slice(&output.stdout)?;
        let is_so = |file: &Value| file["file"]["name"] == name && file["state"] == state;
        let is_settled = |row: &Value| {
            row["url"] == portal.url
                && row["uncollected"] == json!([])
                && staff::rows(&row["files"]).any(is_so)
        };
        ensure!(staff::rows(&all).any(is_settled), "{all}");
        ensure!(!output.status.success(), "nobody is told of it: {all}");
        Ok(())
    })
    .await
}

//! Registers this PC's node at this PC's address. The node joins at the first start, and moves when the address has
//! changed. Each step checks whether it was done, so an interrupted start resumes.

use std::ffi::OsString;

use anyhow::{Context, Result, ensure};
use daemon::telemetry::say;
use serde_json::{Value, json};

use super::{
    client::{Client, text},
    folder::Folder,
};
use crate::{
    ctl::run_role,
    provision::{self, free_name},
    retry::with_retry,
    role::Role,
};

const DISTRICT: &str = "Campus";
const NODE: &str = "pc-1";

/// Joins or moves the node as needed. If the address that candidates type has changed, it returns the previous one.
pub(super) async fn enrol(folder: &Folder) -> Result<Option<String>> {
    let (client, place) = (Client::new(folder)?, folder.place);
    let before = with_retry(async || {
        let lan = client.get("lan").await?;
        // The coordinator writes its new address into `ops.json` once it has registered that address.
        ensure!(
            folder.context()?.contains(&place.url(place.ports.ops)),
            "it has not taken its address"
        );
        Ok(lan)
    });
    let before = before
        .await
        .context("the main server has not started; see coordinator.log")?;
    folder.copy_context()?;
    folder.save_name(text(&client.get("installation").await?, "name")?)?;
    if !folder.has_node() {
        join(folder, &client).await?;
    }
    with_retry(async || move_here(folder, &client).await).await?;
    let address = folder.typed_address()?;
    client.post("lan/address", json!({ "address": address })).await?;
    Ok(before["address"]
        .as_str()
        .filter(|former| *former != address)
        .map(str::to_owned))
}

async fn join(folder: &Folder, client: &Client) -> Result<()> {
    let district = match client.get("districts").await?.get(0) {
        Some(first) => first.clone(),
        None => client.post("districts", json!({ "name": DISTRICT })).await?,
    };
    // A restored backup still lists the node of the PC that was lost, so remove it. Its last answers may be missing,
    // and its sittings keep waiting for them.
    if row_with(&client.get("nodes").await?, "name", &NODE.into()).is_some()
        && let Err(error) = client
            .delete(&format!("nodes/{NODE}?undelivered=true&replacing=true"))
            .await
    {
        say(format_args!(
            "The former exam server {NODE} is still listed: {error:#}. See \"A new PC\" in the manual."
        ));
    }
    let name = free_name(&client.get("nodes").await?, NODE);
    let invited = client
        .post(
            "nodes/token",
            json!({ "name": name, "district": district["name"] }),
        )
        .await?;
    let (place, ports) = (folder.place, folder.place.ports);
    let flags = [
        format!("--main-server={}", place.at(ports.coordinator_link)),
        format!("--link-address={}", place.at(ports.node_link)),
        format!("--https-address={}", place.at(ports.exam)),
        format!("--public-url={}", place.url(ports.exam)),
    ];
    let directory = folder.path.join("node");
    provision::join(
        Role::Node,
        &directory,
        flags.map(OsString::from).into(),
        text(&invited, "token")?,
    )
    .await?;
    Ok(store::whole_file::sync_parent(&directory)?)
}

async fn move_here(folder: &Folder, client: &Client) -> Result<()> {
    let (status, nodes) = (client.node_status().await?, client.get("nodes").await?);
    let row = row_with(&nodes, "id", &status["node"]["id"]).with_context(|| {
        format!(
            "this PC's exam server was removed. To get a new one, stop Pariksha, and move {}/node away",
            folder.path.display()
        )
    })?;
    let place = folder.place;
    let url = place.url(place.ports.exam);
    if row["candidate_url"] == url && row["link_address"] == place.at(place.ports.node_link) {
        return Ok(());
    }
    let data = folder.path.join("node");
    run_role(
        Role::Node,
        vec![
            "move".into(),
            "--data".into(),
            data.into(),
            "--public-url".into(),
            url.into(),
        ],
    )
    .await
}

fn row_with<'a>(rows: &'a Value, field: &str, value: &Value) -> Option<&'a Value> {
    rows.as_array()?.iter().find(|row| row[field] == *value)
}

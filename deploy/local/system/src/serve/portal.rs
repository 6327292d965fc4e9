//! Invites and sets up the portal on which a class sees its marks. It listens on loopback, and the node forwards to it.

use std::{
    ffi::OsString,
    net::{Ipv4Addr, SocketAddr},
};

use anyhow::Result;
use daemon::local_portal;
use serde_json::json;

use super::{
    client::{Client, text},
    folder::Folder,
};
use crate::{provision::make, role::Role};

const METRICS_HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 3);

/// Returns the portal's loopback address. It reuses the number of the operator port, which is unique among the
/// installations on a machine, so `serve.toml` needs no further port.
pub(super) fn address(folder: &Folder) -> SocketAddr {
    (local_portal::HOST, folder.place.ports.operator).into()
}

fn url(folder: &Folder) -> String {
    format!("http://{}", address(folder))
}

/// Returns whether the portal is set up for the current ports.
pub(super) fn is_set_up(folder: &Folder) -> bool {
    let settings = std::fs::read_to_string(folder.path.join("portal/portal.toml"));
    settings.is_ok_and(|text| text.contains(&format!("\"{}\"", address(folder))))
}

/// Invites and sets up the portal, unless its data directory is already set up. A portal that an officer has removed is
/// therefore not invited again.
pub(super) async fn set_up(folder: &Folder) -> Result<()> {
    if is_set_up(folder) {
        return Ok(());
    }
    let (client, own) = (Client::new(folder)?, url(folder));
    let invited = client.post("portals", json!({ "url": own })).await?;
    // A restored backup lists the portal of the old PC, which may have had other ports.
    for row in client.get("portals").await?.as_array().into_iter().flatten() {
        let other = text(row, "url")?;
        if other != own && local_portal::is_url(other) {
            client.post("portals/remove", json!({ "url": other })).await?;
        }
    }
    // Pass the invitation in a file, because any user of this PC could read it among a program's arguments.
    let invitation = tempfile::NamedTempFile::new_in(&folder.path)?;
    std::fs::write(&invitation, text(&invited, "invitation")?)?;
    let flags = [
        format!("--invitation={}", invitation.path().display()),
        "--behind-proxy".to_owned(),
        format!("--listen={}", address(folder)),
        format!("--metrics-listen={METRICS_HOST}:{}", address(folder).port()),
    ];
    let directory = folder.path.join("portal");
    make(
        Role::Portal,
        &directory,
        "setup",
        flags.map(OsString::from).into(),
    )
    .await?;
    Ok(store::whole_file::sync_parent(&directory)?)
}

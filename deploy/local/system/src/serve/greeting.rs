//! What `serve` and `setup` print once the installation answers.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::Value;
use upkeep::{Verdict, machine};

use super::{
    client::{self, Client, trusting},
    folder::Folder,
    interfaces::{Interface, Interfaces},
};
use crate::{invocation::to_type, retry::with_retry};

/// How long to wait for the servers to present certificates from the LAN CA. The wait is limited, because a server that
/// was given its own certificate never does.
const CERTIFICATES_WITHIN: Duration = Duration::from_secs(30);

/// Builds the greeting, or fails if the installation is not ready. `former` is the address that candidates typed before
/// this start, if it has changed. `last_words` is the closing sentence.
pub(super) async fn text(folder: &Folder, former: Option<&str>, last_words: &str) -> Result<String> {
    let (client, address) = (Client::new(folder)?, folder.typed_address()?);
    let lan = client.get("lan").await?;
    ensure!(
        lan["address"] == address,
        "the exam server is not registered at {address} yet"
    );
    client.node_status().await?;
    // Wait for the final certificates. Somebody who accepted the browser's warning for an earlier one would be warned
    // again a moment later.
    if lan["certifies_address"] != false {
        let _ = tokio::time::timeout(CERTIFICATES_WITHIN, wait_for_certificates(folder, &lan)).await;
    }
    let installation = client.get("installation").await?;
    let console = folder.place.url(folder.place.ports.console);
    let mut lines = vec![
        format!("\n{} runs on this PC.\n", client::text(&installation, "name")?),
        format!("  Console:          {console}"),
    ];
    // In strict mode the ops API's token is refused for this request. Accounts already exist in that case, so no link
    // for the first account is needed.
    if let Some(path) = client.get("one-pc/first-link").await.unwrap_or_default()["path"].as_str() {
        lines.push(format!("  First account:    {console}{path}"));
    }
    lines.extend([
        format!("  Candidates type:  {address}"),
        format!(
            "  Time zone:        {}",
            client::text(&client.get("zone").await?, "name")?
        ),
        format!("  Command line:     {}\n", to_type(&folder.path, "ctl status")),
        about_the_warning(&lan)?,
    ]);
    if let Some(former) = former {
        lines.push(format!(
            "THE ADDRESS HAS CHANGED from {former} to {address}. Tell the candidates, or print new slips in the console.\nTheir numbers \
             and access codes stay the same. To avoid this, give this PC a fixed address in the router.\nWhoever sat at the old address \
             signs in at the new one within ten minutes, presses Continue here, and checks their last answers.\n"
        ));
    }
    let chosen = folder.place.chosen_address;
    if former.is_some() && folder.place.address != chosen {
        lines.push(format!(
            "Pariksha returns to {chosen} by itself when this PC has that address again and nobody sits.\n"
        ));
    }
    if folder.place.address.is_loopback() {
        lines.push("Only this PC reaches that address. For an exam, start with --address and the PC's address in the network.\n".to_owned());
    }
    if let Some(remedy) = Interfaces::read()
        .get(folder.place.address)
        .and_then(Interface::nat_remedy)
    {
        lines.push(format!(
            "WARNING: other computers probably cannot reach {address}.\n{remedy}\n"
        ));
    }
    if installation["time_unconfirmed"] == true {
        lines.push("CONFIRM THE TIME in the console. This PC has started without network time, so planned sittings wait for you.\n".to_owned());
    }
    let faults = machine::storage(&folder.path)
        .into_iter()
        .filter(|finding| finding.verdict == Verdict::Fault);
    lines.extend(faults.map(|fault| format!("WARNING: {}\n", fault.said)));
    lines.push(format!("Ready. {last_words}"));
    Ok(lines.join("\n"))
}

fn about_the_warning(lan: &Value) -> Result<String> {
    let remedy = if lan["certifies_address"] == false {
        "Pariksha's certificate cannot end the warning at this address.\nFor that, give this PC a private address: one that begins with 10, \
         172.16 to 172.31, or 192.168.".to_owned()
    } else {
        format!(
            "The certificate that ends the warning has the fingerprint\n  {}",
            client::text(lan, "fingerprint")?
        )
    };
    Ok(format!(
        "A browser warns at its first visit: press Advanced, and go on. {remedy}\n"
    ))
}

async fn wait_for_certificates(folder: &Folder, lan: &Value) -> Result<()> {
    let (browser, place) = (trusting(client::text(lan, "certificate")?)?, folder.place);
    for port in [place.ports.exam, place.ports.console] {
        with_retry(async || Ok(browser.head(place.url(port)).send().await?)).await?;
    }
    Ok(())
}

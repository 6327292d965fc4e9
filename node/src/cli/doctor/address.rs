//! Checks that this node is at its registered address, and that the hall's name server resolves its name.

use std::net::{IpAddr, SocketAddr};

use protocol::feed::NodeEntry;
use upkeep::{Finding, machine};

use crate::{
    admin::Diagnostics, app::config::NodeSettings, cli::link_host, identity::web_certificate::address_in,
    peers::occupant::Occupant,
};

const SUBJECT: &str = "address";

pub(super) async fn finding(diagnostics: &Diagnostics, own: &NodeEntry, settings: &NodeSettings) -> Finding {
    let url = &own.candidate_url;
    let registered = own
        .link_address
        .parse::<SocketAddr>()
        .ok()
        .map(|address| address.ip());
    let good = Finding::good(SUBJECT, format!("Candidates open {url}"));
    if diagnostics.occupant == Some(Occupant::Itself) {
        return good;
    }
    if let Some(lost) = registered.filter(|address| !machine::is_here(*address)) {
        return elsewhere(lost, diagnostics, own).await;
    }
    if let Some(lost) = lost_address_in(url) {
        let message = format!(
            "Candidates are sent to {lost}, which is not this machine's address. Unless a router leads them here, give it that address again, or:"
        );
        return Finding::warning(SUBJECT, message, move_command(diagnostics, url).await);
    }
    // If the node serves DNS itself, the `names` check covers the name.
    let Some(name) = link::web::name_in(url).filter(|_| !settings.names.answer) else {
        return good;
    };
    if link_host::own_address_of(&name).await.is_some() {
        return good;
    }
    let here = link_host::host_of(&own.link_address);
    Finding::warning(
        SUBJECT,
        format!(
            "The name server does not lead {name} to {here}. Enter it there, or let the exam servers answer it:"
        ),
        "sudo pariksha-node config set names.answer true && sudo systemctl restart pariksha-node",
    )
}

async fn elsewhere(lost: IpAddr, diagnostics: &Diagnostics, own: &NodeEntry) -> Finding {
    let advice = match &diagnostics.occupant {
        Some(Occupant::Copy) => {
            let message = format!(
                "This exam server is registered at {lost}, and another machine runs there as {}: this disk may be a copy of that one. A copy \
                 must not run. Turn it off, and see \"A disk was copied\" in recover.md.",
                own.name
            );
            return Finding::fault(SUBJECT, message, "sudo systemctl disable --now pariksha-node");
        }
        Some(Occupant::Peer(peer)) => format!(
            "{peer} has it now. Have the router give each exam server a fixed address. Give both their old ones again, or ask the doctor at {peer} too, and here:"
        ),
        Some(Occupant::Nobody | Occupant::Itself) => "Give it that address again, or:".to_owned(),
        // The running node is of an earlier version, which does not check who is at that address.
        None => "If its disk was copied from an exam server that still runs, see recover.md. Otherwise give it that address again, or:".to_owned(),
    };
    let message = format!("Others look for this exam server at {lost}, which is not its address. {advice}");
    Finding::fault(
        SUBJECT,
        message,
        move_command(diagnostics, &own.candidate_url).await,
    )
}

/// Returns the IP address in `url`, if it has one and this machine does not own it.
fn lost_address_in(url: &str) -> Option<IpAddr> {
    address_in(url).filter(|address| !machine::is_here(*address))
}

async fn move_command(diagnostics: &Diagnostics, url: &str) -> String {
    let mut url = url.to_owned();
    if let Some(lost) = lost_address_in(&url) {
        // With several network cards in unknown networks, only a person knows which is the hall's, so print a
        // placeholder.
        let only = || match machine::addresses()[..] {
            [only] => link_host::as_host(only),
            _ => "ADDRESS".to_owned(),
        };
        let now = link_host::of_member(diagnostics).await.unwrap_or_else(only);
        url = url.replacen(&link_host::as_host(lost), &now, 1);
    }
    format!("sudo pariksha-node move --public-url {url}")
}

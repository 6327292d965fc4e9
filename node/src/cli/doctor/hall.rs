//! The doctor's checks for the hall: whether its browsers can find this node, trust its certificate and display its
//! fonts, and the state of the peers.

use protocol::{
    feed::NodeEntry,
    wire::{
        peer::Seen,
        renewal::{URGENT_DAYS, days_until},
    },
};
use upkeep::{Finding, Verdict, block_on};

use super::{address, firewall, local_network, names};
use crate::{
    admin::Diagnostics,
    app::config::NodeSettings,
    http,
    peers::requests::{Unanswered, page_address},
    service::Report,
};

const RENEW: &str = "sudo parikshactl web renew --help";

pub(super) fn font(settings: &http::Settings) -> Finding {
    if settings.devanagari_font.is_file() {
        return Finding::good("fonts", "Devanagari is there for computers that lack it.");
    }
    let message = "There is no Devanagari font for computers that lack one.";
    Finding::warning("fonts", message, "sudo apt install fonts-noto-core")
}

pub(super) fn findings(
    diagnostics: &Diagnostics,
    status: &Report,
    settings: &NodeSettings,
) -> anyhow::Result<Vec<Finding>> {
    let Some(own) = &diagnostics.own else {
        return Ok(Vec::new());
    };
    let mut findings = block_on(reachability(diagnostics, status, settings))?;
    let of_others = findings.split_off(1);
    let is_elsewhere = findings[0].verdict == Verdict::Fault;
    findings.push(https(diagnostics, own, settings));
    let peers: Vec<&NodeEntry> = diagnostics.others.iter().map(|(peer, _)| peer).collect();
    if settings.names.answer && !is_elsewhere {
        findings.push(block_on(names::finding(&settings.names, own, &peers))?);
    }
    if !peers.is_empty() {
        let nodes = [&[own], &peers[..]].concat();
        findings.extend(block_on(local_network::finding(&settings.names, &nodes))?);
    }
    findings.extend(of_others);
    if diagnostics.others.is_empty() && !diagnostics.is_only_pc {
        let message = "There is no second exam server here, so each answer is on one disk at first. On the second machine:";
        findings.push(Finding::warning(
            "other node",
            message,
            "sudo pariksha-node setup",
        ));
    }
    Ok(findings)
}

/// Checks whether the hall and the peers can reach this node. The first finding is always the one about its address.
pub(super) async fn reachability(
    diagnostics: &Diagnostics,
    status: &Report,
    settings: &NodeSettings,
) -> Vec<Finding> {
    let Some(own) = &diagnostics.own else {
        return Vec::new();
    };
    let mut findings = vec![address::finding(diagnostics, own, settings).await];
    // The peers dial an address that this node no longer has, so their observations are meaningless.
    if findings[0].verdict == Verdict::Fault {
        return findings;
    }
    for (peer, seen) in &diagnostics.others {
        findings.extend(other(own, peer, seen.as_ref(), status));
    }
    if diagnostics.others.iter().all(|(_, seen)| seen.is_err()) {
        findings.extend(firewall::finding(own, settings.http.https_address).await);
    }
    findings
}

fn https(diagnostics: &Diagnostics, own: &NodeEntry, settings: &NodeSettings) -> Finding {
    let remedy = match &settings.http.certificate_file {
        Some(file) => format!("sudo install -o pariksha -m 600 CHAIN.pem {}", file.display()),
        None => RENEW.to_owned(),
    };
    let who = if remedy == RENEW {
        "Tell the board, which begins with this:"
    } else {
        "Put a good one there."
    };
    let lacks = "Browsers warn, and the page cannot be loaded again while this exam server is down.";
    match (
        &diagnostics.web.trouble,
        diagnostics.web.ends.map(|ends| days_until(ends, diagnostics.now)),
    ) {
        (Some(why), _) => Finding::warning(
            "https",
            format!("The newest certificate for browsers is not used: {why}. {who}"),
            remedy,
        ),
        (None, Some(..0)) => Finding::fault(
            "https",
            format!("The certificate for browsers has ended. {who}"),
            remedy,
        ),
        (None, Some(days @ 0..=URGENT_DAYS)) => Finding::warning(
            "https",
            format!("The certificate for browsers ends in {days} days. {who}"),
            remedy,
        ),
        (None, Some(days)) => Finding::good(
            "https",
            format!("The certificate for browsers is good for {days} days."),
        ),
        (None, None) if link::web::name_in(&own.candidate_url).is_some() => Finding::warning(
            "https",
            format!("There is no certificate that browsers trust. {lacks} {who}"),
            remedy,
        ),
        (None, None) => {
            let message =
                format!("{lacks} A certificate that they trust needs a name; ask the board for one.");
            Finding::warning(
                "https",
                message,
                "sudo pariksha-node move --public-url https://NAME",
            )
        }
    }
}

fn other(
    own: &NodeEntry,
    peer: &NodeEntry,
    seen: Result<&Seen, &Unanswered>,
    status: &Report,
) -> Vec<Finding> {
    let name = &peer.name;
    let seen = match seen {
        Ok(seen) => seen,
        Err(Unanswered::Earlier) => {
            return vec![Finding::warning(
                "other node",
                format!("{name} runs an earlier version. There:"),
                "sudo pariksha-node upgrade",
            )];
        }
        Err(Unanswered::Silent) => return vec![silent(peer, status)],
    };
    let confirms = status.peers.iter().any(|one| one.id == peer.id && one.confirming);
    let mut findings = vec![match &seen.page_trouble {
        None if !confirms => {
            let message = format!(
                "{name} answers, but does not confirm copies: it has just started, or its disk is slow or full. There:"
            );
            Finding::warning("other node", message, "sudo pariksha-node doctor")
        }
        Some(why) => {
            let page = page_address(own).unwrap_or_default();
            let message = format!(
                "{name} cannot open this exam server's exam page at {page} ({why}), so the hall cannot either. Open the port in the firewall. If that is ufw:"
            );
            Finding::fault(
                "other node",
                message,
                format!(
                    "sudo ufw allow {}/tcp",
                    page.rsplit(':').next().unwrap_or_default()
                ),
            )
        }
        None => Finding::good(
            "other node",
            format!("{name} confirms copies, and reaches this exam server's exam page."),
        ),
    }];
    if seen.version != status.version {
        let message = format!(
            "{name} runs {}, this exam server {}. At the older one:",
            seen.version, status.version
        );
        findings.push(Finding::warning("version", message, "sudo pariksha-node upgrade"));
    }
    findings
}

fn silent(peer: &NodeEntry, status: &Report) -> Finding {
    let NodeEntry {
        name, link_address, ..
    } = peer;
    let is_stranger = status
        .peers
        .iter()
        .any(|one| one.id == peer.id && one.never_linked);
    let message = if is_stranger {
        format!(
            "{name} does not answer at {link_address} (UDP), and this exam server has never had its answers. If {name} runs, let nobody begin here \
             until they are linked. Without a line, it may need a new bundle. There:"
        )
    } else {
        format!(
            "{name} does not answer at {link_address} (UDP), so each answer is on one disk at first. There:"
        )
    };
    Finding::warning("other node", message, "sudo pariksha-node doctor")
}

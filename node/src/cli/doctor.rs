//! `doctor`: examines this machine, queries the running node and probes the connection to the centre. It also works
//! without a WAN connection or a running service, and changes nothing. `support-bundle` writes the same findings to a
//! file, with status, settings and metrics.

mod address;
pub(super) mod checkup;
mod firewall;
mod hall;
mod local_network;
mod names;
mod removed;

use std::net::SocketAddr;

use anyhow::anyhow;
use daemon::{Clock, SystemClock, stdout};
use link::{Identity, IdentityError, PeerName, TrustAnchor};
use protocol::{ids::NodeId, time::Instant};
use upkeep::{
    Finding, Findings, Package, block_on,
    bundle::{self, Bundle},
    centre::Reachability,
    machine,
};

use super::{Failure, operator_port::NodeArgs};
use crate::{app::config::NodeSettings, feed::Feed, reason::ReasonKind, service::Report, ship::Backlog};

const RENEW: &str = "sudo pariksha-node renew request --out node.request";

const IMPORT: &str = "sudo pariksha-node feed import FILE";

/// The flags of `support-bundle`.
#[derive(Debug, clap::Args)]
pub(super) struct Bundled {
    #[command(flatten)]
    here: NodeArgs,
    #[command(flatten)]
    bundle: bundle::Flags,
}

pub(super) fn run(here: &NodeArgs) -> Result<(), Failure> {
    let findings = findings(here)?;
    stdout::line(findings.shown(here.json))?;
    if findings.are_sound() {
        Ok(())
    } else {
        Err(anyhow!("the lines with FAULT say what to do").into())
    }
}

pub(super) fn bundle(Bundled { here, bundle }: &Bundled) -> Result<(), Failure> {
    Package::NODE.may_be_read(&here.place.data)?;
    let mut text = Bundle::default();
    text.add("doctor", findings(here).map(|found| found.shown(false)));
    let status = here.status().map_err(|failure| failure.error);
    text.add(
        "status",
        status.and_then(|status| Ok(serde_json::to_string_pretty(&status)?)),
    );
    let settings = here.layers().and_then(|layers| Ok(layers.show()?));
    text.add(
        "settings",
        settings.map(|all| all.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")),
    );
    text.add("metrics", metrics(here));
    Ok(text.write(Package::NODE, &here.place.data, bundle)?)
}

fn metrics(here: &NodeArgs) -> anyhow::Result<String> {
    let url = format!(
        "http://{}/metrics",
        here.address().map_err(|failure| failure.error)?
    );
    let client = super::operator_port::client()
        .timeout(super::operator_port::CARE_MAX)
        .build()?;
    Ok(block_on(async { client.get(url).send().await?.text().await })??)
}

pub(super) fn findings(here: &NodeArgs) -> anyhow::Result<Findings> {
    examine(
        here,
        Package::NODE.serves(&here.place.data).then_some(Package::NODE),
    )
}

/// Runs all checks. With `package` set to `None`, it skips the checks of the installation, which a process inside the
/// service's sandbox would misjudge.
pub(super) fn examine(here: &NodeArgs, package: Option<Package>) -> anyhow::Result<Findings> {
    let (data, settings) = (here.place.data(), here.layers()?.load::<NodeSettings>()?);
    let mut findings = Findings(package.map_or_default(Package::findings));
    findings.add(machine::node_disk(&data.0));
    findings.add([upkeep::encryption::check(&data.0, "names, photos and answers")]);
    findings.add([hall::font(&settings.http)]);
    let identity = match Identity::load(&data.identity()) {
        Ok(identity) => identity,
        Err(error) => {
            let message = match error {
                IdentityError::Missing(_) => "This machine is not an exam server yet.".to_owned(),
                other => format!("{other}."),
            };
            findings.add([Finding::fault("joined", message, "sudo pariksha-node setup")]);
            return Ok(findings);
        }
    };
    findings.add(package.map(Package::starts_with_the_machine));
    let status = here.status().ok();
    if let (PeerName::Node(own), true) = (identity.name(), Feed::was_removed(&data.0)) {
        // This node was removed, so the remaining checks are irrelevant.
        findings.add(removed::findings(&data, NodeId(own), status.as_ref()));
        return Ok(findings);
    }
    if let Some(status) = &status {
        findings.add(machine::open_files(Package::NODE, &data.0));
        let mut kinds = status.reason_kinds.iter().copied();
        findings.add(status.reasons.iter().map(|why| not_ready(kinds.next(), why)));
    } else if let Some(another) = here.another_server() {
        findings.add([another]);
    } else {
        let tcp = [settings.http.https_address, settings.operator.address];
        let ports = || machine::ports(&tcp, &[settings.link.address]);
        findings.add(machine::silent_service(Package::NODE, ports));
    }
    let diagnostics = status.as_ref().and_then(|_| here.diagnostics().ok());
    let now = diagnostics
        .as_ref()
        .map_or(Instant(SystemClock.wall_ms()), |diagnostics| diagnostics.now);
    findings.add([machine::certificate(&identity, now, RENEW)]);
    let listed = diagnostics.as_ref().filter(|_| settings.link.follow_directory);
    let listed = listed.map_or(&[][..], |diagnostics| &diagnostics.coordinators);
    findings.add(centre(listed, &identity, &settings, status.as_ref())?);
    if let (Some(diagnostics), Some(status)) = (&diagnostics, &status) {
        findings.add(hall::findings(diagnostics, status, &settings)?);
    }
    Ok(findings)
}

/// Probes the centre at the addresses `listed` in the feed. The configured addresses, which may be years old, are
/// reported only if none of the listed ones answers.
fn centre(
    listed: &[String],
    identity: &Identity,
    settings: &NodeSettings,
    status: Option<&Report>,
) -> anyhow::Result<Vec<Finding>> {
    if let Some(backlog) = status.and_then(|status| status.wan.backlog) {
        // The centre is answering, and probes would take bandwidth from the backlog for half a minute.
        return Ok(vec![slow_line(backlog)]);
    }
    if let Some(address) = status.and_then(|status| status.wan.refused.as_ref()) {
        // A probe cannot tell a replaced centre from the current one, and would call the line good.
        let message = format!(
            "The main server at {address} was replaced by a restore or a recovery, and runs again. This exam server refuses it, so answers \
             wait here. Ask the board to stop it, and to start the new one. Only if the board says that the restore was a mistake:"
        );
        return Ok(vec![Finding::warning(
            "centre",
            message,
            "sudo pariksha-node forget-restores",
        )]);
    }
    let known = TrustAnchor::Trusted(identity.authorities().clone());
    let to = |coordinators| Reachability::to(coordinators, &known, None, &settings.link.limits);
    let way = block_on(async {
        // Each probe costs seconds on a slow line, so skip the configured addresses if they are all listed.
        if settings.link.coordinators.iter().all(|set| listed.contains(set)) {
            return to(listed).await;
        }
        let (listed, set) = tokio::join!(to(listed), to(&settings.link.coordinators));
        if listed.answering().is_empty() {
            set
        } else {
            listed
        }
    })?;
    let by_address = "sudo pariksha-node config set link.coordinators ADDRESS:7400 && sudo systemctl restart pariksha-node";
    let mut findings = Vec::from_iter(way.names(by_address));
    // An unreachable centre is only a warning, because exams continue without it.
    findings.extend(way.lines(Finding::warning));
    findings.push(way.clock(&status.map_or_default(|status| status.zone.clone())));
    if status.is_some_and(|status| status.wan.state != "connected") && !way.answering().is_empty() {
        findings.push(not_linked(&way, settings.link.address));
    }
    Ok(findings)
}

/// Explains why the probes reach the centre while the node is not connected. The probes have their own sockets, so they
/// can succeed where a link that is bound to one address cannot.
fn not_linked(way: &Reachability, bound: SocketAddr) -> Finding {
    let own = env!("CARGO_PKG_VERSION");
    if let Some(other) = way.versions().into_iter().find(|version| version != own) {
        let message = format!(
            "The main server runs {other}, and this exam server {own}. Answers wait here until both have one version. Install {other} here, and then:"
        );
        return Finding::warning("centre", message, "sudo pariksha-node upgrade");
    }
    if !bound.ip().is_unspecified()
        && way
            .answering_addresses()
            .all(|address| address.is_ipv4() != bound.is_ipv4())
    {
        let family = if bound.is_ipv4() { "IPv6" } else { "IPv4" };
        let message = format!(
            "The main server answers by {family}, which this exam server cannot use while link.address is {bound}."
        );
        let remedy = format!(
            "sudo pariksha-node config set link.address 0.0.0.0:{} && sudo systemctl restart pariksha-node",
            bound.port()
        );
        return Finding::warning("centre", message, remedy);
    }
    let message = "The main server answers, but this exam server is not linked to it. Look again in a minute; then see why.";
    Finding::warning("centre", message, "sudo journalctl -u pariksha-node -n 20")
}

/// Warns about a shipping backlog. No answer is at risk, but the centre cannot score answers that it lacks.
fn slow_line(backlog: Backlog) -> Finding {
    let message = format!(
        "The line does not keep up: {backlog}. Leave this machine on. If that takes too long, carry the answers on a USB drive:"
    );
    Finding::warning(
        "line",
        message,
        "sudo pariksha-node log export --out answers.export",
    )
}

/// Converts one of the node's reasons for not being ready into a fault, with the command that helps.
fn not_ready(kind: Option<ReasonKind>, reason: &str) -> Finding {
    let remedy = match kind.unwrap_or(ReasonKind::Other) {
        ReasonKind::Clock => "sudo pariksha-node clock confirm",
        ReasonKind::Certificate => RENEW,
        ReasonKind::WebCertificate => "sudo parikshactl web renew --help",
        ReasonKind::Peer => IMPORT,
        ReasonKind::Version => "sudo pariksha-node upgrade --back",
        ReasonKind::Disk => "df -h /var/lib/pariksha-node; df -i /var/lib/pariksha-node",
        ReasonKind::Other => "sudo pariksha-node status",
    };
    Finding::fault("exams", format!("Not ready: {reason}."), remedy)
}

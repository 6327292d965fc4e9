//! `setup`: takes a machine from the installed package to "Ready". Every possible check runs before the one-time token
//! is used, so the user can fix a reported fault and run the same command again.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    time::Duration,
};

use anyhow::{Result, anyhow, ensure};
use daemon::stdout;
use link::{Fingerprint, Identity, Limits, TrustAnchor};
use protocol::wire::{invitation::Invitation, join::Newcomer};
use upkeep::{
    Differences, Finding, Findings, Outcome, Package, Verdict, block_on,
    centre::{self, Reachability},
    machine, prompt, within,
};

use super::{
    Failure, doctor,
    join::{self, Join},
    link_host,
    operator_port::NodeArgs,
};
use crate::{
    app::config::{DataDirectory, NodeSettings},
    identity::join::HTTPS_CERTIFICATE_FILE,
};

/// How long `setup` waits for the node to become ready and to connect to its peers.
const READY_WITHIN: Duration = Duration::from_mins(1);

/// The flags of `setup`.
#[derive(Debug, clap::Args)]
pub(super) struct Setup {
    /// The invitation, or its file. Without it, it is taken from a USB drive, or asked for.
    invitation: Option<String>,
    /// The host name that candidates type, if not that of the invitation.
    #[arg(long = "host", value_name = "HOST")]
    name: Option<String>,
    /// This machine's address in the hall, where it has several.
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// The port of the exam page [default: 443].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,
    /// An address of the main server, beside those in the invitation.
    #[arg(long = "main-server", value_name = "HOST:PORT")]
    centre: Vec<String>,
    /// Go on although the data will not outlast a restart. For trials only: the doctor and Readiness still call it a fault.
    #[arg(long)]
    allow_volatile_data: bool,
}

pub(super) fn run(flags: &Setup) -> Result<Outcome, Failure> {
    Package::NODE.may_be_changed("setup")?;
    let here = NodeArgs::packaged();
    let outcome = if here.place.data().identity().join(link::CERTIFICATE_FILE).exists() {
        refuse_differences(flags, &here.place.data())?;
        stdout::line("This machine has joined already, and keeps its data. No invitation is used.")?;
        ensure_nothing_in_the_way(&here, flags)?;
        Outcome::changed_if(!Package::NODE.is_in_service())
    } else {
        let welcome = join::joined(&checked(flags)?)?;
        stdout::line(format_args!("Joined as {}. The service starts.", welcome.name))?;
        Outcome::Changed
    };
    Package::NODE.enable()?;
    stdout::line("Waiting for the main server and the other exam server, a minute at most …")?;
    // A timeout is not an error here, because the doctor's findings below report what is still missing.
    within(READY_WITHIN, || {
        here.status().is_ok_and(|status| {
            status.ready
                && status
                    .peers
                    .iter()
                    .all(|peer| peer.confirming && !peer.never_linked)
        })
    });
    if let Some(venue) = here.status().ok().and_then(|status| status.venue) {
        stdout::line(format_args!("This exam server serves the exam centre {venue}."))?;
    }
    let mut findings = doctor::findings(&here)?;
    let is_accepted = flags.accepts(&mut findings);
    stdout::line(findings.shown(false))?;
    if is_accepted {
        Ok(outcome)
    } else {
        Err(anyhow!("the lines with FAULT say what to do").into())
    }
}

impl Setup {
    /// Returns whether every fault in `findings` is allowed by a flag. If a flag could allow a fault but is not set,
    /// the fault's text is extended to name it.
    fn accepts(&self, findings: &mut Findings) -> bool {
        let mut is_accepted = true;
        for finding in findings
            .0
            .iter_mut()
            .filter(|finding| finding.verdict == Verdict::Fault)
        {
            let is_volatile = finding.subject == machine::VOLATILE;
            if is_volatile && !self.allow_volatile_data {
                finding
                    .said
                    .push_str(" For a trial without real candidates, add --allow-volatile-data.");
            }
            is_accepted &= is_volatile && self.allow_volatile_data;
        }
        is_accepted
    }
}

/// Fails if the node in `data` is otherwise than the flags that were given ask for.
fn refuse_differences(flags: &Setup, data: &DataDirectory) -> Result<()> {
    let mut differences = Differences::default();
    if let Some(given) = &flags.invitation {
        let (identity, token) = (
            Identity::load(&data.identity())?,
            prompt::invitation(Some(given))?.token,
        );
        prompt::refuse_another_centre(Package::NODE, &identity, &token)?;
        differences.compare_token(&identity, &token);
    }
    if let Some(port) = flags.port {
        differences.compare(
            "--port",
            join::written_settings(data)?.http.https_address.port(),
            port,
        );
    }
    let hosts = Vec::from_iter(
        flags
            .name
            .iter()
            .cloned()
            .chain(flags.address.map(|one| one.to_string())),
    );
    differences.compare_hosts(&data.identity().join(HTTPS_CERTIFICATE_FILE), &hosts)?;
    differences.refuse(&data.0, join::HOW_TO_DIFFER).map(drop)
}

/// Fails if the package has faults, or if a manually installed node is in the way: it still runs on the data directory,
/// or systemd would start it instead of the package's.
fn ensure_nothing_in_the_way(here: &NodeArgs, flags: &Setup) -> Result<()> {
    let mut findings = Findings(Package::NODE.findings());
    let storage = machine::storage(Package::NODE.data.as_ref()).into_iter();
    findings.add(storage.filter(|finding| finding.subject == machine::VOLATILE));
    ensure!(
        flags.accepts(&mut findings),
        "nothing was changed.\n{}",
        findings.shown(false)
    );
    let is_ours = Package::NODE.systemctl("is-active").is_ok();
    ensure!(
        is_ours || here.status().is_err(),
        "an exam server runs here outside the service; stop it when nobody sits"
    );
    Ok(())
}

/// Checks this machine and its connection to the centre, and returns the arguments for joining. Fails if something must
/// be fixed first.
fn checked(flags: &Setup) -> Result<Join> {
    let mut invitation = prompt::invitation(flags.invitation.as_deref())?;
    ensure!(
        matches!(invitation.token.newcomer, Newcomer::Node(_)),
        "this invitation is for a machine of the main server; ask the board for one of `parikshactl node invite`"
    );
    invitation.coordinators.splice(..0, flags.centre.iter().cloned());
    if invitation.coordinators.is_empty() {
        invitation.coordinators.push(prompt::ask(
            "Where is the main server (HOST:PORT)?",
            "--main-server HOST:PORT",
        )?);
    }
    // Try a coordinator on this machine first, because only that one can let a node share its address.
    invitation.coordinators.sort_by_cached_key(|one| {
        !one.parse::<SocketAddr>()
            .is_ok_and(|one| machine::is_here(one.ip()))
    });
    let (host, port) = (
        flags.name.clone().or_else(|| invitation.host.clone()),
        flags.port.unwrap_or(443),
    );
    let named = match &host {
        Some(host) => block_on(centre::look_up(&format!("{host}:{port}")))?,
        None => Vec::new(),
    };
    let address = prompt::address(
        flags.address,
        &named.iter().map(SocketAddr::ip).collect::<Vec<_>>(),
    )?;
    stdout::line("Looking at this machine and at the way to the main server …")?;
    let (usual, https_address) = (
        NodeSettings::default(),
        SocketAddr::from((Ipv4Addr::UNSPECIFIED, port)),
    );
    let mut findings = Findings(Package::NODE.findings());
    findings.add(machine::node_disk(Package::NODE.data.as_ref()));
    findings.add(machine::ports(
        &[https_address, usual.operator.address],
        &[usual.link.address],
    ));
    findings.0.iter_mut().for_each(advise_another_port);
    findings.add(way_to_the_centre(&invitation)?);
    if !flags.accepts(&mut findings) {
        stdout::line(findings.shown(false))?;
        anyhow::bail!(
            "nothing was changed, and the invitation was not used. Mend the above, and give the command again"
        );
    }
    let host = host.unwrap_or_else(|| link_host::as_host(address));
    let port = if port == 443 {
        String::new()
    } else {
        format!(":{port}")
    };
    Ok(Join {
        data: Package::NODE.data.into(),
        token: Some(invitation.token.to_string()),
        coordinators: invitation.coordinators,
        link_address: usual.link.address.to_string(),
        advertise_link_address: Some(SocketAddr::new(address, usual.link.address.port()).to_string()),
        https_address,
        plain_address: None,
        operator_address: usual.operator.address,
        public_url: Some(format!("https://{}{port}", host.to_ascii_lowercase())),
        names: vec![address.to_string()],
    })
}

/// Rewrites a port-conflict finding if the port's owner is the coordinator on this machine. The usual advice is to stop
/// the owner, but the node needs the coordinator, so it must use another port.
fn advise_another_port(finding: &mut Finding) {
    if finding.subject == "ports" && finding.said.contains(Package::COORDINATOR.name) {
        let said = "The main server runs on this machine too, and has that port. Give the exam page another.";
        *finding = Finding::fault("ports", said, "sudo pariksha-node setup --port 8443");
    }
}

fn way_to_the_centre(invitation: &Invitation) -> Result<Vec<Finding>> {
    let (token, limits) = (&invitation.token, Limits::default());
    let known = TrustAnchor::Pinned(Fingerprint::from(token.ca_fingerprint.0));
    let way = block_on(Reachability::to(
        &invitation.coordinators,
        &known,
        Some(token),
        &limits,
    ))?;
    let mut findings = Vec::from_iter(way.names("sudo pariksha-node setup --main-server ADDRESS:7400"));
    findings.extend(way.lines(Finding::fault));
    findings.push(way.clock(&protocol::zone::Zone::INDIA));
    findings.extend(way.token_finding("sudo parikshactl node invite NAME --district DISTRICT"));
    Ok(findings)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_flag_allows_volatile_data_and_no_other_fault() {
        let judged = |allow_volatile_data, subjects: &[&'static str]| {
            let flags = Setup {
                invitation: None,
                name: None,
                address: None,
                port: None,
                centre: Vec::new(),
                allow_volatile_data,
            };
            let faults = subjects
                .iter()
                .map(|subject| Finding::fault(subject, "Bad.", "true"));
            let mut findings = Findings(faults.collect());
            (
                flags.accepts(&mut findings),
                findings.to_string().contains("--allow-volatile-data"),
            )
        };
        assert_eq!(judged(false, &[]), (true, false));
        assert_eq!(judged(false, &[machine::VOLATILE]), (false, true));
        assert_eq!(judged(true, &[machine::VOLATILE]), (true, false));
        assert_eq!(judged(true, &[machine::VOLATILE, "ports"]), (false, false));
    }
}

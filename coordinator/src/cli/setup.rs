//! `pariksha-coordinator setup` takes a machine from the installed package to a running coordinator, as the first of a
//! centre or an additional one. All possible checks run before anything is written or a token is consumed.

use std::{
    fs,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use cluster::keys::{authority, cluster_key::ClusterKey};
use daemon::stdout;
use link::{Fingerprint, Identity, Limits, TrustAnchor};
use ops_api::context_file::{ContextFile, INSTALLED_CONTEXT};
use protocol::wire::{invitation::Invitation, join::Newcomer};
use store::whole_file;
use upkeep::{
    Differences, Finding, Findings, Outcome, Package, block_on,
    centre::{self, Reachability},
    machine,
    package::give_to_user,
    prompt, within,
};

use super::{
    Run,
    doctor::{self, Doctor},
    init::{self, Init},
    join::{self, Join},
    local_client,
    place::{self, HOW_TO_DIFFER, MachineArguments},
};
use crate::config::CoordinatorSettings;

const PACKAGE: Package = Package::COORDINATOR;

/// The cluster key's file. It is outside the data directory, so that copies of that directory do not contain it.
pub(super) const KEY_FILE: &str = "/etc/pariksha/cluster.key";

const OPS_ADDRESS: &str = "0.0.0.0:7500";

/// How long `setup` waits for a new coordinator to catch up and become a voter. The service continues after that.
const VOTES_WITHIN: Duration = Duration::from_mins(3);

#[derive(Debug, clap::Args)]
pub(super) struct Setup {
    /// For a further machine: the invitation of `parikshactl coordinator invite`, or its file
    invitation: Option<String>,
    /// For the first machine: the installation's name
    #[arg(long, value_name = "NAME", conflicts_with = "invitation")]
    cluster: Option<String>,
    /// For the first machine: the time zone, such as Europe/Berlin [default: Asia/Kolkata]
    #[arg(long, value_parser = init::zone, conflicts_with_all = ["invitation", "cluster_key"])]
    zone: Option<protocol::zone::Zone>,
    /// For a further machine: a copy of the first one's /etc/pariksha/cluster.key
    #[arg(long, value_name = "FILE", conflicts_with = "cluster")]
    cluster_key: Option<PathBuf>,
    /// For a further machine: an address of the main server, beside those in the invitation
    #[arg(long = "main-server", value_name = "HOST:PORT", conflicts_with = "cluster")]
    centre: Vec<String>,
    #[command(flatten)]
    reached: Reached,
}

/// How others reach this machine.
#[derive(Debug, clap::Args)]
pub(super) struct Reached {
    /// The host name by which districts reach this machine. With a name, another machine can take its place unnoticed
    #[arg(long = "host", value_name = "HOST")]
    name: Option<String>,
    /// Without --host: its IP, if it has several
    #[arg(long, value_name = "IP", conflicts_with = "name")]
    address: Option<IpAddr>,
}

pub(super) fn run(flags: &Setup) -> Result<Outcome> {
    PACKAGE.may_be_changed("setup")?;
    if let Some(identity) = place::identity(PACKAGE.data.as_ref())? {
        return run_again(flags, &identity);
    }
    let said = match (&flags.cluster, &flags.invitation) {
        (Some(said), _) | (_, Some(said)) => said.clone(),
        (None, None) if flags.cluster_key.is_some() => prompt::invitation(None)?.to_string(),
        (None, None) => prompt::ask_for_invitation(
            "On a further machine, paste the invitation. On the first, type what the new main server is called:",
            "--cluster NAME on the first machine, the invitation on a further one",
        )?,
    };
    let (place, mut findings) = flags.reached.checked()?;
    if flags.invitation.is_some()
        || (flags.cluster.is_none() && (said.contains("pkj1") || said.contains('@')))
    {
        further(flags, prompt::invitation(Some(&said))?, place, &mut findings)?;
    } else {
        refuse_faults(&findings)?;
        fs::create_dir_all(Path::new(KEY_FILE).parent().unwrap_or(Path::new("/")))?;
        init::found(&Init {
            place,
            cluster: said,
            cluster_key: KEY_FILE.into(),
            zone: flags.zone.clone(),
            one_pc: false,
        })?;
        stdout::line(format_args!(
            "The main server is made. Copy these two files to a safe now; no backup holds them:\n  {KEY_FILE}\n  {INSTALLED_CONTEXT}"
        ))?;
    }
    start().map(|()| Outcome::Changed)
}

/// Compares a machine that is set up with the flags that were given, and sees to it that its service runs.
fn run_again(flags: &Setup, identity: &Identity) -> Result<Outcome> {
    let (data, mut differences) = (Path::new(PACKAGE.data), Differences::default());
    let held = place::written_settings(data)?;
    if let Some(given) = &flags.invitation {
        let token = prompt::invitation(Some(given))?.token;
        prompt::refuse_another_centre(PACKAGE, identity, &token)?;
        differences.compare_token(identity, &token);
    }
    // The manual says to delete the copy of the key after the first run.
    if let Some(file) = flags.cluster_key.as_ref().filter(|file| file.exists())
        && ClusterKey::read(file)?.check_value() != ClusterKey::read(&held.cluster_key_file)?.check_value()
    {
        differences.add(format_args!("its key is another than {}", file.display()));
    }
    init::compare_founding(
        data,
        identity,
        (flags.cluster.as_deref(), flags.zone.as_ref()),
        &mut differences,
    )?;
    let host = authority::host_of(held.link.advertised()).unwrap_or_default();
    if let Some(name) = &flags.reached.name {
        differences.compare("--host", host.to_lowercase(), name.to_lowercase());
    }
    if let Some(address) = flags.reached.address {
        differences.compare("--address", &host, address);
    }
    differences.refuse(data, HOW_TO_DIFFER)?;
    stdout::line(
        "This machine is part of a main server already, and keeps its data. No invitation is used.",
    )?;
    refuse_faults(&Findings(PACKAGE.findings()))?;
    // parikshactl keeps its copy current, so the first one must not replace it.
    let is_installed = !Path::new(INSTALLED_CONTEXT).exists() && install_context()?;
    let outcome = Outcome::changed_if(is_installed || !PACKAGE.is_in_service());
    start_service().map(|()| outcome)
}

impl Reached {
    /// Returns the data directory and addresses for a coordinator run by the Debian package, and the findings from
    /// checking this machine.
    pub(super) fn checked(&self) -> Result<(MachineArguments, Findings)> {
        let mut usual = CoordinatorSettings::default();
        OPS_ADDRESS.clone_into(&mut usual.ops.address);
        let port = usual.link.address.parse::<SocketAddr>()?.port();
        let mut findings = Findings(PACKAGE.findings());
        let advertised = match &self.name {
            Some(name) => format!("{name}:{port}"),
            None => SocketAddr::new(prompt::address(self.address, &[])?, port).to_string(),
        };
        stdout::line("Looking at this machine …")?;
        if block_on(centre::look_up(&advertised))?.is_empty() {
            let name = self.name.as_deref().unwrap_or_default();
            let said =
                format!("The name {name} is not found. Enter it at the name server, or leave --host out.");
            findings.add([Finding::fault("DNS", said, format!("getent hosts {name}"))]);
        }
        findings.add(machine::disk(PACKAGE.data.as_ref()));
        findings.add(doctor::ports(&usual));
        let place = MachineArguments {
            data: PACKAGE.data.into(),
            link_address: usual.link.address,
            advertise_link_address: Some(advertised),
            ops_address: usual.ops.address,
            names: Vec::new(),
        };
        place.refuse_existing()?;
        Ok((place, findings))
    }
}

fn further(
    flags: &Setup,
    mut invitation: Invitation,
    place: MachineArguments,
    findings: &mut Findings,
) -> Result<()> {
    let token = invitation.token.clone();
    ensure!(
        matches!(token.newcomer, Newcomer::Coordinator(_)),
        "this invitation is for an exam server; make one with: parikshactl coordinator invite"
    );
    invitation.coordinators.splice(..0, flags.centre.iter().cloned());
    let key_file = match &flags.cluster_key {
        Some(file) => file.clone(),
        None if Path::new(KEY_FILE).exists() => KEY_FILE.into(),
        None => prompt::ask(
            "Where is the copy of the first machine's cluster.key?",
            "--cluster-key FILE",
        )?
        .into(),
    };
    let key = ClusterKey::read(&key_file)?;
    let known = TrustAnchor::Pinned(Fingerprint::from(token.ca_fingerprint.0));
    let way = block_on(Reachability::to(
        &invitation.coordinators,
        &known,
        Some(&token),
        &Limits::default(),
    ))?;
    findings.add(way.names("sudo pariksha-coordinator setup --main-server ADDRESS:7400"));
    findings.add(way.lines(Finding::fault));
    findings.add([way.clock(&protocol::zone::Zone::INDIA)]);
    findings.add(way.token_finding("sudo parikshactl coordinator invite"));
    if way
        .token()
        .and_then(|token| token.ok()?.key_check)
        .is_some_and(|check| check != key.check_value())
    {
        let said = format!(
            "{} is not this main server's. Copy {KEY_FILE} from its first machine.",
            key_file.display()
        );
        findings.add([Finding::fault(
            "cluster key",
            said,
            "sudo pariksha-coordinator setup --cluster-key FILE",
        )]);
    }
    refuse_faults(findings)?;
    let join = Join {
        place,
        from: way
            .answering()
            .into_iter()
            .next()
            .context("the main server does not answer")?,
        token: Some(token.to_string()),
        cluster_key: install_key(&key_file, KEY_FILE.as_ref())?,
    };
    Ok(stdout::line(format_args!(
        "Joined as {}.",
        block_on(join::joined(&join))??
    ))?)
}

/// Fails if `installed` has another key than `file`. That key may be the only copy.
pub(super) fn refuse_another_key(file: &Path, installed: &Path) -> Result<()> {
    ensure!(
        !installed.exists()
            || ClusterKey::read(installed)?.check_value() == ClusterKey::read(file)?.check_value(),
        "{} holds another key; move it away, and give the command again",
        installed.display()
    );
    Ok(())
}

/// Copies the cluster key to `installed`, where the service reads it.
pub(super) fn install_key(file: &Path, installed: &Path) -> Result<PathBuf> {
    refuse_another_key(file, installed)?;
    if !installed.exists() {
        fs::create_dir_all(installed.parent().unwrap_or(installed))?;
        whole_file::create(installed, &fs::read(file)?)?;
    }
    Ok(installed.to_owned())
}

pub(super) fn refuse_faults(findings: &Findings) -> Result<()> {
    if !findings.are_sound() {
        stdout::line(findings.shown(false))?;
        bail!("nothing was changed, and no invitation was used. Mend the above, and give the command again");
    }
    Ok(())
}

/// Starts the service on a data directory that was just prepared.
pub(super) fn start() -> Result<()> {
    install_context()?;
    start_service()
}

/// Installs a copy of `ops.json`, because parikshactl writes to it as root. Returns `false` on all machines but the
/// first, which have none.
fn install_context() -> Result<bool> {
    let Some(context) = ContextFile::read(PACKAGE.data.as_ref())? else {
        return Ok(false);
    };
    fs::create_dir_all(Path::new(INSTALLED_CONTEXT).parent().unwrap_or(Path::new("/")))?;
    context.write_to(INSTALLED_CONTEXT.as_ref())?;
    Ok(true)
}

/// Starts the service, waits until it is a voter, and runs `doctor`.
fn start_service() -> Result<()> {
    let run = Run::at(PACKAGE.data);
    give_to_user(&run.settings()?.cluster_key_file)?;
    PACKAGE.enable()?;
    stdout::line("Waiting until it has everything from the others, three minutes at most …")?;
    // After the wait, `doctor` reports whatever is still missing.
    let votes = within(VOTES_WITHIN, || {
        local_client::status(&run).is_ok_and(|own| {
            let all = &own.centre.coordinators;
            own.centre.leader.is_some() && all.iter().any(|row| row.id == own.id && row.voter)
        })
    });
    if !votes {
        stdout::line(
            "It does not have everything yet. Over a slow line that takes longer and goes on by itself: ask the doctor again later.",
        )?;
    }
    doctor::run(&Doctor { run, json: false })?;
    Ok(stdout::line(
        "Whether all is well, where ops.json is: sudo parikshactl status",
    )?)
}

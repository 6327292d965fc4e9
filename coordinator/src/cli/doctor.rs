//! `pariksha-coordinator doctor` checks this machine, queries the running coordinator, and tests the connections to the
//! other coordinators. It works even if they or the service are down, and changes nothing. `support-bundle` writes the
//! findings to a file, with the status and the settings.

use std::{fs, path::Path};

use anyhow::{Result, ensure};
use cluster::keys::{cluster_key::ClusterKey, own_certificates::IDENTITY_DIRECTORY};
use daemon::{Clock, SystemClock, stdout};
use link::{Identity, IdentityError, TrustAnchor};
use ops_api::{
    AlarmKind, HostStatus, Status,
    machines::backups::{BackupCheck, BackupStatus},
};
use protocol::{time::Instant, wire::renewal::days_until};
use service::RECOMMENDED_COORDINATORS;
use upkeep::{
    Finding, Findings, Package, block_on,
    bundle::{self, Bundle},
    centre::Reachability,
    encryption, machine,
};

use super::{Run, local_client};
use crate::{config::CoordinatorSettings, data_dir::BACKUP_MARK};

const PACKAGE: Package = Package::COORDINATOR;

const ALARMS_MAX: usize = 10;

const BACKUP_DAYS_MAX: i64 = 7;
const FOLLOW: &str = "sudo pariksha-coordinator backup --follow FOLDER";

#[derive(Debug, clap::Args)]
pub(super) struct Doctor {
    #[command(flatten)]
    pub(super) run: Run,
    /// As JSON
    #[arg(long)]
    pub(super) json: bool,
}

#[derive(Debug, clap::Args)]
pub(super) struct Bundled {
    #[command(flatten)]
    run: Run,
    #[command(flatten)]
    bundle: bundle::Flags,
}

pub(super) fn run(Doctor { run, json }: &Doctor) -> Result<()> {
    let findings = findings(run)?;
    stdout::line(findings.shown(*json))?;
    ensure!(findings.are_sound(), "the lines with FAULT say what to do");
    Ok(())
}

pub(super) fn bundle(Bundled { run, bundle }: &Bundled) -> Result<()> {
    PACKAGE.may_be_read(&run.data)?;
    let mut text = Bundle::default();
    text.add("doctor", findings(run).map(|found| found.shown(false)));
    text.add(
        "status",
        local_client::status(run).and_then(|status| Ok(serde_json::to_string_pretty(&status.centre)?)),
    );
    let settings = run.layers().and_then(|layers| Ok(layers.show()?));
    text.add(
        "settings",
        settings.map(|all| all.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")),
    );
    text.write(PACKAGE, &run.data, bundle)
}

fn findings(run: &Run) -> Result<Findings> {
    let (data, settings) = (&run.data, run.settings()?);
    let is_packaged = PACKAGE.serves(data);
    let mut findings = Findings(if is_packaged {
        PACKAGE.findings()
    } else {
        Vec::new()
    });
    findings.add(machine::disk(data));
    findings.add([encryption::check(
        data,
        "every candidate's name, date of birth, category and answers",
    )]);
    let identity = match Identity::load(&data.join(IDENTITY_DIRECTORY)) {
        Ok(identity) => identity,
        Err(error) => {
            let said = match error {
                IdentityError::Missing(_) => "This machine is not part of a main server yet.".to_owned(),
                other => format!("{other}."),
            };
            findings.add([Finding::fault("joined", said, "sudo pariksha-coordinator setup")]);
            return Ok(findings);
        }
    };
    findings.add(is_packaged.then(|| PACKAGE.starts_with_the_machine()));
    let status = local_client::status(run).ok();
    let now = status
        .as_ref()
        .map_or(Instant(SystemClock.wall_ms()), |status| status.now);
    let renew = "sudo systemctl stop pariksha-coordinator && sudo pariksha-coordinator renew && sudo systemctl start pariksha-coordinator";
    findings.add([
        machine::certificate(&identity, now, renew),
        cluster_key(&settings, status.as_ref()),
    ]);
    if let Some(status) = &status {
        findings.add(machine::open_files(PACKAGE, data));
        findings.add(others(status, &identity, &settings)?);
        findings.add([status
            .backup
            .as_ref()
            .map_or_else(|| last_backup(data, now), continuous_backup)]);
    } else if let Ok(address) = local_client::address(run)
        && let Some(another) = machine::another_server(PACKAGE, data, address)
    {
        findings.add([another]);
    } else {
        findings.add(machine::silent_service(PACKAGE, || ports(&settings)));
    }
    Ok(findings)
}

pub(super) fn ports(settings: &CoordinatorSettings) -> Vec<Finding> {
    let udp = Vec::from_iter(settings.link.address.parse().ok());
    let tunnels = udp
        .iter()
        .filter_map(|udp| settings.link.limits().tcp_address(*udp));
    machine::ports(
        &tunnels
            .chain(settings.ops.address.parse().ok())
            .collect::<Vec<_>>(),
        &udp,
    )
}

fn cluster_key(settings: &CoordinatorSettings, status: Option<&HostStatus>) -> Finding {
    let file = settings.cluster_key_file.display();
    let remedy = format!(
        "sudo install -o pariksha -m 600 cluster.key {file} && sudo systemctl restart pariksha-coordinator"
    );
    match ClusterKey::read(&settings.cluster_key_file) {
        Err(error) => Finding::fault(
            "cluster key",
            format!("{error}. With the copy from the safe:"),
            remedy,
        ),
        Ok(_) if status.is_some_and(|status| !status.key_fits) => Finding::fault(
            "cluster key",
            format!("{file} is another main server's. With the copy from the safe:"),
            remedy,
        ),
        Ok(_) => Finding::good("cluster key", format!("{file} is there.")),
    }
}

fn others(status: &HostStatus, identity: &Identity, settings: &CoordinatorSettings) -> Result<Vec<Finding>> {
    let (centre, limits) = (&status.centre, settings.link.limits());
    let addresses: Vec<String> = centre
        .coordinators
        .iter()
        .map(|row| row.link_address.clone())
        .collect();
    let way = block_on(Reachability::to(
        &addresses,
        &TrustAnchor::Trusted(identity.authorities().clone()),
        None,
        &limits,
    ))?;
    let mut findings = Vec::from_iter(way.names("echo 'ADDRESS NAME' | sudo tee -a /etc/hosts"));
    findings.extend(way.lines(Finding::fault));
    findings.push(way.clock(&protocol::zone::Zone::INDIA));
    findings.extend(way.without_tcp(&limits).iter().map(|name| {
        let said = format!(
            "{name} cannot be reached at TCP {}, which offices without UDP need. See there who has the port:",
            limits.tcp_port
        );
        Finding::warning(
            "ports",
            said,
            format!("sudo ss -ltnp 'sport = :{}'", limits.tcp_port),
        )
    }));
    // Count the live voters too, because a leader that has lost its majority may still consider itself the leader.
    let voters = || centre.coordinators.iter().filter(|row| row.voter);
    if centre.leader.is_none() || 2 * voters().filter(|row| row.up).count() <= voters().count() {
        let said = "Nothing can be decided: more than half of the main server's machines must run. If the others are lost for good, see \
                    \"Two machines are lost\" in recover.md. Else, on each of them:";
        findings.push(Finding::fault("centre", said, "sudo pariksha-coordinator doctor"));
    }
    if addresses.len() < RECOMMENDED_COORDINATORS {
        let said = format!(
            "The main server has {} of {RECOMMENDED_COORDINATORS} machines, so none of them may fail. Invite the next:",
            addresses.len()
        );
        findings.push(Finding::warning(
            "centre",
            said,
            "sudo parikshactl coordinator invite",
        ));
    }
    findings.extend(alarms(centre));
    Ok(findings)
}

/// Turns the centre's alarms into findings, except the alarm about too few coordinators, which has its own finding.
fn alarms(centre: &Status) -> impl Iterator<Item = Finding> {
    let mut kinds = centre.alarm_details.iter().map(|alarm| &alarm.kind);
    let sentences = centre.alarms.iter();
    sentences
        .filter(move |_| !matches!(kinds.next(), Some(AlarmKind::TooFewCoordinators { .. })))
        .take(ALARMS_MAX)
        .map(|alarm| Finding::warning("alarm", format!("{alarm}."), "sudo parikshactl status"))
}

fn continuous_backup(backup: &BackupStatus) -> Finding {
    let folder = &backup.folder;
    if let Some(problem) = &backup.problem {
        return Finding::warning(
            "backup",
            format!("{folder}: {problem}. To name another folder:"),
            FOLLOW,
        );
    }
    if let Some(lacks) = backup.lacks() {
        let said = format!(
            "It is kept current in {folder}, but lacks {lacks}, which the archive has lost. Name a drive with an earlier backup:"
        );
        return Finding::warning("backup", said, FOLLOW);
    }
    let checked = match backup.checked_by {
        None => "",
        Some(BackupCheck::TrialRestore) => " Its last check was a trial restore.",
        Some(BackupCheck::Reading) => {
            " Its last check only read it, because this machine could not finish a trial restore, which needs room and memory."
        }
    };
    Finding::good("backup", format!("It is kept current in {folder}.{checked}"))
}

/// Checks how long ago a backup file was last written on this machine.
fn last_backup(data: &Path, now: Instant) -> Finding {
    let made = fs::metadata(data.join(BACKUP_MARK)).and_then(|mark| mark.modified());
    match made.map(|made| days_until(now, made.into()).max(0)) {
        Ok(days) if days <= BACKUP_DAYS_MAX => {
            Finding::good("backup", format!("The last one was made {days} days ago."))
        }
        Ok(_) | Err(_) => {
            let said = format!(
                "It goes to this machine's own disk, and no backup file was made in the last {BACKUP_DAYS_MAX} days. Have one kept current on another disk:"
            );
            Finding::warning("backup", said, FOLLOW)
        }
    }
}

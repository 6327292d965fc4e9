//! The `upgrade` command. It switches the service to the version that was installed last, or back to the previous
//! version.
//!
//! The other version is first tried through a systemd drop-in file in `/run`, which a power cut removes. It becomes the
//! default only once it is serving.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail};
use daemon::stdout;
use rustix::fs::{FlockOperation, flock};

use crate::{
    package::Package,
    restart_blocker::{ForceLevel, RestartBlocker},
    system::{run, within},
};

/// The time that a newly started version has to begin answering.
const ANSWERS_WITHIN: Duration = Duration::from_mins(1);

/// The file in the data folder that exists while a version is tried. The centre finishes no upgrade while a coordinator has it.
pub const TRIAL_MARKER: &str = "on-trial";

/// The file in the leader's data folder with the backup that the version before an upgrade restores.
pub const BACKUP_BEFORE_FINISH: &str = "before-upgrade.backup";

/// The flags of `upgrade`.
#[derive(Debug, clap::Args)]
#[expect(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub struct Flags {
    /// Go back to the version that ran before
    #[arg(long)]
    back: bool,
    /// Even within three days of a sitting
    #[arg(long)]
    exam_days: bool,
    /// Even within the hour before a sitting, or while another machine is down. Never while somebody sits
    #[arg(long)]
    force: bool,
    /// What the timer gives: switch if nothing speaks against it, else say nothing
    #[arg(long, hide = true)]
    when_quiet: bool,
    /// What the package gives: lay this program beside the other versions
    #[arg(long, hide = true)]
    lay: bool,
}

/// The queries that `upgrade` makes of the running service.
pub trait Running {
    fn is_serving(&self) -> bool;

    /// Returns the reasons not to switch to `version`, such as `0.9.0`, now. Fails if the service does not answer.
    fn restart_blockers(&self, version: &str) -> Result<Vec<RestartBlocker>>;

    /// Fails if the service that has just started on trial finds that the version before must go on.
    fn may_stay(&self) -> Result<()> {
        Ok(())
    }

    /// Fails if the program to switch to could not read the currently stored data.
    fn may_go_to(&self, _program: &Path) -> Result<()> {
        Ok(())
    }
}

/// Runs the `upgrade` command. `number` is this program's version.
pub fn upgrade(package: Package, number: &str, flags: &Flags, service: &dyn Running) -> Result<()> {
    if flags.lay {
        package.versions().lay(&std::env::current_exe()?, number)?;
        return Ok(());
    }
    package.may_be_changed("upgrade")?;
    let lock = File::create(format!("/run/{}-upgrade.lock", package.name))?;
    flock(&lock, FlockOperation::NonBlockingLockExclusive)
        .context("another upgrade is under way on this machine")?;
    let marker = Path::new(package.data).join(TRIAL_MARKER);
    let outcome = switch(package, flags, service, &marker);
    // This also removes the marker of a trial that a power cut has ended.
    if marker.exists() {
        fs::remove_file(&marker)?;
    }
    outcome
}

fn switch(package: Package, flags: &Flags, service: &dyn Running, marker: &Path) -> Result<()> {
    let versions = package.versions();
    let running = versions.running().unwrap_or_default();
    let wanted = if flags.back {
        versions.before()
    } else {
        versions.waiting()
    };
    let Some(wanted) =
        wanted.filter(|wanted| !((flags.when_quiet || flags.back) && versions.was_left(wanted)))
    else {
        if flags.back {
            bail!("nothing was changed: there is no version before {running} to go back to");
        }
        return Ok(stdout::line(format_args!(
            "{running} runs, and no other version waits."
        ))?);
    };
    let number = wanted.rsplit_once('-').map_or(&*wanted, |(number, _)| number);
    if let Err(why) = may_restart(package, flags.force_level(), service.restart_blockers(number)) {
        if flags.when_quiet {
            return Ok(stdout::line(format_args!("{wanted} waits: {why}"))?);
        }
        bail!("nothing was changed, {running} goes on: {why}");
    }
    if marker.parent().is_some_and(Path::is_dir) {
        File::create(marker)?;
    }
    service.may_go_to(&versions.program(&wanted))?;
    let trial = try_out(package, &versions.program(&wanted), service)
        .with_context(|| format!("{wanted} did not start, so {running} runs again"))
        .and_then(|()| {
            service
                .may_stay()
                .with_context(|| format!("{wanted} waits, and {running} runs again"))
        });
    if let Err(error) = trial {
        versions.leave(&wanted)?;
        end_trial(package)?;
        package.systemctl("restart")?;
        return Err(error);
    }
    if flags.back {
        versions.leave(&running)?;
    }
    versions.switch_to(&wanted)?;
    end_trial(package)?;
    Ok(stdout::line(format_args!(
        "{wanted} runs now, in the place of {running}."
    ))?)
}

impl Flags {
    fn force_level(&self) -> ForceLevel {
        if self.force {
            ForceLevel::Force
        } else if self.exam_days {
            ForceLevel::ExamDays
        } else if self.when_quiet {
            ForceLevel::Timer
        } else {
            ForceLevel::Person
        }
    }
}

fn may_restart(
    package: Package,
    force_level: ForceLevel,
    blockers: Result<Vec<RestartBlocker>>,
) -> Result<(), String> {
    let mut blockers = match blockers {
        Ok(blockers) => blockers,
        // A stopped service has no candidates to disturb, and another version may be what it needs.
        Err(_) if force_level > ForceLevel::Timer && package.systemctl("is-active").is_err() => Vec::new(),
        Err(error) => return Err(format!("{error:#}")),
    };
    blockers.retain(|blocker| blocker.holds_back(force_level));
    if blockers.is_empty() {
        return Ok(());
    }
    let is_enough = |force_level| blockers.iter().all(|blocker| !blocker.holds_back(force_level));
    let advice = if force_level == ForceLevel::Timer {
        ""
    } else if is_enough(ForceLevel::ExamDays) {
        ". To do it all the same, add --exam-days"
    } else if is_enough(ForceLevel::Force) {
        ". If it cannot wait, add --force"
    } else {
        ". Give the command again when everybody has handed in"
    };
    let why: Vec<String> = blockers.iter().map(ToString::to_string).collect();
    Err(format!("{}{advice}", why.join("; ")))
}

fn try_out(package: Package, program: &Path, service: &dyn Running) -> Result<()> {
    let trial = trial_file(package);
    fs::create_dir_all(trial.parent().unwrap_or(&trial))?;
    fs::write(
        &trial,
        format!("[Service]\nExecStart=\nExecStart={} run\n", program.display()),
    )?;
    run("systemctl", &["daemon-reload"])?;
    package.systemctl("restart")?;
    if !within(ANSWERS_WITHIN, || service.is_serving()) {
        bail!("it does not answer");
    }
    Ok(())
}

fn end_trial(package: Package) -> Result<()> {
    fs::remove_file(trial_file(package))?;
    run("systemctl", &["daemon-reload"]).map(drop)
}

fn trial_file(package: Package) -> PathBuf {
    format!("/run/systemd/system/{}.service.d/trial.conf", package.name).into()
}

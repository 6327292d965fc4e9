//! `pariksha-coordinator recover` makes the one remaining coordinator, or a copy of one, the whole centre. New
//! coordinators can then join it.

use std::path::Path;

use anyhow::{Context, Result, bail};
use cluster::{history, keys::own_certificates::IDENTITY_DIRECTORY, raft};
use daemon::{Clock, SystemClock, machine::OwnData, telemetry};
use link::{Identity, PeerName};
use protocol::{history::History, ids::CoordinatorId, time::Instant};

use super::Run;
use crate::{
    config::CoordinatorSettings,
    data_dir::{lost_file, members_file::MembersFile},
};

/// The warning that `recover` shows, instead of acting, when `--yes` is missing.
const COST: &str = "\
Nothing was changed. This makes one machine the whole main server. Do it only if the others are lost, or if this is a copy from a backup:
- Changes of papers, sittings, registrations, officers and results that only the others had are lost. Look at the newest ones afterwards.
- A backup may have them: the one on its drive, or else the folder `backup` in the data directory. `restore FOLDER --check` says how new it is. If it is newer, restore it instead.
- Answers are not lost: the exam servers deliver again what this machine lacks.
- The other machines must never run again with what is on their disks. Delete their data directories. Exam servers refuse them once they have seen this one.
If that is what you want, give the command again with --yes";

#[derive(Debug, clap::Args)]
pub(super) struct Recover {
    #[command(flatten)]
    run: Run,
    /// Do it. Without this flag, the command only says what it would cost
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(recover: &Recover) -> Result<()> {
    let data = &recover.run.data;
    let settings = recover.run.settings()?;
    let PeerName::Coordinator(id) = Identity::load(&data.join(IDENTITY_DIRECTORY))?.name() else {
        bail!(
            "{} is an exam server's; give a data directory of the main server",
            data.display()
        );
    };
    if !recover.yes {
        bail!(COST);
    }
    let _own = OwnData::take(data, "pariksha-coordinator run")?;
    let pending = history::pending(data).context("history.json cannot be read")?;
    let recovered = make_alone(CoordinatorId(id), data, &settings)?;
    begin_history(data, pending.as_ref(), &recovered).with_context(|| data.display().to_string())?;
    if let Some(aside) = &recovered.unused_log {
        telemetry::say(format_args!(
            "WARNING: the folder `raft` did not fit the folder `state`, as in a copy that was made while the machine ran. It now lies in {}. What officers did after `state` was copied is lost.",
            aside.display()
        ));
    }
    for log in &recovered.rewound {
        telemetry::say(format_args!(
            "WARNING: the files lacked answers of log {log}. Keep exam server {} running until `parikshactl sitting reconcile` balances: it delivers them again.",
            log.node
        ));
    }
    for log in &recovered.incomplete {
        telemetry::say(format_args!(
            "WARNING: answers of past exams are missing from log {log}, and do not come again by themselves. After the start, run `log export` at exam server {}, and `log import` here. An exam server keeps answers only for `retention.days`.",
            log.node
        ));
    }
    let next = if recovered.lost.is_empty() {
        "Start it, and see what is missing"
    } else {
        "Start it, see what is missing, then join further machines with `parikshactl coordinator invite`"
    };
    telemetry::say(format_args!(
        "Machine {id} is the whole main server now, as it was after change {}. {next}.",
        recovered.last
    ));
    Ok(())
}

/// Begins a history that replaces the one that the lost coordinators still have.
fn begin_history(data: &Path, pending: Option<&History>, recovered: &raft::Recovered) -> std::io::Result<()> {
    let mut next = history::draw(Instant(SystemClock.wall_ms()));
    next.replace(pending.unwrap_or(&recovered.history), recovered.last);
    history::write_pending(data, &next)
}

/// Makes this coordinator the only voter, and records the lost coordinators for the next `run`.
pub(super) fn make_alone(
    id: CoordinatorId,
    data: &Path,
    settings: &CoordinatorSettings,
) -> Result<raft::Recovered> {
    let recovered = raft::make_alone(id, data, &settings.raft, settings.link.advertised())?;
    let nobody = MembersFile {
        coordinators: Vec::new(),
    };
    nobody
        .write(data)
        .and_then(|()| lost_file::write(data, &recovered.lost))
        .with_context(|| data.display().to_string())?;
    Ok(recovered)
}

//! Opens this coordinator's storage and starts Raft. The app calls it once, before it accepts connections.

use std::{
    io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, OnceLock, RwLock},
    time::Duration,
};

use daemon::{Clock, Tasks};
use link::Endpoint;
use openraft::{BasicNode, async_runtime::WatchReceiver};
use protocol::ids::CoordinatorId;
use store::{OpenError, disk::Disk, whole_file};
use tokio::sync::Semaphore;

use super::{
    activity::Activity,
    centre::{Centre, Inner, Raft},
    files::RaftFiles,
    network::Network,
    peers::Peers,
    rollback_guard::{Floor, RollbackGuard},
    salvage::FrameSource,
    settings::{RaftSettings, RaftSettingsError},
    stores::{self, Opened},
    wal::WalError,
};
use crate::raft::{local_member::LocalMember, state_disk::StateDiskError};

pub(super) const LOG_DIRECTORY: &str = "raft";
pub(super) const STATE_DIRECTORY: &str = "state";
const LOG_MARK: &str = "raft-begun";

/// How often to check for pending membership changes and for log entries to purge.
const TIDY_EVERY: Duration = Duration::from_secs(2);

/// How a coordinator with an empty membership becomes a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Founding {
    /// It is the first coordinator, and initialises a cluster of one.
    First,
    /// It has joined an existing cluster, and requests admission from these coordinators.
    Joined(Vec<(CoordinatorId, String)>),
}

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Settings(#[from] RaftSettingsError),
    #[error(transparent)]
    Log(#[from] WalError),
    #[error(transparent)]
    State(#[from] StateDiskError),
    /// The log or the state in this directory was deleted or rolled back.
    #[error(
        "{0} is gone or was put back from an older copy, and this machine of the main server knows no other that has what was in it: put back a copy of the whole data directory, or take it away and join the machine with a new token"
    )]
    Wiped(PathBuf),
    /// Raft's log is damaged or does not continue the state, and there is no peer.
    #[error(
        "{cause}, and this machine of the main server knows no other. If somebody has exchanged {data}/state or {data}/raft, put the right one back. Otherwise, as for a copy that was made while the machine ran, stop the service and run `pariksha-coordinator recover --data {data}`, or on one PC `pariksha as-coordinator recover --data {data}`"
    )]
    UnusableLog { data: PathBuf, cause: WalError },
    /// Frames that a start must fold are damaged or missing in this data directory, and there is no peer.
    #[error(
        "this machine lacks answers of an open exam, because a file in {0}/archive is damaged or missing. Connect the backup's drive, or copy the folder `archive` of a copy to {0}/archive/copy. If you have neither, stop the service and run `pariksha-coordinator recover --data {0}`, or on one PC `pariksha as-coordinator recover --data {0}`: the exam servers then deliver those answers again"
    )]
    LacksFrames(PathBuf),
    /// `recover` lacks frames in this data directory, and may not rewind their logs.
    #[error(
        "a file in {0}/archive is damaged or missing. The exam servers cannot deliver its answers again, because a closing has counted them or the upgrade is not finished. Copy the folder `archive` of a copy to {0}/archive/copy, or restore a backup"
    )]
    CannotRewind(PathBuf),
    /// Somebody deleted, renamed or replaced the files while the coordinator ran.
    #[error("somebody deleted or replaced the files of Raft's log or of the state")]
    Deleted,
    #[error("{path}: {source}; check that this user may write there")]
    Io {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    #[error("Raft does not start: {0}")]
    Raft(String),
}

impl StartError {
    /// Describes the error without the advice on what to do.
    pub(super) fn in_short(&self) -> String {
        match self {
            Self::Wiped(path) => format!("{} was emptied or is older than the rest", path.display()),
            other => other.to_string(),
        }
    }

    /// Returns whether the stored data is at fault, rather than the machine or the settings.
    pub(super) fn is_caused_by_data(&self) -> bool {
        match self {
            Self::Log(error) => error.is_caused_by_data(),
            Self::Wiped(_)
            | Self::State(
                StateDiskError::Damaged(_)
                | StateDiskError::Archive(_)
                | StateDiskError::Open(OpenError::Doubt { .. }),
            ) => true,
            Self::State(_)
            | Self::UnusableLog { .. }
            | Self::Settings(_)
            | Self::Io { .. }
            | Self::Raft(_)
            | Self::LacksFrames(_)
            | Self::CannotRewind(_)
            | Self::Deleted => false,
        }
    }
}

pub struct Start {
    pub id: CoordinatorId,
    /// The data directory, which contains `raft/` and `state/`.
    pub data: PathBuf,
    pub settings: RaftSettings,
    /// How to become a member if the membership is still empty.
    pub founding: Founding,
    /// The QUIC endpoint, with this coordinator's identity.
    pub endpoint: Endpoint,
    /// The QUIC address (`host:port`) at which the other coordinators reach this one.
    pub link_address: String,
    /// The clock whose wall time stamps proposals.
    pub clock: Arc<dyn Clock>,
    /// The disk that holds `data`.
    pub disk: Disk,
    /// The frames on the backup's drive, which are read only if frames of an open exam are damaged.
    pub backup: Arc<FrameSource<'static>>,
}

/// Opens the log and the state, and starts Raft. Call [`crate::accept::spawn`] afterwards, or no peer's request is
/// answered.
pub async fn start(start: Start, tasks: &Tasks) -> Result<Centre, StartError> {
    start.settings.check()?;
    let (id, data, link_address) = (start.id, start.data.clone(), start.link_address.clone());
    let founding = start.founding.clone();
    let seeds = match &founding {
        Founding::First => Vec::new(),
        Founding::Joined(others) => others.clone(),
    };
    let opened = stores::open(&start, !seeds.is_empty()).await?;
    let lost = opened.lost.clone();
    let centre = assemble(start, opened, tasks).await?;
    for member in centre.members().into_iter().filter(|member| member.id != id) {
        centre.inner.peers.greet(member.id, &member.link_address);
    }
    tasks.spawn("raft", supervise_raft(centre.clone(), data, tasks.clone()));
    run_until_stopped(tasks, "rest", centre.clone().evict_periodically());
    run_until_stopped(tasks, "archiver", centre.clone().archive_periodically());
    run_until_stopped(tasks, "sealer", centre.clone().seal_periodically());
    run_until_stopped(tasks, "scrubber", centre.clone().scrub());
    run_until_stopped(tasks, "storage-reports", centre.clone().poll_storage_reports());
    run_until_stopped(
        tasks,
        "peer-heartbeat",
        centre.clone().send_peer_heartbeats(seeds.clone()),
    );
    match (founding, lost) {
        // The local data was lost but the peers still have the cluster, so do not found a new one.
        (Founding::First, Some(lost)) => centre.note(lost),
        (Founding::First, None) => centre.found(&link_address).await?,
        (Founding::Joined(_), lost) => {
            if let Some(lost) = lost {
                centre.note(lost);
            }
            let asking = centre.clone().ask_for_admission(link_address, seeds);
            run_until_stopped(tasks, "admission", asking);
        }
    }
    Ok(centre)
}

/// Starts Raft on the opened storage, and builds the [`Centre`].
async fn assemble(start: Start, opened: Opened, tasks: &Tasks) -> Result<Centre, StartError> {
    let Opened {
        log, machine, others, ..
    } = opened;
    let own = Arc::new(LocalMember {
        life: rand::random::<u64>().max(1),
        link_address: start.link_address,
        disk: start.disk,
        applied_before: machine.last_applied(),
        metrics: OnceLock::new(),
        sendable_from: 0.into(),
    });
    let peers = Peers::new(start.endpoint, own.clone(), others.clone(), tasks.clone());
    let sending = Activity::default();
    let network = Network {
        peers: peers.clone(),
        machine: machine.clone(),
        heartbeat_every: Duration::from_millis(start.settings.heartbeat_ms),
        sending: sending.clone(),
        stop: tasks.shutdown_token(),
    };
    let files = RaftFiles {
        id: start.id,
        log: log.clone(),
        state_disk: machine.state_disk().clone(),
        others: others.clone(),
    };
    let config = start.settings.config()?;
    let purged_at_start = log.purged().map_or(0, |entry| entry.index);
    let backed_up = if super::changes::has_backup(&start.data) {
        purged_at_start
    } else {
        u64::MAX
    };
    let raft = Raft::new(start.id.0, config, network, log, machine.clone())
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?;
    // This cannot fail, because nothing else sets the metrics.
    let _ = own.metrics.set(raft.metrics());
    let guard = if opened.is_new {
        RollbackGuard::Knows(Floor::default())
    } else {
        RollbackGuard::Asking
    };
    let inner = Arc::new(Inner {
        id: start.id,
        raft,
        machine,
        peers,
        clock: start.clock,
        proposals: Semaphore::new(start.settings.proposals_max),
        settings: start.settings,
        own,
        others,
        guard: RwLock::new(guard),
        files,
        changing: Arc::default(),
        sending,
        receiving: Activity::default(),
        lag_history: Mutex::default(),
        backed_up: backed_up.into(),
        purged_at_start,
        storage_reports: Mutex::default(),
        import_repair: Mutex::default(),
        evidence: crate::evidence_files::EvidenceFiles::within(&start.data),
        trial_marker: start.data.join(upkeep::upgrade::TRIAL_MARKER),
        upgrade_step: Mutex::default(),
        tasks: tasks.clone(),
    });
    Ok(Centre { inner })
}

fn run_until_stopped(tasks: &Tasks, name: &str, task: impl Future<Output = ()> + Send + 'static) {
    let stop = tasks.shutdown_token();
    tasks.spawn_brief(name, async move {
        tokio::select! {
            () = stop.cancelled() => {}
            () = task => {}
        }
    });
}

impl Centre {
    /// Initialises the cluster with this coordinator as its only member. Does nothing if Raft is already initialised.
    async fn found(&self, link_address: &str) -> Result<(), StartError> {
        let raft = &self.inner.raft;
        let failed = |error: &dyn std::fmt::Display| StartError::Raft(error.to_string());
        if raft.is_initialized().await.map_err(|error| failed(&error))? {
            return Ok(());
        }
        let members = std::collections::BTreeMap::from([(self.inner.id.0, BasicNode::new(link_address))]);
        raft.initialize(members).await.map_err(|error| failed(&error))?;
        tracing::info!(coordinator = %self.inner.id, "the cluster is founded");
        Ok(())
    }
}

/// Returns whether this data directory has ever had a Raft log.
pub fn has_begun(data: &Path) -> bool {
    data.join(LOG_MARK).exists()
}

/// Creates the marker file which records, outside the log, that a log exists.
pub(super) fn set_mark(data: &Path) -> io::Result<()> {
    let mark = data.join(LOG_MARK);
    if !mark.exists() {
        whole_file::mark(&mark)?;
    }
    Ok(())
}

/// Supervises Raft: stops the daemon if Raft fails, and shuts Raft down when the daemon stops. It also creates the
/// marker file once the log has an entry, purges the log and, on the leader, starts due membership changes.
async fn supervise_raft(centre: Centre, data: PathBuf, tasks: Tasks) -> Result<(), StartError> {
    let stop = tasks.shutdown_token();
    let raft = &centre.inner.raft;
    let mut metrics = raft.metrics();
    let (mut marked, mut purged_for) = (false, None);
    let mut ticks = tokio::time::interval(TIDY_EVERY);
    loop {
        let (running, begun, snapshot) = {
            let metrics = metrics.borrow_and_update();
            (
                metrics.running_state.clone(),
                metrics.last_log_index.is_some(),
                metrics.snapshot,
            )
        };
        running.map_err(|fatal| StartError::Raft(centre.inner.machine.cause_of(&fatal)))?;
        if begun && !marked {
            set_mark(&data).map_err(|source| StartError::Io {
                path: data.clone(),
                source,
            })?;
            marked = true;
        }
        if std::mem::replace(&mut purged_for, snapshot) != snapshot {
            centre.purge_log().await;
        }
        tokio::select! {
            () = stop.cancelled() => break,
            changed = metrics.changed() => if changed.is_err() { break },
            _ = ticks.tick() => {
                if centre.inner.files.are_displaced() {
                    return Err(StartError::Deleted);
                }
                // A reader may have found the stored state damaged, which Raft would not notice.
                if centre.inner.machine.failed().is_cancelled() {
                    return Err(StartError::Raft(centre.inner.machine.cause_of(&"the state has failed")));
                }
                centre.tidy_members();
                centre.purge_log().await;
            }
        }
    }
    raft.shutdown()
        .await
        .map_err(|error| StartError::Raft(error.to_string()))
}

//! Opens this coordinator's storage and starts Raft. The app calls it once, before it accepts connections.

use std::{
    path::PathBuf,
    sync::{Arc, Mutex, OnceLock, RwLock},
    time::Duration,
};

use daemon::{Clock, Tasks};
use link::Endpoint;
use openraft::{BasicNode, async_runtime::WatchReceiver};
use protocol::ids::CoordinatorId;
use store::disk::Disk;
use tokio::sync::Semaphore;

use super::{
    activity::Activity,
    centre::{Centre, Inner, Raft},
    data_directory::set_mark,
    files::RaftFiles,
    network::Network,
    peers::Peers,
    rollback_guard::{Floor, RollbackGuard},
    salvage::FrameSource,
    settings::RaftSettings,
    start_error::StartError,
    stores::{self, Opened, Storage},
};
use crate::raft::local_member::LocalMember;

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
    let storage = Storage {
        id,
        data: data.clone(),
        settings: start.settings.clone(),
        clock: start.clock.clone(),
        disk: start.disk.clone(),
        backup: start.backup.clone(),
        has_seeds: !seeds.is_empty(),
    };
    let opened = stores::open(storage).await?;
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

//! Opens this coordinator's storage and starts Raft. The app calls it once, before it accepts connections.
//!
//! If the stored data is damaged, or the state was wiped, the coordinator starts empty and replicates everything from
//! its peers. They also tell it how far the cluster had come ([`super::rollback_guard`]). If it knows no peers, it
//! refuses to start, because nobody has the lost data. Damaged frames are [salvaged](super::salvage) first. A wiped log alone is tolerated. A marker file beside the log
//! records that a log once existed.

use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, OnceLock, RwLock},
    thread,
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
    log_store::LogStore,
    network::Network,
    peer_table::PeerTable,
    peers::Peers,
    rollback_guard::{Floor, RollbackGuard},
    salvage::{FrameSource, Salvage},
    settings::{RaftSettings, RaftSettingsError},
    state_machine::{EvictionPolicy, Machine},
    wal::WalError,
};
use crate::raft::{local_member::LocalMember, state_disk::StateDiskError};

pub(super) const LOG_DIRECTORY: &str = "raft";
pub(super) const STATE_DIRECTORY: &str = "state";
const LOG_MARK: &str = "raft-begun";

/// A warning left in the data directories, for anybody who is looking for files to delete.
const NOTE: &str = "\
This is what the main server knows: papers, candidates, ANSWERS, marks. Delete nothing here, also when the disk is full.

मुख्य सर्व्हरची सर्व माहिती येथे आहे: प्रश्नपत्रिका, उमेदवार, उत्तरे, गुण. येथील काहीही पुसू नका.

मुख्य सर्वर की सारी जानकारी यहाँ है: प्रश्नपत्र, उम्मीदवार, उत्तर, अंक। यहाँ कुछ भी न मिटाएँ।
";

const ASIDE_DIRECTORY: &str = "set-aside";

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
    /// Somebody deleted the files while the coordinator ran.
    #[error("somebody deleted the files of Raft's log or of the state")]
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
    fn in_short(&self) -> String {
        match self {
            Self::Wiped(path) => format!("{} was emptied or is older than the rest", path.display()),
            other => other.to_string(),
        }
    }

    /// Returns whether the stored data is at fault, rather than the machine or the settings.
    fn is_caused_by_data(&self) -> bool {
        match self {
            Self::Wiped(_)
            | Self::Log(WalError::Damaged { .. } | WalError::Gap { .. })
            | Self::State(
                StateDiskError::Damaged(_)
                | StateDiskError::Archive(_)
                | StateDiskError::Open(OpenError::Doubt { .. }),
            ) => true,
            Self::Log(_)
            | Self::State(_)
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
    let opened = open(
        id,
        data.clone(),
        start.settings.clone(),
        start.disk.clone(),
        EvictionPolicy::new(start.clock.clone(), &start.settings),
        (!seeds.is_empty(), start.backup.clone()),
    )
    .await?;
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
    let backed_up = if start.data.join(super::changes::BACKUP_RECORD).exists() {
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

/// The coordinator's opened storage.
struct Opened {
    log: LogStore,
    machine: Machine,
    others: PeerTable,
    /// Whether this data directory has never had a log.
    is_new: bool,
    /// A message for operators, if unusable data was set aside.
    lost: Option<String>,
}

async fn open(
    id: CoordinatorId,
    data: PathBuf,
    settings: RaftSettings,
    disk: Disk,
    eviction_policy: EvictionPolicy,
    (has_seeds, backup): (bool, Arc<FrameSource<'static>>),
) -> Result<Opened, StartError> {
    let opening = daemon::blocking::spawn(move || {
        let io = |source| StartError::Io {
            path: data.clone(),
            source,
        };
        fs::create_dir_all(&data).map_err(io)?;
        let others = PeerTable::open(&data).map_err(io)?;
        let is_new = !has_begun(&data);
        let others_have_it = has_seeds || others.addresses().iter().any(|(other, _)| *other != id);
        // The backup's drive may be slow or hang, so it is searched only if there is no peer.
        let salvage = Salvage {
            backup: (!others_have_it).then_some(&*backup),
            ..Salvage::default()
        };
        let open = |may_be_empty| open_stores(&data, &settings, &eviction_policy, salvage, may_be_empty);
        let (stores, lost) = match open(is_new) {
            Err(error) if error.is_caused_by_data() && others_have_it => {
                let aside = set_aside(&data).map_err(io)?;
                let lost = format!(
                    "machine {id} of the main server could not use what was on its disk ({}) and takes everything from the others; what was there lies in {}, to be deleted once all machines are in order",
                    error.in_short(),
                    aside.display()
                );
                (open(true)?, Some(lost))
            }
            Err(StartError::State(StateDiskError::Archive(_))) => {
                return Err(StartError::LacksFrames(data));
            }
            stores => (stores?, None),
        };
        for name in [LOG_DIRECTORY, STATE_DIRECTORY] {
            whole_file::note(&data.join(name), NOTE);
        }
        let (log, machine) = stores;
        machine.wait_for(disk.clone());
        Ok(Opened {
            log: log
                .purging_after(machine.applied(), machine.failed())
                .waiting_for(disk),
            machine,
            others,
            is_new,
            lost,
        })
    });
    opening
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?
}

fn open_stores(
    data: &Path,
    settings: &RaftSettings,
    eviction_policy: &EvictionPolicy,
    salvage: Salvage<'_>,
    may_be_empty: bool,
) -> Result<(LogStore, Machine), StartError> {
    let (log_dir, state_dir) = (data.join(LOG_DIRECTORY), data.join(STATE_DIRECTORY));
    let (log, open_log) = (OnceLock::new(), || {
        LogStore::open(&log_dir, settings.segment_bytes)
    });
    let raft_log = |visit: &mut dyn FnMut(_) -> _| {
        if let Ok(log) = log.get_or_init(open_log) {
            log.visit_frames(visit);
        }
    };
    let machine = thread::scope(|scope| {
        scope.spawn(|| log.get_or_init(open_log));
        let salvage = Salvage {
            raft_log: Some(&raft_log),
            ..salvage
        };
        Machine::open(&state_dir, &settings.store, eviction_policy.clone(), salvage)
    });
    let (log, machine) = (log.into_inner().unwrap_or_else(open_log)?, machine?);
    // Losing only the log is tolerated: the state has every entry applied here, and the rollback guard compensates for
    // the lost Raft vote.
    if log.is_empty() && machine.last_applied().is_none() && !may_be_empty {
        return Err(StartError::Wiped(log_dir));
    }
    if log.purged() > machine.last_applied() {
        return Err(StartError::Wiped(state_dir));
    }
    if let Some(applied) = machine.last_applied() {
        log.raise_vote_to(applied)?;
    }
    Ok((log, machine))
}

/// Moves the log, the state and the archive into [`ASIDE_DIRECTORY`], replacing its earlier contents. Returns its path.
fn set_aside(data: &Path) -> io::Result<PathBuf> {
    let aside = data.join(ASIDE_DIRECTORY);
    if aside.exists() {
        fs::remove_dir_all(&aside)?;
    }
    fs::create_dir(&aside)?;
    for name in [
        LOG_DIRECTORY,
        STATE_DIRECTORY,
        super::state_disk::ARCHIVE_DIRECTORY,
    ] {
        match fs::rename(data.join(name), aside.join(name)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    whole_file::sync_parent(&aside)?;
    Ok(aside)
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
                if centre.inner.files.are_deleted() {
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

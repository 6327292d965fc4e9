//! The handle through which the rest of the coordinator reads the state and queries the other coordinators. It is cheap
//! to clone. Reads are local, so a follower may lag the leader by a moment. [`Centre::applied`] reports its applied
//! index.

use std::{
    iter,
    sync::{Arc, Mutex, RwLock},
    time::Duration,
};

use daemon::{Clock, Tasks};
use futures::future::join_all;
use openraft::{ReadPolicy, ServerState, async_runtime::WatchReceiver};
use protocol::{
    frame::Frame,
    ids::{CoordinatorId, LogId, Sequence},
    time::Instant,
};
use state::{Alarm, State};
use tokio::{
    sync::{Semaphore, watch},
    time::{sleep, timeout},
};

use super::{
    activity::Activity,
    files::RaftFiles,
    lag_history::LagHistory,
    message::{PeerRequest, PeerResponse},
    peer_table::PeerTable,
    peers::Peers,
    rollback_guard::RollbackGuard,
    settings::RaftSettings,
    state_machine::Machine,
    types::{Metrics, TypeConfig},
};
use crate::{
    clock::ClockReading,
    raft::{local_member::LocalMember, state_disk::StateDiskError},
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// How long a status query to another coordinator may go without progress. It is short, so that status pages do not
/// wait for a coordinator that is down.
const SESSIONS_WITHIN: Duration = Duration::from_millis(800);

/// The overall timeout of a status query on a busy link. It is shorter than Prometheus's scrape timeout.
const SESSIONS_TIME_MAX: Duration = Duration::from_secs(4);

/// How long a read barrier waits for an unresponsive leader before it looks up the leader again.
const BARRIER_TRY_WITHIN: Duration = Duration::from_secs(2);

/// The pause before the leader is asked again for the read index.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(100);

pub(super) type Raft = openraft::Raft<TypeConfig, Machine>;

/// This coordinator's handle to the replicated state and the Raft cluster.
#[derive(Clone)]
pub struct Centre {
    pub(super) inner: Arc<Inner>,
}

pub(super) struct Inner {
    pub(super) id: CoordinatorId,
    pub(super) raft: Raft,
    pub(super) machine: Machine,
    pub(super) peers: Peers,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) settings: RaftSettings,
    pub(super) proposals: Semaphore,
    pub(super) own: Arc<LocalMember>,
    pub(super) others: PeerTable,
    pub(super) guard: RwLock<RollbackGuard>,
    pub(super) files: RaftFiles,
    pub(super) changing: Arc<tokio::sync::Mutex<()>>,
    /// The progress of transfers to followers, while this coordinator is the leader.
    pub(super) sending: Activity,
    /// The progress of transfers from the leader.
    pub(super) receiving: Activity,
    pub(super) lag_history: Mutex<LagHistory>,
    pub(super) tasks: Tasks,
    /// The index of the last entry in the continuous backup, or `u64::MAX` if there is no such backup.
    pub(super) backed_up: std::sync::atomic::AtomicU64,
    /// The index of the last purged entry at startup. The log is held from there for a member not heard from since.
    pub(super) purged_at_start: u64,
    pub(super) storage_reports:
        Mutex<std::collections::BTreeMap<CoordinatorId, super::message::StorageReport>>,
    /// The frames that earlier parts of an import have brought for lost files.
    pub(super) import_repair: Mutex<Option<super::state_disk::ArchiveRepair>>,
    pub(super) evidence: crate::evidence_files::EvidenceFiles,
    pub(super) trial_marker: std::path::PathBuf,
    pub(super) upgrade_step: Mutex<super::message::UpgradeStep>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// The coordinator's id, which is its Raft node id too.
    pub id: CoordinatorId,
    /// The QUIC address at which the other coordinators reach it.
    pub link_address: String,
    pub role: MemberRole,
    /// Whether it answered this coordinator within the maximum election timeout. Only the leader tracks this, so a
    /// follower has `None` for every member but itself.
    pub up: Option<bool>,
    /// The index of the last entry that it is known to have. The leader knows its match index, while a follower uses
    /// the applied index from a peer heartbeat a second or two ago.
    pub matched: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberRole {
    Voter,
    Learner,
}

impl Centre {
    pub fn id(&self) -> CoordinatorId {
        self.inner.id
    }

    /// Calls `read` with the local state. Keep it short, because no entries are applied meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.inner.machine.read(read)
    }

    /// Returns a counter that grows with each change of the state, except deliveries of frames, signed log heads and
    /// access-log entries that raise no alarm. It grows before any reader can see the change.
    pub fn version(&self) -> u64 {
        self.inner.machine.version()
    }

    /// Returns a watch on the index of the last entry that is applied and on the disk.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.inner.machine.applied()
    }

    /// Returns a log's frames in order, starting with the frame that contains sequence `from`. Returns at most about
    /// `max_bytes`, but at least one frame if any exists, and nothing beyond the log's watermark.
    pub fn frames(&self, log: LogId, from: Sequence, max_bytes: usize) -> Result<Vec<Frame>, StateDiskError> {
        self.inner.machine.frames(log, from, max_bytes)
    }

    /// Like [`Self::frames`], but iterates to the end of the log in batches of about `max_bytes`. The iterator reads
    /// from the disk.
    pub fn all_frames(
        &self,
        log: LogId,
        mut from: Sequence,
        max_bytes: usize,
    ) -> impl Iterator<Item = Result<Vec<Frame>, StateDiskError>> + use<> {
        let centre = self.clone();
        iter::from_fn(move || {
            let frames = centre.frames(log, from, max_bytes);
            if let Ok(frames) = &frames {
                from = frames.last()?.last().next();
            }
            Some(frames)
        })
    }

    /// Returns a bounded list of the alarms raised since this coordinator started, newest last.
    pub fn alarms(&self) -> Vec<Alarm> {
        self.inner.machine.alarms()
    }

    /// Returns the current leader, if this coordinator knows of one.
    pub fn leader(&self) -> Option<CoordinatorId> {
        let leader = self.inner.raft.metrics().borrow_watched().current_leader;
        // A removed leader still counts as the leader until the others have elected a new one.
        leader
            .map(CoordinatorId)
            .filter(|leader| !self.was_removed(*leader))
    }

    /// Returns whether this coordinator believes that it is the leader. Another may have been elected across a network
    /// partition.
    pub fn is_leader(&self) -> bool {
        let state = self.inner.raft.metrics().borrow_watched().state;
        state == ServerState::Leader && !self.was_removed(self.id())
    }

    /// Waits until the local state includes everything that was committed before this call, using Raft's read index.
    /// Returns `false` if there is no leader, or on timeout.
    pub async fn is_up_to_date(&self, within: Duration) -> bool {
        let known = timeout(within, self.read_index()).await;
        match known {
            Ok(Some(index)) => self.applied_to(index, within).await,
            Ok(None) | Err(_) => false,
        }
    }

    /// Like [`Self::is_up_to_date_or_leader_is_old`], but retries through an election. Returns `false` early if this
    /// coordinator is not in contact with a majority.
    pub async fn read_barrier(&self, within: Duration) -> bool {
        let passed = async {
            while !self.is_up_to_date_or_leader_is_old(BARRIER_TRY_WITHIN).await {
                if !self.hears_majority() {
                    return false;
                }
                sleep(ASK_AGAIN_AFTER).await;
            }
            true
        };
        timeout(within, passed).await.unwrap_or(false)
    }

    /// Like [`Self::is_up_to_date`], but returns `true` if the leader's version is too old to serve a read index. It
    /// decides whether nodes may be told that they have everything.
    pub async fn is_up_to_date_or_leader_is_old(&self, within: Duration) -> bool {
        let Some(leader) = self.leader() else {
            return false;
        };
        if leader != self.id()
            && let Some(address) = self.address_of(leader)
            && let Ok(Ok(version)) = timeout(within, self.inner.peers.version(leader, &address)).await
            && !PeerRequest::ReadFrom.is_known_in(version)
        {
            return true;
        }
        self.is_up_to_date(within).await
    }

    /// Requests the read index from the leader. It retries, because the leader waits only one heartbeat for its quorum.
    /// Returns `None` if there is no leader that can be asked.
    async fn read_index(&self) -> Option<u64> {
        loop {
            if let PeerResponse::ReadFrom(index) = self.ask_read_from().await? {
                return Some(index);
            }
            sleep(ASK_AGAIN_AFTER).await;
        }
    }

    async fn ask_read_from(&self) -> Option<PeerResponse> {
        let leader = self.leader()?;
        let answer = if leader == self.id() {
            self.read_from_here().await
        } else {
            let (peers, address) = (&self.inner.peers, self.address_of(leader)?);
            if !PeerRequest::ReadFrom.is_known_in(peers.version(leader, &address).await.ok()?) {
                return None;
            }
            let asked = peers
                .transfer(leader, &address, &PeerRequest::ReadFrom, SESSIONS_WITHIN)
                .await;
            asked.unwrap_or_else(|error| PeerResponse::Failed(error.to_string()))
        };
        Some(answer)
    }

    /// On the leader, confirms its leadership with a quorum and returns the read index.
    pub(super) async fn read_from_here(&self) -> PeerResponse {
        match self.inner.raft.get_read_log_id(ReadPolicy::ReadIndex).await {
            Ok((read, _)) => PeerResponse::ReadFrom(read.log_id().index),
            Err(error) => PeerResponse::Failed(error.to_string()),
        }
    }

    pub fn files(&self) -> RaftFiles {
        self.inner.files.clone()
    }

    /// Returns the current time on the clock that stamps this coordinator's proposals.
    pub fn now(&self) -> Instant {
        Instant(self.inner.clock.wall_ms())
    }

    /// Returns Raft's members, sorted by id.
    pub fn members(&self) -> Vec<Member> {
        let metrics = self.inner.raft.metrics().borrow_watched().clone();
        let membership = metrics.membership_config.membership();
        // During joint consensus the old voters are still needed, so report only those as voters.
        let voters = membership.get_joint_config().first().cloned().unwrap_or_default();
        let matched = |id: u64| -> Option<u64> {
            if id == metrics.id {
                return metrics.last_log_index;
            }
            metrics
                .replication
                .as_ref()?
                .get(&id)
                .copied()
                .flatten()
                .map(|entry| entry.index)
        };
        membership
            .nodes()
            .map(|(id, node)| Member {
                id: CoordinatorId(*id),
                link_address: node.addr.clone(),
                role: if voters.contains(id) {
                    MemberRole::Voter
                } else {
                    MemberRole::Learner
                },
                up: (*id == metrics.id)
                    .then_some(true)
                    .or_else(|| self.answered_recently(&metrics, *id)),
                matched: matched(*id).or_else(|| self.inner.others.applied(CoordinatorId(*id))),
            })
            .collect()
    }

    /// Returns whether member `id` answered within the maximum election timeout. Returns `None` unless this coordinator
    /// is the leader.
    fn answered_recently(&self, metrics: &Metrics, id: u64) -> Option<bool> {
        metrics.replication.as_ref()?;
        Some(self.inner.peers.answered_within(
            CoordinatorId(id),
            Duration::from_millis(self.inner.settings.election_max_ms),
        ))
    }

    /// Queries every other coordinator for its node sessions. A coordinator that does not answer in time has `None`.
    pub async fn sessions_of_others(&self) -> Vec<(CoordinatorId, Option<Vec<NodeSession>>)> {
        let others = self.members().into_iter().filter(|member| member.id != self.id());
        join_all(others.map(|member| async move {
            let sessions = match self.ask_for_status(&member, &PeerRequest::Sessions).await {
                Some(PeerResponse::Sessions(sessions)) => Some(sessions),
                Some(_) | None => None,
            };
            (member.id, sessions)
        }))
        .await
    }

    /// Queries the other coordinators for the reasons why their nodes are not ready. Skips those that do not answer in
    /// time.
    pub async fn not_ready_at_others(&self) -> Vec<NodeReasons> {
        let answers = self.ask_others(&PeerRequest::NotReady).await;
        let reasons = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::NotReady(reasons) => reasons,
            _ => Vec::new(),
        });
        reasons.collect()
    }

    /// Queries the other coordinators for their nodes' health reports. Skips those that do not answer in time.
    pub async fn health_at_others(&self) -> Vec<NodeHealth> {
        let answers = self.ask_others(&PeerRequest::Health).await;
        let health = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Health(health) => health,
            _ => Vec::new(),
        });
        health.collect()
    }

    /// Queries the other coordinators for their nodes' preparation reports. Skips those that do not answer in time.
    pub async fn preparations_at_others(&self) -> Vec<NodePreparation> {
        let answers = self.ask_others(&PeerRequest::Preparations).await;
        let said = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Preparations(said) => said,
            _ => Vec::new(),
        });
        said.collect()
    }

    /// Queries the other coordinators for their nodes' checkups. Skips those that do not answer in time.
    pub async fn checkups_at_others(&self) -> Vec<NodeCheckup> {
        let answers = self.ask_others(&PeerRequest::Checkups).await;
        let said = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Checkups(said) => said,
            _ => Vec::new(),
        });
        said.collect()
    }

    /// Sends `ask` to every other member that knows it, and returns the answers that arrive in time.
    async fn ask_others(&self, ask: &PeerRequest) -> Vec<PeerResponse> {
        let others = self.other_members();
        let asked = join_all(others.iter().map(|member| self.ask_if_known(member, ask)));
        asked.await.into_iter().flatten().collect()
    }

    pub(super) async fn ask_if_known(&self, member: &Member, ask: &PeerRequest) -> Option<PeerResponse> {
        if !self.knows(member, ask).await {
            return None;
        }
        self.ask_for_status(member, ask).await
    }

    /// Returns whether `member` is reachable, and runs a version that can answer `ask`.
    pub(super) async fn knows(&self, member: &Member, ask: &PeerRequest) -> bool {
        let version = self.inner.peers.version(member.id, &member.link_address);
        matches!(timeout(SESSIONS_WITHIN, version).await, Ok(Ok(version)) if ask.is_known_in(version))
    }

    /// Sends a status query, and returns `None` on failure. The timeout extends while the link makes progress, because
    /// the answer grows with the number of nodes and may queue behind a transfer.
    pub(super) async fn ask_for_status(&self, member: &Member, ask: &PeerRequest) -> Option<PeerResponse> {
        let peers = &self.inner.peers;
        let asked = peers.transfer(member.id, &member.link_address, ask, SESSIONS_WITHIN);
        timeout(SESSIONS_TIME_MAX, asked).await.ok()?.ok()
    }

    /// Reads another coordinator's clocks. Returns `None` if it does not answer within 0.8 s.
    pub async fn clock_of(&self, member: &Member) -> Option<ClockReading> {
        let peers = &self.inner.peers;
        match peers
            .ask(
                member.id,
                &member.link_address,
                &PeerRequest::Clock,
                SESSIONS_WITHIN,
            )
            .await
        {
            Ok(PeerResponse::Clock(reading)) => Some(reading),
            Ok(_) | Err(_) => None,
        }
    }

    pub(super) fn address_of(&self, id: CoordinatorId) -> Option<String> {
        let metrics = self.inner.raft.metrics().borrow_watched().clone();
        metrics
            .membership_config
            .membership()
            .get_node(&id.0)
            .map(|node| node.addr.clone())
    }
}

impl std::fmt::Debug for Centre {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Centre({})", self.inner.id)
    }
}

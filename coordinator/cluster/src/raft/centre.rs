//! The handle through which the rest of the coordinator reads the state and reaches the others. Cheap to clone. Reading
//! is local: a follower may lag the leader by a moment, [`Centre::applied`] says how far it is.

use std::{
    iter,
    sync::{Arc, Mutex, RwLock},
    time::Duration,
};

use daemon::{Clock, Tasks};
use futures::future::join_all;
use openraft::ServerState;
use protocol::{
    frame::Frame,
    ids::{CoordinatorId, LogId, Sequence},
    time::Instant,
    wire::centre::{GATES_SINCE, HEALTH_SINCE},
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
    message::{LEVEL_KNOWN_SINCE, PEER_HEARTBEAT_SINCE, PeerRequest, PeerResponse},
    peer_table::PeerTable,
    peers::Peers,
    rollback_guard::RollbackGuard,
    settings::RaftSettings,
    state_machine::Machine,
    types::Raft,
};
use crate::{
    clock::ClockReading,
    raft::{local_member::LocalMember, state_disk::StateDiskError},
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// How long another coordinator may be silent when it is asked for its sessions: status pages do not wait for the dead.
const SESSIONS_WITHIN: Duration = Duration::from_millis(800);

/// How long they wait at most where the link is busy: less than Prometheus gives a scrape.
const SESSIONS_TIME_MAX: Duration = Duration::from_secs(4);

/// How long a read barrier stays with a silent leader before it looks for another.
const BARRIER_TRY_WITHIN: Duration = Duration::from_secs(2);

/// The pause before the leader is asked again for the read index.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// The centre as this coordinator knows it.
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
    /// Transfers to followers, while this coordinator leads.
    pub(super) sending: Activity,
    /// Transfers from the leader.
    pub(super) receiving: Activity,
    pub(super) lag_history: Mutex<LagHistory>,
    pub(super) tasks: Tasks,
    /// The index of the last entry that the continuous backup has, or the maximum if there is no such backup.
    pub(super) backed_up: std::sync::atomic::AtomicU64,
    pub(super) storage_reports:
        Mutex<std::collections::BTreeMap<CoordinatorId, super::message::StorageReport>>,
    pub(super) evidence: crate::evidence_files::EvidenceFiles,
}

/// A coordinator as Raft's membership has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// The coordinator's id, which is its Raft node id too.
    pub id: CoordinatorId,
    /// Where the others reach it (QUIC).
    pub link_address: String,
    /// Whether it votes.
    pub role: MemberRole,
    /// Whether the one that is asked heard of it within the last election's time. Only the leader knows this of
    /// others; `None` at a follower.
    pub up: Option<bool>,
    /// The last entry it is known to have: the leader knows it at once, others by what it said a second or two ago.
    pub matched: Option<u64>,
}

/// What a member does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberRole {
    /// It counts towards the majority in elections and commits.
    Voter,
    /// It gets every entry and does not vote (yet).
    Learner,
}

impl Centre {
    /// The id of the coordinator that this process is.
    pub fn id(&self) -> CoordinatorId {
        self.inner.id
    }

    /// Reads the state. Keep it short: applying waits meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.inner.machine.read(read)
    }

    /// Grows with each change of the state other than an ordinary delivery or a record of access, before any reader can see that change.
    pub fn version(&self) -> u64 {
        self.inner.machine.version()
    }

    /// The index of the last entry that is applied and on the disk; changes wake.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.inner.machine.applied()
    }

    /// A log's frames from the one that holds sequence `from` on, in order; at most about `max_bytes`, but at least one
    /// if there is one. Only what the state counts as held.
    pub fn frames(&self, log: LogId, from: Sequence, max_bytes: usize) -> Result<Vec<Frame>, StateDiskError> {
        self.inner.machine.frames(log, from, max_bytes)
    }

    /// The same to the log's end, read from the disk in pieces of about `max_bytes`.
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

    /// What was alarmed since this coordinator started, newest last, bounded.
    pub fn alarms(&self) -> Vec<Alarm> {
        self.inner.machine.alarms()
    }

    /// Who leads, as far as is known here.
    pub fn leader(&self) -> Option<CoordinatorId> {
        let leader = self.inner.raft.metrics().borrow().current_leader;
        // One that was removed takes itself for the leader until the others have elected another.
        leader
            .map(CoordinatorId)
            .filter(|leader| !self.was_removed(*leader))
    }

    /// Whether this coordinator leads, as far as it knows: another may have been elected behind a partition.
    pub fn is_leader(&self) -> bool {
        let state = self.inner.raft.metrics().borrow().state;
        state == ServerState::Leader && !self.was_removed(self.id())
    }

    /// Waits until what is read here is as new as anything that the cluster had agreed on when this was called. `false` where
    /// that cannot be known: nobody leads, or not in time.
    pub async fn is_up_to_date(&self, within: Duration) -> bool {
        let known = timeout(within, self.read_index()).await;
        match known {
            Ok(Some(index)) => self.applied_to(index, within).await,
            Ok(None) | Err(_) => false,
        }
    }

    /// Like [`Self::may_speak`], and waits through an election. Gives up early when no majority is heard.
    pub async fn read_barrier(&self, within: Duration) -> bool {
        let passed = async {
            while !self.may_speak(BARRIER_TRY_WITHIN).await {
                if !self.hears_majority() {
                    return false;
                }
                sleep(ASK_AGAIN_AFTER).await;
            }
            true
        };
        timeout(within, passed).await.unwrap_or(false)
    }

    /// Whether nodes may be told that what is read here is all there is. A leader of an earlier version cannot be asked, and is believed.
    pub async fn may_speak(&self, within: Duration) -> bool {
        let Some(leader) = self.leader() else {
            return false;
        };
        if leader != self.id()
            && let Some(address) = self.address_of(leader)
            && let Ok(Ok(version)) = timeout(within, self.inner.peers.version(leader, &address)).await
            && version < PEER_HEARTBEAT_SINCE
        {
            return true;
        }
        self.is_up_to_date(within).await
    }

    /// Asks until the leader knows: it waits only one heartbeat for its majority. `None` if there is no leader that can be asked.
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
            if peers.version(leader, &address).await.ok()? < PEER_HEARTBEAT_SINCE {
                return None;
            }
            let asked = peers
                .transfer(leader, &address, &PeerRequest::ReadFrom, SESSIONS_WITHIN)
                .await;
            asked.unwrap_or_else(|error| PeerResponse::Failed(error.to_string()))
        };
        Some(answer)
    }

    /// As leader: the entry after which everything is applied that counts now. A majority has confirmed the lead meanwhile.
    pub(super) async fn read_from_here(&self) -> PeerResponse {
        match self.inner.raft.get_read_log_id().await {
            Ok((read, _)) => PeerResponse::ReadFrom(read.map_or(0, |entry| entry.index)),
            Err(error) => PeerResponse::Failed(error.to_string()),
        }
    }

    /// The files of this coordinator's log and state.
    pub fn files(&self) -> RaftFiles {
        self.inner.files.clone()
    }

    /// The current time by this coordinator's clock, as it stamps proposals.
    pub fn now(&self) -> Instant {
        Instant(self.inner.clock.wall_ms())
    }

    /// Raft's members, in order of their ids.
    pub fn members(&self) -> Vec<Member> {
        let metrics = self.inner.raft.metrics().borrow().clone();
        let membership = metrics.membership_config.membership();
        // During a change the old voters are still needed, so nobody may rely on the new ones yet.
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

    /// What the leader can say of another: whether it answered within the election's time.
    fn answered_recently(
        &self,
        metrics: &openraft::RaftMetrics<u64, openraft::BasicNode>,
        id: u64,
    ) -> Option<bool> {
        metrics.replication.as_ref()?;
        Some(self.inner.peers.answered_within(
            CoordinatorId(id),
            Duration::from_millis(self.inner.settings.election_max_ms),
        ))
    }

    /// The sessions of all other coordinators; `None` for one that did not answer in time.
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

    /// Which members know the commands that wait for the end of an upgrade; one that does not answer in time counts as one that does not.
    pub async fn who_knows_levels(&self) -> Vec<(CoordinatorId, bool)> {
        let asked = self.members().into_iter().map(|member| async move {
            if member.id == self.id() {
                return (member.id, true);
            }
            // A link may outlive the other's process for a while: it must answer too.
            let answers = self.clock_of(&member).await.is_some();
            let version = self.inner.peers.version(member.id, &member.link_address);
            let version = timeout(SESSIONS_WITHIN, version).await;
            let knows = matches!(version, Ok(Ok(version)) if version >= LEVEL_KNOWN_SINCE);
            (member.id, answers && knows)
        });
        join_all(asked).await
    }

    /// Why nodes that are linked to the other coordinators are not ready, as far as those answered in time.
    pub async fn not_ready_at_others(&self) -> Vec<NodeReasons> {
        let answers = self.ask_others(&PeerRequest::NotReady, GATES_SINCE).await;
        let reasons = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::NotReady(reasons) => reasons,
            _ => Vec::new(),
        });
        reasons.collect()
    }

    /// What the other coordinators know of the nodes' health, as far as they answered in time.
    pub async fn health_at_others(&self) -> Vec<NodeHealth> {
        let answers = self.ask_others(&PeerRequest::Health, HEALTH_SINCE).await;
        let health = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Health(health) => health,
            _ => Vec::new(),
        });
        health.collect()
    }

    /// The same of how the nodes are prepared.
    pub async fn preparations_at_others(&self) -> Vec<NodePreparation> {
        let answers = self
            .ask_others(&PeerRequest::Preparations, protocol::feed::EXAMS_SINCE)
            .await;
        let said = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Preparations(said) => said,
            _ => Vec::new(),
        });
        said.collect()
    }

    /// What the other coordinators know of the nodes' checkups, as far as they answered in time.
    pub async fn checkups_at_others(&self) -> Vec<NodeCheckup> {
        let since = protocol::wire::checkup::CHECKUP_SINCE;
        let answers = self.ask_others(&PeerRequest::Checkups, since).await;
        let said = answers.into_iter().flat_map(|answer| match answer {
            PeerResponse::Checkups(said) => said,
            _ => Vec::new(),
        });
        said.collect()
    }

    /// The answers of those that speak version `since` of the protocol or a later one.
    async fn ask_others(&self, ask: &PeerRequest, since: u16) -> Vec<PeerResponse> {
        let others = self.members().into_iter().filter(|member| member.id != self.id());
        let asked = join_all(others.map(|member| async move {
            if !self.speaks(&member, since).await {
                return None;
            }
            self.ask_for_status(&member, ask).await
        }));
        asked.await.into_iter().flatten().collect()
    }

    /// Whether a member has a link of version `since` or a later one.
    pub(super) async fn speaks(&self, member: &Member, since: u16) -> bool {
        let version = self.inner.peers.version(member.id, &member.link_address);
        matches!(timeout(SESSIONS_WITHIN, version).await, Ok(Ok(version)) if version >= since)
    }

    /// The answer grows with the number of nodes, and may queue behind a transfer.
    pub(super) async fn ask_for_status(&self, member: &Member, ask: &PeerRequest) -> Option<PeerResponse> {
        let peers = &self.inner.peers;
        let asked = peers.transfer(member.id, &member.link_address, ask, SESSIONS_WITHIN);
        timeout(SESSIONS_TIME_MAX, asked).await.ok()?.ok()
    }

    /// What another coordinator's clocks show; `None` when it did not answer within 0.8 s.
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
        let metrics = self.inner.raft.metrics().borrow().clone();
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

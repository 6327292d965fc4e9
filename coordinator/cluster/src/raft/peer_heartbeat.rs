//! The peer heartbeat, which is separate from Raft's: every second or two, each coordinator exchanges its status with
//! every other. From the replies, a coordinator that has just started learns whether its disk is an older copy, or a
//! clone of a running coordinator. [`super::rollback_guard`] decides what it may do until then.

use std::{
    collections::BTreeSet,
    sync::{
        PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use futures::future::join_all;
use link::Connection;
use openraft::async_runtime::WatchReceiver;
use ops_api::{Alarm, AlarmKind, AlarmPlace};
use protocol::ids::CoordinatorId;
use store::disk::{Space, SpaceState};
use tokio::time::{Instant, sleep, timeout};

use super::{
    centre::Centre,
    centre::MemberRole,
    message::{Heartbeat, HeartbeatReply, PeerRequest, PeerResponse, has_heartbeats},
    rollback_guard::{HeartbeatOutcome, RollbackGuard, judge},
    types::EntryId,
};

/// The pause between two rounds of heartbeats.
const CALL_EVERY: Duration = Duration::from_secs(1);

/// The shorter pause between heartbeat rounds while this coordinator may not yet vote or stand for election.
const CALL_AGAIN: Duration = Duration::from_millis(200);

const ANSWER_WITHIN: Duration = Duration::from_secs(1);

/// The timeout for checking which process answers at a peer's address. It must fit within [`ANSWER_WITHIN`].
const LOOK_WITHIN: Duration = Duration::from_millis(600);

/// Identifies the peer process on one incoming link.
#[derive(Debug)]
pub(super) struct HeartbeatSource {
    peer: CoordinatorId,
    /// The link's remote address.
    remote: String,
    /// The id of the peer's current run ([`Heartbeat::life`]), or 0 until its first heartbeat is accepted.
    life: AtomicU64,
    /// Whether the peer's protocol version has peer heartbeats.
    says: bool,
}

impl HeartbeatSource {
    pub(super) fn on(link: &Connection, peer: CoordinatorId) -> Self {
        Self {
            peer,
            remote: link.remote_address().to_string(),
            life: AtomicU64::new(0),
            says: has_heartbeats(link.protocol_version()),
        }
    }
}

impl Centre {
    /// Sends heartbeats until the coordinator stops. They go to `seeds` while this coordinator knows of no other
    /// coordinator.
    pub(super) async fn send_peer_heartbeats(self, seeds: Vec<(CoordinatorId, String)>) {
        let begun = Instant::now();
        loop {
            let others = self.other_coordinators(&seeds);
            let greeted = others.iter().map(|(id, address)| self.greet(*id, address));
            let outcomes = join_all(greeted).await;
            self.learn(&outcomes, begun.elapsed());
            self.measure_lags();
            self.locate_silent_peers(&others).await;
            let may_stand = self.guard().may_stand(self.last_entry());
            self.inner.raft.runtime_config().elect(may_stand);
            self.remember().await;
            sleep(if may_stand { CALL_EVERY } else { CALL_AGAIN }).await;
        }
    }

    /// Asks the live peers for the current addresses of the peers from which this coordinator gets no heartbeat.
    async fn locate_silent_peers(&self, others: &[(CoordinatorId, String)]) {
        let book = &self.inner.others;
        let (speaking, silent): (Vec<_>, Vec<_>) = others
            .iter()
            .partition(|(id, _)| book.live_address(*id).is_some());
        if silent.is_empty() {
            return;
        }
        let asked = speaking.into_iter().map(|(id, address)| async move {
            let peers = &self.inner.peers;
            let version = timeout(ANSWER_WITHIN, peers.version(*id, address)).await.ok()?;
            if !PeerRequest::Places.is_known_in(version.ok()?) {
                return None;
            }
            match peers.ask(*id, address, &PeerRequest::Places, ANSWER_WITHIN).await {
                Ok(PeerResponse::Places(places)) => Some(places),
                Ok(_) | Err(_) => None,
            }
        });
        for (id, place) in join_all(asked).await.into_iter().flatten().flatten() {
            if silent.iter().any(|(one, _)| *one == id) {
                book.place(id, &place);
            }
        }
    }

    /// Returns the other coordinators and their addresses, from Raft's membership, or else the peer table, or else
    /// `seeds`.
    fn other_coordinators(&self, seeds: &[(CoordinatorId, String)]) -> Vec<(CoordinatorId, String)> {
        let members = self.members().into_iter();
        let mut known: Vec<_> = members.map(|member| (member.id, member.link_address)).collect();
        if known.is_empty() {
            known = self.inner.others.addresses();
        }
        if known.is_empty() {
            known = seeds.to_vec();
        }
        known.retain(|(id, _)| *id != self.id());
        known
    }

    async fn greet(&self, id: CoordinatorId, address: &str) -> HeartbeatOutcome {
        let peers = &self.inner.peers;
        match timeout(ANSWER_WITHIN, peers.version(id, address)).await {
            Ok(Ok(version)) if !has_heartbeats(version) => return HeartbeatOutcome::Earlier,
            Ok(Ok(_)) => {}
            Ok(Err(_)) | Err(_) => return HeartbeatOutcome::Silence,
        }
        let Some(heartbeat) = self.inner.own.heartbeat() else {
            return HeartbeatOutcome::Silence;
        };
        match peers
            .ask(id, address, &PeerRequest::Here(heartbeat), ANSWER_WITHIN)
            .await
        {
            Ok(PeerResponse::Here(reply)) => HeartbeatOutcome::Reply(reply),
            Ok(_) | Err(_) => HeartbeatOutcome::Silence,
        }
    }

    fn learn(&self, outcomes: &[HeartbeatOutcome], waited: Duration) {
        let replies = outcomes.iter().filter_map(|one| match one {
            HeartbeatOutcome::Reply(reply) => Some(reply),
            HeartbeatOutcome::Silence | HeartbeatOutcome::Earlier => None,
        });
        let had = replies.clone().filter_map(|reply| reply.had).max();
        if let Some(had) = had {
            let applied = self.inner.own.heartbeat().and_then(|own| own.applied);
            self.note(came_back(self.id(), applied, had));
        }
        for copy in replies.filter_map(|reply| reply.copy.clone()) {
            self.inner.others.saw_copy(self.id(), copy);
        }
        let Some(judged) = judge(outcomes, waited) else {
            return;
        };
        let mut guard = self.inner.guard.write().unwrap_or_else(PoisonError::into_inner);
        // Keep the first verdict: what matters is how far the cluster was when this process started.
        if !matches!(
            (&*guard, &judged),
            (RollbackGuard::Knows(_), RollbackGuard::Knows(_))
        ) {
            tracing::info!(guard = ?judged, "the other coordinators have answered");
            *guard = judged;
        }
    }

    async fn remember(&self) {
        let members: BTreeSet<_> = self.members().into_iter().map(|member| member.id).collect();
        let (others, now) = (self.inner.others.clone(), self.now());
        let kept = daemon::blocking::spawn(move || others.keep(&members, now)).await;
        if let Ok(Err(error)) = kept {
            tracing::warn!(%error, "what is known of the other coordinators cannot be written down");
        }
    }

    pub(super) async fn on_heartbeat(&self, source: &HeartbeatSource, said: Heartbeat) -> PeerResponse {
        let Some(own) = self.inner.own.heartbeat() else {
            return PeerResponse::Failed("this machine of the main server is just starting".to_owned());
        };
        let (peer, others) = (source.peer, &self.inner.others);
        if let Some(elsewhere) = others.runs_elsewhere(peer, said.life)
            && !self.is_at_its_address(peer, said.life).await
        {
            tracing::warn!(coordinator = %peer, elsewhere, copy = source.remote, "a copy of a coordinator is not listened to");
            others.saw_copy(peer, source.remote.clone());
            return PeerResponse::Here(HeartbeatReply {
                own,
                had: None,
                elsewhere: Some(elsewhere),
                copy: None,
            });
        }
        let had = others.record_heartbeat(peer, &said);
        if let Some(had) = had {
            self.note(came_back(peer, said.applied, had));
        }
        source.life.store(said.life, Ordering::Relaxed);
        let copies = others.copies().into_iter();
        PeerResponse::Here(HeartbeatReply {
            own,
            had,
            elsewhere: None,
            copy: copies.filter(|(id, _)| *id == peer).map(|(_, at)| at).next(),
        })
    }

    /// Returns whether the process at the peer's address in Raft's membership has the run id `life`. If so, the peer
    /// was just restarted and is not a clone.
    async fn is_at_its_address(&self, peer: CoordinatorId, life: u64) -> bool {
        let Some(address) = self.address_of(peer) else {
            return false;
        };
        let looking = self.inner.peers.probe_life_at(peer, &address);
        timeout(LOOK_WITHIN, looking).await.ok().flatten() == Some(life)
    }

    /// Returns whether requests on this link are accepted: they must come from the peer's current process, unless the
    /// peer's version is too old to send heartbeats.
    pub(super) fn accepts(&self, source: &HeartbeatSource) -> bool {
        let life = source.life.load(Ordering::Relaxed);
        !source.says || self.inner.others.is_current_life(source.peer, life)
    }

    pub(super) fn guard(&self) -> RollbackGuard {
        let guard = self.inner.guard.read().unwrap_or_else(PoisonError::into_inner);
        guard.clone()
    }

    fn last_entry(&self) -> Option<u64> {
        self.inner.raft.metrics().borrow_watched().last_log_index
    }

    pub(super) fn note(&self, text: String) {
        self.inner.others.note(self.now(), text);
    }

    /// Returns the alarms for coordinators whose disks are cloned or nearly full, and for those whose data was rolled
    /// back or rewritten after a deletion within the last day.
    pub fn disk_alarms(&self) -> Vec<Alarm> {
        let notes = self.inner.others.notes(self.now()).into_iter();
        let mut alarms: Vec<Alarm> = notes
            .map(|(at, text)| Alarm::new(AlarmKind::DataRecovered { text }, AlarmPlace::CENTRE).since(at))
            .collect();
        if let RollbackGuard::Second(address) = self.guard() {
            let kind = AlarmKind::CoordinatorIsCopy { address };
            alarms.push(Alarm::new(kind, AlarmPlace::coordinator(self.id())));
        }
        for (id, address) in self.inner.others.copies() {
            let kind = AlarmKind::CoordinatorRunsTwice { address };
            alarms.push(Alarm::new(kind, AlarmPlace::coordinator(id)));
        }
        alarms.extend(
            self.short_of_room()
                .iter()
                .map(|(id, space)| disk_nearly_full(*id, space)),
        );
        alarms
    }

    /// Returns whether `ids` include more than half of the voters. Having a leader does not prove that, because a
    /// leader that has lost its majority still considers itself the leader.
    pub fn is_majority(&self, ids: &[CoordinatorId]) -> bool {
        let voters = self
            .members()
            .into_iter()
            .filter(|member| member.role == MemberRole::Voter);
        let (among, others): (Vec<_>, Vec<_>) = voters.partition(|member| ids.contains(&member.id));
        among.len() > others.len()
    }

    /// Returns whether this coordinator and the peers that sent a heartbeat in the last few seconds form a majority.
    pub fn hears_majority(&self) -> bool {
        let live = self.inner.others.live_peers().into_iter().map(|(id, _)| id);
        self.is_majority(&live.chain([self.id()]).collect::<Vec<_>>())
    }

    /// Returns the coordinators whose disks are nearly full.
    pub fn short_of_room(&self) -> Vec<(CoordinatorId, Space)> {
        let mut short = self.spaces();
        short.retain(|(_, space)| space.state != SpaceState::Ample);
        short
    }

    /// Returns whether a majority of the members' disks are critically full. The gateway then refuses nodes' frames, so
    /// that room remains for releases of papers and officers' decisions.
    pub fn is_out_of_room(&self) -> bool {
        let is_critical = |(_, space): &(CoordinatorId, Space)| space.state == SpaceState::Critical;
        // Check this first, because every delivery calls this function and listing the members costs far more.
        let is_any = is_critical(&(self.id(), self.inner.own.disk.space()))
            || self.inner.others.spaces().iter().any(is_critical);
        is_any && self.spaces().into_iter().filter(is_critical).count() * 2 > self.members().len()
    }

    /// Returns whether a change that is proposed here could be stored now. It asks no other coordinator. A disk that is
    /// only nearly full still stores everything but uploads.
    pub fn can_store(&self) -> bool {
        self.leader().is_some()
            && self.hears_majority()
            && !self.was_removed(self.id())
            && self.own_space().state != SpaceState::Critical
            && !self.is_out_of_room()
            && !self.inner.files.log.hangs(Instant::now())
    }

    pub(crate) fn own_space(&self) -> Space {
        self.inner.own.disk.space()
    }

    /// Returns the disk space of this coordinator and of each member that recently sent a heartbeat.
    pub fn spaces(&self) -> Vec<(CoordinatorId, Space)> {
        let own = (self.id(), self.inner.own.disk.space());
        let members: BTreeSet<CoordinatorId> = self.members().iter().map(|member| member.id).collect();
        let others = self.inner.others.spaces().into_iter();
        std::iter::once(own)
            .chain(others.filter(|(id, _)| members.contains(id)))
            .collect()
    }
}

pub fn disk_nearly_full(id: CoordinatorId, space: &Space) -> Alarm {
    let kind = AlarmKind::DiskNearlyFull {
        free_bytes: space.free_bytes,
        needed_bytes: space.high_water,
    };
    Alarm::new(kind, AlarmPlace::coordinator(id))
}

fn came_back(id: CoordinatorId, applied: Option<EntryId>, had: EntryId) -> String {
    let (applied, had) = (applied.map_or(0, |entry| entry.index), had.index);
    format!(
        "machine {id} of the main server came back within the last day with {applied} of {had} entries that it had: its disk was put back from an older copy, emptied or damaged. It gets the rest from the others by itself"
    )
}

//! Changes Raft's membership: adds a registered coordinator as a learner and then as a voter, removes one, and lets a
//! newcomer request its own admission. A wiped voter that runs an earlier version is never readmitted under its old id.
//! It may have forgotten votes and entries that were counted, and it lacks the protection of [`super::rollback_guard`].

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use link::Backoff;
use openraft::{BasicNode, ChangeMembers, async_runtime::WatchReceiver};
use protocol::{ids::CoordinatorId, wire::join::Newcomer};
use state::State;
use tokio::{
    sync::oneshot,
    time::{sleep, timeout},
};

use super::{
    centre::{Centre, Member},
    message::{Change, PeerRequest, PeerResponse},
    peer_table::is_every_address,
    types::EntryId,
};

/// A membership change times out after this long without progress in sending entries or a snapshot.
const CHANGE_SILENCE: Duration = Duration::from_secs(30);

/// How long a removed coordinator stays a learner, so that it hears of its removal.
const FAREWELL: Duration = Duration::from_secs(1);

/// The timeout for an admission request. After it, the leader carries on with the change, and the newcomer asks again.
const ADMIT_WITHIN: Duration = Duration::from_secs(620);

impl Centre {
    /// Performs a membership change as the leader, one at a time. The change runs to completion even if the caller goes
    /// away, because stopping halfway would leave the cluster in joint consensus, which needs a majority of both the
    /// old and the new voters.
    pub(super) async fn change_here(&self, change: Change) -> PeerResponse {
        let Ok(one) = self.inner.changing.clone().try_lock_owned() else {
            return PeerResponse::Failed("another change of the members is under way; try again".to_owned());
        };
        let (done, answer) = oneshot::channel();
        let centre = self.clone();
        self.inner.tasks.spawn_brief("members", async move {
            let stop = centre.inner.tasks.shutdown_token();
            let changed = tokio::select! {
                () = stop.cancelled() => PeerResponse::Failed("this coordinator stops".to_owned()),
                changed = centre.carry_out(change) => changed,
            };
            drop(one);
            // The caller may have stopped waiting.
            let _ = done.send(changed);
        });
        answer
            .await
            .unwrap_or_else(|_| PeerResponse::Failed("this coordinator stops".to_owned()))
    }

    async fn carry_out(&self, change: Change) -> PeerResponse {
        let changed = self.inner.sending.timeout(CHANGE_SILENCE, async {
            match change {
                Change::Add { id, link_address } => self.add_here(id, link_address).await,
                Change::Remove { id } => self.remove_here(id).await,
                Change::Finish => self.finish_here().await,
                Change::Move { id, link_address } => self.move_here(id, link_address).await,
            }
        });
        match changed.await {
            Some(Ok(())) => PeerResponse::Done,
            Some(Err(_)) if !self.is_leader() => PeerResponse::NotLeader(self.leader()),
            Some(Err(why)) => PeerResponse::Refused(why),
            None => PeerResponse::Refused(format!("it made no progress for {} s", CHANGE_SILENCE.as_secs())),
        }
    }

    /// On the leader, starts the next change needed to make the membership match the registry and the members' reported
    /// addresses. Usually none is needed.
    pub(super) fn tidy_members(&self) {
        if !self.is_leader() || self.inner.changing.try_lock().is_err() {
            return;
        }
        if let Some(due) = self.due_change() {
            let centre = self.clone();
            self.inner.tasks.spawn_brief("members", async move {
                let answer = centre.change_here(due.clone()).await;
                tracing::warn!(change = ?due, ?answer, "the members were not as they should be");
            });
        }
    }

    /// Returns the next membership change needed: finishing one that a failed leader began, removing a coordinator that
    /// the registry has removed, or updating a changed address.
    fn due_change(&self) -> Option<Change> {
        if self.is_changing() {
            return Some(Change::Finish);
        }
        let members = self.members();
        let removed = members.iter().find(|member| self.was_removed(member.id));
        if let Some(Member { id, .. }) = removed {
            return Some(Change::Remove { id: *id });
        }
        members.into_iter().find_map(|member| {
            let link_address = if member.id == self.id() {
                Some(self.inner.own.link_address.clone()).filter(|own| !is_every_address(own))
            } else {
                self.inner.others.live_address(member.id)
            }?;
            let id = member.id;
            (link_address != member.link_address).then_some(Change::Move { id, link_address })
        })
    }

    pub fn was_removed(&self, id: CoordinatorId) -> bool {
        self.read(|state| {
            let mut coordinators = state.coordinators();
            coordinators.any(|(known, row)| known == id && row.removed)
        })
    }

    /// Waits until a removed coordinator has left the local membership. Returns `false` on timeout.
    pub async fn is_out(&self, id: CoordinatorId) -> bool {
        let mut metrics = self.inner.raft.metrics();
        let own = self.id();
        let out = metrics.wait_until(|metrics| {
            let membership = metrics.membership_config.membership();
            // The removed coordinator itself hears only that it has become a learner.
            membership.get_node(&id.0).is_none()
                || (id == own && membership.voter_ids().all(|voter| voter != id.0))
        });
        timeout(CHANGE_SILENCE, out).await.is_ok_and(|out| out.is_ok())
    }

    /// Returns whether the cluster is in joint consensus.
    fn is_changing(&self) -> bool {
        let metrics = self.inner.raft.metrics().borrow_watched().clone();
        metrics.membership_config.membership().get_joint_config().len() > 1
    }

    async fn finish_here(&self) -> Result<(), String> {
        if self.is_changing() {
            let nothing_more = ChangeMembers::AddVoterIds(BTreeSet::new());
            // Pass `retain = false`, so that former voters leave the membership whatever the original change asked for.
            let ended = self.inner.raft.change_membership(nothing_more, false).await;
            ended.map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    async fn add_here(&self, id: CoordinatorId, link_address: String) -> Result<(), String> {
        let raft = &self.inner.raft;
        tracing::info!(coordinator = %id, link_address, "a coordinator is brought up to date to become a voter");
        let added = raft.add_learner(id.0, BasicNode::new(link_address), false).await;
        self.wait_for_learner(id, added.map_err(|error| error.to_string())?.log_id)
            .await?;
        let voters = ChangeMembers::AddVoterIds(BTreeSet::from([id.0]));
        raft.change_membership(voters, true)
            .await
            .map_err(|error| error.to_string())?;
        tracing::info!(coordinator = %id, "a coordinator votes now");
        Ok(())
    }

    /// Waits until a learner has replicated `entry`. openraft's own wait returns while thousands of entries are still
    /// missing.
    async fn wait_for_learner(&self, id: CoordinatorId, entry: EntryId) -> Result<(), String> {
        let mut metrics = self.inner.raft.metrics();
        let ended = metrics.wait_until(|metrics| match &metrics.replication {
            Some(matched) => matched.get(&id.0).copied().flatten() >= Some(entry),
            // This coordinator is no longer the leader, so the next step will fail.
            None => true,
        });
        ended.await.map(drop).map_err(|error| error.to_string())
    }

    async fn remove_here(&self, id: CoordinatorId) -> Result<(), String> {
        let raft = &self.inner.raft;
        let voters: BTreeSet<u64> = self.voters();
        if voters.contains(&id.0) {
            if voters.len() == 1 {
                return Err("it is the only voter; add another first".to_owned());
            }
            let removed = ChangeMembers::RemoveVoters(BTreeSet::from([id.0]));
            // A leader that removes itself leaves at once, because it would go on leading as a learner.
            let stays_to_hear = id != self.id();
            let changed = raft.change_membership(removed, stays_to_hear).await;
            let entry = changed.map_err(|error| error.to_string())?.log_id;
            if stays_to_hear {
                // It is often down, which is why it is removed.
                let _ = timeout(FAREWELL, self.wait_for_learner(id, entry)).await;
            }
        }
        if id != self.id() && self.members().iter().any(|member| member.id == id) {
            let removed = ChangeMembers::RemoveNodes(BTreeSet::from([id.0]));
            raft.change_membership(removed, false)
                .await
                .map_err(|error| error.to_string())?;
        }
        tracing::info!(coordinator = %id, "a coordinator was taken out of the members");
        Ok(())
    }

    async fn move_here(&self, id: CoordinatorId, link_address: String) -> Result<(), String> {
        tracing::info!(coordinator = %id, link_address, "a coordinator is reached elsewhere");
        let node = BTreeMap::from([(id.0, BasicNode::new(link_address))]);
        let moved = self
            .inner
            .raft
            .change_membership(ChangeMembers::SetNodes(node), true)
            .await;
        moved.map(drop).map_err(|error| error.to_string())
    }

    fn voters(&self) -> BTreeSet<u64> {
        let metrics = self.inner.raft.metrics().borrow_watched().clone();
        metrics.membership_config.membership().voter_ids().collect()
    }

    /// Handles a coordinator's request to become a voter. `id` comes from its certificate.
    pub(super) async fn admit(
        &self,
        id: CoordinatorId,
        link_address: String,
        log_is_empty: bool,
    ) -> PeerResponse {
        if !self.is_leader() {
            return PeerResponse::NotLeader(self.leader());
        }
        if !self.read(|state| may_vote(state, id)) {
            return PeerResponse::Refused(format!(
                "coordinator {id} is not registered; it was removed, or never joined: join it with a new token"
            ));
        }
        if self.voters().contains(&id.0) && log_is_empty {
            return PeerResponse::Refused(format!(
                "coordinator {id} votes already but its log is empty: its data directory was wiped; join it with a new token"
            ));
        }
        self.change_here(Change::Add { id, link_address }).await
    }

    /// Requests admission from the `seeds` (known coordinators and their addresses) until this coordinator is a voter,
    /// and then returns. The daemon runs it with `spawn_brief`.
    pub(super) async fn ask_for_admission(self, link_address: String, seeds: Vec<(CoordinatorId, String)>) {
        let mut backoff = Backoff::new(
            Duration::from_millis(100),
            Duration::from_millis(500),
            Duration::from_secs(10),
        );
        let mut hint = None;
        let mut next = 0;
        while !self.is_voter() {
            let known: Vec<_> = seeds.iter().filter(|(id, _)| *id != self.id()).cloned().collect();
            if known.is_empty() {
                tracing::error!("this coordinator does not vote and knows no other to ask; join it again");
                return;
            }
            let hinted = hint
                .take()
                .and_then(|id| known.iter().find(|(known, _)| *known == id));
            let (id, address) = hinted.unwrap_or(&known[next % known.len()]).clone();
            next += 1;
            let ask = PeerRequest::Admit {
                link_address: link_address.clone(),
                log_is_empty: false,
            };
            match self.inner.peers.ask(id, &address, &ask, ADMIT_WITHIN).await {
                Ok(PeerResponse::Done) => {
                    // The membership entry has yet to be replicated to this coordinator.
                    self.wait_for_vote().await;
                    backoff.reset();
                }
                Ok(PeerResponse::NotLeader(leader)) => hint = leader,
                Ok(PeerResponse::Refused(why)) => {
                    tracing::error!(asked = %id, why, "the centre does not admit this coordinator");
                }
                Ok(PeerResponse::Failed(why)) => tracing::info!(asked = %id, why, "not admitted yet"),
                Ok(other) => tracing::warn!(asked = %id, answer = ?other, "an odd answer to being admitted"),
                Err(error) => tracing::debug!(%error, "nobody to be admitted by"),
            }
            sleep(backoff.next(rand::random())).await;
        }
        tracing::info!(coordinator = %self.id(), "this coordinator votes");
    }

    async fn wait_for_vote(&self) {
        let mut metrics = self.inner.raft.metrics();
        let voter = metrics.wait_until(|metrics| {
            metrics
                .membership_config
                .membership()
                .voter_ids()
                .any(|id| id == self.id().0)
        });
        // On timeout, the caller requests admission again.
        let _ = timeout(Duration::from_secs(10), voter).await;
    }

    /// Returns whether this coordinator is a voter in its local membership.
    pub fn is_voter(&self) -> bool {
        self.voters().contains(&self.id().0)
    }
}

/// Returns whether a coordinator may become a voter: it is in the registry or has used its join token, and it was not
/// removed.
fn may_vote(state: &State, id: CoordinatorId) -> bool {
    let known = state.coordinators().find(|(known, _)| *known == id);
    let joined = state
        .join(Newcomer::Coordinator(id))
        .is_some_and(|join| join.used_by.is_some());
    known.map_or(joined, |(_, row)| !row.removed)
}

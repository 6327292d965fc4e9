//! One other coordinator as Raft calls it, and the heartbeats that accompany a long transfer to it. openraft sends none while
//! entries or a snapshot are in flight, so the follower would start an election in the middle of the transfer.

use std::time::Duration;

use futures::{StreamExt, stream::FuturesUnordered};
use openraft::raft::AppendEntriesResponse;
use protocol::ids::CoordinatorId;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::{
    activity::Activity,
    message::{Append, PeerRequest, PeerResponse, transfer_heartbeat},
    peers::{AskError, Peers},
    types::{Metrics, Vote},
};

/// A transfer that moves no data for so long is given up; openraft tries again.
pub(super) const TRANSFER_SILENCE: Duration = Duration::from_secs(10);

/// Heartbeats that may wait for their answers at once: they queue behind the transfer.
const HEARTBEATS_WAITING_MAX: u32 = 10;

/// Whom to call, and how.
#[derive(Debug, Clone)]
pub(super) struct Target {
    pub(super) peers: Peers,
    pub(super) id: CoordinatorId,
    pub(super) address: String,
    pub(super) heartbeat_every: Duration,
    /// Told whenever a transfer from this leader makes progress.
    pub(super) sending: Activity,
}

impl Target {
    /// Sends an append and waits for as long as the link moves data.
    pub(super) async fn append(&self, append: Append) -> Result<AppendEntriesResponse<u64>, AskError> {
        let ask = PeerRequest::Append(append);
        let answer = self
            .peers
            .transfer(self.id, &self.address, &ask, TRANSFER_SILENCE);
        self.appended(answer.await?)
    }

    /// Sends an append without entries, which must be answered within a fixed time.
    pub(super) async fn heartbeat(
        &self,
        append: Append,
        within: Duration,
    ) -> Result<AppendEntriesResponse<u64>, AskError> {
        let ask = PeerRequest::Append(append);
        self.appended(self.peers.ask(self.id, &self.address, &ask, within).await?)
    }

    /// Sends heartbeats until it is dropped, or until the follower answers with a higher vote, which it returns.
    pub(super) async fn keep_following(&self, vote: Vote) -> Vote {
        let every = self.heartbeat_every;
        let mut ticks = interval_at(Instant::now() + every, every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut waiting = FuturesUnordered::new();
        loop {
            tokio::select! {
                // A snapshot may outlive the lead, and its heartbeats would keep the follower from voting.
                _ = ticks.tick() => if self.own(|metrics| metrics.vote) == Some(vote) {
                    waiting.push(self.heartbeat(transfer_heartbeat(vote), every * HEARTBEATS_WAITING_MAX));
                },
                Some(answer) = waiting.next() => match answer {
                    Ok(AppendEntriesResponse::HigherVote(higher)) => return higher,
                    Ok(_) => self.sending.record(),
                    Err(_) => {}
                },
            }
        }
    }

    /// Reads this coordinator's own Raft metrics; `None` before Raft runs.
    pub(super) fn own<T>(&self, read: impl FnOnce(&Metrics) -> T) -> Option<T> {
        Some(read(&self.peers.own().metrics.get()?.borrow()))
    }

    /// What it means that the answer is not the one that was asked for.
    pub(super) fn unexpected(&self, answer: PeerResponse) -> AskError {
        let id = self.id;
        match answer {
            PeerResponse::Failed(why) => AskError::Unreachable { id, why },
            _ => AskError::Unanswered {
                id,
                why: "an answer to another question".to_owned(),
            },
        }
    }

    fn appended(&self, answer: PeerResponse) -> Result<AppendEntriesResponse<u64>, AskError> {
        match answer {
            PeerResponse::Append(response) => Ok(response),
            other => Err(self.unexpected(other)),
        }
    }
}

//! A peer as the target of Raft's RPCs, and the heartbeats that accompany a long transfer to it. openraft sends no
//! heartbeats while entries or a snapshot are in flight, so the follower would start an election in the middle of the
//! transfer.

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

/// A transfer is abandoned after this long without moving data. openraft then retries.
pub(super) const TRANSFER_SILENCE: Duration = Duration::from_secs(10);

/// The timeout of a heartbeat during a transfer, counted in heartbeat intervals. It therefore also limits how many
/// heartbeats can be queued behind the transfer.
const HEARTBEATS_WAITING_MAX: u32 = 10;

/// The peer that RPCs are sent to, and the means to reach it.
#[derive(Debug, Clone)]
pub(super) struct Target {
    pub(super) peers: Peers,
    pub(super) id: CoordinatorId,
    pub(super) address: String,
    pub(super) heartbeat_every: Duration,
    /// Updated whenever a transfer from this leader makes progress.
    pub(super) sending: Activity,
}

impl Target {
    /// Sends an `AppendEntries` request, and waits for the response as long as the link moves data.
    pub(super) async fn append(&self, append: Append) -> Result<AppendEntriesResponse<u64>, AskError> {
        let ask = PeerRequest::Append(append);
        let answer = self
            .peers
            .transfer(self.id, &self.address, &ask, TRANSFER_SILENCE);
        self.appended(answer.await?)
    }

    /// Sends an `AppendEntries` request without entries, with a fixed timeout.
    pub(super) async fn heartbeat(
        &self,
        append: Append,
        within: Duration,
    ) -> Result<AppendEntriesResponse<u64>, AskError> {
        let ask = PeerRequest::Append(append);
        self.appended(self.peers.ask(self.id, &self.address, &ask, within).await?)
    }

    /// Sends heartbeats until the future is dropped, or until the follower responds with a higher vote, which is
    /// returned.
    pub(super) async fn send_transfer_heartbeats(&self, vote: Vote) -> Vote {
        let every = self.heartbeat_every;
        let mut ticks = interval_at(Instant::now() + every, every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut waiting = FuturesUnordered::new();
        loop {
            tokio::select! {
                // A snapshot transfer may outlast this leadership. Heartbeats must stop then, or they would keep the
                // follower from voting.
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

    /// Converts a failure or a response of the wrong kind into an error.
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

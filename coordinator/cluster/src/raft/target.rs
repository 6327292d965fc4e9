//! A peer as the target of Raft's RPCs, and the heartbeats that accompany a long transfer to it. These tell both ends
//! that the transfer is alive, so that proposals go on waiting for it.

use std::time::Duration;

use futures::{StreamExt, stream::FuturesUnordered};
use openraft::async_runtime::WatchReceiver;
use protocol::ids::CoordinatorId;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::{
    activity::Activity,
    message::{Append, Appended, PeerRequest, PeerResponse, transfer_heartbeat},
    peers::{AskError, Peers},
    types::{Metrics, Vote},
};

/// A transfer is abandoned after this long without moving data. openraft then retries.
pub(super) const TRANSFER_SILENCE: Duration = Duration::from_secs(10);

/// The timeout of a heartbeat during a transfer, counted in heartbeat intervals. It therefore also limits how many
/// heartbeats can be queued behind the transfer.
const HEARTBEATS_WAITING_MAX: u32 = 10;

/// A request without entries is abandoned after this many heartbeat intervals in which the link moved no data. The
/// leader accepts proposals only while its heartbeats are answered, so a late answer must count.
const SILENT_HEARTBEATS_MAX: u32 = 3;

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
    pub(super) async fn append(&self, append: Append) -> Result<Appended, AskError> {
        self.append_until(append, TRANSFER_SILENCE).await
    }

    /// Like [`Self::append`], for one of openraft's own heartbeats. It notices a dead link sooner.
    pub(super) async fn heartbeat(&self, append: Append) -> Result<Appended, AskError> {
        self.append_until(append, self.heartbeat_every * SILENT_HEARTBEATS_MAX)
            .await
    }

    async fn append_until(&self, append: Append, silence: Duration) -> Result<Appended, AskError> {
        let ask = PeerRequest::Append(append);
        self.appended(self.peers.transfer(self.id, &self.address, &ask, silence).await?)
    }

    async fn send_transfer_heartbeat(&self, vote: Vote) -> Result<Appended, AskError> {
        let ask = PeerRequest::Append(transfer_heartbeat(vote));
        let within = self.heartbeat_every * HEARTBEATS_WAITING_MAX;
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
                    waiting.push(self.send_transfer_heartbeat(vote));
                },
                Some(answer) = waiting.next() => match answer {
                    Ok(Appended::HigherVote(higher)) => return higher,
                    Ok(_) => self.sending.record(),
                    Err(_) => {}
                },
            }
        }
    }

    /// Reads this coordinator's own Raft metrics; `None` before Raft runs.
    pub(super) fn own<T>(&self, read: impl FnOnce(&Metrics) -> T) -> Option<T> {
        Some(read(&self.peers.own().metrics.get()?.borrow_watched()))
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

    fn appended(&self, answer: PeerResponse) -> Result<Appended, AskError> {
        match answer {
            PeerResponse::Append(response) => Ok(response),
            other => Err(self.unexpected(other)),
        }
    }
}

//! The acknowledger: tells callers the position and the durability of their records, one frame at a time. The committer
//! passes it each frame that is synced to this disk, and it waits for a peer's copy if a peer is live. One task serves
//! all callers, so each frame costs the committer one wake-up and needs one timer.

use std::time::Duration;

use protocol::ids::{LogId, Sequence};
use tokio::{
    sync::{mpsc, oneshot, watch},
    time::Instant,
};

use super::request::{Committed, Durability};

/// The maximum number of frames that wait for a peer's copy: four times what a fast disk commits during the peer
/// timeout. When the queue is full the committer blocks, for at most that timeout.
pub(super) const WRITTEN_MAX: usize = 4096;

/// A caller that waits for a frame, and the sequence of that caller's first record.
pub(super) type Waiting = (oneshot::Sender<Committed>, Sequence);

/// A frame that is synced to this disk and not yet acknowledged.
pub(super) struct Written {
    pub(super) waiting: Vec<Waiting>,
    pub(super) last: Sequence,
    pub(super) since: Instant,
}

/// The task that replies to appends once their frame is on this disk, and on a peer's if possible.
pub(super) struct Acknowledger {
    pub(super) log: LogId,
    pub(super) written: mpsc::Receiver<Written>,
    pub(super) copied: watch::Receiver<Sequence>,
    pub(super) live_peers: watch::Receiver<usize>,
    pub(super) peer_wait: Duration,
}

impl Acknowledger {
    /// Runs until the committer has stopped and every waiting caller has its reply.
    pub(super) async fn run(mut self) {
        while let Some(frame) = self.written.recv().await {
            let durability = self.durability_of(&frame).await;
            for (caller, first) in frame.waiting {
                // A caller that has gone away is not an error. Its records are committed and applied regardless.
                let _ = caller.send(Committed {
                    log: self.log,
                    first,
                    durability,
                });
            }
        }
    }

    /// Waits until a peer has stored the frame, no peer is live, or `peer_wait` has passed since `frame.since`. Frames
    /// arrive in order, so waiting for one never pushes the next past its own deadline.
    async fn durability_of(&mut self, frame: &Written) -> Durability {
        if *self.copied.borrow() >= frame.last {
            return Durability::District;
        }
        if *self.live_peers.borrow() == 0 {
            return Durability::Node;
        }
        let copy = self.copied.wait_for(|sequence| *sequence >= frame.last);
        let alone = self.live_peers.wait_for(|count| *count == 0);
        tokio::select! {
            biased;
            done = copy => if done.is_ok() { Durability::District } else { Durability::Node },
            _ = alone => Durability::Node,
            () = tokio::time::sleep_until(frame.since + self.peer_wait) => Durability::Node,
        }
    }
}

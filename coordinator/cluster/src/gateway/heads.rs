//! Verifies the log heads that nodes sign, and proposes them to Raft. The state keeps the latest head of each log, so
//! that a node's statement about its log survives any restart. A head that has advanced is proposed at most every
//! [`NOTED_EVERY_MS`], and one that has gone back is proposed at once. Status pages show the fresher head from the
//! node's session.

use std::time::Duration;

use protocol::{
    checkpoint::{Checkpoint, PublicKey, SignedCheckpoint},
    ids::{LogId, NodeId},
    time::Instant,
    watermark::Watermark,
};
use state::Command;
use tokio::{sync::mpsc, time::sleep_until};

use super::Gateway;

/// The minimum interval between Raft entries for one node's advancing head, however busy the node is.
const NOTED_EVERY_MS: i64 = 2_000;

/// Each open link adds this much to the interval between one node's head proposals, so that a coordinator with many
/// links proposes about one head in this time. The interval is never below [`NOTED_EVERY_MS`].
const MS_PER_LINK: i64 = 50;

/// With many links, heads are proposed on ticks this far apart, so that they are replicated and committed to the state
/// together.
const GATHERED_FOR: Duration = Duration::from_secs(1);

/// The log head that one upload stream last verified, and when the stream last proposed a head.
#[derive(Debug, Default)]
pub(super) struct Heads {
    noted_at: Option<Instant>,
    verified: Option<(LogId, Watermark)>,
}

/// The work that a reported head requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Need {
    /// No work. An idle node repeats its head each second. A signature of that head was verified before, and the link
    /// authenticates the sender.
    Nothing,
    Verify,
    VerifyAndNote,
}

impl Heads {
    /// Returns whether the node has signed this head. If the head is due to be proposed, also sends it to `notes`.
    pub(super) fn accept(
        &mut self,
        gateway: &Gateway,
        signed: &SignedCheckpoint,
        key: &PublicKey,
        now: Instant,
        notes: &mpsc::Sender<SignedCheckpoint>,
    ) -> bool {
        let said = &signed.checkpoint;
        let need = self.need(said, gateway.noted_head(said.log), gateway.noted_every_ms(), now);
        if need != Need::Nothing && !signed.is_signed_by(key) {
            return false;
        }
        self.verified = Some((said.log, said.head));
        // A full channel means that another head is already waiting to be proposed.
        if need == Need::VerifyAndNote && notes.try_send(signed.clone()).is_ok() {
            self.noted_at = Some(now);
        }
        true
    }

    fn need(&mut self, said: &Checkpoint, held: Option<Watermark>, every_ms: i64, now: Instant) -> Need {
        if held == Some(said.head) {
            self.noted_at = self.noted_at.filter(|at| now.since_ms(*at) < every_ms);
            return Need::Nothing;
        }
        let is_back = held.is_some_and(|held| said.head.sequence < held.sequence);
        // After a restart, and when an exam begins, all heads change at once. So jitter each stream's first proposal,
        // by up to the time that the number of links adds to the interval.
        let first = || now.plus_ms(-rand::random_range(NOTED_EVERY_MS..=every_ms));
        if is_back || now.since_ms(*self.noted_at.get_or_insert_with(first)) >= every_ms {
            Need::VerifyAndNote
        } else if self.verified == Some((said.log, said.head)) {
            Need::Nothing
        } else {
            Need::Verify
        }
    }
}

impl Gateway {
    fn noted_every_ms(&self) -> i64 {
        NOTED_EVERY_MS.max(self.inner.metrics.links.get() * MS_PER_LINK)
    }

    /// Returns the latest signed head of `log` that is stored in the state.
    fn noted_head(&self, log: LogId) -> Option<Watermark> {
        self.inner
            .centre
            .read(|state| state.signed_head(&log).map(|held| held.checkpoint.head))
    }

    /// Proposes the heads received on `notes`. A failed proposal is not retried, because the next head supersedes it.
    pub(super) async fn note_heads(&self, node: NodeId, mut notes: mpsc::Receiver<SignedCheckpoint>) {
        while let Some(signed) = notes.recv().await {
            if self.noted_every_ms() > NOTED_EVERY_MS {
                sleep_until(self.inner.ticks.next(GATHERED_FOR)).await;
            }
            let proposed = self
                .inner
                .centre
                .propose(&format!("node {node}"), Command::NoteHead(signed))
                .await;
            if let Err(error) = proposed {
                tracing::debug!(%node, %error, "a signed head was not noted");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{Incarnation, Sequence};

    use super::*;

    fn said(sequence: u64) -> Checkpoint {
        Checkpoint {
            log: LogId {
                node: NodeId(1),
                incarnation: Incarnation(1),
            },
            head: Watermark {
                sequence: Sequence(sequence),
                ..Watermark::default()
            },
            at: Instant(0),
        }
    }

    /// Returns the state of a stream that proposed a head at time 0, and has verified head 5.
    fn stream() -> Heads {
        Heads {
            noted_at: Some(Instant(0)),
            verified: Some((said(5).log, said(5).head)),
        }
    }

    #[test]
    fn every_new_head_and_every_noted_head_is_verified() {
        let need = |head, held, now| stream().need(&said(head), Some(said(held).head), 30_000, Instant(now));
        assert_eq!(need(5, 3, 1), Need::Nothing);
        assert_eq!(need(6, 3, 1), Need::Verify);
        assert_eq!(need(5, 3, 30_000), Need::VerifyAndNote);
        assert_eq!(need(5, 9, 1), Need::VerifyAndNote, "it went back");
    }

    #[test]
    fn heads_that_move_together_after_a_rest_are_not_noted_together() {
        let noted_at_once = |every_ms| {
            let noted = (0..500).filter(|_| {
                let (mut heads, held) = (stream(), Some(said(5).head));
                heads.need(&said(5), held, every_ms, Instant(60_000));
                heads.need(&said(6), held, every_ms, Instant(61_000)) == Need::VerifyAndNote
            });
            noted.count()
        };
        assert!(noted_at_once(30_000) < 20);
        assert_eq!(noted_at_once(NOTED_EVERY_MS), 500);
    }
}

//! Group commit across nodes. During an exam, each of hundreds of nodes delivers a few answers several times a second.
//! A Raft entry for each delivery would exceed what Raft can sync, so small deliveries of nodes' own logs share
//! entries.

use std::{collections::BTreeMap, iter, time::Duration};

use bytes::Bytes;
use futures::future::join_all;
use protocol::{ids::LogId, limits::ENTRY_BYTES_MAX, watermark::Watermark, wire::centre::Refusal};
use state::{Command, Outcome};
use tokio::{
    sync::{Mutex, mpsc, oneshot},
    time::{Instant, sleep_until},
};

use crate::raft::Centre;

/// The maximum size of a pooled delivery. A larger delivery is a backlog, and gets its own Raft entries.
pub(super) const POOLED_BYTES_MAX: usize = 64 * 1024;

/// The maximum number of deliveries queued for the next round. Each stream has at most one. When the queue is full,
/// further streams wait.
const WAITING_MAX: usize = 4096;

/// The maximum number of entries that one round proposes at once. With a single entry, Raft's latency would limit the
/// throughput.
const ENTRIES_MAX: usize = 8;

/// The minimum interval between two rounds of proposals while several nodes deliver, unless the last round left a
/// delivery over. Nodes delay their uploads by 100 ms anyway.
const PACE: Duration = Duration::from_millis(40);

/// The time that each delivery in a round adds to [`PACE`]. A node sends its next batch only after the last is
/// acknowledged, so many nodes then send fewer, larger batches.
const PACE_PER_DELIVERY: Duration = Duration::from_millis(4);

/// The maximum interval between two rounds.
const PACE_MAX: Duration = Duration::from_millis(400);

/// The proposer named in a shared entry. It is recorded if one of the entry's frames is kept as a fork.
const BY: &str = "its own node";

pub(super) struct Pool {
    sender: mpsc::Sender<Delivery>,
    receiver: Mutex<mpsc::Receiver<Delivery>>,
}

struct Delivery {
    log: LogId,
    frames: Vec<Bytes>,
    answer: oneshot::Sender<Result<Watermark, Refusal>>,
}

/// The deliveries that share a Raft entry.
type Entry = BTreeMap<LogId, Delivery>;

impl Delivery {
    fn bytes(&self) -> usize {
        self.frames.iter().map(Bytes::len).sum()
    }
}

impl Pool {
    pub(super) fn new() -> Self {
        let (sender, receiver) = mpsc::channel(WAITING_MAX);
        Self {
            sender,
            receiver: Mutex::new(receiver),
        }
    }

    /// Proposes frames that the log's own node has delivered, and returns the centre's resulting watermark for that
    /// log.
    pub(super) async fn propose(&self, log: LogId, frames: Vec<Bytes>) -> Result<Watermark, Refusal> {
        let (answer, answered) = oneshot::channel();
        // If sending fails, the delivery is dropped, which ends the wait below.
        drop(self.sender.send(Delivery { log, frames, answer }).await);
        answered
            .await
            .unwrap_or_else(|_| Err(Refusal::Busy("this coordinator stops".into())))
    }

    /// Proposes the queued deliveries in rounds. Never returns.
    pub(super) async fn run(&self, centre: &Centre) {
        let mut receiver = self.receiver.lock().await;
        let mut held = None;
        loop {
            let first = match held.take() {
                Some(first) => first,
                None => receiver.recv().await.expect("the pool holds a sender"),
            };
            let began = Instant::now();
            let (entries, next) = round(first, iter::from_fn(|| receiver.try_recv().ok()));
            held = next;
            let deliveries: usize = entries.iter().map(Entry::len).sum();
            join_all(entries.into_iter().map(|entry| propose_together(centre, entry))).await;
            if deliveries > 1 && held.is_none() {
                sleep_until(began + PACE_MAX.min(PACE + PACE_PER_DELIVERY * deliveries as u32)).await;
            }
        }
    }
}

/// Packs deliveries into the entries of one round. Also returns the delivery, if any, that must begin the next round.
fn round(first: Delivery, waiting: impl Iterator<Item = Delivery>) -> (Vec<Entry>, Option<Delivery>) {
    let mut bytes = first.bytes();
    let mut entries = vec![Entry::from([(first.log, first)])];
    for next in waiting {
        bytes += next.bytes();
        let is_full = bytes > ENTRY_BYTES_MAX;
        // An entry has one result for each log, but two machines with a cloned disk ship the same log, and each needs
        // its own result.
        let is_repeated = entries.iter().any(|entry| entry.contains_key(&next.log));
        if is_repeated || (is_full && entries.len() == ENTRIES_MAX) {
            return (entries, Some(next));
        }
        if !is_full && let Some(entry) = entries.last_mut() {
            entry.insert(next.log, next);
        } else {
            bytes = next.bytes();
            entries.push(Entry::from([(next.log, next)]));
        }
    }
    (entries, None)
}

async fn propose_together(centre: &Centre, mut together: Entry) {
    let by = match together.first_key_value() {
        Some((log, _)) if together.len() == 1 => format!("node {}", log.node),
        _ => BY.to_owned(),
    };
    let frames = together
        .values_mut()
        .flat_map(|one| std::mem::take(&mut one.frames));
    let command = Command::Frames {
        frames: frames.collect(),
    };
    let why = match centre.propose(&by, command).await {
        Ok(Outcome::Delivered { logs, .. }) => {
            for delivered in logs {
                // The delivery's stream may have ended meanwhile.
                drop(
                    together
                        .remove(&delivered.log)
                        .map(|one| one.answer.send(delivered.result)),
                );
            }
            "the entry said nothing of this log".to_owned()
        }
        Ok(other) => format!("an unexpected answer: {other:?}"),
        Err(error) => error.to_string(),
    };
    for one in together.into_values() {
        drop(one.answer.send(Err(Refusal::Busy(why.clone()))));
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{Incarnation, NodeId};

    use super::*;

    #[test]
    fn a_round_has_a_bounded_number_of_full_entries_and_each_log_once() {
        let frame = Bytes::from(vec![0; ENTRY_BYTES_MAX / 4]);
        let delivery = |number: u64| Delivery {
            log: LogId {
                node: NodeId(1),
                incarnation: Incarnation(number),
            },
            frames: vec![frame.clone()],
            answer: oneshot::channel().0,
        };
        let packed = |later: Vec<u64>| {
            let (entries, held) = round(delivery(0), later.into_iter().map(delivery));
            let lengths: Vec<usize> = entries.iter().map(Entry::len).collect();
            (lengths, held.map(|one| one.log.incarnation.0))
        };
        assert_eq!(packed(vec![1, 2, 3, 4, 5]), (vec![4, 2], None));
        assert_eq!(packed(vec![1, 2, 3, 4, 1, 5]), (vec![4, 1], Some(1)));
        assert_eq!(packed((1..99).collect()), (vec![4; ENTRIES_MAX], Some(32)));
    }
}

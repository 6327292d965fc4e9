//! Group commit across nodes. During an exam, each of hundreds of nodes delivers a few answers several times a second. An entry for each
//! would exceed what Raft can sync, so small deliveries of nodes' own logs share entries.

use std::{collections::BTreeMap, time::Duration};

use bytes::Bytes;
use protocol::{ids::LogId, limits::ENTRY_BYTES_MAX, watermark::Watermark, wire::centre::Refusal};
use state::{Command, Outcome};
use tokio::{
    sync::{Mutex, mpsc, oneshot},
    time::{Instant, sleep_until},
};

use crate::raft::Centre;

/// A longer delivery is a backlog, and gets entries of its own.
pub(super) const POOLED_BYTES_MAX: usize = 16 * 1024;

/// Deliveries that wait for the next entry. A stream has at most one, and further streams wait their turn.
const WAITING_MAX: usize = 4096;

/// The least time between two entries while several nodes deliver. Nodes let their answers linger for 100 ms anyway.
const PACE: Duration = Duration::from_millis(40);

/// Who brought the frames of a shared entry, should one be kept as a fork.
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

    /// Proposes frames that a log's own node has brought, and says how far the centre has that log then.
    pub(super) async fn propose(&self, log: LogId, frames: Vec<Bytes>) -> Result<Watermark, Refusal> {
        let (answer, answered) = oneshot::channel();
        // An error drops the delivery, which ends the wait below.
        drop(self.sender.send(Delivery { log, frames, answer }).await);
        answered
            .await
            .unwrap_or_else(|_| Err(Refusal::Busy("this coordinator stops".into())))
    }

    /// Proposes one entry after the other. It never returns.
    pub(super) async fn run(&self, centre: &Centre) {
        let mut receiver = self.receiver.lock().await;
        let mut held = None;
        loop {
            let first = match held.take() {
                Some(first) => first,
                None => receiver.recv().await.expect("the pool holds a sender"),
            };
            let (began, mut bytes) = (Instant::now(), first.bytes());
            let mut together = BTreeMap::from([(first.log, first)]);
            while let Ok(next) = receiver.try_recv() {
                bytes += next.bytes();
                // An entry has one result for each log, and two machines with a copied disk must each get their own.
                if bytes > ENTRY_BYTES_MAX || together.contains_key(&next.log) {
                    held = Some(next);
                    break;
                }
                together.insert(next.log, next);
            }
            let is_crowd = together.len() > 1;
            propose_together(centre, together).await;
            if is_crowd && held.is_none() {
                sleep_until(began + PACE).await;
            }
        }
    }
}

async fn propose_together(centre: &Centre, mut together: BTreeMap<LogId, Delivery>) {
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
                // Its stream may have ended meanwhile.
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

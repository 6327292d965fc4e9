//! Refetching: asks the centre which of the site's logs it has, and fetches the frames that this disk lacks. After a
//! quarantine or a wiped or restored disk, candidates thus continue with every delivered answer, even if there is no
//! peer to ask. No request waits for it, but start-up with an empty log waits briefly for its first round.

use std::{collections::BTreeMap, time::Duration};

use daemon::Tasks;
use link::Connection;
use protocol::{
    ids::{LogId, NodeId, Sequence},
    wire::centre::Open,
};
use tokio::{sync::watch, time::sleep};

use crate::{
    log::{
        fetch::{self, FetchError},
        on_disk::LogsOnDisk,
    },
    uplink::Uplink,
};

const ASK_EVERY: Duration = Duration::from_secs(5);

/// The delay before retrying a failed round.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// How long the connection may make no progress while this node waits for the centre.
const SILENCE_MAX: Duration = Duration::from_secs(5);

pub struct Deps {
    pub node: NodeId,
    pub uplink: Uplink,
    /// The logs on this disk. Fetched frames are stored in its copies.
    pub on_disk: LogsOnDisk,
}

/// The handle for waiting on the progress of refetching. Clones share their state.
#[derive(Debug, Clone)]
pub struct Refetch {
    rounds: watch::Receiver<u64>,
}

impl Refetch {
    /// Waits until `count` rounds of refetching have completed since the start. Cancel-safe.
    pub async fn rounds(&self, count: u64) {
        let mut rounds = self.rounds.clone();
        if rounds.wait_for(|done| *done >= count).await.is_err() {
            // The process is stopping, and the caller watches for that itself.
            std::future::pending::<()>().await;
        }
    }
}

pub fn start(deps: Deps, tasks: &Tasks) -> Refetch {
    let (done, rounds) = watch::channel(0);
    let fetcher = Fetcher {
        deps,
        done,
        before: None,
    };
    tasks.spawn_endless("refetch", fetcher.fetch_loop());
    Refetch { rounds }
}

struct Fetcher {
    deps: Deps,
    done: watch::Sender<u64>,
    /// The centre's last sequence of each log in the previous round. `None` before the first round has completed.
    before: Option<BTreeMap<LogId, Sequence>>,
}

impl Fetcher {
    async fn fetch_loop(mut self) {
        loop {
            let connection = self.deps.uplink.connection().await;
            match self.round(&connection).await {
                Ok(()) => {
                    self.done.send_modify(|rounds| *rounds += 1);
                    sleep(ASK_EVERY).await;
                }
                Err(error) => {
                    tracing::debug!(%error, "refetching from the centre failed; it is tried again");
                    sleep(ASK_AGAIN).await;
                }
            }
        }
    }

    async fn round(&mut self, connection: &Connection) -> Result<(), FetchError> {
        let answer = fetch::logs(connection, &Open::Logs, SILENCE_MAX).await?;
        let now: BTreeMap<_, _> = answer
            .logs
            .iter()
            .map(|(log, mark)| (*log, mark.sequence))
            .collect();
        let mut failed = None;
        for log in now.keys() {
            if let Some(wanted) = self.wanted(log, &now)
                && self.deps.on_disk.held(log) < wanted
                && let Err(error) = self.fetch(connection, *log).await
            {
                tracing::warn!(%log, %error, "a log cannot be refetched from the centre");
                // A log that cannot be stored here must not fail the round for the others.
                match error {
                    FetchError::Copy(_) => {}
                    other => failed = Some(other),
                }
            }
        }
        if let Some(error) = failed {
            return Err(error);
        }
        self.before = Some(now);
        Ok(())
    }

    /// Returns the sequence up to which `log` should be on this disk, or `None` if it is not to be fetched, as for the
    /// log that this node is writing. After the first round, a peer's log is wanted only as far as the centre had it in
    /// the previous round, because a live peer replicates the rest itself.
    fn wanted(&self, log: &LogId, now: &BTreeMap<LogId, Sequence>) -> Option<Sequence> {
        if *log == self.deps.on_disk.own.reader.id() {
            return None;
        }
        match &self.before {
            Some(before) if log.node != self.deps.node => before.get(log).copied(),
            _ => now.get(log).copied(),
        }
    }

    async fn fetch(&self, connection: &Connection, log: LogId) -> Result<(), FetchError> {
        let copies = &self.deps.on_disk.copies;
        let from = copies.watermark(&log).sequence.next();
        tracing::info!(%log, from = from.0, "fetching frames from the centre that are missing here");
        let question = Open::Frames { log, from };
        fetch::frames(connection, &question, log, copies, SILENCE_MAX)
            .await
            .map(drop)
    }
}

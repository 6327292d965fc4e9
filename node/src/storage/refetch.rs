//! Refetching from the centre: which logs of the district it holds, and the frames of them that this disk lacks. After a
//! quarantine, a wiped or a restored disk this node's candidates go on with every delivered answer, even where there is no
//! peer to ask. Started with the links; no request waits for it but the first ones after a new log was begun.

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

/// How often the centre is asked which logs it has.
const ASK_EVERY: Duration = Duration::from_secs(5);

/// After a failure it is asked again after so long.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// The centre must go on answering within this time.
const SILENCE_MAX: Duration = Duration::from_secs(5);

/// What refetching works with.
pub struct Deps {
    /// The id under which the directory lists this node.
    pub node: NodeId,
    /// The link to the centre.
    pub uplink: Uplink,
    /// What lies here, and where the frames go.
    pub on_disk: LogsOnDisk,
}

/// How refetching stands. Clones are the same.
#[derive(Debug, Clone)]
pub struct Refetch {
    rounds: watch::Receiver<u64>,
}

impl Refetch {
    /// Waits until everything that the centre had was fetched so many times since the start. Cancel-safe.
    pub async fn rounds(&self, count: u64) {
        let mut rounds = self.rounds.clone();
        if rounds.wait_for(|done| *done >= count).await.is_err() {
            // The process is stopping; whoever waits here watches for that too.
            std::future::pending::<()>().await;
        }
    }
}

/// Starts the task that fetches from the centre the frames that this disk lacks.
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
    /// How far the centre had each log when it was asked before; `None` until it was asked.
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
                // A log that cannot be stored here must not keep the others from coming.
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

    /// Up to where a log should lie here. A living peer brings its log itself: only what was missing the time before too is
    /// asked for. The log that is being written is nobody else's to write.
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

//! The invigilator's operations: unlock, extend, reopen, open a paper, enter a telephone code, import an answers file,
//! confirm the clock, list candidates' accessibility needs, and the operations of the [`hall`] page.
//!
//! Each is a method of [`Service`] that takes a [`Caller`] and a request, and returns a typed result or an [`Error`].
//! An adapter, such as the operator port in [`crate::admin`], authenticates the caller and converts the outcome into
//! its own kind of reply. Nothing here depends on HTTP, a terminal or the machine's users. Only the node's status needs
//! no caller, because it contains no personal data.

pub mod answers_file;
mod caller;
mod confirm_clock;
mod error;
mod extend;
pub mod hall;
mod lookup;
mod needs;
mod open_paper;
mod readiness;
mod reopen;
mod status;
mod telephone;
mod unlock;

use std::{
    net::IpAddr,
    sync::{Arc, Mutex, OnceLock, atomic::AtomicBool},
};

use bytes::Bytes;
use daemon::{Tasks, rate_limiter::RateLimiter};
use protocol::{
    exam::ExamId,
    hall::{Act, HallId},
    ids::{AttemptKey, NodeId},
};
use tokio::sync::oneshot;

pub use caller::{Caller, Invigilator};
pub use confirm_clock::{ConfirmClockForm, ConfirmedClock};
pub use error::{CorrectionRefusal, Error};
pub use extend::{CANDIDATES_MAX, ExtendForm, ExtendReply, ExtendedAttempt, Gain, NotExtended};
pub use needs::{Presence, WithNeeds};
pub use open_paper::{OpenPaperForm, OpenPaperReply};
pub use reopen::{ReopenForm, ReopenedAttempt};
pub use status::{Certificates, Report, Stalling};
pub use telephone::{CodeEntered, CodeForm};
pub use unlock::{UnlockForm, UnlockReply, UnlockedAttempt};

pub use crate::attempts::rules::MINUTES_MAX;

use answers_file::{Imported, Importer};

use crate::{
    attempts::Attempts,
    clock::DistrictTime,
    feed::{Feed, bundles::Exchange},
    identity::{renewal::Renewal, web_certificate::WebCertificate},
    log::{AppendError, on_disk::LogsOnDisk},
    peers::{gossip::Gossip, presence::PresenceSync, replication::Peers},
    photos::Photos,
    ship::Ship,
    storage::{export::Exporter, retention::Retention},
};

/// The rate-limited operations. Each has a separate limit for each hall, and for each examiner's test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Operation {
    OpenPaper,
    EnterCode,
    ImportAnswers,
    Unlock,
    Extend,
    Reopen,
    SignIn,
    Record,
    Scan,
    ImportPhoto,
    Export,
}

impl Operation {
    /// Returns the number of calls allowed per minute, and the message for a caller over that limit. A limit of 120
    /// allows one call for each candidate in a large room.
    pub(crate) fn limit(self) -> (usize, &'static str) {
        match self {
            Self::SignIn => (60, "too many at once; wait a minute"),
            Self::Record | Self::Scan => (1_200, "too many at once; wait a minute"),
            Self::ImportPhoto => (30_000, "too many photos; wait a minute and import the rest"),
            Self::OpenPaper | Self::EnterCode | Self::Export => {
                (10, "too many tries; wait a minute and try again")
            }
            Self::ImportAnswers => (120, "too many files; wait a minute and import the rest"),
            Self::Unlock => (120, "too many were unlocked; wait a minute and unlock the rest"),
            Self::Extend => (
                60,
                "too many at once; wait a minute, and name several candidates in one command",
            ),
            Self::Reopen => (120, "too many were opened again; wait a minute"),
        }
    }
}

/// The node's components that the operations read and change.
pub struct Deps {
    pub node: NodeId,
    pub feed: Feed,
    pub attempts: Attempts,
    pub time: DistrictTime,
    /// The shipper, which knows the state of delivery to the centre.
    pub ship: Ship,
    pub on_disk: LogsOnDisk,
    pub peers: Peers,
    pub gossip: Gossip,
    /// Reports the disk space that retention can free.
    pub retention: Retention,
    /// Renews the node's certificates, and reports when they expire.
    pub renewal: Renewal,
    /// The certificate that browsers trust. `None` if the node serves no HTTPS.
    pub web: Option<WebCertificate>,
    /// The peers' latest presence reports, for the hall page.
    pub presence: PresenceSync,
    pub photos: Photos,
    /// Imports offline bundles of the feed. `None` if the node runs without networking.
    pub exchange: Option<Exchange>,
    /// Exports logs. `None` if this node has no endorsement, which is the cluster's signature on its key.
    pub exporter: Option<Exporter>,
}

/// Runs the invigilator's operations. Clones share their rate limits.
#[derive(Clone)]
pub struct Service {
    deps: Arc<Deps>,
    tasks: Tasks,
    shared: Arc<Shared>,
}

struct Shared {
    started_ms: u64,
    limiter: RateLimiter<(Option<HallId>, Option<ExamId>, Operation)>,
    guesses: hall::guesses::Guesses,
    was_not_ready: AtomicBool,
    /// The faults that the last periodic health check found, or `None` before the first check.
    faults: Mutex<Option<Vec<String>>>,
    last_visitor: Mutex<Option<IpAddr>>,
    stalling: Mutex<Option<Stalling>>,
    /// Since when this node has been waiting to catch up with a peer that joined before it, in monotonic time.
    awaits_since_ms: Mutex<Option<u64>>,
    unfinished: Mutex<hall::Unfinished>,
    /// Held from the check that a seat is free until the seat change is logged.
    seating: tokio::sync::Mutex<()>,
    scanner: Arc<tokio::sync::Mutex<()>>,
    doctor: OnceLock<hall::Doctor>,
    /// The latest diagnostic findings, with the monotonic time at which they were made.
    findings: Arc<tokio::sync::Mutex<Option<(u64, upkeep::Findings)>>>,
}

impl Service {
    /// Creates the service. `tasks` runs the operations that must finish even if their caller is cancelled.
    pub fn new(deps: Deps, tasks: Tasks) -> Self {
        Self {
            shared: Arc::new(Shared {
                started_ms: deps.time.monotonic_ms(),
                limiter: RateLimiter::new(60_000),
                guesses: hall::guesses::Guesses::new(),
                was_not_ready: AtomicBool::default(),
                faults: Mutex::default(),
                last_visitor: Mutex::default(),
                stalling: Mutex::default(),
                awaits_since_ms: Mutex::default(),
                unfinished: Mutex::default(),
                seating: tokio::sync::Mutex::default(),
                scanner: Arc::default(),
                doctor: OnceLock::new(),
                findings: Arc::default(),
            }),
            deps: Arc::new(deps),
            tasks,
        }
    }

    /// Returns the components, for the operator routes, which use them directly.
    pub(crate) fn deps(&self) -> &Deps {
        &self.deps
    }

    /// Imports a sealed answers file. The result has counts and reasons, never a candidate's answer.
    pub async fn import_answers(&self, caller: &Caller, file: Bytes) -> Result<Imported, Error> {
        caller.refuse_test()?;
        self.admit(caller, Operation::ImportAnswers)?;
        let importer = Importer::new(self.deps.attempts.clone(), self.deps.feed.clone());
        let refused = |error: &_| tracing::warn!(%error, "a file of answers was not imported");
        let (key @ AttemptKey { sitting, candidate }, file) =
            importer.open(file).await.inspect_err(refused)?;
        self.authorize(caller, Some(sitting), &[candidate])?;
        let imported = self.run_to_completion("import", async move { importer.take(key, file).await });
        let imported = imported
            .await
            .unwrap_or(Err(AppendError::Stopped.into()))
            .inspect_err(refused)?;
        if imported.has_changed_anything() || caller.scope().is_some() {
            self.deps
                .attempts
                .write_entry(key, &caller.author(), Act::AnswersFile)
                .await?;
        }
        Ok(imported)
    }

    /// Counts a call against the caller's rate limit.
    fn admit(&self, caller: &Caller, operation: Operation) -> Result<(), Error> {
        let (calls_max, advice) = operation.limit();
        let is_allowed = self.shared.limiter.try_acquire(
            (caller.scope().map(|scope| scope.hall), caller.test(), operation),
            calls_max,
            self.deps.time.monotonic_ms(),
        );
        is_allowed.then_some(()).ok_or(Error::RateLimited(advice))
    }

    /// Runs `work` in a task, so that a caller who hangs up cannot cancel it between making a change and recording who
    /// made it. Returns `None` when the node is stopping.
    async fn run_to_completion<T: Send + 'static>(
        &self,
        name: &'static str,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        let (sender, receiver) = oneshot::channel();
        self.tasks.spawn_brief(name, async move {
            // If the caller has gone, only the log records the outcome.
            let _ = sender.send(work.await);
        });
        receiver.await.ok()
    }
}

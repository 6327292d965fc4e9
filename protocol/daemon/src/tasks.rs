//! The supervisor. Every task and thread of a daemon is started here with a name, and its end is noticed.
//!
//! Use it for any work that outlives a function. A *critical* task ([`Tasks::spawn`], [`Tasks::spawn_thread`]) must not
//! end before shutdown. If it returns, fails or panics, the whole daemon is cancelled and that becomes the reason for
//! the exit, because restarting is better than running on with a part missing. A *brief* task ([`Tasks::spawn_brief`])
//! may end at any time. The supervisor never waits for a task longer than the grace period.

mod outcome;
#[cfg(test)]
mod tests;

use std::any::Any;
use std::collections::BTreeMap;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::{FutureExt, future::BoxFuture};
use tokio::sync::watch;
use tokio::task::AbortHandle;
use tokio_util::sync::CancellationToken;
use tracing::Instrument;

pub use outcome::{Ended, ShutdownOutcome, TaskEnd, TaskResult, TasksError};

/// Owns a daemon's tasks. Clones share the same supervisor.
#[derive(Debug, Clone)]
pub struct Tasks {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    shutdown: CancellationToken,
    registry: Mutex<Registry>,
    running: watch::Sender<usize>,
}

/// The running tasks, and the task ends that the shutdown outcome will report.
#[derive(Debug, Default)]
struct Registry {
    next_id: u64,
    running: BTreeMap<u64, Entry>,
    cause: Option<TaskEnd>,
    failed_while_stopping: Vec<TaskEnd>,
}

#[derive(Debug, Clone)]
struct Entry {
    name: String,
    /// `None` for a thread, which cannot be aborted, and for a task that has not been spawned yet.
    abort: Option<AbortHandle>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Weight {
    Critical,
    Brief,
}

/// The maximum number of failures during shutdown that the outcome keeps. All failures are logged.
const FAILURES_KEPT_MAX: usize = 32;

impl Tasks {
    /// Creates a supervisor without tasks. Cancelling `shutdown` stops the daemon, and the end of a critical task
    /// cancels it.
    pub fn new(shutdown: CancellationToken) -> Self {
        let (running, _) = watch::channel(0);
        Self {
            shared: Arc::new(Shared {
                shutdown,
                registry: Mutex::default(),
                running,
            }),
        }
    }

    /// Returns the daemon's shutdown token. Cancelling it stops the daemon.
    pub fn shutdown_token(&self) -> CancellationToken {
        self.shared.shutdown.clone()
    }

    /// Returns a token that is cancelled when the daemon stops. Cancelling it affects only its own holders, not the
    /// daemon.
    pub fn child_token(&self) -> CancellationToken {
        self.shared.shutdown.child_token()
    }

    /// Spawns a critical task, which must run until the shutdown token is cancelled. If it ends earlier for any reason,
    /// the daemon stops. Must be called within a tokio runtime.
    pub fn spawn<F>(&self, name: &str, future: F)
    where
        F: Future + Send + 'static,
        F::Output: TaskResult,
    {
        self.start(
            name,
            Weight::Critical,
            Box::pin(future.map(TaskResult::into_ended)),
        );
    }

    /// Spawns a critical task that needs no clean-up. Its future is simply dropped when the daemon stops.
    pub fn spawn_endless(&self, name: &str, future: impl Future<Output = ()> + Send + 'static) {
        let shutdown = self.shutdown_token();
        self.spawn(name, async move {
            // There is nothing to do, whether the future finished or was cancelled.
            let _ = shutdown.run_until_cancelled(future).await;
        });
    }

    /// Runs the blocking `work` at once, again after each `pause`, and a last time when the daemon stops, so that the
    /// next start finds everything in order. The argument of `work` is `true` on that last run.
    pub fn spawn_periodic(&self, name: &str, pause: Duration, work: impl Fn(bool) + Send + Sync + 'static) {
        let (shutdown, work) = (self.shutdown_token(), Arc::new(work));
        self.spawn(name, async move {
            let mut is_last = false;
            loop {
                let work = Arc::clone(&work);
                let done = crate::blocking::spawn(move || work(is_last)).await;
                if let Some(panic) = done.err().and_then(|error| error.try_into_panic().ok()) {
                    resume_unwind(panic);
                }
                if is_last {
                    return;
                }
                is_last = tokio::time::timeout(pause, shutdown.cancelled()).await.is_ok();
            }
        });
    }

    /// Spawns a task that may end at any time, such as the handler of one connection. A failure or panic is only
    /// logged. The caller must limit the number of these tasks.
    pub fn spawn_brief<F>(&self, name: &str, future: F)
    where
        F: Future + Send + 'static,
        F::Output: TaskResult,
    {
        self.start(name, Weight::Brief, Box::pin(future.map(TaskResult::into_ended)));
    }

    /// Spawns a critical thread for blocking work. `work` must watch a token itself, because a thread cannot be
    /// aborted. Linux shows the first 15 bytes of `name`. If the thread cannot be created, this fails and stops the
    /// daemon.
    pub fn spawn_thread<F, R>(&self, name: &str, work: F) -> io::Result<()>
    where
        F: FnOnce() -> R + Send + 'static,
        R: TaskResult,
    {
        let watched = self.enter(name, Weight::Critical);
        let span = tracing::error_span!("task", name);
        let body = move || {
            let ended = match catch_unwind(AssertUnwindSafe(|| span.in_scope(work))) {
                Ok(result) => result.into_ended(),
                Err(payload) => Ended::Panicked(panic_text(payload.as_ref())),
            };
            watched.end(ended);
        };
        std::thread::Builder::new()
            .name(name.to_owned())
            .spawn(body)
            .map(drop)
    }

    /// Returns the names of the running tasks, in the order in which they were started.
    pub fn running(&self) -> Vec<String> {
        self.shared
            .registry()
            .running
            .values()
            .map(|entry| entry.name.clone())
            .collect()
    }

    /// Waits for shutdown, whether requested or caused by the end of a critical task, and then up to `grace` for every
    /// task to end. Tasks that are still running are named in the outcome, and aborted unless they are threads.
    pub async fn join(&self, grace: Duration) -> ShutdownOutcome {
        self.shared.shutdown.cancelled().await;
        let mut running = self.shared.running.subscribe();
        let all_ended = running.wait_for(|count| *count == 0);
        let in_time = tokio::time::timeout(grace, all_ended).await.is_ok();
        let mut registry = self.shared.registry();
        let (cause, failed_while_stopping) = (
            registry.cause.take(),
            std::mem::take(&mut registry.failed_while_stopping),
        );
        let stragglers = if in_time {
            Vec::new()
        } else {
            registry.running.values().cloned().collect()
        };
        // Unlock before aborting: an aborted task may be dropped immediately, and its guard locks the registry.
        drop(registry);
        ShutdownOutcome {
            cause,
            failed_while_stopping,
            stragglers: abandon(stragglers),
        }
    }

    /// Cancels the shutdown token, then does what [`Tasks::join`] does.
    pub async fn stop(&self, grace: Duration) -> ShutdownOutcome {
        self.shared.shutdown.cancel();
        self.join(grace).await
    }

    /// Spawns a supervised task. The future is boxed, so that tokio's task code is compiled once instead of once for
    /// each caller.
    #[expect(
        clippy::disallowed_methods,
        reason = "this is the place that the ban points to"
    )]
    fn start(&self, name: &str, weight: Weight, future: BoxFuture<'static, Ended>) {
        let watched = self.enter(name, weight);
        let id = watched.id;
        let body = async move {
            let ended = catch_panic(future).await;
            watched.end(ended);
        };
        let span = tracing::error_span!("task", name);
        let handle = tokio::spawn(body.instrument(span));
        // The task may have ended already; then its entry is gone.
        if let Some(entry) = self.shared.registry().running.get_mut(&id) {
            entry.abort = Some(handle.abort_handle());
        }
    }

    fn enter(&self, name: &str, weight: Weight) -> ExitGuard {
        let mut registry = self.shared.registry();
        let id = registry.next_id;
        registry.next_id += 1;
        registry.running.insert(
            id,
            Entry {
                name: name.to_owned(),
                abort: None,
            },
        );
        drop(registry);
        self.shared.running.send_modify(|count| *count += 1);
        ExitGuard {
            id,
            weight,
            shared: Arc::clone(&self.shared),
            ended: Ended::Dropped,
        }
    }
}

impl Shared {
    fn registry(&self) -> MutexGuard<'_, Registry> {
        self.registry.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the end of a task; every task's end passes through here. The registry is unlocked before any waiter is
    /// woken, because a waker may drop another task immediately, which calls this function again.
    fn leave(&self, id: u64, weight: Weight, ended: Ended) {
        let mut registry = self.registry();
        let Some(entry) = registry.running.remove(&id) else {
            return;
        };
        let end = TaskEnd {
            name: entry.name,
            ended,
        };
        let stopping = self.shutdown.is_cancelled() || registry.cause.is_some();
        let meaning = match (weight, stopping) {
            (Weight::Critical, false) => EndEffect::StopsTheDaemon,
            (Weight::Critical, true) if end.ended.is_failure() => EndEffect::FailedWhileStopping,
            (Weight::Brief, _) if end.ended.is_failure() => EndEffect::Failed,
            (Weight::Critical | Weight::Brief, _) => EndEffect::Nothing,
        };
        meaning.log(&end);
        match meaning {
            EndEffect::StopsTheDaemon => registry.cause = Some(end),
            EndEffect::FailedWhileStopping if registry.failed_while_stopping.len() < FAILURES_KEPT_MAX => {
                registry.failed_while_stopping.push(end);
            }
            EndEffect::FailedWhileStopping | EndEffect::Failed | EndEffect::Nothing => {}
        }
        drop(registry);
        if meaning == EndEffect::StopsTheDaemon {
            self.shutdown.cancel();
        }
        self.running.send_modify(|count| *count = count.saturating_sub(1));
    }
}

/// What the end of a task means for the daemon.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum EndEffect {
    StopsTheDaemon,
    FailedWhileStopping,
    Failed,
    Nothing,
}

impl EndEffect {
    fn log(self, end: &TaskEnd) {
        let (name, ended) = (end.name.as_str(), &end.ended);
        match self {
            Self::StopsTheDaemon => {
                tracing::error!(task = name, %ended, "a critical task ended; the daemon stops");
            }
            Self::FailedWhileStopping => {
                tracing::warn!(task = name, %ended, "failed while the daemon stopped");
            }
            Self::Failed => tracing::warn!(task = name, %ended, "a task failed"),
            Self::Nothing => tracing::trace!(task = name, %ended, "a task ended"),
        }
    }
}

/// A guard owned by each task. Dropping it reports the task's end, however the task ended.
#[derive(Debug)]
struct ExitGuard {
    id: u64,
    weight: Weight,
    shared: Arc<Shared>,
    ended: Ended,
}

impl ExitGuard {
    fn end(mut self, ended: Ended) {
        self.ended = ended;
    }
}

impl Drop for ExitGuard {
    fn drop(&mut self) {
        let ended = std::mem::replace(&mut self.ended, Ended::Dropped);
        self.shared.leave(self.id, self.weight, ended);
    }
}

/// Logs the tasks that outlived the grace period, aborts those that are not threads, and returns all their names.
fn abandon(stragglers: Vec<Entry>) -> Vec<String> {
    let mut names = Vec::with_capacity(stragglers.len());
    for Entry { name, abort } in stragglers {
        tracing::warn!(task = name, "did not end within the grace time");
        if let Some(abort) = abort {
            abort.abort();
        }
        names.push(name);
    }
    names
}

/// Runs `future` to its end and turns a panic into a value. The future is not polled again after a panic.
async fn catch_panic(future: BoxFuture<'static, Ended>) -> Ended {
    let caught = AssertUnwindSafe(future).catch_unwind().await;
    caught.unwrap_or_else(|payload| Ended::Panicked(panic_text(payload.as_ref())))
}

fn panic_text(payload: &(dyn Any + Send)) -> String {
    let text = payload.downcast_ref::<&str>().copied();
    let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
    text.unwrap_or("(a panic without text)").to_owned()
}

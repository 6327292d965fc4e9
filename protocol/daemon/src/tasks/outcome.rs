//! How a task ended and how a daemon ended: the values that [`Tasks`](super::Tasks) returns to `main`.

use std::fmt;

/// A task's return type: `()`, or a `Result` whose error implements `Display`.
pub trait TaskResult: Send + 'static {
    fn into_ended(self) -> Ended;
}

impl TaskResult for () {
    fn into_ended(self) -> Ended {
        Ended::Returned
    }
}

impl<E: fmt::Display + Send + 'static> TaskResult for Result<(), E> {
    fn into_ended(self) -> Ended {
        match self {
            Ok(()) => Ended::Returned,
            // The alternate format makes errors such as anyhow's print their whole chain of causes.
            Err(error) => Ended::Failed(format!("{error:#}")),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ended {
    Returned,
    /// The task returned an error with this text.
    Failed(String),
    /// The task panicked with this message.
    Panicked(String),
    /// The task was dropped before it finished: it was aborted after the grace period, or its runtime was dropped.
    Dropped,
}

impl Ended {
    pub fn is_failure(&self) -> bool {
        match self {
            Self::Failed(_) | Self::Panicked(_) => true,
            Self::Returned | Self::Dropped => false,
        }
    }
}

impl fmt::Display for Ended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Returned => f.write_str("returned"),
            Self::Failed(error) => write!(f, "failed: {error}"),
            Self::Panicked(text) => write!(f, "panicked: {text}"),
            Self::Dropped => f.write_str("was dropped before its end"),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskEnd {
    pub name: String,
    pub ended: Ended,
}

impl fmt::Display for TaskEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "task {} {}", self.name, self.ended)
    }
}

/// How a daemon ended.
#[derive(Debug, Clone, PartialEq, Eq)]
#[must_use = "a daemon that lost a critical task must not exit as if all were well"]
pub struct ShutdownOutcome {
    /// The critical task whose end stopped the daemon, or `None` if the shutdown was requested.
    pub cause: Option<TaskEnd>,
    /// Critical tasks that failed after the shutdown had begun.
    pub failed_while_stopping: Vec<TaskEnd>,
    /// The names of the tasks still running at the end of the grace period, in the order in which they were started.
    pub stragglers: Vec<String>,
}

impl ShutdownOutcome {
    /// Returns whether the shutdown was requested and every task ended in time, with no failure of a critical task.
    pub fn is_clean(&self) -> bool {
        self.cause.is_none() && self.failed_while_stopping.is_empty() && self.stragglers.is_empty()
    }

    /// Returns `Ok` after a clean shutdown, and otherwise the most serious problem, for `main` to return.
    pub fn into_result(self) -> Result<(), TasksError> {
        if let Some(cause) = self.cause {
            return Err(TasksError::Lost(cause));
        }
        if let Some(first) = self.failed_while_stopping.into_iter().next() {
            return Err(TasksError::FailedWhileStopping(first));
        }
        if self.stragglers.is_empty() {
            Ok(())
        } else {
            Err(TasksError::Stragglers(self.stragglers))
        }
    }
}

/// Why a daemon did not shut down cleanly.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TasksError {
    /// A critical task ended before shutdown.
    #[error(
        "{0}; nothing else could go on without it. Start the daemon again and look at the log lines before this one"
    )]
    Lost(TaskEnd),
    #[error("{0} while the daemon stopped; the next start checks what is on disk")]
    FailedWhileStopping(TaskEnd),
    #[error("did not stop within the grace time: {}", .0.join(", "))]
    Stragglers(Vec<String>),
}

//! Waits for a server that is still starting.

use std::time::Duration;

use anyhow::Result;
use tokio::time::{Instant, sleep};

/// How long [`with_retry`] waits for a program to start. It retries every [`ASK_EVERY`].
const START_MAX: Duration = Duration::from_mins(2);
const ASK_EVERY: Duration = Duration::from_millis(250);

/// Retries `attempt` for up to [`START_MAX`], and then returns the last error.
pub(crate) async fn with_retry<T>(attempt: impl AsyncFn() -> Result<T>) -> Result<T> {
    let end = Instant::now() + START_MAX;
    loop {
        match attempt().await {
            Err(_) if Instant::now() < end => sleep(ASK_EVERY).await,
            outcome => return outcome,
        }
    }
}

//! Tracks when a transfer of log entries or of a snapshot last made progress. A proposal queues behind whatever the
//! majority still lacks, which takes minutes on a slow line. So it times out only once no such transfer is making
//! progress.

use std::{
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use tokio::time::{Instant, sleep_until};

/// The time of the last progress. Clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct Activity {
    last: Arc<Mutex<Option<Instant>>>,
}

impl Activity {
    pub(super) fn record(&self) {
        *self.last.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }

    /// Waits until the last progress is older than `silence`. Returns at once if there has been none.
    pub(super) async fn stalled(&self, silence: Duration) {
        loop {
            let last = *self.last.lock().unwrap_or_else(PoisonError::into_inner);
            match last {
                Some(last) if last.elapsed() < silence => sleep_until(last + silence).await,
                Some(_) | None => return,
            }
        }
    }

    /// Awaits `future`. Returns `None` once `deadline` has passed and the last progress is older than `silence`.
    pub(super) async fn timeout_at<T>(
        &self,
        deadline: Instant,
        silence: Duration,
        future: impl Future<Output = T>,
    ) -> Option<T> {
        let expired = async {
            sleep_until(deadline).await;
            self.stalled(silence).await;
        };
        tokio::select! {
            biased;
            done = future => Some(done),
            () = expired => None,
        }
    }

    /// Awaits `future`. Returns `None` once `silence` has passed without progress.
    pub(super) async fn timeout<T>(&self, silence: Duration, future: impl Future<Output = T>) -> Option<T> {
        self.timeout_at(Instant::now() + silence, silence, future).await
    }
}

//! Runs blocking work off the threads that serve connections, with limited concurrency.

use std::{sync::Arc, time::Duration};

use tokio::{sync::Semaphore, time::timeout};

/// A pool of blocking threads. Its queue is bounded by the number of connections, and by the timeout `wait_max`.
pub(super) struct Workers {
    threads: Arc<Semaphore>,
    wait_max: Duration,
}

/// No thread became free in time, so the work was not started.
#[derive(Debug)]
pub(super) struct Overloaded;

impl Workers {
    /// Creates the pool for reads, with a few threads per core to cover reads that miss the page cache.
    pub(super) fn for_reading() -> Self {
        Self::new(4 * std::thread::available_parallelism().map_or(1, usize::from), 5)
    }

    /// Creates the pool for writes. Its threads mostly wait for fsync, which a file system batches.
    pub(super) fn for_writing() -> Self {
        Self::new(8, 10)
    }

    pub(super) fn for_the_centre() -> Self {
        Self::new(8, 30)
    }

    fn new(threads: usize, wait_seconds: u64) -> Self {
        Self {
            threads: Arc::new(Semaphore::new(threads)),
            wait_max: Duration::from_secs(wait_seconds),
        }
    }

    /// Runs `work` on a blocking thread. Once started, it runs to completion even if the client disconnects.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Overloaded> {
        let Ok(Ok(thread)) = timeout(self.wait_max, self.threads.clone().acquire_owned()).await else {
            return Err(Overloaded);
        };
        let done = tokio::task::spawn_blocking(move || {
            let _thread = thread;
            work()
        });
        done.await.map_err(|error| match error.try_into_panic() {
            Ok(panic) => std::panic::resume_unwind(panic),
            // The runtime is stopping.
            Err(_) => Overloaded,
        })
    }
}

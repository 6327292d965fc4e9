//! Makes work on the archive yield to people. Nobody waits for that work, and it begins just when the board does wait:
//! right after a closing. So it rests after each file, and the longer when the machine is busy.
//!
//! A low thread priority would not do: the work takes the database's locks, and would then hold up Raft's entries.

use std::time::Duration;

use futures::{FutureExt as _, future::BoxFuture};
use tokio::{
    task::JoinError,
    time::{Instant, sleep},
};

use super::settings::RaftSettings;

/// A rest is this many times as long as the step before it, so the work takes at most a tenth of one core.
const REST_PER_WORK: u32 = 9;

/// The longest rest. A step that waited for room on the disk for hours must not be followed by days of rest.
const REST_MAX: Duration = Duration::from_mins(1);

/// Runs the steps of one background task.
pub(super) struct Pacer {
    rest: Box<dyn Fn(Duration) -> BoxFuture<'static, ()> + Send + Sync>,
}

impl Pacer {
    pub(super) fn new(settings: &RaftSettings) -> Self {
        let rest_max = settings.archive_pause(REST_MAX);
        Self::resting_by(move |rest| sleep(rest.min(rest_max)).boxed())
    }

    /// Returns a pacer that awaits `rest` instead of sleeping, so that a test can look between the steps.
    pub(super) fn resting_by(
        rest: impl Fn(Duration) -> BoxFuture<'static, ()> + Send + Sync + 'static,
    ) -> Self {
        Self { rest: Box::new(rest) }
    }

    /// Runs `work` on a blocking thread, and then rests.
    pub(super) async fn step<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, JoinError> {
        let began = Instant::now();
        let done = daemon::blocking::spawn(work).await;
        (self.rest)(began.elapsed().saturating_mul(REST_PER_WORK)).await;
        done
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sleeps never end early, so a slow machine cannot fail this.
    #[tokio::test]
    async fn a_step_is_at_most_a_tenth_of_the_time() {
        let (pacer, began) = (Pacer::new(&RaftSettings::default()), Instant::now());
        let work = Duration::from_millis(20);
        pacer.step(move || std::thread::sleep(work)).await.unwrap();
        assert!(began.elapsed() >= 10 * work);
    }
}

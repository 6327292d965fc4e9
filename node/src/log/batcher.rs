//! The batcher: groups waiting appends into batches for group commit. It is an async task so that it can detect when no
//! more appends are coming: it yields to all other runnable tasks, and hands the batch over once none of them has added
//! to it.
//!
//! A commit costs nearly the same for one record as for a hundred. So under heavy load frames grow by themselves, and a
//! lone answer does not wait. At loads in between, the [`Pacer`] spaces the commits out.

#[cfg(test)]
mod tests;

use std::time::Duration;

use tokio::{
    sync::mpsc,
    task::yield_now,
    time::{Instant, sleep_until},
};

use super::{
    pacer::{APPENDS_ENOUGH, Pacer},
    request::{Append, Pacing, REQUEST_BYTES_MAX, Request},
};

/// The maximum time for which a batch keeps gathering while appends continue to arrive.
const GATHER_MAX: Duration = Duration::from_millis(2);

/// How long a small batch waits for the callers of the previous batches, which were just acknowledged and are about to
/// append again. With a real disk, 64 connections and one core, this raises the answers per frame from 35 to between 57
/// and 62.
const EXPECT_MAX: Duration = Duration::from_micros(300);

/// The appends that become one frame.
#[derive(Default)]
pub(super) struct Batch {
    pub(super) appends: Vec<Append>,
    bytes: usize,
    /// When an append last joined the batch while the pacer was holding it. `None` if none did.
    joined: Option<Instant>,
}

pub(super) struct Batcher {
    requests: mpsc::Receiver<Request>,
    /// The committer's signal that it is ready for the next batch.
    ready: mpsc::Receiver<()>,
    batches: mpsc::Sender<Batch>,
    /// The number of appends in each of the previous two batches.
    before: [usize; 2],
    pacer: Pacer,
}

/// The committer's end of the channel from the batcher.
pub(super) struct Batches {
    ready: mpsc::Sender<()>,
    batches: mpsc::Receiver<Batch>,
}

enum After {
    Nothing,
    Carry(Append),
    Close,
}

// === impl Batcher ===

impl Batcher {
    /// Creates the batcher for `requests`, and the end from which the committer takes batches. `interval` is the pacing
    /// interval.
    pub(super) fn new(requests: mpsc::Receiver<Request>, interval: Duration) -> (Self, Batches) {
        let (ready_for_one, ready) = mpsc::channel(1);
        let (batches, next) = mpsc::channel(1);
        let batcher = Self {
            requests,
            ready,
            batches,
            before: [0; 2],
            pacer: Pacer::new(interval, Instant::now()),
        };
        let committers = Batches {
            ready: ready_for_one,
            batches: next,
        };
        (batcher, committers)
    }

    /// Runs until it receives [`Request::Close`] or all senders are gone. The committer then gets no more batches.
    pub(super) async fn run(mut self) {
        let mut carried = None;
        // Until the committer is ready, new requests wait in the bounded queue.
        while self.ready.recv().await.is_some() {
            let first = match carried.take() {
                Some(append) => append,
                None => match self.requests.recv().await {
                    Some(Request::Append(append)) => append,
                    Some(Request::Close) | None => return,
                },
            };
            let mut batch = Batch::default();
            batch.add(first);
            let after = match self.hold(&mut batch).await {
                Some(after) => after,
                None => self.gather(&mut batch).await,
            };
            self.pacer
                .record(batch.appends.len(), batch.joined, Instant::now());
            self.before = [batch.appends.len(), self.before[0]];
            if self.batches.send(batch).await.is_err() {
                return;
            }
            match after {
                After::Nothing => {}
                After::Carry(append) => carried = Some(append),
                After::Close => return,
            }
        }
    }

    /// Lets a small batch grow until the pacer's deadline. Returns `None` if pacing is off, or stops applying because
    /// the batch is large enough or has an immediate append. The caller then gathers as usual.
    async fn hold(&mut self, batch: &mut Batch) -> Option<After> {
        let mut deadline = std::pin::pin!(sleep_until(self.pacer.deadline(Instant::now())?));
        while batch.appends.len() < APPENDS_ENOUGH && batch.appends.last()?.pacing == Pacing::Paced {
            let request = tokio::select! {
                biased;
                request = self.requests.recv() => request,
                () = &mut deadline => return Some(After::Nothing),
            };
            match request {
                Some(Request::Append(append)) if batch.fits(&append) => batch.add(append),
                Some(Request::Append(append)) => return Some(After::Carry(append)),
                Some(Request::Close) | None => return Some(After::Close),
            }
            batch.joined = Some(Instant::now());
        }
        None
    }

    async fn gather(&mut self, batch: &mut Batch) -> After {
        let (began, mut has_given_way) = (Instant::now(), false);
        let expected = self.before.into_iter().max().unwrap_or_default() / 2;
        loop {
            let before = batch.appends.len();
            if let Some(after) = self.take_waiting(batch) {
                return after;
            }
            let (count, age) = (batch.appends.len(), began.elapsed());
            // Wait briefly if the batch is much smaller than the previous ones: committing one append right after sixty
            // would only delay the next sixty.
            let is_short = count < expected && age < EXPECT_MAX;
            let is_quiet = count == before && has_given_way && !is_short;
            if is_quiet || age >= GATHER_MAX {
                return After::Nothing;
            }
            yield_now().await;
            has_given_way = true;
        }
    }

    /// Adds the queued appends that fit into the frame. Returns `None` if the queue is empty, `Carry` with the first
    /// append that does not fit, or `Close` if the log is closing.
    fn take_waiting(&mut self, batch: &mut Batch) -> Option<After> {
        loop {
            match self.requests.try_recv() {
                Ok(Request::Append(append)) if batch.fits(&append) => batch.add(append),
                Ok(Request::Append(append)) => return Some(After::Carry(append)),
                Ok(Request::Close) => return Some(After::Close),
                // A disconnected channel is noticed by the next `recv`.
                Err(_) => return None,
            }
        }
    }
}

// === impl Batches ===

impl Batches {
    /// Signals readiness and blocks until the next batch. Returns `None` when the batcher has stopped.
    pub(super) fn next(&mut self) -> Option<Batch> {
        self.ready.blocking_send(()).ok()?;
        self.batches.blocking_recv()
    }
}

// === impl Batch ===

impl Batch {
    /// Returns whether all of `append`'s records fit into the frame. One append is never split across frames.
    fn fits(&self, append: &Append) -> bool {
        self.bytes + append.bytes() <= REQUEST_BYTES_MAX
    }

    fn add(&mut self, append: Append) {
        self.bytes += append.bytes();
        self.appends.push(append);
    }
}

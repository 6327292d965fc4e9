//! A closed loop of visitors on one thread: when one has read the result, the next arrives.

use std::time::Duration;

use anyhow::{Context, Result};
use futures::{TryStreamExt, stream::FuturesUnordered};
use rand::{rngs::SmallRng, seq::IndexedRandom};
use tests::{cluster::PATIENCE, dialler::Dialler, process};
use tokio::time::Instant;

use crate::visit::{Candidate, Visit};

pub(crate) struct Load<'a> {
    pub(crate) dialler: &'a Dialler,
    /// Its process id.
    pub(crate) server: u32,
    pub(crate) candidates: &'a [Candidate],
    pub(crate) visit: &'a Visit,
    pub(crate) at_once: u16,
}

/// What one run measured.
#[derive(Clone, Copy)]
pub(crate) struct Run {
    pub(crate) per_second: f64,
    /// Processor time for one visitor, user and system together.
    pub(crate) server_us: f64,
    pub(crate) generator_us: f64,
    /// Of whole visits.
    pub(crate) p99: Duration,
}

impl Load<'_> {
    /// Fails at the first wrong or missing answer.
    pub(crate) async fn run(&self, length: Duration) -> Result<Run> {
        let used = || {
            anyhow::Ok([
                process::cpu_seconds(self.server)?,
                process::cpu_seconds(std::process::id())?,
            ])
        };
        let (before, begun) = (used()?, Instant::now());
        let loops: FuturesUnordered<_> = (0..self.at_once).map(|_| self.visits(begun + length)).collect();
        let ended = tokio::time::timeout(length + PATIENCE, loops.try_concat()).await;
        let mut times = ended.context("a visitor got no answer")??;
        let (after, seconds, visitors) = (used()?, begun.elapsed().as_secs_f64(), times.len() as f64);
        times.sort_unstable();
        Ok(Run {
            per_second: visitors / seconds,
            server_us: (after[0] - before[0]) * 1e6 / visitors,
            generator_us: (after[1] - before[1]) * 1e6 / visitors,
            p99: *times.get(times.len() * 99 / 100).context("nobody visited")?,
        })
    }

    /// Gives the time of each.
    async fn visits(&self, end: Instant) -> Result<Vec<Duration>> {
        let (mut random, mut times) = (rand::make_rng::<SmallRng>(), Vec::new());
        loop {
            let begun = Instant::now();
            if begun >= end {
                return Ok(times);
            }
            let candidate = self
                .candidates
                .choose(&mut random)
                .context("there is no candidate")?;
            self.visit.repeat(self.dialler, candidate).await?;
            times.push(begun.elapsed());
        }
    }
}

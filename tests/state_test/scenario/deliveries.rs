//! The simulated districts deliver their logs: as a backlog, or at the exam's real pace while a coordinator restarts.

use std::{collections::BTreeMap, convert::Infallible, ops::Range, time::Duration};

use anyhow::{Result, bail};
use daemon::{CancellationToken, Tasks};
use local::demo::plan::COORDINATORS;
use protocol::{ids::LogId, watermark::Watermark, wire::centre::Refusal};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{Instant, sleep},
};

use crate::{
    centre::Centre,
    generator::{EXAM_MS, Sitting},
    model::Model,
    report::{Metrics, figures},
    simulated_node::{self, Pace, Progress, SimulatedNode},
};

const PROGRESS_EVERY: Duration = Duration::from_mins(1);

/// How often more answers become due at the real pace. A real node sends about as often.
const DUE_EVERY: Duration = Duration::from_millis(500);

/// The real pace stops here, so that the hand-ins are left for [`Deliveries::rest`].
const LIVE_SHARE_MAX: f64 = 0.999;

/// The simulated nodes of some districts. They stay linked until this is dropped.
pub(super) struct Deliveries {
    nodes: JoinSet<Refusal>,
    uplinks: Tasks,
    progress: watch::Sender<Progress>,
    /// The share of its log that each node may send.
    share: watch::Sender<f64>,
}

impl Deliveries {
    pub(super) fn new() -> Self {
        Self {
            nodes: JoinSet::new(),
            uplinks: Tasks::new(CancellationToken::new()),
            progress: watch::Sender::default(),
            share: watch::Sender::default(),
        }
    }

    /// Starts the nodes, and delivers the first `share` of each log as fast as the centre takes it.
    pub(super) async fn backlog(
        &mut self,
        centre: &Centre,
        (model, districts, sitting): (Model, Range<u32>, Sitting),
        share: f64,
    ) -> Result<Metrics> {
        self.share.send_replace(share);
        for district in districts {
            let node = SimulatedNode::start(
                (&centre.cluster, &self.uplinks),
                &simulated_node::data_of(&centre.cluster, district),
                (model, model.district(district), sitting),
                Pace::Backlog(self.share.subscribe()),
                self.progress.clone(),
            )?;
            self.nodes.spawn(node.run());
        }
        self.until_applied(centre).await?;
        let Progress { answers, retries, .. } = *self.progress.borrow();
        Ok(figures([("answers", answers), ("retries", retries)]))
    }

    /// Lets the nodes go on at the exam's real pace, until the future is dropped.
    pub(super) async fn live(&self) -> Infallible {
        let (began, from) = (Instant::now(), *self.share.borrow());
        loop {
            sleep(DUE_EVERY).await;
            let passed = began.elapsed().as_millis() as f64 / EXAM_MS as f64;
            self.share.send_replace((from + passed).min(LIVE_SHARE_MAX));
        }
    }

    /// Delivers what is left, as fast as the centre takes it.
    pub(super) async fn rest(&mut self, centre: &Centre) -> Result<()> {
        self.share.send_replace(1.0);
        self.until_applied(centre).await
    }

    /// Returns how many answers the centre has acknowledged.
    pub(super) fn answers(&self) -> u64 {
        self.progress.borrow().answers
    }

    /// Waits until all three coordinators have applied each log's share, up to the same last hash.
    async fn until_applied(&mut self, centre: &Centre) -> Result<()> {
        let (logs, is_whole) = (self.nodes.len(), *self.share.borrow() >= 1.0);
        let ends = |progress: &Progress| -> BTreeMap<LogId, Watermark> {
            if is_whole {
                &progress.finished
            } else {
                &progress.paused
            }
            .clone()
        };
        let mut changes = self.progress.subscribe();
        let heads = loop {
            tokio::select! {
                done = changes.wait_for(|progress| ends(progress).len() == logs) => break ends(&*done?),
                Some(refusal) = self.nodes.join_next() => bail!(refusal?),
                () = sleep(PROGRESS_EVERY) => eprintln!("  {} answers are delivered", self.progress.borrow().answers),
            }
        };
        for coordinator in 1..=COORDINATORS {
            let has_all = async || {
                let held = centre.logs(coordinator).await?;
                let mut heads = heads.values().filter(|head| head.sequence.0 > 0);
                Ok(heads.all(|head| held.iter().any(|log| log.hash == head.hash.to_string())))
            };
            centre.wait_for(coordinator, has_all).await?;
        }
        Ok(())
    }
}

impl Drop for Deliveries {
    fn drop(&mut self) {
        self.uplinks.shutdown_token().cancel();
    }
}

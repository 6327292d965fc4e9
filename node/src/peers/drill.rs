//! This node's part in a drill, a rehearsal of an exam with a line outage (`docs/decisions/0025`). It adds the drill's
//! sitting to the catalogue, and disconnects from the centre when told to. `pariksha-node drill` leads the drill. A
//! drill begins only when no real exam is near, and ends by itself.

use std::{io, path::PathBuf, time::Duration};

use daemon::Tasks;
use protocol::{
    hash::Hash,
    wire::{
        checkup::addresses_hash,
        peer::{Drill, DrillStage},
        preparation::DrillOutcome,
    },
};
use serde::{Deserialize, Serialize};
use store::whole_file;
use tokio::sync::watch;
use upkeep::restart_blocker::ForceLevel;

use crate::{
    attempts::{AttemptTable, restart_blockers},
    clock::DistrictTime,
    disk_work::disk_work,
    feed::{Feed, drill::LASTS_MS},
    uplink::Uplink,
};

const POLL_EVERY: Duration = Duration::from_secs(5);

/// The stored record of the last drill that this node led.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LastDrill {
    #[serde(flatten)]
    pub outcome: DrillOutcome,
    /// The [`addresses_hash`] of the nodes that took part. `None` in records from version 0.5.0.
    #[serde(default)]
    pub addresses: Option<Hash>,
}

/// The handle to this node's drill state. Clones share their state.
#[derive(Debug, Clone)]
pub struct Drills {
    feed: Feed,
    table: AttemptTable,
    time: DistrictTime,
    uplink: Uplink,
    current: watch::Sender<Option<Drill>>,
    outcome: watch::Sender<Option<LastDrill>>,
    outcome_file: PathBuf,
}

impl Drills {
    /// Loads the last outcome, and starts the task that ends a drill when its time is over. Blocks on the disk.
    pub fn start(
        outcome_file: PathBuf,
        feed: Feed,
        table: AttemptTable,
        time: DistrictTime,
        uplink: Uplink,
        tasks: &Tasks,
    ) -> Self {
        // An unreadable file counts as no drill, and the board then asks for another.
        let kept = std::fs::read(&outcome_file).ok();
        let drills = Self {
            outcome: watch::Sender::new(kept.and_then(|bytes| serde_json::from_slice(&bytes).ok())),
            outcome_file,
            feed,
            table,
            time,
            uplink,
            current: watch::Sender::new(None),
        };
        let watched = drills.clone();
        tasks.spawn_endless("drill", async move {
            loop {
                tokio::time::sleep(POLL_EVERY).await;
                let current = *watched.current.borrow();
                if current.is_some_and(|drill| !watched.is_in_time(&drill)) {
                    watched.hold(None).await;
                }
            }
        });
        drills
    }

    /// Moves this node to the stage that `drill` names. The error is a sentence that explains a refusal.
    pub async fn follow(&self, drill: Drill) -> Result<(), String> {
        let current = *self.current.borrow();
        if current.is_some_and(|current| current.sitting != drill.sitting) {
            return Err("another drill is under way; it ends by itself within ten minutes".to_owned());
        }
        if drill.stage == DrillStage::Over {
            self.hold(None).await;
            return Ok(());
        }
        if !drill.sitting.is_drill() || !self.is_in_time(&drill) {
            return Err("the drill's time is over, or the nodes' clocks differ".to_owned());
        }
        let blockers = restart_blockers::of_exams(&self.feed.catalogue(), &self.table, &self.time);
        if let Some(why) = blockers.iter().find(|why| why.holds_back(ForceLevel::ExamDays)) {
            return Err(format!("no drill now: {why}"));
        }
        self.hold(Some(drill)).await;
        Ok(())
    }

    /// Returns the outcome of the last drill that this node led.
    pub fn last(&self) -> Option<LastDrill> {
        self.outcome.borrow().clone()
    }

    /// Stores `outcome` durably, so that it is still reported to the centre after a restart.
    pub async fn note(&self, outcome: DrillOutcome) -> io::Result<()> {
        let catalogue = self.feed.catalogue();
        let nodes = outcome.nodes.iter().filter_map(|node| catalogue.node(*node));
        let outcome = LastDrill {
            addresses: Some(addresses_hash(
                nodes.map(|node| (node.id, &*node.link_address, &*node.candidate_url)),
            )),
            outcome: outcome.bounded(),
        };
        let (path, bytes) = (self.outcome_file.clone(), serde_json::to_vec(&outcome)?);
        disk_work(move || whole_file::replace(&path, &bytes)).await?;
        self.outcome.send_replace(Some(outcome));
        Ok(())
    }

    fn is_in_time(&self, drill: &Drill) -> bool {
        self.time.now().since_ms(drill.opens).abs() < LASTS_MS.into()
    }

    async fn hold(&self, drill: Option<Drill>) {
        tracing::info!(stage = ?drill.map(|drill| drill.stage), "a drill");
        self.current.send_replace(drill);
        if drill.is_some_and(|drill| drill.stage == DrillStage::LineCut) {
            self.uplink.cut();
        } else {
            self.uplink.heal();
        }
        let feed = self.feed.clone();
        disk_work(move || feed.hold_drill(drill)).await;
    }
}

#[cfg(test)]
mod tests {
    use protocol::{ids::NodeId, time::Instant};

    use super::*;

    #[test]
    fn the_file_of_a_drill_is_read_by_this_version_and_by_the_one_before() {
        let outcome = DrillOutcome::new(Instant(7), vec![NodeId(1)], None, true);
        let old: LastDrill = serde_json::from_slice(&serde_json::to_vec(&outcome).unwrap()).unwrap();
        assert_eq!((&old.outcome, old.addresses), (&outcome, None));
        let addresses = Some(Hash([3; 32]));
        let new = serde_json::to_vec(&LastDrill { addresses, ..old }).unwrap();
        assert_eq!(
            serde_json::from_slice::<LastDrill>(&new).unwrap().addresses,
            addresses
        );
        assert_eq!(serde_json::from_slice::<DrillOutcome>(&new).unwrap(), outcome);
    }
}

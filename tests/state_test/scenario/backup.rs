//! Measures the live rate of answers with and without a continuous backup. The drive is the tests' own disk, with a USB drive's slow syncs.

use std::time::Duration;

use anyhow::{Result, ensure};
use tests::backup::{self, Drive};
use tokio::time::Instant;

use super::{
    Run,
    districts::{release, wait_for_hand_ins},
};
use crate::{
    model::{DISTRICTS, district_name},
    real_district,
    report::figures,
    simulated_node,
};

const WITH: &str = "with backup";
const WITHOUT: &str = "without backup";
/// This order cancels a steady drift of the machine's speed.
const TURNS: [&str; 8] = [WITHOUT, WITH, WITH, WITHOUT, WITH, WITHOUT, WITHOUT, WITH];
const SYNC_TAKES: Duration = Duration::from_millis(30);

impl Run<'_> {
    pub(super) async fn turns_with_backup(&mut self) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let drive = Drive::mount()?;
        let (cluster, all) = (&centre.cluster, model.district(0));
        drive.disk.slow_syncs(SYNC_TAKES);
        for district in 1..DISTRICTS {
            simulated_node::join_district(cluster, district).await?;
        }
        let sign_ins = self
            .register((model.applicants_csv()?, model.registered()), all.clone())
            .await?;
        let (sitting, leader) = (
            release(centre, &sign_ins).await?,
            cluster.path(cluster.leader().await?),
        );
        let nodes: Vec<_> = cluster
            .nodes_of(&district_name(0))
            .iter()
            .map(|node| node.https)
            .collect();
        let border = |turn: usize| all.start + (all.len() * turn / TURNS.len()) as u32;
        let stop = format!("backup --stop --data {}", leader.display());
        for (turn, name) in TURNS.into_iter().enumerate() {
            if name == WITH {
                drive.follow(&leader).await?;
                backup::until_current(cluster).await?;
            } else {
                backup::coordinator(&stop).await?;
            }
            let candidates = border(turn)..border(turn + 1);
            let (answers, written) = (model.answers(candidates.clone()), drive.disk.counts().bytes);
            let sit = async {
                let began = Instant::now();
                real_district::sit(centre, (model, candidates), sitting.id, &sign_ins, &nodes).await?;
                Ok((began.elapsed(), drive.disk.counts().bytes - written))
            };
            self.step(name, sit, async |(took, written)| {
                ensure!(
                    name == WITHOUT || *written > 0,
                    "the backup wrote nothing in a turn of {took:.1?}, so its cost was not measured; give a larger --scale"
                );
                wait_for_hand_ins(centre, (border(turn + 1) - all.start).into()).await?;
                Ok(figures([
                    ("answers_per_second", (answers as f64 / took.as_secs_f64()) as u64),
                    ("backup_bytes", *written),
                ]))
            })
            .await?;
        }
        backup::until_current(cluster).await?;
        backup::coordinator(&stop).await?;
        let [_, restored] = backup::check(cluster, drive.path()).await?;
        ensure!(
            restored == model.answers(all),
            "the backup has {restored} answers"
        );
        Ok(())
    }
}

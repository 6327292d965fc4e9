//! The whole test with one site for each district, from the applicants to the replacement of a coordinator.

use std::{
    fs::{self, File},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use local::demo::{control::Command, plan::COORDINATORS};
use protocol::ids::SittingId;
use tests::{
    cluster::PATIENCE,
    crowd::{self, SignIn},
    process,
};
use tokio::time::{sleep, timeout};

use super::{Run, deliveries::Deliveries, plan};
use crate::{
    capacity,
    centre::{Centre, LogRow},
    generator::Sitting,
    meter,
    model::{DISTRICTS, EXAM, district_name},
    oracle::{
        declared::{self, Phase},
        reports, sheets, tables,
    },
    real_district,
    report::{
        CLOSE, DELIVER, EXPORT, LIVE_SNAPSHOTS, Metrics, RECONCILE, RESTART, RESTART_LIVE, RESTARTED_PEAK,
        figures,
    },
    simulated_node,
};

/// The coordinator that is restarted, and then replaced.
pub(super) const REPLACED: u16 = 3;

/// The folder that the observer takes away.
pub(super) const CLOSING: &str = "closing";

/// The share of the simulated districts' answers that come before the restart in the exam. A restart is longest near the exam's end,
/// and the last tenth lasts for 15 minutes at the real pace.
const BACKLOG_SHARE: f64 = 0.9;

impl Run<'_> {
    pub(super) async fn whole_test(&mut self) -> Result<()> {
        let Self { centre, model, .. } = *self;
        self.report.planned = Some(capacity::planned_memory(centre, model).await?);
        for district in 1..DISTRICTS {
            simulated_node::join_district(&centre.cluster, district).await?;
        }
        let sign_ins = self
            .register((model.applicants_csv()?, model.registered()), model.district(0))
            .await?;
        let sitting = self.step(
            "release",
            release(centre, &sign_ins),
            async |_| Ok(Metrics::new()),
        );
        let sitting = sitting.await?.context("nobody can sit without the paper")?;

        let real: Vec<_> = centre
            .cluster
            .nodes_of(&district_name(0))
            .iter()
            .map(|node| node.https)
            .collect();
        let sit = real_district::sit(centre, (model, model.district(0)), sitting.id, &sign_ins, &real);
        self.step("real district", sit, async |&retries| {
            wait_for_hand_ins(centre, model.district(0).len() as u64).await?;
            closing_is_refused(centre).await?;
            Ok(figures([
                ("answers", model.answers(model.district(0))),
                ("retries", retries),
            ]))
        })
        .await?;
        let mut deliveries = Deliveries::new();
        let backlog = deliveries.backlog(centre, (model, 1..DISTRICTS, sitting), BACKLOG_SHARE);
        self.step(DELIVER, backlog, async |figures| Ok(figures.clone()))
            .await?;
        self.restart_live(&deliveries).await?;
        self.step("deliver rest", deliveries.rest(centre), async |()| {
            Ok(Metrics::new())
        })
        .await?;
        self.restart("restart open").await?;
        self.close(sitting.id).await?;
        self.restart(RESTART).await?;
        self.oracle(model.answers(model.everybody())).await?;
        Box::pin(self.try_out(sitting)).await?;
        let id = sitting.id.to_string();
        self.reconcile(&id).await?;
        self.lose().await?;
        self.export(&id).await?;
        self.backup().await?;
        self.replace(&id).await?;
        Box::pin(self.declare(sitting)).await?;
        self.step("today", centre.console_page("/today"), async |page| {
            for name in (0..DISTRICTS).map(district_name) {
                ensure!(page.to_lowercase().contains(&name), "Today does not show {name}");
            }
            Ok(Metrics::new())
        })
        .await?;
        Ok(())
    }

    /// The command's whole time counts: its preview, the signature, and the download of the sheets.
    async fn close(&mut self, sitting: SittingId) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let out = centre.cluster.path(CLOSING);
        let command = ["exam", "close", EXAM, "--out", &out.to_string_lossy()];
        self.step(CLOSE, centre.ctl(&command), async |_| {
            let editions = centre.json(1, &format!("exams/{EXAM}/editions")).await?;
            let figures = sheets::judge(model, sitting, &out, &editions[0])?;
            // A coordinator that is killed before this reads every frame at its next start.
            let log = centre
                .cluster
                .plan
                .log_of(&centre.cluster.plan.coordinator(REPLACED).name);
            let has_evicted =
                async || Ok(fs::read_to_string(&log)?.contains("exams that are over were evicted"));
            timeout(PATIENCE, centre.wait_for(REPLACED, has_evicted))
                .await
                .context("the closed exam's attempts stay in memory")??;
            Ok(figures)
        })
        .await?;
        Ok(())
    }

    /// Kills a coordinator while answers arrive at the real pace, and measures from the kill until it has caught up and votes.
    async fn restart_live(&mut self, deliveries: &Deliveries) -> Result<()> {
        let centre = self.centre;
        let (cluster, name) = (&centre.cluster, centre.cluster.plan.coordinator(REPLACED).name);
        let (snapshots, limit) = (snapshots_installed(centre)?, meter::step_limit(self.model));
        let until_answers_arrive = async || {
            let before = deliveries.answers();
            let have_arrived = async || Ok(deliveries.answers() > before);
            timeout(limit, centre.wait_for(1, have_arrived)).await?
        };
        let measure = async {
            until_answers_arrive().await?;
            let _ = cluster.kill(&name).await;
            let before = deliveries.answers();
            let restart = async {
                // So it has missed something at every scale.
                until_answers_arrive().await?;
                cluster.start_again(&name).await?;
                wait_until_keeping_up(centre).await?;
                Ok(deliveries.answers() - before)
            };
            self.step(RESTART_LIVE, restart, async |&answers| {
                Ok(figures([
                    ("answers_meanwhile", answers),
                    (LIVE_SNAPSHOTS, snapshots_installed(centre)? - snapshots),
                ]))
            })
            .await
        };
        tokio::select! {
            measured = measure => measured.map(drop),
            never = deliveries.live() => match never {},
        }
    }

    /// Kills a coordinator, and measures its start until it has caught up and votes.
    pub(super) async fn restart(&mut self, step: &str) -> Result<()> {
        let centre = self.centre;
        let (cluster, name) = (&centre.cluster, centre.cluster.plan.coordinator(REPLACED).name);
        // It fails only for a process that has ended, which the step before has reported.
        let _ = cluster.kill(&name).await;
        let restart = async {
            cluster.start_again(&name).await?;
            wait_until_caught_up(centre).await
        };
        self.step(step, restart, async |()| {
            let pids = cluster.process_ids().await?;
            let pid = |name: &str| {
                pids.get(name)
                    .copied()
                    .with_context(|| format!("{name} has ended"))
            };
            let (restarted, other) = (pid(&name)?, pid(&cluster.plan.coordinator(2).name)?);
            Ok(figures([
                (RESTARTED_PEAK, process::peak_kb(restarted)? * 1024),
                (
                    "restarted_resident_bytes",
                    process::resident_kb(restarted)? * 1024,
                ),
                (
                    "not_restarted_resident_bytes",
                    process::resident_kb(other)? * 1024,
                ),
            ]))
        })
        .await?;
        Ok(())
    }

    async fn reconcile(&mut self, sitting: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        self.step(
            RECONCILE,
            centre.ctl(&["sitting", "reconcile", sitting]),
            async |report| {
                reports::reconciliation(model, &serde_json::from_str(report)?).map(|()| Metrics::new())
            },
        )
        .await?;
        Ok(())
    }

    /// To fit one machine, the export and the backup's trial restore get one coordinator's disk and memory.
    async fn lose(&self) -> Result<()> {
        let centre = self.centre;
        let (cluster, name) = (&centre.cluster, centre.cluster.plan.coordinator(REPLACED).name);
        let _ = cluster.kill(&name).await;
        cluster.empty(&name, ".")?;
        let another_leads = async || {
            let leader = centre.json(1, "status").await?["leader"].as_u64();
            Ok(leader.is_some_and(|id| id != u64::from(REPLACED)))
        };
        timeout(meter::step_limit(self.model), centre.wait_for(1, another_leads)).await?
    }

    async fn export(&mut self, sitting: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let folder = tempfile::tempdir_in(&centre.cluster.plan.data)?;
        let out = folder.path().join("export");
        let command = ["sitting", "export", sitting, "--out", &out.to_string_lossy()];
        self.step(EXPORT, centre.ctl(&command), async |_| {
            Ok(figures([(
                "rows",
                tables::events(model, File::open(out.join("events.csv"))?)?,
            )]))
        })
        .await?;
        Ok(folder.close()?)
    }

    async fn backup(&mut self) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let folder = tempfile::tempdir_in(&centre.cluster.plan.data)?;
        let file = folder.path().join("centre.backup");
        let command = [
            "as-coordinator",
            "backup",
            "--data",
            &centre.path("coordinator-1"),
            &file.to_string_lossy(),
        ];
        self.step("backup", centre.command(&command), async |said| {
            let (candidates, answers) = (model.registered(), model.answers(model.everybody()));
            let restored = format!(
                "restored as a check: candidates {candidates}, papers 1, sittings 1, answers {answers}."
            );
            ensure!(said.contains(&restored), "it was not {restored} {said}");
            Ok(figures([("bytes", fs::metadata(&file)?.len())]))
        })
        .await?;
        Ok(folder.close()?)
    }

    async fn replace(&mut self, sitting: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let (cluster, name) = (&centre.cluster, centre.cluster.plan.coordinator(REPLACED).name);
        let snapshots = || snapshots_installed(centre);
        let before = snapshots()?;
        let replace = async {
            cluster.control(Command::Wipe(name.clone())).await?;
            wait_until_caught_up(centre).await
        };
        self.step("replace", replace, async |()| {
            ensure!(snapshots()? > before, "the newcomer installed no snapshot");
            // This compares each attempt, as the newcomer merged it, with its answer sheet.
            reports::reconciliation(
                model,
                &centre
                    .json(REPLACED, &format!("sittings/{sitting}/reconciliation"))
                    .await?,
            )?;
            let list = centre.get(REPLACED, &format!("exams/{EXAM}/results")).await?;
            let results = declared::list(model, Phase::Ruled, &*list.bytes().await?)?;
            Ok(figures([
                ("snapshots", snapshots()? - before),
                ("same_results", results),
            ]))
        })
        .await?;
        Ok(())
    }
}

/// Imports the paper, plans the sitting, and waits until both real nodes have paper and key.
pub(super) async fn release(centre: &Centre, sign_ins: &[SignIn]) -> Result<Sitting> {
    let cluster = &centre.cluster;
    let sitting = plan(centre, EXAM).await?;
    centre
        .ctl(&["paper", "release", &sitting.paper.to_string()])
        .await?;
    while let Err(error) = crowd::wait_until_startable(cluster, sign_ins, sitting.id).await {
        eprintln!("  still waiting: {error:#}");
        sleep(Duration::from_secs(1)).await;
    }
    Ok(sitting)
}

/// While the other districts' candidates can still answer.
async fn closing_is_refused(centre: &Centre) -> Result<()> {
    let out = centre.path("too-early");
    let outcome = centre.ctl(&["exam", "close", EXAM, "--out", &out]).await;
    ensure!(
        outcome
            .as_ref()
            .is_err_and(|error| error.to_string().contains("still runs")),
        "the closing of a running exam gave {outcome:?}"
    );
    Ok(())
}

/// A hand-in is a candidate's last record.
pub(super) async fn wait_for_hand_ins(centre: &Centre, candidates: u64) -> Result<()> {
    let has_all = async || {
        let status = centre.json(1, "status").await?;
        let districts = status["sittings"].as_array().into_iter().flatten();
        Ok(districts
            .filter_map(|row| row["counts"]["handed_in"].as_u64())
            .sum::<u64>()
            >= candidates)
    };
    centre.wait_for(1, has_all).await
}

/// Until the third coordinator has merged the same logs as the first, and votes.
async fn wait_until_caught_up(centre: &Centre) -> Result<()> {
    centre
        .wait_for(REPLACED, async || {
            Ok(centre.logs(REPLACED).await? == centre.logs(1).await?)
        })
        .await?;
    wait_until_all_vote(centre).await
}

/// Until the third coordinator has all that the first had a moment before, and votes. While answers arrive, they never have the same.
async fn wait_until_keeping_up(centre: &Centre) -> Result<()> {
    let has_all = async || {
        let (wanted, held) = (centre.logs(1).await?, centre.logs(REPLACED).await?);
        let is_held = |one: &LogRow| {
            held.iter()
                .any(|own| own.log == one.log && own.sequence >= one.sequence)
        };
        Ok(wanted.iter().all(is_held))
    };
    centre.wait_for(REPLACED, has_all).await?;
    wait_until_all_vote(centre).await
}

/// Counts the snapshots that the third coordinator has installed since the run began.
fn snapshots_installed(centre: &Centre) -> Result<u64> {
    let plan = &centre.cluster.plan;
    let log = fs::read_to_string(plan.log_of(&plan.coordinator(REPLACED).name))?;
    Ok(log.matches("a snapshot is installed").count() as u64)
}

async fn wait_until_all_vote(centre: &Centre) -> Result<()> {
    let all_vote = async || {
        let rows = centre.json(REPLACED, "coordinators").await?;
        let voters = rows
            .as_array()
            .into_iter()
            .flatten()
            .filter(|row| row["up"] == true && row["voter"] == true);
        Ok(voters.count() == usize::from(COORDINATORS))
    };
    centre.wait_for(REPLACED, all_vote).await
}

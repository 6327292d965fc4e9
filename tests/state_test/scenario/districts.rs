//! The whole test with one site for each district, from the roster to the replacement of a coordinator.

use std::{
    fs::{self, File},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use daemon::{CancellationToken, Tasks};
use local::demo::{control::Command, plan::COORDINATORS};
use protocol::{ids::SittingId, wire::centre::Refusal};
use serde_json::Value;
use tests::{
    cluster::PATIENCE,
    crowd::{self, SignIn},
    process,
};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{sleep, timeout},
};

use super::{Run, plan};
use crate::{
    capacity,
    centre::Centre,
    generator::Sitting,
    meter,
    model::{DISTRICTS, EXAM, Model, district_name},
    oracle::{reports, sheets, tables},
    real_district,
    report::{CLOSE, DELIVER, EXPORT, Metrics, RECONCILE, RESTART, RESTARTED_PEAK, SCORE, figures},
    simulated_node::{self, Pace, Progress, SimulatedNode},
};

/// The coordinator that is restarted, and then replaced.
pub(super) const REPLACED: u16 = 3;

/// The folder that the observer takes away.
pub(super) const CLOSING: &str = "closing";

const PROGRESS_EVERY: Duration = Duration::from_mins(1);

impl Run<'_> {
    pub(super) async fn whole_test(&mut self) -> Result<()> {
        let Self { centre, model, .. } = *self;
        self.report.planned = Some(capacity::planned_memory(centre, model).await?);
        for district in 1..DISTRICTS {
            simulated_node::join_district(&centre.cluster, district).await?;
        }
        let sign_ins = self
            .roster((model.roster_csv()?, model.registered()), model.district(0))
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
        let (mut nodes, stop) = (JoinSet::new(), CancellationToken::new());
        let (uplinks, _stopped_at_the_end) = (Tasks::new(stop.clone()), stop.drop_guard());
        self.step(
            DELIVER,
            deliver(centre, model, 1..DISTRICTS, sitting, (&mut nodes, &uplinks)),
            async |figures| Ok(figures.clone()),
        )
        .await?;
        self.restart("restart open").await?;
        self.close(sitting.id).await?;
        self.restart(RESTART).await?;
        self.oracle(model.answers(model.everybody())).await?;
        Box::pin(self.try_out(sitting)).await?;
        let id = sitting.id.to_string();
        self.scores(&id).await?;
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

    /// Scoring comes first, because a reconciliation balances only with scores.
    async fn scores(&mut self, sitting: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let result = async |verb| {
            Ok(serde_json::from_str::<Value>(
                &centre.ctl(&["result", verb, sitting]).await?,
            )?)
        };
        self.step(SCORE, result("score"), async |scored| {
            ensure!(scored["scored"] == model.everybody().len());
            Ok(Metrics::new())
        })
        .await?;
        self.step(RECONCILE, result("reconcile"), async |report| {
            reports::reconciliation(model, report).map(|()| Metrics::new())
        })
        .await?;

        let file = centre.path("merit.csv");
        let command = ["result", "normalise", "--sittings", sitting, "--out", &file];
        self.step("merit list", centre.ctl(&command), async |_| {
            Ok(figures([(
                "rows",
                tables::merit_list(model, File::open(&file)?)?,
            )]))
        })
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
        let command = [
            "result",
            "export",
            sitting,
            "--format",
            "csv",
            "--dir",
            &folder.path().to_string_lossy(),
        ];
        self.step(EXPORT, centre.ctl(&command), async |_| {
            Ok(figures([("rows", tables::export(model, folder.path())?)]))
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
        let log = cluster.plan.log_of(&name);
        let snapshots =
            || fs::read_to_string(&log).map(|text| text.matches("a snapshot is installed").count() as u64);
        let before = snapshots()?;
        let replace = async {
            cluster.control(Command::Wipe(name.clone())).await?;
            wait_until_caught_up(centre).await
        };
        self.step("replace", replace, async |()| {
            ensure!(snapshots()? > before, "the newcomer installed no snapshot");
            // This compares each attempt, as the newcomer merged it, with the digest in its score.
            reports::reconciliation(
                model,
                &centre
                    .json(REPLACED, &format!("sittings/{sitting}/reconciliation"))
                    .await?,
            )?;
            let table = centre
                .get(REPLACED, &format!("sittings/{sitting}/tables/results"))
                .await?;
            let results = tables::results(model, &*table.bytes().await?)?;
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

/// Starts the simulated nodes, and returns when all three coordinators have applied their logs up to the same last hash.
pub(super) async fn deliver(
    centre: &Centre,
    model: Model,
    districts: std::ops::Range<u32>,
    sitting: Sitting,
    (nodes, uplinks): (&mut JoinSet<Refusal>, &Tasks),
) -> Result<Metrics> {
    let (progress, mut changes) = watch::channel(Progress::default());
    for district in districts {
        let (data, work) = (
            simulated_node::data_of(&centre.cluster, district),
            (model, model.district(district), sitting),
        );
        nodes.spawn(
            SimulatedNode::start(
                (&centre.cluster, uplinks),
                &data,
                work,
                Pace::Backlog,
                progress.clone(),
            )?
            .run(),
        );
    }
    let logs = nodes.len();
    let heads = loop {
        tokio::select! {
            done = changes.wait_for(|progress| progress.finished.len() == logs) => break done?.finished.clone(),
            Some(refusal) = nodes.join_next() => bail!(refusal?),
            () = sleep(PROGRESS_EVERY) => eprintln!("  {} answers are delivered", progress.borrow().answers),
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
    let Progress { answers, retries, .. } = *progress.borrow();
    Ok(figures([("answers", answers), ("retries", retries)]))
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

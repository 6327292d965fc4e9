//! The figures of a run: printed, saved as JSON, compared with a tenth of the size, and held against the bounds.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Result, ensure};
use serde::{Deserialize, Serialize};

use crate::model::Model;

// How the names of each kind of process begin.
pub(crate) const COMMAND: &str = "command";
const COORDINATORS: &str = "coordinator";
const NODES: &str = local::demo::plan::DISTRICTS[0].0;
const ALL: &str = "";

pub(crate) const DELIVER: &str = "deliver";
pub(crate) const CLOSE: &str = "close";
pub(crate) const RESTART: &str = "restart";
pub(crate) const RESTART_LIVE: &str = "restart live";
pub(crate) const RECONCILE: &str = "reconcile";
pub(crate) const EXPORT: &str = "export";
pub(crate) const COLD_RESULTS: &str = "results cold";
pub(crate) const WARM_RESULTS: &str = "results warm";
pub(crate) const NEW_RESULTS: &str = "results final";
pub(crate) const REVISED_RESULTS: &str = "results court";
pub(crate) const ANALYSE: &str = "analyse";
pub(crate) const PREVIEW: &str = "preview";
pub(crate) const PUBLISH: &str = "publish";
pub(crate) const VERIFY: &str = "verify";
pub(crate) const DUCKDB: &str = "duckdb";
pub(crate) const OUR_TIME: &str = "our_microseconds";
pub(crate) const DUCKDB_TIME: &str = "duckdb_microseconds";
pub(crate) const RELEASE_TO_ALL: &str = "release to all";
pub(crate) const CHANGE_TO_ALL: &str = "change to all";
pub(crate) const LEADER_KILLED: &str = "leader killed";
pub(crate) const ALL_RESTARTED: &str = "all restarted";
pub(crate) const IDLE_PERCENT: &str = "largest_percent_of_a_core";
pub(crate) const LIVE_RATE: &str = "live_answers_per_second";
pub(crate) const BACKLOG_MS: &str = "longest_backlog_milliseconds";
pub(crate) const WAIT_WITH_FETCH_MS: &str = "longest_wait_with_fetch_milliseconds";
pub(crate) const WAIT_WITHOUT_FETCH_MS: &str = "longest_wait_without_fetch_milliseconds";
pub(crate) const RELEASE_WITH_FETCH_MS: &str = "released_meanwhile_milliseconds";
pub(crate) const PAGE_MS: &str = "slowest_page_milliseconds";
const RATE: &str = "answers_per_second";

/// The most memory that the restarted coordinator had until it voted.
pub(crate) const RESTARTED_PEAK: &str = "restarted_peak_bytes";

/// The snapshots that a coordinator took after a kill while answers arrived. The aim is none.
pub(crate) const LIVE_SNAPSHOTS: &str = "snapshots_to_catch_up";

// What the full size must meet.
const RATE_MIN: u64 = 50_000;
const COORDINATOR_BYTES_MAX: u64 = 6_000_000_000;
const SCORE_SECONDS_MAX: f64 = 120.0;

// Aims of the full size, which fail no run.
const SECONDS_AIMS: [(&str, f64); 17] = [
    (RELEASE_TO_ALL, 2.0),
    (CHANGE_TO_ALL, 2.0),
    (LEADER_KILLED, 10.0),
    (ALL_RESTARTED, 60.0),
    (CLOSE, 90.0),
    (RESTART, 15.0),
    (RESTART_LIVE, 90.0),
    (COLD_RESULTS, 3.0),
    (WARM_RESULTS, 3.0),
    (NEW_RESULTS, 3.0),
    (REVISED_RESULTS, 3.0),
    (ANALYSE, 3.0),
    (PREVIEW, 3.0),
    (RECONCILE, 60.0),
    (EXPORT, 60.0),
    (PUBLISH, 60.0),
    (VERIFY, 60.0),
];
const RESTARTED_BYTES_AIM: u64 = 1_500_000_000;
const IDLE_PERCENT_AIM: u64 = 5;
const MS_AIMS: [(&str, u64); 3] = [
    (PAGE_MS, 200),
    (BACKLOG_MS, 10_000),
    (RELEASE_WITH_FETCH_MS, 2_000),
];
pub(crate) const LIVE_RATE_AIM: u32 = 20_000;

/// Two longest waits count as equal within this, because each is a single sample.
const SAME_WAIT_MS: u64 = 250;

/// An aim too: the cost of ten times the work.
const GROWTH_MAX: f64 = 12.0;

/// The resolution of CPU time in `/proc`.
const TICK_SECONDS: f64 = 0.01;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    pub model: Model,
    pub answers: u64,
    pub steps: Vec<Step>,
    /// The day at the venues has no plan, because its candidates give only a few answers.
    pub planned: Option<PlannedMemory>,
}

/// The most memory that `parikshactl capacity` plans for one process in this exam.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct PlannedMemory {
    pub node_bytes: u64,
    pub coordinator_bytes: u64,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Step {
    pub name: String,
    pub wall_seconds: f64,
    /// The servers by name, and the operator's commands as [`COMMAND`].
    pub processes: BTreeMap<String, Usage>,
    /// Of this program: candidates, simulated nodes and the oracle.
    pub test_cpu_seconds: f64,
    /// Of the whole cluster, with exports and backups.
    pub disk_peak_bytes: u64,
    /// Checking the step's result, which no other figure includes.
    pub check_seconds: f64,
    pub figures: Metrics,
    pub error: Option<String>,
    pub growth: Option<Growth>,
}

/// What only some steps count, by name.
pub(crate) type Metrics = BTreeMap<String, u64>;

/// Of one process in one step. Resident memory and disk are those at its end.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Usage {
    pub cpu_seconds: f64,
    pub peak_bytes: u64,
    pub resident_bytes: u64,
    pub disk_bytes: u64,
}

/// Ratios to the same step at a tenth of the size: of all processes' CPU time, and of the largest peak.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Growth {
    cpu: f64,
    memory: f64,
}

pub(crate) fn gigabytes(bytes: u64) -> f64 {
    bytes as f64 / 1e9
}

pub(crate) fn figures<const N: usize>(named: [(&str, u64); N]) -> Metrics {
    named.map(|(name, value)| (name.to_owned(), value)).into()
}

// === impl Step ===

impl Step {
    fn usage_of(&self, kind: &str) -> impl Iterator<Item = &Usage> {
        self.processes
            .iter()
            .filter(move |(name, _)| name.starts_with(kind))
            .map(|(_, usage)| usage)
    }

    fn cpu_seconds(&self, kind: &str) -> f64 {
        self.usage_of(kind).map(|usage| usage.cpu_seconds).sum()
    }

    fn largest(&self, kind: &str, figure: fn(&Usage) -> u64) -> u64 {
        self.usage_of(kind).map(figure).max().unwrap_or_default()
    }

    fn peak_bytes(&self, kind: &str) -> u64 {
        self.largest(kind, |usage| usage.peak_bytes)
    }

    /// For a step that brought answers: their rate, and by how much each made the largest server grow, caches and buffers included.
    fn add_rates(&mut self, before: &Self, answers: u64) {
        let (label, kind) = if self.name == DELIVER {
            ("coordinator", COORDINATORS)
        } else {
            ("node", NODES)
        };
        let grown = |figure| {
            self.largest(kind, figure)
                .saturating_sub(before.largest(kind, figure))
                / answers
        };
        let rates = figures([
            (RATE, (answers as f64 / self.wall_seconds) as u64),
            (
                &format!("{label}_memory_bytes_per_answer"),
                grown(|usage| usage.resident_bytes),
            ),
            (
                &format!("{label}_disk_bytes_per_answer"),
                grown(|usage| usage.disk_bytes),
            ),
        ]);
        self.figures.extend(rates);
    }

    /// Those of the full size.
    fn missed_aims(&self) -> Vec<String> {
        let mut missed = Vec::new();
        for (name, seconds) in SECONDS_AIMS {
            if self.name == name && self.wall_seconds > seconds {
                missed.push(format!("{seconds} s"));
            }
        }
        if self.figures.get(RESTARTED_PEAK) > Some(&RESTARTED_BYTES_AIM) {
            missed.push(format!("{} GB", gigabytes(RESTARTED_BYTES_AIM)));
        }
        if self.figures.get(LIVE_SNAPSHOTS) > Some(&0) {
            missed.push("no snapshot".into());
        }
        if self.figures.get(IDLE_PERCENT) > Some(&IDLE_PERCENT_AIM) {
            missed.push(format!("{IDLE_PERCENT_AIM} % of a core"));
        }
        for (name, ms) in MS_AIMS {
            if self.figures.get(name) > Some(&ms) {
                missed.push(format!("{ms} ms"));
            }
        }
        if let Some(without) = self.figures.get(WAIT_WITHOUT_FETCH_MS)
            && self.figures.get(WAIT_WITH_FETCH_MS) > Some(&(without + SAME_WAIT_MS))
        {
            missed.push("the same wait as without the fetch".into());
        }
        // The answers come at random moments, so their number in a period varies a little.
        if self
            .figures
            .get(LIVE_RATE)
            .is_some_and(|rate| *rate < u64::from(LIVE_RATE_AIM) * 99 / 100)
        {
            missed.push(format!("{LIVE_RATE_AIM} answers a second"));
        }
        if let Some(theirs) = self.figures.get(DUCKDB_TIME)
            && self.figures.get(OUR_TIME) >= Some(theirs)
        {
            missed.push("less than DuckDB's time".into());
        }
        missed
    }

    /// Describes each kind of server that took more memory than is planned.
    fn over_plan(&self, planned: PlannedMemory) -> Vec<String> {
        let kinds = [
            ("node", self.peak_bytes(NODES), planned.node_bytes),
            (
                "coordinator",
                self.peak_bytes(COORDINATORS),
                planned.coordinator_bytes,
            ),
        ];
        let over = kinds.into_iter().filter(|(_, peak, planned)| peak > planned);
        over.map(|(kind, peak, planned)| {
            let (name, peak, planned) = (&self.name, gigabytes(peak), gigabytes(planned));
            format!("{name}: a {kind} took {peak:.2} GB, and `parikshactl capacity` plans {planned:.2} GB")
        })
        .collect()
    }

    fn print(&self) {
        let kinds = [COORDINATORS, NODES, COMMAND].map(|kind| {
            format!(
                "{:>9.1}{:>8}",
                self.cpu_seconds(kind),
                self.peak_bytes(kind) / 1_000_000
            )
        });
        println!(
            "{:<14}{:>8.2}{}{:>9.1}{:>9.2}{:>9.1}",
            self.name,
            self.wall_seconds,
            kinds.concat(),
            self.test_cpu_seconds,
            gigabytes(self.disk_peak_bytes),
            self.check_seconds
        );
        let figures: Vec<_> = self
            .figures
            .iter()
            .map(|(name, value)| format!("{} {value}", name.replace('_', " ")))
            .collect();
        if !figures.is_empty() {
            println!("  {}", figures.join(", "));
        }
        if let Some(error) = &self.error {
            println!("  FAILED: {error}");
        }
    }
}

// === impl Report ===

impl Report {
    /// Prints the head of the table.
    pub(crate) fn begin(model: Model, introduction: &str) -> Self {
        let answers = model.answers(model.everybody());
        println!("\nScale {}, seed {}: {introduction}", model.scale, model.seed);
        println!("CPU time is the processes' sum, memory the largest one's peak.\n");
        println!(
            "                  wall     coordinators       real nodes          command     test     disk    check"
        );
        println!(
            "step                 s    CPU s      MB    CPU s      MB    CPU s      MB    CPU s  peak GB        s"
        );
        Self {
            model,
            answers,
            steps: Vec::new(),
            planned: None,
        }
    }

    /// Prints the step's row.
    pub(crate) fn add(&mut self, mut step: Step) {
        if let (Some(before), Some(&answers)) = (self.steps.last(), step.figures.get("answers")) {
            step.add_rates(before, answers);
        }
        step.print();
        if self.model.scale >= 1.0 {
            for aim in step.missed_aims() {
                println!("  over the aim of {aim}");
            }
        }
        self.steps.push(step);
    }

    pub(crate) fn folder(&self, out: &Path) -> PathBuf {
        out.join(self.model.scale.to_string())
    }

    pub(crate) fn save(&self, out: &Path) -> Result<()> {
        fs::create_dir_all(self.folder(out))?;
        Ok(fs::write(
            self.folder(out).join("figures.json"),
            serde_json::to_vec_pretty(self)?,
        )?)
    }

    /// Notes and prints the growth of each step that succeeded at both sizes.
    pub(crate) fn compare(&mut self, tenth: &Self) {
        println!("\nAgainst a tenth of the size (aim: at most {GROWTH_MAX} times)\n");
        println!("step              CPU s    tenth    times  peak MB    tenth    times");
        for step in self.steps.iter_mut().filter(|step| step.error.is_none()) {
            let Some(small) = tenth
                .steps
                .iter()
                .find(|small| small.name == step.name && small.error.is_none())
            else {
                continue;
            };
            let [seconds, small_seconds] =
                [&*step, small].map(|step| step.cpu_seconds(ALL).max(TICK_SECONDS));
            let [peak, small_peak] = [&*step, small].map(|step| step.peak_bytes(ALL) as f64 / 1e6);
            let (cpu, memory) = (seconds / small_seconds, peak / small_peak);
            let remark = if cpu.max(memory) > GROWTH_MAX {
                "  over the aim"
            } else {
                ""
            };
            println!(
                "{:<14}{seconds:>9.2}{small_seconds:>9.2}{cpu:>9.1}{peak:>9.0}{small_peak:>9.0}{memory:>9.1}{remark}",
                step.name
            );
            step.growth = Some(Growth { cpu, memory });
        }
    }

    /// Fails if a step did. Speed and memory are judged only at the full size.
    pub(crate) fn verdict(&self) -> Result<()> {
        let mut faults = Vec::new();
        for step in &self.steps {
            let name = &step.name;
            faults.extend(step.error.as_ref().map(|error| format!("{name}: {error}")));
            if self.model.scale < 1.0 {
                continue;
            }
            if step.peak_bytes(COORDINATORS) > COORDINATOR_BYTES_MAX {
                faults.push(format!(
                    "{name}: a coordinator took more than {} GB",
                    gigabytes(COORDINATOR_BYTES_MAX)
                ));
            }
            faults.extend(self.planned.iter().flat_map(|planned| step.over_plan(*planned)));
            if name == DELIVER && step.figures.get(RATE).is_some_and(|rate| *rate < RATE_MIN) {
                faults.push(format!("{name}: fewer than {RATE_MIN} answers a second"));
            }
            if name == COLD_RESULTS && step.wall_seconds > SCORE_SECONDS_MAX {
                faults.push(format!("{name}: longer than {SCORE_SECONDS_MAX} s"));
            }
        }
        ensure!(faults.is_empty(), faults.join("\n"));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scored(scale: f64, seconds: f64, peak_bytes: u64) -> Report {
        let usage = Usage {
            cpu_seconds: seconds,
            peak_bytes,
            ..Usage::default()
        };
        let step = Step {
            name: COLD_RESULTS.into(),
            wall_seconds: seconds,
            processes: [("coordinator-1".into(), usage)].into(),
            ..Step::default()
        };
        Report {
            model: Model {
                scale,
                seed: 1,
                answers_per_frame: 2,
                earlier_exams: 0,
            },
            answers: 0,
            steps: vec![step],
            planned: None,
        }
    }

    #[test]
    fn only_the_full_size_is_judged_by_speed_and_memory() {
        assert!(scored(1.0, 120.0, 6_000_000_000).verdict().is_ok());
        assert!(scored(1.0, 121.0, 1).verdict().is_err());
        assert!(scored(1.0, 1.0, 6_000_000_001).verdict().is_err());
        assert!(scored(0.1, 121.0, 6_000_000_001).verdict().is_ok());
    }

    #[test]
    fn the_full_size_fails_if_a_server_takes_more_memory_than_is_planned() {
        let passes = |scale, node_peak, coordinator_peak| {
            let mut run = scored(scale, 1.0, coordinator_peak);
            let node = run.steps[0].processes.entry(format!("{NODES}-1")).or_default();
            node.peak_bytes = node_peak;
            run.planned = Some(PlannedMemory {
                node_bytes: 10,
                coordinator_bytes: 20,
            });
            run.verdict().is_ok()
        };
        assert!(passes(1.0, 10, 20) && passes(0.1, 11, 21));
        assert!(!passes(1.0, 11, 20) && !passes(1.0, 10, 21));
    }

    #[test]
    fn a_slow_or_large_restart_misses_its_aims_and_fails_no_run() {
        let mut run = scored(1.0, 15.0, 1);
        run.steps[0].name = RESTART.into();
        assert!(run.steps[0].missed_aims().is_empty());
        run.steps[0].wall_seconds = 16.0;
        run.steps[0].figures = figures([(RESTARTED_PEAK, 1_500_000_001)]);
        assert_eq!(run.steps[0].missed_aims(), ["15 s", "1.5 GB"]);
        assert!(run.verdict().is_ok());
    }

    #[test]
    fn scoring_misses_its_aim_only_beside_a_duckdb_that_is_as_fast() {
        let missed = |figures| {
            Step {
                figures,
                ..Step::default()
            }
            .missed_aims()
            .len()
        };
        assert_eq!(missed(figures([(OUR_TIME, 9)])), 0);
        assert_eq!(missed(figures([(OUR_TIME, 9), (DUCKDB_TIME, 10)])), 0);
        assert_eq!(missed(figures([(OUR_TIME, 10), (DUCKDB_TIME, 10)])), 1);
    }

    #[test]
    fn a_run_is_compared_with_a_saved_tenth() {
        let saved = serde_json::to_vec(&scored(0.07, 2.0, 1_000_000)).unwrap();
        let (tenth, mut run): (Report, _) = (
            serde_json::from_slice(&saved).unwrap(),
            scored(0.7, 26.0, 8_000_000),
        );
        assert_eq!(tenth.model, run.model.tenth());
        run.compare(&tenth);
        assert_eq!(
            run.steps[0].growth,
            Some(Growth {
                cpu: 13.0,
                memory: 8.0
            })
        );
    }
}

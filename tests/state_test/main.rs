//! The state's teacher test on one cluster, from the applicants to the verified final result, with what each step costs.
//! `tests/run state-test` builds and runs it; docs/developing/testing.md describes it.

mod calendar;
mod capacity;
mod centre;
mod college;
mod duckdb;
mod generator;
mod meter;
mod model;
mod oracle;
mod pacer;
mod pc;
mod programme;
mod real_district;
mod report;
mod scenario;
mod simulated_node;
#[expect(dead_code, reason = "the system tests use the rest")]
#[path = "../system/staff.rs"]
mod staff;

// `staff` needs this crate. Its file lies in another package, where the check for unused dependencies does not look.
use totp_rs as _;

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Parser;
use tokio::signal::unix::{SignalKind, signal};

use crate::{
    model::Model,
    report::{Report, gigabytes},
    scenario::Part,
};

/// Of the whole cluster at its peak, measured at a twentieth of the size.
const DISK_BYTES_PER_ANSWER: u64 = 560;

/// A backup has each frame's header and hashes.
const DISK_BYTES_PER_FRAME: u64 = 120;

/// A sheet and its name at three coordinators, in the backup, and in the closing's folder.
const DISK_BYTES_PER_SHEET: u64 = 5_000;

/// What the servers reserve, whatever the size.
const DISK_BYTES_FIXED: u64 = 2_000_000_000;

/// The state's teacher test on one cluster. Its data lies in TMPDIR, and is deleted afterwards
#[derive(Parser)]
struct Arguments {
    /// The share of the real test's candidates, from 0.001 to 1
    #[arg(long, default_value_t = 1.0)]
    scale: f64,
    /// Compare with this saved run, instead of running a tenth of the size first
    #[arg(long, value_name = "JSON")]
    tenth: Option<PathBuf>,
    /// Run one size only
    #[arg(long, conflicts_with = "tenth")]
    no_tenth: bool,
    /// Run the exam day with a pair of nodes at each venue, instead of the whole test by districts. Its figures go to DIR/venues
    #[arg(long, conflicts_with = "tenth")]
    venues: bool,
    /// Let the real district sit with and without a continuous backup, in turns. Its figures go to DIR/backup
    #[arg(long, conflicts_with_all = ["tenth", "venues"])]
    backup: bool,
    /// Close so many exams in a row, and compare a coordinator at rest after the first and the last. Its figures go to DIR/exams
    #[arg(long, conflicts_with_all = ["tenth", "venues", "backup"], value_parser = clap::value_parser!(u32).range(1..=100))]
    exams: Option<u32>,
    /// Hold so many class tests on one PC instead, and print what it costs after ten and after all of them
    #[arg(long, conflicts_with_all = ["scale", "tenth", "venues", "backup", "exams"])]
    class_tests: Option<u32>,
    /// Hold two rounds of a programme with so many teachers instead, and print what each step takes
    #[arg(long, value_name = "TEACHERS", conflicts_with_all = ["scale", "tenth", "venues", "backup", "exams", "class_tests"])]
    programme: Option<u32>,
    /// The mean number of answers in a simulated node's frame
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=500))]
    answers_per_frame: u32,
    /// Every answer follows from it
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Where SCALE/figures.json and the servers' logs go
    #[arg(long, value_name = "DIR", default_value = "target/state-test")]
    out: PathBuf,
}

#[tokio::main]
async fn main() -> Result<()> {
    let arguments = Arguments::parse();
    if arguments.exams.or(arguments.class_tests).is_some() {
        calendar::install(&arguments.out)?;
    }
    let mut terminate = signal(SignalKind::terminate())?;
    // Dropping the run stops the cluster and deletes its data.
    tokio::select! {
        ended = Box::pin(run(&arguments)) => ended,
        _ = tokio::signal::ctrl_c() => bail!("interrupted"),
        _ = terminate.recv() => bail!("terminated"),
    }
}

async fn run(arguments: &Arguments) -> Result<()> {
    ensure!(
        (0.001..=1.0).contains(&arguments.scale),
        "--scale must be from 0.001 to 1"
    );
    let model = Model {
        scale: arguments.scale,
        seed: arguments.seed,
        answers_per_frame: arguments.answers_per_frame,
        earlier_exams: 0,
    };
    if let Some(count) = arguments.class_tests {
        return college::run(count).await;
    }
    if let Some(teachers) = arguments.programme {
        return programme::run(teachers).await;
    }
    if let Some(count) = arguments.exams {
        return scenario::run(model, Part::Exams(count), &arguments.out.join("exams"))
            .await?
            .verdict();
    }
    if arguments.backup {
        return scenario::run(model, Part::Backup, &arguments.out.join("backup"))
            .await?
            .verdict();
    }
    if arguments.venues {
        // A venue's nodes have few candidates each, so nearly every answer is a frame of its own.
        let model = Model {
            answers_per_frame: 1,
            ..model
        };
        return scenario::run(model, Part::Venues, &arguments.out.join("venues"))
            .await?
            .verdict();
    }
    check_disk(model)?;
    let tenth = match &arguments.tenth {
        Some(file) => {
            let json = fs::read(file).with_context(|| format!("{} cannot be read", file.display()))?;
            let saved: Report = serde_json::from_slice(&json)
                .with_context(|| format!("{} is not a saved run", file.display()))?;
            ensure!(
                saved.model == model.tenth(),
                "{} is of {:?}, not of {:?}",
                file.display(),
                saved.model,
                model.tenth()
            );
            Some(saved)
        }
        None if arguments.no_tenth => None,
        None => {
            let tenth = scenario::run(model.tenth(), Part::Districts, &arguments.out).await?;
            tenth.verdict().context("at a tenth of the size")?;
            Some(tenth)
        }
    };
    let mut report = scenario::run(model, Part::Districts, &arguments.out).await?;
    if let Some(tenth) = tenth {
        report.compare(&tenth);
        report.save(&arguments.out)?;
    }
    report.verdict()
}

fn check_disk(model: Model) -> Result<()> {
    let folder = std::env::temp_dir();
    let per_answer = DISK_BYTES_PER_ANSWER + DISK_BYTES_PER_FRAME / u64::from(model.answers_per_frame);
    let sheets = DISK_BYTES_PER_SHEET * model.everybody().len() as u64;
    let needed = DISK_BYTES_FIXED + sheets + per_answer * model.answers(model.everybody());
    let free = meter::free_bytes(&folder)?;
    ensure!(
        free >= needed,
        "this size needs {:.1} GB, and {} has {:.1} GB free; set TMPDIR, or lower --scale",
        gigabytes(needed),
        folder.display(),
        gigabytes(free)
    );
    Ok(())
}

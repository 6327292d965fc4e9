//! Times the way from the auditor's files to all results, by the crate `results` and by DuckDB (`duckdb_scores.py`).
//!
//! The sides take turns on the same cores. Each run reads the files from the page cache, and ends with every candidate's result in memory.
//! Those must equal the published results in every field, which the oracle has checked.

use std::{fs, path::Path, process::Stdio};

use anyhow::{Context, Result, ensure};
use exams::Stage;
use results::{
    Table,
    publication::{Leaf, SignedFiles, leaves, names},
    verify::lines,
};
use serde::Deserialize;
use tokio::{process::Command, time::Instant};

use crate::report::{DUCKDB_TIME, Metrics, OUR_TIME, figures};

/// Names the folder that has Python's package `duckdb`. `tests/run` sets it.
const PACKAGE: &str = "PARIKSHA_DUCKDB";

/// Our side and each of DuckDB's queries run this often. The best time counts.
const RUNS: u32 = 5;

/// DuckDB's best times, in microseconds.
#[derive(Deserialize)]
struct Times {
    /// Each result has the SHA-256 of its sheet, as ours always has.
    with_hashes: u64,
    without_hashes: u64,
}

/// Without DuckDB, only our side is timed.
pub(crate) async fn compare(publication: &Path) -> Result<Metrics> {
    let published = read_leaves(&publication.join(names::RESULTS))?;
    let mut best = (u64::MAX, u64::MAX);
    for _ in 0..RUNS {
        best = best.min(time_ours(publication, &published)?);
    }
    let (ours, parsing) = best;
    let mut all = figures([(OUR_TIME, ours), ("our_parsing_microseconds", parsing)]);
    let Some(package) = std::env::var_os(PACKAGE) else {
        println!(
            "  NOTICE: DuckDB is skipped, because {PACKAGE} is not set; `tests/run state-test` installs it where it can"
        );
        return Ok(all);
    };
    let out = tempfile::NamedTempFile::new()?;
    let output = Command::new("python3")
        .args(["-c", include_str!("duckdb_scores.py")])
        .args([publication, out.path()])
        .args([
            RUNS.to_string(),
            std::thread::available_parallelism()?.to_string(),
        ])
        .env("PYTHONPATH", package)
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .output()
        .await?;
    ensure!(
        output.status.success(),
        "DuckDB: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    check(read_leaves(out.path())?.into_iter(), &published).context("DuckDB")?;
    let times: Times = serde_json::from_slice(&output.stdout)?;
    all.extend(figures([
        (DUCKDB_TIME, times.with_hashes),
        ("duckdb_without_hashes_microseconds", times.without_hashes),
    ]));
    Ok(all)
}

/// Returns the microseconds of one whole run, and of its reading, hashing and parsing.
fn time_ours(folder: &Path, published: &[Leaf]) -> Result<(u64, u64)> {
    let begun = Instant::now();
    let read =
        |name: &str| fs::read_to_string(folder.join(name)).with_context(|| format!("{name} cannot be read"));
    let files = SignedFiles {
        proof: read(names::PROOF)?,
        decisions: read(names::DECISIONS)?,
        keys: read(names::KEYS)?,
        marks: read(names::MARKS)?,
    };
    let inputs = files.open()?.0.inputs;
    let sheets = fs::read(folder.join(names::SHEETS).join("1-sheets.jsonl"))?;
    let table = Table::from_lines(lines(&sheets))?;
    let parsing = begun.elapsed();
    let results = results::compute(&table, &inputs)?;
    let whole = begun.elapsed();
    check(leaves(Stage::Final, &table, &results), published)?;
    Ok((whole.as_micros() as u64, parsing.as_micros() as u64))
}

fn read_leaves(file: &Path) -> Result<Vec<Leaf>> {
    let text = fs::read(file).with_context(|| format!("{} cannot be read", file.display()))?;
    lines(&text)
        .map(|line| Ok(serde_json::from_slice(line)?))
        .collect()
}

fn check(mut computed: impl Iterator<Item = Leaf>, published: &[Leaf]) -> Result<()> {
    for expected in published {
        let leaf = computed.next();
        ensure!(leaf.as_ref() == Some(expected), "{leaf:?} should be {expected:?}");
    }
    ensure!(
        computed.next().is_none(),
        "there are more results than were published"
    );
    Ok(())
}

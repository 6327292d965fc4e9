//! The scoring beside DuckDB's: the same totals and ranks, one after the other, on the same cores. `duckdb_scores.py` is DuckDB's side.

use std::{
    fs::{self, File},
    io::{BufWriter, Write},
    path::Path,
    process::Stdio,
};

use anyhow::{Context, Result, ensure};
use protocol::ids::ItemNo;
use results::{
    Points, Table,
    publication::{SignedFiles, names},
};
use serde::Deserialize;
use serde_json::json;
use tokio::{process::Command, time::Instant};

use crate::{
    model::{self, MEDIUMS, Model, QUESTIONS},
    oracle::declared::{self, Expected, Phase},
    report::{DUCKDB_FROM_PARQUET, Metrics, OUR_SCORING, figures},
};

/// Names the folder that has Python's package `duckdb`. `tests/run` sets it.
const PACKAGE: &str = "PARIKSHA_DUCKDB";

/// After one that warms the caches. The best counts.
const RUNS: u32 = 7;

/// DuckDB's best times, in microseconds.
#[derive(Deserialize)]
struct Times {
    parquet: u64,
    memory: u64,
}

/// Both must give the oracle's totals, maxima and ranks. Without DuckDB, only ours is timed.
pub(crate) async fn compare(model: Model, publication: &Path) -> Result<Metrics> {
    let expected = declared::expected(model, Phase::Final);
    let (parsing, ours) = time_ours(publication, &expected)?;
    let mut all = figures([("our_parsing_microseconds", parsing), (OUR_SCORING, ours)]);
    let Some(package) = std::env::var_os(PACKAGE) else {
        println!(
            "  NOTICE: DuckDB is skipped, because {PACKAGE} is not set; `tests/run state-test` installs it where it can"
        );
        return Ok(all);
    };
    let folder = tempfile::tempdir()?;
    write_task(model, folder.path())?;
    let output = Command::new("python3")
        .args(["-c", include_str!("duckdb_scores.py")])
        .arg(folder.path())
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
    let row = |one: &Expected| format!("{},{},{},{}", one.candidate.id(), one.total, one.max, one.rank);
    let ranks = fs::read_to_string(folder.path().join("ranks.csv"))?;
    ensure!(
        expected.iter().map(row).eq(ranks.lines()),
        "DuckDB has other totals or ranks"
    );
    let Times { parquet, memory } = serde_json::from_slice(&output.stdout)?;
    all.extend(figures([
        (DUCKDB_FROM_PARQUET, parquet),
        ("duckdb_from_memory_microseconds", memory),
        ("duckdb_from_parquet_percent_of_ours", 100 * parquet / ours),
        ("duckdb_from_memory_percent_of_ours", 100 * memory / ours),
    ]));
    Ok(all)
}

/// The microseconds of parsing the sheets once, and of the best scoring.
fn time_ours(folder: &Path, expected: &[Expected]) -> Result<(u64, u64)> {
    let read =
        |name: &str| fs::read_to_string(folder.join(name)).with_context(|| format!("{name} cannot be read"));
    let files = SignedFiles {
        proof: read(names::PROOF)?,
        decisions: read(names::DECISIONS)?,
        keys: read(names::KEYS)?,
        marks: read(names::MARKS)?,
    };
    let inputs = files.open()?.0.inputs;
    let sheets = read(&format!("{}/1-sheets.jsonl", names::SHEETS))?;
    let since = |begun: Instant| (begun.elapsed().as_micros() as u64).max(1);

    let begun = Instant::now();
    let table = Table::from_lines(sheets.lines().map(str::as_bytes))?;
    let (parsing, mut best) = (since(begun), u64::MAX);
    let first = results::compute(&table, &inputs)?;
    for _ in 0..RUNS {
        let begun = Instant::now();
        let again = results::compute(&table, &inputs)?;
        best = best.min(since(begun));
        ensure!(again.rows == first.rows, "two runs differ");
    }

    ensure!(first.rows.len() == expected.len());
    let points = |marks: u32| Points(i64::from(marks) * Points::ONE.0);
    for (row, one) in first.rows.iter().zip(expected) {
        let marks = row.marks().map(|marks| (marks.total, marks.max));
        ensure!(
            marks == Some((points(one.total), points(one.max))) && row.rank == Some(one.rank),
            "{row:?} should be {one:?}"
        );
    }
    Ok((parsing, best))
}

/// A row has only the candidate's own 150 questions, with 0 for no answer. Mediums and electives are numbers.
fn write_task(model: Model, folder: &Path) -> Result<()> {
    let question = |question| {
        let items = [0, 1].map(|elective| model::item(question, elective));
        let is_dropped = |medium: &usize| {
            items
                .iter()
                .all(|ItemNo(no)| MEDIUMS[*medium].dropped.contains(no))
        };
        let dropped: Vec<_> = (0..MEDIUMS.len()).filter(is_dropped).collect();
        json!({ "keys": items.map(model::key), "dropped": dropped })
    };
    let task = json!({
        "questions": (0..QUESTIONS).map(question).collect::<Vec<_>>(),
        "runs": RUNS,
        "threads": std::thread::available_parallelism()?,
    });
    fs::write(folder.join("keys.json"), task.to_string())?;
    let mut file = BufWriter::new(File::create(folder.join("sheets.csv"))?);
    for candidate in model.everybody().map(|index| model.candidate(index)) {
        write!(
            file,
            "{},{},{}",
            candidate.id(),
            candidate.medium_number(),
            candidate.elective()
        )?;
        for answer in candidate.sheet().0 {
            file.write_all(&[b',', b'0' + answer.choice.unwrap_or(0)])?;
        }
        writeln!(file)?;
    }
    Ok(file.flush()?)
}

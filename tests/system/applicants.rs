//! A large list of applicants through the centre: 40,000 candidates from a spreadsheet with one bad row in a hundred, and
//! exactly the bad ones listed. The short form has 5,000. The test prints the time that the import takes.

use std::{process::Output, time::Duration};

use anyhow::Context;
use rust_xlsxwriter::{Workbook, Worksheet};
use serde_json::Value;
use tests::{cluster::Cluster, crowd::EXAM};
use tokio::time::Instant;

const DISTRICTS: [&str; 2] = ["pune", "nagpur"];
/// Every so manieth row is bad.
const BAD_EVERY: u32 = 100;
const FIRST_NUMBER: u32 = 270_000;
/// Far above what it takes anywhere: what it should take is measured, not asserted here.
const IMPORT_TIMEOUT: Duration = Duration::from_mins(5);
/// Exit code of parikshactl.
const INPUT_HAS_ERRORS: i32 = 5;

/// A bad row: where it is, and what its error says.
struct Bad {
    line: u64,
    column: &'static str,
    says: &'static str,
}

/// The spreadsheet, and what is wrong with it.
fn spreadsheet(candidates: u32) -> anyhow::Result<(Vec<u8>, Vec<Bad>)> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let header = [
        "number",
        "name",
        "roll",
        "district",
        "extra_minutes_per_hour",
        "disability",
        "centre",
        "seat",
    ];
    for (column, name) in (0..).zip(header) {
        sheet.write_string(0, column, name)?;
    }
    let mut bad = Vec::new();
    for row in 1..=candidates {
        good(sheet, row)?;
        if row % BAD_EVERY == 0 {
            bad.push(spoil(sheet, row)?);
        }
    }
    Ok((workbook.save_to_buffer()?, bad))
}

fn good(sheet: &mut Worksheet, row: u32) -> anyhow::Result<()> {
    let district = DISTRICTS[row as usize % DISTRICTS.len()];
    sheet.write_number(row, 0, FIRST_NUMBER + row)?;
    sheet.write_string(row, 1, format!("सुनीता Patil {row}"))?;
    sheet.write_string(row, 2, format!("R-{row}"))?;
    sheet.write_string(row, 3, district)?;
    sheet.write_number(row, 4, if row % 50 == 1 { 30 } else { 0 })?;
    sheet.write_string(row, 5, if row % 50 == 1 { "yes" } else { "no" })?;
    sheet.write_string(row, 6, format!("Zilla Parishad School {}", row % 97))?;
    sheet.write_string(row, 7, format!("{row}"))?;
    Ok(())
}

/// Each in one of five ways.
fn spoil(sheet: &mut Worksheet, row: u32) -> anyhow::Result<Bad> {
    let (column, says) = match row / BAD_EVERY % 5 {
        0 => {
            sheet.write_string(row, 0, "twenty-seven")?;
            ("number", "`twenty-seven` is not a candidate's number")
        }
        1 => {
            sheet.write_number(row, 0, FIRST_NUMBER + row - 1)?;
            ("name", "which is about the same person by its number")
        }
        2 => {
            sheet.write_string(row, 1, " ")?;
            ("name", "is empty; write the candidate's name")
        }
        3 => {
            sheet.write_string(row, 2, "=1+1")?;
            ("roll", "for a formula")
        }
        _ => {
            sheet.write_number(row, 4, 61)?;
            ("extra_minutes_per_hour", "`61` is not a number of extra minutes")
        }
    };
    let line = u64::from(row) + 1;
    Ok(Bad { line, column, says })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_list_is_imported_and_exactly_the_bad_rows_are_listed() -> anyhow::Result<()> {
    let candidates = if tests::is_full() { 40_000 } else { 5_000 };
    let (bytes, bad) = spreadsheet(candidates)?;
    let cluster = Cluster::builder().districts(&DISTRICTS).start().await?;
    cluster.ctl(&["exam", "create", EXAM, "--title", "TET"]).await?;
    let file = cluster.file("state.xlsx", &bytes)?;
    let codes = cluster.path("codes.csv").to_string_lossy().into_owned();

    let begun = Instant::now();
    let refused = import(&cluster, &[&file, "--codes", &codes]).await?;
    let refused_after = begun.elapsed();
    assert_eq!(refused.status.code(), Some(INPUT_HAS_ERRORS));
    let answer: Value = serde_json::from_slice(&refused.stdout)?;
    assert_listed(&answer["error"]["errors"], &bad)?;
    assert_eq!(
        registered(&cluster).await?,
        0,
        "nothing of a bad file is imported"
    );

    let begun = Instant::now();
    let taken = import(&cluster, &[&file, "--partial", "--codes", &codes]).await?;
    let taken_after = begun.elapsed();
    assert!(
        taken.status.success(),
        "{}",
        String::from_utf8_lossy(&taken.stderr)
    );
    let answer: Value = serde_json::from_slice(&taken.stdout)?;
    let good = u64::from(candidates) - bad.len() as u64;
    assert_eq!(answer["imported"], good);
    assert_eq!(answer["codes_made"], good);
    assert_listed(&answer["skipped"], &bad)?;
    assert_eq!(registered(&cluster).await?, good);

    // One who has a code keeps it.
    let (old, new, district) = (FIRST_NUMBER + 1, FIRST_NUMBER - 1, DISTRICTS[0]);
    let later =
        format!("number,name,district\n{old},सुनीता Patil 1,{district}\n{new},Late Comer,{district}\n");
    let later = cluster.file("later.csv", later.as_bytes())?;
    let codes = cluster.path("later-codes.csv").to_string_lossy().into_owned();
    let answer: Value =
        serde_json::from_slice(&import(&cluster, &[&later, "--codes", &codes]).await?.stdout)?;
    assert_eq!([&answer["imported"], &answer["codes_made"]], [2, 1]);
    println!(
        "{candidates} candidates from {} bytes of XLSX, {} rows bad: refused after {:.2} s, imported in part after {:.2} s",
        bytes.len(),
        bad.len(),
        refused_after.as_secs_f64(),
        taken_after.as_secs_f64()
    );
    Ok(())
}

async fn import(cluster: &Cluster, arguments: &[&str]) -> anyhow::Result<Output> {
    let command = [&["candidate", "import", "--exam", EXAM], arguments].concat();
    tokio::time::timeout(IMPORT_TIMEOUT, cluster.ctl_output(&command))
        .await
        .context("the import does not end")?
}

/// The list has the bad rows, each with its column and reason, and nothing else.
fn assert_listed(listed: &Value, bad: &[Bad]) -> anyhow::Result<()> {
    let listed = listed.as_array().context("errors are a list")?;
    let lines: Vec<u64> = listed.iter().filter_map(|one| one["line"].as_u64()).collect();
    let expected: Vec<u64> = bad.iter().map(|one| one.line).collect();
    assert_eq!(lines, expected);
    for (one, bad) in listed.iter().zip(bad) {
        assert_eq!(one["column"], bad.column, "{one}");
        let problem = one["problem"].as_str().unwrap_or_default();
        assert!(problem.contains(bad.says), "{one} does not say {}", bad.says);
    }
    Ok(())
}

async fn registered(cluster: &Cluster) -> anyhow::Result<u64> {
    let exam = cluster.ctl(&["exam", "show", EXAM]).await?;
    exam["registered"]
        .as_u64()
        .context("an exam counts its candidates")
}

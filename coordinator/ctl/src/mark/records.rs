//! `parikshactl sitting export` writes a sitting's tables as files. Stored scores add two tables and a manifest with the
//! hashes of all. The manifest is written last, so such a folder is incomplete without it.

use std::{
    fs::DirBuilder,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};

use clap::builder::PossibleValuesParser;
use export::{
    manifest::FileEntry,
    table::{Format, TableWriter},
};
use ops_api::{
    mark::records::ExportTable,
    tables::{self, Table},
};
use protocol::ids::SittingId;

use super::stored_scores::{SetFlags, StoredScores};
use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::Output,
};

#[derive(Debug, clap::Args)]
pub(crate) struct ExportOptions {
    /// The sitting's number
    sitting: SittingId,
    /// A new folder, which only you can read
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// The tables' format; a workbook holds at most 1,048,576 rows
    #[arg(long, default_value = "csv", value_parser = PossibleValuesParser::new(["csv", "xlsx", "parquet"]))]
    format: String,
    #[command(flatten)]
    set: SetFlags,
}

pub(crate) async fn run(options: &ExportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let ExportOptions {
        sitting,
        out,
        format,
        set,
    } = options;
    let scores = StoredScores::fetch(*sitting, *set, client).await?;
    prepare(out)?;
    let (all, set) = match &scores {
        Some(scores) => (&tables::EXPORTED[..], scores.flags()),
        None => (&[tables::EVENTS, tables::MARKS][..], *set),
    };
    let files = write_tables(all, (*sitting, set), (out, format), client);
    let files = output.spin("writing the tables", files).await?;
    if let Some(scores) = &scores {
        scores.write_manifest((out, format), &files, client).await?;
    }
    output.show(&files, |files| {
        format!(
            "the records of sitting {sitting} are in {}\n{}",
            out.display(),
            list(files)
        )
    })?;
    if let Some(scores) = scores {
        scores.explain(output);
    }
    Ok(())
}

/// Creates the folder if it is missing, and fails unless it is empty, so that nothing is overwritten.
fn prepare(folder: &Path) -> Result<(), Failure> {
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(folder)
        .map_err(|error| Failure::file(folder, &error))?;
    let mut entries = std::fs::read_dir(folder).map_err(|error| Failure::file(folder, &error))?;
    if entries.next().is_some() {
        return Err(Failure::Usage(format!(
            "{} is not empty; give a new folder for each export",
            folder.display()
        )));
    }
    Ok(())
}

/// Downloads all tables concurrently, because the coordinator generates each on a single thread. After a failure it
/// deletes them all, so that the folder can be reused.
async fn write_tables(
    all: &[Table],
    (sitting, set): (SittingId, SetFlags),
    (folder, format): (&Path, &str),
    client: &Client,
) -> Result<Vec<FileEntry>, Failure> {
    let writing = all.iter().map(|table| {
        let request = ExportTable {
            sitting,
            table: table.name.to_owned(),
            key_version: set.key_version,
            count_late: set.count_late,
        };
        write_table(request, table, (folder, format), client)
    });
    futures::future::try_join_all(writing).await.inspect_err(|_| {
        for table in all {
            for suffix in ["", ".part"] {
                let _ = std::fs::remove_file(folder.join(format!("{}.{format}{suffix}", table.name)));
            }
        }
    })
}

async fn write_table(
    request: ExportTable,
    table: &Table,
    (folder, format): (&Path, &str),
    client: &Client,
) -> Result<FileEntry, Failure> {
    let mut response = client.download(request).await?;
    let name = format!("{}.{format}", table.name);
    let file: PathBuf = folder.join(&name);
    let broken = |error| Failure::Other(format!("{}: {error}", file.display()));
    let format = match format {
        "parquet" => Format::Parquet,
        "xlsx" => Format::Xlsx,
        _ => Format::Csv,
    };
    let mut out = NewFile::create(&file)?;
    let mut writer = TableWriter::new(table, format, &mut out).map_err(broken)?;
    while let Some(piece) = client::piece(&mut response).await? {
        writer.write(&piece).map_err(broken)?;
    }
    let entry = writer.finish(name).map_err(broken)?;
    out.finish()?;
    Ok(entry)
}

fn list(files: &[FileEntry]) -> String {
    let rows = files.iter().map(|file| {
        vec![
            file.name.clone(),
            file.rows.to_string(),
            file.bytes.to_string(),
            file.sha256.clone(),
        ]
    });
    crate::output::table(&["file", "rows", "bytes", "sha256"], rows)
}

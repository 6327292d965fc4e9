//! `parikshactl result export --dir`: every table of a sitting as files, and a manifest with their hashes, written last: a
//! folder without one is not whole.

mod written;

use std::{
    fs::DirBuilder,
    io::Write as _,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};

use export::{parquet_writer::Columns, table_rows::Cells};
use ops_api::{
    ClusterRow, ScoreSetRow, ScoreWarning,
    tables::{self, Table},
};
use serde::{Deserialize, Serialize};

use super::{
    arguments::{ExportFormat, ExportOptions},
    sets, warnings,
};
use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::Output,
    table_file::Sheet,
};
use written::Written;

/// The file that says what the others are.
const MANIFEST: &str = "manifest.json";

/// What an export is of, and what its files must be.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    /// The version of this form.
    pub(crate) version: u16,
    /// The cluster's name.
    pub(crate) cluster: String,
    /// The cluster's identity.
    pub(crate) cluster_id: String,
    /// The sitting's number.
    pub(crate) sitting: u32,
    /// By which version of the answer key it was scored.
    pub(crate) key_version: u16,
    /// `in-time-only` or `count-late`.
    pub(crate) policy: String,
    /// When the scores were finished.
    pub(crate) finished: i64,
    /// `csv`, `xlsx` or `parquet`.
    pub(crate) format: String,
    /// The files.
    pub(crate) files: Vec<FileEntry>,
    /// Why the scores were out of date when the last file was written; `null` if they were current.
    #[serde(default)]
    pub(crate) outdated: Option<String>,
    /// All warnings about the scores at that time.
    #[serde(default)]
    pub(crate) warnings: Vec<ScoreWarning>,
}

/// One file of an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FileEntry {
    /// Its name.
    pub(crate) name: String,
    /// Rows, without the header line.
    pub(crate) rows: u64,
    /// Its length.
    pub(crate) bytes: u64,
    /// BLAKE3 of its bytes, hexadecimal.
    pub(crate) blake3: String,
    /// SHA-256 of its bytes, hexadecimal.
    pub(crate) sha256: String,
}

pub(super) async fn folder(
    options: &ExportOptions,
    folder: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let format = options.format.unwrap_or(ExportFormat::Csv);
    if format == ExportFormat::Json {
        return Err(Failure::Usage(
            "--dir writes csv, xlsx or parquet; say --format csv".into(),
        ));
    }
    prepare(folder)?;
    let set = chosen(options, &sets::list(options.sitting, client).await?)?;
    let cluster: ClusterRow = client.get(&["cluster"]).await?;
    let mut files = Vec::new();
    for table in tables::EXPORTED {
        let what = format!("writing {}", table.name);
        let file = write_table(options, &set, &table, (folder, format), client);
        files.push(output.spin(&what, file).await?);
    }
    let all = sets::list(options.sitting, client).await?;
    let now = chosen(options, &all)?;
    if (now.key_version, &now.policy, now.finished) != (set.key_version, &set.policy, set.finished) {
        for file in &files {
            let _ = std::fs::remove_file(folder.join(&file.name));
        }
        return Err(Failure::Other(format!(
            "sitting {} was scored again while it was exported; nothing was kept, export it again",
            options.sitting
        )));
    }
    let manifest = Manifest {
        version: 1,
        cluster: cluster.name,
        cluster_id: cluster.id,
        sitting: options.sitting.0,
        key_version: set.key_version,
        policy: set.policy,
        finished: set.finished.unwrap_or_default(),
        format: format.ending().to_owned(),
        files,
        outdated: ScoreWarning::why_outdated(&sets::warnings(&now)),
        warnings: sets::warnings(&now),
    };
    write_manifest(folder, &manifest)?;
    output.show(&manifest, |manifest| text(folder, manifest))?;
    warnings::about(options.sitting, &now, &all, output);
    Ok(())
}

/// The folder, made when it is not there. Nothing in it is ever overwritten.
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

/// The finished set that is meant.
fn chosen(options: &ExportOptions, all: &[ScoreSetRow]) -> Result<ScoreSetRow, Failure> {
    let found = sets::meant(all, options.key_version).cloned();
    found.ok_or_else(|| {
        Failure::Other(format!(
            "sitting {} has no finished scores of that kind; parikshactl result versions {} lists what there is",
            options.sitting, options.sitting
        ))
    })
}

async fn write_table(
    options: &ExportOptions,
    set: &ScoreSetRow,
    table: &Table,
    (folder, format): (&Path, ExportFormat),
    client: &Client,
) -> Result<FileEntry, Failure> {
    let path = ["sittings", &options.sitting.to_string(), "tables", table.name];
    let query = [
        ("key_version", set.key_version.to_string()),
        ("count_late", (set.policy == warnings::COUNT_LATE).to_string()),
        ("all_columns", true.to_string()),
    ];
    let mut response = client.stream(&path, &query).await?;
    let name = format!("{}.{}", table.name, format.ending());
    let file: PathBuf = folder.join(&name);
    let broken = |error: std::io::Error| Failure::file(&file, &error);
    let mut written = Written::new(NewFile::create(&file)?);
    let mut cells = Cells::new(table);
    match format {
        ExportFormat::Parquet => {
            let mut columns = Columns::new(table, &mut written).map_err(broken)?;
            while let Some(piece) = client::piece(&mut response).await? {
                cells.take(&piece, |row| columns.add(row)).map_err(broken)?;
            }
            columns.finish().map_err(broken)?;
        }
        ExportFormat::Xlsx => {
            let mut sheet = Sheet::of(table)?;
            while let Some(piece) = client::piece(&mut response).await? {
                let add = |row: &csv::StringRecord| sheet.add(row).map_err(std::io::Error::other);
                cells.take(&piece, add).map_err(broken)?;
            }
            written.write_all(&sheet.finish()?).map_err(broken)?;
        }
        ExportFormat::Csv | ExportFormat::Json => {
            while let Some(piece) = client::piece(&mut response).await? {
                cells.take(&piece, |_| Ok(())).map_err(broken)?;
                written.write_all(&piece).map_err(broken)?;
            }
        }
    }
    written.finish(name, cells.finish().map_err(broken)?)
}

fn write_manifest(folder: &Path, manifest: &Manifest) -> Result<(), Failure> {
    let json = serde_json::to_vec_pretty(manifest).map_err(|error| Failure::Other(error.to_string()))?;
    let path = folder.join(MANIFEST);
    let mut file = NewFile::create(&path)?;
    file.write(&json)?;
    file.finish()
}

fn text(folder: &Path, manifest: &Manifest) -> String {
    let rows = manifest.files.iter().map(|file| {
        vec![
            file.name.clone(),
            file.rows.to_string(),
            file.bytes.to_string(),
            file.sha256.clone(),
        ]
    });
    let files = crate::output::table(&["file", "rows", "bytes", "sha256"], rows);
    format!(
        "sitting {} by answer key version {} ({}) is in {}\n{files}",
        manifest.sitting,
        manifest.key_version,
        manifest.policy,
        folder.display()
    )
}

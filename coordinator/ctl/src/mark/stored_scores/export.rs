//! `parikshactl result export --dir` writes every table of a sitting as a file, and a manifest with their hashes. The
//! manifest is written last, so a folder without one is incomplete. `sitting export` writes two of these tables.

use std::{
    fs::DirBuilder,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};

use export::{
    manifest::{FileEntry, Manifest},
    table::{Format, TableWriter},
};
use ops_api::{
    ScoreSetRow, ScoreWarning,
    machines::logs::GetCluster,
    mark::stored_scores::ExportTable,
    tables::{self, Table},
};

use super::{
    arguments::{ExportFormat, ExportOptions, RecordsOptions},
    sets, warnings,
};
use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::Output,
};

const MANIFEST: &str = "manifest.json";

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
    let cluster = client.call(GetCluster {}).await?;
    let files = write_tables(
        &tables::EXPORTED,
        (options.sitting, Some(&set)),
        (folder, format),
        client,
    );
    let files = output.spin("writing the tables", files).await?;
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

/// Runs `parikshactl sitting export`, which writes the `events` and `marks` tables. They need no stored scores.
pub(crate) async fn records(
    options: &RecordsOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let RecordsOptions {
        sitting,
        ref out,
        format,
    } = *options;
    prepare(out)?;
    let files = write_tables(
        &[tables::EVENTS, tables::MARKS],
        (sitting, None),
        (out, format),
        client,
    );
    let files = output.spin("writing the tables", files).await?;
    output.show(&files, |files| {
        format!(
            "the records of sitting {sitting} are in {}\n{}",
            out.display(),
            list(files)
        )
    })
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

/// Returns the finished set of scores that `options` select.
fn chosen(options: &ExportOptions, all: &[ScoreSetRow]) -> Result<ScoreSetRow, Failure> {
    let found = sets::select(all, options.key_version).cloned();
    found.ok_or_else(|| {
        Failure::Other(format!(
            "sitting {} has no finished scores of that kind; parikshactl result versions {} lists what there is",
            options.sitting, options.sitting
        ))
    })
}

/// Downloads all tables concurrently, because the coordinator generates each on a single thread. After a failure it
/// deletes them all, so that the folder can be reused.
async fn write_tables(
    all: &[Table],
    (sitting, set): (protocol::ids::SittingId, Option<&ScoreSetRow>),
    (folder, format): (&Path, ExportFormat),
    client: &Client,
) -> Result<Vec<FileEntry>, Failure> {
    let writing = all.iter().map(|table| {
        let request = ExportTable {
            sitting,
            table: table.name.to_owned(),
            key_version: set.map(|set| set.key_version),
            count_late: set.map(|set| set.policy == warnings::COUNT_LATE),
            all_columns: true,
        };
        write_table(request, table, (folder, format), client)
    });
    futures::future::try_join_all(writing).await.inspect_err(|_| {
        for table in all {
            for suffix in ["", ".part"] {
                let _ =
                    std::fs::remove_file(folder.join(format!("{}.{}{suffix}", table.name, format.ending())));
            }
        }
    })
}

async fn write_table(
    request: ExportTable,
    table: &Table,
    (folder, format): (&Path, ExportFormat),
    client: &Client,
) -> Result<FileEntry, Failure> {
    let mut response = client.download(request).await?;
    let name = format!("{}.{}", table.name, format.ending());
    let file: PathBuf = folder.join(&name);
    let broken = |error| Failure::Other(format!("{}: {error}", file.display()));
    let format = match format {
        ExportFormat::Parquet => Format::Parquet,
        ExportFormat::Xlsx => Format::Xlsx,
        ExportFormat::Csv | ExportFormat::Json => Format::Csv,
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

fn write_manifest(folder: &Path, manifest: &Manifest) -> Result<(), Failure> {
    let json = serde_json::to_vec_pretty(manifest).map_err(|error| Failure::Other(error.to_string()))?;
    let path = folder.join(MANIFEST);
    NewFile::create(&path)?.save(&json)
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

fn text(folder: &Path, manifest: &Manifest) -> String {
    let files = list(&manifest.files);
    format!(
        "sitting {} by answer key version {} ({}) is in {}\n{files}",
        manifest.sitting,
        manifest.key_version,
        manifest.policy,
        folder.display()
    )
}

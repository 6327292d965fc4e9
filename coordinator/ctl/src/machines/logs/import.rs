//! `parikshactl log import` verifies a whole exported file, and then uploads it in parts. The import is idempotent:
//! frames that the centre already has are not changed.

use std::path::Path;

use ops_api::machines::logs::{ExportEnds, FinishLogImport, GetCluster, ImportLog};
use papers::plural::counted;
use protocol::{cluster::ClusterKeys, ids::Sequence};
use serde::Serialize;
use store::exported::{Exported, ExportedError, Step};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable},
};

/// The size of one part. It is far below the upload limit, but large enough to make the round trips negligible.
const PART_BYTES: usize = 4 * 1024 * 1024;

/// The result of importing one log: the frames sent, and the centre's last sequence before and after.
#[derive(Debug, Serialize)]
struct ImportedLog {
    log: String,
    frames: u64,
    before: u64,
    after: u64,
    has_repaired: bool,
}

/// One upload: a log's header and consecutive frames.
struct Part {
    bytes: Vec<u8>,
    index: u64,
    after: Sequence,
}

pub(crate) async fn run(path: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let cluster = client.call(GetCluster {}).await?;
    let keys: ClusterKeys = cluster
        .public_key
        .parse()
        .map_err(|error| Failure::Other(format!("the main server's public key: {error}")))?;
    check(path, &keys, output)?;
    let (logs, ends) = send(path, client, output).await?;
    output.show(&logs, |logs| {
        let line = |log: &ImportedLog| match log.after.saturating_sub(log.before) {
            0 if log.has_repaired => format!(
                "log {}: {}; the main server has repaired its archive with them",
                log.log,
                counted(log.frames, "frame", "frames")
            ),
            0 => format!(
                "log {}: nothing new in {}; the main server held it up to sequence {} already",
                log.log,
                counted(log.frames, "frame", "frames"),
                log.before
            ),
            _ => format!(
                "log {}: {}; the main server held it up to sequence {}, now up to {}",
                log.log,
                counted(log.frames, "frame", "frames"),
                log.before,
                log.after
            ),
        };
        logs.iter().map(line).collect::<Vec<_>>().join("\n")
    })?;
    // The frames are already imported, so it is only a warning if this call fails.
    match client.call(FinishLogImport { body: ends }).await {
        Ok(finished) => {
            finished
                .confirmed
                .iter()
                .for_each(|line| output.note(&printable(line)));
            finished
                .warnings
                .iter()
                .for_each(|line| output.warn(&printable(line)));
        }
        Err(failure) => output.warn(&format!(
            "the main server has not noted that this file is all that its exam server has: {failure}"
        )),
    }
    Ok(())
}

/// Verifies the whole file, before any of it is uploaded.
fn check(path: &Path, keys: &ClusterKeys, output: &Output) -> Result<(), Failure> {
    let (mut file, length) = Exported::open(path).map_err(|error| Failure::file(path, &error))?;
    let bar = output.bar(Some(length), "checking");
    while let Some(step) = file.next_step().map_err(|error| refused(path, &error))? {
        match step {
            Step::Log { header, bytes } => {
                bar.inc(bytes.len() as u64);
                let ours = keys.id();
                if header.cluster != ours {
                    let error = protocol::export::ExportError::OtherCluster {
                        found: header.cluster,
                        expected: ours,
                    };
                    return Err(refused(path, &error.into()));
                }
                header
                    .maker
                    .check(keys)
                    .map_err(|fault| refused(path, &protocol::export::ExportError::Maker(fault).into()))?;
            }
            Step::Frame { bytes, .. } => bar.inc(bytes.len() as u64),
            Step::End(_) => {}
        }
    }
    bar.finish_and_clear();
    Ok(())
}

async fn send(
    path: &Path,
    client: &Client,
    output: &Output,
) -> Result<(Vec<ImportedLog>, ExportEnds), Failure> {
    let (mut file, length) = Exported::open(path).map_err(|error| Failure::file(path, &error))?;
    let bar = output.bar(Some(length), "sending");
    let (mut logs, mut ends) = (Vec::<ImportedLog>::new(), ExportEnds::default());
    let (mut header_bytes, mut part) = (Vec::new(), None::<Part>);
    while let Some(step) = file.next_step().map_err(|error| refused(path, &error))? {
        match step {
            Step::Log { header, bytes } => {
                logs.push(ImportedLog {
                    log: header.log.to_string(),
                    frames: 0,
                    before: 0,
                    after: 0,
                    has_repaired: false,
                });
                header_bytes = bytes;
            }
            Step::Frame {
                index, first, bytes, ..
            } => {
                bar.inc(bytes.len() as u64);
                let waiting = part.get_or_insert_with(|| Part {
                    bytes: header_bytes.clone(),
                    index,
                    after: Sequence(first.0.saturating_sub(1)),
                });
                waiting.bytes.extend_from_slice(&bytes);
                if waiting.bytes.len() >= PART_BYTES {
                    deliver(part.take(), client, &mut logs).await?;
                }
            }
            Step::End(extent) => {
                ends.push(&header_bytes, extent, &file);
                deliver(part.take(), client, &mut logs).await?;
            }
        }
    }
    bar.finish_and_clear();
    logs.dedup_by(|section, before| section.log == before.log && section.frames == 0);
    Ok((logs, ends))
}

async fn deliver(part: Option<Part>, client: &Client, logs: &mut [ImportedLog]) -> Result<(), Failure> {
    let (Some(part), Some(log)) = (part, logs.last_mut()) else {
        return Ok(());
    };
    let request = ImportLog {
        index: Some(part.index),
        after: Some(part.after.0),
        body: part.bytes.into(),
    };
    let answer = client.call(request).await?;
    if log.frames == 0 {
        log.before = answer.before;
    }
    log.frames += answer.frames;
    log.after = answer.after;
    log.has_repaired |= answer.has_repaired;
    Ok(())
}

fn refused(path: &Path, error: &ExportedError) -> Failure {
    match error {
        ExportedError::Io(error) => Failure::file(path, error),
        ExportedError::Export(error) => Failure::NotProved(format!("{}: {error}", path.display())),
    }
}

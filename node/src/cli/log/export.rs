//! `log export`: fetches the logs from the data directory's running node. Otherwise it reads temporary copies of the
//! logs on disk, whichever other node has the port.
//!
//! An export file has one section per log. The centre takes a file with two or more sections to be a full export of its
//! node. So a full export of a single log gets a second, empty section, and an export with `--log` never does.

use std::{
    fs::{File, OpenOptions},
    io::Write,
    net::SocketAddr,
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, bail};
use daemon::{Clock, own_server::NotOwnServer, stdout, telemetry::say};
use protocol::{
    export::{ExportWriter, Extent},
    frame::Frame,
    ids::{LogId, Sequence},
    time::Instant,
};
use serde::Serialize;
use store::{
    exported::{Exported, Step},
    frames::{Audit, audit},
};

use super::{
    super::{Failure, NOT_SOUND, operator_port::Target},
    Export,
    place::{Progress, logs_in, scratch},
};
use crate::{admin::ExportableLog, app::config::DataDirectory, storage::export::ExportSigner};

const CONNECT_MAX: Duration = Duration::from_secs(2);

/// The idle timeout while the node sends. The export as a whole has no time limit.
const SILENCE_MAX: Duration = Duration::from_mins(2);

#[derive(Debug, Serialize)]
struct ExportSummary {
    out: PathBuf,
    bytes: u64,
    logs: Vec<ExportedLog>,
}

#[derive(Debug, Serialize)]
struct ExportedLog {
    log: String,
    from: u64,
    to: u64,
    frames: u64,
}

pub(super) fn run(flags: &Export) -> Result<(), Failure> {
    if flags.log.is_none() && flags.from != Sequence(1) {
        return Err(anyhow::anyhow!("--from counts within one log: name it with --log").into());
    }
    let target = Target::new(&flags.place, flags.operator_address)?;
    let part = part_of(&flags.out);
    let mut file = create(&flags.out, &part)?;
    let made = make(flags, &target, &mut file).and_then(|()| Ok(file.sync_all()?));
    // Give the file its final name only after it has been verified, and delete it otherwise. People assume that a file
    // with the final name is complete.
    let checked = match made {
        Ok(()) => read_back(&part).map_err(Failure::from),
        Err(failure) => Err(failure),
    };
    let done = checked.and_then(|logs| {
        std::fs::rename(&part, &flags.out)?;
        Ok(logs)
    });
    let logs = done.inspect_err(|_| drop(std::fs::remove_file(&part)))?;
    let bytes = std::fs::metadata(&flags.out)?.len();
    let message = ExportSummary {
        out: flags.out.clone(),
        bytes,
        logs,
    };
    if flags.json {
        stdout::line(serde_json::to_string_pretty(&message)?)?;
        return Ok(());
    }
    for log in &message.logs {
        stdout::line(format_args!(
            "log {}: {} frames, sequences {} to {}",
            log.log, log.frames, log.from, log.to
        ))?;
    }
    stdout::line(format_args!(
        "{bytes} bytes are in {}; bring them to the main server: parikshactl log import FILE",
        flags.out.display()
    ))?;
    Ok(())
}

fn make(flags: &Export, target: &Target, file: &mut File) -> Result<(), Failure> {
    let address = target.address;
    if let Err(refusal) = target.check() {
        if let NotOwnServer::Another { data, other, .. } = refusal {
            say(format_args!(
                "{} is read from the disk. The exam server at {address} runs from {}, and is not asked.",
                data.display(),
                other.display()
            ));
        }
        return from_stopped(flags, file);
    }
    let runtime = crate::cli::runtime()?;
    let http = crate::cli::operator_port::client()
        .connect_timeout(CONNECT_MAX)
        .read_timeout(SILENCE_MAX)
        .build()?;
    // Create the request inside `block_on`, because its timer needs the runtime from the start.
    let listed = runtime.block_on(async { http.get(format!("http://{address}/exports")).send().await });
    match listed {
        Ok(answer) => Ok(runtime.block_on(from_running(flags, &http, address, answer, file))?),
        Err(error) if error.is_connect() => from_stopped(flags, file),
        Err(error) => Err(error.into()),
    }
}

async fn from_running(
    flags: &Export,
    http: &reqwest::Client,
    address: SocketAddr,
    listed: reqwest::Response,
    file: &mut File,
) -> anyhow::Result<()> {
    let listed: Vec<ExportableLog> = refused(listed).await?.json().await?;
    let wanted = |name: &String| flags.log.is_none_or(|log| log.to_string() == *name);
    let logs: Vec<String> = listed.into_iter().map(|log| log.log).filter(wanted).collect();
    if logs.is_empty() {
        bail!("this exam server does not hold that log");
    }
    let mut sections: Vec<_> = logs.iter().map(|log| (log, flags.from)).collect();
    if let (None, [only]) = (flags.log, &logs[..]) {
        sections.push((only, Sequence(u64::MAX)));
    }
    for (log, from) in sections {
        let url = format!("http://{address}/exports/{log}?from={from}");
        let mut answer = refused(http.get(url).send().await?).await?;
        let mut bar = Progress::over(0, format!("exporting {log}"));
        let mut bytes = 0;
        while let Some(piece) = answer
            .chunk()
            .await
            .context("the exam server's answer broke off")?
        {
            file.write_all(&piece)?;
            bytes += piece.len() as u64;
            bar.at(bytes, bytes);
        }
        bar.done();
    }
    Ok(())
}

async fn refused(answer: reqwest::Response) -> anyhow::Result<reqwest::Response> {
    if answer.status().is_success() {
        return Ok(answer);
    }
    bail!("the exam server refused: {}", answer.text().await?.trim())
}

fn from_stopped(flags: &Export, file: &mut File) -> Result<(), Failure> {
    let data = flags.place.data();
    let maker = ExportSigner::load(&data.identity())?;
    let maker = maker.with_context(|| without_credentials(&data.0))?;
    let mut ends = Vec::new();
    for dir in logs_in(&data.0)? {
        ends.extend(stopped_log(flags, &maker, &dir, file)?);
    }
    match (flags.log, &ends[..]) {
        (_, []) => return Err(anyhow::anyhow!("no such log lies in {}", data.0.display()).into()),
        (None, [(log, last)]) => {
            let now = Instant(daemon::SystemClock.wall_ms());
            let (writer, header) = maker.begin(*log, last.next(), now).map_err(anyhow::Error::from)?;
            file.write_all(&[header, writer.end().0].concat())?;
        }
        _ => {}
    }
    Ok(())
}

/// Explains why `data` has nothing to sign an export with. Mostly it is the wrong folder of an old disk.
fn without_credentials(data: &Path) -> String {
    let has_joined = |folder: &Path| DataDirectory(folder.to_owned()).configuration().exists();
    let (given, of_one_pc) = (data.display(), data.join("node"));
    if has_joined(data) {
        "the main server has not given its word for this exam server: join it anew".to_owned()
    } else if has_joined(&of_one_pc) {
        format!(
            "{given} is the folder of a whole PC; give --data {}",
            of_one_pc.display()
        )
    } else {
        format!("{given} is not an exam server's data folder; give --data the folder that has node.toml")
    }
}

/// Exports one log of a stopped node, and returns its id and last sequence. Returns `None` if it has no frames that
/// `flags` select.
fn stopped_log(
    flags: &Export,
    maker: &ExportSigner,
    dir: &Path,
    file: &mut File,
) -> Result<Option<(LogId, Sequence)>, Failure> {
    let mut writing: Option<ExportWriter> = None;
    let (mut fault, mut end) = (None, None);
    let now = Instant(daemon::SystemClock.wall_ms());
    let mut visit = |frame: &Frame| {
        let is_wanted = flags.log.is_none_or(|log| log == frame.log()) && frame.last() >= flags.from;
        if is_wanted && fault.is_none() {
            fault = write(maker, &mut writing, frame, now, file).err();
            end = Some((frame.log(), frame.last()));
        }
    };
    let mut bar = Progress::over(0, format!("exporting {}", dir.display()));
    let settings = store::Settings::default();
    let place = scratch(flags.scratch.as_deref());
    let audited = audit(dir, &place, &settings, &mut visit, &mut |progress| {
        bar.at(progress.sequence.0, progress.expected.0);
    });
    bar.done();
    match audited? {
        Audit::Sound { .. } => {}
        Audit::Doubtful { doubt, .. } => {
            return Err(Failure {
                error: anyhow::anyhow!(
                    "{} is not sound: {doubt}; `log verify` says more, --log exports the others",
                    dir.display()
                ),
                code: NOT_SOUND,
            });
        }
    }
    if let Some(error) = fault {
        return Err(error.into());
    }
    let Some(writer) = writing else {
        return Ok(None);
    };
    file.write_all(&writer.end().0)?;
    Ok(end)
}

fn write(
    maker: &ExportSigner,
    writing: &mut Option<ExportWriter>,
    frame: &Frame,
    now: Instant,
    file: &mut File,
) -> anyhow::Result<()> {
    let writer = if let Some(writer) = writing {
        writer
    } else {
        let (writer, header) = maker.begin(frame.log(), frame.first(), now)?;
        file.write_all(&header)?;
        writing.insert(writer)
    };
    Ok(file.write_all(&writer.frame(frame)?)?)
}

/// Reads the written file back to verify that it is complete, and returns a summary of each log that it contains.
fn read_back(path: &Path) -> anyhow::Result<Vec<ExportedLog>> {
    let (mut file, _) = Exported::open(path)?;
    let mut logs = Vec::new();
    let mut current: Option<(LogId, Sequence)> = None;
    while let Some(step) = file.next_step()? {
        match step {
            Step::Log { header, .. } => current = Some((header.log, header.from)),
            Step::Frame { .. } => {}
            Step::End(Extent { frames, head }) => {
                if let Some((log, from)) = current.take() {
                    logs.push(ExportedLog {
                        log: log.to_string(),
                        from: from.0,
                        to: head.sequence.0,
                        frames,
                    });
                }
            }
        }
    }
    logs.dedup_by(|section, before| section.log == before.log);
    Ok(logs)
}

fn part_of(out: &Path) -> PathBuf {
    let mut part = out.as_os_str().to_owned();
    part.push(".part");
    part.into()
}

fn create(out: &Path, part: &Path) -> anyhow::Result<File> {
    if out.exists() {
        bail!("{} exists already; name another file", out.display());
    }
    let file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(part);
    file.with_context(|| format!("{} cannot be written", part.display()))
}

//! Reads logs for verification from any source: log directories (through a scratch copy), files from `log export`, and
//! files from `parikshactl log frames`.

use std::{
    fs::File,
    io::{self, BufReader, Read},
    path::Path,
};

use anyhow::Context;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
    log_list::LogList,
    watermark::{Continuity, Watermark},
};
use store::{
    Settings,
    exported::{Exported, ExportedError, Step},
    frames::{Audit, audit},
};

use super::{
    finding::Finding,
    place::{Progress, logs_in, scratch},
};

/// The offset and bytes of the first frame's magic in a file of bare frames. It follows the 4-byte length prefix.
const FRAMES_MAGIC: (usize, &[u8]) = (4, b"PKF");

/// The centre's signed list of logs, if one was given. It supplies the sequences of each log's signed watermarks.
pub(super) struct Ends<'a>(pub Option<&'a LogList>);

impl Ends<'_> {
    fn of(&self, log: LogId) -> Vec<Sequence> {
        let listed = self.0.and_then(|list| list.log(log));
        listed.map_or_else(Vec::new, |listed| {
            listed.marks().map(|mark| mark.sequence).collect()
        })
    }
}

/// Verifies every log at `path`, and returns a finding for each.
pub(super) fn read(path: &Path, scratch_in: Option<&Path>, ends: &Ends<'_>) -> anyhow::Result<Vec<Finding>> {
    if !path.is_file() {
        let found = logs_in(path).with_context(|| path.display().to_string())?;
        anyhow::ensure!(
            !found.is_empty(),
            "{} holds no log: name a log's directory, an exam server's data directory or an exported file",
            path.display()
        );
        return found.iter().map(|dir| directory(dir, scratch_in, ends)).collect();
    }
    let read = if holds_frames(path) { frames } else { exported };
    read(path, ends).with_context(|| path.display().to_string())
}

fn directory(dir: &Path, scratch_in: Option<&Path>, ends: &Ends<'_>) -> anyhow::Result<Finding> {
    let mut bar = Progress::over(0, format!("verifying {}", dir.display()));
    let place = dir.display().to_string();
    let mut finding: Option<Finding> = None;
    let mut listed = Vec::new();
    let mut visit = |frame: &Frame| {
        let finding = finding.get_or_insert_with(|| {
            listed = ends.of(frame.log());
            begun(&place, frame)
        });
        finding.frame(frame.last(), Some(frame.hash()), &listed);
    };
    let audited = audit(
        dir,
        &scratch(scratch_in),
        &Settings::default(),
        &mut visit,
        &mut |progress| bar.at(progress.sequence.0, progress.expected.0),
    );
    bar.done();
    let audited = audited?;
    let first_wrong = audited.first_wrong().map(|sequence| sequence.0);
    Ok(match audited {
        Audit::Sound { log, head, .. } => finding
            .unwrap_or_else(|| Finding::begun(place, log, Sequence(0)))
            .ended(head.hash),
        Audit::Doubtful { doubt, intact_up_to } => Finding {
            place,
            sequence: intact_up_to.0,
            first_wrong,
            problem: Some(doubt.to_string()),
            ..Finding::default()
        },
    })
}

fn begun(place: &str, first: &Frame) -> Finding {
    let before = Watermark {
        sequence: Sequence(first.first().0 - 1),
        hash: first.prev(),
    };
    let mut finding = Finding::begun(place.to_owned(), first.log(), before.sequence);
    finding.traces.before = Some(before);
    finding
}

fn exported(path: &Path, ends: &Ends<'_>) -> anyhow::Result<Vec<Finding>> {
    let place = path.display().to_string();
    let (mut file, length) = Exported::open(path)?;
    let mut bar = Progress::over(length, format!("verifying {place}"));
    let (mut findings, mut read) = (Vec::new(), 0);
    let (mut current, mut listed) = (None::<Finding>, Vec::new());
    loop {
        match file.next_step() {
            Ok(None) => break,
            Ok(Some(Step::Log { header, bytes })) => {
                read += bytes.len();
                listed = ends.of(header.log);
                let before = Sequence(header.from.0.saturating_sub(1));
                let mut finding = Finding::begun(place.clone(), header.log, before);
                finding.traces.maker = Some(header.maker);
                current = Some(finding);
            }
            Ok(Some(Step::Frame { last, bytes, .. })) => {
                read += bytes.len();
                if let Some(finding) = &mut current {
                    finding.frame(last, None, &listed);
                }
                bar.at(read as u64, length);
            }
            Ok(Some(Step::End(extent))) => {
                findings.extend(current.take().map(|finding| finding.ended(extent.head.hash)));
            }
            Err(ExportedError::Io(error)) => return Err(error.into()),
            Err(ExportedError::Export(error)) => {
                let read = current.take().unwrap_or_else(|| Finding {
                    place,
                    ..Finding::default()
                });
                findings.push(read.broken(&error));
                break;
            }
        }
    }
    bar.done();
    Ok(findings)
}

/// Returns whether `path` is a file of bare frames, as `parikshactl log frames` writes it.
fn holds_frames(path: &Path) -> bool {
    let (at, magic) = FRAMES_MAGIC;
    let mut start = Vec::new();
    let file = File::open(path).map(|file| file.take((at + magic.len()) as u64));
    file.and_then(|mut file| file.read_to_end(&mut start)).is_ok() && start.get(at..) == Some(magic)
}

fn frames(path: &Path, ends: &Ends<'_>) -> anyhow::Result<Vec<Finding>> {
    let place = path.display().to_string();
    let file = File::open(path)?;
    let length = file.metadata()?.len();
    let mut bar = Progress::over(length, format!("verifying {place}"));
    let mut file = BufReader::new(file);
    let (mut read, mut listed) = (0, Vec::new());
    let (mut finding, mut at) = (None::<Finding>, Watermark::default());
    let problem = loop {
        let frame = match next_frame(&mut file)? {
            Ok(Some(frame)) => frame,
            Ok(None) => break None,
            Err(problem) => break Some(problem),
        };
        let known = finding.get_or_insert_with(|| {
            listed = ends.of(frame.log());
            let begun = begun(&place, &frame);
            at = begun.traces.before.unwrap_or_default();
            begun
        });
        if let Some(problem) = misplaced(known, at, &frame) {
            break Some(problem);
        }
        known.frame(frame.last(), Some(frame.hash()), &listed);
        at = Watermark::after(&frame);
        read += frame.bytes().len() as u64 + 4;
        bar.at(read, length);
    };
    bar.done();
    let finding = finding.unwrap_or_else(|| Finding {
        place,
        ..Finding::default()
    });
    Ok(vec![match problem {
        Some(problem) => finding.broken(&problem),
        None => finding.ended(at.hash),
    }])
}

/// Reads the next length-prefixed frame, or `None` at the end of the file. The inner error describes a damaged frame.
fn next_frame(file: &mut impl Read) -> io::Result<Result<Option<Frame>, String>> {
    let mut length = Vec::new();
    file.by_ref().take(4).read_to_end(&mut length)?;
    if length.is_empty() {
        return Ok(Ok(None));
    }
    let cut_off = || {
        Ok(Err(
            "the file was cut off within a frame; copy it again".to_owned()
        ))
    };
    let Ok(length) = <[u8; 4]>::try_from(length) else {
        return cut_off();
    };
    let length = u32::from_be_bytes(length) as usize;
    if length > FRAME_BYTES_MAX {
        return Ok(Err(format!("no frame has {length} bytes")));
    }
    let mut bytes = Vec::new();
    file.by_ref().take(length as u64).read_to_end(&mut bytes)?;
    if bytes.len() < length {
        return cut_off();
    }
    Ok(Frame::parse(bytes.into())
        .map(Some)
        .map_err(|error| error.to_string()))
}

/// Returns a description of the problem if `frame` does not continue the log at the watermark `at`.
fn misplaced(read: &Finding, at: Watermark, frame: &Frame) -> Option<String> {
    if read.traces.log != Some(frame.log()) {
        return Some(format!("a frame of log {} stands here", frame.log()));
    }
    if at.sequence.0 == 0 && at != Watermark::default() {
        return Some("the first frame follows another one".to_owned());
    }
    match at.continuity(frame) {
        Continuity::Next => None,
        Continuity::Held => Some(format!("the frame at sequence {} is repeated", frame.first())),
        Continuity::Gap { from } => Some(format!(
            "the frames with sequences {from} to {} are missing from the file",
            frame.first().0 - 1
        )),
        Continuity::Fork => {
            Some("the next frame does not follow the one before: one of them was altered".to_owned())
        }
    }
}

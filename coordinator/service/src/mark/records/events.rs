//! Exports the event log: every record of a sitting, log by log and in sequence order.

use std::{collections::BTreeMap, sync::LazyLock};

use import::spreadsheet::{EscapedCell, Writer};
use ops_api::{Download, download::ChunkError, tables::EVENTS};
use protocol::{
    epoch::Epoch,
    frame::Frame,
    hall::{Act, Deed, EntryId, FullEntry, HallId},
    ids::{DeviceTag, GrantId, LogId, Sequence, SittingId},
    record::{Event, Record, SubmittedBy},
};

use crate::mark::response_cell;
use crate::{Service, ServiceError, blocking, exam_day::halls::sheets, query::halls::describe};

/// The number of bytes of frames that are read at once. It is large because frames are stored in 64 KiB runs, and each
/// read re-verifies the run in which the previous read ended.
const FRAMES_BYTES: usize = 1024 * 1024;

static ANSWERED: LazyLock<EscapedCell> = LazyLock::new(|| EscapedCell::new("answered"));

/// The halls' names, according to the current registrations.
type HallNames = BTreeMap<HallId, String>;

/// Streams the event log as CSV. A record that cannot be decoded names no sitting, so it appears in the table of each
/// of its log's sittings.
pub(super) fn csv(service: &Service, sitting: SittingId) -> Result<Download, ServiceError> {
    let centre = service.centre.clone();
    let logs: Vec<LogId> = centre.read(|state| state.logs_of_sitting(sitting).collect());
    centre.require_archive(|log| logs.contains(log))?;
    let halls: HallNames = sheets::halls(
        service,
        &service.centre.read(|state| state.candidates_of([sitting])),
        |_| true,
    )
    .into_keys()
    .map(|(_, hall)| (hall.id(), hall.to_string()))
    .collect();
    let frames = logs
        .into_iter()
        .flat_map(move |log| centre.all_frames(log, Sequence(1), FRAMES_BYTES));
    let chunks = frames.map(move |frames| rows(&frames?, sitting, &halls));
    Ok(blocking::csv(EVENTS.header(), chunks))
}

/// Encodes the sitting's records in `frames` as CSV. All frames must belong to one log.
fn rows(frames: &[Frame], sitting: SittingId, halls: &HallNames) -> Result<Vec<u8>, ChunkError> {
    let Some(first) = frames.first() else {
        return Ok(Vec::new());
    };
    let log = EscapedCell::new(&first.log().to_string());
    let mut csv = Writer::with_capacity(2 * FRAMES_BYTES);
    for frame in frames {
        let mut written = Ok(());
        frame.visit(|sequence, record| {
            let record = record.as_ref();
            if written.is_ok() && record.is_none_or(|record| record.attempt.sitting == sitting) {
                written = write_record(csv.escaped(&log).number(sequence.0), record, halls);
            }
        });
        written?;
    }
    Ok(csv.finish()?)
}

/// Writes the rest of a row, after its log and sequence number. `None` stands for a record that cannot be decoded.
fn write_record(csv: &mut Writer, record: Option<&Record>, halls: &HallNames) -> Result<(), ChunkError> {
    if let Some(Record { when, attempt, event }) = record {
        csv.number(when.at.0)
            .number(when.elapsed_ms)
            .number(when.error_ms);
        write_event(csv.number(attempt.candidate.0), event, halls)?;
    } else {
        csv.empty().empty().empty().empty();
        Summary::new("unreadable", String::new()).write(csv);
    }
    Ok(csv.end_row()?)
}

/// The CSV cells of any event other than an answer.
struct Summary {
    event: &'static str,
    epoch: String,
    device: String,
    detail: String,
}

impl Summary {
    fn new(event: &'static str, detail: String) -> Self {
        Self {
            event,
            epoch: String::new(),
            device: String::new(),
            detail,
        }
    }

    fn on_device(self, device: DeviceTag) -> Self {
        Self {
            device: device.to_string(),
            ..self
        }
    }

    fn in_epoch(self, epoch: Epoch) -> Self {
        Self {
            epoch: epoch.number.to_string(),
            ..self.on_device(epoch.device)
        }
    }

    fn write(&self, csv: &mut Writer) {
        csv.text(self.event).empty().text(&self.epoch).text(&self.device);
        csv.empty().empty().empty().empty().text(&self.detail);
    }
}

/// Writes the cells that follow a record's time and candidate, in the order of [`EVENTS`].
fn write_event(csv: &mut Writer, event: &Event, halls: &HallNames) -> Result<(), ChunkError> {
    let named = Summary::new;
    let summary = match event {
        Event::Answered {
            item,
            epoch,
            seq,
            response,
            marked,
            late,
        } => {
            csv.escaped(&ANSWERED).number(item.0);
            csv.number(epoch.number).number(epoch.device.0).number(seq.0);
            response_cell::write(csv, response.as_ref())?;
            csv.number(u8::from(*marked)).number(u8::from(*late)).empty();
            return Ok(());
        }
        Event::SignedIn { device } => named("signed_in", String::new()).on_device(*device),
        Event::Started {
            epoch,
            paper,
            deadline,
        } => named("started", format!("paper {paper}, deadline {}", deadline.0)).in_epoch(*epoch),
        Event::Submitted(submission) => {
            let by = match submission.by {
                SubmittedBy::Candidate => "candidate",
                SubmittedBy::Deadline => "deadline",
                SubmittedBy::Invigilator => "invigilator",
            };
            let detail = format!(
                "by {by}, {} answered, digest {}",
                submission.answered, submission.digest
            );
            named("submitted", detail)
        }
        Event::Extended { id, extra_ms } => named("extended", format!("grant {id}, {extra_ms} ms")),
        Event::Paused { id } => named("paused", format!("grant {id}")),
        Event::Resumed { id } => named("resumed", format!("grant {id}")),
        Event::Reopened { id } => named("reopened", format!("grant {id}")),
        Event::Moved { epoch } => named("moved", String::new()).in_epoch(*epoch),
        Event::Incident { id, note } => {
            named("incident", format!("grant {id}: {}", worded(*id, note, halls)))
        }
        Event::HandedIn(part) => {
            let detail = format!("{} answers, digest {}", part.answers.len(), part.digest);
            named("handed_in", detail)
        }
    };
    summary.write(csv);
    Ok(())
}

/// If `note` encodes a complete entry made by a hall's staff, describes that entry in words. Otherwise, including for
/// one part of a longer entry, returns `note` unchanged.
fn worded(id: GrantId, note: &str, halls: &HallNames) -> String {
    let read = |entry_id| {
        Some((
            entry_id,
            FullEntry::read(&[(id, note.to_owned())].into(), entry_id)?,
        ))
    };
    let Some((id, entry)) = EntryId::of_record(id).and_then(read) else {
        return note.to_owned();
    };
    if let Deed::Act(
        Act::SignedIn { hall } | Act::SignedOut { hall } | Act::Ready { hall } | Act::ForNode { hall, .. },
    )
    | Deed::CodeReplaced { hall, .. } = &entry.deed
        && let Some(name) = halls.get(hall).filter(|name| !name.is_empty())
    {
        return format!("{entry} ({name})");
    }
    describe(id, &entry)
}

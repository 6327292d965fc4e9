//! Every record of a sitting in the nodes' logs, log by log in its order: the event log.

use std::collections::BTreeMap;

use import::spreadsheet::Writer;
use ops_api::{Download, download::ChunkError, tables::EVENTS};
use protocol::{
    epoch::Epoch,
    frame,
    hall::{Act, Deed, EntryId, FullEntry, HallId},
    ids::{DeviceTag, GrantId, LogId, Sequence, SittingId},
    record::{Event, Record, SubmittedBy},
};

use crate::{Service, blocking, query::halls::describe, sittings::hall_sheets};

/// Bytes of frames that are read at once; as CSV they are some ten times as long.
const FRAMES_BYTES: usize = 256 * 1024;

/// By the present roster.
type HallNames = BTreeMap<HallId, String>;

/// As CSV. A record that cannot be read here names no sitting; it stands in each sitting's table.
pub(super) fn csv(service: &Service, sitting: SittingId) -> Download {
    let centre = service.centre.clone();
    let logs: Vec<LogId> = centre.read(|state| state.logs_of_sitting(sitting).collect());
    let halls: HallNames = hall_sheets::halls(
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
    let chunks = frames.map(move |frames| {
        let mut csv = Writer::default();
        for frame in frames? {
            let log = frame.log().to_string();
            for (sequence, entry) in frame.records() {
                match entry {
                    frame::Entry::Known(record) if record.attempt.sitting != sitting => continue,
                    frame::Entry::Known(Record {
                        when, attempt, event, ..
                    }) => {
                        csv.cells(&[&log, &sequence, &when.at.0, &when.elapsed_ms, &when.error_ms])?;
                        csv.cell(&attempt.candidate)?;
                        write_event(&mut csv, &event, &halls)?;
                    }
                    frame::Entry::Unreadable(_) => {
                        csv.cells(&[&log, &sequence, &"", &"", &"", &""])?;
                        Summary::new("unreadable", String::new()).write(&mut csv)?;
                    }
                }
                csv.end_row()?;
            }
        }
        Ok(csv.finish()?)
    });
    blocking::csv(EVENTS.header(), chunks)
}

/// The cells of any event but an answer.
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

    fn write(&self, csv: &mut Writer) -> Result<(), ChunkError> {
        csv.cells(&[&self.event, &"", &self.epoch, &self.device, &""])?;
        Ok(csv.cells(&[&"", &"", &"", &self.detail])?)
    }
}

/// The cells of a record after its time and candidate, in the order of [`EVENTS`].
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
            let response = response
                .as_ref()
                .map(serde_json::to_string)
                .transpose()?
                .unwrap_or_default();
            csv.cells(&[&"answered", item, &epoch.number, &epoch.device, seq])?;
            return Ok(csv.cells(&[&response, &u8::from(*marked), &u8::from(*late), &""])?);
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
    summary.write(csv)
}

/// A hall's entry in words. Any other note, and each part of a long entry, stands as it is.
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

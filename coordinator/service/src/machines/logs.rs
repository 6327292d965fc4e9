//! The nodes' logs as the centre stores them: their extents, a signed list for auditors, and the frames byte for byte.
//!
//! The submodules import exported logs, and reconcile sittings.

mod log_import;
pub(crate) mod reconciliation;

use std::collections::{BTreeMap, BTreeSet};

use bytes::BufMut;
use cluster::keys::evidence;
use ops_api::{
    Document, Download,
    download::{BINARY, TEXT},
    machines::logs::{ExportFrames, ForkRow, FrameHex, GetSignedLogList, ListForks, ListLogs},
};
use protocol::{
    frame::Frame,
    ids::{DistrictId, LogId, Sequence, SittingId},
    log_list::{ListedLog, LogList},
    record::Event,
    watermark::Watermark,
};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError,
    access::running_rounds,
    blocking,
    machines::{districts, heartbeats},
    query,
};

/// The number of bytes of frames that are read from disk at once.
const FRAMES_BYTES: usize = 256 * 1024;

impl Handler for ListLogs {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::logs))
    }
}

/// Returns the [`LogList`] of all logs that must exist, as text signed by the cluster.
impl Handler for GetSignedLogList {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let district = self.district.map(|text| districts::find(&service, &text));
        let district = district.transpose()?;
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let heard = heartbeats::all_sessions(&service).await;
        let heard = heard.values().filter_map(|session| session.checkpoint);
        let heard = heard.map(|said| (said.log, said.head)).collect();
        let made = service.now();
        let list = LogList {
            cluster: keys.public.id(),
            made,
            district,
            logs: service.centre.read(|state| listed(state, heard, district)),
        };
        let readable = jiff::Timestamp::from_millisecond(made.0).map_err(ServiceError::fault)?;
        let signing = evidence::signing_secret(&keys, &service.cluster_key)?;
        Ok(Document::new(TEXT, list.sign(&readable.to_string(), &signing)))
    }
}

/// Lists every log of which the centre has frames, or whose node has signed a head, even if no frame ever arrived.
fn listed(
    state: &state::State,
    mut heads: BTreeMap<LogId, Watermark>,
    district: Option<DistrictId>,
) -> Vec<ListedLog> {
    for (log, signed) in state.signed_heads() {
        let head = heads.entry(log).or_default();
        if signed.checkpoint.head.sequence > head.sequence {
            *head = signed.checkpoint.head;
        }
    }
    let mut logs: BTreeSet<LogId> = state.watermarks().map(|(log, _)| log).collect();
    logs.extend(heads.keys());
    let row = |log: LogId| ListedLog {
        log,
        district: state.node(log.node).map_or(DistrictId(0), |row| row.district),
        held: state.watermark(&log),
        signed: heads.get(&log).copied(),
    };
    let is_wanted = |row: &ListedLog| {
        row.due().sequence.0 > 0 && district.is_none_or(|district| district == row.district)
    };
    logs.into_iter().map(row).filter(is_wanted).collect()
}

/// Lists the frames that conflict with a log's stored history, as they were received. The bytes of frames with sealed
/// answers are omitted.
impl Handler for ListForks {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let log = log_id(&self.log)?;
        Ok(service.centre.read(|state| {
            let running = running_rounds::sittings(state, service.now());
            state
                .forks(log)
                .map(|fork| fork_row(state, fork, &running))
                .collect()
        }))
    }
}

fn fork_row(state: &state::State, fork: &state::Fork, running: &BTreeSet<SittingId>) -> ForkRow {
    let frame = Frame::parse(fork.bytes.clone()).ok();
    let is_sealed = frame
        .iter()
        .flat_map(answered_sittings)
        .any(|id| state.are_answers_sealed(id) || running.contains(&id));
    ForkRow {
        at: fork.at.0,
        by: fork.by.clone(),
        first: fork.first.0,
        last: frame.map_or(fork.first.0, |frame| frame.last().0),
        hash: fork.hash.to_string(),
        frame: FrameHex(if is_sealed {
            Vec::new()
        } else {
            fork.bytes.to_vec()
        }),
    }
}

/// Returns the sittings for which a frame reveals answers, or a digest of answers.
fn answered_sittings(frame: &Frame) -> BTreeSet<SittingId> {
    let mut sittings = BTreeSet::new();
    frame.visit(|_, record| {
        let Some(record) = record else { return };
        match record.event {
            Event::Answered { .. } | Event::Submitted(_) | Event::HandedIn(_) => {
                sittings.insert(record.attempt.sitting);
            }
            Event::SignedIn { .. }
            | Event::Started { .. }
            | Event::Extended { .. }
            | Event::Paused { .. }
            | Event::Resumed { .. }
            | Event::Reopened { .. }
            | Event::Moved { .. }
            | Event::Incident { .. } => {}
        }
    });
    sittings
}

/// Fails if the range of `log` contains sealed answers. It reads the frames, so that a later exam in the same log does
/// not block access to a closed exam's frames. Blocks the thread.
fn require_no_sealed_answers(
    service: &Service,
    log: LogId,
    from: Sequence,
    to: Sequence,
) -> Result<(), ServiceError> {
    let sealed = service
        .centre
        .read(|state| &state.sealed_sittings_in(&log) | &running_rounds::sittings(state, service.now()));
    if sealed.is_empty() {
        return Ok(());
    }
    for frames in service.centre.all_frames(log, from, FRAMES_BYTES) {
        for frame in frames.map_err(ServiceError::fault)? {
            if frame.last() > to {
                return Ok(());
            }
            if let Some(sitting) = answered_sittings(&frame).intersection(&sealed).next() {
                return Err(ServiceError::forbidden(format!(
                    "log {log} has answers to sitting {sitting} from sequence {} on, which stay sealed until that sitting's exam is closed, and any round that it belongs to is over; ask again then, or for earlier frames only",
                    frame.first()
                )));
            }
        }
    }
    Ok(())
}

/// Streams a log's frames, each as its length (4 bytes, big-endian) followed by its bytes.
impl Handler for ExportFrames {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let log = log_id(&self.log)?;
        if !service
            .centre
            .read(|state| state.watermarks().any(|(known, _)| known == log))
        {
            return Err(ServiceError::not_found(format!("there is no log {log}")).remedy(Remedy::ListLogs));
        }
        let from = Sequence(self.from.unwrap_or(1).max(1));
        // Stop at the log's current end, because frames that arrive during the download have not been checked for
        // sealed answers.
        let held = service.centre.read(|state| state.watermark(&log).sequence);
        let to = self.to.map_or(held, Sequence).min(held);
        let worker = service.clone();
        blocking::run(move || require_no_sealed_answers(&worker, log, from, to)).await??;
        let frames = service.centre.all_frames(log, from, FRAMES_BYTES);
        let holds_wanted = move |frames: &Result<Vec<Frame>, _>| {
            let first = frames.iter().flatten().next();
            first.is_none_or(|first| first.last() <= to)
        };
        let wanted = frames.take_while(holds_wanted).map(move |frames| {
            let mut piece = Vec::new();
            for frame in frames?.iter().take_while(|frame| frame.last() <= to) {
                piece.put_u32(frame.bytes().len() as u32);
                piece.extend_from_slice(frame.bytes());
            }
            Ok(piece)
        });
        Ok(Download::new(BINARY, wanted))
    }
}

fn log_id(text: &str) -> Result<LogId, ServiceError> {
    text.parse()
        .map_err(|_| ServiceError::bad_request(format!("`{text}` is not a log")).remedy(Remedy::ListLogs))
}

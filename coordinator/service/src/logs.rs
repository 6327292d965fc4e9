//! Logs as the centre holds them: how far, signed for auditors, and the frames themselves, unchanged bytes.
//!
//! Submodules: the import of exported logs, and reconciliation.

mod log_import;
pub(crate) mod reconciliation;

use std::collections::{BTreeMap, BTreeSet};

use bytes::BufMut;
use cluster::keys::evidence;
use ops_api::{
    Document, Download,
    download::{BINARY, TEXT},
    operations::logs::{ExportFrames, GetSignedLogList, ListForks, ListLogs},
};
use protocol::{
    frame::Frame,
    ids::{DistrictId, LogId, Sequence},
    log_list::{ListedLog, LogList},
    watermark::Watermark,
};

use crate::{Caller, Handler, Remedy, Service, ServiceError, districts, heard, query};

/// Bytes of frames that are read from the disk at once.
const FRAMES_BYTES: usize = 256 * 1024;

impl Handler for ListLogs {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::logs))
    }
}

/// The logs that there must be, as text that the cluster signed: [`LogList`].
impl Handler for GetSignedLogList {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let district = self.district.map(|text| districts::find(&service, &text));
        let district = district.transpose()?;
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let heard = heard::all_sessions(&service).await;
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

/// Every log that the centre has frames of, or of which its node signed an end, even if no frame of it ever came.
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

/// The frames of another history that came for a log, as they came.
impl Handler for ListForks {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let log = log_id(&self.log)?;
        Ok(service.centre.read(|state| query::forks(state, log)))
    }
}

/// For each frame its length (4 bytes, big-endian) and its bytes.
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
        let to = self.to.map_or(Sequence(u64::MAX), Sequence);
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

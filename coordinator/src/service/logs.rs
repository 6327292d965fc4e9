//! Logs as the centre holds them: how far, signed for auditors, and the frames themselves, unchanged bytes.

use std::collections::{BTreeMap, BTreeSet};

use axum::{
    extract::{Path, State},
    response::Response,
};
use bytes::BufMut;
use ops_api::{ForkRow, LogRow};
use protocol::{
    frame::Frame,
    ids::{DistrictId, LogId, Sequence},
    log_list::{ListedLog, LogList},
    watermark::Watermark,
};
use serde::Deserialize;

use super::{Api, extract::Query, long, problem::Problem, registry, status};
use crate::{keys::evidence, query};

/// Bytes of frames that are read from the disk at once.
const FRAMES_BYTES: usize = 256 * 1024;

#[derive(Debug, Deserialize)]
pub(super) struct FramesQuery {
    from: Option<u64>,
    /// The last frame is the one that ends here, or the last before.
    to: Option<u64>,
}

#[derive(Debug, Deserialize)]
pub(super) struct ListQuery {
    district: Option<String>,
}

pub(super) async fn list(State(api): State<Api>) -> axum::Json<Vec<LogRow>> {
    axum::Json(api.centre.read(query::logs))
}

/// The logs that there must be, as text that the cluster signed: [`LogList`].
pub(super) async fn signed(
    State(api): State<Api>,
    Query(query): Query<ListQuery>,
) -> Result<String, Problem> {
    let district = query.district.map(|text| registry::district(&api, &text));
    let district = district.transpose()?;
    let keys = evidence::keys(&api.centre, &api.cluster_key).await?;
    let heard = status::all_sessions(&api).await;
    let heard = heard.values().filter_map(|session| session.checkpoint);
    let heard = heard.map(|said| (said.log, said.head)).collect();
    let made = api.now();
    let list = LogList {
        cluster: keys.public.id(),
        made,
        district,
        logs: api.centre.read(|state| listed(state, heard, district)),
    };
    let readable = jiff::Timestamp::from_millisecond(made.0).map_err(Problem::fault)?;
    let signing = evidence::signing_secret(&keys, &api.cluster_key)?;
    Ok(list.sign(&readable.to_string(), &signing))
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
pub(super) async fn forks(
    State(api): State<Api>,
    Path(log): Path<String>,
) -> Result<axum::Json<Vec<ForkRow>>, Problem> {
    let log = log_id(&log)?;
    Ok(axum::Json(api.centre.read(|state| query::forks(state, log))))
}

/// For each frame its length (4 bytes, big-endian) and its bytes.
pub(super) async fn frames(
    State(api): State<Api>,
    Path(log): Path<String>,
    Query(query): Query<FramesQuery>,
) -> Result<Response, Problem> {
    let log = log_id(&log)?;
    if !api
        .centre
        .read(|state| state.watermarks().any(|(known, _)| known == log))
    {
        return Err(Problem::not_found(format!(
            "there is no log {log}; parikshactl log list shows them"
        )));
    }
    let from = Sequence(query.from.unwrap_or(1).max(1));
    let to = query.to.map_or(Sequence(u64::MAX), Sequence);
    let frames = api.centre.all_frames(log, from, FRAMES_BYTES);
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
    Ok(long::answer("application/octet-stream", wanted))
}

fn log_id(text: &str) -> Result<LogId, Problem> {
    text.parse()
        .map_err(|_| Problem::bad_request(format!("`{text}` is not a log; parikshactl log list shows them")))
}

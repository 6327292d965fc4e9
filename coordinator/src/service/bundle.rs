//! A district's whole feed as a file ([`protocol::bundle`]). It holds exactly what the district's nodes would get by the line, so a paper's
//! key only after the release. Making one changes nothing.

use std::time::Duration;

use axum::{
    extract::{Path, State},
    response::Response,
};
use protocol::{
    bundle::{self, Secrets, Snapshot},
    feed::Document,
    ids::{DistrictId, Revision},
    time::Instant,
};

use super::{Api, long, problem::Problem, registry};
use crate::{keys::evidence, query};

/// How long it may take to learn that this coordinator has all that was decided.
const CURRENT_WITHIN: Duration = Duration::from_secs(5);

/// The leader makes gates and check values a moment after a change. So often, and so many times, they are looked for.
const SETTLE_PAUSE: Duration = Duration::from_millis(100);
const SETTLE_TRIES: usize = 100;

pub(super) async fn make(State(api): State<Api>, Path(district): Path<String>) -> Result<Response, Problem> {
    // Like an upload, it holds megabytes until it is through.
    let place = api.uploads.clone().try_acquire_owned();
    let place = place.map_err(|_| Problem::unavailable("other large files are under way; ask again"))?;
    // The bundle's time says that it has all that was decided until then.
    if !api.centre.is_up_to_date(CURRENT_WITHIN).await {
        return Err(Problem::unavailable(
            "this coordinator cannot tell whether it has the latest changes; a bundle needs a majority of the coordinators",
        ));
    }
    let district = registry::district(&api, &district)?;
    let keys = evidence::keys(&api.centre, &api.cluster_key).await?;
    let secrets = Secrets {
        signing: evidence::signing_secret(&keys, &api.cluster_key)?,
        file_key: rand::random(),
        ephemeral: rand::random(),
    };
    let snapshot = settled(&api, district).await?;
    let (name, revision) = (snapshot.district_name.clone(), snapshot.revision.0);
    let pieces = long::work(move || bundle::write(snapshot, &keys.public, secrets)).await?;
    let pieces = pieces.map_err(|error| Problem::conflict(format!("{name}: {error}")))?;
    tracing::info!(district = name, revision, "a bundle is made");
    let pieces = pieces.map(move |piece| {
        let _held_to_the_end = &place;
        Ok(piece)
    });
    Ok(long::answer("application/octet-stream", pieces))
}

/// On a line, what the leader adds to a change follows within a second. A bundle without it would leave the nodes not ready, or unable to
/// check officers' shares, until somebody travels again.
async fn settled(api: &Api, district: DistrictId) -> Result<Snapshot, Problem> {
    for _ in 0..SETTLE_TRIES {
        let (centre, now) = (api.centre.clone(), api.now());
        let read = move |state: &state::State| {
            is_settled(state, district, now).then(|| snapshot(state, district, now))
        };
        if let Some(snapshot) = long::work(move || centre.read(read)).await? {
            return snapshot;
        }
        tokio::time::sleep(SETTLE_PAUSE).await;
    }
    Err(Problem::unavailable(
        "the centre has not finished preparing this district's sittings; ask again, and see `parikshactl status` if it stays so",
    ))
}

fn is_settled(state: &state::State, district: DistrictId, now: Instant) -> bool {
    let unchecked = state.unchecked_papers();
    let sittings = state.sittings();
    sittings
        .filter(|sitting| now < sitting.closes && sitting.districts.contains(&district))
        .all(|sitting| !unchecked.contains(&sitting.paper) && state.due_gate(sitting.id, district).is_none())
}

/// Read under one lock, so that it is the feed of one revision. The papers are shared with the state, not copied.
fn snapshot(state: &state::State, district: DistrictId, now: Instant) -> Result<Snapshot, Problem> {
    let entries = state.feed(district, Revision(0), usize::MAX);
    let notices = entries.iter().filter_map(|entry| match &entry.document {
        Document::Paper(notice) => Some(notice),
        _ => None,
    });
    let papers = notices.map(|notice| {
        let sealed = state.blob(&notice.blob);
        sealed.ok_or_else(|| Problem::fault(format!("the sealed paper {} is not here", notice.paper)))
    });
    Ok(Snapshot {
        district,
        district_name: query::district_name(state, district),
        made: now,
        revision: state.revision(),
        papers: papers.collect::<Result<_, _>>()?,
        entries,
    })
}

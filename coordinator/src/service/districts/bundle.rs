//! A district's whole feed as a file ([`protocol::bundle`]). It holds exactly what the district's nodes would get by the line, so a paper's
//! key only after the release. Making one changes nothing.

use std::time::Duration;

use ops_api::{Download, download::BINARY, operations::districts::GetBundle};
use protocol::{
    bundle::{self, Secrets, Snapshot},
    feed::Document,
    ids::{DistrictId, Revision},
    time::Instant,
};

use crate::{
    keys::evidence,
    query,
    service::{Caller, Handler, Remedy, Service, ServiceError, blocking, districts},
};

/// How long it may take to learn that this coordinator has all that was decided.
const CURRENT_WITHIN: Duration = Duration::from_secs(5);

/// The leader makes gates and check values a moment after a change. So often, and so many times, they are looked for.
const SETTLE_PAUSE: Duration = Duration::from_millis(100);
const SETTLE_TRIES: usize = 100;

impl Handler for GetBundle {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        // Like an upload, it holds megabytes until it is through.
        let place = service.upload_permit()?;
        // The bundle's time says that it has all that was decided until then.
        if !service.centre.is_up_to_date(CURRENT_WITHIN).await {
            return Err(ServiceError::unavailable(
                "this coordinator cannot tell whether it has the latest changes; a bundle needs a majority of the coordinators",
            ));
        }
        let district = districts::find(&service, &self.district)?;
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let secrets = Secrets {
            signing: evidence::signing_secret(&keys, &service.cluster_key)?,
            file_key: rand::random(),
            ephemeral: rand::random(),
        };
        let snapshot = settled(&service, district).await?;
        let (name, revision) = (snapshot.district_name.clone(), snapshot.revision.0);
        let pieces = blocking::run(move || bundle::write(snapshot, &keys.public, secrets)).await?;
        let pieces = pieces.map_err(|error| ServiceError::conflict(format!("{name}: {error}")))?;
        tracing::info!(district = name, revision, "a bundle is made");
        let pieces = pieces.map(move |piece| {
            let _held_to_the_end = &place;
            Ok(piece)
        });
        Ok(Download::new(BINARY, pieces))
    }
}

/// On a line, what the leader adds to a change follows within a second. A bundle without it would leave the nodes not ready, or unable to
/// check officers' shares, until somebody travels again.
async fn settled(service: &Service, district: DistrictId) -> Result<Snapshot, ServiceError> {
    for _ in 0..SETTLE_TRIES {
        let (centre, now) = (service.centre.clone(), service.now());
        let read = move |state: &state::State| {
            is_settled(state, district, now).then(|| snapshot(state, district, now))
        };
        if let Some(snapshot) = blocking::run(move || centre.read(read)).await? {
            return snapshot;
        }
        tokio::time::sleep(SETTLE_PAUSE).await;
    }
    Err(ServiceError::unavailable(
        "the centre has not finished preparing this district's sittings; ask again",
    )
    .remedy(Remedy::CheckStatus))
}

fn is_settled(state: &state::State, district: DistrictId, now: Instant) -> bool {
    let unchecked = state.unchecked_papers();
    let has_key = !state.has_accounts() || state.telephone_key(district).is_some();
    let mut coming = state
        .terms_in(district)
        .filter(|terms| now < terms.closes())
        .map(|terms| terms.planned);
    coming.all(|sitting| {
        has_key && !unchecked.contains(&sitting.paper) && state.due_gate(sitting.id, district).is_none()
    })
}

/// Read under one lock, so that it is the feed of one revision. The papers are shared with the state, not copied.
fn snapshot(state: &state::State, district: DistrictId, now: Instant) -> Result<Snapshot, ServiceError> {
    let entries = state.feed(district, Revision(0), usize::MAX);
    let notices = entries.iter().filter_map(|entry| match &entry.document {
        Document::Paper(notice) | Document::ElectivePaper(notice, _) => Some(notice),
        _ => None,
    });
    let papers = notices.map(|notice| {
        let sealed = state.blob(&notice.blob);
        sealed.ok_or_else(|| ServiceError::fault(format!("the sealed paper {} is not here", notice.paper)))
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

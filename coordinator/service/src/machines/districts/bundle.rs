//! Exports a site's whole feed as a file ([`protocol::bundle`]). It contains exactly what the site's nodes would
//! receive online, so it has a paper's key only after the release. Making a bundle changes nothing.

use std::time::Duration;

use cluster::{
    gateway::bundle::{self, settled_feed},
    keys::evidence,
};
use ops_api::{Download, download::BINARY, machines::districts::GetBundle};
use protocol::{
    bundle::{BundleError, Secrets, Snapshot},
    feed::Document,
    ids::DistrictId,
    site::Site,
};
use state::State;

use crate::{Caller, Handler, Remedy, Service, ServiceError, blocking, machines::districts};

/// The timeout for confirming that this coordinator has applied all committed entries.
const CURRENT_WITHIN: Duration = Duration::from_secs(5);

/// The pause between checks that the leader has added its follow-up entries to the feed. See [`settled`].
const SETTLE_PAUSE: Duration = Duration::from_millis(100);
const SETTLE_TRIES: usize = 100;

impl Handler for GetBundle {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        // A bundle keeps megabytes in memory until it is sent, so it takes an upload permit.
        let place = service.upload_permit()?;
        // A bundle's timestamp promises that it includes every change committed until then.
        if !service.centre.is_up_to_date(CURRENT_WITHIN).await {
            return Err(ServiceError::unavailable(
                "this machine cannot tell whether it has the latest changes; a bundle needs a majority of the main server's machines",
            ));
        }
        let district = districts::find(&service, &self.district)?;
        let site = service
            .centre
            .read(|state| requested_site(state, district, self.venue.as_deref()))?;
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let secrets = Secrets {
            signing: evidence::signing_secret(&keys, &service.cluster_key)?,
            file_key: rand::random(),
            ephemeral: rand::random(),
        };
        let snapshot = settled(&service, site).await?;
        let (name, revision) = (snapshot.district_name.clone(), snapshot.revision.0);
        let pieces = blocking::run(move || bundle::write(snapshot, &keys.public, secrets)).await?;
        let pieces = pieces.map_err(|error| match error {
            BundleError::NoRecipients if site.venue.is_some() => ServiceError::conflict(format!(
                "{name}: no exam server of this exam centre has joined yet, so nobody could read a bundle; set its exam servers up first"
            )),
            _ => ServiceError::conflict(format!("{name}: {error}")),
        })?;
        tracing::info!(district = name, revision, "a bundle is made");
        let pieces = pieces.map(move |piece| {
            let _held_to_the_end = &place;
            Ok(piece)
        });
        Ok(Download::new(BINARY, pieces))
    }
}

fn requested_site(state: &State, district: DistrictId, venue: Option<&str>) -> Result<Site, ServiceError> {
    let Some(venue) = venue.map(str::trim).filter(|venue| !venue.is_empty()) else {
        return Ok(district.into());
    };
    let (site, name) = (
        exams::Venue::site_named(district, venue),
        state.site_name(district.into()),
    );
    if state.has_own_nodes(site) {
        Ok(site)
    } else if state.venue(district, venue).is_some() {
        Err(ServiceError::conflict(format!(
            "{venue} has no exam servers of its own; the bundle of {name} has its candidates"
        )))
    } else {
        Err(ServiceError::not_found(format!(
            "{name} has no exam centre `{venue}`"
        )))
    }
}

/// Returns a snapshot of the feed once the leader has added the entries that follow a change (the hashes that nodes
/// need to serve a sitting, and check values), which normally takes under a second. A bundle without them would leave
/// the nodes not ready, or unable to check officers' key shares, until somebody travels there again.
async fn settled(service: &Service, site: Site) -> Result<Snapshot, ServiceError> {
    for _ in 0..SETTLE_TRIES {
        let (centre, now) = (service.centre.clone(), service.now());
        let read = move |state: &State| settled_feed(state, site, now).map(|feed| with_papers(state, feed));
        if let Some(snapshot) = blocking::run(move || centre.read(read)).await? {
            return snapshot;
        }
        tokio::time::sleep(SETTLE_PAUSE).await;
    }
    Err(ServiceError::unavailable(
        "the main server has not finished preparing this district's sittings; ask again",
    )
    .remedy(Remedy::CheckStatus))
}

/// Adds the sealed papers to `feed`. Call it under the same lock under which the feed was read. The papers' bytes are
/// shared with the state, not copied.
fn with_papers(state: &State, feed: Snapshot) -> Result<Snapshot, ServiceError> {
    let notices = feed.entries.iter().filter_map(|entry| match &entry.document {
        Document::Paper(notice) | Document::ElectivePaper(notice, _) => Some(notice),
        _ => None,
    });
    let papers = notices.map(|notice| {
        let sealed = state.blob(&notice.blob);
        sealed.ok_or_else(|| ServiceError::fault(format!("the sealed paper {} is not here", notice.paper)))
    });
    let papers = papers.collect::<Result<_, _>>()?;
    Ok(Snapshot { papers, ..feed })
}

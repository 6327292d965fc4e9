//! Selects the contents of a site's bundle (its feed as a file), and serves the stream on which a new node fetches a
//! bundle without the papers. The new node passes that bundle to a peer that cannot reach the centre, and so does not
//! know the new node yet (`docs/decisions/0052`). Bundles that are carried by hand are made by the ops API.

mod padding;

use std::time::Duration;

use bytes::Bytes;
use daemon::Clock;
use link::FramedStream;
use protocol::{
    bundle::{self, BundleError, Secrets, Snapshot},
    cluster::ClusterKeys,
    ids::{NodeId, Revision},
    site::Site,
    time::Instant,
    wire::centre::BlobAnswer,
};
use state::State;

use super::{Gateway, ServeError, access, blob::PIECE_BYTES};
use crate::keys::evidence;

/// The maximum number of bundles being built or sent at once. A node that is refused retries.
pub(super) const BUNDLES_MAX: usize = 16;

/// The maximum number of bundle requests per node per minute.
const REQUESTS_MAX: usize = 12;

/// The timeout for confirming that this coordinator has applied all committed entries.
const CURRENT_WITHIN: Duration = Duration::from_secs(5);

impl Gateway {
    pub(super) async fn bundle(self, node: NodeId, mut stream: FramedStream) -> Result<(), ServeError> {
        let inner = &self.inner;
        let is_allowed = (inner.bundle_requests).try_acquire(node, REQUESTS_MAX, inner.clock.monotonic_ms());
        let place = inner.bundle_places.try_acquire().ok().filter(|_| is_allowed);
        let file = match place {
            Some(_) => self.bundle_without_papers(node).await,
            None => None,
        };
        let Some(file) = file else {
            return self.send(&mut stream, &BlobAnswer::Unknown).await;
        };
        tracing::info!(%node, bytes = file.len(), "a bundle is made for a new node's peer");
        for piece in file.chunks(PIECE_BYTES) {
            self.send(&mut stream, &BlobAnswer::Chunk(file.slice_ref(piece)))
                .await?;
        }
        self.send(&mut stream, &BlobAnswer::End).await
    }

    /// Builds the bundle of the node's site. Returns `None` if that is not possible right now.
    async fn bundle_without_papers(&self, node: NodeId) -> Option<Bytes> {
        let (centre, cluster_key) = (self.inner.centre.clone(), &self.inner.cluster_key);
        // The bundle's timestamp promises that it contains everything committed before that time.
        if !centre.is_up_to_date(CURRENT_WITHIN).await {
            return None;
        }
        let site = access::site_of(&centre, node)?;
        let keys = evidence::keys(&centre, cluster_key).await.ok()?;
        let secrets = Secrets {
            signing: evidence::signing_secret(&keys, cluster_key).ok()?,
            file_key: rand::random(),
            ephemeral: rand::random(),
        };
        let now = self.now();
        let made = daemon::blocking::spawn(move || {
            let snapshot = centre.read(|state| settled_feed(state, site, now))?;
            let pieces = write(snapshot, &keys.public, secrets)
                .inspect_err(|error| tracing::warn!(%node, %error, "a bundle cannot be made"));
            Some(pieces.ok()?.flatten().collect())
        });
        made.await.ok()?
    }
}

/// Builds a bundle whose lengths say nothing about the kinds of question in its papers.
pub fn write(
    snapshot: Snapshot,
    cluster: &ClusterKeys,
    secrets: Secrets,
) -> Result<impl Iterator<Item = Vec<u8>> + Send + use<>, BundleError> {
    bundle::write_with(snapshot, cluster, secrets, padding::encode)
}

/// Returns a snapshot of a site's feed at one revision, without its papers. Returns `None` until the leader has added
/// the sittings' readiness gates and the papers' key check values, which follow within a second of a change. Without
/// them, the nodes would not be ready, or could not check officers' key shares.
pub fn settled_feed(state: &State, site: Site, now: Instant) -> Option<Snapshot> {
    is_settled(state, site, now).then(|| Snapshot {
        district: site.district,
        district_name: state.site_name(site),
        made: now,
        revision: state.revision(),
        papers: Vec::new(),
        entries: state.feed(site, Revision(0), usize::MAX),
    })
}

fn is_settled(state: &State, site: Site, now: Instant) -> bool {
    let unchecked = state.unchecked_papers();
    let has_key = state.telephone_key(site).is_some();
    let mut coming = state
        .terms_in(site)
        .filter(|terms| now < terms.closes() && state.sites_of(terms.planned).any(|other| other == site))
        .map(|terms| terms.planned);
    !state.lacks_retired(site.district, now)
        && coming.all(|sitting| {
            has_key && !unchecked.contains(&sitting.paper) && state.due_gate(sitting.id, site).is_none()
        })
}

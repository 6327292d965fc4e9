//! What every handler is given: the parts of the node that a request may ask.

use std::{fmt, sync::Arc};

use protocol::{
    cluster::SignedEndorsement,
    feed::{District, PaperNotice},
    ids::{LogId, PaperRef, Sequence, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::{Instant, When},
    token::Claims,
};

use super::{
    Settings, admission::Admission, limiter::Limiter, metrics::HttpMetrics, problem::Problem,
    whereabouts::SeatFinder,
};
use crate::{
    attempts::{
        Attempts, eligibility,
        tokens::{self, Keys, Verified},
    },
    feed::{Catalogue, Feed},
    log::on_disk::LogsOnDisk,
    peers::{first_contact::FirstContacts, gossip::Gossip},
    photos::Photos,
    service::Service,
    ship::Ship,
    uplink::Uplink,
};

/// The parts of the node behind the handlers. Clones are the same.
#[derive(Clone)]
pub struct Backend {
    deps: Arc<Deps>,
    endorsement: Option<Arc<SignedEndorsement>>,
    photos: Option<Photos>,
    hall: Option<Service>,
    seat_finder: Option<Arc<SeatFinder>>,
    contacts: FirstContacts,
}

struct Deps {
    attempts: Attempts,
    feed: Feed,
    ship: Ship,
    on_disk: LogsOnDisk,
    gossip: Gossip,
    limiter: Arc<Limiter>,
    admission: Admission,
    tokens: Verified,
    metrics: HttpMetrics,
    settings: Settings,
}

impl Backend {
    /// Puts the parts together.
    pub fn new(
        attempts: Attempts,
        feed: Feed,
        ship: Ship,
        on_disk: LogsOnDisk,
        gossip: Gossip,
        metrics: &daemon::Metrics,
        settings: Settings,
    ) -> Self {
        Self {
            deps: Arc::new(Deps {
                attempts,
                feed,
                ship,
                on_disk,
                gossip,
                limiter: Arc::new(Limiter::new(&settings.rates)),
                admission: Admission::new(settings.requests_max, metrics),
                tokens: Verified::default(),
                metrics: HttpMetrics::new(metrics),
                settings,
            }),
            endorsement: None,
            photos: None,
            hall: None,
            seat_finder: None,
            contacts: FirstContacts::default(),
        }
    }

    /// The same with the cluster's word for this node, which goes out with every receipt.
    #[must_use]
    pub fn endorsed(self, endorsement: SignedEndorsement) -> Self {
        Self {
            endorsement: Some(Arc::new(endorsement)),
            ..self
        }
    }

    /// The same with candidates' photos.
    #[must_use]
    pub fn with_photos(self, photos: Photos) -> Self {
        Self {
            photos: Some(photos),
            ..self
        }
    }

    /// The same with the hall page.
    #[must_use]
    pub fn with_hall(self, service: Service) -> Self {
        Self {
            hall: Some(service),
            ..self
        }
    }

    /// The same with a way to ask the centre where somebody is seated.
    #[must_use]
    pub fn with_uplink(self, uplink: Uplink) -> Self {
        Self {
            seat_finder: Some(Arc::new(SeatFinder::new(uplink))),
            ..self
        }
    }

    /// The same at a node that may be newer than its peers.
    #[must_use]
    pub fn with_contacts(self, contacts: FirstContacts) -> Self {
        Self { contacts, ..self }
    }

    pub(super) fn contacts(&self) -> &FirstContacts {
        &self.contacts
    }

    pub(super) fn seat_finder(&self) -> Option<&SeatFinder> {
        self.seat_finder.as_deref()
    }

    /// Only the router needs it, and each request clones what is left.
    pub(super) fn take_hall(&mut self) -> Option<Service> {
        self.hall.take()
    }

    /// Notes that another computer has connected.
    pub(super) fn note_visitor(&self, address: std::net::IpAddr) {
        if let Some(service) = &self.hall {
            service.note_visitor(address);
        }
    }

    /// Candidates' photos, where there may be any.
    pub(super) fn photos(&self) -> Option<&Photos> {
        self.photos.as_ref()
    }

    /// The cluster's word for this node.
    pub fn endorsement(&self) -> Option<&SignedEndorsement> {
        self.endorsement.as_deref()
    }

    /// The handle through which handlers read and change attempts.
    pub fn attempts(&self) -> &Attempts {
        &self.deps.attempts
    }

    /// What the node knows from the centre: roster, sittings and papers.
    pub fn feed(&self) -> &Feed {
        &self.deps.feed
    }

    /// The token buckets.
    pub fn limiter(&self) -> &Arc<Limiter> {
        &self.deps.limiter
    }

    /// The places for requests.
    pub(super) fn admission(&self) -> &Admission {
        &self.deps.admission
    }

    /// Opens candidates' tokens.
    pub(super) fn tokens(&self) -> &Verified {
        &self.deps.tokens
    }

    pub(super) fn metrics(&self) -> &HttpMetrics {
        &self.deps.metrics
    }

    /// The `[http]` part of the configuration.
    pub fn settings(&self) -> &Settings {
        &self.deps.settings
    }

    /// Now, in district time.
    pub fn when(&self) -> When {
        self.deps.attempts.when()
    }

    /// Whether the centre has a record; a log that left this disk was delivered whole.
    pub fn is_delivered(&self, log: &LogId, sequence: Sequence) -> bool {
        let gone = || self.deps.on_disk.copies.removed().get(log);
        self.deps.ship.delivered(log, sequence) || gone().is_some_and(|gone| sequence <= gone.head.sequence)
    }

    /// Knows how the other nodes of the district fare.
    pub(super) fn gossip(&self) -> &Gossip {
        &self.deps.gossip
    }

    /// Seals claims into a token.
    pub fn token(&self, district: &District, claims: &Claims) -> Result<String, Problem> {
        tokens::seal(&district.token_key, claims).map_err(Problem::from)
    }

    /// When a token that is made now expires: never before the deadline of its attempt and the time to send what is left.
    pub fn token_expires(&self, now: Instant, deadline: Option<Instant>) -> Instant {
        let hours_ms = i64::from(self.deps.settings.token_hours) * 3_600_000;
        deadline
            .map_or(now, |deadline| deadline.max(now))
            .plus_ms(hours_ms)
    }
}

impl fmt::Debug for Backend {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Backend")
    }
}

/// The keys under which candidates' tokens are good.
pub fn token_keys(catalogue: &Catalogue) -> Result<Keys<'_>, Problem> {
    Ok(Keys {
        own: &district(catalogue)?.token_key,
        former: &catalogue.former_keys,
    })
}

/// The district, once the feed has brought it.
pub(super) fn district(catalogue: &Catalogue) -> Result<&District, Problem> {
    catalogue.district.as_ref().ok_or_else(Problem::not_ready)
}

/// A sitting that the candidate of a token may see.
pub(super) fn sitting_of<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    id: SittingId,
    candidate: &Candidate,
    claims: &Claims,
) -> Result<&'a Sitting, Problem> {
    if claims
        .attempt
        .as_ref()
        .is_some_and(|attempt| attempt.sitting == id)
    {
        return sitting_sat(catalogue, id);
    }
    let sitting = catalogue.sittings.get(&id);
    let theirs = sitting
        .filter(|sitting| eligibility::is_theirs(catalogue, backend.attempts().table(), sitting, candidate));
    theirs.ok_or_else(|| Problem::no_such_sitting(id))
}

/// The sitting of an attempt: its token proves that there is one, so that a node without it has only not heard of it yet.
pub(super) fn sitting_sat(catalogue: &Catalogue, id: SittingId) -> Result<&Sitting, Problem> {
    let sitting = catalogue.sittings.get(&id);
    sitting.ok_or_else(|| Problem::no_sitting_yet(id))
}

/// The candidate of a token, as this district knows them.
pub(super) fn candidate<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    claims: &Claims,
) -> Result<&'a Candidate, Problem> {
    let candidate = eligibility::candidate(catalogue, backend.attempts().table(), claims.candidate);
    candidate.ok_or_else(Problem::not_registered)
}

/// Refuses an attempt that is sat in another district, unless this node was told of its candidate: what is saved here would
/// not be heard of there.
pub(super) fn of_this_district(catalogue: &Catalogue, claims: &Claims) -> Result<(), Problem> {
    let is_ours = district(catalogue)?.id == claims.district;
    if is_ours || catalogue.knows(claims.candidate) {
        Ok(())
    } else {
        Err(Problem::not_registered())
    }
}

/// Refuses a paper that was withdrawn.
pub(super) fn not_withdrawn(catalogue: &Catalogue, paper: PaperRef) -> Result<(), Problem> {
    match catalogue.withdrawn.get(&paper) {
        Some(reason) => Err(Problem::withdrawn(paper, reason)),
        None => Ok(()),
    }
}

/// What is known of a sitting's paper.
pub(super) fn notice<'a>(catalogue: &'a Catalogue, sitting: &Sitting) -> Result<&'a PaperNotice, Problem> {
    let notice = catalogue.papers.get(&sitting.paper);
    notice.ok_or_else(|| Problem::no_paper(sitting.paper))
}

//! The state that every handler of the candidates' API receives.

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
    totals::TotalFetcher, whereabouts::SeatFinder,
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
    service::{Service, Stalling},
    ship::Ship,
    uplink::Uplink,
};

/// The handlers' access to the node's components. Clones share their state.
#[derive(Clone)]
pub struct Backend {
    deps: Arc<Deps>,
    endorsement: Option<Arc<SignedEndorsement>>,
    photos: Option<Photos>,
    hall: Option<Service>,
    seat_finder: Option<Arc<SeatFinder>>,
    total_fetcher: Option<Arc<TotalFetcher>>,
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
            total_fetcher: None,
            contacts: FirstContacts::default(),
        }
    }

    /// Adds this node's endorsement by the cluster, which is sent with every receipt.
    #[must_use]
    pub fn endorsed(self, endorsement: SignedEndorsement) -> Self {
        Self {
            endorsement: Some(Arc::new(endorsement)),
            ..self
        }
    }

    #[must_use]
    pub fn with_photos(self, photos: Photos) -> Self {
        Self {
            photos: Some(photos),
            ..self
        }
    }

    /// Enables the hall page, whose requests `service` handles.
    #[must_use]
    pub fn with_hall(self, service: Service) -> Self {
        Self {
            hall: Some(service),
            ..self
        }
    }

    /// Enables asking the centre where a candidate who is unknown here is seated, and for totals.
    #[must_use]
    pub fn with_uplink(self, uplink: Uplink) -> Self {
        Self {
            total_fetcher: Some(Arc::new(TotalFetcher::new(uplink.clone()))),
            seat_finder: Some(Arc::new(SeatFinder::new(uplink))),
            ..self
        }
    }

    /// Adds the record of the peers that joined before this node and with which it has never caught up.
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

    pub(super) fn total_fetcher(&self) -> Option<&TotalFetcher> {
        self.total_fetcher.as_deref()
    }

    /// Removes and returns the hall service. Only the router needs it, and each request clones the rest of the backend.
    pub(super) fn take_hall(&mut self) -> Option<Service> {
        self.hall.take()
    }

    /// Notes that another computer has connected from `address`.
    pub(super) fn note_visitor(&self, address: std::net::IpAddr) {
        if let Some(service) = &self.hall {
            service.note_visitor(address);
        }
    }

    /// Raises or ends the alarm about stalled connections.
    pub(super) fn note_stalling(&self, stalling: Option<Stalling>) {
        if let Some(service) = &self.hall {
            service.note_stalling(stalling);
        }
    }

    pub(super) fn photos(&self) -> Option<&Photos> {
        self.photos.as_ref()
    }

    pub fn endorsement(&self) -> Option<&SignedEndorsement> {
        self.endorsement.as_deref()
    }

    pub fn attempts(&self) -> &Attempts {
        &self.deps.attempts
    }

    pub fn feed(&self) -> &Feed {
        &self.deps.feed
    }

    pub fn limiter(&self) -> &Arc<Limiter> {
        &self.deps.limiter
    }

    pub(super) fn admission(&self) -> &Admission {
        &self.deps.admission
    }

    /// Returns the cache that validates candidates' tokens.
    pub(super) fn tokens(&self) -> &Verified {
        &self.deps.tokens
    }

    pub(super) fn metrics(&self) -> &HttpMetrics {
        &self.deps.metrics
    }

    pub fn settings(&self) -> &Settings {
        &self.deps.settings
    }

    /// Returns the current district time.
    pub fn when(&self) -> When {
        self.deps.attempts.when()
    }

    /// Returns whether the centre has the record at `sequence` of `log`. A log that was removed from this disk had been
    /// delivered completely.
    pub fn is_delivered(&self, log: &LogId, sequence: Sequence) -> bool {
        let gone = || self.deps.on_disk.copies.removed().get(log);
        self.deps.ship.delivered(log, sequence) || gone().is_some_and(|gone| sequence <= gone.head.sequence)
    }

    pub(super) fn gossip(&self) -> &Gossip {
        &self.deps.gossip
    }

    pub fn token(&self, district: &District, claims: &Claims) -> Result<String, Problem> {
        tokens::seal(&district.token_key, claims).map_err(Problem::from)
    }

    /// Returns the expiry for a token issued at `now`: `token_hours` after the later of `now` and the attempt's
    /// `deadline`, which leaves time to send the remaining answers.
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

/// Returns the keys under which candidates' tokens are accepted.
pub fn token_keys(catalogue: &Catalogue) -> Result<Keys<'_>, Problem> {
    Ok(Keys {
        own: &district(catalogue)?.token_key,
        former: &catalogue.former_keys,
    })
}

/// Returns the district, or a "not ready" problem if the feed has not delivered it yet or this node was removed.
pub(super) fn district(catalogue: &Catalogue) -> Result<&District, Problem> {
    catalogue.district.as_ref().ok_or_else(Problem::not_ready)
}

/// Returns the sitting `id` if the token is for an attempt in it, or if it covers the sitting and the candidate is
/// eligible.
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
        return sitting_of_attempt(catalogue, id);
    }
    let sitting = catalogue.sittings.get(&id);
    let theirs = sitting
        .filter(|sitting| claims.covers(sitting, catalogue.original_of(id)))
        .filter(|sitting| eligibility::is_theirs(catalogue, backend.attempts().table(), sitting, candidate));
    theirs.ok_or_else(|| Problem::no_such_sitting(id))
}

/// Returns the sitting of an attempt. The attempt's token proves that the sitting exists, so if it is missing, the
/// problem says that this node has not received it yet.
pub(super) fn sitting_of_attempt(catalogue: &Catalogue, id: SittingId) -> Result<&Sitting, Problem> {
    let sitting = catalogue.sittings.get(&id);
    sitting.ok_or_else(|| Problem::no_sitting_yet(id))
}

/// Returns the candidate that `claims` names, or a "not registered" problem if this node does not know them.
pub(super) fn candidate<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    claims: &Claims,
) -> Result<&'a Candidate, Problem> {
    let candidate = eligibility::candidate(catalogue, backend.attempts().table(), claims.candidate);
    candidate.ok_or_else(Problem::not_registered)
}

/// Refuses a token from another district, unless its candidate is in one of this node's exams. Answers
/// saved here would never reach the other district's nodes.
pub(super) fn check_district(catalogue: &Catalogue, claims: &Claims) -> Result<(), Problem> {
    let is_ours = district(catalogue)?.id == claims.district;
    if is_ours || catalogue.knows(claims.candidate) {
        Ok(())
    } else {
        Err(Problem::not_registered())
    }
}

/// Refuses a token whose access code was replaced. Every request but a save must pass this.
pub(super) fn check_code(catalogue: &Catalogue, claims: &Claims) -> Result<(), Problem> {
    if catalogue.is_code_replaced(claims) {
        return Err(Problem::code_replaced());
    }
    Ok(())
}

pub(super) fn not_withdrawn(catalogue: &Catalogue, paper: PaperRef) -> Result<(), Problem> {
    match catalogue.withdrawn.get(&paper) {
        Some(reason) => Err(Problem::withdrawn(paper, reason)),
        None => Ok(()),
    }
}

/// Returns the metadata of the sitting's paper, or a "no paper" problem.
pub(super) fn notice<'a>(catalogue: &'a Catalogue, sitting: &Sitting) -> Result<&'a PaperNotice, Problem> {
    let notice = catalogue.papers.get(&sitting.paper);
    notice.ok_or_else(|| Problem::no_paper(sitting.paper))
}

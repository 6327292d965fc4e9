//! Tells a node where somebody is seated who has come to it by mistake. Only the right access code gets an answer, so a node learns
//! nothing of other sites but what a candidate brings on their own admit card.

use std::time::Duration;

use daemon::Clock;
use link::FramedStream;
use protocol::{
    hash::Hash,
    ids::{CandidateId, NodeId},
    site::Site,
    time::Instant,
    wire::whereabouts::Whereabouts,
};
use state::State;

use super::{Gateway, ServeError, access};

/// Every answer takes so long, whether or not the number exists. Looking one up may read the disk.
const ANSWER_AFTER: Duration = Duration::from_millis(50);

/// Questions of one node in a minute. The stream of a further one is dropped.
const QUESTIONS_MAX: usize = 600;

impl Gateway {
    pub(super) async fn whereabouts(
        &self,
        node: NodeId,
        (candidate, code_hash): (CandidateId, Hash),
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let (inner, now) = (&self.inner, self.now());
        let due = tokio::time::Instant::now() + ANSWER_AFTER;
        let is_allowed = inner
            .questions
            .try_acquire(node, QUESTIONS_MAX, inner.clock.monotonic_ms());
        let Some(site) = access::site_of(&inner.centre, node).filter(|_| is_allowed) else {
            return Ok(());
        };
        let answer = inner.centre.read(|state| {
            // This type compares in constant time.
            let is_right = state
                .code_hash(candidate)
                .is_some_and(|own| blake3::Hash::from(own.0) == code_hash.0);
            is_right
                .then(|| seated_elsewhere(state, candidate, site, now))
                .flatten()
        });
        tokio::time::sleep_until(due).await;
        self.send(&mut stream, &answer).await?;
        Ok(stream.finish()?)
    }
}

/// The place of the first sitting that they can still begin, unless `here` serves it.
fn seated_elsewhere(state: &State, id: CandidateId, here: Site, now: Instant) -> Option<Whereabouts> {
    let listed = state.entrants(id).filter(|one| !one.is_removed);
    let ahead = listed.filter_map(|one| {
        let all = state
            .terms_in(one.district)
            .map(|terms| state.terms_for(terms.planned, id, one.district));
        let theirs =
            all.filter(|terms| terms.takes_place() && now < terms.closes() && terms.includes(id, one.group));
        Some((theirs.map(|terms| terms.opens()).min()?, one))
    });
    let (_, one) = ahead.min_by_key(|(opens, _)| *opens)?;
    if state.site_of_candidate(one.group.exam(), id)? == here {
        return None;
    }
    let (seat, mut place) = (
        state.seat_of(&one).cloned().unwrap_or_default(),
        Whereabouts::default(),
    );
    place.district.clone_from(&state.district(one.district)?.name);
    if let Some(venue) = state.venue(one.district, &seat.hall.centre) {
        place.address.clone_from(&venue.address);
    }
    (place.venue, place.hall, place.seat) = (seat.hall.centre, seat.hall.name, seat.label);
    Some(place)
}

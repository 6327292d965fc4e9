//! Tells a node the right venue and seat of a candidate who has come to the wrong site. Only the correct access code
//! gets an answer, so a node learns nothing about other sites beyond what is on that candidate's admit card.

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

/// No answer is sent sooner than this after its query, so that timing does not reveal whether a candidate's number
/// exists. A lookup may read the disk.
const ANSWER_AFTER: Duration = Duration::from_millis(50);

/// The maximum number of queries per node per minute. Beyond it, the stream is dropped without an answer.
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
            // `blake3::Hash` compares in constant time.
            let is_right = state
                .code_hash(candidate)
                .is_some_and(|own| blake3::Hash::from(own.0) == code_hash.0);
            is_right
                .then(|| seated_elsewhere(state, candidate, site, now))
                .flatten()
        });
        tokio::time::sleep_until(due).await;
        let (place, url) = answer.unzip();
        self.send(&mut stream, &place).await?;
        if let Some(url) = url {
            self.send(&mut stream, &url).await?;
        }
        Ok(stream.finish()?)
    }
}

/// Returns where the candidate is seated for the earliest sitting that they can still begin, and the public URL of a
/// node there if it has one. Returns `None` if there is no such sitting, or if `here` serves it.
fn seated_elsewhere(
    state: &State,
    id: CandidateId,
    here: Site,
    now: Instant,
) -> Option<(Whereabouts, Option<String>)> {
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
    let site = state.site_of_candidate(one.group.exam(), id)?;
    if site == here {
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
    // Admit cards and slips spread the candidates over the nodes in the same way.
    let urls = state.public_urls(site);
    let url = (id.0 as usize)
        .checked_rem(urls.len())
        .and_then(|index| urls.get(index));
    Some((place, url.cloned()))
}

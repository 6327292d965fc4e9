//! Which sites have not delivered a sitting that has ended, and which candidates that leaves unaccounted for.

use protocol::{sitting::Sitting, time::Instant};
use state::{RoaringBitmap, State, deliveries::Shortfall};

/// Returns the sites at which a sitting has ended but which have not delivered its records. A closed sitting has ended
/// everywhere.
pub(crate) fn ended<'a>(state: &'a State, original: &'a Sitting, now: Instant) -> Vec<Shortfall<'a>> {
    let is_closed = state.closing_of(original.id).is_some();
    state.shortfalls(original, |terms| is_closed || terms.ends() <= now)
}

/// Returns the candidates for whom the centre cannot know whether they sat or finished, because their site has not
/// delivered. A site at which somebody still has extra time is left out: it cannot confirm yet, and its counts are
/// current as long as it is connected.
pub(crate) fn undelivered_candidates(state: &State, original: &Sitting, now: Instant) -> RoaringBitmap {
    let all = ended(state, original, now)
        .into_iter()
        .filter(|one| is_over(state, one, now));
    all.fold(RoaringBitmap::new(), |all, one| all | one.candidates)
}

fn is_over(state: &State, shortfall: &Shortfall<'_>, now: Instant) -> bool {
    state.busy_until(shortfall.terms.original, shortfall.terms.site) <= now
        || shortfall.nodes.iter().any(|node| state.left_at(*node).is_some())
}

/// Returns whether a sitting is over everywhere, so that the outcome is known for everybody except the
/// [`undelivered_candidates`].
pub(crate) fn is_accounted_for(state: &State, original: &Sitting, now: Instant) -> bool {
    state.tracks(original)
        && (state.last_close(original) <= now || state.closing_of(original.id).is_some())
        && ended(state, original, now)
            .iter()
            .all(|one| is_over(state, one, now))
}

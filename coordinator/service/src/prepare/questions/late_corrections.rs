//! Warns of key corrections that come too late for a draw. A sealed paper never changes, so it keeps the keys that its
//! sources had at the draw. The warnings name only sources, and are the same for every deal.

use protocol::ids::PaperRef;
use state::State;

use crate::prepare::pools::Pool;

/// Warns if a source of the drawn `paper`, or another version of a source, was corrected after the draw.
pub(crate) fn since_draw_of(state: &State, paper: PaperRef) -> Option<String> {
    // Rulings reach a test's papers whenever they were drawn.
    let number = state
        .draw_of(paper)
        .filter(|_| state.closed_test_of(paper).is_none())?;
    let draw = state.paper_draw(number)?;
    let is_late = |source: &PaperRef| {
        let version = state.paper(*source).map(|row| row.key_version);
        version
            .filter(|version| *version > super::decisions::FIRST_KEY)
            .and_then(|version| state.answer_key(*source, version))
            .is_some_and(|key| key.since > draw.at)
    };
    let mut versions = Pool::of_paper(state, paper).papers(state);
    versions.retain(|source| draw.sources.iter().any(|one| one.paper == source.paper) && is_late(source));
    let names: Vec<_> = versions.iter().map(ToString::to_string).collect();
    (!names.is_empty()).then(|| {
        format!(
            "the key of {} was corrected after paper {paper} was drawn, so that paper may have an old key or a dropped question; draw again, or correct its key after the closing",
            names.join(", ")
        )
    })
}

/// Warns that a correction of `source` does not reach the papers that were already drawn from any version of it.
pub(crate) fn already_drawn_from(state: &State, source: PaperRef) -> Option<String> {
    let draws = Pool::of_paper(state, source)
        .draws(state)
        .into_iter()
        .filter(|(_, draw)| draw.sources.iter().any(|one| one.paper == source.paper));
    let names: Vec<_> = draws
        .flat_map(|(_, draw)| &draw.papers)
        .map(ToString::to_string)
        .collect();
    (!names.is_empty()).then(|| {
        format!(
            "this correction counts for later draws only, and does not change the papers that are drawn already: {}",
            names.join(", ")
        )
    })
}

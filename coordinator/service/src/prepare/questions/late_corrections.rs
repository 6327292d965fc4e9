//! Warns of key corrections that come too late for a draw. A sealed paper never changes, so it keeps the keys that its
//! sources had at the draw. The warnings name only sources, and are the same for every deal.

use protocol::ids::PaperRef;
use state::State;

/// Warns if a source of the drawn `paper`, or another version of a source, was corrected after the draw.
pub(crate) fn since_draw_of(state: &State, paper: PaperRef) -> Option<String> {
    let draw = state.paper_draw(state.draw_of(paper)?)?;
    let is_late = |source: PaperRef, version| {
        version > super::decisions::FIRST_KEY
            && draw.sources.iter().any(|one| one.paper == source.paper)
            && state
                .answer_key(source, version)
                .is_some_and(|key| key.since > draw.at)
    };
    let corrected = state
        .papers()
        .filter(|(source, row)| is_late(*source, row.key_version));
    let names: Vec<_> = corrected.map(|(source, _)| source.to_string()).collect();
    (!names.is_empty()).then(|| {
        format!(
            "the key of {} was corrected after paper {paper} was drawn, so that paper may have an old key or a dropped question; draw again, or correct its key after the closing",
            names.join(", ")
        )
    })
}

/// Warns that a correction of `source` does not reach the papers that were already drawn from any version of it.
pub(crate) fn already_drawn_from(state: &State, source: PaperRef) -> Option<String> {
    let draws = state
        .paper_draws()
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

//! English descriptions of the normalisation method. A board that changes the method after the closing has seen the
//! marks, so such a change gets a line of its own.

use std::collections::BTreeSet;

use exams::edition::Manifest;
use protocol::wording::first_few;

use super::day;
use crate::{
    Inputs, Rules,
    normalisation::{Method, Normalisation},
    publication,
    rules::scale_in_words,
};

pub(super) fn changes(inputs: &Inputs, previous: &Inputs, editions: &[&Manifest]) -> Vec<String> {
    let (mut lines, none) = (Vec::new(), Rules::default());
    if let (Some(method), None) = (&inputs.decisions.normalisation, &previous.decisions.normalisation) {
        lines.push(method_in_words(method));
    }
    let closing_with = |paper: &String| {
        editions
            .iter()
            .find(|one| one.sittings.values().any(|sitting| sitting.paper == *paper))
    };
    let earlier = [&none]
        .into_iter()
        .chain(inputs.rules.iter().map(|one| &one.rules));
    // The versions after these could not change the scale, because a result had fixed it.
    let fixing = inputs.fixed_scale().and(inputs.decisions.fixed_by.first());
    let fixing = fixing.and_then(|one| publication::Manifest::parse(one.manifest.as_bytes()).ok());
    let effective = fixing.map_or(usize::MAX, |manifest| manifest.rules.len());
    for (place, (before, one)) in earlier.zip(&inputs.rules).enumerate().skip(previous.rules.len()) {
        let named: BTreeSet<_> = before.papers.keys().chain(one.rules.papers.keys()).collect();
        let changed = named
            .into_iter()
            .filter(|paper| before.papers.get(*paper) != one.rules.papers.get(*paper));
        let late =
            changed.filter(|paper| closing_with(paper).is_some_and(|closing| closing.edition.at < one.at));
        let mut each: Vec<_> = late
            .map(|paper| {
                format!(
                    "paper {paper} {}",
                    one.rules
                        .papers
                        .get(paper)
                        .map_or("follows the default", |how| how.in_words())
                )
            })
            .collect();
        let is_late = editions
            .first()
            .is_some_and(|closing| closing.edition.at < one.at);
        let [old, new] = [before, &one.rules].map(|rules| rules.scale_after(inputs.signed_scale()));
        if is_late && old != new && place < effective {
            each.push(new.map_or_else(
                || "the scale follows the exam's older method".into(),
                |papers| format!("the scale is {}", scale_in_words(&papers)),
            ));
        }
        if one.rules.normalise_anew_after > before.normalise_anew_after {
            each.push("all papers are normalised anew".into());
        }
        if !each.is_empty() {
            lines.push(format!(
                "the normalisation was changed after the closing, by {}, {}: {}",
                one.by,
                day(one.at),
                each.join("; ")
            ));
        }
    }
    lines
}

fn method_in_words(method: &Normalisation) -> String {
    match method.method {
        Method::AsScored => {
            "the marks on each paper count as they are, unless the rules say otherwise".into()
        }
        // The count is also 0 if the exam is too old to have a record of its draws.
        Method::Mean if method.by_lot.is_empty() && method.placed_by_hand == 0 => {
            "the shifts do not count as drawn by lot".into()
        }
        Method::Mean if method.by_lot.is_empty() => format!(
            "not all shifts count as drawn by lot; candidates whose sitting was not drawn: {}",
            method.placed_by_hand
        ),
        Method::Mean => format!(
            "papers whose shifts were drawn by lot: {}; candidates whose sitting was not drawn: {}",
            first_few(&method.by_lot, usize::MAX),
            method.placed_by_hand
        ),
    }
}

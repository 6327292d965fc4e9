//! Checks the cancellations `spread` (a dropped question's marks go to the rest of its section) and `attempted` (a
//! bonus only for those who attempted it) after all rows are applied. Each medium's key is corrected with its own list
//! of cancellations, but a paper stores only one list.

use papers::{AnswerKey, Cancellation, Cancellations, KeyRules, answer_key::ItemStatus};
use protocol::ids::ItemNo;

use super::Correction;
use crate::fault::{ImportErrors, Problem};

/// Merges the `spread` and `attempted` cancellations of all mediums' keys. Adds an error for each question on which the
/// keys disagree, or whose marks cannot be spread because nothing else in its section counts.
pub(super) fn merged(all: &[&Correction<'_>], errors: &mut ImportErrors) -> Cancellations {
    let mut merged = Cancellations::default();
    for (no, rule) in all.iter().flat_map(|one| rules(one).items()) {
        if let Some(cancellation) = rule.cancellation {
            merged.insert(no, cancellation);
        }
    }
    for no in merged.spread.union(&merged.attempted) {
        if let Some((column, why)) = all.iter().find_map(|one| fault(rules(one), &merged, *no)) {
            let own = all.iter().filter_map(|one| one.item_lines.get(no)).max();
            // This file may have no row for the question: an earlier file spread its marks, and this one drops the rest
            // of its section. The error then goes to the last row that names a question.
            let line = own.or_else(|| all.iter().flat_map(|one| one.item_lines.values()).max());
            let problem = Problem::Message(format!("question {no} {why}"));
            errors.add(line.copied().unwrap_or_default(), column, &problem);
        }
    }
    merged
}

fn rules<'a>(one: &'a Correction<'_>) -> KeyRules<'a> {
    KeyRules {
        key: &one.key,
        cancellations: &one.cancellations,
    }
}

/// Returns the column and the message if the cancellation of question `no` is invalid in the key `own`.
fn fault(own: KeyRules<'_>, merged: &Cancellations, no: ItemNo) -> Option<(&'static str, &'static str)> {
    let rule = own.item(no)?;
    if rule != merged.rule(no, rule.key) {
        return Some(if rule.key.standing == ItemStatus::Dropped {
            (
                "dropped",
                "would be spread in one medium and only dropped in another; write the same word for both",
            )
        } else {
            (
                "bonus",
                "would be a bonus for everybody in one medium and only if attempted in another; write the same word for both",
            )
        });
    }
    let why =
        "cannot be spread, because no other question of its section would count; drop it, or make it a bonus";
    (rule.cancellation == Some(Cancellation::Spread) && !has_rest(own.key, no)).then_some(("dropped", why))
}

fn has_rest(key: &AnswerKey, no: ItemNo) -> bool {
    let section_of = |no: &ItemNo| key.sections.iter().position(|one| one.items.contains(no));
    let section = section_of(&no);
    !key.max_of(key.items.keys().filter(|other| section_of(other) == section))
        .is_zero()
}

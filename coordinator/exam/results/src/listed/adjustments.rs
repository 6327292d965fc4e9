//! English descriptions of the orders that annul attempts, award extra marks, or revoke such an order.

use std::collections::BTreeMap;

use papers::plural;
use protocol::ids::CandidateId;

use super::{all_of, day, grouped};
use crate::{Adjustments, Decisions, Effect, ListedAdjustment, Points, Results, Table};

/// Describes what an order does, without its candidates. For example:
/// `revocation of order 2, the award of 1 to 5 marks`.
pub fn title(all: &Adjustments, effect: &Effect) -> String {
    match effect {
        Effect::Annul { sitting, place, .. } if place.is_empty() => format!("annulment of sitting {sitting}"),
        Effect::Annul { sitting, place, .. } => format!("annulment of sitting {sitting} at {place}"),
        Effect::Award(each) => {
            let [least, most] =
                [each.values().min(), each.values().max()].map(|one| one.copied().unwrap_or_default());
            if least == most {
                format!("award of {}", marks(most))
            } else {
                format!("award of {least} to {most} marks")
            }
        }
        Effect::Revoke(number) => match all.get(*number) {
            Some(ended) => format!(
                "revocation of order {number}, the {}",
                title(all, &ended.order.effect)
            ),
            None => format!("revocation of order {number}"),
        },
    }
}

/// Describes what an annulment or an award does for `candidate`, without revealing the marks of other candidates.
pub fn title_for(all: &Adjustments, effect: &Effect, candidate: CandidateId) -> String {
    effect
        .marks_for(candidate)
        .map_or_else(|| title(all, effect), |own| format!("award of {}", marks(own)))
}

/// Returns a line that names every candidate who qualifies only because of awarded marks, or `None` if there are none.
pub fn qualified_by_awards(table: &Table, results: &Results) -> Option<String> {
    let rows = table.entries().iter().zip(&results.rows);
    let found = rows.filter(|(_, row)| row.qualifies_only_by_awards());
    let found: Vec<_> = found.map(|(entry, _)| entry.candidate).collect();
    (!found.is_empty()).then(|| format!("qualified only by awarded marks: {}", all_of(found.iter())))
}

/// Describes the adjustments that `now` has and `before` lacks, and names every candidate.
pub(super) fn since(now: &Decisions, before: &Decisions) -> Vec<String> {
    let (all, mut lines) = (&now.adjustments, Vec::new());
    for ListedAdjustment {
        number,
        order,
        revocation,
    } in all.all().skip(before.adjustments.as_slice().len())
    {
        let parts = match &order.effect {
            Effect::Award(each) => by_amount(each),
            effect @ (Effect::Annul { .. } | Effect::Revoke(_)) => {
                let whom = all_of(all.target_of(effect).candidates().iter());
                vec![format!("{}, for {whom}", title(all, effect))]
            }
        };
        let fate = revocation.map_or("", |_| " (revoked)");
        let approval = format!("by {}, {}: {}", order.by, day(order.at), order.reason);
        lines.extend(
            parts
                .iter()
                .map(|part| format!("order {number}{fate}: {part}, {approval}")),
        );
    }
    lines
}

/// Describes an award with one line for each amount, the rarest first, so that one large award cannot hide in a long
/// list of small ones.
fn by_amount(each: &BTreeMap<CandidateId, Points>) -> Vec<String> {
    grouped(each.iter().map(|(id, own)| (*id, marks(*own))))
        .map(|(whom, marks)| format!("award of {marks} to {whom}"))
        .collect()
}

fn marks(amount: Points) -> String {
    plural::counted(amount, "mark", "marks")
}

//! Warnings about scores that scoring again would not remove.

use std::collections::BTreeMap;

use cluster::raft::{Centre, StateDiskError};
use ops_api::{ScoreWarning, WarningKind};
use protocol::{amendment::Replacement, ids::SittingId, merge::LatePolicy, sitting::Sitting};
use state::{
    ScoreSetKey, State, Terms,
    irregularities::{Irregularity, Kind},
};

use super::{affected::Affected, orders::Orders};
use crate::{
    mark::scoring::{score_pages, scorer::RowsChecksum},
    query::CANDIDATES_AT_ONCE,
};

const MAXIMA_NAMED_MAX: usize = 5;

/// The facts that can be read from a set's stored rows without rescoring.
#[derive(Debug, Default)]
pub(super) struct Stored {
    pub(super) checksum: RowsChecksum,
    under_review: Affected,
    renamed: Affected,
    by_maximum: BTreeMap<String, Affected>,
    orders: Option<Orders>,
}

impl Stored {
    pub(super) fn read(centre: &Centre, set: ScoreSetKey) -> Result<Self, StateDiskError> {
        let mut stored = Self {
            orders: centre.read(|state| Orders::of(state, set.sitting)),
            ..Self::default()
        };
        for rows in score_pages::pages(centre, set, CANDIDATES_AT_ONCE)? {
            for row in &rows {
                stored.checksum.add(row);
                stored
                    .by_maximum
                    .entry(row.max.clone())
                    .or_default()
                    .add(row.candidate);
                if row.review > 0 {
                    stored.under_review.add(row.candidate);
                }
            }
            centre.read(|state| {
                let exam = state.sitting(set.sitting).and_then(Sitting::exam);
                let listed = rows.iter().filter_map(|row| state.entrant(exam, row.candidate));
                for current in listed {
                    if let Some(orders) = &mut stored.orders {
                        orders.add(&current);
                    }
                    if current.is_removed {
                        continue;
                    }
                    let sat = state
                        .person(set.sitting, current.id)
                        .filter(|_| !state.is_name_corrected(set.sitting, current.id));
                    if sat.is_some_and(|sat| sat.name != current.name || sat.roll != current.roll) {
                        stored.renamed.add(current.id);
                    }
                }
            });
        }
        Ok(stored)
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = ScoreWarning> {
        let review = self.under_review.any().map(|who| {
            let text =
                format!("the marks of {who} are incomplete: a person must still mark or decide an answer");
            ScoreWarning::new(WarningKind::Review, text)
        });
        let renamed = self.renamed.any().map(|who| {
            let text =
                format!("the roster has another name or roll number for {who}; the results name who sat");
            ScoreWarning::new(WarningKind::Roster, text)
        });
        let maxima = (self.by_maximum.len() > 1).then(|| {
let groups: Vec<_> = self.by_maximum.iter().take(MAXIMA_NAMED_MAX).map(|(max, who)| format!("{max} for {who}")).collect();
let text = format!("the merit list ranks totals, but electives give different maxima: {}. If a question of one elective was dropped, make it a bonus instead", groups.join("; "));
ScoreWarning::new(WarningKind::Maximum, text)
});
        let orders = self.orders.as_ref().and_then(Orders::warning);
        review.into_iter().chain(renamed).chain(maxima).chain(orders)
    }
}

/// Returns warnings about the board's decisions on a sitting: a withdrawn paper, cancellations, reserves and resits.
pub(crate) fn of_board(state: &State, id: SittingId) -> Vec<ScoreWarning> {
    let Some(sitting) = state.sitting(id) else {
        return Vec::new();
    };
    let places = |of: &Sitting, is_so: fn(&Terms<'_>) -> bool| {
        let names: Vec<String> = state
            .all_terms(of)
            .filter(|terms| {
                is_so(terms) && (terms.site.venue.is_none() || !is_so(&state.terms(of, terms.district)))
            })
            .map(|terms| state.site_name(terms.site))
            .collect();
        (!names.is_empty()).then(|| names.join(", "))
    };
    let mut warnings = Vec::from_iter(withdrawal(state, id));
    let mut warn = |kind, text: String| warnings.push(ScoreWarning::new(kind, text));
    if let Some(places) = places(sitting, |terms| {
        terms.is_cancelled() && (terms.is_selected() || terms.original == terms.planned.id)
    }) {
        warn(
            WarningKind::Cancelled,
            format!("it was cancelled in {places}; merit lists leave these results out"),
        );
    }
    for reserve in state.reserves_of(id) {
        if let Some(places) = places(reserve, |terms| terms.amendment.reserve == Some(terms.planned.id)) {
            warn(
                WarningKind::Reserve,
                format!(
                    "{places} got the reserve paper {}; who began on it has their results under sitting {}",
                    reserve.paper, reserve.id
                ),
            );
        }
    }
    let own = state.original_of(id).map_or(id, |original| original.id);
    for other in state.sittings() {
        match state.replacement(other.id) {
            Some(Replacement::Resit { original, .. }) if other.id == own => warn(
                WarningKind::Resit,
                format!("sitting {own} is a resit, and is ranked within sitting {original}"),
            ),
            Some(Replacement::Resit { original, candidates })
                if *original == own && state.all_terms(other).any(|terms| !terms.is_cancelled()) =>
            {
                warn(
                    WarningKind::Resit,
                    format!(
                        "sitting {} is a resit for {} of its candidates; in merit lists it counts for those who sat it",
                        other.id,
                        candidates.len()
                    ),
                );
            }
            Some(_) | None => {}
        }
    }
    warnings
}

fn withdrawal(state: &State, sitting: SittingId) -> Option<ScoreWarning> {
    let planned = state.sitting(sitting).filter(|one| {
        state
            .all_terms(one)
            .all(|terms| state.ended_early(&terms).is_none())
    });
    let paper = planned?.paper;
    let text = format!(
        "its paper {paper} was withdrawn: {}",
        state.withdrawal(paper)?.reason
    );
    Some(ScoreWarning::new(WarningKind::Withdrawn, text))
}

/// Returns a warning if `set` treats late answers differently from the sitting's current set.
pub(super) fn policy(state: &State, set: ScoreSetKey) -> Option<ScoreWarning> {
    let current = state.current_scores(set.sitting)?.policy;
    let text = match current {
        LatePolicy::CountLate => "the scores that stand count late answers, and these do not",
        LatePolicy::InTimeOnly => "these scores count late answers, and those that stand do not",
    };
    (current != set.policy).then(|| ScoreWarning::new(WarningKind::Policy, text))
}

/// Returns warnings about irregularities that may have affected these scores. In an exam, irregularities from before
/// the latest edition (closing or exception) count as settled.
pub(super) fn irregular(state: &State, set: ScoreSetKey) -> Vec<ScoreWarning> {
    let exam = state.sitting(set.sitting).and_then(Sitting::exam);
    let settled = exam.and_then(|exam| Some(state.editions(exam).next_back()?.edition.at));
    let matters = |one: &&Irregularity| {
        one.sitting == set.sitting
            && settled.is_none_or(|at| at < one.last)
            && (one.kind != Kind::LateAfterKey || set.policy == LatePolicy::CountLate)
    };
    let all = state.irregularities().filter(matters);
    all.map(|one| ScoreWarning::new(WarningKind::Irregular, one.text()))
        .collect()
}

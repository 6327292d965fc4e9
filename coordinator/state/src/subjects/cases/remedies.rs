//! Which cases the board has decided, by the resits, orders and dismissals that exist.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{amendment::Replacement, ids::CandidateId, sitting::Sitting};

use super::{Case, Decision, Kind};
use crate::{
    state::State,
    subjects::results::{Approved, Order},
};

/// What was done for the candidates of one sitting.
pub(super) struct Remedies<'a> {
    state: &'a State,
    resits: Vec<(&'a Sitting, &'a BTreeSet<CandidateId>)>,
    /// The last that names each.
    orders: BTreeMap<CandidateId, &'a Approved<Order>>,
}

impl<'a> Remedies<'a> {
    pub(super) fn of(state: &'a State, sitting: &Sitting) -> Self {
        let resits = state
            .sittings()
            .filter_map(|one| match state.replacement(one.id)? {
                Replacement::Resit { original, candidates } if *original == sitting.id => {
                    Some((one, candidates))
                }
                Replacement::Resit { .. } | Replacement::Reserve { .. } => None,
            });
        let orders = sitting.exam().into_iter().flat_map(|exam| state.orders_of(exam));
        Self {
            state,
            resits: resits.collect(),
            orders: orders
                .flat_map(|order| order.value.candidates.iter().map(move |id| (*id, order)))
                .collect(),
        }
    }

    /// A resit does not settle unfair means, a lead or a start at the wrong place: one for a whole district would hide them.
    pub(super) fn settle(&self, case: &mut Case<'a>) {
        let is_cheating =
            case.kind.is_suspicion() || matches!(case.kind, Kind::SatTwice | Kind::SatElsewhere);
        let remedy = |id: &CandidateId| {
            // A reinstatement clears somebody of what they did before it. It makes up for nothing that they lost.
            let is_accused = is_cheating || case.kind == Kind::Conduct;
            let settles = |order: &&Approved<Order>| {
                order.value.kind != exams::Hold::Reinstate || (is_accused && case.at < order.at)
            };
            let order = self.orders.get(id).copied().filter(settles).map(Decision::Order);
            let takes_place = |resit| {
                let site = self.state.terms_for(resit, *id, case.id.district).site;
                self.state.selected(resit, site).takes_place()
            };
            let resit = self
                .resits
                .iter()
                .rfind(|(resit, named)| !is_cheating && named.contains(id) && takes_place(resit));
            order.or(resit.map(|(resit, _)| Decision::Resit(resit.id)))
        };
        let unsettled: Vec<_> = case
            .candidates
            .iter()
            .filter(|id| remedy(id).is_none())
            .copied()
            .collect();
        let decision = if unsettled.is_empty() {
            case.candidates.first().and_then(remedy)
        } else {
            let dismissals = &self.state.subjects.cases.dismissals;
            dismissals.get(&case.id.key()).map(Decision::Dismissed)
        };
        (case.unsettled, case.decision) = (unsettled, decision);
    }
}

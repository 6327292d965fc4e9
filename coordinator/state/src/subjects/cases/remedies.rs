//! Determines which cases are decided by the existing resits, orders and dismissals, and how a further order would
//! affect them.

use std::collections::BTreeSet;

use exams::{Hold, StandingOrders};
use protocol::{amendment::Replacement, exam::ExamId, ids::CandidateId, sitting::Sitting, time::Instant};

use super::{Case, CaseId, Kind, Resolution};
use crate::{
    state::State,
    subjects::results::{GivenOrder, ORDER_CASES_MAX, Order},
};

/// The effect of an order on one case, for some of the order's candidates.
#[derive(Debug, Clone)]
pub struct OrderedCase {
    pub id: CaseId,
    pub kind: Kind,
    /// The case's candidates to whom `is_decided` applies.
    pub candidates: Vec<CandidateId>,
    /// Whether the order decides the case for these candidates. If not, the case is open for them afterwards.
    pub is_decided: bool,
    /// Whether the case was open for any of these candidates before the order.
    pub was_open: bool,
}

/// The resits and orders that can decide the cases of one sitting.
pub(super) struct Remedies<'a> {
    state: &'a State,
    resits: Vec<(&'a Sitting, &'a BTreeSet<CandidateId>)>,
    orders: StandingOrders<GivenOrder<'a>>,
}

impl State {
    /// Returns the cases that a new order should name.
    ///
    /// An order to withhold or disqualify names its candidates' cases (at most the `ORDER_CASES_MAX` gravest), except
    /// those ended by a resit or a dismissal. A reinstatement names none: it may concern only missing documents, and
    /// must not clear the candidate of anything else.
    pub fn cases_to_name(&self, exam: ExamId, order: &Order, now: Instant) -> BTreeSet<CaseId> {
        match order.kind {
            Hold::Reinstate => return BTreeSet::new(),
            Hold::Withhold | Hold::Disqualify => {}
        }
        let mut gravest_first = BTreeSet::new();
        for sitting in self.originals_in(exam) {
            let remedies = Remedies::of(self, sitting);
            for case in self.cases(sitting, now) {
                let needs_order = |id: &CandidateId| {
                    order.candidates.contains(id)
                        && remedies.orders.would_stand(order.kind, *id)
                        && remedies.resit(&case, *id).is_none()
                };
                if remedies.dismissal(&case).is_none() && case.candidates.iter().any(needs_order) {
                    gravest_first.insert((case.kind, case.id));
                }
            }
        }
        gravest_first
            .into_iter()
            .take(ORDER_CASES_MAX)
            .map(|(_, id)| id)
            .collect()
    }

    /// Previews the order `new`: returns its candidates' cases that it would decide or leave open, gravest first.
    pub fn cases_after_order(&self, exam: ExamId, new: GivenOrder<'_>) -> Vec<OrderedCase> {
        let (order, mut found) = (&new.order.value, Vec::new());
        for sitting in self.originals_in(exam) {
            let mut after = Remedies::of(self, sitting);
            after.orders.add(order.kind, &order.candidates, new);
            for case in self.cases(sitting, new.order.at) {
                let (mut decided, mut open) = (Vec::new(), Vec::new());
                for id in case.candidates.iter().filter(|id| order.candidates.contains(id)) {
                    match after.remedy(&case, *id).or_else(|| after.dismissal(&case)) {
                        Some(Resolution::Order(one)) if std::ptr::eq(one, new.order) => decided.push(*id),
                        Some(_) => {}
                        None => open.push(*id),
                    }
                }
                let groups = [(decided, true), (open, false)]
                    .into_iter()
                    .filter(|(some, _)| !some.is_empty());
                found.extend(groups.map(|(candidates, is_decided)| {
                    OrderedCase {
                        id: case.id,
                        kind: case.kind,
                        was_open: case.decision.is_none()
                            && candidates
                                .iter()
                                .any(|id| case.unsettled.binary_search(id).is_ok()),
                        candidates,
                        is_decided,
                    }
                }));
            }
        }
        found.sort_by_key(|one| (one.kind, one.id));
        found
    }
}

impl<'a> Remedies<'a> {
    pub(super) fn of(state: &'a State, sitting: &Sitting) -> Self {
        let resits = state
            .registry
            .amendments
            .replacements
            .range(..)
            .filter_map(|(id, one)| match one {
                Replacement::Resit { original, candidates } if *original == sitting.id => {
                    Some((state.sitting(*id)?, candidates))
                }
                Replacement::Resit { .. } | Replacement::Reserve { .. } => None,
            });
        Self {
            state,
            resits: resits.collect(),
            orders: sitting.exam().map_or_default(|exam| state.standing_orders(exam)),
        }
    }

    pub(super) fn settle(&self, case: &mut Case<'a>) {
        let unsettled: Vec<_> = case
            .candidates
            .iter()
            .copied()
            .filter(|id| self.remedy(case, *id).is_none())
            .collect();
        let decision = if unsettled.is_empty() {
            case.candidates.first().and_then(|id| self.remedy(case, *id))
        } else {
            self.dismissal(case)
        };
        (case.unsettled, case.decision) = (unsettled, decision);
    }

    fn remedy(&self, case: &Case<'_>, id: CandidateId) -> Option<Resolution<'a>> {
        let order = self.orders.get(id).filter(|given| decides(*given, case));
        order
            .map(|given| Resolution::Order(given.order))
            .or_else(|| self.resit(case, id))
    }

    /// Returns the latest resit that settles `case` for this candidate. A resit never settles a case of possible
    /// cheating, because a resit for a whole district would otherwise hide such cases.
    fn resit(&self, case: &Case<'_>, id: CandidateId) -> Option<Resolution<'a>> {
        let takes_place = |resit| {
            let site = self.state.terms_for(resit, id, case.id.district).site;
            self.state.selected(resit, site).takes_place()
        };
        let found = self
            .resits
            .iter()
            .rfind(|(resit, named)| !is_cheating(case.kind) && named.contains(&id) && takes_place(resit));
        found.map(|(resit, _)| Resolution::Resit(resit.id))
    }

    fn dismissal(&self, case: &Case<'_>) -> Option<Resolution<'a>> {
        self.state
            .subjects
            .cases
            .dismissals
            .get(&case.id.key())
            .map(Resolution::Dismissed)
    }
}

fn decides(GivenOrder { order, cases }: GivenOrder<'_>, case: &Case<'_>) -> bool {
    match (cases, order.value.kind) {
        (Some(named), _) => named.contains(&case.id),
        // Orders from before cluster level 10 name no cases. They keep their old effect, so that an upgrade reopens no
        // case.
        (None, Hold::Withhold | Hold::Disqualify) => true,
        (None, Hold::Reinstate) => {
            (is_cheating(case.kind) || case.kind == Kind::Conduct) && case.at < order.at
        }
    }
}

fn is_cheating(kind: Kind) -> bool {
    kind.is_suspicion() || matches!(kind, Kind::SatTwice | Kind::SatElsewhere)
}

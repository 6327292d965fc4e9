//! Warns that a sitting's stored scores ignore the officers' orders and the removals that its exam's results apply. The
//! warning gives counts and names nobody, because more people may read it than may read the orders.

use std::collections::BTreeSet;

use exams::{Hold, StandingOrders};
use ops_api::{ScoreWarning, WarningKind};
use protocol::ids::{CandidateId, SittingId};
use state::{Entrant, State};

/// Counts the scored candidates of a closed sitting who are named in an order or were removed.
#[derive(Debug)]
pub(super) struct Orders {
    exam: String,
    standing: StandingOrders<()>,
    withheld: u32,
    disqualified: u32,
    removed: u32,
    /// The candidates named by an order that annuls attempts or awards marks.
    named: BTreeSet<CandidateId>,
    adjusted: u32,
}

impl Orders {
    /// Returns `None` unless the sitting belongs to an exam and is closed.
    pub(super) fn of(state: &State, id: SittingId) -> Option<Self> {
        let sitting = state.sitting(id).filter(|_| state.is_closed(id))?;
        let mut standing = StandingOrders::default();
        for order in state.orders_of(sitting.exam()?).map(|approved| &approved.value) {
            standing.add(order.kind, &order.candidates, ());
        }
        Some(Self {
            exam: sitting.exam_name()?.to_owned(),
            standing,
            withheld: 0,
            disqualified: 0,
            removed: 0,
            named: state
                .adjustments_of(sitting.exam()?)
                .flat_map(|one| one.value.candidates())
                .collect(),
            adjusted: 0,
        })
    }

    pub(super) fn add(&mut self, scored: &Entrant<'_>) {
        self.adjusted += u32::from(self.named.contains(&scored.id));
        match self.standing.kind(scored.id) {
            Some(Hold::Withhold) => self.withheld += 1,
            Some(Hold::Disqualify) => self.disqualified += 1,
            Some(Hold::Reinstate) => {}
            None => self.removed += u32::from(scored.is_removed),
        }
    }

    pub(super) fn warning(&self) -> Option<ScoreWarning> {
        let counts = [
            (self.withheld, "withheld"),
            (self.disqualified, "disqualified"),
            (self.removed, "removed"),
            (self.adjusted, "named in an annulment or an award"),
        ];
        let counts = counts.iter().filter(|(count, _)| *count > 0);
        let counts: Vec<String> = counts.map(|(count, what)| format!("{count} {what}")).collect();
        let text = format!(
            "these scores and their merit list take no account of orders and removals ({}); the results of exam {} do",
            counts.join(", "),
            self.exam
        );
        (!counts.is_empty()).then(|| ScoreWarning::new(WarningKind::Orders, text))
    }
}

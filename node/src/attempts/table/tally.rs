//! Totals over all attempts, updated as records are applied. Reports, gossip and the expiry task read them every
//! second, and would otherwise each scan the whole table.

use std::collections::{BTreeSet, HashSet};

use protocol::{
    ids::{AttemptKey, CandidateId, NodeId},
    time::Instant,
    wire::centre::Counts,
};

use crate::attempts::state::AttemptState;

/// What one attempt adds to the totals.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Contribution {
    is_signed_in: bool,
    is_open: bool,
    is_submitted: bool,
    /// The deadline of an unsubmitted attempt, whichever node serves it.
    deadline: Option<Instant>,
}

#[derive(Debug, Default)]
pub(super) struct Tally {
    /// The candidates who have signed in here. A candidate with several exams has a sign-in for each, but counts once.
    signed_in: HashSet<CandidateId>,
    open: u32,
    submitted: u32,
    deadlines: BTreeSet<(Instant, AttemptKey)>,
}

impl Contribution {
    pub(super) fn of(state: &AttemptState, own: NodeId) -> Self {
        // Drills are not counted, because an aborted drill would stay open for ever.
        let is_exam = !state.key.sitting.is_drill();
        let counts_here = is_exam && state.node() == Some(own);
        let is_submitted = state.merged.submission().is_some();
        Self {
            is_signed_in: is_exam && state.signed_in_here,
            is_open: counts_here && !is_submitted && state.merged.started.is_some(),
            is_submitted: counts_here && is_submitted,
            deadline: state.merged.deadline().filter(|_| !is_submitted),
        }
    }
}

impl Tally {
    pub(super) fn replace(&mut self, key: AttemptKey, before: Contribution, after: Contribution) {
        self.signed_in.extend(after.is_signed_in.then_some(key.candidate));
        self.open = self.open + u32::from(after.is_open) - u32::from(before.is_open);
        self.submitted = self.submitted + u32::from(after.is_submitted) - u32::from(before.is_submitted);
        if let Some(deadline) = before.deadline {
            self.deadlines.remove(&(deadline, key));
        }
        self.deadlines
            .extend(after.deadline.map(|deadline| (deadline, key)));
    }

    pub(super) fn counts(&self, acknowledged: u64) -> Counts {
        Counts {
            signed_in: self.signed_in.len() as u32,
            open: self.open,
            submitted: self.submitted,
            acknowledged,
        }
    }

    pub(super) fn past_deadline(&self, now: Instant) -> Vec<AttemptKey> {
        let past = self.deadlines.iter().take_while(|(deadline, _)| *deadline <= now);
        past.map(|(_, key)| *key).collect()
    }
}

//! The final hand-in of each candidate of an unsupervised test ([`protocol::total`]). It has no command: a delivery
//! writes it, so it is committed before any coordinator can score it.
//!
//! Writing reads only records and replicated tables, because each coordinator evicts attempts independently.

use protocol::{
    exam::ExamId,
    ids::{AttemptKey, CandidateId, NodeId, SittingId},
    merge::MergedAttempt,
    total::FinalHandIn,
};

use crate::{
    Act,
    model::{effects::Changes, rejection::Rejection},
    state::State,
    storage::{any_table::tables, paged_table::PagedTable},
};

tables! {
    pub(crate) struct FinalHandIns {
        all: PagedTable<(ExamId, CandidateId), FinalHandIn> = PagedTable::new(251_u8),
    }
}

impl State {
    /// Returns the candidate's final hand-in in the test that `sitting` belongs to. It may be of another sitting. A
    /// hand-in in a cancelled sitting counts for nothing, so it is not final.
    pub fn final_hand_in(&self, AttemptKey { sitting, candidate }: AttemptKey) -> Option<FinalHandIn> {
        let exam = self.sitting(sitting)?.exam();
        let exam = exam.filter(|exam| self.is_unsupervised(*exam))?;
        let held = *self.subjects.final_hand_ins.all.get(&(exam, candidate))?;
        (!self.is_cancelled_test_sitting(held.sitting)).then_some(held)
    }

    /// A test is held in one district, so any cancellation is that of the whole sitting.
    fn is_cancelled_test_sitting(&self, sitting: SittingId) -> bool {
        self.sitting(sitting)
            .is_some_and(|one| self.all_terms(one).any(|terms| terms.is_cancelled()))
    }

    /// Notes a hand-in that a delivered record names. One that arrives after the closing is on no sheet, so it is left
    /// to the examiner like any late answer. Only a node of the candidate's own site can make a hand-in final.
    pub(crate) fn note_hand_in(
        &mut self,
        node: NodeId,
        key: AttemptKey,
        new: FinalHandIn,
        changes: &mut Changes,
    ) {
        let exam = self
            .sitting(key.sitting)
            .and_then(protocol::sitting::Sitting::exam);
        if let Some(exam) = exam.filter(|exam| self.is_unsupervised(*exam))
            && self.serves_in_test(node, exam, key.candidate)
            && self.closing_of(key.sitting).is_none()
            && !self.is_cancelled_test_sitting(key.sitting)
            && new.replaces(self.final_hand_in(key), self.was_restored_during(key.sitting))
        {
            let all = &mut self.subjects.final_hand_ins.all;
            all.put(changes, (exam, key.candidate), new);
        }
    }

    /// Somebody whose registration was lost in a restore belongs to the test's district.
    fn serves_in_test(&self, node: NodeId, exam: ExamId, candidate: CandidateId) -> bool {
        let own = self.site_of_candidate(Some(exam), candidate);
        let own = own.or_else(|| Some(self.test(exam)?.district.into()));
        own.is_some() && own == self.site_of_node(node)
    }

    /// Returns what a final hand-in leaves of `attempt` for the answer sheet, or `None` if it does not bear on this
    /// attempt. An attempt in a later sitting would replace the final one in the result, so it is left empty.
    pub fn under_final_hand_in(&self, key: AttemptKey, attempt: &MergedAttempt) -> Option<MergedAttempt> {
        let held = self.final_hand_in(key)?;
        if held.sitting == key.sitting {
            return attempt.as_handed_in(held.hand_in);
        }
        let order = |sitting| (self.registry.original_of(sitting), sitting);
        (order(key.sitting) > order(held.sitting)).then(MergedAttempt::default)
    }

    /// Whether the centre was restored after `sitting` had opened, so that it may have forgotten a total.
    pub fn was_restored_during(&self, sitting: SittingId) -> bool {
        let both = self.restored_at().zip(self.sitting(sitting));
        both.is_some_and(|(at, one)| one.opens <= at || self.all_terms(one).any(|terms| terms.opens() <= at))
    }

    /// Refuses a resit for somebody whose hand-in is final, because their answers in it would not count.
    pub(crate) fn check_final_hand_ins(&self, act: &Act) -> Result<(), Rejection> {
        let Act::Resit(resit) = act else { return Ok(()) };
        let sitting = resit.original;
        let is_final =
            |&candidate: &CandidateId| self.final_hand_in(AttemptKey { sitting, candidate }).is_some();
        resit.candidates.iter().copied().find(is_final).map_or(Ok(()), |id| {
            Err(Rejection::NotPossible(format!(
                "candidate {id} has handed in this unsupervised test, and may have seen their total; leave them out, or make a new test"
            )))
        })
    }
}

/// Writes the row that is listed among the golden rows of [`super::held_marks`].
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    let row = FinalHandIn {
        sitting: super::exam::GOLDEN_SITTING,
        hand_in: protocol::total::HandIn {
            submission: [5; 16],
            digest: protocol::hash::Hash([6; 32]),
        },
        is_shown: true,
    };
    let all = &mut state.subjects.final_hand_ins.all;
    all.put(&mut Changes::default(), (ExamId::of("g"), CandidateId(7)), row);
}

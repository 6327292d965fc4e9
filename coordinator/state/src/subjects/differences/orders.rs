//! Protects orders on results, such as a disqualification, against changes of identity. Officers approve an order about
//! a person, but it stores only a candidate number. From the first approval on, every change to that number's
//! registration must therefore be noticed, even long before the exam.

use protocol::{exam::ExamId, ids::CandidateId};

use super::registrations;
use crate::{
    SubjectCommand,
    model::{act::Act, effects::Changes},
    state::State,
    subjects::results::ResultCommand,
};

impl State {
    /// Whether any order of an exam names this candidate. An order that was ended counts too, because publications list
    /// it.
    pub fn is_named_in_order(&self, exam: ExamId, id: CandidateId) -> bool {
        self.orders_of(exam).any(|one| one.value.candidates.contains(&id))
            || self.adjustments_of(exam).any(|one| one.value.names(id))
    }

    pub(super) fn open_exams_with_orders(&self) -> Vec<ExamId> {
        let all = self.exams_with_orders().into_iter();
        all.filter(|exam| self.editions(*exam).next().is_none()).collect()
    }

    /// Withdraws pending requests for orders about any candidate whose identity the current command has changed.
    pub(super) fn withdraw_order_requests(&mut self, changes: &mut Changes) {
        let other_persons = |exam: &ExamId| {
            let all = registrations::compare(self, *exam, changes).into_iter();
            all.filter(|one| one.is_other_person).map(|one| one.id)
        };
        let outdated = self
            .registry
            .consent
            .approvals
            .iter()
            .filter(|(_, row)| match &row.act {
                Act::Subject(SubjectCommand::Results(
                    ResultCommand::Order(exam, order) | ResultCommand::OrderWithCases(exam, order, _),
                )) => other_persons(exam).any(|id| order.candidates.contains(&id)),
                Act::Subject(SubjectCommand::Results(ResultCommand::Adjust(exam, order))) => {
                    other_persons(exam).any(|id| order.names(id))
                }
                _ => false,
            });
        for key in outdated.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.registry.consent.approvals.remove(changes, &key);
        }
    }
}

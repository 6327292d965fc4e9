//! Decides whom a caller may find and open. Everything that a search or a record shows passes through [`Reader`].

use ops_api::Permission;
use protocol::{exam::ExamId, ids::CandidateId};
use state::{
    Entrant, State, access::Grant, examiners::ExaminerId, programme_lists::Member, programmes::Duty,
};

use crate::{Caller, caller::Scope};

/// A caller, as far as it matters for whom she sees.
pub(crate) struct Reader {
    pub(crate) scope: Scope,
    examiner: Option<ExaminerId>,
    trainer: Option<ExaminerId>,
    /// Whether she is an officer or an auditor, who also see the people of all tests.
    sees_all: bool,
    /// Whether the caller is an owner's token, which has none of its maker's duties in programmes.
    is_token: bool,
}

impl Reader {
    pub(crate) fn new(caller: &Caller) -> Self {
        Self {
            scope: caller.scope(Permission::Candidates),
            examiner: caller.examiner(),
            trainer: caller.trainer(),
            sees_all: caller.has(Permission::Records),
            is_token: caller.is_owners_token(),
        }
    }

    /// `None` stands for the roster of an earlier version.
    pub(crate) fn sees_exam(&self, state: &State, exam: Option<ExamId>) -> bool {
        match (self.trainer, self.examiner) {
            (Some(trainer), _) => exam.is_some_and(|exam| state.trains(trainer, exam)),
            (None, Some(own)) => exam.is_some_and(|exam| state.runs_test(own, exam)),
            (None, None) => self.sees_all || !state.is_examiners_exam(exam),
        }
    }

    /// Returns the person's registrations that she sees, the newest first.
    pub(crate) fn entrants<'a>(
        &self,
        state: &'a State,
        id: CandidateId,
    ) -> impl Iterator<Item = Entrant<'a>> {
        let all = state.entrants(id);
        all.filter(move |one| self.scope.sees(one.district) && self.sees_exam(state, one.group.exam()))
    }

    /// Returns a filter for the people on a programme's list that she sees, or `None` if she has nothing to do with it. An
    /// examiner who names no programme sees the people of all that she manages or trains.
    pub(crate) fn members_filter(
        &self,
        state: &State,
        programme: ExaminerId,
    ) -> Option<impl Fn(&Member) -> bool + use<>> {
        let trainer = match self.examiner {
            None => self.sees_all.then_some(None)?,
            Some(own) if own == programme => self.trainer,
            Some(_) if self.is_token || state.is_suspended(&Grant::Account(programme.0)) => return None,
            Some(own) => (state.duty_in(programme, own)? == Duty::Trainer).then_some(own),
        };
        Some(move |one: &Member| trainer.is_none() || (one.group.trainer == trainer && !one.is_removed))
    }

    /// Returns a person's programme and their row of its list, if she sees them.
    pub(crate) fn member<'a>(&self, state: &'a State, id: CandidateId) -> Option<(ExaminerId, &'a Member)> {
        let programme = state.programme_of_number(id)?;
        let sees = self.members_filter(state, programme)?;
        let member = state.member(programme, id).filter(|one| sees(one))?;
        Some((programme, member))
    }
}

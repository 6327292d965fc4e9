//! Which rounds and whose marks a report or a workbook of a programme covers. The gate lets a trainer and a district's
//! account name the programme, so the limit to their own groups is here.

use std::collections::BTreeSet;

use exams::fold;
use ops_api::{Permission, programmes::marks::CHOSEN_ROUNDS_MAX, publish::reports::ReportedExam};
use protocol::{exam::ExamId, ids::DistrictId};
use state::{
    State,
    examiners::ExaminerId,
    programme_lists::Group,
    rounds::{Round, RoundId},
};

use crate::{Caller, ServiceError};

/// The groups of one programme that a caller may see and has asked for.
pub(crate) struct Selection {
    pub(crate) programme: ExaminerId,
    districts: BTreeSet<DistrictId>,
    trainer: Option<ExaminerId>,
}

/// A round with those of its repeats that were not chosen by themselves, or one repeat.
pub(crate) struct ChosenRound {
    pub(crate) row: ReportedExam,
    /// The tests of all groups. Those of repeats come last.
    pub(crate) tests: Vec<(RoundId, ExamId)>,
}

/// Splits a parameter at its commas.
pub(crate) fn listed(names: Option<&str>) -> impl Iterator<Item = &str> {
    let each = names.unwrap_or_default().split(',').map(str::trim);
    each.filter(|name| !name.is_empty())
}

/// Resolves the names of districts among those that the caller may see.
pub(crate) fn districts(
    state: &State,
    caller: &Caller,
    names: Option<&str>,
) -> Result<BTreeSet<DistrictId>, ServiceError> {
    let scope = caller.scope(Permission::Candidates);
    let find = |name: &str| {
        let mut own = state.districts().filter(|(id, _)| scope.sees(*id));
        let found = own.find(|(_, row)| fold(&row.name) == fold(name));
        found.map(|(id, _)| id).ok_or_else(|| {
            ServiceError::not_found(format!(
                "there is no district {} among yours; check its spelling",
                name.escape_debug()
            ))
        })
    };
    listed(names).map(find).collect()
}

fn row(id: RoundId, round: &Round) -> ReportedExam {
    let opens = round.slots.iter().flat_map(|slot| &slot.opens);
    ReportedExam {
        name: id.to_string(),
        title: round.title.clone(),
        district: String::new(),
        opens: opens.map(|at| at.0).min().unwrap_or_default(),
    }
}

impl Selection {
    pub(crate) fn new(
        state: &State,
        caller: &Caller,
        name: &str,
        (in_districts, trainer): (Option<&str>, Option<&str>),
    ) -> Result<Self, ServiceError> {
        let programme = state.programme_named(name)?;
        if caller.examiner().is_some_and(|own| own != programme) {
            return Err(ServiceError::forbidden("this programme is not yours"));
        }
        let mut districts = districts(state, caller, in_districts)?;
        if districts.is_empty() {
            let (scope, all) = (caller.scope(Permission::Candidates), state.districts());
            districts.extend(all.map(|(id, _)| id).filter(|id| scope.sees(*id)));
        }
        let named = |name: &str| {
            let mut all = state.trainers(programme);
            all.find(|id| fold(state.examiner_name(*id)) == fold(name))
                .ok_or_else(|| {
                    ServiceError::not_found(format!(
                        "the programme's list has no trainer {}; give the name of the trainer's account",
                        name.escape_debug()
                    ))
                })
        };
        let trainer = match caller.trainer() {
            Some(own) => Some(own),
            None => trainer.filter(|name| !name.is_empty()).map(named).transpose()?,
        };
        Ok(Self {
            programme,
            districts,
            trainer,
        })
    }

    pub(crate) fn has_group(&self, group: &Group) -> bool {
        self.districts.contains(&group.district) && self.trainer.is_none_or(|own| group.trainer == Some(own))
    }

    pub(crate) fn has_test(&self, state: &State, exam: ExamId) -> bool {
        state
            .round_test(exam)
            .is_some_and(|test| self.has_group(&test.group))
    }

    /// Returns the rounds in which a selected test is closed, the newest first. A repeat counts as its round.
    pub(crate) fn rounds_with_marks(&self, state: &State) -> impl Iterator<Item = (RoundId, ReportedExam)> {
        let (programme, mut last) = (self.programme, None);
        let all = state.rounds(programme).rev().filter(move |(id, _)| {
            let mut tests = state.tests_of_round(programme, *id);
            let is_new = last != Some(id.number)
                && tests.any(|exam| self.has_test(state, exam) && state.sheets_root(exam).is_some());
            last = if is_new { Some(id.number) } else { last };
            is_new
        });
        all.filter_map(move |(id, _)| {
            let id = id.original();
            Some((id, row(id, state.round(programme, id)?)))
        })
    }

    /// Returns the `named` rounds in their order, or else the `newest` that have marks.
    pub(crate) fn rounds(
        &self,
        state: &State,
        named: Option<&str>,
        newest: usize,
    ) -> Result<Vec<ChosenRound>, ServiceError> {
        let parse = |text: &str| {
            let id = text.parse().ok();
            id.filter(|id| state.round(self.programme, *id).is_some())
                .ok_or_else(|| {
                    ServiceError::not_found(format!(
                        "the programme has no round {}; give a round's number, such as 2",
                        text.escape_debug()
                    ))
                })
        };
        let mut ids: BTreeSet<RoundId> = listed(named).map(parse).collect::<Result<_, _>>()?;
        if ids.is_empty() {
            ids.extend(self.rounds_with_marks(state).take(newest).map(|(id, _)| id));
        }
        if ids.len() > CHOSEN_ROUNDS_MAX {
            return Err(ServiceError::bad_request(format!(
                "that makes {} rounds; choose at most {CHOSEN_ROUNDS_MAX} at a time",
                ids.len()
            )));
        }
        let chosen = ids.iter().filter_map(|id| {
            let mut tests = tests_with_repeats(state, self.programme, id.number);
            tests.retain(|(own, _)| own == id || (id.repeat == 0 && !ids.contains(own)));
            let row = row(*id, state.round(self.programme, *id)?);
            Some(ChosenRound { row, tests })
        });
        Ok(chosen.collect())
    }
}

/// Returns the tests of round `number`, and then those of its repeats.
pub(crate) fn tests_with_repeats(
    state: &State,
    programme: ExaminerId,
    number: u16,
) -> Vec<(RoundId, ExamId)> {
    let own = state.rounds(programme).filter(|(id, _)| id.number == number);
    own.flat_map(|(id, _)| state.tests_of_round(programme, id).map(move |exam| (id, exam)))
        .collect()
}

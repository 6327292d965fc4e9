//! Chooses the tests and people of a report on a programme's rounds.

use std::collections::{BTreeSet, HashMap};

use ops_api::publish::reports::{GetReport, Group, OFFERED_EXAMS_MAX, ReportChoices};
use protocol::{exam::ExamId, ids::CandidateId};
use state::State;

use super::choice::{Choice, Chosen, InRound};
use crate::{
    Caller, Service, ServiceError,
    programmes::selection::{ChosenRound, Selection},
    publish::results::standings,
    query,
};

pub(super) fn offered(state: &State, caller: &Caller, name: &str) -> Result<ReportChoices, ServiceError> {
    let selection = Selection::new(state, caller, name, (None, None))?;
    let programme = selection.programme;
    let rounds: Vec<_> = selection
        .rounds_with_marks(state)
        .take(OFFERED_EXAMS_MAX)
        .collect();
    let tests = rounds
        .iter()
        .take(1)
        .flat_map(|(id, _)| state.tests_of_round(programme, *id));
    let groups = tests.filter_map(|exam| Some(&state.round_test(exam)?.group));
    let (mut districts, mut trainers) = (BTreeSet::new(), BTreeSet::new());
    for group in groups.filter(|group| selection.has_group(group)) {
        districts.insert(group.district);
        trainers.extend(group.trainer.map(|id| state.examiner_name(id).to_owned()));
    }
    let title = state.programme(programme).map_or_default(|one| one.title.clone());
    Ok(ReportChoices {
        exams: rounds.into_iter().map(|(_, row)| row).collect(),
        programmes: vec![(state.examiner_name(programme).to_owned(), title)],
        trainers: trainers.into_iter().collect(),
        banks: Vec::new(),
        districts: districts
            .into_iter()
            .map(|id| query::district_name(state, id))
            .collect(),
    })
}

/// A person counts where their last closed test is: the last of a round and its repeats, or with a gain the last of all.
/// So somebody who has moved counts in their later group, with the marks from their earlier one.
pub(super) fn choose(
    service: &Service,
    caller: &Caller,
    name: &str,
    asked: &GetReport,
) -> Result<Choice, ServiceError> {
    let is_given = |text: &Option<String>| text.as_ref().is_some_and(|text| !text.is_empty());
    if [&asked.bank, &asked.first_day, &asked.last_day]
        .into_iter()
        .any(is_given)
    {
        return Err(ServiceError::bad_request(
            "a programme's report is chosen by its rounds; leave the bank and the days out",
        ));
    }
    let has_gain = asked.gain == Some(true);
    let (selection, rounds) = service.centre.read(|state| {
        let filters = (asked.districts.as_deref(), asked.trainer.as_deref());
        let selection = Selection::new(state, caller, name, filters)?;
        let rounds = selection.rounds(state, asked.rounds.as_deref(), 1 + usize::from(has_gain))?;
        Ok::<_, ServiceError>((selection, rounds))
    })?;
    let (mut choice, mut closed, mut is_counted) = (Choice::default(), Vec::new(), HashMap::new());
    let now = service.now();
    let person = |id, index| (id, if has_gain { 0 } else { index });
    for (index, ChosenRound { row, tests }) in (0..).zip(rounds) {
        choice.has_repeats |= tests.first().map(|(id, _)| id) != tests.last().map(|(id, _)| id);
        choice.rounds.push(row);
        for (_, exam) in tests {
            service.centre.read(|state| {
                let (people, is_selected) = (standings::listed(state, exam), selection.has_test(state, exam));
                if state.sheets_root(exam).is_some() {
                    is_counted.extend(people.iter().map(|id| (person(*id, index), is_selected)));
                    closed.push((index, exam, is_selected, people));
                } else if !standings::was_missed(state, exam, now) {
                    choice.open_tests += usize::from(is_selected && !people.is_empty());
                }
            });
        }
    }
    for (index, exam, is_selected, mut exceptions) in closed {
        exceptions.retain(|id| is_counted[&person(*id, index)] != is_selected);
        if is_selected || !exceptions.is_empty() {
            let chosen = |state: &State| chosen(state, exam, (index, is_selected, exceptions));
            choice.exams.extend(service.centre.read(chosen));
        }
    }
    choice.leave_out_sealed();
    Ok(choice)
}

fn chosen(
    state: &State,
    exam: ExamId,
    (index, is_selected, exceptions): (u16, bool, BTreeSet<CandidateId>),
) -> Option<Chosen> {
    let group = &state.round_test(exam)?.group;
    let trainer = group
        .trainer
        .map_or_default(|id| state.examiner_name(id).to_owned());
    let district = query::district_name(state, group.district);
    let mut names = [&group.batch, &trainer, &district]
        .into_iter()
        .filter(|name| !name.is_empty());
    let batch = Group {
        name: names.next()?.clone(),
        detail: names.map(String::as_str).collect::<Vec<_>>().join(", "),
    };
    let mut chosen = Chosen::new(state, state.exam(exam)?);
    chosen.round = Some(InRound {
        index,
        trainer,
        batch,
        is_selected,
        exceptions,
    });
    Some(chosen)
}

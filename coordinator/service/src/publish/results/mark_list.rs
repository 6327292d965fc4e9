//! Lists a class test's marks by person, question and topic, with what its list says about each person.

use std::collections::BTreeMap;

use ops_api::publish::class_marks::{GetMarkList, ListedMarks, MarkList, roll_order};
use protocol::exam::ExamId;
use results::{Entry, Points, Scorer};
use state::State;

use super::{explain::require_class_size, handler::on_exam, shown::last_shown, topics, view::View};
use crate::{Caller, Handler, Service, ServiceError, lookup};

impl Handler for GetMarkList {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let test = lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, move |service, exam| {
            let view = View::of(service, exam, self.publication)?;
            require_class_size(&view)?;
            let last = last_shown(service, &view)?;
            let view = match self.publication {
                Some(_) => view,
                None => view.without_held_marks(service)?,
            };
            Ok(MarkList {
                title: test.settings.title.clone(),
                board: test.settings.board.clone(),
                opens: service
                    .centre
                    .read(|state| state.originals_in(exam).map(|one| one.opens.0).min()),
                shown_at: last.as_ref().map(|one| one.at.0),
                is_current: last.is_some_and(|one| one.is_current()),
                people: people(service, &view)?,
            })
        })
        .await
    }
}

fn people(service: &Service, view: &View) -> Result<Vec<ListedMarks>, ServiceError> {
    let (exam, entries) = (view.sheets.exam, view.sheets.table.entries());
    let own_topics = topics::of_each_candidate(service, view)?;
    let (mut scorer, mut all) = (Scorer::new(&view.inputs), Vec::new());
    for (place, (entry, topics)) in entries.iter().zip(own_topics).enumerate() {
        let (result, mut questions) = (view.line(place), BTreeMap::new());
        let attempt = view.inputs.decisions.counting(entry);
        if let Some(attempt) = attempt.filter(|_| result.marks.is_some()) {
            let items = scorer.items(entry, attempt).map_err(ServiceError::fault)?;
            questions.extend(items.iter().map(|one| (one.item, Points::of(one.score.marks))));
        }
        let (listed, batch) = service.centre.read(|state| {
            let listed = state.list_row(exam, entry.candidate).cloned();
            (listed.unwrap_or_default(), batch_title(state, exam, entry))
        });
        all.push(ListedMarks {
            result,
            id: listed.id,
            batch: batch.unwrap_or_default(),
            columns: listed.columns,
            questions,
            topics,
        });
    }
    all.sort_by_cached_key(|one| roll_order(&one.result.roll));
    Ok(all)
}

/// Somebody who was taken out of the test has no batch any more, and gets that of their first attempt.
fn batch_title(state: &State, exam: ExamId, entry: &Entry) -> Option<String> {
    let registered = state.registered(exam, entry.candidate);
    let own = registered.and_then(|row| state.sitting_of(exam, &row.registration));
    let sitting = own.or_else(|| entry.attempts.first().map(|one| one.sitting))?;
    Some(state.sitting(sitting)?.title.clone())
}

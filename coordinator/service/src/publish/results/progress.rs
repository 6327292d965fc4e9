//! Works out a closed exam's next step, from its marking to its final result on the portals.

use exams::Stage;
use ops_api::publish::{
    portal::GetSchedule,
    results::{GetResultProgress, ResultProgress, ResultStep},
};
use protocol::exam::ExamId;
use state::State;

use super::{handler::on_exam, publications::publish::unfinished, view::View};
use crate::{Caller, Handler, Service, ServiceError};

impl Handler for GetResultProgress {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = self.exam.clone();
        let publications = GetSchedule { exam }.run(service.clone(), caller).await?;
        on_exam(&service, &self.exam, move |service, exam| {
            let is_final = publications.iter().any(|one| one.stage.is_final());
            let (mut unmarked, mut blockers) = (0, Vec::new());
            if service.centre.read(|state| has_undeclared_sheets(state, exam)) {
                let view = View::of(service, exam, None)?;
                (unmarked, blockers) = (
                    view.results.undecided().count() as u64,
                    view.summary(service)?.blockers,
                );
            }
            let (has_rules, has_portal, unfinished) = service.centre.read(|state| {
                let stage = if is_final { Stage::Correction } else { Stage::Final };
                (
                    state.rules_of(exam).next().is_some(),
                    !state.portal_board().portals.is_empty(),
                    unfinished(state, exam, stage),
                )
            });
            let mut progress = ResultProgress {
                step: ResultStep::Done,
                unmarked,
                blockers,
                has_portal,
                publications,
            };
            progress.step = match progress.publications.last() {
                _ if has_portal && progress.unscheduled().is_some() => ResultStep::Schedule,
                Some(last) if last.unanswered > 0 => ResultStep::Answer,
                _ if unmarked > 0 => ResultStep::Mark,
                _ if !progress.blockers.is_empty() => ResultStep::Rules,
                _ if !unfinished.is_empty() => ResultStep::Close,
                _ if is_final => ResultStep::Done,
                _ if !has_rules => ResultStep::Rules,
                Some(last) if last.objections_until > Some(service.now().0) => ResultStep::AwaitObjections,
                _ => ResultStep::Publish,
            };
            progress.blockers.extend(unfinished);
            Ok(progress)
        })
        .await
    }
}

/// Returns whether the latest edition of answer sheets is not yet covered by a final or revised result.
fn has_undeclared_sheets(state: &State, exam: ExamId) -> bool {
    let declared = state
        .publications(exam)
        .rfind(|one| one.value.stage.is_final())
        .map(|one| one.at);
    state.editions(exam).any(|row| declared < Some(row.edition.at))
}

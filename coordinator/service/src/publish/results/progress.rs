//! Works out a closed exam's next step, from its marking to its final result on the portals.

use exams::Stage;
use ops_api::publish::{
    portal::{GetSchedule, ScheduledPublication},
    results::{GetResultProgress, ResultProgress, ResultStep},
};
use protocol::exam::ExamId;

use super::{handler::on_exam, publications::publish::unfinished, revision, view::View};
use crate::{Caller, Handler, Service, ServiceError};

impl Handler for GetResultProgress {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = self.exam.clone();
        let publications = GetSchedule { exam }.run(service.clone(), caller).await?;
        on_exam(&service, &self.exam, move |service, exam| {
            let is_final = publications.iter().any(|one| one.stage.is_final());
            let (mut unmarked, mut blockers) = (0, Vec::new());
            let is_closed = service.centre.read(|state| state.editions(exam).next().is_some());
            let needs_revision = revision::is_due(service, exam);
            if needs_revision || (is_closed && !is_final) {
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
            let is_current = |one: &ScheduledPublication| !(needs_revision && one.stage.is_final());
            progress.step = match progress.publications.last() {
                _ if has_portal && progress.unscheduled().is_some_and(is_current) => ResultStep::Schedule,
                Some(last) if last.unanswered > 0 && !needs_revision => ResultStep::Answer,
                _ if unmarked > 0 => ResultStep::Mark,
                _ if !progress.blockers.is_empty() => ResultStep::Rules,
                _ if !unfinished.is_empty() => ResultStep::Close,
                _ if needs_revision => ResultStep::Revise,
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

/// Whether a closed exam has no essay left to mark and no answer under review. Blocks the thread.
pub(crate) fn is_fully_marked(service: &Service, exam: ExamId) -> Result<bool, ServiceError> {
    let view = View::of(service, exam, None)?;
    Ok(view.results.undecided().next().is_none())
}

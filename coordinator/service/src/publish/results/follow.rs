//! Keeps the marks that a test's candidates see equal to its present marks, once its examiner has shown any.

use ops_api::publish::class_marks::{ShowMarks, Showing};
use state::{Act, SubjectCommand, shown_marks::ShownMarksCommand};

use super::{
    handler::on_exam,
    marks_only::{self, Waiting},
    shown::{LastShown, last_shown},
    stored,
    view::View,
};
use crate::{Caller, ErrorKind, Handler as _, Service, ServiceError, access::approvals};

/// Shows a test's present marks in the way in which they were last shown. It does nothing if none were shown, or if the
/// candidates see these already. A make-up that was closed since then keeps waiting for its own showing.
///
/// Marks only take the place of a publication that is refused, or that would reveal a paper or a make-up which the last one lacks.
/// Nothing holds them up, because somebody whose marking is unfinished simply has no total there.
pub(crate) async fn show_again(service: &Service, caller: &Caller, name: &str) -> Result<(), ServiceError> {
    let outdated = on_exam(service, name, |service, exam| {
        let view = View::of(service, exam, None)?;
        let Some(last) = last_shown(service, &view)?.filter(LastShown::is_outdated) else {
            return Ok(None);
        };
        let has_all_papers = stored::last(service, exam)?.is_some_and(|published| {
            let mut keys = view.inputs.keys.iter();
            keys.all(|key| published.inputs.key(&key.paper).is_some())
        });
        let waiting = Waiting::find(service, &view, last.complete_at);
        let marks = marks_only::packed(service, &view, waiting.as_ref())?;
        let with_answers = last.has_answers && has_all_papers && waiting.is_none();
        Ok(Some((exam, with_answers, marks)))
    });
    let Some((exam, with_answers, marks)) = outdated.await? else {
        return Ok(());
    };
    if with_answers {
        let publish = ShowMarks {
            exam: name.to_owned(),
            body: Showing::default(),
        };
        match Box::pin(publish.run(service.clone(), caller.clone())).await {
            Err(error) if matches!(error.kind, ErrorKind::Conflict | ErrorKind::Full) => {
                tracing::warn!(name, %error, "a test shows its new marks without the answers");
            }
            outcome => return outcome.map(drop),
        }
    }
    let act = Act::Subject(SubjectCommand::ShownMarks(ShownMarksCommand::Show(exam, marks)));
    approvals::submit_checked(service, caller, act).await.map(drop)
}

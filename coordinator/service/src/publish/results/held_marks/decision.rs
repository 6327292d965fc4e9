//! Carries out an examiner's decision on held marks. Counting answers is an ordinary exception, so it is signed.

use exams::edition::{Exception, Scope};
use ops_api::{
    Decided,
    publish::held_marks::{DecideHeldMarks, HeldMarksDecision, HoldReason},
};
use protocol::exam::ExamId;
use state::{
    Act, SubjectCommand,
    closings::{ClosingCommand, NewException},
    held_marks::{HeldMarksCommand, Unlisted},
};

use super::{Holds, keeper, of_test};
use crate::{
    APPLIED_WITHIN, Caller, Handler, Service, ServiceError,
    access::approvals,
    lookup,
    prepare::slip_codes::first_code_hash,
    publish::results::{follow, handler::on_exam, sheets::await_sheets},
};

const REASON: &str = "The examiner counts the answers that came late.";

impl Handler for DecideHeldMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::class_test(&service, &self.exam)?.id();
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        let holds = chosen(on_exam(&service, &self.exam, of_test).await?, &self.body)?;
        let decided = if self.body.counts {
            count(&service, &caller, exam, (holds, self.body.name)).await?
        } else {
            keep_sheets(&service, &caller, exam, holds).await?
        };
        if decided.done && service.centre.read(|state| state.sheets_root(exam).is_some()) {
            // The decision stands even if the marks cannot be shown yet, as when a late essay must be marked first. The
            // test's page then says what they wait for.
            if let Err(error) = Box::pin(follow::show_again(&service, &caller, &self.exam)).await {
                tracing::info!(%error, "a test's marks were not shown again after a decision on late answers");
            }
            keeper::store(&service, exam).await?;
        }
        Ok(decided)
    }
}

/// Returns the holds that a decision is about. It fails unless the decision fits each of them.
fn chosen(mut all: Holds, asked: &HeldMarksDecision) -> Result<Holds, ServiceError> {
    if let Some(id) = asked.candidates.iter().find(|id| !all.contains_key(id)) {
        return Err(ServiceError::conflict(format!(
            "no decision is needed on candidate {id}, so nothing was done"
        )));
    }
    all.retain(|id, hold| {
        asked.candidates.contains(id)
            || (asked.candidates.is_empty() && hold.reason == HoldReason::LateAnswers)
    });
    let with = |reason| {
        all.iter()
            .find(|(_, hold)| hold.reason == reason)
            .map(|(id, _)| id)
    };
    let has_name = asked.name.as_ref().is_some_and(|name| !name.trim().is_empty());
    let warned = all.iter().find_map(|(id, hold)| Some((id, hold.warning?)));
    if let Some((id, warning)) = warned.filter(|_| asked.counts && !asked.despite_warning) {
        return Err(ServiceError::conflict(format!(
            "nothing was counted, because the last answer of candidate {id} has a warning: {warning} Look at it again; the command line counts it with --despite-warning"
        )));
    }
    let why = match (with(HoldReason::MissingAnswers), with(HoldReason::Unlisted)) {
        _ if all.is_empty() => {
            return Err(ServiceError::conflict(
                "nobody's late answers wait for a decision; name the candidates if their marks are held for another reason",
            ));
        }
        _ if !asked.counts => return Ok(all),
        (Some(id), _) => format!(
            "no further answers of candidate {id} have arrived; wait for their exam server, or give the marks without them"
        ),
        (None, Some(id)) if !has_name || all.len() > 1 => {
            format!("the list lacks candidate {id}; admit them alone, and give their name")
        }
        (None, None) if has_name => "give a name only for somebody whom the list lacks".to_owned(),
        (None, _) => return Ok(all),
    };
    Err(ServiceError::bad_request(why))
}

async fn keep_sheets(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    holds: Holds,
) -> Result<Decided, ServiceError> {
    if service.centre.read(|state| state.sheets_root(exam).is_none()) {
        return Err(ServiceError::conflict(
            "further answers may still come; close the test before you decide that they do not count",
        ));
    }
    let each = holds.into_iter().flat_map(|(id, hold)| {
        hold.attempts
            .into_iter()
            .map(move |(sitting, hash)| (sitting, id, hash))
    });
    let command = HeldMarksCommand::KeepSheets(exam, each.collect());
    approvals::decide(service, caller, Act::Subject(SubjectCommand::HeldMarks(command))).await
}

async fn count(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    (holds, name): (Holds, Option<String>),
) -> Result<Decided, ServiceError> {
    let unlisted = holds.iter().find(|(_, hold)| hold.reason == HoldReason::Unlisted);
    if let Some((&candidate, hold)) = unlisted {
        let who = service.centre.read(|state| {
            Some(Unlisted {
                candidate,
                sitting: state.original_of(hold.attempts.first()?.0).ok()?.id,
                name: name?.trim().to_owned(),
                code_hash: first_code_hash(service, state, exam, candidate)?,
            })
        });
        let who = who.ok_or_else(|| ServiceError::fault("an unlisted candidate has no sitting"))?;
        let admit = SubjectCommand::HeldMarks(HeldMarksCommand::Admit(exam, who));
        let decided = approvals::decide(service, caller, Act::Subject(admit)).await?;
        if !decided.done || service.centre.read(|state| state.editions(exam).next().is_none()) {
            return Ok(decided);
        }
    }
    let closed = service.sheets().bases(exam, None);
    let new = NewException {
        exception: Exception {
            scope: Scope::LateAnswers(holds.into_keys().collect()),
            reason: REASON.into(),
        },
        heads: service
            .centre
            .read(|state| state.heads_of(|one| closed.contains_key(&one))),
        patches: Vec::new(),
    };
    let except = SubjectCommand::Closing(ClosingCommand::Except(exam, new));
    let decided = approvals::decide(service, caller, Act::Subject(except)).await?;
    if decided.done {
        await_sheets(service, exam).await;
    }
    Ok(decided)
}

//! Closes a test in one step: it shuts the absentees out, closes, and waits for the answer sheets.

use std::collections::BTreeSet;

use ops_api::{
    close::{
        closings::{CloseExam, Confirmation},
        endings::{CloseTest, WaitKind},
    },
    prepare::class_tests::EndEarly,
};
use protocol::exam::ExamId;

use super::waits::Waits;
use crate::{
    APPLIED_WITHIN, Caller, Handler, Service, ServiceError, close::closings::differences,
    exam_day::deliveries, lookup, publish::results::sheets::await_sheets,
};

impl Handler for CloseTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::class_test(&service, &self.exam)?.id();
        if service
            .centre
            .read(|state| lookup::needs_second_officer(state, &caller))
        {
            return Err(ServiceError::conflict(
                "this takes two officers; ask to end the test, and then ask for its closing",
            ));
        }
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        differences::require_seen(&service, exam, self.body.differences).await?;
        require_ready(&service, exam, self.body.without_missing).await?;
        // The rest of a batch's window would also keep its people from their next test.
        let end = EndEarly {
            exam: self.exam.clone(),
        };
        end.run(service.clone(), caller.clone()).await?;
        // Somebody may have begun just before their exam server heard of the end.
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        require_ready(&service, exam, self.body.without_missing).await?;
        let close = CloseExam {
            exam: self.exam,
            differences: None,
            body: Confirmation { code: self.body.code },
        };
        let decided = close.run(service.clone(), caller).await?;
        await_sheets(&service, exam).await;
        Ok(decided)
    }
}

async fn require_ready(service: &Service, exam: ExamId, without_missing: bool) -> Result<(), ServiceError> {
    let own: BTreeSet<_> = service
        .centre
        .read(|state| state.unclosed_sittings(exam).map(|one| one.id).collect());
    deliveries::await_confirmations(service, &own, None).await;
    let waits = Waits::of(service, exam).await?;
    let missing = waits
        .all
        .iter()
        .find(|one| !without_missing && matches!(one.kind, WaitKind::ExamServer | WaitKind::Delivery))
        .map(|one| format!("{} Wait for it, or close without the missing answers.", one.text));
    waits.refusal().or(missing).map_or(Ok(()), |why| {
        Err(ServiceError::conflict(format!(
            "nothing was closed. {}",
            why.trim_end_matches('.')
        )))
    })
}

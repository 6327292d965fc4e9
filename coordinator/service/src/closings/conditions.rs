//! What must hold at each approval of a closing or an exception, beyond what the state checks.

use std::collections::BTreeSet;

use ops_api::operations::closings::Confirmation;
use papers::plural;
use protocol::{exam::ExamId, ids::SittingId};
use state::{Act, State, SubjectCommand, closings::ClosingCommand, results::ResultCommand};

use crate::{Caller, Service, ServiceError, blocking, heard, papers::verdicts};

/// Whether an officer approves it with a fresh code from their app.
pub(crate) fn needs_code(act: &Act) -> bool {
    matches!(
        act,
        Act::Subject(
            SubjectCommand::Closing(ClosingCommand::Close(..))
                | SubjectCommand::Results(ResultCommand::Publish(..))
        )
    )
}

/// What the state cannot check of an approval: that nobody can still answer in an exam that closes, that none was closed before a restore, and the officer's code.
pub(crate) async fn confirm(
    service: &Service,
    caller: &Caller,
    act: &Act,
    given: Confirmation,
) -> Result<(), ServiceError> {
    if let Act::Subject(SubjectCommand::Closing(ClosingCommand::Close(exam, sittings))) = act {
        require_over(service, *exam, sittings.clone()).await?;
        crate::deliveries::await_confirmations(service, |id, _| sittings.contains(&id)).await;
    }
    if let Act::Subject(SubjectCommand::Closing(ClosingCommand::Close(..) | ClosingCommand::Except(..))) = act
    {
        require_nodes_after_restore(service).await?;
    }
    if needs_code(act) {
        service
            .require_fresh_code(caller, given.code.as_ref().map(|code| code.0.as_str()))
            .await?;
    }
    Ok(())
}

/// Only the nodes can tell a restored centre that it has signed an edition before. A centre that hears none is let through after a day.
async fn require_nodes_after_restore(service: &Service) -> Result<(), ServiceError> {
    const WAIT_MS: i64 = 24 * 3_600_000;
    let now = service.now();
    if service
        .centre
        .read(State::restored_at)
        .is_none_or(|at| now.since_ms(at) > WAIT_MS)
    {
        return Ok(());
    }
    let sessions = heard::all_sessions(service).await;
    let heard = sessions
        .values()
        .filter(|one| heard::is_connected(one, now))
        .count();
    let nodes = service
        .centre
        .read(|state| state.nodes().filter(|(_, row)| row.contact.is_some()).count());
    if heard >= nodes.div_ceil(2) {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "this centre was restored, and only its nodes know whether it had closed this exam; {heard} of {nodes} {} connected. Wait for half of them or for a day, or take the closing back from the board's copy",
        plural::form(heard, "is", "are")
    )))
}

/// Refuses to close sittings in which somebody can still answer.
pub(crate) async fn require_over(
    service: &Service,
    exam: ExamId,
    sittings: BTreeSet<SittingId>,
) -> Result<(), ServiceError> {
    let (worker, now) = (service.clone(), service.now());
    service
        .centre
        .read(|state| state.check_close(exam, &sittings, now))?;
    match blocking::run(move || verdicts::still_sat(&worker, &sittings)).await? {
        None => Ok(()),
        Some(sitting) => Err(ServiceError::conflict(format!(
            "sitting {} still runs; the exam can be closed when all have handed in, or when the sitting has closed and all extra time is over",
            sitting.id
        ))),
    }
}

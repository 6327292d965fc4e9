//! What must hold at each approval of a closing or an exception, beyond what the state checks.

use std::collections::BTreeSet;

use papers::plural;
use protocol::{exam::ExamId, ids::SittingId};
use state::State;

use crate::{Service, ServiceError, blocking, heard, papers::verdicts};

/// Only the nodes can tell a restored centre that it has signed an edition before. A centre that hears none is let through after a day.
pub(crate) async fn require_nodes_after_restore(service: &Service) -> Result<(), ServiceError> {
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
        "this main server was restored, and only its exam servers know whether it had closed this exam; {heard} of {nodes} {} connected. Wait for half of them or for a day, or take the closing back from the board's copy",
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

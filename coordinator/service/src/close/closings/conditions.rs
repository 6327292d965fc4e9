//! Preconditions for each approval of a closing or an exception, in addition to those that the state machine checks.

use std::collections::BTreeSet;

use papers::plural;
use protocol::{
    exam::ExamId,
    ids::{AttemptKey, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::State;

use crate::{Service, ServiceError, blocking, machines::heartbeats, query::CANDIDATES_AT_ONCE, verdicts};

/// After a restore from backup, fails until half of the nodes are connected or a day has passed. Only the nodes can
/// tell a restored centre that it had already closed an exam.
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
    let sessions = heartbeats::all_sessions(service).await;
    let heard = sessions
        .values()
        .filter(|one| heartbeats::is_connected(one, now))
        .count();
    let nodes = service
        .centre
        .read(|state| state.nodes().filter(|(_, row)| row.contact.is_some()).count());
    if heard >= nodes.div_ceil(2) {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "this main server was restored, and only its exam servers know whether it had closed this exam; {heard} of {nodes} {} connected. Wait for half of them or for a day",
        plural::form(heard, "is", "are")
    )))
}

/// Refuses to close sittings in which somebody can still answer.
pub(crate) async fn require_over(
    service: &Service,
    exam: ExamId,
    sittings: BTreeSet<SittingId>,
) -> Result<(), ServiceError> {
    if running_sitting(service, exam, sittings.clone()).await?.is_none() {
        return Ok(());
    }
    let worker = service.clone();
    // Prefer to report a sitting in which somebody is still answering over one that only waits for absentees.
    let explain = move || {
        let running = verdicts::all_still_sat(&worker, &sittings);
        running
            .map(|sitting| why_running(&worker, &sitting))
            .min_by_key(|(begun, _)| *begun == 0)
    };
    blocking::run(explain)
        .await?
        .map_or(Ok(()), |(_, why)| Err(ServiceError::conflict(why)))
}

/// Returns one of `sittings` that is still running, if any. This is the check of [`require_over`] without the
/// explanation, which needs a scan of all candidates.
pub(crate) async fn running_sitting(
    service: &Service,
    exam: ExamId,
    sittings: BTreeSet<SittingId>,
) -> Result<Option<Sitting>, ServiceError> {
    let (worker, now) = (service.clone(), service.now());
    service
        .centre
        .read(|state| state.check_close(exam, &sittings, now))?;
    blocking::run(move || verdicts::still_sat(&worker, &sittings)).await
}

/// Who can still answer in a sitting.
pub(crate) struct Running {
    /// The number of candidates who have begun and not handed in.
    pub(crate) begun: usize,
    not_begun: usize,
    /// When nobody can begin any more. It is never in the past.
    closes: Instant,
    /// When nobody can answer any more.
    pub(crate) until: Instant,
}

impl Running {
    /// Blocks the thread.
    pub(crate) fn of(service: &Service, sitting: &Sitting) -> Self {
        let (now, _loaded) = (service.now(), service.centre.load_blocking(sitting.id));
        let (candidates, closes) = service.centre.read(|state| {
            let held = state
                .all_terms(sitting)
                .filter(|terms| !terms.is_cancelled() && !terms.is_withdrawn);
            let closes = held.map(|terms| terms.closes()).fold(now, Ord::max);
            (state.candidates_of([sitting.id]), closes)
        });
        let (mut until, mut begun, mut not_begun) = (closes, 0_usize, 0_usize);
        for piece in candidates.chunks(CANDIDATES_AT_ONCE) {
            service.centre.read(|state| {
                for &candidate in piece {
                    let Some(end) =
                        verdicts::answers_until(state, sitting, candidate).filter(|end| now < *end)
                    else {
                        continue;
                    };
                    until = until.max(end);
                    let key = AttemptKey {
                        sitting: sitting.id,
                        candidate,
                    };
                    if state.milestones(key).deadline.is_some() {
                        begun += 1;
                    } else {
                        not_begun += 1;
                    }
                }
            });
        }
        Self {
            begun,
            not_begun,
            closes,
            until,
        }
    }
}

/// Returns the number of candidates who are still answering, and a message that explains why the sitting is still
/// running and until when. Blocks the thread.
fn why_running(service: &Service, sitting: &Sitting) -> (usize, String) {
    let Running {
        begun,
        not_begun,
        closes,
        until,
    } = Running::of(service, sitting);
    let now = service.now();
    let have = |count: usize| plural::counted(count, "candidate has", "candidates have");
    let why = match (begun, not_begun) {
        (0, 0) => "candidates can still be added to it".to_owned(),
        (0, _) if now < closes => format!("{} not begun, and still can", have(not_begun)),
        (0, _) => format!(
            "{} extra time. They seem absent, but may be sitting at an exam server that has not reported it yet",
            have(not_begun)
        ),
        _ => format!("{} begun and not handed in", have(begun)),
    };
    let text = format!(
        "sitting {} still runs, because {why}. It is over by {}",
        sitting.id,
        service.zone().stamp(until)
    );
    (begun, text)
}

//! Reopens a handed-in attempt from the centre. Only nodes write to attempts, so this sends an order to the district.
//! The order expires unless it arrives soon, because the candidate may have gone home.

use ops_api::{Reopen, ReopenOrdered, prepare::sittings::ReopenAttempt};
use protocol::{
    feed::Reopening,
    ids::{AttemptKey, CandidateId, DistrictId, GrantId},
    time::Instant,
};
use state::Command;

use crate::{Caller, Handler, Remedy, Service, ServiceError, lookup::known_sitting};

const MINUTE_MS: u32 = 60_000;

/// How long a reopening order stays valid, for a district that is offline.
const LAPSES_AFTER_MS: u32 = 15 * MINUTE_MS;

/// The maximum time that a reopening may grant. Invigilators have the same limit.
const MINUTES_MAX: u16 = 240;

/// The minimum time that an attempt must have left to be reopened without extra minutes. With less, none might remain
/// when the order arrives.
const LEFT_MIN_MS: u32 = 2 * MINUTE_MS;

impl Handler for ReopenAttempt {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let asked = self.body;
        let attempt = AttemptKey {
            sitting: known_sitting(&service, self.sitting)?,
            candidate: CandidateId(asked.candidate),
        };
        if asked.why.trim().is_empty() {
            return Err(ServiceError::bad_request("say why: it is kept with the exam"));
        }
        if asked.minutes > MINUTES_MAX {
            return Err(ServiceError::bad_request(format!(
                "give {MINUTES_MAX} minutes at most"
            )));
        }
        let _loaded = service
            .centre
            .load(attempt.sitting)
            .await
            .map_err(ServiceError::fault)?;
        let (district, name, order) = service
            .centre
            .read(|state| order_for(state, attempt, &asked, service.now()))?;
        let (id, lapses) = (order.id, order.lapses.0);
        service
            .propose(&caller, Command::Reopen { district, order })
            .await?;
        let carried_out = service.wait_until_applied(|state| {
            state
                .progress(attempt)
                .filter(|held| held.reopened.contains_key(&id))?
                .deadline()
        });
        let deadline = carried_out.await.ok().map(|at| at.0);
        Ok(ReopenOrdered {
            name,
            deadline,
            lapses,
        })
    }
}

/// Validates a reopening, and returns the district to send it to, the candidate's name, and the order.
fn order_for(
    state: &state::State,
    attempt: AttemptKey,
    asked: &Reopen,
    now: Instant,
) -> Result<(DistrictId, String, Reopening), ServiceError> {
    let number = attempt.candidate;
    let exam = state
        .sitting(attempt.sitting)
        .and_then(protocol::sitting::Sitting::exam);
    let who = state.entrant(exam, number).ok_or_else(|| {
        ServiceError::not_found(format!(
            "there is no candidate {number}; give the number on the admit card or slip"
        ))
    })?;
    let refused = |why: &str| {
        ServiceError::conflict(format!(
            "the exam of candidate {number} ({}) is not opened again: {why}",
            who.name
        ))
    };
    if state.final_hand_in(attempt).is_some() {
        return Err(refused(
            "the test is unsupervised, so their own hand-in is final. Make a new test for them",
        ));
    }
    let begun = state
        .progress(attempt)
        .and_then(|held| Some((held.deadline()?, held)));
    let (ends, held) = begun
        .ok_or_else(|| refused("they did not begin this sitting, as far as the main server has heard"))?;
    let submitted = held.submission().ok_or_else(|| {
        refused("it is open, as far as the main server has heard. If the line is down, telephone the hall")
    })?;
    if let Some((other, _)) = state.open_exams(number, now).next() {
        return Err(refused(&format!(
            "they are sitting {} (`{}`) now",
            other.id, other.title
        )));
    }
    if asked.minutes == 0 && ends.since_ms(now) < LEFT_MIN_MS.into() {
        return Err(
            refused("its time is over, or nearly so: say how long the candidate may go on")
                .remedy(Remedy::GiveMinutes),
        );
    }
    let order = Reopening {
        id: GrantId(rand::random()),
        attempt,
        submitted: submitted.at,
        left_ms: u32::from(asked.minutes) * MINUTE_MS,
        lapses: now.plus_ms(LAPSES_AFTER_MS.into()),
        why: asked.why.trim().to_owned(),
    };
    Ok((who.district, who.name.to_owned(), order))
}

//! Submits officers' approvals, which name either the act or the id of a pending request. The state machine counts
//! them. Steps of an approved act that need a paper's key run here, because the state machine cannot unwrap the key.

pub(crate) mod countersign;
mod declaration;
mod repeated;
pub(crate) mod requests;

use cluster::keys::paper_key::paper_key;
use ops_api::{Decided, access::approvals::RejectRequest, close::closings::Confirmation};
use state::{AccessChange, Act, ApprovalRow, Command, Decision, Outcome, Rejection, shifts::ShiftCommand};

pub(crate) use self::declaration::{Declaration, Declare};
use crate::{APPLIED_WITHIN, Caller, Handler, Service, ServiceError};

impl Handler for RejectRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let officer = caller.officer().ok_or(Rejection::OfficerNeeded)?.to_owned();
        let (act, request) = (pending(&service, &self.request)?.act, self.request);
        let reason = self.body.reason.trim().to_owned();
        propose(
            &service,
            &caller,
            &act,
            Command::RejectRequest {
                request,
                officer,
                reason,
            },
        )
        .await
    }
}

pub(crate) fn pending(service: &Service, id: &str) -> Result<ApprovalRow, Rejection> {
    let now = service.now();
    service
        .centre
        .read(|state| state.pending_request(id, now).cloned())
}

/// Checks the preconditions that `act` declares, and then the authenticator code if the act needs one. The code is
/// checked last, because checking it consumes it.
pub(crate) async fn check_needs(
    service: &Service,
    caller: &Caller,
    act: &Act,
    given: Confirmation,
) -> Result<(), ServiceError> {
    let declared = service.centre.read(|state| act.declare(state, service, caller));
    for condition in declared.conditions {
        condition.await?;
    }
    if declared.facts.needs_code && !service.is_dry_run() {
        let code = given.code.as_ref().map(|code| code.0.as_str());
        service.require_fresh_code(caller, code).await?;
    }
    Ok(())
}

/// Checks the preconditions of `act` and submits the caller's approval. It may be the first approval, the second, or
/// the only one needed.
pub(crate) async fn decide(service: &Service, caller: &Caller, act: Act) -> Result<Decided, ServiceError> {
    if let Some(unchanged) = repeated::outcome(service, caller, &act)? {
        return Ok(unchanged);
    }
    check_needs(service, caller, &act, Confirmation::default()).await?;
    submit_checked(service, caller, act).await
}

/// Like [`decide`], for a handler that has already checked the preconditions and the authenticator code.
pub(crate) async fn submit_checked(
    service: &Service,
    caller: &Caller,
    act: Act,
) -> Result<Decided, ServiceError> {
    check_approver(service, caller, &act)?;
    let command = Command::Decide {
        act: act.clone(),
        officer: caller.officer().map(str::to_owned),
    };
    approve(service, caller, &act, command).await
}

/// Where one approval is enough, refuses named tokens, and refuses a sole officer who would lock themselves out. This
/// is checked here because the state machine cannot distinguish a named token from the operators' token.
fn check_approver(service: &Service, caller: &Caller, act: &Act) -> Result<(), ServiceError> {
    let (is_alone, is_lone_removal) = service
        .centre
        .read(|state| (state.approves_alone(), state.removes_lone_officer(act)));
    let locks_out = matches!(
        act,
        Act::Access(AccessChange::ResetAccount(name) | AccessChange::RemoveAccount(name))
            if caller.officer() == Some(name.as_str())
    );
    let why = match caller {
        Caller::Program(_) if is_alone || is_lone_removal => "a named token approves nothing; sign in",
        Caller::Person(_) if locks_out && (is_alone || is_lone_removal) => {
            "you are the only officer, and would lock yourself out; do this on the command line, with the operators' token"
        }
        _ => return Ok(()),
    };
    Err(ServiceError::forbidden(why))
}

/// Proposes a command that approves `act`. If that was the last approval needed, and `act` is a release, it
/// also releases the paper's key.
pub(crate) async fn approve(
    service: &Service,
    caller: &Caller,
    act: &Act,
    command: Command,
) -> Result<Decided, ServiceError> {
    let key = |paper| paper_key(&service.centre, &service.cluster_key, paper);
    // Unwrap the paper keys first, so that a wrong cluster key is detected before any approval is recorded.
    if let Act::Release(paper) | Act::Schedule { paper, .. } = *act {
        key(paper)?;
    } else if let Act::Subject(state::SubjectCommand::Shifts(ShiftCommand::ScheduleReleases(_, times))) = act
    {
        for paper in times.keys() {
            key(*paper)?;
        }
    }
    let decided = propose(service, caller, act, command).await?;
    if let Act::Release(paper) = *act
        && decided.done
    {
        let key = key(paper)?;
        service.propose(caller, Command::Release { paper, key }).await?;
        service
            .wait_until_applied(|state| state.is_released(paper).then_some(()))
            .await?;
        tracing::info!(%paper, "a paper's key was released");
    }
    Ok(decided)
}

async fn propose(
    service: &Service,
    caller: &Caller,
    act: &Act,
    command: Command,
) -> Result<Decided, ServiceError> {
    let (what, first) = match service.propose(caller, command).await? {
        Outcome::Decided(Decision::Done { what }) => (what, None),
        Outcome::Decided(Decision::Waits { what, first }) => (what, Some(first)),
        _ => return Err(ServiceError::fault("a decision gave an unexpected answer")),
    };
    let (done, now) = (first.is_none(), service.now());
    tracing::info!(by = caller.audit_name(), what, done, "a decision was recorded");
    if done {
        // An act that one person approves alone is never pending, so the wait below would return before the act is
        // applied here.
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
    }
    // Wait until this coordinator's list of pending requests reflects the decision. A timeout is ignored, because the
    // decision is already committed.
    let applied = service.wait_until_applied(|state| {
        let pending = state.pending_requests(now).find(|row| row.act == *act);
        (pending.is_none() == done).then(|| pending.map(ApprovalRow::id))
    });
    let facts = service
        .centre
        .read(|state| act.declare(state, service, caller).facts);
    Ok(Decided {
        also: Vec::new(),
        kind: facts.kind,
        paper: facts.paper,
        what: service.zone().restate(&what),
        done,
        changed: true,
        first,
        request: applied.await.ok().flatten(),
    })
}

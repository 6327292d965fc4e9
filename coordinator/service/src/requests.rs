//! What waits for a second officer, with everything that they agree to, and their approval of it.

use ops_api::operations::{
    approvals::{ApproveRequest, ConfirmRequest, GetRequest, ListRequests, PendingRequest},
    closings::Confirmation,
};
use state::{
    APPROVAL_LIFE_MS, AccessChange, Act, ApprovalRow, Command, NewResit, Profile, Rejection, SittingChange,
    State, closings::ClosingCommand, deliveries::DeliveryCommand, locks::LockCommand, results::ResultCommand,
};

use crate::{
    Caller, Handler, Service, ServiceError, approvals,
    changes::preview,
    closings::{self, conditions},
    deliveries, results,
    scores::keys,
};

impl Handler for ListRequests {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let now = service.now();
        let mut requests: Vec<_> = service.centre.read(|state| {
            state
                .pending_requests(now)
                .map(|row| describe(state, row))
                .collect()
        });
        requests.sort_by_key(|request| request.at);
        Ok(requests)
    }
}

impl Handler for ApproveRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (request, body) = (self.request, Confirmation::default());
        ConfirmRequest { request, body }.run(service, caller).await
    }
}

impl Handler for ConfirmRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let officer = caller.officer().ok_or(Rejection::OfficerNeeded)?.to_owned();
        let (act, request) = (approvals::pending(&service, &self.request)?.act, self.request);
        results::require_current(&service, &act).await?;
        conditions::confirm(&service, &caller, &act, self.body).await?;
        approvals::approve(
            &service,
            &caller,
            &act,
            Command::ApproveRequest { request, officer },
        )
        .await
    }
}

impl Handler for GetRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let row = approvals::pending(&service, &self.request)?;
        let mut request = service.centre.read(|state| describe(state, &row));
        match row.act {
            Act::ChangeSitting(change) => {
                request.preview = Some(preview::of_change(&service, &change, &[].into()).await?);
            }
            Act::ChangeVenues(change, venues) => {
                request.preview = Some(preview::of_change(&service, &change, &venues).await?);
            }
            Act::Resit(resit) => request.preview = Some(preview::of_resit(&service, &resit).await?),
            Act::CorrectKey(correction) => {
                (request.key_changes, request.key_effects) =
                    keys::changes_of(service, caller, correction).await?;
            }
            Act::Subject(state::SubjectCommand::Closing(ClosingCommand::Close(exam, _))) => {
                request.closing = Some(closings::preview(&service, exam).await?);
            }
            Act::Subject(state::SubjectCommand::Closing(ClosingCommand::Except(exam, new))) => {
                request.exception = Some(closings::exceptions::preview(&service, exam, new).await?);
            }
            Act::Subject(state::SubjectCommand::Results(command)) => {
                return results::with_preview(service, command, request).await;
            }
            Act::Subject(state::SubjectCommand::Countersigned(command)) => {
                request.marks = service
                    .centre
                    .read(|state| changed_marks(state, command.command()));
            }
            Act::Subject(state::SubjectCommand::Deliveries(DeliveryCommand::WriteOff(sitting, site, _))) => {
                let site = deliveries::preview_write_off(&service, sitting, site).await?;
                request.warning = Some(format!(
                    "{}. Whoever has no attempt gets the status `not received`, and every publication lists the write-off",
                    site.detail()
                ));
            }
            _ => {}
        }
        Ok(request)
    }
}

fn describe(state: &State, row: &ApprovalRow) -> PendingRequest {
    let paper = row.act.paper().or(row.act.dealing().map(|one| one.paper));
    let mut request = PendingRequest {
        id: row.id(),
        what: state.describe(&row.act),
        reason: Some(row.act.reason().to_owned()).filter(|reason| !reason.is_empty()),
        by: row.officer.clone(),
        at: row.at.0,
        lapses: row.at.plus_ms(APPROVAL_LIFE_MS).0,
        paper: paper.map(|paper| paper.to_string()),
        title: paper.and_then(|paper| Some(state.paper(paper)?.title.clone())),
        node: row
            .act
            .leaving_node()
            .and_then(|id| Some(state.node(id)?.name.clone())),
        warning: warning(state, row).or_else(|| custody_warning(state, &row.act)),
        exam: exam_of(state, &row.act).map(str::to_owned),
        needs_code: conditions::needs_code(&row.act),
        ..PendingRequest::default()
    };
    match &row.act {
        Act::Schedule { at, .. } => {
            request.release_at = Some(at.0);
            request.lapses = request.lapses.min(at.0);
        }
        Act::Access(AccessChange::AddAccount(Profile { name, .. }) | AccessChange::ResetAccount(name)) => {
            request.invites = Some(name.clone());
        }
        Act::Access(AccessChange::EditAccount(profile)) if profile.is_officer() => {
            request.invites = state
                .account(&profile.name)
                .ok()
                .filter(|held| !held.profile.is_officer())
                .map(|held| held.profile.name.clone());
        }
        Act::DealShares { need, .. } => request.shares_needed = Some(*need),
        Act::AddOfficer { .. } | Act::AppointOfficer { .. } => request.what.insert_str(0, "adding "),
        Act::ChangeSitting(SittingChange { sitting, .. })
        | Act::ChangeVenues(SittingChange { sitting, .. }, _)
        | Act::Resit(NewResit {
            original: sitting, ..
        }) => request.title = state.sitting(*sitting).map(|one| one.title.clone()),
        // The preview has the root, which is too long for a heading.
        Act::Subject(state::SubjectCommand::Results(ResultCommand::Publish(_, new))) => {
            let exam = request.exam.as_deref().unwrap_or_default();
            request.what = format!("the {} of exam {exam}, as publication {}", new.stage, new.number);
        }
        Act::Subject(state::SubjectCommand::Cases(state::cases::CaseCommand::Dismiss(ids, _))) => {
            request.cases = ids.iter().map(ToString::to_string).collect();
        }
        Act::CorrectKey(correction) => {
            request.what = format!("correcting the answer key of paper {}", correction.paper);
        }
        // These have no fields of their own.
        Act::Withdraw { .. }
        | Act::Access(_)
        | Act::Release(_)
        | Act::Subject(_)
        | Act::Unschedule(_)
        | Act::Deal(_)
        | Act::RemoveOfficer { .. }
        | Act::DismissOfficer { .. } => {}
    }
    request
}

/// The exam whose rules ask for a second officer.
fn exam_of<'a>(state: &'a State, act: &'a Act) -> Option<&'a str> {
    let command = match act {
        Act::Subject(
            state::SubjectCommand::Closing(
                ClosingCommand::Close(exam, _)
                | ClosingCommand::Except(exam, _)
                | ClosingCommand::Adopt(exam, _),
            )
            | state::SubjectCommand::Results(
                ResultCommand::SetRules(exam, _)
                | ResultCommand::Order(exam, _)
                | ResultCommand::Publish(exam, _),
            ),
        ) => return Some(&state.exam(*exam)?.name),
        Act::Subject(state::SubjectCommand::Countersigned(command)) => command.command(),
        _ => return None,
    };
    match command {
        Command::CreateSitting(sitting)
        | Command::PlanSitting { sitting, .. }
        | Command::PlanPastWithdrawn { sitting, .. }
        | Command::PlanWithReserve { sitting, .. } => protocol::exam::name_in(&sitting.batch),
        Command::AssignMarks { sitting, .. }
        | Command::WithdrawMarks { sitting, .. }
        | Command::SetTolerance { sitting, .. } => state.sitting(*sitting)?.exam_name(),
        Command::DecideReview { attempt, .. } => state.sitting(attempt.sitting)?.exam_name(),
        Command::Subject(state::SubjectCommand::Locks(LockCommand::Require(exam, _))) => {
            Some(&state.exam(*exam)?.name)
        }
        _ => None,
    }
}

/// The marks that one officer enters under another person's name.
fn changed_marks(state: &State, command: &Command) -> Vec<ops_api::ChangedMark> {
    let Command::AssignMarks {
        sitting,
        item,
        marker,
        role,
        marks,
    } = command
    else {
        return Vec::new();
    };
    let changed = marks.iter().map(|new| {
        let held = state
            .script_marks(*sitting, *item, new.script)
            .and_then(|held| held.by(marker, *role));
        ops_api::ChangedMark {
            item: *item,
            script: new.script.to_string(),
            from: held.map(|given| given.marks.clone()).unwrap_or_default(),
            to: new.marks.clone(),
        }
    });
    changed.collect()
}

/// What is risky only while fewer than three officers can sign in.
fn warning(state: &State, row: &ApprovalRow) -> Option<String> {
    let officers: Vec<_> = state
        .accounts()
        .filter(|one| one.profile.is_officer() && one.credentials.is_some())
        .collect();
    match &row.act {
        _ if officers.len() > 2 => None,
        Act::Access(AccessChange::SetStrict(true)) => Some("only two officers can sign in. If one loses their phone, nothing can be approved ever again; add a third".into()),
        Act::Access(AccessChange::ResetAccount(name)) if officers.iter().any(|one| one.profile.name == *name) => Some(format!(
            "no third officer can sign in, so one officer gets the whole invitation and could act as {name}; activate the account together, at once"
        )),
        _ => None,
    }
}

/// What the removal of a node costs, or whose shares one officer could get at.
fn custody_warning(state: &State, act: &Act) -> Option<String> {
    if let Some(node) = act.leaving_node() {
        let district = &state.district(state.node(node)?.district)?.name;
        return Some(format!(
            "nobody in {district} can sit the exam until another node has joined. Answers that this node has not delivered must be imported from its disk"
        ));
    }
    let holders = act.dealing()?.holders.iter().map(String::as_str);
    let others: Vec<&str> = holders
        .filter(|name| state.account(name).is_ok_and(|one| !one.profile.is_officer()))
        .collect();
    (!others.is_empty()).then(|| {
        format!(
            "one officer alone could have used the invitations of {}; ask each whether they can sign in with a password of their own",
            others.join(", ")
        )
    })
}

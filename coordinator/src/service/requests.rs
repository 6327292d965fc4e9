//! What waits for a second officer, with everything that they agree to.

use ops_api::operations::approvals::{GetRequest, ListRequests, PendingRequest};
use state::{APPROVAL_LIFE_MS, AccessChange, Act, ApprovalRow, NewResit, Profile, SittingChange, State};

use super::{Caller, Handler, Service, ServiceError, approvals, changes::preview, results::keys};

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

impl Handler for GetRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let row = approvals::pending(&service, &self.request)?;
        let mut request = service.centre.read(|state| describe(state, &row));
        match row.act {
            Act::ChangeSitting(change) => {
                request.preview = Some(preview::of_change(&service, &change).await?);
            }
            Act::Resit(resit) => request.preview = Some(preview::of_resit(&service, &resit).await?),
            Act::CorrectKey(correction) => {
                (request.key_changes, request.key_effects) =
                    keys::changes_of(service, caller, correction).await?;
            }
            _ => {}
        }
        Ok(request)
    }
}

fn describe(state: &State, row: &ApprovalRow) -> PendingRequest {
    let paper = row.act.paper();
    let mut request = PendingRequest {
        id: row.id(),
        what: state.describe(&row.act),
        reason: Some(row.act.reason().to_owned()).filter(|reason| !reason.is_empty()),
        by: row.officer.clone(),
        at: row.at.0,
        lapses: row.at.plus_ms(APPROVAL_LIFE_MS).0,
        paper: paper.map(|paper| paper.to_string()),
        title: paper.and_then(|paper| Some(state.paper(paper)?.title.clone())),
        warning: warning(state, row),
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
        | Act::Resit(NewResit {
            original: sitting, ..
        }) => request.title = state.sitting(*sitting).map(|one| one.title.clone()),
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

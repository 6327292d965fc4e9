//! Handlers that list and show the requests waiting for a second officer, and that approve them.

use ops_api::{
    access::approvals::{
        ApproveRequest, ConfirmRequest, GetRequest, ListRequests, PendingRequest, RequestApproved,
    },
    close::closings::Confirmation,
};
use state::{APPROVAL_LIFE_MS, Act, ApprovalRow, Command, Rejection, State};

use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals::{self, Declare},
};

impl Handler for ListRequests {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let now = service.now();
        let mut requests: Vec<_> = service.centre.read(|state| {
            state
                .pending_requests(now)
                .map(|row| describe(state, row, *row.act.declare(state, &service, &caller).facts))
                .collect()
        });
        requests.sort_by_key(|request| request.at);
        Ok(requests)
    }
}

impl Handler for ApproveRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let confirm = ConfirmRequest {
            request: self.request,
            changes_seen: self.changes_seen,
            body: Confirmation::default(),
        };
        confirm.run(service, caller).await
    }
}

impl Handler for ConfirmRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let officer = caller.officer().ok_or(Rejection::OfficerNeeded)?.to_owned();
        let (act, request) = (approvals::pending(&service, &self.request)?.act, self.request);
        if let Some(seen) = self.changes_seen {
            require_seen(&service, &caller, &act, seen).await?;
        }
        approvals::check_needs(&service, &caller, &act, self.body).await?;
        let command = Command::ApproveRequest { request, officer };
        let decided = approvals::approve(&service, &caller, &act, command).await?;
        Ok(RequestApproved { decided })
    }
}

/// Refuses an approval whose preview is out of date. The first officer could otherwise change a sitting while the second
/// is reading.
async fn require_seen(service: &Service, caller: &Caller, act: &Act, seen: u32) -> Result<(), ServiceError> {
    let preview = service
        .centre
        .read(|state| act.declare(state, service, caller).preview);
    let Some(preview) = preview else { return Ok(()) };
    match preview.await?.changes_since_request() {
        Some(changes) if changes != seen => Err(ServiceError::conflict(
            "a sitting has changed since you read this request; read it again",
        )),
        Some(_) | None => Ok(()),
    }
}

impl Handler for GetRequest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let row = approvals::pending(&service, &self.request)?;
        let (mut request, preview, warnings) = service.centre.read(|state| {
            let declared = row.act.declare(state, &service, &caller);
            (
                describe(state, &row, *declared.facts),
                declared.preview,
                declared.warnings,
            )
        });
        if let Some(preview) = preview {
            request.set_act_preview(preview.await?);
        }
        for warning in warnings {
            let all = request.warning.take().into_iter().chain(warning.await?);
            request.warning = all.reduce(|first, next| format!("{first}. Also, {next}"));
        }
        Ok(request)
    }
}

/// Completes `facts`, which the act declared, with the fields that every pending request has.
fn describe(state: &State, row: &ApprovalRow, mut facts: PendingRequest) -> PendingRequest {
    if facts.what.is_empty() {
        facts.what = crate::query::describe_act(state, &row.act);
    }
    let lapses = row.at.plus_ms(APPROVAL_LIFE_MS).0;
    PendingRequest {
        id: row.id(),
        reason: Some(row.act.reason().to_owned()).filter(|reason| !reason.is_empty()),
        by: row.officer.clone(),
        at: row.at.0,
        lapses: facts.release_at.map_or(lapses, |at| at.min(lapses)),
        ..facts
    }
}

//! The pages on which the second officer reads a request, and approves or rejects it.

use ops_api::{
    ActKind,
    access::{
        approvals::{ConfirmRequest, GetRequest, ListRequests, PendingRequest, Reason, RejectRequest},
        audit::ListAudit,
    },
};
use protocol::audit::{AuditEntry, AuditOutcome};

use super::approval_steps::{self, Shown};
use crate::{pages::mark::sitting, prelude::*};

#[derive(Template)]
#[template(path = "access/requests/list.html")]
struct List<'a> {
    cx: &'a Context,
    requests: Vec<PendingRequest>,
}

#[derive(Template)]
#[template(path = "access/requests/page.html")]
struct Decision<'a> {
    cx: &'a Context,
    request: PendingRequest,
    shown: Option<Shown>,
    /// The number of changes since the request that the preview names, if it counts them.
    changes_seen: Option<u32>,
    /// Why the request can no longer be carried out, or `None` if it can.
    obstacle: Option<String>,
}

#[derive(Template)]
#[template(path = "access/requests/outcome.html")]
struct Answered {
    entry: Option<AuditEntry>,
}

impl Decision<'_> {
    /// Returns whether the act must reach the nodes. Nodes that are disconnected from the centre will not learn of it.
    fn reaches_nodes(&self) -> bool {
        use ActKind::{Change, Plan, Release, Resit, Schedule, Unlock, Withdrawal};
        matches!(
            self.request.kind,
            Change | Plan | Release | Resit | Schedule | Unlock | Withdrawal
        )
    }
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let requests = cx.call(ListRequests {}).await?;
    Reply::page(t("requests.waiting_requests"), &List { cx: &cx, requests })
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let id = cx.form.text("request");
    let (request, failure) = match cx.call(GetRequest { request: id.clone() }).await {
        Ok(request) => (request, None),
        // The preview failed. Fall back to the list's entry, so that the request can still be rejected.
        Err(error) => {
            let (why, all) = (error.message.sentence(), cx.call(ListRequests {}).await?);
            (all.into_iter().find(|one| one.id == id).ok_or(error)?, Some(why))
        }
    };
    let exam = request.exam.as_deref().unwrap_or_default();
    let shown = match request.act_preview() {
        Some(preview) => Some(approval_steps::show(&cx, exam, preview).await?),
        None => None,
    };
    let obstacle = failure.or_else(|| Some(shown.as_ref()?.preview.obstacle()?.sentence()));
    let changes_seen = shown.as_ref().and_then(|one| one.preview.changes_since_request());
    Reply::page(
        request.what.capitalised(),
        &Decision {
            cx: &cx,
            request,
            shown,
            changes_seen,
            obstacle,
        },
    )
}

pub(crate) async fn approve(cx: Context) -> PageResult {
    let asked = cx
        .call(GetRequest {
            request: cx.form.text("request"),
        })
        .await?;
    let confirm = ConfirmRequest {
        request: asked.id.clone(),
        changes_seen: cx.form.get("changes_seen")?,
        body: approval_steps::confirmation(&cx.form),
    };
    let made = cx.call(confirm).await?;
    let in_exam = |part: &str| {
        asked
            .exam
            .as_ref()
            .map_or("/today".into(), |exam| format!("/exams/{exam}{part}"))
    };
    let to = match asked.kind {
        ActKind::KeyCorrection => {
            return Ok(sitting::key_is_corrected(&cx, asked.exam).await);
        }
        // No message is needed, because the closing's page shows its progress.
        ActKind::Closing => return Ok(Reply::done(in_exam("/closing"), "")),
        ActKind::Exception => in_exam("/exceptions"),
        ActKind::Release | ActKind::Schedule | ActKind::Resit if asked.exam.is_some() => in_exam(""),
        ActKind::Marking => in_exam("/marking"),
        ActKind::Order => in_exam("/orders"),
        ActKind::Publication => in_exam("/publications"),
        ActKind::Debarment => crate::pages::prepare::debarments::ADDRESS.into(),
        ActKind::Zone => crate::pages::machines::zone::ADDRESS.into(),
        ActKind::CertificateRule => asked.certificate_rule.map_or("/programmes".into(), |preview| {
            format!("/programmes/{}/certificates", preview.programme)
        }),
        ActKind::Links => "/portal".into(),
        ActKind::Programme => crate::pages::programmes::charter::ADDRESS.into(),
        ActKind::Sharing => "/banks".into(),
        ActKind::NodeRemoval => "/machines".into(),
        ActKind::Dismissal if asked.exam.is_some() => in_exam("/cases"),
        ActKind::Dismissal => "/cases".into(),
        ActKind::Resit => "/sittings".into(),
        ActKind::Change => asked.preview.map_or("/sittings".into(), |preview| {
            format!("/sittings/{}", preview.sitting)
        }),
        ActKind::Access => asked
            .invites
            .map_or("/people".into(), |account| super::accounts::new_account(&account)),
        // Any other act leads to its paper or its exam.
        _ => asked
            .paper
            .map_or_else(|| in_exam(""), |paper| format!("/papers/{paper}")),
    };
    Ok(Reply::decided(to, &made.decided))
}

pub(crate) async fn reject(cx: Context) -> PageResult {
    cx.call(RejectRequest {
        request: cx.form.text("request"),
        body: Reason {
            reason: cx.form.text("reason"),
        },
    })
    .await?;
    Ok(Reply::done("/today", t("requests.request_is_rejected_nothing")))
}

/// Shows the outcome of the caller's approval request. The script loads this when the request disappears from the
/// pending requests at the top of the page.
pub(crate) async fn outcome(cx: Context) -> PageResult {
    let entries = cx
        .call(ListAudit {
            by: None,
            find: None,
            since: None,
            before: None,
            limit: Some(1_000),
        })
        .await?;
    let is_answer = |entry: &AuditEntry| {
        entry
            .changes
            .iter()
            .any(|change| change.field == "asked by" && change.new == cx.name())
    };
    let is_request =
        |entry: &AuditEntry| entry.outcome == AuditOutcome::Requested && entry.by == cx.audit_name();
    // Search back only to the caller's latest request. An expired request has no answer in the audit log, and must not
    // be shown with the answer to an earlier one.
    Reply::fragment(&Answered {
        entry: entries
            .into_iter()
            .rev()
            .take_while(|entry| !is_request(entry))
            .find(is_answer),
    })
}

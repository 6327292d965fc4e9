//! The second officer reads a request, and approves or rejects it.

use ops_api::{
    SharesMade, SittingRow,
    operations::{
        approvals::{ConfirmRequest, GetRequest, ListRequests, PendingRequest, Reason, RejectRequest},
        audit::ListAudit,
        sittings::ListSittings,
    },
};
use protocol::audit::{AuditEntry, AuditOutcome};

use super::{
    closings::{self, in_groups},
    scores,
};
use crate::{
    naming::{self, Named},
    prelude::*,
};

#[derive(Template)]
#[template(path = "requests/list.html")]
struct List<'a> {
    cx: &'a Context,
    requests: Vec<PendingRequest>,
}

#[derive(Template)]
#[template(path = "requests/page.html")]
struct Decision<'a> {
    cx: &'a Context,
    request: PendingRequest,
    /// Why it cannot be carried out any more.
    obstacle: Option<String>,
}

#[derive(Template)]
#[template(path = "requests/shares.html")]
pub(super) struct Shares {
    pub(super) made: SharesMade,
}

#[derive(Template)]
#[template(path = "requests/outcome.html")]
struct Answered {
    entry: Option<AuditEntry>,
}

pub(crate) async fn list(cx: Context) -> Outcome {
    let requests = cx.call(ListRequests {}).await?;
    Reply::page(t("requests.waiting_requests"), &List { cx: &cx, requests })
}

pub(crate) async fn page(cx: Context) -> Outcome {
    let id = cx.form.text("request");
    let (mut request, obstacle) = match cx.call(GetRequest { request: id.clone() }).await {
        Ok(request) => {
            let refusal = request
                .closing
                .as_ref()
                .and_then(|found| found.refusal.as_deref());
            let obstacle = refusal.map(str::sentence);
            (request, obstacle)
        }
        // It must still be possible to reject it.
        Err(error) => {
            let (why, all) = (error.message.sentence(), cx.call(ListRequests {}).await?);
            (all.into_iter().find(|one| one.id == id).ok_or(error)?, Some(why))
        }
    };
    let sittings = cx.call(ListSittings {}).await?;
    for effect in &mut request.key_effects {
        super::labels::relabel(&mut effect.title, effect.sitting.0, &sittings);
    }
    Reply::page(
        request.what.capitalised(),
        &Decision {
            cx: &cx,
            request,
            obstacle,
        },
    )
}

pub(crate) async fn approve(cx: Context) -> Outcome {
    let asked = cx
        .call(GetRequest {
            request: cx.form.text("request"),
        })
        .await?;
    let (request, body) = (asked.id, closings::confirmation(&cx.form));
    let made = cx.call(ConfirmRequest { request, body }).await?;
    if !asked.key_changes.is_empty() {
        let is_affected = |row: &SittingRow| {
            asked.paper.as_ref() == Some(&row.paper)
                || asked.key_effects.iter().any(|one| one.sitting.0 == row.id)
        };
        let mut sittings = cx.call(ListSittings {}).await?.into_iter().filter(is_affected);
        let exam = asked.exam.clone().or_else(|| sittings.find_map(|row| row.exam));
        return Ok(scores::key_is_corrected(exam, "/results"));
    }
    match asked.exam {
        // That page says by itself how far the closing is.
        Some(exam) if asked.closing.is_some() => {
            return Ok(Reply::done(format!("/exams/{exam}/closing"), ""));
        }
        Some(exam) => {
            let part = if asked.exception.is_some() {
                "/exceptions"
            } else if asked.rules.is_some() {
                "/result"
            } else if asked.order.is_some() {
                "/orders"
            } else if asked.publication.is_some() {
                "/publications"
            } else {
                ""
            };
            return Ok(Reply::decided(format!("/exams/{exam}{part}"), &made.decided));
        }
        None => {}
    }
    let to = match (asked.preview, asked.invites, asked.paper) {
        _ if !made.shares.is_empty() => return Reply::fragment(&Shares { made }),
        _ if asked.node.is_some() => "/machines".into(),
        _ if !asked.cases.is_empty() => "/cases".into(),
        (Some(preview), ..) if preview.named.is_empty() => format!("/sittings/{}", preview.sitting),
        (Some(_), ..) => "/sittings".into(),
        (_, Some(account), _) => format!("/people/accounts/{}", account.percent_encoded()),
        (.., Some(paper)) => format!("/papers/{paper}"),
        _ => "/people".into(),
    };
    Ok(Reply::decided(to, &made.decided))
}

pub(crate) async fn reject(cx: Context) -> Outcome {
    cx.call(RejectRequest {
        request: cx.form.text("request"),
        body: Reason {
            reason: cx.form.text("reason"),
        },
    })
    .await?;
    Ok(Reply::done("/today", t("requests.request_is_rejected_nothing")))
}

/// What became of the caller's request, which has just left the top of their page.
pub(crate) async fn outcome(cx: Context) -> Outcome {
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
    let is_request = |entry: &AuditEntry| {
        entry.outcome == AuditOutcome::Requested && entry.by.strip_prefix("officer ") == Some(cx.name())
    };
    // One that has lapsed has no answer, and must not get that of an earlier one.
    Reply::fragment(&Answered {
        entry: entries
            .into_iter()
            .rev()
            .take_while(|entry| !is_request(entry))
            .find(is_answer),
    })
}

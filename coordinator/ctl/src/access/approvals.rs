//! `parikshactl approval` lists, shows, approves and rejects the requests that wait for a second officer.

mod awaited;

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::access::approvals::{
    ActPreview, ApproveRequest, ConfirmRequest, GetRequest, ListRequests, PendingRequest, Reason,
    RejectRequest,
};

pub(crate) use self::awaited::show_if_first;
use super::{
    accounts,
    approver::{Approved, Approver},
};
use crate::{
    client::Client,
    close::closings,
    dry_run,
    failure::Failure,
    outline,
    output::{Output, table},
    prepare::{release::summary, sittings},
    publish::publications,
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum ApprovalCommand {
    /// Lists the requests that wait for a second officer
    List,
    /// Shows one request, with what it would do now
    Show {
        /// The request's id, as `approval list` shows it
        request: String,
    },
    /// Approves exactly what another officer asked for, and carries it out
    ///
    /// If they typed a time such as +30m, you approve the instant that it meant then. `approval show` has the preview.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Approve {
        /// The request's id, as `approval list` shows it
        request: String,
        /// For a closing or an exception: the board's folder. For a publication: a new folder for the auditor's set
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
        /// For a closing or a publication: the six digits in your authenticator app [default: asked for after the preview, or a line on stdin]
        #[arg(long, value_name = "DIGITS")]
        code: Option<String>,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Turns a request down, or takes your own back
    Reject {
        /// The request's id, as `approval list` shows it
        request: String,
        /// Why; the audit log has it, with your name
        #[arg(long)]
        reason: String,
    },
}

pub(crate) async fn run(command: ApprovalCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ApprovalCommand::List => output.show(&client.call(ListRequests {}).await?, |rows| list(rows)),
        ApprovalCommand::Show { request } => {
            let request = request.to_lowercase();
            let pending = Approver::new(client, output)
                .fetch(GetRequest { request })
                .await?;
            let preview = pending.act_preview().as_ref().map_or_default(outline::act);
            output.show(&pending, |pending| {
                let mut lines = vec![heading(pending)];
                lines.extend(outline::lines(&preview));
                lines.extend(
                    pending
                        .warning
                        .iter()
                        .map(|warning| format!("WARNING: {warning}")),
                );
                lines.join("\n")
            })?;
            outline::warn_script(&preview, output);
            Ok(())
        }
        ApprovalCommand::Approve {
            request,
            dry_run: true,
            ..
        } => {
            let request = request.to_lowercase();
            let consequence = format!("`parikshactl approval show {request}` has all that it would do.");
            dry_run::show(
                ApproveRequest {
                    request,
                    changes_seen: None,
                },
                &consequence,
                client,
                output,
            )
            .await
        }
        ApprovalCommand::Approve {
            request, out, code, ..
        } => approve(request.to_lowercase(), out, code, client, output).await,
        ApprovalCommand::Reject { request, reason } => {
            let (request, body) = (request.to_lowercase(), Reason { reason });
            output.show(&client.call(RejectRequest { request, body }).await?, summary)
        }
    }
}

/// Gives the second officer's approval. The `--out` folder is checked first, because an approval cannot be undone.
async fn approve(
    request: String,
    out: Option<PathBuf>,
    code: Option<String>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (approver, out) = (Approver::new(client, output), out.as_deref());
    let pending = approver.fetch(GetRequest { request }).await?;
    let (exam, preview) = (pending.exam.as_deref().unwrap_or_default(), pending.act_preview());
    let review = || review(&approver, &pending, preview.as_ref(), output);
    let changes_seen = preview.as_ref().and_then(ActPreview::changes_since_request);
    let send = async || {
        let request = || pending.id.clone();
        if pending.needs_code {
            let confirm = |body| ConfirmRequest {
                request: request(),
                changes_seen,
                body,
            };
            approver.approve_with_code(confirm, code.clone()).await
        } else {
            let approval = ApproveRequest {
                request: request(),
                changes_seen,
            };
            approver.approve(approval).await
        }
    };
    let made = match &preview {
        Some(preview @ (ActPreview::Closing(_) | ActPreview::Exception(_))) => {
            closings::check_folder(out)?;
            review()?;
            let approval = async { Ok(send().await?.decided) };
            return closings::sign(exam, (approval, preview), out, client, output).await;
        }
        Some(ActPreview::Publication(preview)) => {
            out.map(publications::folder::check_unused).transpose()?;
            review()?;
            return publications::finish(
                exam,
                (send().await?.decided, preview.as_ref()),
                out,
                client,
                output,
            )
            .await;
        }
        _ => {
            review()?;
            send().await?
        }
    };
    let (decided, preview) = (made.decided, preview.as_ref());
    output.show(&Approved { decided, preview }, |_| {
        format!("done: {}", details(&pending))
    })?;
    if let Some(ActPreview::Change(preview)) = preview {
        sittings::next_steps(preview, client, output).await;
    }
    for account in pending.invites.iter().chain(&pending.invites_managers) {
        accounts::show_invitation(account.clone(), client, output).await;
    }
    Ok(())
}

/// Shows the request and asks for confirmation. It skips both if the request has no preview and no warning, because
/// `approval list` has then shown everything.
fn review(
    approver: &Approver<'_>,
    pending: &PendingRequest,
    preview: Option<&ActPreview>,
    output: &Output,
) -> Result<(), Failure> {
    if preview.is_none() && pending.warning.is_none() {
        return Ok(());
    }
    output.note(&heading(pending));
    if let Some(preview) = preview {
        approver.show(preview)?;
    }
    if let Some(warning) = &pending.warning {
        output.warn(warning);
    }
    approver.confirm("Approve this?")
}

fn heading(request: &PendingRequest) -> String {
    format!("{} asks for {}", request.by, details(request))
}

fn list(requests: &[PendingRequest]) -> String {
    if requests.is_empty() {
        return "no request is waiting".to_owned();
    }
    let cells = |request: &PendingRequest| {
        let asked = format!("{}\n{}", request.by, times::shown(request.at));
        vec![
            request.id.clone(),
            details(request),
            asked,
            times::shown(request.lapses),
        ]
    };
    table(
        &["id", "request", "asked by", "lapses"],
        requests.iter().map(cells),
    )
}

fn details(request: &PendingRequest) -> String {
    let lines = [
        Some(request.what.clone()),
        request.title.as_ref().map(|title| format!("title: {title}")),
        request
            .release_at
            .map(|at| format!("release: {}", times::shown(at))),
        (!request.cases.is_empty()).then(|| format!("cases: {}", request.cases.join(", "))),
        request.reason.as_ref().map(|reason| format!("reason: {reason}")),
    ];
    lines.into_iter().flatten().collect::<Vec<_>>().join("\n")
}

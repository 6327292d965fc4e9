//! `parikshactl approval`: what waits for a second officer.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::operations::approvals::{
    ApproveRequest, GetRequest, ListRequests, PendingRequest, Reason, RejectRequest,
};

use super::{
    accounts,
    client::Client,
    failure::Failure,
    output::{Output, table},
    paper::key_change,
    release::{OfficerToken, summary},
    share_files, sittings, times,
};

#[derive(Debug, Subcommand)]
pub(super) enum ApprovalCommand {
    /// Lists the requests that wait for a second officer
    List,
    /// Shows one request, with what it would do now
    Show {
        /// The request's id, as `approval list` shows it
        request: String,
    },
    /// Approves exactly what another officer asked for, and carries it out
    Approve {
        /// The request's id, as `approval list` shows it
        request: String,
        /// For a request that deals shares: the directory to write them to
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Turns a request down, or takes your own back
    Reject {
        /// The request's id, as `approval list` shows it
        request: String,
        /// Why; the audit log has it, with your name
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
}

pub(super) async fn run(command: ApprovalCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ApprovalCommand::List => output.show(&client.call(ListRequests {}).await?, |rows| list(rows)),
        ApprovalCommand::Show { request } => {
            let pending = client
                .call(GetRequest {
                    request: request.to_lowercase(),
                })
                .await?;
            output.show(&pending, in_full)
        }
        ApprovalCommand::Approve {
            request,
            out,
            officer,
        } => approve(request.to_lowercase(), out, &officer.on(client)?, output).await,
        ApprovalCommand::Reject {
            request,
            reason,
            officer,
        } => {
            let (request, body) = (request.to_lowercase(), Reason { reason });
            output.show(
                &officer.on(client)?.call(RejectRequest { request, body }).await?,
                summary,
            )
        }
    }
}

async fn approve(
    request: String,
    out: Option<PathBuf>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let pending = client
        .call(GetRequest {
            request: request.clone(),
        })
        .await?;
    // The centre gives the shares only once, so their directory is checked first.
    let shares = match (pending.paper.as_ref().zip(pending.shares_needed), out) {
        (Some((paper, need)), Some(out)) => {
            share_files::prepare(&out, paper)?;
            Some((out, paper, need))
        }
        (Some(_), None) => {
            return Err(Failure::Usage(
                "this request deals shares: say with --out DIR where to write them".into(),
            ));
        }
        (None, _) => None,
    };
    if pending.preview.is_some() || pending.warning.is_some() || !pending.key_changes.is_empty() {
        output.note(&in_full(&pending));
        if !output.agreed("Approve this?") {
            return Err(Failure::Other("nothing was approved".into()));
        }
    }
    let made = client.call(ApproveRequest { request }).await?;
    if let Some((out, paper, need)) = shares {
        share_files::write(&out, paper, need, &made.shares, output)?;
    }
    output.show(&made.decided, |_| format!("done: {}", details(&pending)))?;
    if let Some(preview) = &pending.preview {
        sittings::next_steps(preview, client, output).await;
    }
    if let Some(account) = pending.invites {
        accounts::show_invitation(account, client, output).await;
    }
    Ok(())
}

fn in_full(request: &PendingRequest) -> String {
    let mut lines = vec![format!("{} asks for {}", request.by, details(request))];
    lines.extend(request.preview.as_ref().map(sittings::view::preview));
    lines.extend(request.key_changes.iter().map(key_change));
    lines.extend(
        request
            .warning
            .iter()
            .map(|warning| format!("WARNING: {warning}")),
    );
    lines.join("\n")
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
        request.reason.as_ref().map(|reason| format!("reason: {reason}")),
    ];
    lines.into_iter().flatten().collect::<Vec<_>>().join("\n")
}

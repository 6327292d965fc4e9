//! `parikshactl approval`: what waits for a second officer.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::operations::approvals::{
    ApproveRequest, GetRequest, ListRequests, PendingRequest, Reason, RejectRequest,
};

use super::{
    accounts,
    client::Client,
    closings,
    failure::Failure,
    output::{Output, table},
    paper::{key_change, key_effect},
    publications,
    release::{OfficerToken, summary},
    results, share_files, sittings, times,
};

/// The type of the problem by which the centre says that a command has become a request.
const AWAITS_APPROVAL: &str = "urn:pariksha:problem:awaits-approval";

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
        /// For a request that deals shares: the directory to write them to. For a closing or an exception: the board's folder. For a
        /// publication: a new folder for the auditor's set
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
        /// For a closing or a publication: the six digits in your authenticator app [default: asked for after the preview, or a line on stdin]
        #[arg(long, value_name = "DIGITS")]
        code: Option<String>,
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
            output.show(&fetch(request.to_lowercase(), client, output).await?, in_full)
        }
        ApprovalCommand::Approve {
            request,
            out,
            code,
            officer,
        } => approve(request.to_lowercase(), out, code, &officer.on(client)?, output).await,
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
    code: Option<String>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let pending = fetch(request.clone(), client, output).await?;
    if let Some(exam) = closings::exam_of(&pending) {
        agree(&pending, output)?;
        return closings::approve(exam, &pending, code, out.as_deref(), client, output).await;
    }
    if let Some(publication) = pending.exam.as_deref().zip(pending.publication.as_deref()) {
        out.as_deref()
            .map(publications::folder::check_unused)
            .transpose()?;
        agree(&pending, output)?;
        return publications::approve(&pending, publication, code, out.as_deref(), client, output).await;
    }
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
    if pending.preview.is_some()
        || pending.warning.is_some()
        || pending.rules.is_some()
        || pending.order.is_some()
        || !pending.key_changes.is_empty()
        || !pending.marks.is_empty()
    {
        agree(&pending, output)?;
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

/// The preview of a closing reads every attempt.
async fn fetch(request: String, client: &Client, output: &Output) -> Result<PendingRequest, Failure> {
    output
        .spin(
            "working out what it would do",
            client.call(GetRequest { request }),
        )
        .await
}

fn agree(pending: &PendingRequest, output: &Output) -> Result<(), Failure> {
    output.note(&in_full(pending));
    if output.agreed("Approve this?") {
        return Ok(());
    }
    Err(Failure::Other("nothing was approved".into()))
}

/// In an exam, the centre turns some older commands into requests. Their results have no place to say so, so it answers with a problem.
/// That is a first approval and no failure.
pub(super) fn show_if_first(failure: Failure, output: &Output) -> Result<(), Failure> {
    let problem = match failure {
        Failure::Refused(problem) if problem.kind == AWAITS_APPROVAL => problem,
        other => return Err(other),
    };
    let (why, ids) = parse_awaited(&problem.detail);
    let value = serde_json::json!({ "what": why, "done": false, "request": ids.first(), "requests": ids });
    output.show(&value, |_| {
        let waits = format!("{why}: approved by you; a second officer must approve it too:");
        let commands = ids
            .iter()
            .map(|id| format!("  parikshactl approval approve {id}"));
        [waits].into_iter().chain(commands).collect::<Vec<_>>().join("\n")
    })
}

/// Why it takes two, and the ids of the requests.
fn parse_awaited(detail: &str) -> (&str, Vec<&str>) {
    let (why, rest) = detail
        .split_once("; nothing changes until")
        .unwrap_or((detail, ""));
    let is_id = |word: &&str| word.len() > 1 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let named = rest.split(';').next().unwrap_or_default();
    (why, named.split([' ', ',']).filter(is_id).collect())
}

fn changed_mark(one: &ops_api::ChangedMark) -> String {
    let from = if one.from.is_empty() { "no mark" } else { &one.from };
    format!(
        "  item {}, script {}: {from} becomes {}",
        one.item, one.script, one.to
    )
}

fn in_full(request: &PendingRequest) -> String {
    let mut lines = vec![format!("{} asks for {}", request.by, details(request))];
    lines.extend(request.preview.as_ref().map(sittings::view::preview));
    lines.extend(request.key_changes.iter().map(key_change));
    lines.extend(request.key_effects.iter().map(key_effect));
    lines.extend(request.closing.as_ref().map(closings::view::closing));
    lines.extend(request.exception.as_ref().map(closings::view::exception));
    lines.extend(request.rules.as_deref().map(results::view::rules_preview));
    lines.extend(request.order.as_ref().map(results::view::order_preview));
    lines.extend(request.publication.as_deref().map(publications::view::preview));
    lines.extend(request.marks.iter().map(changed_mark));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_first_approval_names_each_of_its_requests() {
        let detail = "it takes two; nothing changes until a second officer approves the requests 4f0c1b72e9, 0123456789; see a list, add one";
        assert_eq!(
            parse_awaited(detail),
            ("it takes two", vec!["4f0c1b72e9", "0123456789"])
        );
    }
}

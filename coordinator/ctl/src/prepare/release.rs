//! `parikshactl paper release|schedule|unschedule|withdraw|deal|fetch-share|holders`: the commands for releasing papers.

pub(crate) mod preview;
mod share_files;

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::{
    Decided, Operation, ScheduleRequest, WithdrawRequest,
    access::approvals::ListRequests,
    prepare::{
        papers::{ReleasePaper, ScheduleRelease, UnscheduleRelease, WithdrawPaper},
        shares::{DealToAccounts, DealingRow, FetchShare, HolderRow, ListDealings, NewDealing},
        shifts::ReleaseWay,
        sittings::ListSittings,
    },
};
use papers::plural::counted;

use crate::{
    access::approver::Approved,
    client::Client,
    dry_run,
    failure::Failure,
    output::{Output, table},
    times,
};

const RELEASED: &str = "The exam servers would get the paper's key, and it could not be sealed again.";
const DEALT: &str = "Enough holders could release the paper together. A fetched share cannot be taken back.";
const BY_SHARES: ReleaseWay = ReleaseWay {
    at: None,
    by_shares: true,
};

#[derive(Debug, Subcommand)]
pub(crate) enum ReleaseCommand {
    /// Releases a paper now, so that candidates can read it; takes two officers
    ///
    /// This cannot be undone. --dry-run checks it first.
    Release {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Sets the time at which a paper is released by itself; a second officer approves it with `approval approve`
    Schedule {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// When: +30m, or 2027-01-31T08:45
        #[arg(long, value_parser = times::moment)]
        at: times::Moment,
    },
    /// Cancels a scheduled release
    Unschedule {
        /// The paper's version, e.g. 1v1
        paper: String,
    },
    /// Withdraws a paper, so that nobody else can begin it; takes two officers
    ///
    /// Answers that were given stay.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Withdraw {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// Why, as candidates are told
        #[arg(long)]
        reason: String,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Deals shares of a paper's key, for a release without a line; takes two officers
    ///
    /// Each holder fetches their own with `paper fetch-share`. Enough of them can release the paper with `pariksha-node paper unlock`.
    /// After a new dealing the earlier shares can no longer be fetched, but those that were fetched stay valid among themselves.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Deal {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// The activated accounts that get one share each, with commas between
        #[arg(long, value_name = "ACCOUNTS", value_delimiter = ',', required = true)]
        to: Vec<String>,
        /// How many of them are needed
        #[arg(long)]
        need: u8,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Writes your own share of a paper's key, as a text file and a QR code (mode 0600); the audit log records it
    FetchShare {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// The directory to write to; made if it is not there
        #[arg(long, value_name = "DIR")]
        out: PathBuf,
    },
    /// Lists who holds shares, and who has fetched theirs
    Holders,
}

pub(crate) async fn run(command: ReleaseCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ReleaseCommand::Release { paper, dry_run } => {
            let (request, dry_run) = (ReleasePaper { paper: paper.clone() }, dry_run.then_some(RELEASED));
            let way = (paper.as_str(), ReleaseWay::default());
            review_and_decide(request, way, dry_run, client, output).await
        }
        ReleaseCommand::Schedule { paper, at } => {
            let at = at.resolve_ms(&client.zone().await?, times::now_ms())?;
            schedule(paper, at, client, output).await
        }
        ReleaseCommand::Unschedule { paper } => {
            let decided = client.call(UnscheduleRelease { paper }).await?;
            output.show(&decided, summary)
        }
        ReleaseCommand::Withdraw {
            paper,
            reason,
            dry_run,
        } => withdraw(paper, reason, dry_run, client, output).await,
        ReleaseCommand::Deal {
            paper,
            to,
            need,
            dry_run,
        } => {
            let body = NewDealing { holders: to, need };
            let request = DealToAccounts {
                paper: paper.clone(),
                body,
            };
            let way = (paper.as_str(), BY_SHARES);
            review_and_decide(request, way, dry_run.then_some(DEALT), client, output).await
        }
        ReleaseCommand::FetchShare { paper, out } => {
            share_files::write_own(&out, &client.call(FetchShare { paper }).await?, output)
        }
        ReleaseCommand::Holders => output.show(&client.call(ListDealings {}).await?, |rows| holders(rows)),
    }
}

/// Like [`decide`], after the preview of the paper's sittings.
async fn review_and_decide(
    request: impl Operation<Output = Decided>,
    (paper, way): (&str, ReleaseWay),
    dry_run: Option<&str>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if let Some(consequence) = dry_run {
        preview::show(paper, way, client, output).await?;
        return dry_run::show(request, consequence, client, output).await;
    }
    let preview = preview::review(paper, way, client, output).await?;
    let decided = output.spin("approving", client.call(request)).await?;
    output.show(&Approved { decided, preview }, |one| summary(&one.decided))
}

/// Sends an approval and prints the outcome. If `dry_run` is `Some`, it only checks `request`, and prints that text as
/// its consequence.
pub(crate) async fn decide(
    request: impl Operation<Output = Decided>,
    dry_run: Option<&str>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match dry_run {
        Some(consequence) => dry_run::show(request, consequence, client, output).await,
        None => output.show(&output.spin("approving", client.call(request)).await?, summary),
    }
}

async fn withdraw(
    paper: String,
    reason: String,
    is_dry_run: bool,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut lines =
        vec!["Nobody could begin this paper any more. Answers that were given would stay.".to_owned()];
    if is_dry_run {
        let sittings = client.call(ListSittings { recent: false }).await?;
        lines.extend(sittings.iter().filter(|row| row.paper == paper).map(|row| {
            let (opens, candidates) = (
                times::shown(row.opens),
                counted(row.candidates, "candidate", "candidates"),
            );
            format!("  sitting {}, {}, {opens}: {candidates}", row.id, row.title)
        }));
    }
    let (body, consequence) = (WithdrawRequest { reason }, lines.join("\n"));
    decide(
        WithdrawPaper { paper, body },
        is_dry_run.then_some(consequence.as_str()),
        client,
        output,
    )
    .await
}

fn holders(dealings: &[DealingRow]) -> String {
    if dealings.is_empty() {
        return "there is no dealing to show".to_owned();
    }
    let status = |holder: &HolderRow| match (holder.fetched, holder.forfeited) {
        (Some(at), _) => times::shown(at),
        (None, true) => "never: the account was reset or removed".to_owned(),
        (None, false) => "not yet".to_owned(),
    };
    let rows = dealings.iter().flat_map(|dealing| {
        dealing.holders.iter().enumerate().map(move |(place, holder)| {
            vec![
                dealing.paper.clone(),
                format!("{} of {}", place + 1, dealing.holders.len()),
                dealing.need.to_string(),
                holder.account.clone(),
                status(holder),
            ]
        })
    });
    table(&["paper", "share", "needed", "holder", "fetched"], rows)
}

async fn schedule(paper: String, at: i64, client: &Client, output: &Output) -> Result<(), Failure> {
    let way = ReleaseWay {
        at: Some(at),
        by_shares: false,
    };
    let preview = preview::review(&paper, way, client, output).await?;
    let body = ScheduleRequest { at };
    let decided = client.call(ScheduleRelease { paper, body }).await?;
    let approved = Approved { decided, preview };
    output.show(&approved, |Approved { decided, .. }| {
        let what = format!("{} ({})", decided.what, times::shown(at));
        summary(&Decided {
            also: Vec::new(),
            what,
            ..decided.clone()
        })
    })?;
    // Two officers who both type `+30m` request different instants, so point out any competing request. A failure to
    // list them does not affect this request.
    for other in client.call(ListRequests {}).await.unwrap_or_default() {
        if let Some(theirs) = other
            .release_at
            .filter(|theirs| other.paper == approved.decided.paper && *theirs != at)
        {
            output.warn(&format!(
                "{} has asked for another instant, {}. To agree to that one: parikshactl approval approve {}",
                other.by,
                times::shown(theirs),
                other.id
            ));
        }
    }
    Ok(())
}

/// Describes the outcome of an approval: that the action is done, or how a second officer can approve it.
pub(crate) fn summary(decided: &Decided) -> String {
    let all = [decided].into_iter().chain(&decided.also);
    all.map(summary_of_one).collect::<Vec<_>>().join("\n")
}

fn summary_of_one(decided: &Decided) -> String {
    let Some(first) = &decided.first else {
        return format!("{}: done", decided.what);
    };
    let waits = format!(
        "{}: approved by {first}; a second officer must approve it too",
        decided.what
    );
    match &decided.request {
        Some(id) => format!("{waits}:\n  parikshactl approval approve {id}"),
        None => waits,
    }
}

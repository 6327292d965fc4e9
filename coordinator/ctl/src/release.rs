//! `parikshactl paper release|schedule|unschedule|withdraw|deal|fetch-share|holders|shares` and `parikshactl officer`: what two officers decide.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::{
    AddOfficer, Decided, MakeShares, OfficerRow, ScheduleRequest, WithdrawRequest,
    operations::approvals::ListRequests,
    operations::papers::{
        AppointOfficer, DealShares, GetRepeats, ListOfficers, ReleasePaper, RemoveOfficer, ScheduleRelease,
        UnscheduleRelease, WithdrawPaper,
    },
    operations::shares::{DealToAccounts, DealingRow, FetchShare, HolderRow, ListDealings, NewDealing},
};

use super::{
    approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, table},
    secret, share_files, times,
};

/// An officer's token for one command.
#[derive(Debug, Clone, clap::Args)]
pub(super) struct OfficerToken {
    /// The file with an officer's token; not needed after `login`
    #[arg(long, value_name = "FILE", env = "PARIKSHA_OFFICER_TOKEN")]
    officer_token: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
pub(super) enum ReleaseCommand {
    /// Gives a paper's key to the nodes: from now on it can be read
    ///
    /// Where the cluster has officers, the first one's approval is recorded and the second one's releases.
    Release {
        /// The paper's version, e.g. 1v1
        paper: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Sets the time at which a paper is released by itself; a second officer approves it with `approval approve`
    Schedule {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// When: +30m, or 2027-01-31T08:45:00+05:30
        #[arg(long, value_parser = times::moment)]
        at: times::Moment,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Takes the time of release back
    Unschedule {
        /// The paper's version, e.g. 1v1
        paper: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Withdraws a paper for good: nodes give it out no more, answers that were given stay
    Withdraw {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// Why, as candidates are told
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Deals a paper's key to named people, so that enough of them can open it at a node that the centre cannot reach
    ///
    /// Each fetches their own share with `paper fetch-share`. Dealing again ends that for the earlier shares; those that
    /// were fetched stay valid among themselves.
    Deal {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// The activated accounts that get one share each, with commas between
        #[arg(long, value_name = "ACCOUNTS", value_delimiter = ',', required = true)]
        to: Vec<String>,
        /// How many of them are needed
        #[arg(long)]
        need: u8,
        #[command(flatten)]
        officer: OfficerToken,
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
    /// Deals a paper's key and gives all shares to the second officer; for papers outside exams
    ///
    /// Writes one text file and one QR code for each officer (mode 0600). They are made once and kept nowhere: print
    /// them, hand them over in sealed envelopes, and delete the files. Dealing again makes other shares; earlier ones
    /// stay valid among themselves.
    Shares {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// For how many officers
        #[arg(long)]
        officers: u8,
        /// How many of them are needed
        #[arg(long)]
        need: u8,
        /// The directory to write to; made if it is not there
        #[arg(long, value_name = "DIR")]
        out: PathBuf,
        #[command(flatten)]
        officer: OfficerToken,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum OfficerCommand {
    /// Makes your own secret as an officer, in a file that you alone can read, and prints its hash; asks nobody
    ///
    /// Tell the hash to the officers who add you, yourself: who knows the secret can act in your name.
    Secret {
        /// The file to make; name it with --officer-token from then on
        file: PathBuf,
    },
    /// Adds an officer by the hash of the secret that they made; from the first officer on papers need two
    ///
    /// Where there are two officers already, two of them must approve the new one by the same name and hash.
    Add {
        /// Their name, unique
        name: String,
        /// What `officer secret` printed for them. Without it the centre makes a token and prints it here, once: for the
        /// first two officers alone
        #[arg(long, value_name = "HASH")]
        secret_hash: Option<String>,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Removes an officer; where there are two, two must approve it
    Remove {
        /// Their name, as `officer list` shows it
        name: String,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Lists the officers
    List,
}

impl OfficerToken {
    /// A client that shows the officer's token too.
    pub(super) fn on(&self, client: &Client) -> Result<Client, Failure> {
        Ok(match self.read()? {
            Some(token) => client.clone().with_officer(&token),
            None => client.clone(),
        })
    }

    /// The secret in the file, if one was named.
    pub(super) fn read(&self) -> Result<Option<String>, Failure> {
        let what = "an officer's token: one line, as `parikshactl officer secret FILE` writes it";
        self.officer_token
            .as_deref()
            .map(|path| secret::read(path, what))
            .transpose()
    }
}

/// Warns of repeated questions before an approval that can let a paper leave the centre.
async fn confirm_repeats(command: &ReleaseCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let (ReleaseCommand::Release { paper, .. }
    | ReleaseCommand::Schedule { paper, .. }
    | ReleaseCommand::Deal { paper, .. }
    | ReleaseCommand::Shares { paper, .. }) = command
    else {
        return Ok(());
    };
    match client.call(GetRepeats { paper: paper.clone() }).await {
        Ok(Some(repeated)) => output.warn(&repeated.to_string()),
        // An older centre lacks the route. Any other refusal comes again from the approval itself.
        Ok(None) | Err(Failure::Refused(_)) => return Ok(()),
        Err(failure) => return Err(failure),
    }
    Approver::new(client, output).confirm("Use this paper anyway?")
}

pub(super) async fn run(command: ReleaseCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    confirm_repeats(&command, client, output).await?;
    match command {
        ReleaseCommand::Release { paper, officer } => {
            let client = officer.on(client)?;
            let work = client.call(ReleasePaper { paper });
            let decided: Decided = output.spin("releasing the paper's key", work).await?;
            output.show(&decided, summary)
        }
        ReleaseCommand::Schedule { paper, at, officer } => {
            schedule(
                paper,
                at.resolve_ms(times::now_ms()),
                &officer.on(client)?,
                output,
            )
            .await
        }
        ReleaseCommand::Unschedule { paper, officer } => {
            let decided = officer.on(client)?.call(UnscheduleRelease { paper }).await?;
            output.show(&decided, summary)
        }
        ReleaseCommand::Withdraw {
            paper,
            reason,
            officer,
        } => {
            let body = WithdrawRequest { reason };
            let decided = officer.on(client)?.call(WithdrawPaper { paper, body }).await?;
            output.show(&decided, summary)
        }
        ReleaseCommand::Deal {
            paper,
            to,
            need,
            officer,
        } => {
            let body = NewDealing { holders: to, need };
            let decided = officer.on(client)?.call(DealToAccounts { paper, body }).await?;
            output.show(&decided, summary)
        }
        ReleaseCommand::FetchShare { paper, out } => {
            share_files::write_own(&out, &client.call(FetchShare { paper }).await?, output)
        }
        ReleaseCommand::Holders => output.show(&client.call(ListDealings {}).await?, |rows| holders(rows)),
        ReleaseCommand::Shares {
            paper,
            officers,
            need,
            out,
            officer,
        } => {
            share_files::prepare(&out, &paper)?;
            let request = DealShares {
                paper: paper.clone(),
                body: MakeShares { officers, need },
            };
            let made = officer.on(client)?.call(request).await?;
            share_files::write(&out, &paper, need, &made.shares, output)?;
            output.show(&made.decided, summary)
        }
    }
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
    let body = ScheduleRequest { at };
    let decided = client.call(ScheduleRelease { paper, body }).await?;
    output.show(&decided, |decided| {
        let what = format!("{} ({})", decided.what, times::shown(at));
        summary(&Decided {
            what,
            ..decided.clone()
        })
    })?;
    // Two officers who both type `+30m` name different instants. The request stands even if the list cannot be had.
    for other in client.call(ListRequests {}).await.unwrap_or_default() {
        if let Some(theirs) = other
            .release_at
            .filter(|theirs| other.paper == decided.paper && *theirs != at)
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

pub(super) async fn officers(
    command: OfficerCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        // Answered before a client is made.
        OfficerCommand::Secret { .. } => Ok(()),
        OfficerCommand::Add {
            name,
            secret_hash,
            officer,
        } => {
            let body = AddOfficer { name, secret_hash };
            let answer = officer.on(client)?.call(AppointOfficer { body }).await?;
            if answer.1.token.is_some() {
                // Not on stdout, so that `> FILE` makes a token's file.
                output.note(&summary(&answer.0));
                output.note(
                    "the token is shown once: write it to a file that only this officer can read. Whoever sees it can act as \
                     this officer: better let them make it themselves (parikshactl officer secret) and add them by its hash",
                );
            }
            output.show(&answer, |(decided, row)| match &row.token {
                Some(token) => token.clone(),
                None => summary(decided),
            })
        }
        OfficerCommand::Remove { name, officer } => {
            let decided = officer.on(client)?.call(RemoveOfficer { officer: name }).await?;
            output.show(&decided, summary)
        }
        OfficerCommand::List => {
            let rows = client.call(ListOfficers {}).await?;
            output.show(&rows, |rows| {
                let line = |row: &OfficerRow| {
                    let state = if row.removed { "removed" } else { "active" };
                    let since = times::shown(row.since);
                    vec![row.name.clone(), since, state.to_owned(), row.fingerprint.clone()]
                };
                table(
                    &["officer", "since", "state", "fingerprint"],
                    rows.iter().map(line),
                )
            })
        }
    }
}

/// Whether the act is done, or how a second officer approves it.
pub(super) fn summary(decided: &Decided) -> String {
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

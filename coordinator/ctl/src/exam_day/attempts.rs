//! `parikshactl attempt` streams a sitting's merged attempts as one JSON object per line, and reopens an attempt.

use clap::Subcommand;
use ops_api::{
    Reopen,
    prepare::sittings::{ExportAttempts, ReopenAttempt},
};
use protocol::ids::SittingId;

use crate::{
    client::{self, Client},
    failure::Failure,
    output::Output,
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum AttemptCommand {
    /// Writes the merged attempts of a sitting, one JSON object a line
    ///
    /// In an exam, answers and digests are empty until the sitting is closed.
    List {
        /// The sitting's number
        sitting: SittingId,
    },
    /// Lets a candidate continue an attempt that ended by mistake
    ///
    /// If it says NOT CONFIRMED, their exam servers have no line: telephone the hall. Repeating the command replaces the earlier request.
    Reopen {
        /// The sitting's number
        sitting: SittingId,
        /// The candidate's number
        candidate: u32,
        /// The least time that the candidate gets, in minutes; 240 at most
        #[arg(long, value_name = "N", default_value_t = 0)]
        minutes: u16,
        /// The reason, for the record: up to 130 letters of Marathi or Hindi, 390 of English
        #[arg(long = "reason", value_name = "REASON")]
        why: String,
    },
}

pub(crate) async fn run(command: AttemptCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        AttemptCommand::List { sitting } => list(sitting, client, output).await,
        AttemptCommand::Reopen {
            sitting,
            candidate,
            minutes,
            why,
        } => {
            reopen(
                sitting,
                &Reopen {
                    candidate,
                    minutes,
                    why,
                },
                client,
                output,
            )
            .await
        }
    }
}

async fn reopen(sitting: SittingId, asked: &Reopen, client: &Client, output: &Output) -> Result<(), Failure> {
    let ordered = output
        .spin(
            "asking the district",
            client.call(ReopenAttempt {
                sitting,
                body: asked.clone(),
            }),
        )
        .await?;
    let outcome = match ordered.deadline {
        Some(deadline) => format!(
            "open again, until {}. The candidate loads the page again.",
            times::shown(deadline)
        ),
        None => format!(
            "NOT CONFIRMED by the district yet. The order waits for it until {}. Telephone the hall: without a line, the invigilator gives `pariksha-node attempt reopen`.",
            times::shown(ordered.lapses)
        ),
    };
    output.show(&ordered, |ordered| {
        format!(
            "candidate {} ({}), sitting {sitting}: {outcome}",
            asked.candidate, ordered.name
        )
    })
}

async fn list(sitting: SittingId, client: &Client, output: &Output) -> Result<(), Failure> {
    let mut response = client.download(ExportAttempts { sitting }).await?;
    let mut first_line = Vec::new();
    while let Some(piece) = client::piece(&mut response).await? {
        output.data(&piece)?;
        if !first_line.ends_with(b"\n") {
            first_line.extend_from_slice(
                piece
                    .split_inclusive(|byte| *byte == b'\n')
                    .next()
                    .unwrap_or_default(),
            );
        }
    }
    if serde_json::from_slice::<ops_api::AttemptRow>(&first_line).is_ok_and(|row| row.is_sealed) {
        output.note("answers and digests are left out until the exam is closed");
    }
    Ok(())
}

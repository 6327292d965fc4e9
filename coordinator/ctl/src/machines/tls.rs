//! `parikshactl ca` and `node renew`. This module also updates the CA in `ops.json` after the CA is replaced.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use ops_api::{
    CaState, Trusted, ca_mark,
    machines::{
        members::{FinishCaReplacement, FollowCa, GetCa, RenewNode, ReplaceCa},
        settled::Settled,
    },
};
use papers::plural::counted;
use protocol::wire::renewal::RenewalRequest;

use crate::{
    client::Client,
    dry_run,
    failure::Failure,
    files::{NewFile, holds, read_input},
    output::{Output, table},
};

/// The cluster's CA.
#[derive(Debug, Subcommand)]
pub(crate) enum CaCommand {
    /// Shows when the CA and each machine's certificates expire, and a replacement's progress
    Show {
        /// Write the CA's certificate to this file, for the halls' browsers
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Makes a new CA beside the old one. All machines change to it by themselves, while exams go on
    ///
    /// This cannot be undone. --dry-run checks it first.
    Replace {
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Ends the trust in the old CA, once no machine needs it
    ///
    /// This cannot be undone. --dry-run checks it first.
    Finish {
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

pub(crate) async fn ca(command: CaCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let state: CaState = match command {
        CaCommand::Show { .. } => client.call(GetCa {}).await?,
        CaCommand::Replace { dry_run: true } => {
            let consequence = "Every machine would change to a new CA, and browsers that have the old one would need it too.";
            return dry_run::show(ReplaceCa {}, consequence, client, output).await;
        }
        CaCommand::Finish { dry_run: true } => {
            let consequence = "No machine would trust the old CA any more, nor a backup from its time.";
            return dry_run::show(FinishCaReplacement {}, consequence, client, output).await;
        }
        CaCommand::Replace { .. } => client.call(ReplaceCa {}).await?,
        CaCommand::Finish { .. } => client.call(FinishCaReplacement {}).await?,
    };
    if let CaCommand::Show { out: Some(out) } = &command {
        let changed = !holds(out, state.certificate.as_bytes());
        if changed {
            write(out, "-----BEGIN CERTIFICATE", &state.certificate)?;
        }
        output.note_unless(changed);
        return output.show(&Settled { now: state, changed }, |shown| text(&shown.now));
    }
    output.show(&state, text)?;
    if let CaCommand::Replace { .. } = command {
        output.note(
            "Give the new CA to Prometheus now, and to the halls' browsers that have the old one: parikshactl ca show --out FILE. Until then Prometheus and Firefox may refuse the new certificates.",
        );
    }
    if let CaCommand::Finish { .. } = command {
        output.note(
            "If the CA was replaced since the last backup of the main server, make a new one now: exam servers do not trust the old one.",
        );
    }
    Ok(())
}

fn text(state: &CaState) -> String {
    let rows = state.machines.iter().map(|one| {
        vec![
            one.name.clone(),
            days(one.days_left),
            one.waits_for.clone().unwrap_or_default(),
        ]
    });
    let next = if !state.replacing {
        "No other CA is trusted."
    } else if state.machines.iter().any(|one| one.waits_for.is_some()) {
        "The old CA is still trusted. When no machine waits any more, give: parikshactl ca finish"
    } else {
        "All machines have changed to it. End the trust in the old CA: parikshactl ca finish"
    };
    format!(
        "{}\nCA {}: {}\n{next}",
        table(&["machine", "certificate", "waits for"], rows),
        state.fingerprint,
        days(Some(state.days_left))
    )
}

pub(crate) fn days(left: Option<i64>) -> String {
    match left {
        None => "?".into(),
        Some(..0) => "ENDED".into(),
        Some(days) => counted(days, "day", "days"),
    }
}

pub(crate) async fn renew(file: &Path, out: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let bytes = read_input(file)?;
    let text = String::from_utf8_lossy(&bytes);
    let request: RenewalRequest =
        serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|_| {
            Failure::Usage(format!(
                "{} is not an exam server's request, or not all of it; `pariksha-node renew request` writes one",
                file.display()
            ))
        })?;
    let answer = client.call(RenewNode { body: request }).await?;
    let json = serde_json::to_string(&answer).map_err(|error| Failure::Other(error.to_string()))?;
    write(out, r#"{"node":"#, &json)?;
    output.show(&answer, |answer| {
        format!(
            "Carry {} to {}, and give it to `pariksha-node renew take` there.",
            out.display(),
            answer.node
        )
    })
}

fn write(path: &Path, beginning: &str, text: &str) -> Result<(), Failure> {
    let mut file = NewFile::replacing(path, beginning)?;
    file.write(text.as_bytes())?;
    file.finish()
}

/// Returns the CA certificates that `ops.json` should trust from now on. `held` is what it trusts at present. If the
/// centre cannot be asked, returns `held`, and the next command tries again.
pub(crate) async fn to_trust(client: &Client, held: &str) -> String {
    let now = Trusted { ca: held.to_owned() };
    if client
        .discovery()
        .ca_mark
        .is_none_or(|mark| mark == ca_mark(held))
    {
        return now.ca;
    }
    let later = client.call(FollowCa { body: now.clone() }).await;
    later.unwrap_or(now).ca
}

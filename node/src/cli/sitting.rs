//! `sitting code`: has the running node apply an amendment whose code the board has read out by telephone.

use std::time::Duration;

use daemon::stdout;

use super::{Failure, attempt::clock, operator_port::NodeArgs};
use crate::service::{CodeEntered, CodeForm};

const ANSWER_MAX: Duration = Duration::from_mins(1);

#[derive(Debug, clap::Subcommand)]
pub(super) enum SittingCommand {
    /// Enter the board's telephone code: a late start, more time, the reserve paper, or a cancellation
    ///
    /// The other exam server gets it from this one. Entering a code twice is harmless.
    ///
    /// While the two are cut off from each other, enter it at each.
    Code {
        #[command(flatten)]
        here: NodeArgs,
        /// The 16 digits, with or without spaces and dashes
        #[arg(required = true)]
        digits: Vec<String>,
    },
}

pub(super) fn run(SittingCommand::Code { here, digits }: &SittingCommand) -> Result<(), Failure> {
    let entered: CodeEntered = here.ask(
        "/sittings/code",
        &CodeForm {
            code: digits.concat(),
        },
        ANSWER_MAX,
    )?;
    if here.json {
        return Ok(stdout::line(serde_json::to_string_pretty(&entered)?)?);
    }
    let known = if entered.already {
        " This exam server knew that already."
    } else {
        ""
    };
    let mut lines = vec![format!(
        "Sitting {}, {}, {}.{known}",
        entered.sitting, entered.title, entered.change
    )];
    if let Some((opens, closes)) = entered.window {
        let zone = here.zone();
        lines.push(format!(
            "Candidates can begin from {} until {}.",
            clock(&zone, opens),
            clock(&zone, closes)
        ));
        lines.extend(entered.sealed.map(|paper| format!("The paper is still sealed here. Open it with the officers' shares: pariksha-node paper unlock {paper}")));
        if entered.clock_unconfirmed {
            lines.push("Nobody can begin until you confirm the time: pariksha-node clock confirm".into());
        }
    }
    Ok(stdout::line(lines.join("\n"))?)
}

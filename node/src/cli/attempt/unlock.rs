//! `attempt unlock`: the invigilator allows another device to continue a candidate's attempt.

use std::time::Duration;

use daemon::stdout;
use protocol::{
    ids::{CandidateId, SittingId},
    zone::Zone,
};

use super::{Failure, NodeArgs, clock};
use crate::{
    attempts::DeviceNumber,
    service::{UnlockForm, UnlockReply},
};

const ANSWER_MAX: Duration = Duration::from_secs(10);

/// The flags of `attempt unlock`.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Unlock {
    #[command(flatten)]
    here: NodeArgs,
    /// The candidate's number.
    candidate: u32,
    /// In which sitting, if not in all that are open.
    #[arg(long, value_name = "N")]
    sitting: Option<u32>,
    /// The number that the candidate's screen shows, where more than one device waits.
    #[arg(long, value_name = "NUMBER")]
    device: Option<u16>,
}

pub(super) fn run(flags: &Unlock) -> Result<(), Failure> {
    let form = UnlockForm {
        candidate: CandidateId(flags.candidate),
        sitting: flags.sitting.map(SittingId),
        device: flags.device.map(DeviceNumber),
    };
    let answer = flags.here.ask("/attempts/unlock", &form, ANSWER_MAX)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
    } else {
        print_result(&flags.here.zone(), &answer)?;
    }
    Ok(())
}

fn print_result(zone: &Zone, answer: &UnlockReply) -> anyhow::Result<()> {
    let UnlockReply {
        candidate,
        name,
        roll,
        unlocked,
    } = answer;
    for one in unlocked {
        stdout::line(format_args!(
            "candidate {candidate} ({name}, admit card {roll}), sitting {} \"{}\": another device may go on, once, until {}",
            one.sitting,
            one.title,
            clock(zone, one.until)
        ))?;
        let came = match one.last_answer {
            Some(at) => format!("Answers that were given after {}", clock(zone, at)),
            None => "No answer has come yet: all that were given".to_owned(),
        };
        stdout::line(format_args!(
            "{came} may be on the old device alone: connect it and open the exam page there before the candidate submits"
        ))?;
    }
    Ok(())
}

//! Describes what a restore has brought back, or why a person must choose among backups.

use anyhow::Result;
use cluster::{
    backup::{Forked, Restoration},
    raft::Restored,
};
use protocol::{india, time::Instant};

const DAY_AND_TIME: &str = "%-d %B %Y, %H:%M";

pub(super) fn describe(Restoration { state, cautions, .. }: &Restoration) -> Result<String> {
    let mut lines = vec![describe_state(state)?];
    let warnings = state.warnings.iter().chain(cautions);
    lines.extend(warnings.map(|warning| format!("WARNING: {warning}.")));
    Ok(lines.join("\n"))
}

fn describe_state(state: &Restored) -> Result<String> {
    let made = shown(state.made, DAY_AND_TIME)?;
    Ok(format!(
        "The main server {} as of {made}: {}.",
        state.cluster.name, state.holds
    ))
}

/// Says what each history in a forked folder holds, and how to choose one.
pub(super) fn describe_forks(forked: &Forked) -> Result<String> {
    let mut lines = vec![format!(
        "{forked}, so you must choose one. Neither has all that the other has."
    )];
    for fork in &forked.0 {
        let origin = match fork.began {
            Some(began) => format!("It was restored or put back on {}.", shown(began, DAY_AND_TIME)?),
            None => "It was never restored.".to_owned(),
        };
        let fate = match (fork.is_replaced, forked.0.iter().any(|other| other.is_replaced)) {
            (true, _) => {
                " A restore replaced it, and it ran on or was switched on again. This is usually NOT the one to take."
            }
            (false, true) => " It took the place of a lost main server, so it is usually the one to take.",
            (false, false) => "",
        };
        lines.push(format!(
            "\n{}\n    {}\n    {origin}{fate}",
            fork.folder.display(),
            describe_state(&fork.state)?
        ));
        lines.push(format!(
            "    It ends with change {} at {}, and ran at {}.",
            fork.state.index,
            shown(fork.state.made, "%H:%M:%S")?,
            fork.state.coordinators.join(", ")
        ));
        lines.extend(
            fork.state
                .warnings
                .iter()
                .map(|warning| format!("    WARNING: {warning}.")),
        );
    }
    lines.push(
        "\nGive the same command with the folder of the one that was really in use. A later time proves nothing: a lost machine that is \
         switched on for a moment has one too"
            .to_owned(),
    );
    Ok(lines.join("\n"))
}

pub(in crate::cli) fn shown(at: Instant, format: &str) -> Result<String> {
    Ok(jiff::Timestamp::from_millisecond(at.0)?
        .in_tz(india::ZONE)?
        .strftime(format)
        .to_string())
}

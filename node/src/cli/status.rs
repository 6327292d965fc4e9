//! `status`: queries the running node's operator port, and prints the result as a table or as JSON.

mod needs;

use anyhow::Context;
use comfy_table::Table;
use daemon::stdout;
use store::disk::SpaceState;

use super::{Failure, operator_port::NodeArgs};
use crate::{
    service::{Certificates, Report},
    storage::retention::RetentionReport,
};

/// The flags of `status`.
#[derive(Debug, clap::Args)]
pub(super) struct Status {
    #[command(flatten)]
    here: NodeArgs,
    /// List all candidates with needs (time, scribe, letters, contrast, reader). This is personal data.
    #[arg(long)]
    needs: bool,
}

pub(super) fn run(flags: &Status) -> Result<(), Failure> {
    let text = flags.here.status_text()?;
    let (address, runtime) = (flags.here.address()?, super::runtime()?);
    if flags.needs {
        let all = runtime.block_on(needs::ask(address))?;
        stdout::line(if flags.here.json {
            serde_json::to_string(&all).context("the needs cannot be written")?
        } else {
            needs::fully(&all)
        })?;
        return Ok(());
    }
    if flags.here.json {
        stdout::line(text)?;
        return Ok(());
    }
    let report: Report = serde_json::from_str(&text)
        .context("the exam server's answer cannot be read; is it of this version?")?;
    stdout::line(table(&report))?;
    for doubt in &report.clock.doubts {
        stdout::line(format_args!("clock: {doubt}"))?;
    }
    if let Some(stalling) = report.stalling {
        stdout::line(format_args!("ALARM: {stalling}"))?;
    }
    for reason in &report.reasons {
        stdout::line(format_args!("not ready: {reason}"))?;
    }
    stdout::line(match runtime.block_on(needs::ask(address)) {
        Ok(all) => needs::briefly(&all),
        Err(error) => format!("candidates with needs are not shown: {error:#}"),
    })?;
    Ok(())
}

fn logs(kept: &RetentionReport) -> String {
    let held_back = match kept.held_back_logs {
        0 => String::new(),
        logs => format!("; {logs} stay past their time: the main server or every peer lacks some of them"),
    };
    let near_max = if kept.copies_near_max {
        "; nearly too many copies: check the WAN and the links to peers"
    } else {
        ""
    };
    format!(
        "{} complete, {} MiB; {} of these MiB are freed after {} days; {} removed; {} of {} copies{held_back}{near_max}",
        kept.closed_logs,
        kept.closed_bytes >> 20,
        kept.freeable_bytes >> 20,
        kept.days,
        kept.removed_logs,
        kept.copies,
        kept.copies_max,
    )
}

fn certificates(held: &Certificates) -> String {
    let days = held.link_days.min(held.https_days);
    let stands = match &held.alarm {
        Some(alarm) => format!("ALARM {alarm}"),
        None => format!("good for {days} days"),
    };
    match &held.trouble {
        Some(why) => format!("{stands}\ndue, and NOT renewed yet: {why}"),
        None if held.alarm.is_some() => stands,
        None => format!("{stands}, and renewed by themselves"),
    }
}

fn papers(report: &Report) -> String {
    let feed = &report.feed;
    let coming = match feed.blobs_missing {
        0 => String::new(),
        papers => format!(
            ", {papers} on the way ({} KiB to come)",
            feed.bytes_missing.div_ceil(1024)
        ),
    };
    let released = match feed.open_papers.as_slice() {
        [] => "none".to_owned(),
        [.., a, b, c] if feed.open_papers.len() > 3 => format!("{a}, {b}, {c} and earlier ones"),
        papers => papers.join(", "),
    };
    format!(
        "{} here{coming}; released: {released}",
        feed.papers - feed.blobs_missing
    )
}

fn wan(report: &Report) -> String {
    let by = match report.wan.carrier {
        Some(link::Carrier::Tcp) => " by TCP",
        Some(link::Carrier::Udp) | None => "",
    };
    let backlog = report.wan.backlog.map(|backlog| format!("\n{backlog}"));
    let refused = (report.wan.refused.as_ref())
        .map(|address| format!("\n{address} is refused: a restore has replaced it; see the doctor"));
    format!(
        "{}{by}{}",
        report.wan.state,
        backlog.or(refused).unwrap_or_default()
    )
}

fn table(report: &Report) -> Table {
    let mut table = Table::new();
    let district = report
        .district
        .as_ref()
        .map_or("not known yet", |district| district.name.as_str());
    let candidates = &report.candidates;
    let rows = [
        (
            "exam server",
            format!("{} ({})", report.node.name, report.node.id),
        ),
        match &report.venue {
            Some(venue) => ("exam centre", format!("{venue} ({district})")),
            None => ("district", district.to_owned()),
        },
        (
            "candidates",
            format!(
                "{} known, {} signed in, {} open, {} submitted",
                candidates.known, candidates.signed_in, candidates.open, candidates.submitted
            ),
        ),
        ("papers", papers(report)),
        ("acknowledged", report.acknowledged.to_string()),
        ("lag", format!("{:.1} s", report.lag_seconds)),
        ("WAN", wan(report)),
        ("durability", report.durability.clone()),
        (
            "space",
            format!(
                "{} MiB free, ballast {} MiB: {}",
                report.space.free_bytes >> 20,
                report.space.ballast >> 20,
                match report.space.state {
                    SpaceState::Ample if report.space.free_files.is_some() =>
                        "ample, but hardly a file more can be made",
                    SpaceState::Ample => "ample",
                    SpaceState::Full => "full, new answers are refused",
                    SpaceState::Critical => "critical, make room now",
                }
            ),
        ),
        ("logs", logs(&report.space.logs)),
        ("certificates", certificates(&report.certificates)),
        (
            "ready",
            if report.ready {
                "yes".to_owned()
            } else {
                "no".to_owned()
            },
        ),
        ("version", report.version.clone()),
    ];
    for (name, value) in rows {
        table.add_row([name.to_owned(), value]);
    }
    table
}

//! Formats portals and schedules as text. A portal faces the internet, so its reports are sanitised as untrusted text.

use std::collections::BTreeMap;

use ops_api::publish::{
    objections::ObjectionsImported,
    portal::{PortalFileState, PortalLink, PortalRow, ScheduledPublication},
};
use papers::plural::counted;
use protocol::wording::and_more;

use crate::{
    output::{printable, table},
    times,
};

/// At most this many candidates with unreadable objections are named. `--json` prints all of them.
const NAMED_MAX: usize = 20;

pub(super) fn portals(rows: &[PortalRow]) -> String {
    if rows.is_empty() {
        return "there is no portal yet; an engineer adds one with: parikshactl portal invite URL".to_owned();
    }
    rows.iter().map(portal).collect::<Vec<_>>().join("\n\n")
}

pub(super) fn links(all: &[PortalLink]) -> String {
    if all.is_empty() {
        return "no exam server has a public address, and no portal is invited".to_owned();
    }
    let line = |one: &PortalLink| {
        let what = one.district.as_deref().unwrap_or("portal");
        let state = if one.is_approved {
            "approved"
        } else {
            "not linked until officers approve it"
        };
        printable(&format!("{} ({what}): {state}", one.url))
    };
    all.iter().map(line).collect::<Vec<_>>().join("\n")
}

fn portal(row: &PortalRow) -> String {
    let state = match &row.version {
        _ if row.is_offline => "offline: it gets its files on a USB drive",
        None => "does not answer",
        Some(_) if row.is_current => "up to date",
        Some(_) => "not up to date",
    };
    let mut facts = vec![state.to_owned()];
    facts.extend(row.version.iter().map(|version| format!("version {version}")));
    facts.extend(row.takes_objections.then(|| "takes the objections".to_owned()));
    let mut lines = vec![format!("{}: {}", row.url, facts.join("; "))];
    for (state, words) in [
        (PortalFileState::Held, "has"),
        (PortalFileState::Sending, "is getting"),
        (PortalFileState::Refused, "has refused"),
        (PortalFileState::Ahead, "is ahead of the main server in"),
    ] {
        let files = row.files.iter().filter(|one| one.state == state);
        let names: Vec<&str> = files.map(|one| one.file.name.as_str()).collect();
        if !names.is_empty() {
            lines.push(format!("  {words}: {}", names.join(", ")));
        }
    }
    if !row.uncollected.is_empty() {
        lines.push(format!("  objections to collect: {}", row.uncollected.join(", ")));
    }
    lines.extend(row.problems.iter().map(|problem| format!("  PROBLEM: {problem}")));
    let lines: Vec<String> = lines.iter().map(|line| printable(line)).collect();
    lines.join("\n")
}

pub(super) fn schedule(rows: &[ScheduledPublication], now: i64) -> String {
    if rows.is_empty() {
        return "nothing is published yet".to_owned();
    }
    let cells = |row: &ScheduledPublication| {
        vec![
            row.number.to_string(),
            row.stage.to_string(),
            row.live_at
                .map_or_else(|| "not scheduled".to_owned(), |at| live(at, now)),
            row.objections_until.map_or_else(|| "-".to_owned(), times::shown),
            row.objections.to_string(),
            row.unanswered.to_string(),
        ]
    };
    let header = [
        "number",
        "publication",
        "on the portals",
        "objections until",
        "objections",
        "unanswered",
    ];
    table(&header, rows.iter().map(cells))
}

/// Returns a phrase about a publication's schedule, such as "is live, and takes no objections".
pub(super) fn timing(live_at: i64, objections_until: Option<i64>, now: i64) -> String {
    let objections = objections_until.map_or_else(
        || "no objections".to_owned(),
        |until| format!("objections until {}", times::shown(until)),
    );
    let shown = if live_at <= now {
        "is live".to_owned()
    } else {
        format!("goes live on {}", times::shown(live_at))
    };
    format!("{shown}, and takes {objections}")
}

fn live(at: i64, now: i64) -> String {
    format!(
        "{} {}",
        if at <= now { "since" } else { "from" },
        times::shown(at)
    )
}

pub(super) fn collected(exams: &BTreeMap<String, ObjectionsImported>) -> String {
    if exams.is_empty() {
        return "the folder has no objections".to_owned();
    }
    let line = |(exam, done): (&String, &ObjectionsImported)| {
        let counts = format!(
            "exam {exam}: {} new or changed, and {} known",
            counted(done.new, "objection is", "objections are"),
            counted(done.known, "was", "were")
        );
        let named = done.unreadable.iter().take(NAMED_MAX);
        let named = named.map(ToString::to_string).collect::<Vec<_>>().join(", ");
        match done.unreadable.len().checked_sub(NAMED_MAX) {
            _ if named.is_empty() => counts,
            None | Some(0) => format!("{counts}\n  NOT TAKEN: those of candidates {named}"),
            Some(more) => format!(
                "{counts}\n  NOT TAKEN: those of candidates {named}, {}",
                and_more(more)
            ),
        }
    };
    exams.iter().map(line).collect::<Vec<_>>().join("\n")
}

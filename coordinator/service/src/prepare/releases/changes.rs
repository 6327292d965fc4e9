//! Finds what happened to a paper's sittings while its release waited for the second officer.
//!
//! A request stores only its act and its time, so the changes come from the audit log. The log's wording is as fixed as
//! a stored format, because changing it takes a new level.

use protocol::{
    audit::{AuditEntry, AuditOutcome},
    time::Instant,
};
use state::{Act, State, SubjectCommand, shares::ShareCommand, shifts::ShiftCommand};

use super::{Way, Ways, scheduled};

/// The audit log's names of the operations that add a sitting.
const ADDING: [&str; 5] = [
    "create sitting",
    "plan sitting",
    "plan sitting past withdrawn papers",
    "plan resit",
    "take sitting back",
];
const REPLANNING: &str = "plan sitting anew";
const AMENDING: &str = "change sitting";
/// Ends the search if the log lacks the request's own entry. It allows for a clock that was set back.
const SEARCH_MARGIN_MS: i64 = 3_600_000;

/// Describes each change since the request for exactly these releases, the oldest first. Returns `None` if no such
/// request waits.
pub(super) fn since_request(state: &State, ways: &Ways, now: Instant) -> Option<Vec<String>> {
    let requests = state
        .pending_requests(now)
        .filter(|row| ways_of(&row.act) == *ways);
    let asked = requests.map(|row| row.at).min()?;
    let mut names = Vec::new();
    for paper in ways.keys() {
        names.extend([format!("paper {paper}"), format!("reserve {paper}")]);
        let originals = state
            .sittings_on(*paper)
            .filter_map(|one| state.original_of(one.id).ok());
        names.extend(originals.map(|one| format!("sitting {}", one.id)));
    }
    let later = state.audit_from(1).rev().take_while(|entry| {
        let is_request = entry.outcome == AuditOutcome::Requested && entry.at == asked;
        !is_request && asked.since_ms(entry.at) < SEARCH_MARGIN_MS
    });
    let mut found: Vec<_> = later
        .filter(|entry| entry.outcome == AuditOutcome::Done)
        .filter(|entry| names.iter().any(|name| mentions(&entry.subject, name)))
        .filter_map(describe)
        .collect();
    found.reverse();
    Some(found)
}

fn ways_of(act: &Act) -> Ways {
    match act {
        Act::Release(paper) => [(*paper, Way::Now)].into(),
        Act::Schedule { paper, at } => [(*paper, Way::At(*at))].into(),
        Act::Subject(SubjectCommand::Shares(ShareCommand::Deal(dealing))) => {
            [(dealing.paper, Way::Shares)].into()
        }
        Act::Subject(SubjectCommand::Shifts(ShiftCommand::ScheduleReleases(_, times))) => scheduled(times),
        _ => Ways::new(),
    }
}

/// Whether `text` has `name`, so that "sitting 1" is not found in "sitting 12".
fn mentions(text: &str, name: &str) -> bool {
    text.split(name)
        .skip(1)
        .any(|rest| !rest.starts_with(|next: char| next.is_ascii_digit()))
}

fn describe(entry: &AuditEntry) -> Option<String> {
    let (verb, values) = match entry.operation.as_str() {
        // Only this entry's subject does not say what changed.
        REPLANNING => ("moved or changed", entry.changes.as_slice()),
        AMENDING => ("moved or changed", [].as_slice()),
        other if ADDING.contains(&other) => ("added", [].as_slice()),
        _ => return None,
    };
    let heading = format!(
        "a sitting was {verb} after the request, by {}: {}",
        entry.by, entry.subject
    );
    let values = values
        .iter()
        .map(|one| format!("{} {} instead of {}", one.field, one.new, one.old));
    Some([heading].into_iter().chain(values).collect::<Vec<_>>().join("; "))
}

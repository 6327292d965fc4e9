//! Checks each edition's list of changes during the exam, and adds it to the report as the officers saw it, but without
//! names.

use std::collections::{BTreeMap, BTreeSet};

use exams::difference::{Difference, FieldChange, FirstStart};
use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::Deserialize;

use super::{
    edition::{Edition, lines},
    report::{FaultKind, Report},
};
use crate::listed;

/// The part of a sheet that says when its candidate began.
#[derive(Deserialize)]
struct SheetTimes {
    candidate: CandidateId,
    attempts: Vec<AttemptTimes>,
}

#[derive(Deserialize)]
struct AttemptTimes {
    sitting: SittingId,
    time: Option<[Instant; 2]>,
}

pub(super) fn check(report: &mut Report, editions: &[Edition<'_>]) {
    for (place, edition) in editions.iter().enumerate() {
        let (number, manifest) = (edition.number(), &edition.proof.manifest);
        let Some(summary) = &manifest.differences else {
            continue;
        };
        match edition.differences.map(|list| summary.check(list)) {
            Some(Ok(all)) => {
                let sittings = match manifest.edition.exception {
                    Some(_) => manifest.sittings.keys().copied().collect(),
                    None => manifest.edition.sittings.clone(),
                };
                let starts = first_starts(&editions[place..], &sittings);
                report.during_exam.extend(describe(&all, &starts));
                report.differences.extend(all);
                report.checked.push(format!(
                    "the changes during the exam are those that edition {number} signed"
                ));
            }
            Some(Err(why)) => report.fault(FaultKind::Altered, format!("edition {number}: {why}")),
            None => report.fault(
                FaultKind::Altered,
                format!("edition {number} signed changes during the exam, and the set lacks {number}-differences.jsonl"),
            ),
        }
    }
}

/// Returns when each candidate first began one of `sittings`. Later editions count too, because an exception may have
/// admitted the log that has the start.
fn first_starts(
    editions: &[Edition<'_>],
    sittings: &BTreeSet<SittingId>,
) -> BTreeMap<CandidateId, FirstStart> {
    let first_start = |line| {
        let sheet: SheetTimes = serde_json::from_slice(line).ok()?;
        let own = sheet
            .attempts
            .iter()
            .filter(|one| sittings.contains(&one.sitting));
        let starts = own.map(|one| {
            one.time
                .map_or(FirstStart::Unknown, |[start, _]| FirstStart::At(start))
        });
        Some((sheet.candidate, starts.min()?))
    };
    let all = editions.iter().filter_map(|one| one.sheets).flat_map(lines);
    all.filter_map(first_start).collect()
}

fn describe(all: &[Difference], starts: &BTreeMap<CandidateId, FirstStart>) -> Vec<String> {
    let (mut found, mut groups) = (Vec::new(), BTreeMap::<_, u64>::new());
    for one in all {
        let start = one.candidate.and_then(|id| starts.get(&id).copied());
        let attention = one.attention(start.unwrap_or(FirstStart::Never));
        if attention.is_grouped() {
            *groups.entry((attention, one.group_title())).or_default() += 1;
        } else {
            let (subject, changes) = (one.subject(), FieldChange::joined(&one.changes));
            found.push((
                attention,
                format!("{subject}: {changes} ({}, {})", one.by, listed::day(one.at)),
            ));
        }
    }
    found.sort_by_key(|(attention, _)| *attention);
    let groups = groups.into_iter();
    found.extend(groups.map(|((attention, title), count)| (attention, format!("{count} × {title}"))));
    // The signer wrote parts of these lines. Strip control characters, because a terminal escape sequence could erase a
    // line of the report.
    let line = |(attention, text)| format!("{attention}: {text}").replace(char::is_control, " ");
    found.into_iter().map(line).collect()
}

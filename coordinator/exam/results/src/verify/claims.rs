//! Checks what `decisions.json` claims about single candidates against their signed sheets.

use std::collections::BTreeSet;

use super::{
    edition::{Edition, lines},
    report::{FaultKind, Report},
};
use crate::{Decisions, Error, Table, listed::all_of};

/// Checks that `began_at` lists only attempts that had no `place` in the first edition that contains them. A later
/// edition may have filled `place` in from the sheet's seat.
pub(super) fn check_places(
    report: &mut Report,
    decisions: &Decisions,
    editions: &[Edition<'_>],
) -> Result<(), Error> {
    let claims = decisions
        .sittings
        .iter()
        .flat_map(|(sitting, facts)| facts.began_at.keys().map(|id| (*sitting, *id)));
    let (mut unfounded, mut contradicted): (BTreeSet<_>, _) = (claims.collect(), Vec::new());
    for text in editions.iter().filter_map(|one| one.sheets) {
        if unfounded.is_empty() {
            break;
        }
        let table = Table::from_lines(lines(text))?;
        // The first edition that has the attempt decides, so that a later edition cannot remove the attempt's signed
        // place.
        unfounded.retain(|&(sitting, id)| {
            let attempt = table
                .place_of(id)
                .and_then(|place| table.entries()[place].attempt(sitting));
            contradicted.extend(attempt.filter(|one| one.place.is_some()).map(|_| (sitting, id)));
            attempt.is_none()
        });
    }
    for (sitting, id) in contradicted.into_iter().chain(unfounded) {
        report.fault(
            FaultKind::ChangedSheet,
            format!("`began_at` overrides what the signed sheet of candidate {id} says of sitting {sitting}"),
        );
    }
    Ok(())
}

/// Reports a fault for each candidate whose sheet proves that answers may be missing, but whom `decisions` does not
/// list. Candidates for whom only the board's logs could tell are listed as unchecked.
///
/// Known gap: the published files do not say which venues a district's own nodes served, or where an absentee was due.
/// So those candidates are among the unchecked.
pub(super) fn check_missing_answers(report: &mut Report, decisions: &Decisions, table: &Table) {
    if decisions.undelivered.is_empty() {
        return;
    }
    let mut doubtful = Vec::new();
    for entry in table.entries() {
        let id = entry.candidate;
        let named = if decisions.counting(entry).is_some() {
            &decisions.incomplete
        } else {
            &decisions.not_received
        };
        if named.contains(&id) {
            continue;
        }
        if decisions.is_surely_incomplete(entry) {
            let text = format!(
                "candidate {id} has no hand-in, at a place that has not delivered, and is not named as lacking answers"
            );
            report.fault(FaultKind::UnlistedChange, text);
        } else if decisions.unfinished_at(entry).is_some() || decisions.may_lack_attempt(entry) {
            doubtful.push(id);
        }
    }
    if !doubtful.is_empty() {
        let whom = all_of(doubtful.iter());
        report.unchecked.push(format!("whether answers of {whom} are missing too, who may have been due where not all was delivered: that takes the board's logs"));
    }
}

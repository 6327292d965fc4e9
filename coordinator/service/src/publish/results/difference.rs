//! Compares two results of one exam, and warns about likely mistakes, for the officer who approves the change.

use std::collections::BTreeSet;

use ops_api::{
    CHANGES_NAMED_MAX,
    publish::results::{ResultDifference, StatusChange},
};
use papers::plural;
use protocol::ids::CandidateId;
use results::{Decisions, Entry, OutOf, Row, Status};

use super::{sheets::Sheets, stored, view::View};
use crate::{Service, ServiceError};

const WARNED_OF_MAX: usize = 10;

pub(super) fn between(
    service: &Service,
    before: &View,
    after: &View,
) -> Result<ResultDifference, ServiceError> {
    let (meant, certified) = (
        named_between(before, after),
        View::certified(service, after.sheets.exam)?,
    );
    let mut bystanders = 0;
    let mut found = ResultDifference {
        before: before.results.counts(),
        ..ResultDifference::default()
    };
    // The first three lists are for bystanders, whom the change affects without naming them, and the last three for the
    // named candidates. In each half the order is: no longer qualified, newly qualified, other changes.
    let mut named: [Vec<StatusChange>; 6] = Default::default();
    for (place, (entry, new)) in after
        .sheets
        .table
        .entries()
        .iter()
        .zip(&after.results.rows)
        .enumerate()
    {
        let old = before
            .sheets
            .table
            .place_of(entry.candidate)
            .map(|place| &before.results.rows[place]);
        let (from, [marks_before, marks_after]) = (old.map(|old| old.status), comparable_marks(old, new));
        let has_other_marks = marks_before != marks_after;
        found.other_marks += u32::from(has_other_marks);
        found.changed_certificates += u32::from(
            has_other_marks && new.status == Status::Qualified && certified.contains(&entry.candidate),
        );
        let is_bystander = !meant.is_empty() && !meant.contains(&entry.candidate);
        bystanders += u32::from(is_bystander && (has_other_marks || from != Some(new.status)));
        if from == Some(new.status) {
            continue;
        }
        let (did, does) = (from == Some(Status::Qualified), new.status == Status::Qualified);
        found.other_status += 1;
        found.no_longer_qualified += u32::from(did);
        found.now_qualified += u32::from(does);
        found.lost_certificates += u32::from(did && certified.contains(&entry.candidate));
        let loss = if did { 0 } else { 2 - usize::from(does) };
        let list = &mut named[loss + 3 * usize::from(!is_bystander)];
        if list.len() < CHANGES_NAMED_MAX {
            list.push(StatusChange {
                candidate: entry.candidate,
                name: after.sheets.names[place].name.to_string(),
                from,
                to: new.status,
                is_bystander,
                marks_before,
                marks_after,
            });
        }
    }
    found.candidates = named.into_iter().flatten().take(CHANGES_NAMED_MAX).collect();
    found.bystanders = (!meant.is_empty()).then_some(bystanders);
    Ok(found)
}

/// Returns the marks to compare before and after. Disqualified candidates have no normalised marks, so raw marks are
/// then used on both sides. Mixing the two would look like a gain or a loss.
fn comparable_marks(old: Option<&Row>, new: &Row) -> [Option<OutOf>; 2] {
    let both = [old, Some(new)];
    let rows = || both.iter().flatten();
    if rows().any(|row| row.status == Status::Disqualified) && rows().any(|row| row.equated.is_some()) {
        return both.map(|row| Some(row?.score.as_ref()?.marks));
    }
    both.map(|row| row?.marks())
}

/// Returns the candidates whom the change from `before` to `after` is meant to affect: those with a different sheet, a
/// new order or cancellation, or a change in whether their answers are missing.
fn named_between(before: &View, after: &View) -> BTreeSet<CandidateId> {
    let (then, now, table) = (
        &before.inputs.decisions,
        &after.inputs.decisions,
        &before.sheets.table,
    );
    let holds = now
        .orders
        .iter()
        .skip(then.orders.len())
        .flat_map(|one| one.candidates.iter().copied());
    let numbered = now
        .adjustments
        .as_slice()
        .iter()
        .skip(then.adjustments.as_slice().len());
    let facts = |decisions: &Decisions, entry: &Entry| {
        (
            entry.sheet,
            decisions.why_cancelled(entry).is_some(),
            decisions.not_received.contains(&entry.candidate),
        )
    };
    let changed = after.sheets.table.entries().iter().filter(|entry| {
        table
            .place_of(entry.candidate)
            .is_none_or(|place| facts(then, &table.entries()[place]) != facts(now, entry))
    });
    holds
        .chain(numbered.flat_map(|one| now.adjustments.target_of(&one.effect).candidates()))
        .chain(changed.map(|entry| entry.candidate))
        .collect()
}

/// Warns about accepted objections to a candidate's own result after which nothing has changed for that candidate.
/// Blocks the thread.
pub(super) fn unmet_acceptances(service: &Service, now: &View) -> Result<Vec<String>, ServiceError> {
    let (exam, mut found) = (now.sheets.exam, Vec::new());
    for number in 1..service.centre.read(|state| state.next_publication(exam)) {
        let mut accepted: Vec<_> = service.centre.read(|state| {
            let all = state.result_answers((exam, number), CandidateId(0));
            all.filter(|(_, one)| one.answer.is_accepted)
                .map(|(id, _)| id)
                .collect()
        });
        if accepted.is_empty() {
            continue;
        }
        retain_unchanged(service, now, number, &mut accepted)?;
        if !accepted.is_empty() {
            let named: Vec<_> = accepted
                .iter()
                .take(WARNED_OF_MAX)
                .map(ToString::to_string)
                .collect();
            found.push(format!(
                "{} of the objections to publication {number} {} accepted, but nothing has changed for the candidate: {}",
                accepted.len(),
                plural::form(accepted.len(), "was", "were"),
                named.join(", ")
            ));
        }
    }
    Ok(found)
}

/// Keeps only the `candidates` whose sheet and result have not changed since publication `number`.
fn retain_unchanged(
    service: &Service,
    now: &View,
    number: u32,
    candidates: &mut Vec<CandidateId>,
) -> Result<(), ServiceError> {
    let exam = now.sheets.exam;
    let row = stored::row(service, exam, number)?;
    let publication = stored::read(service, exam, &row)?;
    let sheets = Sheets::load(service, exam, Some(publication.manifest.editions.len()))?;
    let sheet = |sheets: &Sheets, id| Some(sheets.table.entries()[sheets.table.place_of(id)?].sheet);
    candidates.retain(|id| sheet(&sheets, *id) == sheet(&now.sheets, *id));
    if row.stage.has_results() {
        let then = View::new(sheets, publication.inputs.clone())?;
        let result = |view: &View, id| {
            let row = &view.results.rows[view.sheets.table.place_of(id)?];
            Some((row.status, row.marks()))
        };
        candidates.retain(|id| result(&then, *id) == result(now, *id));
    } else {
        // A provisional key declares no results to compare. Instead, check whether a new order has awarded the
        // candidate marks or annulled their attempt.
        let orders = |inputs: &results::Inputs, id| inputs.decisions.adjustments.naming(id).count();
        candidates.retain(|id| orders(&publication.inputs, *id) == orders(&now.inputs, *id));
    }
    Ok(())
}

/// Returns a warning if `note` contains a candidate's number, because a publication's note is public.
pub(super) fn named_in_note(view: &View, note: &str) -> Option<String> {
    // Ignore numbers of up to four digits, which are those of questions, days and years.
    let numbers = note
        .split(|sign: char| !sign.is_ascii_digit())
        .filter(|digits| digits.len() > 4);
    let id = numbers
        .filter_map(|digits| digits.parse().ok())
        .find(|id| view.sheets.table.place_of(*id).is_some())?;
    Some(format!(
        "the note has the number of candidate {id}, and everybody can read it on the portal"
    ))
}

//! Imports a marker's file of marks. The whole file is validated first, and nothing is imported if any line is invalid.

use std::collections::BTreeMap;

use ops_api::{MarksTaken, Permission, SittingItem, mark::marks::ImportMarks};
use papers::manual::Mark;
use protocol::{
    ids::{CandidateId, ItemNo, SittingId},
    merge::LatePolicy,
};
use state::{Command, MarkerRole, NewMark, Outcome, State, bounds::MARKS_PER_COMMAND_MAX};

use super::{
    by_hand,
    checking::{Checked, Import},
    file::{self, Line},
    known_as, not_by_hand,
};
use crate::{
    Caller, Handler, Service, ServiceError, access::approvals::countersign, blocking,
    lookup::unknown_sitting, mark::scripts,
};

impl Handler for ImportMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        take(&service, &caller, self, None).await
    }
}

/// Validates and stores the marks in `request`. If `only` names a candidate, the file may mark only that candidate's
/// script, which avoids reading all the others.
pub(super) async fn take(
    service: &Service,
    caller: &Caller,
    request: ImportMarks,
    only: Option<CandidateId>,
) -> Result<MarksTaken, ServiceError> {
    let mut file = file::read(&request.body.0)?;
    let mut items = Vec::new();
    for (sitting, lines) in file.lines {
        if service.centre.read(|state| is_hidden(state, caller, sitting)) {
            return Err(unknown_sitting(sitting));
        }
        items.extend(check(service, sitting, lines, request.clone(), only).await?);
    }
    let mut remedy = None;
    for (_, checked) in &mut items {
        file.errors.append(&mut checked.errors);
        remedy = remedy.or(checked.remedy.take());
    }
    file::refuse(file.errors).map_err(|error| ServiceError { remedy, ..error })?;
    let mut taken = MarksTaken {
        empty: file.empty,
        ..MarksTaken::default()
    };
    let commands = items.iter().flat_map(|(import, checked)| {
        checked
            .marks
            .chunks(MARKS_PER_COMMAND_MAX)
            .map(|some| command(import, some))
    });
    let overrules = service.centre.read(|state| {
        items
            .iter()
            .any(|(import, checked)| overrules(state, import, &checked.marks))
    });
    let why = overrules
        .then_some("in an exam, a moderator's mark above or below those of both markers takes two officers");
    if countersign::request_all_because(service, caller, commands.collect(), why).await? {
        taken.taken = items.iter().map(|(_, checked)| checked.marks.len() as u64).sum();
        return Ok(taken);
    }
    for (import, checked) in items {
        for some in checked.marks.chunks(MARKS_PER_COMMAND_MAX) {
            let (new, same) = propose(service, caller, &import, some).await?;
            taken.taken += new;
            taken.unchanged += same;
        }
        taken.changed.extend(checked.changed);
        taken.warnings.extend(checked.warnings);
        let (sitting, item) = (import.sitting, import.item);
        taken
            .suspected_copies
            .extend(checked.is_suspected_copy.then_some(SittingItem { sitting, item }));
    }
    Ok(taken)
}

/// Whether a sitting that a file names is kept from the caller. Only its examiners and officers mark an examiner's test.
fn is_hidden(state: &State, caller: &Caller, sitting: SittingId) -> bool {
    match caller.examiner() {
        Some(_) => !state
            .sitting(sitting)
            .is_some_and(|one| crate::query::Listed::new(state, caller).has_sitting(one)),
        None => state.is_examiners_sitting(sitting) && !caller.has(Permission::Officers),
    }
}

async fn check(
    service: &Service,
    sitting: SittingId,
    lines: BTreeMap<ItemNo, Vec<Line>>,
    request: ImportMarks,
    only: Option<CandidateId>,
) -> Result<Vec<(Import, Checked)>, ServiceError> {
    if service.centre.read(|state| state.sitting(sitting).is_none()) {
        return Err(unknown_sitting(sitting));
    }
    let scripts = by_hand(service, sitting).await?;
    let service = service.clone();
    let of_item = move |(item, lines): (ItemNo, Vec<Line>)| {
        let rules = scripts.item(item).ok_or_else(|| not_by_hand(sitting, item))?;
        let policies = [LatePolicy::InTimeOnly, LatePolicy::CountLate].into_iter();
        let known = policies.flat_map(|policy| match only {
            Some(candidate) => scripts
                .read(&[candidate], item, policy)
                .into_iter()
                .map(|(script, _)| script)
                .collect(),
            None => scripts.of(item, policy),
        });
        let import = Import {
            sitting,
            item,
            rules: rules.clone(),
            known: known.map(|script| script.id).collect(),
            marker: known_as(&service, sitting, item, &request.marker),
            role: scripts::role(request.moderate),
            may_overwrite: request.overwrite,
        };
        let checked = import.check(&service.centre, &lines);
        Ok((import, checked))
    };
    blocking::run(move || lines.into_iter().map(of_item).collect()).await?
}

/// Returns whether a moderator in an exam gives any script a mark above or below both of its markers' marks.
fn overrules(state: &State, import: &Import, marks: &[NewMark]) -> bool {
    let (sitting, rules) = (import.sitting, &import.rules);
    let is_between = |new: &NewMark| {
        let held = state.script_marks(sitting, import.item, new.script)?;
        let given: Vec<_> = held
            .markers()
            .into_iter()
            .filter_map(|one| rules.mark(one)?.shown(rules.max))
            .collect();
        let new = Mark::parse(&new.marks, |_| Some(rules.max))?.shown(rules.max)?;
        Some(given.iter().any(|one| *one <= new) && given.iter().any(|one| new <= *one))
    };
    import.role == MarkerRole::Moderator
        && state
            .sitting(sitting)
            .is_some_and(|one| one.exam_name().is_some())
        && marks.iter().any(|new| is_between(new) != Some(true))
}

fn command(import: &Import, marks: &[NewMark]) -> Command {
    Command::AssignMarks {
        sitting: import.sitting,
        item: import.item,
        marker: import.marker.clone(),
        role: import.role,
        marks: marks.to_vec(),
    }
}

async fn propose(
    service: &Service,
    caller: &Caller,
    import: &Import,
    marks: &[NewMark],
) -> Result<(u64, u64), ServiceError> {
    let Import {
        sitting, item, role, ..
    } = *import;
    let command = command(import, marks);
    // The operators' token identifies nobody, so the audit log records the marker's name as it was typed.
    let by = if *caller == Caller::Operator {
        format!("marker {}", import.marker)
    } else {
        caller.audit_name()
    };
    let Outcome::Marks { taken, unchanged } = service.centre.propose(&by, command).await? else {
        return Err(ServiceError::fault("taking marks gave an unexpected answer"));
    };
    // Wait, so that the caller's next request to this coordinator sees the marks.
    if let Some(last) = marks.last() {
        service
            .wait_until_applied(|state| {
                let held = state.script_marks(sitting, item, last.script)?;
                (held.by(&import.marker, role)?.marks == last.marks).then_some(())
            })
            .await?;
    }
    Ok((taken.into(), unchanged.into()))
}

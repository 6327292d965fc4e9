//! Previews an order that annuls attempts, awards marks or revokes an earlier order. Until the exam is closed, nothing
//! here reads an answer or a key.

use std::collections::BTreeSet;

use ops_api::publish::results::AdjustmentPreview;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
};
use results::{
    Adjustments, Effect,
    listed::{adjustments::title, some_of},
};
use state::results::{Adjustment, Approved};

use crate::{
    Service, ServiceError,
    publish::results::{difference, inputs, named::ExamPeople, view::View},
};

/// Lists the order's candidates and, once the exam is closed, compares the result with and without the order. Blocks
/// the thread.
pub(crate) fn preview(
    service: &Service,
    exam: ExamId,
    order: Adjustment,
) -> Result<AdjustmentPreview, ServiceError> {
    let (mut all, new) = next_order(service, exam, order)?;
    let (people, target) = (ExamPeople::of(service, exam)?, all.target_of(&new.effect));
    let named = target.candidates();
    let mut found = AdjustmentPreview {
        what: title(&all, &new.effect),
        named: named.len() as u32,
        people: people.listed(&named, |id| target.marks_for(id)),
        warnings: overlaps(&all, &new.effect, &named),
        difference: None,
    };
    if let Effect::Annul { sitting, .. } = new.effect {
        found.warnings.extend(while_running(service, sitting));
    }
    if let (Effect::Revoke(_), Effect::Annul { sitting, .. }) = (&new.effect, target) {
        found
            .warnings
            .extend(later_resits(service, (exam, *sitting), &all, &named));
    }
    if people.is_open() {
        return Ok(found);
    }
    let is_award = matches!(new.effect, Effect::Award(_));
    all.push(new).map_err(ServiceError::fault)?;
    let before = View::of(service, exam, None)?;
    let after = before.with(|inputs| inputs.decisions.adjustments = all)?;
    if is_award {
        found.warnings.extend(shortfalls(&after, &named));
    }
    found.difference = Some(difference::between(service, &before, &after)?);
    Ok(found)
}

/// Returns the exam's adjustments so far, and `order` in the form in which it would be signed. Refuses a duplicate, so
/// that a repeated command cannot award marks twice.
pub(super) fn next_order(
    service: &Service,
    exam: ExamId,
    order: Adjustment,
) -> Result<(Adjustments, results::Adjustment), ServiceError> {
    let all = inputs::adjustments_of(service, exam)?;
    let new = inputs::signed_form(
        &all,
        Approved {
            value: order,
            by: String::new(),
            at: service.now(),
        },
    )?;
    let repetition = match &new.effect {
        Effect::Annul {
            sitting, candidates, ..
        } => {
            let is_repeated = candidates.iter().all(|id| all.annulment(*sitting, *id).is_some());
            is_repeated.then(|| format!("sitting {sitting} is annulled for each of these candidates already"))
        }
        Effect::Award(_) => {
            let mut standing = all.all().filter(|one| one.revocation.is_none());
            let same = standing.find(|one| one.order.effect == new.effect && one.order.reason == new.reason);
            same.map(|one| format!("order {} awards these marks for this reason already, and a further award needs another reason", one.number))
        }
        Effect::Revoke(number) => all
            .get(*number)
            .and_then(|one| one.revocation)
            .map(|_| format!("order {number} is revoked already")),
    };
    match repetition {
        Some(why) => Err(ServiceError::conflict(format!("{why}; nothing was done"))),
        None => Ok((all, new)),
    }
}

/// Warns about other orders in force that cover the same candidates.
fn overlaps(all: &Adjustments, effect: &Effect, named: &BTreeSet<CandidateId>) -> Vec<String> {
    let others = all
        .all()
        .filter(|one| one.revocation.is_none() && *effect != Effect::Revoke(one.number));
    others
        .filter_map(|one| {
            let (theirs, what) = (one.order.effect.candidates(), title(all, &one.order.effect));
            warning(
                &format!("order {}, the {what}, also stands for", one.number),
                theirs.intersection(named),
            )
        })
        .collect()
}

/// Warns that revoking an annulment does not undo the resits that followed it.
fn later_resits(
    service: &Service,
    (exam, annulled): (ExamId, SittingId),
    all: &Adjustments,
    named: &BTreeSet<CandidateId>,
) -> Vec<String> {
    let fact = "an attempt in the resit still counts instead of the earlier one";
    service.centre.read(|state| {
        let later = state.originals_in(exam).filter(|one| one.id > annulled);
        later
            .filter_map(|one| {
                let (resit, theirs) = (one.id, state.replacement(one.id)?.candidates()?);
                let lead = format!("{fact}, unless you annul sitting {resit} for");
                warning(
                    &lead,
                    named
                        .iter()
                        .filter(|id| theirs.contains(id) && all.annulment(resit, **id).is_none()),
                )
            })
            .collect()
    })
}

fn while_running(service: &Service, id: SittingId) -> Option<String> {
    let now = service.now();
    service.centre.read(|state| {
        let is_running = state.all_terms(state.sitting(id)?).any(|terms| now < terms.ends());
        (is_running && !state.is_closed(id)).then(|| {
            format!("sitting {id} has not ended. This order stops nobody from writing, and does not cover anybody who is seated there later")
        })
    })
}

/// Warns about candidates who would gain fewer marks than the orders award them, because they have no counting attempt
/// or reach the maximum.
fn shortfalls(after: &View, named: &BTreeSet<CandidateId>) -> impl Iterator<Item = String> + use<> {
    let added = |id: CandidateId| after.results.rows[after.sheets.table.place_of(id)?].awarded;
    let ordered = |id: CandidateId| after.inputs.decisions.adjustments.marks_for(id);
    let without_marks = named.iter().filter(|id| added(**id).is_none());
    let limited = named
        .iter()
        .filter(|id| added(**id).is_some() && added(**id) < ordered(**id));
    let both = [
        warning(
            "the award adds nothing while no attempt counts for",
            without_marks,
        ),
        warning("the maximum limits the award for", limited),
    ];
    both.into_iter().flatten()
}

fn warning<'a>(lead: &str, whom: impl Iterator<Item = &'a CandidateId>) -> Option<String> {
    let whom: Vec<_> = whom.collect();
    (!whom.is_empty()).then(|| format!("{lead} {}", some_of(whom.iter())))
}

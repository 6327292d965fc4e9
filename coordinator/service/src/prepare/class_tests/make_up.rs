//! Plans a class test's make-up, which is a resit together with the release of its paper. A paper whose answer key is
//! unsealed cannot be sat again, so the same questions are sealed as a new version.

use std::collections::BTreeSet;

use ops_api::prepare::class_tests::PlanMakeUp;
use protocol::{
    ids::{CandidateId, PaperRef},
    sitting::Sitting,
    time::Instant,
};
use state::{Act, NewResit, State, exam::Exam};

use super::{check_decides, check_paper, questions, release_at};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    lookup,
    prepare::{banks, papers::publish},
};

impl Handler for PlanMakeUp {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, new, now) = (
            lookup::class_test(&service, &self.exam)?,
            self.body,
            service.now(),
        );
        let (sat, title) = service.centre.read(|state| {
            check_decides(state, &caller)?;
            check_candidates(state, &exam, &new.candidates, now)?;
            Ok::<_, ServiceError>((last_sat(state, &exam)?.clone(), next_title(state, &exam)))
        })?;
        let paper = match &new.paper {
            Some(_) if new.draws => {
                return Err(ServiceError::bad_request(
                    "name a paper or ask for a draw, but not both",
                ));
            }
            Some(name) => {
                let paper = lookup::paper_ref(name)?;
                service
                    .centre
                    .read(|state| check_paper(state, &caller, exam.id(), paper))?;
                paper
            }
            None if new.draws => Box::pin(draw_again(&service, &caller, &exam)).await?,
            None => Box::pin(seal_again(&service, &caller, sat.paper, &exam.settings.title)).await?,
        };
        let opens = Instant(new.opens).max(service.now());
        let resit = NewResit {
            original: service
                .centre
                .read(|state| state.original_of(sat.id).map(|one| one.id))?,
            title,
            paper,
            opens,
            closes: opens.plus_ms(sat.closes.since_ms(sat.opens)),
            candidates: new.candidates,
            reason: "Make-up".into(),
        };
        let mut all = vec![approvals::decide(&service, &caller, Act::Resit(resit)).await?];
        if service.centre.read(|state| {
            !state.is_released(paper) && state.schedule(paper).is_none_or(|held| opens < held.at)
        }) {
            let release = release_at(paper, opens, service.now());
            all.push(approvals::decide(&service, &caller, release).await?);
        }
        Ok(all)
    }
}

fn check_candidates(
    state: &State,
    exam: &Exam,
    candidates: &BTreeSet<CandidateId>,
    now: Instant,
) -> Result<(), ServiceError> {
    if candidates.is_empty() {
        return Err(ServiceError::bad_request(
            "choose at least one candidate for the make-up",
        ));
    }
    for &id in candidates {
        let one = state.entrant(Some(exam.id()), id).filter(|one| !one.is_removed);
        let one =
            one.ok_or_else(|| ServiceError::not_found(format!("exam {} has no candidate {id}", exam.name)))?;
        let mut open = state
            .unclosed_sittings(exam.id())
            .flat_map(|sitting| state.all_terms(sitting));
        if let Some(other) =
            open.find(|terms| terms.takes_place() && now < terms.closes() && terms.includes(id, one.group))
        {
            return Err(ServiceError::conflict(format!(
                "{} can still sit “{}”; close or cancel that first",
                one.name, other.planned.title
            )));
        }
    }
    Ok(())
}

/// Returns the last closed sitting that is not a resit and whose key is unsealed. If the paper was replaced between
/// batches, this sitting has the corrected one.
fn last_sat<'a>(state: &'a State, exam: &'a Exam) -> Result<&'a Sitting, ServiceError> {
    let sat = state.sittings_of(exam).filter(|one| {
        state.is_closed(one.id)
            && state.sealed_by_exam(one.paper).is_none()
            && state
                .all_terms(one)
                .any(|terms| terms.is_selected() && terms.named.is_none())
    });
    sat.last().ok_or_else(|| {
        ServiceError::conflict(
            "a make-up follows a test that was sat and closed; close it first, or make a new exam",
        )
    })
}

fn next_title(state: &State, exam: &Exam) -> String {
    let resits = state
        .sittings_of(exam)
        .filter_map(|one| state.replacement(one.id)?.candidates());
    match resits.count() {
        0 => "Make-up".into(),
        earlier => format!("Make-up {}", earlier + 1),
    }
}

async fn seal_again(
    service: &Service,
    caller: &Caller,
    source: PaperRef,
    title: &str,
) -> Result<PaperRef, ServiceError> {
    let sealing = publish::Sealing {
        title: title.into(),
        version_of: Some(source.paper),
        side: service.centre.read(|state| state.side_of_paper(source)),
        ..publish::Sealing::default()
    };
    publish::copy(service, caller, source, &sealing).await
}

/// Draws one more paper from the bank of the exam's first paper, with the same blueprint. It may have used questions if
/// too few others are left.
async fn draw_again(service: &Service, caller: &Caller, exam: &Exam) -> Result<PaperRef, ServiceError> {
    let (owner, mut draw) = service.centre.read(|state| {
        questions::check_draws(state, caller)?;
        let first = state.sittings_of(exam).next();
        let draw = first.and_then(|one| state.paper_draw(state.draw_of(one.paper)?));
        let draw = draw.ok_or_else(|| {
            ServiceError::conflict(
                "this test was not drawn from a bank; take the same questions, or another paper",
            )
        })?;
        Ok::<_, ServiceError>((state.test(exam.id()).map(|test| test.owner), draw.clone()))
    })?;
    (draw.blueprint.papers, draw.blueprint.reuse) = (1, true);
    let mut drawn = banks::draw_for(service, caller, owner, draw.sources, draw.blueprint).await?;
    drawn
        .pop()
        .ok_or_else(|| ServiceError::fault("a draw sealed no paper"))
}

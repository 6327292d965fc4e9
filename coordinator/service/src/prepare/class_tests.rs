//! Shortcuts for a class test (an exam made from a class list, with sign-in slips): create it, start it, replace its
//! paper, end it and hide it. They combine ordinary acts, so the state machine has no special rules for them.

pub(crate) mod attendance;
pub(crate) mod batches;
mod create;
pub(crate) mod file;
pub(crate) mod lengths;
mod make_up;
mod naming;
mod plan;
pub(crate) mod questions;

use std::collections::BTreeSet;

use ops_api::prepare::class_tests::{EndEarly, HideExam, ReplacePaper, StartNow};
use protocol::{exam::ExamId, ids::PaperRef, sitting::Sitting, time::Instant};
use state::{
    Act, Change, Command, Rejection, SittingChange, State, SubjectCommand, examiners::OwnersAct,
    slips::SlipCommand,
};

pub(crate) use self::plan::is_served;
use super::exams::is_untouched;
use crate::{Caller, Handler, Service, ServiceError, access::approvals, lookup};

/// How far ahead "start now" schedules a sitting. A sitting can only be moved to a time that is still in the future
/// when the last approval is applied.
const LEAD_MS: i64 = 3_000;
const LEAD_FOR_TWO_OFFICERS_MS: i64 = 5 * 60_000;

/// The minimum lead time for scheduling a release.
const SCHEDULE_AHEAD_MS_MIN: i64 = 5_000;

impl Handler for StartNow {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        let exam = sitting.exam_name().ok_or_else(|| {
            ServiceError::conflict("this sitting is in no exam with slips; move it instead")
        })?;
        lookup::class_test(&service, exam)?;
        let lead_ms = if service
            .centre
            .read(|state| lookup::needs_second_officer(state, &caller))
        {
            LEAD_FOR_TWO_OFFICERS_MS
        } else {
            LEAD_MS
        };
        let opens = service.now().plus_ms(lead_ms);
        if service
            .centre
            .read(|state| state.all_terms(&sitting).any(|terms| terms.opens() <= opens))
        {
            return Err(ServiceError::conflict(format!(
                "{} has started, or is about to",
                sitting.title
            )));
        }
        approvals::decide(&service, &caller, change(&sitting, Change::Move(opens))).await
    }
}

impl Handler for ReplacePaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, paper, now) = (
            lookup::class_test(&service, &self.exam)?.id(),
            lookup::paper_ref(&self.body.paper)?,
            service.now(),
        );
        let mut acts = Vec::new();
        service.centre.read(|state| {
            check_paper(state, &caller, exam, paper)?;
            for sitting in state.unclosed_sittings(exam) {
                let Some(terms) = state.all_terms(sitting).next() else {
                    continue;
                };
                if state
                    .all_terms(sitting)
                    .all(|terms| is_untouched(state, &terms, now))
                {
                    if terms.opens() <= now && terms.amendment.time.late_ms == 0 {
                        acts.push(change(
                            sitting,
                            Change::StartLate((now.since_ms(terms.opens()) / 1000 + 1) as u32),
                        ));
                    }
                    acts.push(change(sitting, Change::Paper(paper)));
                }
            }
            Ok::<_, ServiceError>(())
        })?;
        if acts.is_empty() {
            return Err(ServiceError::conflict(
                "somebody has begun, so the paper stays; send a notice from the sitting's page, or correct the key after closing",
            ));
        }
        let mut all = Vec::new();
        for act in acts {
            let is_late_start =
                matches!(&act, Act::ChangeSitting(one) if matches!(one.change, Change::StartLate(_)));
            let decided = approvals::decide(&service, &caller, act).await?;
            if is_late_start && !decided.done {
                return Err(ServiceError::conflict(
                    "the sitting has opened, so a second officer must approve its late start first; then replace the paper again",
                ));
            }
            all.push(decided);
        }
        Ok(all)
    }
}

impl Handler for EndEarly {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, now) = (lookup::class_test(&service, &self.exam)?, service.now());
        let papers = service.centre.read(|state| {
            let all = || state.sittings_of(&exam).flat_map(|one| state.all_terms(one));
            if let Some(later) = all().find(|terms| terms.takes_place() && now < terms.opens()) {
                return Err(ServiceError::conflict(format!(
                    "{} has not started; wait for it, or cancel it",
                    later.planned.title
                )));
            }
            // A replaced paper is withdrawn too, because a node that has not received the replacement would still serve
            // it.
            let current =
                all().filter(|terms| !terms.is_withdrawn && !terms.is_cancelled() && terms.is_near(0, now));
            Ok(current.map(|terms| terms.planned.paper).collect::<BTreeSet<_>>())
        })?;
        let mut all = Vec::new();
        for paper in papers {
            let act = Act::Withdraw {
                paper,
                reason: "The test is over.".into(),
            };
            all.push(approvals::decide(&service, &caller, act).await?);
        }
        Ok(all)
    }
}

impl Handler for HideExam {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, is_hidden) = (
            lookup::class_test(&service, &self.exam)?.id(),
            self.body.is_hidden,
        );
        service
            .propose(
                &caller,
                Command::Subject(SubjectCommand::Slips(SlipCommand::Hide(exam, is_hidden))),
            )
            .await?;
        service
            .wait_until_applied(|state| (state.is_hidden(exam) == is_hidden).then_some(()))
            .await
    }
}

/// Returns the act that releases `paper` at `opens`. A near time could pass while the command is under way, so the paper
/// is then released at once.
fn release_at(paper: PaperRef, opens: Instant, now: Instant) -> Act {
    if opens < now.plus_ms(SCHEDULE_AHEAD_MS_MIN) {
        Act::Release(paper)
    } else {
        Act::Schedule { paper, at: opens }
    }
}

/// Refuses a caller who cannot ask for a release. Sealing needs no approval, so it would happen before the refusal.
fn check_decides(state: &State, caller: &Caller) -> Result<(), ServiceError> {
    if caller.officer().is_none() && lookup::needs_second_officer(state, caller) {
        return Err(Rejection::OfficerNeeded.into());
    }
    Ok(())
}

/// Refuses a paper for `exam` that does not exist, or that is not the calling examiner's. A colleague chooses none.
fn check_paper(state: &State, caller: &Caller, exam: ExamId, paper: PaperRef) -> Result<(), ServiceError> {
    state.check_owners_act(caller.examiner(), exam, OwnersAct::ChoosePaper)?;
    let is_own = caller.examiner().is_none_or(|own| state.has_paper(own, paper));
    let found = state.paper(paper).filter(|_| is_own);
    found.map(drop).ok_or_else(|| lookup::unknown_paper(paper))
}

fn change(sitting: &Sitting, change: Change) -> Act {
    Act::ChangeSitting(SittingChange {
        sitting: sitting.id,
        districts: sitting.districts.iter().copied().collect(),
        change,
        reason: String::new(),
    })
}

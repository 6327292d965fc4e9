//! Why a test that is over does not close by itself yet. Nobody reads the preview of such a closing, so whatever would
//! make an officer hesitate makes it wait: for a while if answers may still come, and otherwise for its examiner.

use std::collections::BTreeSet;

use ops_api::close::endings::{TestWait, WaitKind};
use papers::plural::counted;
use protocol::{exam::ExamId, ids::CandidateId, sitting::Sitting, time::Instant};
use serde::{Deserialize, Serialize};
use state::{Milestones, State};

use super::wording::{moment, wait};
use crate::exam_day::outages::{is_overdue, milestones};

/// The settings of tests that close by themselves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TestSettings {
    /// How long after their time a test waits for the last answers of somebody who did not hand in.
    pub late_wait_seconds: u32,
}

impl Default for TestSettings {
    fn default() -> Self {
        Self {
            late_wait_seconds: 15 * 60,
        }
    }
}

/// Returns the wait for those who began and did not hand in, or `None` once it is over.
pub(super) fn for_late_answers(
    state: &State,
    exam: ExamId,
    settings: TestSettings,
    now: Instant,
) -> Option<TestWait> {
    let until = |own: &Milestones| {
        Some(
            own.deadline?
                .plus_ms(i64::from(settings.late_wait_seconds) * 1000),
        )
    };
    let awaited: Vec<_> = unclosed_attempts(state, exam)
        .filter_map(|(_, own)| until(&own).filter(|until| now < *until || own.handed_in.is_none()))
        .collect();
    let text = format!(
        "{} not hand in before the time ended, so the test waits until {} for answers that may still be on their computer.",
        counted(awaited.len(), "candidate did", "candidates did"),
        moment(state.zone(), now.max(*awaited.iter().max()?))
    );
    Some(wait(WaitKind::LateAnswers, &text))
}

/// Returns the reasons why only its examiner can close a test, or show its marks.
pub(crate) fn for_examiner(state: &State, exam: ExamId) -> Vec<TestWait> {
    let restored = restored_since_last_step(state, exam).map(|at| {
        format!(
            "The main server was restored on {}, and may have lost changes to this test. Check its people, times and key, and repeat what is missing.",
            moment(state.zone(), at)
        )
    });
    // After a copy of the data folder was put back, only the nodes may know of it.
    let restored = restored.or_else(|| {
        state.lost_edition(exam)?;
        Some("The main server was put back from a copy that lacks a closing of this test. Check its people, times and key, and repeat what is missing, also the closing.".to_owned())
    });
    let cut_off = cut_off(state, exam).len();
    let outage = (cut_off > 0).then(|| {
        format!(
            "The exam server seems to have been off when the time of {} ended. Unless you have done so, give their batch more time before you close the test.",
            counted(cut_off, "candidate", "candidates")
        )
    });
    let all = restored.into_iter().chain(outage);
    all.map(|text| wait(WaitKind::Examiner, &text)).collect()
}

/// Returns when the centre went back to an earlier state, unless the test was created or closed since.
fn restored_since_last_step(state: &State, exam: ExamId) -> Option<Instant> {
    let closed = state.editions(exam).rfind(|row| row.edition.exception.is_none());
    let step = closed.map(|row| row.edition.at).or(state.slips_since(exam))?;
    let restored = state.restored_at().unwrap_or_default().max(state.history_began());
    (step < restored).then_some(restored)
}

/// Returns the candidates of unclosed batches whose time ended in an outage, and who have not handed in since.
fn cut_off(state: &State, exam: ExamId) -> BTreeSet<CandidateId> {
    let overdue =
        unclosed_attempts(state, exam).filter(|(_, own)| own.handed_in.is_some_and(|at| is_overdue(own, at)));
    let mut all: BTreeSet<_> = overdue.map(|(id, _)| id).collect();
    for sitting in unclosed_originals(state, exam) {
        let done = std::cell::LazyCell::new(|| state.stages(sitting.id).handed_in_by_person);
        all.extend(state.cut_off_in(sitting.id).filter(|id| !done.contains(id.0)));
    }
    all
}

fn unclosed_originals(state: &State, exam: ExamId) -> impl Iterator<Item = &Sitting> {
    state
        .originals_in(exam)
        .filter(|one| state.closing_of(one.id).is_none())
}

/// Returns the attempts in the batches that are neither closed nor cancelled.
fn unclosed_attempts(state: &State, exam: ExamId) -> impl Iterator<Item = (CandidateId, Milestones)> {
    let terms = unclosed_originals(state, exam)
        .filter_map(move |one| Some(state.selected(one, state.test(exam)?.district)));
    terms
        .filter(|terms| !terms.is_cancelled())
        .flat_map(move |terms| {
            let (original, sitting) = (terms.original, terms.planned.id);
            state
                .begun_in(original)
                .map(move |id| (id, milestones(state, sitting, id)))
        })
}

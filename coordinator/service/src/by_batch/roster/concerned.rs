//! Works out how a changed roster entry affects exams in progress. It uses only what the centre has received: attempts
//! begun while a site was offline are unknown here, but their node applies the same rules.

use ops_api::{Concerned, OnExam};
use papers::plural;
use protocol::{
    deadline,
    merge::{MergedAttempt, Submitted},
    record::SubmittedBy,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};
use state::State;

use crate::query::district_name;

const MS_PER_MINUTE: i64 = 60_000;

/// Returns the effects on the candidate's exams of changing their roster entry to `wanted`.
pub(super) fn of(state: &State, wanted: &Candidate, now: Instant) -> Vec<Concerned> {
    let Some(held) = state.candidate(wanted.id).filter(|held| *held != wanted) else {
        return Vec::new();
    };
    let concerned = |sitting: &Sitting, effect, what| Concerned {
        candidate: wanted.id.0,
        name: wanted.name.clone(),
        sitting: sitting.id.0,
        effect,
        what,
    };
    let [from, to] = [held, wanted].map(|one| district_name(state, one.district));
    let mut all = Vec::new();
    if held.district != wanted.district
        && let Some(sitting) = state.held_by(wanted, now)
    {
        let is_open = state
            .open_exams(wanted.id, now)
            .any(|(open, _)| open.id == sitting.id);
        let until = if is_open {
            "is over"
        } else {
            "can no longer be begun there"
        };
        let what = format!("stays in {from} until this exam {until}, and is moved to {to} then");
        all.push(concerned(sitting, OnExam::MovesLater, what));
    } else if let Some((sitting, what)) = not_begun(state, held, wanted, now) {
        all.push(concerned(sitting, OnExam::NotBegun, what));
    }
    for (sitting, _) in state.open_exams(wanted.id, now) {
        let is_by_batch = !sitting.batch.is_empty() && sitting.exam_name().is_none();
        if held.batch != wanted.batch && is_by_batch && sitting.batch != wanted.batch {
            let what = "goes on with this exam, though it is of another batch".to_owned();
            all.push(concerned(sitting, OnExam::GoesOn, what));
        }
        if held.code_hash != wanted.code_hash {
            let what = "signs in again with the new access code only".to_owned();
            all.push(concerned(sitting, OnExam::NewCode, what));
        }
    }
    if held.extra_permille != wanted.extra_permille {
        for (sitting, attempt) in state
            .begun(wanted.id)
            .filter(|(sitting, _)| sitting.exam_name().is_none())
        {
            let amendment = state.terms(sitting, held.district).amendment;
            let window = amendment.time.without_late_start(&amendment.apply(sitting));
            // Round to the nearest minute, because extra time is given in thousandths of the duration.
            let minutes = more_time(&window, &attempt, wanted.extra_permille, now)
                .map(|more_ms| (more_ms + MS_PER_MINUTE / 2).div_euclid(MS_PER_MINUTE));
            match minutes {
                Some(minutes) if minutes > 0 => {
                    let length = plural::counted(minutes, "minute", "minutes");
                    let what = format!("gets {length} more, as soon as the exam server hears of it");
                    all.push(concerned(sitting, OnExam::MoreTime, what));
                }
                Some(_) => {
                    let what = "keeps the time that this exam has now".to_owned();
                    all.push(concerned(sitting, OnExam::KeepsTime, what));
                }
                None => {}
            }
        }
    }
    all
}

/// Finds an open sitting that changing the roster entry from `held` to `wanted` closes to the candidate, or moves to
/// another district. Returns it with a description of the effect. Sittings that the candidate is known to have begun
/// are skipped.
fn not_begun<'a>(
    state: &'a State,
    held: &Candidate,
    wanted: &Candidate,
    now: Instant,
) -> Option<(&'a Sitting, String)> {
    let mut open = state.sittings().filter(|sitting| {
        state.terms(sitting, held.district).opens() <= now && state.may_begin(sitting, held, now)
    });
    let has_begun = |sitting: &Sitting| state.begun(held.id).any(|(begun, _)| begun.id == sitting.id);
    open.find_map(|sitting| {
        let what = if !state.may_begin(sitting, wanted, now) {
            "had not begun this exam, which is open, and cannot begin it any more".to_owned()
        } else if held.district == wanted.district {
            return None;
        } else {
            let to = district_name(state, wanted.district);
            format!("had not begun this exam, which is open, and can begin it only in {to}")
        };
        (!has_begun(sitting)).then_some((sitting, what))
    })
}

/// Returns the additional time that an attempt is due under `extra_permille`, in milliseconds, which may be zero or
/// negative. Returns `None` if the attempt was handed in other than by its deadline, or is over even with that time.
/// Nodes apply the same rule (`attempts/entitled`).
fn more_time(sitting: &Sitting, attempt: &MergedAttempt, extra_permille: u16, now: Instant) -> Option<i64> {
    let by_deadline = |submitted: &Submitted| submitted.submission.by == SubmittedBy::Deadline;
    if !attempt.submission().is_none_or(by_deadline) {
        return None;
    }
    let start = attempt.started?;
    let had =
        start.deadline.since_ms(deadline::at_start(sitting, start.at, 0)) + i64::from(attempt.entitled_ms());
    let due = i64::from(sitting.duration_ms) * i64::from(extra_permille) / 1000;
    let more_ms = due - had;
    let ends = attempt.deadline()?.plus_ms(more_ms.max(0));
    (now < ends).then_some(more_ms)
}

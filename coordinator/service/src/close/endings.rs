//! The end of a class test, from its last batch to its shown marks. This file reports how far a test is. [`by_hand`]
//! closes it on request, and [`closer`] closes it and shows its marks without one.

mod automatic;
mod by_hand;
pub(crate) mod closer;
pub(crate) mod patience;
mod waits;
mod wording;

use ops_api::{
    close::endings::{Ending, EndingStep, GetEnding, TestWait, WaitKind},
    publish::{class_marks::GetShownMarks, held_marks::HoldReason, results::GetResultProgress},
};
use papers::plural;
use protocol::exam::ExamId;
use state::{State, irregularities::Kind};

pub(crate) use self::automatic::{has_essays, waits_for_examiner};
use self::{waits::Waits, wording::wait};
use crate::{
    Caller, Handler, Service, ServiceError, lookup,
    publish::results::{handler::on_exam, held_marks},
};

const NO_PORTAL: &str =
    "There is no portal on which candidates could see their marks. An officer or engineer can add one.";

impl Handler for GetEnding {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::class_test(&service, &self.exam)?.id();
        let (is_signing, is_closed, has_later_answers) = service.centre.read(|state| {
            (
                state.editions(exam).any(|row| row.signature().is_none()),
                state.is_closing_complete(exam),
                state.test(exam).is_none() && has_later_answers(state, exam),
            )
        });
        let held = on_exam(&service, &self.exam, held_marks::listed).await?;
        let mut found = if is_signing {
            let next = "The main server is writing the answer sheets.";
            ending(EndingStep::Sign, true, next, Vec::new())
        } else if is_closed {
            after_closing(&service, caller, self.exam, exam).await?
        } else {
            before_closing(&service, exam).await?
        };
        if found.step == EndingStep::Done && !held.is_empty() {
            found.next = format!(
                "The marks of {} are held back until you decide. The others can see theirs.",
                plural::counted(held.len(), "candidate", "candidates")
            );
        }
        Ok(Ending {
            has_later_answers: has_later_answers
                || held.iter().any(|one| one.reason != HoldReason::MissingAnswers),
            held_marks: held.len() as u64,
            ..found
        })
    }
}

fn ending(step: EndingStep, is_automatic: bool, next: &str, waits_for: Vec<TestWait>) -> Ending {
    Ending {
        step,
        is_automatic,
        next: next.to_owned(),
        waits_for,
        may_close: false,
        has_later_answers: false,
        held_marks: 0,
    }
}

async fn before_closing(service: &Service, exam: ExamId) -> Result<Ending, ServiceError> {
    let waits = Waits::of(service, exam).await?;
    let is_automatic = service
        .centre
        .read(|state| automatic::owner(state, exam).is_some())
        && !waits.has(WaitKind::Examiner);
    let step = if waits.has(WaitKind::Batch) {
        EndingStep::Sit
    } else if waits.was_sat || waits.has(WaitKind::ExamServer) || waits.has(WaitKind::Delivery) {
        EndingStep::Close
    } else {
        EndingStep::NotSat
    };
    let next = if step == EndingStep::NotSat {
        "Nobody has sat this test, so it stays open. Close it to plan a make-up, or create a new test."
    } else if waits.has(WaitKind::Examiner) {
        "The test waits for you. Close it when all is in order."
    } else if is_automatic {
        "The test closes by itself once it is over and every answer has arrived. The marks come next, unless it has essays."
    } else {
        "Close the test when everybody who came has handed in."
    };
    Ok(Ending {
        may_close: waits.refusal().is_none(),
        ..ending(step, is_automatic && step != EndingStep::NotSat, next, waits.all)
    })
}

async fn after_closing(
    service: &Service,
    caller: Caller,
    name: String,
    exam: ExamId,
) -> Result<Ending, ServiceError> {
    let shown = GetShownMarks { exam: name.clone() };
    let shown = shown.run(service.clone(), caller.clone()).await?;
    if shown.is_current {
        let next = "The candidates can see their marks.";
        return Ok(ending(EndingStep::Done, false, next, Vec::new()));
    }
    let progress = GetResultProgress { exam: name };
    let progress = progress.run(service.clone(), caller).await?;
    if progress.unmarked > 0 {
        let who = plural::counted(progress.unmarked, "candidate has", "candidates have");
        let text = format!("{who} essays to be marked, or answers under review.");
        let next = "Finish the marking, and then show the marks.";
        let waits = vec![wait(WaitKind::Marking, &text)];
        return Ok(ending(EndingStep::Mark, false, next, waits));
    }
    let mut waits: Vec<_> = if progress.has_portal {
        let blockers = shown.blockers.iter();
        blockers.map(|why| wait(WaitKind::Other, why)).collect()
    } else {
        vec![wait(WaitKind::Portal, NO_PORTAL)]
    };
    let now = service.now();
    let (would_show, doubts, is_corrected) = service.centre.read(|state| {
        let has_step =
            automatic::owner(state, exam).is_some() && automatic::next_step(state, exam, now).is_some();
        (
            has_step,
            patience::for_examiner(state, exam),
            state.awaits_rulings(exam),
        )
    });
    if is_corrected && shown.shown_at.is_some() && waits.is_empty() {
        let next = "The corrected marks are shown next.";
        return Ok(ending(EndingStep::Show, true, next, waits));
    }
    let is_automatic = would_show && doubts.is_empty() && !has_essays(service, exam);
    waits.extend(doubts.into_iter().filter(|_| would_show));
    let next = if is_automatic && !shown.blockers.is_empty() {
        "No marks are shown until you have settled what the test waits for."
    } else if is_automatic {
        "The marks are shown next, without the answers."
    } else {
        "The candidates cannot see the present marks until you show them."
    };
    Ok(ending(EndingStep::Show, is_automatic, next, waits))
}

/// Whether answers have arrived for a closed sitting since the last exception. It is for an exam of the board that
/// has slips, which holds no marks back.
fn has_later_answers(state: &State, exam: ExamId) -> bool {
    let last = state.editions(exam).rfind(|row| row.edition.exception.is_some());
    state.irregularities().any(|one| {
        one.kind == Kind::AfterClosing
            && last.is_none_or(|row| row.edition.at < one.last)
            && state
                .sitting(one.sitting)
                .is_some_and(|of| of.exam() == Some(exam))
    })
}

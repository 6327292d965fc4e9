//! The read-only checks before an exam is closed, or before an exception amends a closed exam.

use std::collections::BTreeSet;

use exams::edition::Scope;
use protocol::{exam::ExamId, ids::SittingId, time::Instant};

use super::{NewException, Stage};
use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, RESIT_CANDIDATES_MAX, count_within, room, text},
        rejection::Rejection,
        wording::time,
    },
    state::State,
};

/// The maximum number of editions of one exam's answer sheets. Each closing and each exception makes an edition.
const EDITIONS_MAX: usize = 1000;

impl State {
    /// Checks that these sittings can be closed, as far as the state alone can tell.
    pub fn check_close(
        &self,
        exam: ExamId,
        sittings: &BTreeSet<SittingId>,
        at: Instant,
    ) -> Result<(), Rejection> {
        let name = self.check_next_edition(exam)?;
        let refused = |why: String| {
            Err(Rejection::NotPossible(format!(
                "exam {name} cannot be closed: {why}"
            )))
        };
        if sittings.is_empty() && self.editions(exam).next().is_some() {
            return Err(Rejection::NotPossible(format!("exam {name} is closed already")));
        }
        if self.adopting(exam).next().is_some() {
            return refused("it is still adopting sittings; try again in a minute".into());
        }
        if !self.unclosed_sittings(exam).map(|one| &one.id).eq(sittings) {
            return refused("its sittings have changed; ask again".into());
        }
        if sittings.is_empty() {
            return refused("it has no sitting".into());
        }
        let mut all = self.unclosed_sittings(exam).flat_map(|one| self.all_terms(one));
        match all.find(|terms| terms.takes_place() && at < terms.opens()) {
            Some(terms) => refused(format!(
                "sitting {} opens on {}; wait until it is over, or cancel it",
                terms.planned.id,
                time(terms.opens())
            )),
            None => Ok(()),
        }
    }

    /// Whether every sitting of an exam has a signed closing, and nothing prevents a further edition of its answer
    /// sheets.
    pub fn is_closing_complete(&self, exam: ExamId) -> bool {
        self.editions(exam).next().is_some()
            && self.unclosed_sittings(exam).next().is_none()
            && self.check_next_edition(exam).is_ok()
    }

    /// Checks that an exception, which amends the answer sheets of a closed exam, can be admitted.
    pub fn check_exception(&self, exam: ExamId, new: &NewException) -> Result<(), Rejection> {
        let name = self.check_next_edition(exam)?;
        if self.editions(exam).next().is_none() {
            return Err(Rejection::NotPossible(format!(
                "exam {name} is open, so nothing needs an exception: answers count as they arrive, and registrations can be corrected"
            )));
        }
        text("the reason", &new.exception.reason, REASON_BYTES_MAX)?;
        match &new.exception.scope {
            Scope::Logs(district) => self.registry.known_district(*district).map(drop)?,
            Scope::Attempts(all) | Scope::LateAnswers(all) | Scope::Details(all) => {
                count_within("candidates of one exception", all.len(), RESIT_CANDIDATES_MAX)?;
            }
        }
        let patched: Vec<_> = new.patches.iter().map(|(id, _)| id).collect();
        match &new.exception.scope {
            Scope::Details(all) if all.iter().eq(patched.iter().copied()) => {
                self.check_personal_patches(exam, &new.patches)
            }
            Scope::Logs(_) | Scope::Attempts(_) | Scope::LateAnswers(_) if patched.is_empty() => Ok(()),
            _ => Err(Rejection::Invalid(
                "name each candidate once, with their new details".into(),
            )),
        }
    }

    /// Checks that the exam can begin another edition of its answer sheets, and returns the exam's name.
    fn check_next_edition(&self, exam: ExamId) -> Result<&str, Rejection> {
        let name = &self.known_exam(exam)?.name;
        room(
            "closings and exceptions of an exam",
            self.editions(exam).count(),
            EDITIONS_MAX,
        )?;
        let why = match self.editions(exam).next_back().map(|row| &row.stage) {
            Some(Stage::Writing) => "is still getting its answer sheets; try again in a minute".to_owned(),
            Some(Stage::TakingBack(_)) => "is taking its closing back; finish that first".to_owned(),
            Some(Stage::Signed(..)) | None => match self.edition_to_take_back(exam) {
                Some(lost) => format!(
                    "had edition {lost} of its answer sheets before this main server was restored; take the closing back from the board's copy"
                ),
                None => return Ok(name),
            },
        };
        Err(Rejection::NotPossible(format!("exam {name} {why}")))
    }
}

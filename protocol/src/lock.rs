//! Whether an exam needs locked computers: the exam stick, or Safe Exam Browser with the exam's file. [`crate::computer`] has what a
//! computer says of itself.

pub mod seb;

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{exam::ExamId, hash::Hash};

/// What a site's nodes know of an exam's lock. An exam without this document needs none.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ExamLock {
    /// The exam with all its sittings, reserves and resits.
    pub exam: ExamId,
    /// Whether a start or a move needs a locked computer, or the invigilator's leave.
    pub is_required: bool,
    /// Makes the [`seb::Settings`] of this exam and site differ from all others.
    pub secret: Hash,
}

impl ExamLock {
    /// The struct is non-exhaustive, so other crates build it here.
    pub fn new(exam: ExamId, is_required: bool, secret: Hash) -> Self {
        Self {
            exam,
            is_required,
            secret,
        }
    }
}

impl fmt::Debug for ExamLock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "ExamLock({:?}, {}, secret not shown)",
            self.exam, self.is_required
        )
    }
}

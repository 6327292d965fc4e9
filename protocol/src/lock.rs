//! Whether an exam requires locked computers: the exam stick, or Safe Exam Browser with the exam's settings file.
//! [`crate::computer`] defines what a computer reports about itself.

pub mod seb;

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{exam::ExamId, hash::Hash};

/// Whether an exam requires locked-down computers, as a site's nodes receive it. An exam without this document does
/// not.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExamLock {
    /// The exam. The setting applies to all its sittings, reserves and resits.
    pub exam: ExamId,
    /// Whether starting an attempt, or moving it to another device, requires a locked-down computer, unless the
    /// invigilator waives it.
    pub is_required: bool,
    /// The secret that makes the [`seb::Settings`] of this exam and site unique.
    pub secret: Hash,
}

impl ExamLock {
    /// Creates a value.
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

//! Where the form says that a class test gets its questions: from a file, a bank or an earlier test.

use ops_api::prepare::{
    banks::CountBank,
    class_tests::{ClassQuestions, ClassTestPlan},
    test_banks::SaveBank,
};

use crate::{
    pages::prepare::{
        papers::{Findings, Upload},
        test_banks,
    },
    prelude::*,
};

/// In the field `bank`, this comes before the short name of an earlier test.
pub(crate) const SAME_AS: &str = "same:";

/// The maximum length of a question bank's title, which is taken from its file's name. It is short enough to fit into a
/// paper's title in any writing system.
const NAME_CHARS_MAX: usize = 80;

pub(crate) enum Questions {
    File(Box<Upload>),
    Sealed(ClassQuestions),
}

impl Questions {
    pub(crate) async fn read(form: &Form) -> Result<Self, ServiceError> {
        let Some(bank) = form.get::<Option<String>>("bank")? else {
            return Ok(Self::File(Upload::read(form).await?.into()));
        };
        Ok(Self::Sealed(match bank.strip_prefix(SAME_AS) {
            Some(exam) => ClassQuestions::SameAs(exam.into()),
            None => ClassQuestions::Papers(bank.split(',').map(Into::into).collect()),
        }))
    }

    /// Returns `None` for a file, which is sealed only when the test is created.
    pub(crate) fn sealed(&self) -> Option<ClassQuestions> {
        match self {
            Self::File(_) => None,
            Self::Sealed(sealed) => Some(sealed.clone()),
        }
    }

    /// A sealed bank's counts include its used questions only with `reuse`.
    pub(crate) async fn check(&self, cx: &Context, reuse: bool) -> Result<Findings, ServiceError> {
        let mut found = Findings {
            is_whole: true,
            ..Findings::default()
        };
        match self {
            Self::File(upload) => return upload.check(&cx.form).await,
            Self::Sealed(ClassQuestions::SameAs(exam)) => {
                let earlier = crate::lookup::exam(cx, exam).await?;
                found.electives = earlier.map_or_default(|row| row.electives);
            }
            Self::Sealed(ClassQuestions::Papers(parts)) => {
                let count = CountBank {
                    sources: Some(parts.join(",")),
                    reuse,
                };
                let bank = cx.call(count).await?;
                (found.is_bank, found.units, found.electives) = (parts.len() > 1, bank.units, bank.electives);
            }
        }
        Ok(found)
    }

    /// Returns the form's file as the bank of this test. Returns `None` for questions that are sealed already.
    pub(crate) fn as_bank(
        &self,
        form: &Form,
        plan: &ClassTestPlan,
    ) -> Result<Option<SaveBank>, ServiceError> {
        let Self::File(upload) = self else {
            return Ok(None);
        };
        Ok(Some(SaveBank {
            recognise: !form.has("apart"),
            title: Some(bank_title(form)?),
            // A repeated request finds the questions that the first one drew.
            reuse: form.has("reuse") || plan.has_paper,
            // Negative marks belong to this test, and the bank outlives it.
            penalty: None,
            ..test_banks::file::request(form, Upload::clone(upload))?
        }))
    }
}

/// Returns the name of the form's file without its extension.
fn bank_title(form: &Form) -> Result<String, ServiceError> {
    let name = form.file()?.0;
    let stem = name.rsplit_once('.').map(|(stem, _)| stem.trim());
    let stem = stem.filter(|stem| !stem.is_empty()).unwrap_or(&name);
    Ok(stem
        .chars()
        .filter(|sign| !sign.is_control())
        .take(NAME_CHARS_MAX)
        .collect())
}

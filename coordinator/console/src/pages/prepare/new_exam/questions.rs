//! Where the form says that a class test gets its questions: from a file, a bank or an earlier test.

use ops_api::prepare::{banks::CountBank, class_tests::ClassQuestions};

use crate::{
    pages::prepare::papers::{Findings, Upload},
    prelude::*,
};

/// In the field `bank`, this comes before the short name of an earlier test.
pub(super) const SAME_AS: &str = "same:";

/// The maximum length of a question bank's title, which is taken from its file's name. It is short enough to fit into a
/// paper's title in any writing system.
const NAME_CHARS_MAX: usize = 80;

pub(super) enum Questions {
    File(Box<Upload>),
    Sealed(ClassQuestions),
}

impl Questions {
    pub(super) async fn read(form: &Form) -> Result<Self, ServiceError> {
        let Some(bank) = form.get::<Option<String>>("bank")? else {
            return Ok(Self::File(Upload::read(form).await?.into()));
        };
        Ok(Self::Sealed(match bank.strip_prefix(SAME_AS) {
            Some(exam) => ClassQuestions::SameAs(exam.into()),
            None => ClassQuestions::Papers(bank.split(',').map(Into::into).collect()),
        }))
    }

    /// Returns `None` for a file, which is sealed only when the test is created.
    pub(super) fn sealed(&self) -> Option<ClassQuestions> {
        match self {
            Self::File(_) => None,
            Self::Sealed(sealed) => Some(sealed.clone()),
        }
    }

    pub(super) async fn check(&self, cx: &Context) -> Result<Findings, ServiceError> {
        let mut found = Findings {
            is_whole: true,
            ..Findings::default()
        };
        match self {
            Self::File(upload) => return upload.check(&cx.form).await,
            Self::Sealed(ClassQuestions::SameAs(exam)) => {
                let earlier = crate::lookup::exam(cx, exam).await?;
                found.electives = earlier.map(|row| row.electives).unwrap_or_default();
            }
            Self::Sealed(ClassQuestions::Papers(parts)) => {
                let count = CountBank {
                    sources: Some(parts.join(",")),
                    reuse: cx.form.has("reuse"),
                };
                let bank = cx.call(count).await?;
                (found.is_bank, found.units, found.electives) = (parts.len() > 1, bank.units, bank.electives);
            }
        }
        Ok(found)
    }
}

/// Seals the form's file as the test's paper.
pub(super) async fn seal_paper(cx: &Context, upload: Upload) -> Result<ClassQuestions, ServiceError> {
    let mut request = upload.request(&cx.form)?;
    request.for_test = Some(true);
    let imported = cx.call(request).await?;
    Ok(ClassQuestions::Papers(vec![imported.row.paper]))
}

/// Seals the form's file as a bank. It gets no penalty: negative marks belong to this test, and the bank outlives it.
pub(super) async fn seal_bank(cx: &Context, upload: Upload) -> Result<ClassQuestions, ServiceError> {
    let mut request = upload.request(&cx.form)?;
    request.title = Some(cx.form.file()?.0.chars().take(NAME_CHARS_MAX).collect());
    request.penalty = None;
    let imported = cx.call(request).await?;
    let parts = [imported.row].into_iter().chain(imported.further);
    Ok(ClassQuestions::Papers(parts.map(|row| row.paper).collect()))
}

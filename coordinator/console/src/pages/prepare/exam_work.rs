//! An exam's page for the roles that may not read its registrations: its sittings, and the caller's own work in it.

use ops_api::prepare::exams::{ExamAction, ExamRow};

use super::exams::{self, has_closing};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "prepare/exams/work.html")]
struct Work<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
}

/// Shows the reduced page of an exam. Officers, auditors and examiners get the full page with all the exam's steps instead.
pub(crate) async fn page(cx: Context) -> PageResult {
    if cx.may_as_owner(Permission::Records) {
        return exams::page(cx).await;
    }
    let exam = &exams::named(&cx).await?;
    Reply::page(&exam.title, &Work { cx: &cx, exam })
}

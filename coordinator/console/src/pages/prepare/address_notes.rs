//! The warnings about this PC's network address, on the page Today and on an exam's page. They say that no other
//! computer has connected to it yet, or that printed slips have an older address.

use ops_api::{
    machines::lan::GetLan,
    prepare::exams::{ExamRow, ExamStep, ListExams},
};

use crate::{prelude::*, reply::render};

#[derive(Template)]
#[template(path = "prepare/slips/address_notes.html")]
struct AddressNotes {
    address: String,
    is_untried: bool,
    /// The coming exams whose slips may predate the last change of address.
    exams: Vec<ExamRow>,
}

/// Renders the notes for all exams, or just for the exam `only`. Usually there are none.
pub(crate) async fn html(cx: &Context, only: Option<&str>) -> Result<String, ServiceError> {
    let lan = cx.call_if_allowed(GetLan {}).await.unwrap_or_default();
    let Some(address) = lan.address.filter(|_| cx.may_as_owner(Permission::Manage)) else {
        return Ok(String::new());
    };
    let mut exams = Vec::new();
    if let Some(changed) = lan.changed {
        exams = cx.call(ListExams { recent: true }).await?;
        exams.retain(|exam| {
            exam.step < ExamStep::Over
                && exam.slips_since.is_some_and(|since| since < changed)
                && only.is_none_or(|name| name == exam.name)
        });
    }
    render(&AddressNotes {
        address,
        is_untried: lan.untried,
        exams,
    })
}

//! Chooses a new class test's short name, and recognises a request that is repeated.

use exams::fold;
use ops_api::prepare::{
    class_tests::{NewClassTest, short_names},
    exams::ExamStep,
};
use protocol::time::Instant;
use state::{State, exam::Exam, examiners::TEST_NAME_PREFIX};

use crate::{Caller, ServiceError, lookup, prepare::exams::counts, query::Listed};

/// Returns a free name, or that of the caller's exam with which the request must then agree. Without a name,
/// it refuses the title of one of the caller's exams that is still to be sat, because that is most likely a repetition.
pub(super) fn choose(
    state: &State,
    caller: &Caller,
    (request, title): (&NewClassTest, &str),
    now: Instant,
) -> Result<String, ServiceError> {
    let prefix = caller.examiner().map_or("", |_| TEST_NAME_PREFIX);
    let (asked, may_rename) = (
        request.name.as_deref(),
        request.may_rename && caller.examiner().is_some(),
    );
    let (listed, folded) = (Listed::new(state, caller), fold(title));
    let is_same = |exam: &Exam| listed.has_exam(exam.id()) && fold(&exam.settings.title) == folded;
    let is_meant = |exam: &Exam| {
        if may_rename {
            is_same(exam)
        } else {
            listed.has_exam(exam.id())
        }
    };
    let mut all = state.unsorted_exams();
    let coming = all.find(|exam| is_same(exam) && counts(state, exam, now).step < ExamStep::Over);
    if let Some(asked) = asked.map(|name| name.trim().to_ascii_lowercase()) {
        let name = format!("{prefix}{}", asked.strip_prefix(prefix).unwrap_or(&asked));
        match state.exam_named(&name) {
            Ok(exam) if is_meant(exam) && can_be_completed(state, caller, exam) => return Ok(name),
            Err(_) => return Ok(name),
            // Examiners share banks and so titles, and another may have taken the name since the check.
            Ok(_) if may_rename => {}
            Ok(_) => {
                return Err(ServiceError::conflict(format!(
                    "there is an exam {name} already; give another short name, or none"
                )));
            }
        }
    }
    match coming {
        Some(exam) if asked.is_some() => Ok(exam.name.clone()),
        Some(_) => Err(ServiceError::bad_request(format!(
            "there is an exam “{title}” already; open that, or give this one another title"
        ))),
        None => Ok(short_names(prefix, title)
            .find(|name| state.exam_named(name).is_err())
            .unwrap_or_default()),
    }
}

fn can_be_completed(state: &State, caller: &Caller, exam: &Exam) -> bool {
    let id = exam.id();
    state.test(id).is_some() == lookup::test_owner(state, caller).is_some()
        && (state.slips_since(id).is_some() || state.registration_count(id) == 0)
}

//! The page of somebody in an examiner's tests or on a programme's list, and the form that changes them.

use exams::Patch;
use ops_api::{
    prepare::{
        candidates::{CandidateRow, ExamStatus},
        registrations::{CorrectRegistration, Correction},
    },
    programmes::people::{ListedChange, Person, PersonsField, PersonsTest},
};
use protocol::ids::{CandidateId, DistrictId};

use super::registration::DetailsPreview;
use crate::{form::unreadable, prelude::*};

#[derive(Template)]
#[template(path = "programmes/people/page.html")]
struct Page<'a> {
    cx: &'a Context,
    who: &'a CandidateRow,
    person: &'a Person,
}

impl Page<'_> {
    fn changes(&self, field: PersonsField) -> bool {
        self.person.changeable.contains(&field)
    }
}

pub(super) fn page(cx: &Context, who: &CandidateRow, person: &Person) -> PageResult {
    Reply::page(&who.name, &Page { cx, who, person })
}

/// Says why somebody has no marks in a test.
fn progress(test: &PersonsTest) -> Text {
    match test.status {
        _ if test.is_held_back => t("person.held_back"),
        ExamStatus::NotBegun => t("candidates.has_not_begun"),
        ExamStatus::Open => t("candidates.is_writing"),
        ExamStatus::HandedIn | ExamStatus::Archived => t("person.no_marks_yet"),
        ExamStatus::NotReceived => t("results.not_received"),
        ExamStatus::Absent => t("common.absent"),
        ExamStatus::Withdrawn | ExamStatus::Cancelled => t("common.cancelled"),
    }
}

/// Previews the edited fields, or saves them if the form is confirmed.
pub(crate) async fn change(cx: Context) -> PageResult {
    let (form, candidate) = (&cx.form, cx.form.get::<CandidateId>("candidate")?);
    let district = form.edited("district").map(|id| id.parse().map_err(unreadable));
    let body = Correction {
        patch: Patch {
            name: form.edited("name"),
            preferences: district.transpose()?.map(|id| vec![DistrictId(id)]),
            ..Patch::default()
        },
        listed: ListedChange {
            trainer: form.edited("trainer"),
            batch: form.edited("batch"),
            extra_time: form.edited("extra"),
        },
        dry_run: !form.has("confirmed"),
        ..Correction::default()
    };
    let mut corrected = cx.call(CorrectRegistration { candidate, body }).await?;
    corrected.changes.retain(|(_, fields)| !fields.is_empty());
    if !form.has("confirmed") {
        return Reply::fragment(&DetailsPreview { corrected });
    }
    let mut message = vec![String::from(t("candidates.details_are_corrected"))];
    let effects = corrected.concerned.iter();
    message.extend(effects.map(|one| format!("{} {}.", one.name, one.what)));
    Ok(Reply::done("", message.join(" ")))
}

//! A candidate's registration in one exam, and its correction. The form previews the changes before it makes them.

use exams::Patch;
use ops_api::{
    DistrictRow, SittingRow,
    prepare::{
        exams::{ExamRow, ListExams},
        registrations::{CorrectRegistration, Corrected, Correction, RegistrationRow},
    },
};
use protocol::{
    choices::{Elective, Electives},
    ids::{CandidateId, DistrictId},
    needs::Need,
};

use super::{parse_electives, permille};
use crate::{form::unreadable, prelude::*};

/// The accommodations that the form offers as checkboxes. Extra time has a field of its own.
const NEEDS: [Need; 4] = [Need::Scribe, Need::Letters, Need::Contrast, Need::Reader];

/// A registration, with the sittings and electives that can be chosen for it.
pub(super) struct Registration<'a> {
    pub(super) row: &'a RegistrationRow,
    pub(super) sittings: Vec<&'a SittingRow>,
    /// The electives that the exam's papers offer, together with those that the candidate has.
    pub(super) electives: Electives,
}

#[derive(Template)]
#[template(path = "prepare/candidates/corrected.html")]
pub(super) struct DetailsPreview {
    pub(super) corrected: Corrected,
}

impl<'a> Registration<'a> {
    pub(super) fn of(row: &'a RegistrationRow, exams: &'a [ExamRow]) -> Self {
        let exam = exams.iter().filter(|exam| exam.name == row.exam);
        let sittings = exam.clone().flat_map(|exam| &exam.sittings);
        Self {
            row,
            sittings: sittings
                .filter(|one| one.reserve_of.is_none() && one.resit_of.is_none())
                .collect(),
            electives: exam
                .flat_map(|exam| &exam.electives)
                .chain(&row.electives)
                .cloned()
                .collect(),
        }
    }

    pub(super) fn sitting(&self) -> Option<&SittingRow> {
        self.sittings.iter().copied().find(|one| self.sits(one))
    }

    pub(super) fn sits(&self, sitting: &SittingRow) -> bool {
        self.row.sitting.is_some_and(|id| id.0 == sitting.id)
    }

    pub(super) fn chose(&self, elective: &Elective) -> bool {
        self.row.electives.contains(elective)
    }

    pub(super) fn is_in(&self, district: &DistrictRow) -> bool {
        district.name == self.row.district
    }

    /// Returns `(field value, label, is ticked)` for each accommodation's checkbox.
    pub(super) fn needs(&self) -> Vec<(&'static str, Text, bool)> {
        let words = [
            t("candidates.need_scribe"),
            t("candidates.need_letters"),
            t("candidates.need_contrast"),
            t("candidates.need_reader"),
        ];
        let all = NEEDS.into_iter().zip(words);
        all.map(|(need, words)| (need.name(), words, self.row.needs.contains(&need)))
            .collect()
    }
}

/// Returns a patch of the edited personal details, which can be applied in any of the candidate's exams.
fn personal(form: &Form) -> Result<Patch, ServiceError> {
    let has_need = |need: &Need| form.all("needs").iter().any(|name| name == need.name());
    Ok(Patch {
        name: form.edited("name"),
        category: form.edited("category"),
        gender: form.edited("gender"),
        date_of_birth: form.edited("born"),
        mothers_name: form.edited("mother"),
        disability: form.edited("disability").map(|ticked| !ticked.is_empty()),
        extra_permille: form
            .edited("extra")
            .map(|_| form.get("extra").map(permille))
            .transpose()?,
        needs: (form.all("needs") != form.all("needs_before"))
            .then(|| NEEDS.into_iter().filter(has_need).collect()),
        ..Patch::default()
    })
}

/// Returns a patch of all edited fields, including those that belong to one exam.
fn full_patch(form: &Form) -> Result<Patch, ServiceError> {
    let district = form.edited("district").filter(|id| !id.is_empty());
    let district = district
        .map(|id| id.parse().map(DistrictId).map_err(unreadable))
        .transpose()?;
    // Changing the district clears the seat, unless the form names a new one. Then all of venue, hall and seat are
    // sent, because the new hall may have the same name as the old.
    let is_reseated = district.is_some() && form.edited("venue").is_some();
    let place = |name| form.edited(name).or_else(|| is_reseated.then(|| form.text(name)));
    let electives = form.all("electives");
    let has_other_electives = electives != form.all("electives_before");
    Ok(Patch {
        preferences: district.map(|id| vec![id]),
        sitting: form.edited("sitting").map(|_| form.get("sitting")).transpose()?,
        venue: place("venue"),
        hall: place("hall"),
        seat: place("seat"),
        medium: form.edited("medium"),
        electives: has_other_electives
            .then(|| parse_electives(&electives.join(",")))
            .transpose()?,
        ..personal(form)?
    })
}

pub(super) async fn correct(cx: &Context, candidate: CandidateId) -> PageResult {
    let (form, dry_run) = (&cx.form, !cx.form.has("confirmed"));
    let (mut patches, personal) = (vec![(form.text("exam"), full_patch(form)?)], personal(form)?);
    if personal != Patch::default() {
        patches.extend(form.all("also").into_iter().map(|exam| (exam, personal.clone())));
    }
    let mut corrected = Corrected::default();
    for (exam, patch) in patches {
        let body = Correction {
            exam: Some(exam),
            patch,
            dry_run,
            ..Correction::default()
        };
        let one = cx.call(CorrectRegistration { candidate, body }).await?;
        corrected
            .changes
            .extend(one.changes.into_iter().filter(|(_, fields)| !fields.is_empty()));
        corrected.outdates_card |= one.outdates_card;
        corrected.concerned.extend(one.concerned);
        corrected.warnings.extend(one.warnings);
    }
    if dry_run {
        let exams = cx.call(ListExams { recent: false }).await?;
        for (name, _) in &mut corrected.changes {
            if let Some(exam) = exams.iter().find(|exam| exam.name == *name) {
                name.clone_from(&exam.title);
            }
        }
        return Reply::fragment(&DetailsPreview { corrected });
    }
    let mut message = vec![String::from(t("candidates.details_are_corrected"))];
    message.extend(
        corrected
            .outdates_card
            .then(|| t("candidates.card_is_now_wrong").into()),
    );
    message.extend(corrected.concerned.iter().map(|one| one.what.sentence()));
    Ok(Reply::done("", message.join(" ")))
}

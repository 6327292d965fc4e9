//! What a token that acts for an examiner or a programme may call.

use super::{
    accounts,
    examiners::{OPERATIONS, SetColleagues, TRAINERS_OPERATIONS},
    tokens::{AddOwnToken, ListTokens, RemoveToken},
};
use crate::{
    Method, Operation, Spec,
    exam_day::halls,
    mark::marks,
    prepare::slips,
    programmes::{certificates, charter, list, planning, progress},
    publish::{changes, class_marks, results},
};

/// The examiners' operations that no token may call, because what they give would outlast its revocation.
pub const NOT_FOR_TOKENS: &[&str] = &[
    // These are about a person's account, or give somebody access.
    accounts::ChangePassword::SPEC.name,
    accounts::SignOut::SPEC.name,
    ListTokens::SPEC.name,
    AddOwnToken::SPEC.name,
    RemoveToken::SPEC.name,
    SetColleagues::SPEC.name,
    charter::InviteTrainers::SPEC.name,
    // These hand out or replace the codes of candidates and invigilators.
    charter::SettleSlips::SPEC.name,
    slips::RenewSlip::SPEC.name,
    slips::RenewSlips::SPEC.name,
    progress::ListRoundSlips::SPEC.name,
    halls::MakeTestSheets::SPEC.name,
    halls::ReplaceTestCode::SPEC.name,
    // An essay is marked under a person's name.
    marks::GetScript::SPEC.name,
    marks::GiveMark::SPEC.name,
];

/// What a read-only token may read beyond the trainers' operations. Neither list shows a question or a key, so whoever runs a
/// copy of the marks does not hold the next test's key.
const ALSO_FOR_READERS: &[&str] = &[
    changes::ListMarkChanges::SPEC.name,
    results::ExportExamResults::SPEC.name,
    list::ExportList::SPEC.name,
    planning::GetPlanning::SPEC.name,
    certificates::GetCertificates::SPEC.name,
    certificates::ExportCertificates::SPEC.name,
];

/// The trainers' reads that a read-only token lacks.
const NOT_FOR_READERS: &[&str] = &[
    // Whoever has a link can answer the test.
    slips::GetSignInLink::SPEC.name,
    // These hide questions and keys only from a trainer.
    marks::GetMarkedQuestion::SPEC.name,
    class_marks::GetShownMarks::SPEC.name,
];

/// Whether an owner's token may call an operation. A programme's token also lacks those that no manager may call.
pub fn token_may_call(spec: Spec, is_read_only: bool) -> bool {
    let is_in = |names: &[&str]| names.contains(&spec.name);
    let is_offered = if is_read_only {
        spec.method == Method::Get
            && !is_in(NOT_FOR_READERS)
            && (is_in(TRAINERS_OPERATIONS) || is_in(ALSO_FOR_READERS))
    } else {
        is_in(OPERATIONS) || is_in(TRAINERS_OPERATIONS)
    };
    is_offered && !is_in(NOT_FOR_TOKENS)
}

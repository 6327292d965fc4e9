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
    programmes::{charter, progress},
};

/// The examiners' operations that no token may call, so that revoking a token ends all that it could do.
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

/// Whether an owner's token may call an operation. A programme's token also lacks those that no manager may call.
pub fn token_may_call(spec: Spec, is_read_only: bool) -> bool {
    let is_in = |list: &[&str]| list.contains(&spec.name);
    // Whoever has a sign-in link can answer the test.
    let only_reads = spec.method == Method::Get && spec.name != slips::GetSignInLink::SPEC.name;
    (is_in(OPERATIONS) || is_in(TRAINERS_OPERATIONS))
        && !is_in(NOT_FOR_TOKENS)
        && (only_reads || !is_read_only)
}

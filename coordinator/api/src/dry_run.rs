//! Dry runs of the operations that cannot be undone and have no preview of their own.
//!
//! A dry run is the operation's own request, sent to its path with [`SEGMENT`] added. It is not a header or query
//! parameter, because an older coordinator would ignore those and carry the operation out.

use serde::{Deserialize, Serialize};

use crate::{
    Operation, Spec,
    access::{accounts, approvals, tokens},
    close::closings,
    exam_day::{amendments, cases, halls},
    machines::members,
    prepare::{papers, shares},
    publish::{portal, results},
};

/// The last segment of a dry run's path.
pub const SEGMENT: &str = "dry-run";

/// The operations that have a dry run. For each of them, the first command that it proposes must decide the outcome of
/// the whole operation.
pub const OPERATIONS: [Spec; 18] = [
    accounts::RemoveAccount::SPEC,
    tokens::RemoveToken::SPEC,
    accounts::ResetAccount::SPEC,
    approvals::ApproveRequest::SPEC,
    cases::DismissCases::SPEC,
    amendments::PlanResit::SPEC,
    closings::AdoptSittings::SPEC,
    halls::ReplaceHallCode::SPEC,
    members::FinishCaReplacement::SPEC,
    members::FinishUpgrade::SPEC,
    members::RemoveCoordinator::SPEC,
    members::RemoveNode::SPEC,
    members::ReplaceCa::SPEC,
    papers::ReleasePaper::SPEC,
    papers::WithdrawPaper::SPEC,
    portal::SchedulePublication::SPEC,
    results::GiveOrder::SPEC,
    shares::DealToAccounts::SPEC,
];

/// The result of a dry run that was not refused.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forecast {
    /// When the operation would take effect.
    pub effect: Effect,
    /// The act's description in English, if the operation is an act that officers approve.
    pub what: Option<String>,
    /// The risks that the second officer would be shown.
    pub warnings: Vec<String>,
}

/// When an operation would take effect.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
    /// There is nothing to do.
    #[default]
    None,
    /// The caller's request is enough.
    AtOnce,
    /// It would become a request that another officer must approve.
    AfterApproval,
}

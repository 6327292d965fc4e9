//! The access-control commands `login`, `account`, `token`, `approval` and `audit`, and the steps that all approvals
//! share.

pub(crate) mod accounts;
pub(crate) mod approvals;
pub(crate) mod approver;
pub(crate) mod audit;
pub(crate) mod fresh_code;
pub(crate) mod login;
pub(crate) mod tokens;

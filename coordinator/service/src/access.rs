//! Access control: authentication, accounts, the audit log, and the rule that two officers approve important acts.
//!
//! `approvals` submits an officer's approval of any act. `acts` declares each kind of act, with its preview and its
//! preconditions.

pub(crate) mod accounts;
pub(crate) mod acting;
pub(crate) mod acts;
pub(crate) mod approvals;
pub(crate) mod audit;
pub(crate) mod authentication;
pub(crate) mod gate;
pub(crate) mod grants;
pub(crate) mod officer_resets;
pub(crate) mod running_rounds;
pub(crate) mod tokens;

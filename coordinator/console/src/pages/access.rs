//! The pages for who may do what: signing in, accounts, the audit log, and approvals by two officers.

pub(crate) mod accounts;
pub(crate) mod approval_steps;
pub(crate) mod requests;
pub(crate) mod sign_in;
pub(crate) mod tokens;

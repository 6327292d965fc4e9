//! Who may do what: accounts, tokens, the audit log, and the requests that wait for a second officer.

pub mod accounts;
pub(crate) mod act;
pub mod approvals;
pub mod audit;
pub mod examiners;
pub mod named;
pub mod token_rights;
pub mod token_secret;
pub mod tokens;

//! What a command learnt of the coordinators on the way.

use reqwest::Url;

/// Where they are, and who is silent.
#[derive(Debug, Clone, Default)]
pub(super) struct Discovery {
    /// Where the ops APIs are, as the last answer had it.
    pub(super) listed: Vec<String>,
    /// Who could not be talked to.
    pub(super) silent: Vec<Url>,
    /// What should be trusted, once the CA was replaced.
    pub(super) ca_mark: Option<String>,
}

//! What a command has learnt about the coordinators from its calls.

use reqwest::Url;

/// The information with which the context file is updated after a command.
#[derive(Debug, Clone, Default)]
pub(crate) struct Discovery {
    /// The URLs of the coordinators' ops APIs, from the latest response that listed them.
    pub(crate) listed: Vec<String>,
    /// The URLs that were unreachable or belong to a removed coordinator.
    pub(crate) silent: Vec<Url>,
    /// The fingerprint of the CA certificates to trust, from the latest response. `None` if the CA was never replaced.
    pub(crate) ca_mark: Option<String>,
}

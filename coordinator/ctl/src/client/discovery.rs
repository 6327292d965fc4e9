//! What a command has learnt about the coordinators from its calls. The context file `ops.json` is updated with it
//! afterwards.

use reqwest::Url;

#[derive(Debug, Clone, Default)]
pub(crate) struct Discovery {
    /// The URLs of the coordinators' ops APIs, from the latest response that listed them.
    pub(crate) listed: Vec<String>,
    /// The URLs that were unreachable or belong to a removed coordinator.
    pub(crate) silent: Vec<Url>,
    /// The fingerprint of the CA certificates to trust, from the latest response. `None` if the CA was never replaced.
    pub(crate) ca_mark: Option<String>,
}

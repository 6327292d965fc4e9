//! Idle timeout for console sessions.
//!
//! The browser does not get the session token itself, but a token that also carries the time of the person's last
//! action. A later action replaces it. So every coordinator can compute the idle time, and nothing is stored. The ops
//! API does not accept such tokens.

use cluster::keys::account_secrets as secrets;

use crate::Service;

/// The idle timeout: the longest that NIST SP 800-63B allows with two factors.
const IDLE_MS: i64 = 30 * 60_000;

/// The minimum age of a browser token before it is renewed, so that quick successive clicks do not each need a new
/// token.
const RESTAMP_AFTER_MS: i64 = 60_000;

/// The contents of a browser's token. The session has not been authenticated yet.
pub struct BrowserSession {
    /// The session token, to be passed in [`super::Credentials`].
    pub token: String,
    pub is_idle: bool,
    /// A replacement token for the browser, if one is due. Send it only if this request is an action of the person.
    pub renewed: Option<String>,
}

impl Service {
    /// Stamps a session token with the current time, for a browser to keep. Other kinds of token are returned
    /// unchanged.
    pub fn browser_token(&self, token: &str) -> String {
        let stamped = secrets::stamp(&self.cluster_key, token, self.clock.for_sign_in());
        stamped.unwrap_or_else(|| token.to_owned())
    }

    /// Decodes a token that [`Self::browser_token`] issued.
    pub fn browser_session(&self, held: &str) -> BrowserSession {
        let opened = self
            .centre
            .read(|state| secrets::unstamp(&self.cluster_key, state, held));
        let idle_ms = opened
            .as_ref()
            .map(|(_, acted)| self.clock.for_sign_in().0.saturating_sub(acted.0));
        let token = opened.map_or_else(|| held.to_owned(), |(token, _)| token);
        // A timestamp far in the future was made under a wrong clock, so that token is renewed too.
        let is_due = idle_ms.is_none_or(|ms| ms < -IDLE_MS || (RESTAMP_AFTER_MS..IDLE_MS).contains(&ms));
        BrowserSession {
            is_idle: idle_ms.is_some_and(|ms| ms >= IDLE_MS),
            renewed: is_due
                .then(|| self.browser_token(&token))
                .filter(|new| new != held),
            token,
        }
    }
}

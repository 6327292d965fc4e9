//! Why a link ended, worded for the log.
//!
//! QUIC's connection errors are translated here, and never leave this crate.

use std::time::Duration;

use quinn::ConnectionError;

/// The maximum time that a shutdown waits for peers to learn that their links are closed.
pub const SHUTDOWN_WAIT: Duration = Duration::from_secs(3);

/// The codes with which we close a link.
pub(crate) mod code {
    /// The work is done, or the process is stopping.
    pub(crate) const DONE: u32 = 0;
    /// The peer was not admitted.
    pub(crate) const REFUSED: u32 = 1;
    /// The peer is no longer a member of the cluster.
    pub(crate) const DISMISSED: u32 = 2;
}

/// The maximum length of the reason sent with a close. A longer reason is truncated.
pub(crate) const REASON_BYTES_MAX: usize = 200;

/// The first of the 256 QUIC transport error codes that carry a TLS alert.
const TLS_ALERT_FIRST: u64 = 0x100;
const TLS_ALERT_LAST: u64 = 0x1ff;
/// The TLS alert that means that ALPN found no common protocol version.
const NO_APPLICATION_PROTOCOL: u64 = 120;

/// Why a link ended.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Closed {
    #[error("closed by this side")]
    Here,
    #[error("closed by the peer: {0}")]
    ByPeer(String),
    /// The peer reports that this side is no longer a member of the cluster.
    #[error("dismissed by the peer: {0}")]
    Dismissed(String),
    #[error("refused by the peer: {0}")]
    RefusedByPeer(String),
    /// This side refused the peer during the handshake.
    #[error("the peer was refused: {0}")]
    RefusedHere(String),
    #[error("the other side runs another version of Pariksha")]
    NoCommonVersion,
    /// Nothing was received for longer than the idle timeout.
    #[error("nothing was heard from the peer for too long")]
    TimedOut,
    #[error("the peer does not know this link any more: it was restarted")]
    PeerRestarted,
    #[error("the transport failed: {0}")]
    Broken(String),
}

// === impl Closed ===

impl From<ConnectionError> for Closed {
    fn from(error: ConnectionError) -> Self {
        match error {
            ConnectionError::LocallyClosed => Self::Here,
            ConnectionError::TimedOut => Self::TimedOut,
            ConnectionError::Reset => Self::PeerRestarted,
            ConnectionError::ApplicationClosed(frame) => {
                let reason = String::from_utf8_lossy(&frame.reason).into_owned();
                if frame.error_code == code::REFUSED.into() {
                    Self::RefusedByPeer(reason)
                } else if frame.error_code == code::DISMISSED.into() {
                    Self::Dismissed(reason)
                } else {
                    Self::ByPeer(reason)
                }
            }
            ConnectionError::ConnectionClosed(frame) => match alert(frame.error_code.into()) {
                Some(NO_APPLICATION_PROTOCOL) => Self::NoCommonVersion,
                Some(_) => Self::RefusedByPeer(frame.to_string()),
                None => Self::Broken(frame.to_string()),
            },
            ConnectionError::TransportError(error) => match alert(error.code.into()) {
                Some(NO_APPLICATION_PROTOCOL) => Self::NoCommonVersion,
                Some(_) => Self::RefusedHere(strip_rustls_wrapper(&error.reason).to_owned()),
                None => Self::Broken(error.to_string()),
            },
            ConnectionError::VersionMismatch | ConnectionError::CidsExhausted => {
                Self::Broken(error.to_string())
            }
        }
    }
}

/// Strips the wrapper that rustls puts around our own verifiers' error messages. Any other text is returned unchanged.
fn strip_rustls_wrapper(reason: &str) -> &str {
    reason
        .strip_prefix("invalid peer certificate: Other(OtherError(")
        .and_then(|rest| rest.strip_suffix("))"))
        .unwrap_or(reason)
}

fn alert(code: u64) -> Option<u64> {
    (TLS_ALERT_FIRST..=TLS_ALERT_LAST)
        .contains(&code)
        .then(|| code - TLS_ALERT_FIRST)
}

/// Closes a link and sends the peer `reason`, truncated to [`REASON_BYTES_MAX`] bytes. A link that has already ended
/// keeps its original reason.
pub(crate) fn close(connection: &quinn::Connection, code: u32, reason: &str) {
    if connection.close_reason().is_some() {
        return;
    }
    let bytes = reason.as_bytes();
    connection.close(code.into(), &bytes[..bytes.len().min(REASON_BYTES_MAX)]);
}

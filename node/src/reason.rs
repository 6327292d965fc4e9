//! The kinds of reasons for which a node is not ready. The doctor chooses its advice by these, and not by a reason's words.

use serde::{Deserialize, Serialize};

/// What a reason is about, as far as that has a remedy of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReasonKind {
    /// The disk lacks room or inodes.
    Disk,
    /// A sitting requires another version of the program.
    Version,
    /// The node is new, and has not caught up with its peer.
    Peer,
    /// Nobody has confirmed the clock since the machine was off.
    Clock,
    /// The node's own certificate ends soon, or has ended.
    Certificate,
    /// The certificate for browsers has ended, and the centre renews it.
    WebCertificate,
    /// The reason's text says all that there is to do.
    #[serde(other)]
    Other,
}

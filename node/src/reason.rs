//! The kinds of reasons for which a node is not ready. The doctor, which diagnoses the node, chooses its advice by the
//! kind and not by the reason's text.

use serde::{Deserialize, Serialize};

/// The kind of a reason for not being ready. Each kind has its own remedy.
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
    /// The node's own certificate expires soon, or has expired.
    Certificate,
    /// The certificate for browsers, which the centre renews, has expired.
    WebCertificate,
    /// Any other reason, whose own text says what to do. Unknown kinds also parse as this.
    #[serde(other)]
    Other,
}

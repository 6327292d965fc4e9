//! Writing off a site: officers stop waiting for its undelivered answers to a sitting.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{Decided, OutstandingSite, operation::operations};

operations! {
    /// Previews a write-off. It reports which answers would be given up, or why the site cannot be written off. Changes
    /// nothing.
    Post "/api/v1/sittings/{sitting}/write-offs/preview", Manage,
    PreviewWriteOff { sitting: SittingId } with NewWriteOff => OutstandingSite;

    /// Stops waiting for a site's answers to a sitting that has ended. Logs that are found later still count, but after
    /// the closing only by an exception.
    Post "/api/v1/sittings/{sitting}/write-offs", Officers,
    WriteOff { sitting: SittingId } with NewWriteOff => Decided;
}

/// A site to be written off. Give either `venue` or `district`, not both.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewWriteOff {
    /// The name of an exam centre. If two have the same name, add the district, as in `Pune/Modern College`.
    pub venue: Option<String>,
    /// The name or number of a district whose own nodes are meant.
    pub district: Option<String>,
    /// The reason, as one line of at most 390 bytes. It is given to outside observers in their file.
    pub reason: String,
}

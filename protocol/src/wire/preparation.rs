//! A node's report to the centre on how well it is prepared for an exam, in addition to its
//! [health](super::centre::Health).

use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{NodeId, SittingId},
    time::Instant,
};

/// The maximum length of [`DrillOutcome::failed`].
pub const FAILED_BYTES_MAX: usize = 200;

/// The maximum number of nodes in one [`DrillOutcome`].
pub const DRILLED_NODES_MAX: usize = 64;

/// A machine counts as having the right time if its own clock is off by less than this.
pub const CLOCK_OFF_MS_MAX: u64 = 60_000;

/// How well a node is prepared, sent as [`super::centre::Up::Preparation`]. The default means that nothing is prepared.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Preparation {
    /// The unclosed sittings whose candidates the node has. Each comes with the
    /// [`accommodations`](crate::gate::SittingGate::accommodations) hash that its list matches. At most
    /// [`super::centre::HEALTH_SITTINGS_MAX`].
    pub rosters: Vec<(SittingId, Hash)>,
    /// When the node's browser-trusted certificate expires, or `None` if it has only the certificate from the cluster's
    /// own CA.
    pub web_certificate_ends: Option<Instant>,
    /// Whether the node has measured district time and the machine's own clock agrees with it. After a power cut
    /// without a connection, the node has only that clock.
    pub has_right_time: bool,
    /// The last drill that this node led. The peers that took part do not report it.
    pub drill: Option<DrillOutcome>,
}

/// How a drill ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillOutcome {
    /// When the drill began.
    pub at: Instant,
    /// The nodes that took part.
    pub nodes: Vec<NodeId>,
    /// The first step that failed, in words, or `None` if the drill passed.
    pub failed: Option<String>,
    /// Whether every step could be tried. The step that stops a node is possible only if the node runs as the installed
    /// system service.
    pub is_whole: bool,
}

impl DrillOutcome {
    /// Creates an outcome, truncating `nodes` and `failed` to their limits and removing control characters.
    pub fn new(at: Instant, mut nodes: Vec<NodeId>, failed: Option<&str>, is_whole: bool) -> Self {
        nodes.truncate(DRILLED_NODES_MAX);
        let shown = |text: &str| {
            let kept = text
                .char_indices()
                .take_while(|(at, c)| at + c.len_utf8() <= FAILED_BYTES_MAX);
            kept.map(|(_, c)| c).filter(|c| !c.is_control()).collect()
        };
        Self {
            at,
            nodes,
            failed: failed.map(shown),
            is_whole,
        }
    }

    /// Applies the limits of [`Self::new`] to an outcome that was received.
    #[must_use]
    pub fn bounded(self) -> Self {
        Self::new(self.at, self.nodes, self.failed.as_deref(), self.is_whole)
    }
}

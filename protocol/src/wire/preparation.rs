//! What a node tells the centre of how it is prepared for an exam, beyond its [health](super::centre::Health).

use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{NodeId, SittingId},
    time::Instant,
};

/// Bytes of [`DrillOutcome::failed`].
pub const FAILED_BYTES_MAX: usize = 200;

/// Nodes of one [`DrillOutcome`].
pub const DRILLED_NODES_MAX: usize = 64;

/// A machine whose own clock is off by less has the right time.
pub const CLOCK_OFF_MS_MAX: u64 = 60_000;

/// Sent as [`super::centre::Up::Preparation`]. The default is a node that has nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Preparation {
    /// The sittings that have not closed and whose candidates it has, each with the
    /// [`accommodations`](crate::gate::SittingGate::accommodations) that they fit. At most [`super::centre::HEALTH_SITTINGS_MAX`].
    pub rosters: Vec<(SittingId, Hash)>,
    /// When the certificate ends that it shows browsers; `None` where it has only the one that the cluster's own CA issued.
    pub web_certificate_ends: Option<Instant>,
    /// Whether its time is measured, and the machine's own clock agrees. After a power cut without a line, it has only that clock.
    pub has_right_time: bool,
    /// The last drill that was led from this node. Its peers do not repeat it.
    pub drill: Option<DrillOutcome>,
}

/// How a drill ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DrillOutcome {
    /// When it began.
    pub at: Instant,
    /// The nodes that took part.
    pub nodes: Vec<NodeId>,
    /// The first step that failed, in words; `None` if it has passed.
    pub failed: Option<String>,
    /// Whether every step could be tried. Stopping a node takes the package's service.
    pub is_whole: bool,
}

impl DrillOutcome {
    /// Cuts what is beyond the bounds, and drops control characters.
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

    /// The same within the bounds, for one that was received.
    #[must_use]
    pub fn bounded(self) -> Self {
        Self::new(self.at, self.nodes, self.failed.as_deref(), self.is_whole)
    }
}

//! The progress of one attempt, without its answers.

use protocol::{ids::NodeId, merge::MergedAttempt, record::SubmittedBy, time::Instant};

/// The key facts about an attempt's progress. They are updated as records are merged, so reading them needs none of the
/// attempt's maps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Milestones {
    pub has_signed_in: bool,
    /// Whether the invigilator marked the candidate present, or `None` if attendance was not taken. It is set only in
    /// the original sitting, never in a reserve.
    pub is_present: Option<bool>,
    /// The time of the earliest start.
    pub started: Option<Instant>,
    /// The node whose log has the earliest start.
    pub started_at_node: Option<NodeId>,
    /// The time of the submission that counts.
    pub handed_in: Option<Instant>,
    /// The attempt's deadline. It is `None` before the start, and after a person has handed the attempt in.
    pub deadline: Option<Instant>,
}

impl Milestones {
    /// Updates all fields from `attempt`, except `is_present` and `started_at_node`.
    pub(crate) fn update(&mut self, attempt: &MergedAttempt) {
        let submitted = attempt.submission();
        self.has_signed_in = attempt.signed_in.is_some();
        self.started = attempt.started.map(|start| start.at);
        self.handed_in = submitted.map(|one| one.at);
        self.deadline = attempt
            .deadline()
            .filter(|_| submitted.is_none_or(|one| one.submission.by == SubmittedBy::Deadline));
    }

    /// Records the node of the earliest start, whatever the order in which records arrive. Call it before
    /// [`Self::update`].
    pub(crate) fn note_start(&mut self, at: Instant, node: NodeId) {
        let held = self.started.zip(self.started_at_node);
        if held.is_none_or(|held| (at, node) < held) {
            self.started_at_node = Some(node);
        }
    }
}

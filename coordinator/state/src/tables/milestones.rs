//! How far one attempt is, without its answers.

use protocol::{ids::NodeId, merge::MergedAttempt, record::SubmittedBy, time::Instant};

/// How far an attempt is. It is kept up to date, so that reading it walks none of the attempt's maps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Milestones {
    /// Whether a sign-in was recorded.
    pub has_signed_in: bool,
    /// How the hall marked them, if it did. Only an original sitting's attempt has it.
    pub is_present: Option<bool>,
    /// The earliest start.
    pub started: Option<Instant>,
    /// The node whose log has that start.
    pub started_at_node: Option<NodeId>,
    /// The time of the submission that stands.
    pub handed_in: Option<Instant>,
    /// `None` before the start, and once a person has handed the attempt in.
    pub deadline: Option<Instant>,
}

impl Milestones {
    /// Reads all from the attempt but the hall's mark and the node, which it keeps.
    pub(crate) fn update(&mut self, attempt: &MergedAttempt) {
        let submitted = attempt.submission();
        self.has_signed_in = attempt.signed_in.is_some();
        self.started = attempt.started.map(|start| start.at);
        self.handed_in = submitted.map(|one| one.at);
        self.deadline = attempt
            .deadline()
            .filter(|_| submitted.is_none_or(|one| one.submission.by == SubmittedBy::Deadline));
    }

    /// Keeps the node of the earliest start, whatever the order of the records. Call it before [`Self::update`].
    pub(crate) fn note_start(&mut self, at: Instant, node: NodeId) {
        let held = self.started.zip(self.started_at_node);
        if held.is_none_or(|held| (at, node) < held) {
            self.started_at_node = Some(node);
        }
    }
}

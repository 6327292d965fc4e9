//! The result of verifying one log at one path, and the details that [`super::proof`] compares with signed statements
//! about that log.

use protocol::{
    cluster::SignedEndorsement,
    hash::Hash,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use serde::Serialize;

#[derive(Debug, Default, Serialize)]
pub(super) struct Finding {
    /// The path at which the log was found.
    pub place: String,
    /// The log's id, if it could be read.
    pub log: Option<String>,
    /// Whether the log is complete, unaltered and in order, and passed every check that was made.
    pub sound: bool,
    pub frames: u64,
    /// The first sequence in this copy of the log.
    pub from: u64,
    /// The last sequence that was verified.
    pub sequence: u64,
    /// The hash of the frame that ends at `sequence`.
    pub hash: Option<String>,
    /// The first sequence that is altered, missing or reordered.
    pub first_wrong: Option<u64>,
    pub problem: Option<String>,
    /// Whose signature covers the whole log. `None` if signatures were not checked, or if none covers it.
    pub signed_by: Option<String>,
    #[serde(skip)]
    pub traces: Traces,
}

/// The details of a log that are compared with signatures and with the centre's signed list of logs.
#[derive(Debug, Default)]
pub(super) struct Traces {
    pub log: Option<LogId>,
    /// The watermark that precedes the first frame, if it can be read.
    pub before: Option<Watermark>,
    /// The frames that contain a signed end (a watermark in the centre's list of logs). Each is given as its last
    /// sequence, and its hash if that can be read.
    pub passed: Vec<(Sequence, Option<Hash>)>,
    /// The endorsement of the node that signed the export file. `None` for a log directory or a file of bare frames,
    /// which are unsigned.
    pub maker: Option<SignedEndorsement>,
}

impl Finding {
    /// Starts the finding for a log whose first frame follows the sequence `before`.
    pub(super) fn begun(place: String, log: LogId, before: Sequence) -> Self {
        Self {
            place,
            log: Some(log.to_string()),
            from: before.next().0,
            sequence: before.0,
            traces: Traces {
                log: Some(log),
                ..Traces::default()
            },
            ..Self::default()
        }
    }

    /// Counts the next frame, which ends at `last`. `listed` are the sequences of this log's watermarks in the centre's
    /// signed list of logs.
    pub(super) fn frame(&mut self, last: Sequence, hash: Option<Hash>, listed: &[Sequence]) {
        let held = self.sequence + 1..=last.0;
        if listed.iter().any(|end| held.contains(&end.0)) {
            self.traces.passed.push((last, hash));
        }
        self.frames += 1;
        self.sequence = last.0;
    }

    /// Marks the log as read completely and sound. `hash` is the hash of its last frame.
    pub(super) fn ended(mut self, hash: Hash) -> Self {
        if let Some((last, seen)) = self.traces.passed.last_mut()
            && last.0 == self.sequence
        {
            *seen = Some(hash);
        }
        self.hash = Some(hash.to_string());
        self.sound = true;
        self
    }

    /// Records that the log is broken after the last frame that was read.
    pub(super) fn broken(self, problem: &impl ToString) -> Self {
        Self {
            first_wrong: self.log.is_some().then_some(self.sequence + 1),
            problem: Some(problem.to_string()),
            ..self
        }
    }

    /// Returns whether the log has no frames and no problem. A log that was truncated to nothing looks the same, and
    /// only the centre's signed list of logs reveals that.
    pub(super) fn is_empty(&self) -> bool {
        self.frames == 0 && self.problem.is_none()
    }

    /// Returns the watermark at the log's end, or `None` if its hash is unknown.
    pub(super) fn end(&self) -> Option<Watermark> {
        Some(Watermark {
            sequence: Sequence(self.sequence),
            hash: self.hash.as_ref()?.parse().ok()?,
        })
    }

    /// Formats the finding as one sentence for the terminal.
    pub(super) fn sentence(&self) -> String {
        let log = self.log.as_deref().unwrap_or(&self.place);
        match (&self.problem, self.first_wrong) {
            (Some(problem), Some(first)) => {
                format!(
                    "{log}: NOT sound, the first frame that is wrong is due at sequence {first}: {problem}"
                )
            }
            (Some(problem), None) => format!("{log}: NOT sound: {problem}"),
            (None, _) if self.is_empty() => format!("{log}: empty, nothing was written in it"),
            (None, _) => {
                let Self {
                    frames,
                    from,
                    sequence,
                    ..
                } = self;
                let what = format!("{frames} frames, sequences {from} to {sequence}");
                match &self.signed_by {
                    Some(who) => format!("{log}: genuine, {what}, signed by {who}"),
                    None => format!("{log}: the chain is whole, {what}"),
                }
            }
        }
    }
}

//! A watermark: how far a copy of a log goes, as its last sequence and the hash of its last frame. A copy's watermark
//! never decreases.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{frame::Frame, hash::Hash, ids::Sequence};

/// The last sequence that is stored, and the hash of the frame that ends with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
pub struct Watermark {
    /// The last sequence; zero for an empty log.
    pub sequence: Sequence,
    /// The hash of the frame that ends there; zero for an empty log.
    pub hash: Hash,
}

/// How a frame relates to a watermark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Continuity {
    /// The frame continues the log directly.
    Next,
    /// The frame ends at or before the watermark, so its sequences are already stored. The caller must check whether
    /// the bytes are the same.
    Held,
    /// Frames are missing before this one. The sender must resend from `from`.
    Gap {
        /// The first sequence that is missing.
        from: Sequence,
    },
    /// The frame belongs to a different history: its previous hash is not ours, or it straddles the watermark.
    Fork,
}

impl Watermark {
    /// Returns how `frame` relates to this watermark. The caller must check that the frame belongs to the same log.
    pub fn continuity(&self, frame: &Frame) -> Continuity {
        if frame.last() <= self.sequence {
            Continuity::Held
        } else if frame.first() > self.sequence.next() {
            Continuity::Gap {
                from: self.sequence.next(),
            }
        } else if frame.first() == self.sequence.next() && frame.prev() == self.hash {
            Continuity::Next
        } else {
            Continuity::Fork
        }
    }

    /// Returns the watermark of a log that ends with `frame`.
    pub fn after(frame: &Frame) -> Self {
        Self {
            sequence: frame.last(),
            hash: frame.hash(),
        }
    }
}

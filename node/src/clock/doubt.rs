//! Describes a clock that contradicts district time, for the person who must investigate. Shown by the operator port
//! and `status`.

use std::fmt;

use protocol::ids::{CoordinatorId, NodeId};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Doubt {
    /// A coordinator's clock, whose measurements are ignored.
    Coordinator {
        id: CoordinatorId,
        /// How far the clock is ahead of district time. Negative if it is behind.
        ahead_ms: i64,
    },
    /// A peer's estimate of district time.
    Peer {
        id: NodeId,
        /// How far the peer is ahead of this node. Negative if it is behind.
        ahead_ms: i64,
    },
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Coordinator { id, ahead_ms } => write!(
                f,
                "the clock of the main server's machine {id} is {} district time; it does not count here: tell the main server's engineer to check that machine's clock",
                Skew(*ahead_ms)
            ),
            Self::Peer { id, ahead_ms } => write!(
                f,
                "district time at exam server {id} is {} this exam server's; compare both with a good clock and restart the one that is wrong",
                Skew(*ahead_ms)
            ),
        }
    }
}

/// Formats a clock difference in milliseconds as words, such as "2 min 5 s behind".
struct Skew(i64);

impl fmt::Display for Skew {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = (self.0.unsigned_abs() + 500) / 1_000;
        if seconds >= 60 {
            write!(f, "{} min {} s ", seconds / 60, seconds % 60)?;
        } else {
            write!(f, "{seconds} s ")?;
        }
        f.write_str(if self.0 < 0 { "behind" } else { "ahead of" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_doubt_says_whose_clock_and_how_far() {
        let id = CoordinatorId(2);
        let doubt = |ahead_ms| Doubt::Coordinator { id, ahead_ms }.to_string();
        assert!(
            doubt(3_599_900).starts_with(
                "the clock of the main server's machine 2 is 60 min 0 s ahead of district time;"
            )
        );
        assert!(doubt(-2_400).contains("is 2 s behind district time"));
    }
}

//! What a teacher's page asks of a node: the names under which everything is counted and reported.

use std::{fmt, time::Duration};

use serde::{Deserialize, Serialize};

/// How long the page waits for an answer before it goes to another node.
const SILENCE: Duration = Duration::from_secs(5);

/// The same for the sealed paper.
const PAPER_SILENCE: Duration = Duration::from_mins(1);

/// A kind of request, or the making of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Operation {
    /// TCP and TLS.
    Connect,
    /// Number and access code.
    SignIn,
    /// The list of sittings, asked for again and again while waiting.
    Lobby,
    /// The sealed paper.
    Paper,
    /// The start, which gives key and order.
    Start,
    /// Saving one response.
    Answer,
    /// A look at the attempt by a page that has had nothing to send: for the time, for another device, for delivery.
    Look,
    /// A sign of life from a page that has sent nothing else for a while.
    Heartbeat,
    /// Handing the attempt in.
    Submit,
    /// An invigilator's name and the hall's code.
    HallSignIn,
    /// A poll by an open hall page.
    HallView,
}

impl Operation {
    /// All, in the order in which a teacher meets them; then the hall page's.
    pub(crate) const ALL: [Self; 11] = [
        Self::Connect,
        Self::SignIn,
        Self::Lobby,
        Self::Paper,
        Self::Start,
        Self::Answer,
        Self::Look,
        Self::Heartbeat,
        Self::Submit,
        Self::HallSignIn,
        Self::HallView,
    ];

    /// Its place in [`Self::ALL`].
    pub(crate) fn place(self) -> usize {
        self as usize
    }

    /// The name in scenario files and reports.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Connect => "connect",
            Self::SignIn => "sign-in",
            Self::Lobby => "lobby",
            Self::Paper => "paper",
            Self::Start => "start",
            Self::Answer => "answer",
            Self::Look => "look",
            Self::Heartbeat => "heartbeat",
            Self::Submit => "submit",
            Self::HallSignIn => "hall-sign-in",
            Self::HallView => "hall-view",
        }
    }

    /// How long a teacher waits for it.
    pub(crate) fn silence(self) -> Duration {
        match self {
            Self::Paper => PAPER_SILENCE,
            Self::Connect
            | Self::SignIn
            | Self::Lobby
            | Self::Start
            | Self::Answer
            | Self::Look
            | Self::Heartbeat
            | Self::Submit
            | Self::HallSignIn
            | Self::HallView => SILENCE,
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_operation_stands_at_its_place_and_is_written_as_it_is_named() {
        for (place, operation) in Operation::ALL.into_iter().enumerate() {
            assert_eq!(operation.place(), place);
            let json = serde_json::to_string(&operation).unwrap();
            assert_eq!(json, format!("\"{operation}\""));
        }
    }
}

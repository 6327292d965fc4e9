//! A probe of the connection to the centre, by a machine that may have no certificate and a wrong clock. It changes
//! nothing at the centre, and does not use up a join token.

use serde::{Deserialize, Serialize};

use super::join::Newcomer;
use crate::{hash::Hash, time::Instant};

/// A probe's request.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {
    /// A join token to check, given as the machine that it is for and the hash of its secret.
    pub token: Option<(Newcomer, Hash)>,
}

/// What a coordinator answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeAnswer {
    /// The centre's time.
    pub now: Instant,
    /// The coordinator's program version.
    pub version: String,
    /// The result of checking the token, with the reason if it is invalid. `None` if the probe had no token.
    pub token: Option<Result<GoodToken, String>>,
}

/// A join token that is valid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoodToken {
    /// The machine that the token is for, in words.
    pub whose: String,
    /// For a coordinator's token, the check value by which the right cluster key is recognised.
    pub key_check: Option<Hash>,
}

//! A look at the way to the centre, by a machine that may have no certificate and a wrong clock. It changes nothing there, and spends no
//! token.

use serde::{Deserialize, Serialize};

use super::join::Newcomer;
use crate::{hash::Hash, time::Instant};

/// What is asked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {
    /// A token that is to be looked at: whose it is, and the hash of its secret.
    pub token: Option<(Newcomer, Hash)>,
}

/// What a coordinator answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeAnswer {
    /// The centre's time.
    pub now: Instant,
    /// The version of its program.
    pub version: String,
    /// What the token is good for, or why it is not.
    pub token: Option<Result<GoodToken, String>>,
}

/// A token that can be used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoodToken {
    /// Who joins with it, in words.
    pub whose: String,
    /// For a coordinator: by what the right cluster key is recognised.
    pub key_check: Option<Hash>,
}

//! The number by which examiners' tests and their rulings both name an owner.

use serde::{Deserialize, Serialize};

/// The cluster's feature level from which an owner can be a programme.
pub const PROGRAMMES_LEVEL: u16 = 13;

/// The number of an examiner's account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ExaminerId(pub u64);

//! The number by which examiners' tests and their rulings both name an owner.

use serde::{Deserialize, Serialize};

/// The number of an examiner's account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ExaminerId(pub u64);

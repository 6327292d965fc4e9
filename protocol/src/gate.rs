//! A sitting's gate: the data that a node must have before it serves the sitting. The centre computes it for each site,
//! and a node compares it with what is on its disk. Both report why a node is not ready. This code is pure.

use serde::{Deserialize, Serialize};

use crate::{
    codec,
    hash::Hash,
    ids::{CandidateId, SittingId},
    outline::Outline,
};

/// What a node at one site needs before it may serve a sitting: data with these hashes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingGate {
    /// The sitting that these requirements apply to.
    pub sitting: SittingId,
    /// The BLAKE3 hash of the sealed paper.
    pub blob: Hash,
    /// The [`outline_hash`] of the paper's outline.
    pub outline: Hash,
    /// The `extra_times_hash` of the sitting's candidates at the site.
    pub accommodations: Hash,
    /// The versions of the node's program that may serve the sitting. Nodes check only `max`, because none is older than
    /// its centre.
    pub versions: VersionRange,
}

/// An inclusive range of program versions. An empty string means no bound.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct VersionRange {
    /// The oldest version that is allowed; empty for no bound.
    pub min: String,
    /// The newest version that is allowed; empty for no bound.
    pub max: String,
}

/// A version's major, minor and patch numbers. Anything after a dash or plus sign is ignored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version(u32, u32, u32);

/// The error for text that is not a version.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a version; write three numbers, for example 1.4.0")]
pub struct NotAVersion(pub String);

impl std::str::FromStr for Version {
    type Err = NotAVersion;

    fn from_str(text: &str) -> Result<Self, NotAVersion> {
        let not = || NotAVersion(text.chars().take(40).collect());
        let plain = text.split(['-', '+']).next().unwrap_or_default();
        let numbers: Vec<u32> = plain
            .split('.')
            .map(str::parse)
            .collect::<Result<_, _>>()
            .map_err(|_| not())?;
        match numbers[..] {
            [major, minor, patch] => Ok(Self(major, minor, patch)),
            _ => Err(not()),
        }
    }
}

impl VersionRange {
    /// Checks that both bounds are versions or empty.
    pub fn check(&self) -> Result<(), NotAVersion> {
        let bounds = [&self.min, &self.max]
            .into_iter()
            .filter(|bound| !bound.is_empty());
        bounds
            .map(|bound| bound.parse::<Version>())
            .try_for_each(|bound| bound.map(drop))
    }
}

/// Returns the BLAKE3 hash of the encoded outline.
pub fn outline_hash(outline: &Outline) -> Hash {
    let bytes = codec::encode_large(outline).unwrap_or_default();
    Hash::blake3(&bytes)
}

/// Hashes pairs of candidate and extra time, given in any order.
pub fn extra_times_hash(candidates: impl Iterator<Item = (CandidateId, u16)>) -> Hash {
    let mut theirs: Vec<(u32, u16)> = candidates.map(|(id, extra)| (id.0, extra)).collect();
    theirs.sort_unstable();
    // Hash one contiguous buffer, so that BLAKE3 can process many blocks at a time.
    let mut bytes = Vec::with_capacity(theirs.len() * size_of::<(u32, u16)>());
    for (id, extra) in theirs {
        bytes.extend_from_slice(&id.to_be_bytes());
        bytes.extend_from_slice(&extra.to_be_bytes());
    }
    Hash(*blake3::hash(&bytes).as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_compare_by_number() {
        let version = |text: &str| text.parse::<Version>().unwrap();
        assert!(version("1.9.0") < version("1.10.0"));
        assert_eq!(version("1.10.2-rc1"), version("1.10.2"));
        let wrong = VersionRange {
            min: "1.x".into(),
            max: String::new(),
        };
        assert_eq!(wrong.check(), Err(NotAVersion("1.x".into())));
    }

    #[test]
    fn extra_time_of_one_candidate_changes_the_hash_and_their_order_does_not() {
        let candidate = |id, extra_permille| (CandidateId(id), extra_permille);
        let hash = |list: &[(CandidateId, u16)]| extra_times_hash(list.iter().copied());
        let plain = hash(&[candidate(1, 0), candidate(2, 0)]);
        assert_eq!(plain, hash(&[candidate(2, 0), candidate(1, 0)]));
        assert_ne!(plain, hash(&[candidate(1, 0), candidate(2, 334)]));
        assert_ne!(plain, hash(&[candidate(1, 0)]));
    }
}

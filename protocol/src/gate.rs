//! A sitting's gate: the data that a node must have, and the program versions that may serve the sitting. The centre
//! computes it for each site, and a node compares it with what is on its disk. Both report why a node is not ready.
//! This code is pure.

use serde::{Deserialize, Serialize};

use crate::{
    codec,
    hash::Hash,
    ids::{CandidateId, DistrictId, SittingId},
    outline::Outline,
    roster::Candidate,
    sitting::Sitting,
};

/// What a node at one site needs before it may serve a sitting: data with these hashes, and an allowed program version.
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
    /// The versions of the node's program that may serve the sitting.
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

    /// Returns why the version `program` is not allowed, or `None` if it is in the range.
    pub fn refuses(&self, program: &str) -> Option<String> {
        let Ok(own) = program.parse::<Version>() else {
            return Some(format!("this program's version `{program}` cannot be compared"));
        };
        let bound = |text: &str| text.parse::<Version>().ok();
        if bound(&self.min).is_some_and(|min| own < min) {
            return Some(format!(
                "this program is {program}, {} or newer is required: update it",
                self.min
            ));
        }
        if bound(&self.max).is_some_and(|max| own > max) {
            return Some(format!(
                "this program is {program}, {} or older is required: install that",
                self.max
            ));
        }
        None
    }
}

/// Returns the BLAKE3 hash of the encoded outline.
pub fn outline_hash(outline: &Outline) -> Hash {
    let bytes = codec::encode_large(outline).unwrap_or_default();
    Hash::blake3(&bytes)
}

/// Hashes the extra times of the candidates who take `sitting` in `district`. `candidates` are all candidates of the
/// district, in any order.
pub fn accommodations_hash<'a>(
    sitting: &Sitting,
    district: DistrictId,
    candidates: impl Iterator<Item = &'a Candidate>,
) -> Hash {
    let theirs = candidates.filter(|one| one.district == district && sitting.includes(district, &one.batch));
    extra_times_hash(theirs.map(|one| (one.id, one.extra_permille)))
}

/// Hashes pairs of candidate and extra time, given in any order. Unlike [`accommodations_hash`], it does not filter
/// them.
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
    fn versions_compare_by_number_and_a_range_says_what_to_do() {
        let range = VersionRange {
            min: "1.9.0".into(),
            max: "1.10.2".into(),
        };
        for allowed in ["1.9.0", "1.10.0", "1.10.2-rc1"] {
            assert_eq!(range.refuses(allowed), None, "{allowed}");
        }
        assert!(range.refuses("1.8.9").is_some_and(|why| why.contains("update")));
        assert!(range.refuses("1.11.0").is_some_and(|why| why.contains("older")));
        assert!(range.refuses("new").is_some());
        assert_eq!(VersionRange::default().refuses("0.0.1"), None);
        let wrong = VersionRange {
            min: "1.x".into(),
            max: String::new(),
        };
        assert_eq!(wrong.check(), Err(NotAVersion("1.x".into())));
    }

    #[test]
    fn extra_time_of_one_candidate_changes_the_hash_and_their_order_does_not() {
        let candidate = |id, extra_permille| Candidate {
            id: CandidateId(id),
            district: DistrictId(1),
            name: String::new(),
            roll: String::new(),
            batch: String::new(),
            extra_permille,
            code_hash: Hash::ZERO,
        };
        let hash = |list: &[Candidate]| accommodations_hash(&Sitting::sample(), DistrictId(1), list.iter());
        let plain = hash(&[candidate(1, 0), candidate(2, 0)]);
        assert_eq!(plain, hash(&[candidate(2, 0), candidate(1, 0)]));
        assert_ne!(plain, hash(&[candidate(1, 0), candidate(2, 334)]));
        assert_ne!(plain, hash(&[candidate(1, 0)]));
    }
}

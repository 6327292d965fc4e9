//! Groups rows into packs. A store pays for each item that it writes, so it may store many small rows with adjacent
//! keys (at present only scores) as one pack. A row's key and value are the same in a pack as alone. Each store chooses
//! its own encoding of a pack.

use crate::{
    retired::scores::ScoreSetKey,
    storage::{row::RowKey, table::Tag},
};

/// The base-2 logarithm of the maximum number of scores in a pack: 64 scores, of about 500 bytes each.
const SCORES_BITS: u32 = 6;

/// The key prefix of all rows that belong to packs.
pub const PACKED_PREFIX: [u8; 1] = [Tag::Scores as u8];

/// Returns the name of the pack that contains the row with this key, or `None` if the row is stored alone. The name is
/// unique to the pack, and a pack's rows are adjacent in key order.
pub fn pack_of(key: &[u8]) -> Option<Vec<u8>> {
    if !key.starts_with(&PACKED_PREFIX) {
        return None;
    }
    let mut pack = key.to_vec();
    let last = pack.last_mut()?;
    *last = *last >> SCORES_BITS << SCORES_BITS;
    Some(pack)
}

/// Returns the name prefix shared by all packs of the same score set as `pack`. It lets a store read a set only when it
/// is requested.
pub fn set_of(pack: &[u8]) -> &[u8] {
    pack.get(..=ScoreSetKey::BYTES).unwrap_or(pack)
}

#[cfg(test)]
mod tests {
    use protocol::{
        ids::{CandidateId, KeyVersion, SittingId},
        merge::LatePolicy,
    };

    use super::*;
    use crate::storage::row::key_bytes;

    fn pack(policy: LatePolicy, candidate: u32) -> Option<Vec<u8>> {
        let set = ScoreSetKey {
            sitting: SittingId(1),
            key_version: KeyVersion(1),
            policy,
        };
        pack_of(&key_bytes(Tag::Scores as u8, &(set, CandidateId(candidate))))
    }

    #[test]
    fn sixty_four_neighbours_share_a_pack_and_no_others() {
        let one = pack(LatePolicy::InTimeOnly, 128);
        assert!(one.is_some());
        assert_eq!(one, pack(LatePolicy::InTimeOnly, 191));
        assert_ne!(one, pack(LatePolicy::InTimeOnly, 127));
        assert_ne!(one, pack(LatePolicy::InTimeOnly, 192));
        assert_ne!(one, pack(LatePolicy::CountLate, 128));
        assert_ne!(one, pack(LatePolicy::InTimeOnly, 128 + 256));
    }

    #[test]
    fn other_rows_stand_alone() {
        assert_eq!(pack_of(&[Tag::Counters as u8]), None);
        assert_eq!(pack_of(&[]), None);
        assert_eq!(pack_of(&[250, 1]), None, "a table of a newer program");
    }
}

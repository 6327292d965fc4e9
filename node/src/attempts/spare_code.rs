//! Spare codes: a code for a single sign-in, for a candidate who has lost the admit card. The log records only that a
//! code was issued and used. Each node of the site derives the code from the id of the entry that issued it.

use protocol::{
    hall::{Act, EntryId},
    hash::Hash,
    ids::{AttemptKey, CandidateId, SittingId},
    roster::{access_code, normal_access_code},
};

use super::{Attempts, Author};
use crate::{feed::Catalogue, log::AppendError};

const VALID_MS: i64 = 15 * 60_000;

/// Derives the spare code for `entry`. It has the format of an access code, and is typed into the same field. It depends
/// on the candidate's access code, so that a new one ends it too.
pub fn of(catalogue: &Catalogue, district_key: &Hash, candidate: CandidateId, entry: EntryId) -> String {
    let code_hash = catalogue
        .person(candidate)
        .map_or(Hash::ZERO, |one| one.code_hash);
    let mut bits = [0; 10];
    blake3::Hasher::new_derive_key("pariksha 2026-12 spare code v1")
        .update(district_key.as_bytes())
        .update(&candidate.0.to_be_bytes())
        .update(code_hash.as_bytes())
        .update(&entry.0)
        .finalize_xof()
        .fill(&mut bits);
    access_code(bits)
}

/// Checks `typed` against the candidate's latest spare code, which must be unexpired and unused. If it matches, logs
/// the code as used and returns the planned sitting for which it was given. Its invigilator has no say in any other.
pub async fn redeem(
    attempts: &Attempts,
    catalogue: &Catalogue,
    candidate: CandidateId,
    typed: &str,
) -> Result<Option<SittingId>, AppendError> {
    // Compare hashes, because `blake3::Hash` compares in constant time.
    let hashed = |code: &str| normal_access_code(code).map(|code| blake3::hash(code.as_bytes()));
    let given = catalogue.sittings.keys().find_map(|&sitting| {
        let key = AttemptKey { sitting, candidate };
        let (id, entry) = attempts.table().get(key)?.read(|state| {
            state
                .entries
                .iter()
                .rfind(|(_, entry)| entry.act == Act::CodeGiven)
                .cloned()
        })?;
        let is_right = hashed(&of(catalogue, &catalogue.telephone_key?, candidate, id)) == hashed(typed);
        (is_right && attempts.when().at.since_ms(entry.at).abs() < VALID_MS).then_some((key, id))
    });
    let Some((key, id)) = given else { return Ok(None) };
    let is_first_use = attempts
        .write_entry(
            key,
            &Author {
                name: String::new(),
                request: id.ending(),
            },
            Act::CodeUsed,
        )
        .await?;
    Ok(is_first_use.then(|| catalogue.original_of(key.sitting)))
}

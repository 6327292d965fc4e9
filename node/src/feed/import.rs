//! Imports a bundle's documents and papers into the feed. Called by [`crate::feed::bundles`] once the whole file has
//! been verified. An older bundle must never undo something newer. `docs/decisions/0030` explains the rule.

#[cfg(test)]
mod tests;

use std::{
    collections::BTreeSet,
    sync::{Arc, MutexGuard, PoisonError},
};

use bytes::Bytes;
use protocol::{feed::DocumentKey, hash::Hash, ids::Revision, time::Instant};

use super::{Disk, Feed, FeedError, Stored, as_of::AsOf, old_roster, retired_tests, retirement};

/// Two timestamps from the centre that are closer than this cannot be ordered, because coordinators' clocks differ and
/// each may lag a little.
const CLOSE_MS: i64 = 5_000;

/// How far a timestamp from the centre may be ahead of this node's time before it is ignored as coming from a wrong
/// clock. Trusting such a timestamp would block all later bundles.
const AHEAD_MAX_MS: i64 = 3_600_000;

/// A bundle's position in the centre's history.
#[derive(Debug, Clone, Copy)]
pub struct Origin {
    /// When the bundle was made, by the centre's clock.
    pub made: Instant,
    /// The centre's revision when the bundle was made.
    pub revision: Revision,
}

/// How a bundle compares with the node's feed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Age {
    /// The node has had a complete feed since the bundle was made. No document is imported.
    Outdated,
    /// The node has some newer documents, but perhaps not all older ones. A document is imported only if it is missing
    /// or its revision is higher.
    Overlapping,
    /// The bundle is the centre's latest known state. It replaces the feed, as the centre would over the line.
    Latest,
}

/// Compares a bundle with the feed, by the centre's time where that is decisive and otherwise by revision. `held` is
/// the revision of the node's newest document.
fn age(bundle: Origin, held: Revision, as_of: Option<AsOf>, now: Instant) -> Age {
    let timed = as_of.filter(|as_of| as_of.at.max(bundle.made).since_ms(now) <= AHEAD_MAX_MS);
    match timed {
        Some(as_of) if as_of.at.since_ms(bundle.made) > CLOSE_MS => Age::Outdated,
        Some(as_of) if bundle.made.since_ms(as_of.at) > CLOSE_MS && as_of.revision == held => Age::Latest,
        _ if bundle.revision >= held => Age::Latest,
        _ => Age::Overlapping,
    }
}

impl Feed {
    /// Compares a bundle with the current feed. May block while the feed is written.
    pub fn age_of(&self, bundle: Origin, now: Instant) -> Age {
        let disk = self.disk();
        age(bundle, self.catalogue().revision, disk.as_of.get(), now)
    }

    /// Imports those of a bundle's documents that its [`Age`] allows, in one atomic rewrite. Returns the age and the
    /// number of changed documents. Blocks on the disk.
    pub fn import(
        &self,
        bundle: Origin,
        entries: Vec<impl Into<Stored>>,
        now: Instant,
    ) -> Result<(Age, usize), FeedError> {
        let mut entries: Vec<Stored> = entries.into_iter().map(Into::into).collect();
        entries.retain(|entry| !old_roster::covers(entry.key()));
        let mut imports = self.imports();
        let mut disk = self.disk();
        let age = age(bundle, self.catalogue().revision, disk.as_of.get(), now);
        let gone = match age {
            Age::Latest => disk.missing_from(&entries),
            Age::Outdated | Age::Overlapping => Vec::new(),
        };
        entries.retain(|entry| {
            let key = entry.key();
            let (held, has_lapsed) = (disk.documents.get(&key), disk.lapsed.contains(&key));
            match age {
                Age::Outdated => false,
                Age::Overlapping => !has_lapsed && held.is_none_or(|held| held.revision() < entry.revision()),
                Age::Latest => has_lapsed || held != Some(entry),
            }
        });
        let changed = entries.len() + gone.len();
        if changed > 0 {
            *imports += 1;
            self.rewrite(&mut disk, &entries, &gone)?;
        }
        if age == Age::Latest {
            self.note_as_of(&mut disk, bundle.made);
        }
        Ok((age, changed))
    }

    /// Stores a sealed paper durably unless it is already here, and returns whether it was new. Blocks on the disk.
    pub fn import_paper(&self, sealed: &Bytes) -> Result<bool, FeedError> {
        let hash = Hash::blake3(sealed);
        if self.has_blob(hash) {
            return Ok(false);
        }
        let path = "blobs".into();
        let stored = self.shared.blobs.put(hash, sealed);
        stored
            .map(|()| true)
            .map_err(|source| FeedError::File { path, source })
    }

    /// Locks and returns the number of imports that have changed documents. No import can begin while the guard is
    /// held. Lock order: take this before the disk's lock.
    pub(super) fn imports(&self) -> MutexGuard<'_, u64> {
        self.shared.imports.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the current documents were the complete feed at the centre's time `at`. Blocks on the disk.
    pub(crate) fn complete_at(&self, at: Instant) {
        self.note_as_of(&mut self.disk(), at);
    }

    fn note_as_of(&self, disk: &mut Disk, at: Instant) {
        let revision = self.catalogue().revision;
        disk.as_of.set(AsOf { at, revision });
        // This happens every two seconds, so it neither rebuilds the catalogue nor wakes its watchers.
        let mut catalogue = self
            .shared
            .catalogue
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        Arc::make_mut(&mut catalogue).as_of = Some(at);
    }
}

impl Disk {
    /// Returns the keys of the stored documents that `entries` lacks, except those that are retired or already marked
    /// as lost by the centre (lapsed).
    fn missing_from(&self, entries: &[Stored]) -> Vec<DocumentKey> {
        let listed: BTreeSet<DocumentKey> = entries.iter().map(Stored::key).collect();
        let held = self.documents.keys().copied();
        let retired = retirement::among(entries).cloned().unwrap_or_default();
        let list = entries.iter().find(|one| one.key() == DocumentKey::RetiredTests);
        let tests = retired_tests::keys_under(list, &self.documents, |_| false);
        held.filter(|key| !listed.contains(key) && !self.lapsed.contains(key))
            .filter(|key| !retired.covers(*key) && !tests.contains(key))
            .collect()
    }
}

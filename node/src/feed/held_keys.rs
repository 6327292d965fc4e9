//! Stores the token keys that this node has used and the centre no longer lists, because it was restored from a backup
//! that is older than a key change. Candidates in an exam, and their answers files, have tokens under those keys.

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::{codec, feed::FormerTokenKey, time::Instant};
use store::whole_file;

use super::Catalogue;

/// The maximum number of stored keys, beyond which the oldest is dropped. An invalid token is tried under every key.
const KEYS_MAX: usize = 16;

/// How long after the last sitting has closed a replaced key is still accepted. No exam is expected to run for longer.
const AFTER_CLOSE_MS: i64 = 24 * 3_600_000;

#[derive(Debug)]
pub(super) struct HeldKeys {
    path: PathBuf,
    /// The keys, the oldest first.
    keys: Vec<FormerTokenKey>,
}

impl HeldKeys {
    /// Loads the keys. A file that cannot be decoded is logged and treated as empty.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("token-keys");
        let keys = match std::fs::read(&path) {
            Ok(bytes) => codec::decode(&bytes).unwrap_or_else(|error| {
                tracing::error!(path = %path.display(), %error, "earlier keys of tokens cannot be read; who has such a token signs in again");
                Vec::new()
            }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => return Err(error),
        };
        Ok(Self { path, keys })
    }

    /// Stores the token keys of `before` if `now` has a different key and does not list the old one as a former key.
    /// Durable on return.
    pub(super) fn note(&mut self, before: &Catalogue, now: &Catalogue) -> io::Result<()> {
        let Some((old, new)) = before.district.as_ref().zip(now.district.as_ref()) else {
            return Ok(());
        };
        let is_named = |key| key == new.token_key || now.former_keys.iter().any(|former| former.key == key);
        if is_named(old.token_key) {
            return Ok(());
        }
        let last_close = before.sittings.values().map(|sitting| sitting.closes).max();
        let replaced = FormerTokenKey {
            key: old.token_key,
            until: last_close.unwrap_or(Instant(0)).plus_ms(AFTER_CLOSE_MS),
        };
        // `before.former_keys` already includes the keys that were stored here earlier.
        let all = before.former_keys.iter().copied().chain([replaced]);
        self.keys = all.filter(|former| former.key != new.token_key).collect();
        self.keys.drain(..self.keys.len().saturating_sub(KEYS_MAX));
        self.write()
    }

    pub(super) fn write(&self) -> io::Result<()> {
        whole_file::replace(&self.path, &codec::encode(&self.keys).map_err(io::Error::other)?)
    }

    /// Adds the stored keys to the catalogue's former keys. If the centre lists the same key, its entry takes
    /// precedence.
    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        for held in &self.keys {
            if catalogue.former_keys.iter().all(|former| former.key != held.key) {
                catalogue.former_keys.push(*held);
            }
        }
    }
}

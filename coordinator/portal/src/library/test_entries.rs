//! What the portal remembers of each test: its revision and its candidates' numbers, which the codes file has unencrypted.
//!
//! ```text
//! the file `tests/.index`: BLAKE3 of the board's key and the rest (32), the intact entries encoded with `codec`
//! ```
//!
//! The file is only a cache. Each entry names the [`Stamp`] that its folder had, and counts only while the folder still
//! has it. So a stale, damaged or missing file merely costs a read of the tests.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    ops::Bound,
    sync::Arc,
};

use portal_format::signed_file::Revision;
use protocol::{codec, hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use super::{Catalogue, shelf::Stamp};

#[derive(Default)]
pub(super) struct Entries {
    /// Each test's index in `all`.
    by_name: BTreeMap<Arc<str>, u32>,
    all: Vec<(Arc<str>, Entry)>,
    by_candidate: HashMap<CandidateId, Vec<u32>>,
    /// The tests whose list of candidates cannot be read. Anybody may be in them.
    pub(super) unreadable: BTreeSet<String>,
    /// The number of intact tests.
    pub(super) count: usize,
    pub(super) newest: Revision,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Entry {
    /// It is `None` unless the test's files are intact.
    pub(super) revision: Option<Revision>,
    /// It is `None` if the folder must be read again.
    pub(super) stamp: Option<Stamp>,
    candidates: Vec<CandidateId>,
}

impl Entries {
    pub(super) fn get(&self, exam: &str) -> Option<&Entry> {
        Some(&self.all[*self.by_name.get(exam)? as usize].1)
    }

    pub(super) fn tests_of(&self, candidate: CandidateId) -> Vec<Arc<str>> {
        let own = self.by_candidate.get(&candidate).into_iter().flatten();
        own.map(|index| self.all[*index as usize].0.clone()).collect()
    }

    /// Returns the tests after this name, in the order of their names.
    pub(super) fn after(&self, name: Option<&str>) -> impl Iterator<Item = (&str, &Entry)> {
        let from = name.map_or(Bound::Unbounded, Bound::Excluded);
        let rest = self.by_name.range::<str, _>((from, Bound::Unbounded));
        rest.map(|(name, index)| (&**name, &self.all[*index as usize].1))
    }

    /// Adds a test once it has its marks file, which the centre sends last. `stamp` is from before `catalogue` was read.
    pub(super) fn add(&mut self, exam: &str, catalogue: &Catalogue, stamp: Option<Stamp>) {
        let files = catalogue.exams.get(exam);
        let marks = files.and_then(|one| one.marks.as_ref());
        if marks.is_none() && catalogue.damaged.is_empty() {
            self.distrust(exam);
            self.unreadable.remove(exam);
            return;
        }
        let Some(candidates) = files.and_then(|one| one.codes.as_ref()?.candidates().ok()) else {
            return self.add_unreadable(exam);
        };
        let has_all = files.is_some_and(|one| one.require_live_after(0, Instant(i64::MAX)).is_ok());
        let marks = marks.filter(|_| has_all && catalogue.damaged.is_empty());
        let entry = Entry {
            revision: marks.map(|marks| marks.file().revision()),
            stamp: marks.and(stamp),
            candidates,
        };
        self.put(exam, entry);
    }

    pub(super) fn add_unreadable(&mut self, exam: &str) {
        self.distrust(exam);
        self.unreadable.insert(exam.into());
    }

    /// Forgets the tests whose folders are gone.
    pub(super) fn retain(&mut self, present: &BTreeSet<String>) {
        let is_gone = |(name, entry): &&(Arc<str>, Entry)| {
            (entry.revision.is_some() || !entry.candidates.is_empty()) && !present.contains(&**name)
        };
        let gone: Vec<_> = self
            .all
            .iter()
            .filter(is_gone)
            .map(|(name, _)| name.clone())
            .collect();
        for name in gone {
            self.put(&name, Entry::default());
        }
        self.unreadable.retain(|name| present.contains(name));
        let revisions = self.all.iter().filter_map(|(_, entry)| entry.revision);
        self.newest = revisions.max().unwrap_or_default();
    }

    /// Keeps a test's candidates, so that they are told of a fault instead of a wrong code.
    fn distrust(&mut self, exam: &str) {
        if let Some(index) = self.by_name.get(exam) {
            let entry = &mut self.all[*index as usize].1;
            self.count -= usize::from(entry.revision.take().is_some());
            entry.stamp = None;
        }
    }

    fn put(&mut self, exam: &str, entry: Entry) {
        self.distrust(exam);
        self.unreadable.remove(exam);
        let index = self.by_name.get(exam).copied().unwrap_or_else(|| {
            let (name, index) = (Arc::<str>::from(exam), self.all.len() as u32);
            self.all.push((name.clone(), Entry::default()));
            self.by_name.insert(name, index);
            index
        });
        let held = &mut self.all[index as usize].1;
        for candidate in &held.candidates {
            self.by_candidate
                .entry(*candidate)
                .or_default()
                .retain(|one| *one != index);
        }
        for candidate in &entry.candidates {
            self.by_candidate.entry(*candidate).or_default().push(index);
        }
        self.count += usize::from(entry.revision.is_some());
        self.newest = self.newest.max(entry.revision.unwrap_or_default());
        *held = entry;
    }

    pub(super) fn encode(&self, board_key: &str) -> Result<Vec<u8>, codec::CodecError> {
        let stamped: Vec<_> = self
            .after(None)
            .filter(|(_, entry)| entry.stamp.is_some())
            .collect();
        let body = codec::encode_large(&stamped)?;
        Ok([&checksum(board_key, &body).as_bytes()[..], &body[..]].concat())
    }

    /// Returns `None` if the file is damaged, or was written for another board.
    pub(super) fn decode(file: &[u8], board_key: &str) -> Option<Self> {
        let (sum, body) = file.split_first_chunk::<32>()?;
        let body = (sum == checksum(board_key, body).as_bytes()).then_some(body)?;
        let mut entries = Self::default();
        for (name, entry) in codec::decode_large::<Vec<(String, Entry)>>(body).ok()? {
            entries.put(&name, entry);
        }
        Some(entries)
    }
}

/// The format's number is part of the checksum, so a program ignores the files of other formats.
fn checksum(board_key: &str, body: &[u8]) -> Hash {
    Hash::blake3(format!("1 {board_key} {}", Hash::blake3(body)).as_bytes())
}

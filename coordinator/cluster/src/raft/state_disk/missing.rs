//! Builds a store that lacks archive files from its beginning, for the restore of an incomplete backup and for a
//! snapshot whose sender has lost files. The result is like any store whose files were deleted: the catalogue lists
//! them, and the summaries of evicted frames spare a start from reading them.

use std::collections::BTreeMap;

use anyhow::Result;
use protocol::{
    ids::{GrantId, LogId, SittingId},
    time::Instant,
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};
use state::EvictedPrefix;
use store::durable::Batch;

use super::{StateDisk, StateDiskError, archive::ArchiveEntry, archive_file::Span};

/// Everything that a store has derived from its evicted frames. Its encoding is part of the backup's format, and of the
/// link's.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::raft) struct Summaries {
    logs: BTreeMap<LogId, EvictedPrefix>,
    notes: BTreeMap<GrantId, String>,
    /// The tallies stay encoded, because a start skips those that it cannot decode.
    tallies: BTreeMap<SittingId, Vec<u8>>,
}

impl Summaries {
    /// Drops the summaries that go beyond a snapshot's `watermarks`, which a start would ignore.
    pub(in crate::raft) fn limit_to(&mut self, watermarks: &BTreeMap<LogId, Watermark>) {
        self.logs.retain(|log, evicted| {
            watermarks
                .get(log)
                .is_some_and(|held| evicted.end == *held || evicted.end.sequence < held.sequence)
        });
    }

    /// Returns whether a start can do without the frames of `span`.
    pub(in crate::raft) fn cover(&self, span: &Span) -> bool {
        self.logs
            .get(&span.log)
            .is_some_and(|evicted| evicted.end.sequence >= span.end.sequence)
    }
}

impl StateDisk {
    pub(in crate::raft) fn summaries(&self) -> Result<Summaries, StateDiskError> {
        Ok(Summaries {
            logs: self.evicted()?,
            notes: self.notes()?,
            tallies: self.encoded_tallies()?,
        })
    }

    /// Stores another store's summaries. Each log's frames must be stored, or entered as missing, up to its summary's
    /// end.
    pub(in crate::raft) fn put_summaries(&self, summaries: Summaries) -> Result<(), StateDiskError> {
        for (sitting, tally) in &summaries.tallies {
            self.put_encoded_tally(*sitting, tally)?;
        }
        self.put_evicted(&Vec::from_iter(summaries.logs), &summaries.notes)
    }

    /// Enters a missing file into the catalogue. The log's earlier frames must be stored. Those in the database are
    /// copied to the archive first, because version 0.7.0 expects no gap between a log's files.
    pub(in crate::raft) fn put_missing(&self, span: Span, now: Instant) -> Result<()> {
        self.archive.create_dir()?;
        while self.has_to_archive(span.log, span.after.sequence)? {
            self.copy_to_archive(span.log, span.after.sequence, now)?;
        }
        let _ends = self.archive.lock_ends();
        // A coordinator's own files may reach into the span, because each one divides a log by itself.
        let after = if self.is_journalling() {
            self.frames_end(span.log)?
        } else {
            self.archive.end(span.log)
        };
        if after.sequence < span.end.sequence {
            let entry = ArchiveEntry::new(Span { after, ..span });
            self.put_entry(Batch::default(), entry)?;
            // The failure marks the entry as damaged, and names the file in the log.
            let _ = self.archive.verify(entry.span);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        codec::{self, golden},
        ids::{Incarnation, NodeId},
    };

    use super::*;

    #[test]
    fn summaries_are_written_as_they_were() {
        let log = LogId {
            node: NodeId(5),
            incarnation: Incarnation(6),
        };
        let evicted = EvictedPrefix {
            end: Watermark::default(),
            frames: 2,
            answered: [(SittingId(3), 4)].into(),
        };
        let summaries = Summaries {
            logs: [(log, evicted)].into(),
            notes: [(GrantId(7), "x".into())].into(),
            tallies: [(SittingId(3), vec![9])].into(),
        };
        let bytes = golden::bytes("01 0506 00 00x32 02 010304 01 07 0178 01 03 0109");
        assert_eq!(codec::encode_large(&summaries).unwrap(), bytes);
        assert_eq!(codec::decode_large::<Summaries>(&bytes).unwrap(), summaries);
    }
}

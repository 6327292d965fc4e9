//! Moves the frames that were stored before the journal began from the database to the archive, in two steps: copy,
//! then remove. A crash between any two writes leaves each frame in at least one of the two places.

use protocol::{
    codec,
    ids::{LogId, Sequence},
    time::Instant,
    watermark::Watermark,
};
use store::durable::Batch;

use super::{
    ARCHIVED, FRAME, FREED, StateDisk, StateDiskError,
    archive::ArchiveEntry,
    archive_file::{MEMBER_BYTES, Span},
    compaction,
    frames::{frame_key, log_key},
    run,
};

/// Removals are committed in batches of this size, because Raft entries cannot be applied during a commit.
const REMOVALS_PER_COMMIT: usize = 1000;

impl StateDisk {
    pub(super) fn load_catalogue(&self) -> Result<(), StateDiskError> {
        for stored in self.store.prefix(&[ARCHIVED]) {
            self.archive.insert(
                codec::decode(&stored?.1).map_err(|error| StateDiskError::Damaged(error.to_string()))?,
            );
        }
        Ok(())
    }

    /// Returns whether the database has frames of `log` up to `last` that the archive lacks.
    pub(in crate::raft) fn has_to_archive(&self, log: LogId, last: Sequence) -> Result<bool, StateDiskError> {
        let archived = self.archive.end_of_prefix(log).sequence;
        Ok(archived < last && archived < self.last_sequence(log)?)
    }

    /// Copies a log's next frames in the database, up to `last` at most, into one new file.
    pub(in crate::raft) fn copy_to_archive(
        &self,
        log: LogId,
        last: Sequence,
        now: Instant,
    ) -> anyhow::Result<()> {
        let _ends = self.archive.lock_ends();
        let (after, last) = (
            self.archive.end_of_prefix(log),
            last.min(self.last_sequence(log)?),
        );
        let (mut span, mut frames, mut bytes) = (
            Span {
                log,
                after,
                end: after,
            },
            Vec::new(),
            0,
        );
        for frame in self.frames_from(log, after.sequence.next()) {
            let frame = frame?;
            if frame.last() > last || bytes >= MEMBER_BYTES {
                break;
            }
            bytes += frame.bytes().len();
            span.end = Watermark::after(&frame);
            frames.push(frame);
        }
        anyhow::ensure!(
            !frames.is_empty(),
            "log {log} has no frames after {}",
            after.sequence
        );
        self.archive.write(span, &frames)?;
        Ok(self.put_entry(
            Batch::default(),
            ArchiveEntry {
                written_at: now,
                is_in_database: true,
                ..ArchiveEntry::new(span)
            },
        )?)
    }

    /// Checks that an archive file can be decoded, and then deletes the database's runs of frames that end within it.
    /// Call it for a log's files in order.
    pub(in crate::raft) fn remove_archived(&self, entry: ArchiveEntry) -> Result<(), StateDiskError> {
        self.archive.verify(entry.span)?;
        self.archive
            .read(entry.span, Sequence(0))?
            .try_for_each(|packed| run::frames(packed?.run).map(drop))?;
        let (mut batch, mut freed) = (Batch::default(), compaction::freed_bytes(&self.store)?);
        for (count, stored) in (1..).zip(self.store.prefix(&log_key(FRAME, entry.span.log))) {
            let (key, value) = stored?;
            if run::last(&value)? > entry.span.end.sequence {
                break;
            }
            freed += (key.len() + value.len()) as u64;
            batch.remove(&key);
            if count % REMOVALS_PER_COMMIT == 0 {
                self.store.commit(std::mem::take(&mut batch))?;
            }
        }
        batch.put(FREED, &codec::encode(&freed)?);
        self.put_entry(
            batch,
            ArchiveEntry {
                is_in_database: false,
                is_damaged: false,
                ..entry
            },
        )
    }

    pub(super) fn put_entry(&self, mut batch: Batch, entry: ArchiveEntry) -> Result<(), StateDiskError> {
        batch.put(&entry_key(entry.span), &codec::encode(&entry)?);
        self.store.commit(batch)?;
        self.archive.insert(entry);
        Ok(())
    }
}

pub(super) fn entry_key(span: Span) -> Vec<u8> {
    let mut key = frame_key(span.log, span.end.sequence);
    key[0] = ARCHIVED;
    key
}

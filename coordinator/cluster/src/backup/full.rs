//! A full backup on the drive: a folder with an ordinary backup file, split into numbered parts because a file on FAT32
//! must be smaller than 4 GiB.

use std::{
    fs::{self, File},
    io::{self, BufReader, Read, Write},
    path::{Path, PathBuf},
};

use anyhow::Result;
use jiff::{Timestamp, civil::DateTime, tz::Offset};
use protocol::{india, time::Instant};
use store::{page_cache, whole_file};

use super::segment::Position;
use crate::{
    keys::{
        backup_file::{self, Sealer},
        cluster_key::ClusterKey,
    },
    listing::names_in,
};

/// The name of a full backup's folder while it is being written or deleted.
pub(super) const UNFINISHED: &str = "unfinished";
/// The file in a full backup's folder that stores when it last passed a check.
const CHECKED: &str = "checked";
const PART_BYTES: usize = if cfg!(test) { 4096 } else { 1 << 30 };
/// The number of bytes written between syncs. Frequent syncs keep the drive's queue short, so that the incremental
/// backup does not wait behind a whole full backup.
const SYNC_BYTES: usize = 4 << 20;
const TIME_FORMAT: &str = "%Y-%m-%d-%H%M%S";

/// A complete full backup, named `TIME_CHAIN_INDEX_LEVEL.full`. `CHAIN_INDEX` is its [`Position`] in the Raft log, and
/// `LEVEL` is the cluster's feature level.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Full {
    pub(super) position: Position,
    pub(super) made: Instant,
    pub(super) level: u16,
    pub(super) path: PathBuf,
}

/// Reads a full backup's parts as one file, from the drive and not from the page cache.
struct PartReader {
    folder: PathBuf,
    number: u32,
    file: File,
}

/// Formats `at` as Indian time, for use in a file name.
pub(super) fn time_in_name(at: Instant) -> String {
    Timestamp::from_millisecond(at.0 + india::OFFSET_MS)
        .unwrap_or_default()
        .strftime(TIME_FORMAT)
        .to_string()
}

impl Full {
    pub(super) fn new(series: &Path, position: Position, made: Instant, level: u16) -> Self {
        Self {
            position,
            made,
            level,
            path: series.join(format!("{}_{position}_{level}.full", time_in_name(made))),
        }
    }

    pub(super) fn parse(path: PathBuf) -> Option<Self> {
        let (time, rest) = path
            .file_name()?
            .to_str()?
            .strip_suffix(".full")?
            .split_once('_')?;
        let (position, level) = rest.rsplit_once('_')?;
        let made = Offset::UTC
            .to_timestamp(DateTime::strptime(TIME_FORMAT, time).ok()?)
            .ok()?;
        Some(Self {
            position: Position::parse(position)?,
            made: Instant(made.as_millisecond() - india::OFFSET_MS),
            level: level.parse().ok()?,
            path,
        })
    }

    /// Encrypts and writes `pieces`. The folder gets its final name only after all parts are synced.
    pub(super) fn write(
        &self,
        key: &ClusterKey,
        pieces: impl Iterator<Item = Result<Vec<u8>>>,
    ) -> Result<()> {
        let folder = self.path.with_file_name(UNFINISHED);
        fs::create_dir(&folder)?;
        let (mut sealer, header) = Sealer::begin(key);
        let (mut file, mut number, mut bytes) = (File::create(part_path(&folder, 0))?, 0, 0);
        file.write_all(&header)?;
        for piece in pieces {
            if bytes >= PART_BYTES {
                file.sync_all()?;
                number += 1;
                (file, bytes) = (File::create(part_path(&folder, number))?, 0);
            }
            let piece = sealer.seal(&piece?)?;
            file.write_all(&piece)?;
            if bytes % SYNC_BYTES + piece.len() >= SYNC_BYTES {
                file.sync_data()?;
            }
            bytes += piece.len();
        }
        file.sync_all()?;
        whole_file::sync_parent(&part_path(&folder, 0))?;
        Ok(crate::drive_files::rename(&folder, &self.path)?)
    }

    pub(super) fn pieces(&self, key: &ClusterKey) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<>> {
        backup_file::opened(
            key,
            BufReader::new(PartReader {
                folder: self.path.clone(),
                number: 0,
                file: open_part(&self.path, 0)?,
            }),
        )
    }

    pub(super) fn bytes(&self) -> io::Result<u64> {
        names_in(&self.path)?
            .iter()
            .map(|name| Ok(fs::metadata(self.path.join(name))?.len()))
            .sum()
    }

    pub(super) fn checked_at(&self) -> Option<Instant> {
        fs::read_to_string(self.path.join(CHECKED))
            .ok()?
            .parse()
            .ok()
            .map(Instant)
    }

    /// Records the time of a successful check. Pass `None` after a failed check.
    pub(super) fn set_checked(&self, at: Option<Instant>) -> io::Result<()> {
        crate::drive_files::write(
            &self.path.join(CHECKED),
            at.map(|at| at.0.to_string()).unwrap_or_default().as_bytes(),
        )
    }
}

impl Read for PartReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.file.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            self.file = match open_part(&self.folder, self.number + 1) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(0),
                opened => opened?,
            };
            self.number += 1;
        }
    }
}

fn part_path(folder: &Path, number: u32) -> PathBuf {
    folder.join(format!("{number:05}.part"))
}

fn open_part(folder: &Path, number: u32) -> io::Result<File> {
    let file = File::open(part_path(folder, number))?;
    page_cache::forget(&file)?;
    Ok(file)
}

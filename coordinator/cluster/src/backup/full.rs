//! A full backup on the drive: a folder with an ordinary backup file, split into numbered parts because a file on FAT32
//! must be smaller than 4 GiB.

use std::{
    fs::{self, File},
    io::{self, BufReader, Read, Write},
    path::{Path, PathBuf},
};

use anyhow::Result;
use jiff::{Timestamp, civil::DateTime, tz::Offset};
use ops_api::machines::backups::BackupCheck;
use protocol::{codec, hash::Hash, india, time::Instant};
use store::page_cache;

use super::segment::Position;
use crate::{
    keys::{
        backup_file::{self, Sealer},
        cluster_key::ClusterKey,
    },
    listing::names_in,
    raft::{self, Span},
};

/// The name of a full backup's folder while it is being written or deleted.
pub(super) const UNFINISHED: &str = "unfinished";
/// The file in a full backup's folder that stores when it last passed a check.
const CHECKED: &str = "checked";
/// The file that stores that time again, with how the backup was checked. Version 0.7.0 rewrites only [`CHECKED`].
const CHECKED_BY: &str = "checked-by";
/// The file in an incomplete backup's folder that lists the archive files which it lacks, after the list's hash.
const MISSING: &str = "missing";
/// The file in a full backup's folder that stores the length of all its parts and of [`MISSING`].
/// Version 0.7.0 did not write it.
const LENGTH: &str = "length";
const PART_BYTES: usize = if cfg!(test) { 4096 } else { 1 << 30 };
/// The number of bytes written between syncs. Frequent syncs keep the drive's queue short, so that the incremental
/// backup does not wait behind a whole full backup.
const SYNC_BYTES: usize = 4 << 20;
const TIME_FORMAT: &str = "%Y-%m-%d-%H%M%S";

/// A finished full backup, named `TIME_CHAIN_INDEX_LEVEL.full`. `CHAIN_INDEX` is its [`Position`] in the Raft log, and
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
        let mut missing = Vec::new();
        for piece in pieces {
            let piece = piece?;
            missing.extend(raft::missing_in(&piece));
            if bytes >= PART_BYTES {
                file.sync_all()?;
                number += 1;
                (file, bytes) = (File::create(part_path(&folder, number))?, 0);
            }
            let piece = sealer.seal(&piece)?;
            file.write_all(&piece)?;
            if bytes % SYNC_BYTES + piece.len() >= SYNC_BYTES {
                file.sync_data()?;
            }
            bytes += piece.len();
        }
        file.sync_all()?;
        if !missing.is_empty() {
            let list = codec::encode_large(&missing)?;
            crate::drive_files::write(
                &folder.join(MISSING),
                &[&Hash::blake3(&list).as_bytes()[..], &list].concat(),
            )?;
        }
        crate::drive_files::write(&folder.join(LENGTH), part_bytes(&folder)?.to_string().as_bytes())?;
        Ok(crate::drive_files::rename(&folder, &self.path)?)
    }

    pub(super) fn pieces(&self, key: &ClusterKey) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<>> {
        pieces_in(&self.path, key)
    }

    /// Returns the archive files whose frames this backup lacks. Fails with `InvalidData` if their list is damaged.
    pub(super) fn missing(&self) -> io::Result<Vec<Span>> {
        let bytes = match fs::read(self.path.join(MISSING)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            read => read?,
        };
        let list = bytes
            .split_first_chunk()
            .filter(|(hash, list)| Hash::blake3(list) == Hash(**hash));
        list.and_then(|(_, list)| codec::decode_large(list).ok())
            .ok_or_else(|| io::ErrorKind::InvalidData.into())
    }

    pub(super) fn bytes(&self) -> io::Result<u64> {
        names_in(&self.path)?
            .iter()
            .map(|name| Ok(fs::metadata(self.path.join(name))?.len()))
            .sum()
    }

    /// Returns `false` if a part has been deleted or cut short since it was written, or the list of missing files is
    /// lost.
    pub(super) fn has_all_parts(&self) -> io::Result<bool> {
        if self
            .missing()
            .is_err_and(|error| error.kind() == io::ErrorKind::InvalidData)
        {
            return Ok(false);
        }
        let found = part_bytes(&self.path)?;
        match fs::read(self.path.join(LENGTH)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(found > 0),
            written => Ok(written? == found.to_string().as_bytes()),
        }
    }

    pub(super) fn checked_at(&self) -> Option<Instant> {
        fs::read_to_string(self.path.join(CHECKED))
            .ok()?
            .parse()
            .ok()
            .map(Instant)
    }

    /// Returns how the last check was done, or `None` if there was none or version 0.7.0 did it.
    pub(super) fn checked_by(&self) -> Option<BackupCheck> {
        let (at, by): (Instant, _) =
            serde_json::from_slice(&fs::read(self.path.join(CHECKED_BY)).ok()?).ok()?;
        (self.checked_at() == Some(at)).then_some(by)
    }

    /// Records when and how a check succeeded. Pass `None` after a failed check.
    pub(super) fn set_checked(&self, passed: Option<(Instant, BackupCheck)>) -> io::Result<()> {
        if let Some(passed) = passed {
            crate::drive_files::write(&self.path.join(CHECKED_BY), &serde_json::to_vec(&passed)?)?;
        }
        crate::drive_files::write(
            &self.path.join(CHECKED),
            passed.map_or_default(|(at, _)| at.0.to_string()).as_bytes(),
        )
    }
}

/// Reads the full backup in `folder`, whatever its name is.
pub(super) fn pieces_in(
    folder: &Path,
    key: &ClusterKey,
) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<>> {
    backup_file::opened(
        key,
        BufReader::new(PartReader {
            folder: folder.into(),
            number: 0,
            file: open_part(folder, 0)?,
        }),
    )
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

/// Returns the total length of the parts in `folder`, up to the first that is absent, and of its list of missing files.
pub(super) fn part_bytes(folder: &Path) -> io::Result<u64> {
    let length = |path: PathBuf| match fs::metadata(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        found => Some(found.map(|file| file.len())),
    };
    let parts = (0..).map_while(|number| length(part_path(folder, number)));
    parts.chain(length(folder.join(MISSING))).sum()
}

fn open_part(folder: &Path, number: u32) -> io::Result<File> {
    let file = File::open(part_path(folder, number))?;
    page_cache::forget(&file)?;
    Ok(file)
}

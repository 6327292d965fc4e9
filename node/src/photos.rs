//! Candidates' photos on this node's disk. They show the candidate and the invigilator at once whose exam it is.
//! District IT imports them, on the hall page or with `pariksha-node photos import`. They never cross the WAN, and the
//! centre has none. The exam page fetches a candidate's own photo through [`crate::http`]. They are not encrypted, but
//! only the node's user may read their directory.

use std::{
    fs::{self, DirBuilder, File},
    io::{self, Read, Write},
    os::unix::fs::{DirBuilderExt, MetadataExt, fchown, lchown},
    path::{Path, PathBuf},
};

use protocol::ids::CandidateId;

/// The maximum size of a photo. Boards ask candidates for 20 to 50 KB, and a much larger file would only cost time on
/// the LAN.
pub const PHOTO_BYTES_MAX: usize = 200 * 1024;

/// The directory of photos, with one file for each candidate, named by their number.
#[derive(Debug, Clone)]
pub struct Photos(PathBuf);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Jpeg,
    Png,
    Webp,
}

/// An imported photo, with its bytes unchanged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Photo {
    pub bytes: Vec<u8>,
    pub format: Format,
}

#[derive(Debug, thiserror::Error)]
pub enum PhotoError {
    #[error("it has more than {} KB; make it smaller", PHOTO_BYTES_MAX / 1024)]
    TooLarge,
    /// The file's contents are not in an accepted format, whatever its name.
    #[error("it is no JPEG, PNG or WebP picture")]
    NoPhoto,
    /// The candidate is not on this node's lists, so the photo is not stored.
    #[error(
        "candidate {0} is not registered at this exam server; if the registration has not come yet, import the photo afterwards"
    )]
    NotOfDistrict(CandidateId),
    #[error(transparent)]
    File(#[from] io::Error),
}

// === impl Format ===

impl Format {
    /// Detects the format from the first bytes.
    fn of(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [0xff, 0xd8, 0xff, ..] => Some(Self::Jpeg),
            [0x89, b'P', b'N', b'G', b'\r', b'\n', 0x1a, b'\n', ..] => Some(Self::Png),
            [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some(Self::Webp),
            _ => None,
        }
    }

    pub fn content_type(self) -> &'static str {
        match self {
            Self::Jpeg => "image/jpeg",
            Self::Png => "image/png",
            Self::Webp => "image/webp",
        }
    }
}

// === impl Photo ===

impl Photo {
    /// Reads and validates a file, without reading much beyond the size limit.
    pub fn read(path: &Path) -> Result<Self, PhotoError> {
        let mut bytes = Vec::new();
        File::open(path)?
            .take(PHOTO_BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)?;
        Self::of(bytes)
    }

    /// Validates the size and format of `bytes`.
    pub fn of(bytes: Vec<u8>) -> Result<Self, PhotoError> {
        if bytes.len() > PHOTO_BYTES_MAX {
            return Err(PhotoError::TooLarge);
        }
        let format = Format::of(&bytes).ok_or(PhotoError::NoPhoto)?;
        Ok(Self { bytes, format })
    }
}

// === impl Photos ===

impl Photos {
    /// Creates the handle for `directory`, which need not exist yet.
    pub fn at(directory: PathBuf) -> Self {
        Self(directory)
    }

    pub fn has(&self, candidate: CandidateId) -> bool {
        self.path(candidate).is_file()
    }

    /// Reads the candidate's photo. An unreadable or invalid file is logged and treated as missing.
    pub fn get(&self, candidate: CandidateId) -> Option<Photo> {
        match Photo::read(&self.path(candidate)) {
            Ok(photo) => Some(photo),
            Err(PhotoError::File(error)) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                tracing::warn!(%candidate, %error, "a photo on this disk cannot be used; import it again");
                None
            }
        }
    }

    /// Stores a photo, replacing any earlier one, and a running node serves it at once. There is no fsync, because a
    /// photo lost in a power cut can be imported again. The file gets the data directory's owner, so that the node can
    /// read it even if root imported it.
    pub fn keep(&self, candidate: CandidateId, photo: &Photo) -> io::Result<()> {
        let data = fs::metadata(self.0.parent().unwrap_or(&self.0))?;
        let (user, group) = (Some(data.uid()), Some(data.gid()));
        if !self.0.is_dir() {
            DirBuilder::new().mode(0o700).create(&self.0)?;
        }
        lchown(&self.0, user, group)?;
        let coming = self.0.join(format!("{candidate}.part"));
        match fs::remove_file(&coming) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            Ok(()) | Err(_) => {}
        }
        // `create_new` does not follow a symlink that somebody may have planted here.
        let mut file = File::options().write(true).create_new(true).open(&coming)?;
        file.write_all(&photo.bytes)?;
        fchown(&file, user, group)?;
        fs::rename(coming, self.path(candidate))
    }

    /// Deletes a candidate's photo, if there is one.
    pub fn remove(&self, candidate: CandidateId) -> io::Result<()> {
        match fs::remove_file(self.path(candidate)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            other => other,
        }
    }

    fn path(&self, candidate: CandidateId) -> PathBuf {
        self.0.join(candidate.0.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOMEBODY: CandidateId = CandidateId(200_001);
    const JPEG: &[u8] = b"\xff\xd8\xff\xe0 a face";

    fn read(directory: &Path, bytes: &[u8]) -> Result<Photo, PhotoError> {
        let path = directory.join("file.jpg");
        fs::write(&path, bytes).unwrap();
        Photo::read(&path)
    }

    #[test]
    fn a_photo_is_kept_for_its_candidate_and_a_newer_one_takes_its_place() {
        let directory = tempfile::tempdir().unwrap();
        let photos = Photos::at(directory.path().join("photos"));
        assert!(!photos.has(SOMEBODY) && photos.get(SOMEBODY).is_none());
        let first = read(directory.path(), JPEG).unwrap();
        let second = read(directory.path(), b"\x89PNG\r\n\x1a\n another").unwrap();
        photos.keep(SOMEBODY, &first).unwrap();
        assert_eq!(photos.get(SOMEBODY), Some(first));
        photos.keep(SOMEBODY, &second).unwrap();
        let kept = photos.get(SOMEBODY).unwrap();
        assert_eq!(kept.format.content_type(), "image/png");
        assert!(photos.has(SOMEBODY) && !photos.has(CandidateId(200_002)));
    }

    #[test]
    fn what_is_no_picture_or_too_large_is_refused_whatever_its_name() {
        let directory = tempfile::tempdir().unwrap();
        let page = read(directory.path(), b"<script>alert(1)</script>");
        assert!(matches!(page, Err(PhotoError::NoPhoto)), "{page:?}");
        let largest = [JPEG, &vec![0; PHOTO_BYTES_MAX - JPEG.len()]].concat();
        assert!(read(directory.path(), &largest).is_ok());
        let larger = read(directory.path(), &[&largest[..], b"1"].concat());
        assert!(matches!(larger, Err(PhotoError::TooLarge)), "{larger:?}");
    }
}

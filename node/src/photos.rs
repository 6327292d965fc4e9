//! Photos of candidates on this node's disk: who signs in sees at once, as does the invigilator, whose exam it is. District IT
//! brings them (`pariksha-node photos import`); they never cross the wide-area network, and the centre has none. The page
//! asks for a candidate's own by [`crate::http`]. Whoever reads this disk can see them: the directory is its user's alone.

use std::{
    fs::{self, DirBuilder, File},
    io::{self, Read, Write},
    os::unix::fs::{DirBuilderExt, MetadataExt, fchown, lchown},
    path::{Path, PathBuf},
};

use protocol::ids::CandidateId;

/// A photo at most. Boards ask candidates for 20 to 50 KB; nothing larger is worth its time on a LAN.
pub const PHOTO_BYTES_MAX: usize = 200 * 1024;

/// The directory of photos, a file for each candidate, named by their number.
#[derive(Debug, Clone)]
pub struct Photos(PathBuf);

/// What browsers show and boards have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Served as `image/jpeg`.
    Jpeg,
    /// Served as `image/png`.
    Png,
    /// Served as `image/webp`.
    Webp,
}

/// A photo as it was brought.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Photo {
    /// The file's bytes.
    pub bytes: Vec<u8>,
    /// What they are.
    pub format: Format,
}

/// Why a file is not kept as a photo.
#[derive(Debug, thiserror::Error)]
pub enum PhotoError {
    /// It is too large.
    #[error("it has more than {} KB; make it smaller", PHOTO_BYTES_MAX / 1024)]
    TooLarge,
    /// It is something else, whatever its name says.
    #[error("it is no JPEG, PNG or WebP picture")]
    NoPhoto,
    /// Nobody here needs it, so it is not kept.
    #[error(
        "candidate {0} is not registered at this exam server; if the registration has not come yet, import the photo afterwards"
    )]
    NotOfDistrict(CandidateId),
    /// Reading or writing the photo's file failed.
    #[error(transparent)]
    File(#[from] io::Error),
}

// === impl Format ===

impl Format {
    /// By the first bytes, whatever a file is called.
    fn of(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [0xff, 0xd8, 0xff, ..] => Some(Self::Jpeg),
            [0x89, b'P', b'N', b'G', b'\r', b'\n', 0x1a, b'\n', ..] => Some(Self::Png),
            [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some(Self::Webp),
            _ => None,
        }
    }

    /// For the header `Content-Type`.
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
    /// Reads a file that may be anything.
    pub fn read(path: &Path) -> Result<Self, PhotoError> {
        let mut bytes = Vec::new();
        File::open(path)?
            .take(PHOTO_BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)?;
        Self::of(bytes)
    }

    /// Checks the bytes of such a file.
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
    /// Those in a directory, which need not be there.
    pub fn at(directory: PathBuf) -> Self {
        Self(directory)
    }

    /// Whether there is one of this candidate.
    pub fn has(&self, candidate: CandidateId) -> bool {
        self.path(candidate).is_file()
    }

    /// The candidate's photo, if there is one. One that the disk damaged is as good as none.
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

    /// Keeps a photo in the place of an earlier one. A running node shows it from now on. It is not waited for until it is on
    /// the disk: what a power cut takes is imported again. It belongs to whoever the data directory belongs to, also where
    /// root brings it, so that the node can read it.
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
        // A new file follows no link, whoever laid one.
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

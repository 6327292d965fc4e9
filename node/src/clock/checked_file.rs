//! Stores a small value in a file that is replaced atomically, followed by a checksum. A corrupt time that went
//! unnoticed could end exams.

use std::{fs, io, path::Path};

use protocol::{codec, hash::Hash};
use serde::{Serialize, de::DeserializeOwned};
use store::whole_file;

/// The length of the checksum, which is a prefix of the value's BLAKE3 hash.
const CHECK_BYTES: usize = 8;

/// Reads the stored value. Returns `None` if the file is missing or corrupt.
pub(super) fn read<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    match fs::read(path) {
        Ok(bytes) => Ok(checked(&bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

pub(super) fn write<T: Serialize>(value: &T, path: &Path) -> io::Result<()> {
    let mut bytes = codec::encode(value).map_err(io::Error::other)?;
    let check = check(&bytes);
    bytes.extend(check);
    whole_file::replace(path, &bytes)
}

fn checked<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (value, used) = codec::decode_prefix(bytes).ok()?;
    let (encoded, behind) = bytes.split_at_checked(used)?;
    // Versions before format level 1 wrote no checksum.
    (behind.is_empty() || behind.iter().copied().eq(check(encoded))).then_some(value)
}

fn check(encoded: &[u8]) -> impl Iterator<Item = u8> + use<> {
    (*Hash::blake3(encoded).as_bytes()).into_iter().take(CHECK_BYTES)
}

#[cfg(test)]
mod tests {
    use protocol::time::Instant;

    use super::*;

    #[test]
    fn a_flipped_bit_anywhere_makes_it_none_and_one_without_a_check_is_read() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("time");
        assert_eq!(read::<(Instant, u32)>(&path).unwrap(), None);
        let kept = (Instant(1_797_000_000_000), 124_u32);
        write(&kept, &path).unwrap();
        assert_eq!(read(&path).unwrap(), Some(kept));
        let bytes = fs::read(&path).unwrap();
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(checked::<(Instant, u32)>(&damaged), None, "bit {bit}");
        }
        assert_eq!(checked(&codec::encode(&kept).unwrap()), Some(kept));
    }
}

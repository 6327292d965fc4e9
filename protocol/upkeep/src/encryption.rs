//! Checks whether a data folder is on a disk that dm-crypt encrypts, as with LUKS. Encryption by a hypervisor, a drive
//! or a file system cannot be detected here, so the `doctor` commands only warn.

use std::{fs, path::Path};

use crate::{Finding, machine::nearest, system::run};

const SUBJECT: &str = "encryption";

/// The maximum depth of stacked block devices that is followed.
const DEPTH_MAX: u8 = 8;

/// Checks whether `data` is on an encrypted disk. `contents` describes what a thief could read there, such as "names
/// and answers".
pub fn check(data: &Path, contents: &str) -> Finding {
    let place = nearest(data).display().to_string();
    // Look up the mount's source, not the folder's device number, because Btrfs invents a number for each subvolume.
    let sources = run(
        "findmnt",
        &["-n", "--nofsroot", "-o", "SOURCE", "--target", &place],
    )
    .unwrap_or_default();
    let device = sources.lines().last().and_then(|source| {
        Some(Path::new("/sys/class/block").join(fs::canonicalize(source).ok()?.file_name()?))
    });
    if device.is_some_and(|device| is_encrypted(&device, DEPTH_MAX)) {
        return Finding::good(SUBJECT, format!("{place} lies on an encrypted disk."));
    }
    let said = format!(
        "None was found for {place}, so whoever has the disk can read {contents}. See \"Encrypt it\" in security.md. \
         An encrypted disk has the type crypt here:"
    );
    Finding::warning(SUBJECT, said, "lsblk -o NAME,TYPE,MOUNTPOINT")
}

/// Returns whether `device`, a folder in sysfs, is encrypted. A volume that spans several disks is encrypted only if
/// all of them are.
fn is_encrypted(device: &Path, depth: u8) -> bool {
    // Cryptsetup also makes devices that only check integrity, as `CRYPT-VERITY` and `CRYPT-INTEGRITY`.
    let uuid = fs::read_to_string(device.join("dm/uuid")).unwrap_or_default();
    if uuid.starts_with("CRYPT-LUKS") || uuid.starts_with("CRYPT-PLAIN") {
        return true;
    }
    let below: Vec<_> = fs::read_dir(device.join("slaves"))
        .into_iter()
        .flatten()
        .flatten()
        .collect();
    depth > 0 && !below.is_empty() && below.iter().all(|one| is_encrypted(&one.path(), depth - 1))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_volume_is_encrypted_if_every_way_to_a_disk_passes_dm_crypt() {
        let sysfs = tempfile::tempdir().unwrap();
        let devices: [(&str, &str, &[&str], bool); 6] = [
            ("sda1", "", &[], false),
            ("luks", "CRYPT-LUKS2-0a-luks", &["sda1"], true),
            ("integrity", "CRYPT-INTEGRITY-x", &["sda1"], false),
            ("root", "LVM-a", &["luks"], true),
            ("extended", "LVM-b", &["luks", "sda1"], false),
            ("cycle", "LVM-c", &["cycle"], false),
        ];
        for (name, uuid, below, expected) in devices {
            let device = sysfs.path().join(name);
            for folder in ["dm", "slaves"] {
                fs::create_dir_all(device.join(folder)).unwrap();
            }
            fs::write(device.join("dm/uuid"), uuid).unwrap();
            for one in below {
                symlink(sysfs.path().join(one), device.join("slaves").join(one)).unwrap();
            }
            assert_eq!(is_encrypted(&device, DEPTH_MAX), expected, "{name}");
        }
    }
}

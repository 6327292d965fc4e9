//! Finds the folders that can store a second copy of the data. How a hypervisor or a file server arranges its disks
//! cannot be seen from here.

#[cfg(test)]
mod remount_tests;
mod service_mount;

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

use anyhow::{Result, bail, ensure};
use rustix::fs::Access;

pub use self::service_mount::{mount_for_service, release_from_service};
use crate::{
    mounts::{self, Mount},
    package::Package,
    volatile,
};

/// The maximum depth of stacked block devices that is followed.
const DEPTH_MAX: u8 = 8;
/// The folders below which drives and network shares are usually mounted.
const MOUNTED_BELOW: [&str; 3] = ["/media", "/run/media", "/mnt"];

/// Fails if `folder` is on the same disk as `data`, or would not survive a power cut. It also refuses the system's
/// disk, which stores the cluster key and contains every unmounted mount point.
pub fn check_separate(folder: &Path, data: &Path) -> Result<()> {
    let (all, sys) = (mounts::all(), Path::new("/sys"));
    let own = disks(&all, sys, &folder.canonicalize()?, DEPTH_MAX);
    for other in [data.canonicalize()?, "/".into()] {
        ensure!(
            own.is_disjoint(&disks(&all, sys, &other, DEPTH_MAX)),
            "it is on this machine's own disk, so it is no second copy; mount a USB drive or another machine's share"
        );
    }
    if let Some(cause) = volatile::cause(folder) {
        bail!("it {cause}, so a power cut empties it; use a USB drive or another machine's share");
    }
    Ok(())
}

/// Lists the mount points of writable drives that are separate from the disk of `data`, and that stay writable after a
/// restart. An unresponsive network share blocks this call.
#[must_use]
pub fn writable(data: &Path) -> BTreeSet<PathBuf> {
    let parents = lasting_parents(data, Path::new("/usr/lib/systemd/system"));
    let points = mounts::all()
        .into_iter()
        .filter(|mount| mount.kind != "autofs")
        .map(|mount| mount.point);
    points
        .filter(|point| parents.iter().any(|parent| point.starts_with(parent)))
        .filter(|point| {
            point.is_dir()
                && rustix::fs::access(point, Access::WRITE_OK).is_ok()
                && check_separate(point, data).is_ok()
        })
        .collect()
}

/// Returns the folders below which a drive stays writable for the program that runs on `data`. A package's service can
/// write to any drive that was mounted after its start, but at the next start its sandbox makes all of them read-only,
/// except those below its own folder.
fn lasting_parents(data: &Path, units: &Path) -> Vec<PathBuf> {
    let is_sandboxed = |package: &Package| {
        data.starts_with(package.data) && units.join(format!("{}.service", package.name)).exists()
    };
    match [Package::COORDINATOR, Package::ONE_PC]
        .into_iter()
        .find(is_sandboxed)
    {
        Some(package) => vec![service_mount::parent_for(package)],
        None => MOUNTED_BELOW.map(PathBuf::from).into(),
    }
}

/// Returns the mount point of the drive that contains `folder`.
#[must_use]
pub fn mount_point(folder: &Path) -> Option<PathBuf> {
    Some(
        mounts::holding(&mounts::all(), &folder.canonicalize().ok()?)?
            .point
            .clone(),
    )
}

pub fn free_bytes(folder: &Path) -> io::Result<u64> {
    let stat = rustix::fs::statvfs(folder)?;
    Ok(stat.f_bavail.saturating_mul(stat.f_frsize))
}

/// Returns identifiers for the file system that contains `path`, and for every block device underneath it.
fn disks(all: &[Mount], sys: &Path, path: &Path, depth: u8) -> BTreeSet<PathBuf> {
    let Some(mount) = mounts::holding(all, path) else {
        return BTreeSet::new();
    };
    // Btrfs invents a device number, so the mount's source device is looked up by name too.
    let named = mount
        .source
        .strip_prefix("/dev/")
        .map(|name| sys.join("class/block").join(name));
    let devices = named
        .into_iter()
        .chain([sys.join("dev/block").join(&mount.device)]);
    devices
        .flat_map(|device| disks_below(all, sys, &device, depth))
        .chain([mount.device.clone().into()])
        .collect()
}

fn disks_below(all: &[Mount], sys: &Path, device: &Path, depth: u8) -> BTreeSet<PathBuf> {
    let (Some(depth), Ok(mut device)) = (depth.checked_sub(1), device.canonicalize()) else {
        return BTreeSet::new();
    };
    if device.join("partition").exists() {
        device.pop();
    }
    if let Ok(file) = fs::read_to_string(device.join("loop/backing_file")) {
        return disks(all, sys, Path::new(file.trim_end()), depth);
    }
    let lower = fs::read_dir(device.join("slaves"))
        .into_iter()
        .flatten()
        .flatten();
    lower
        .flat_map(|entry| disks_below(all, sys, &entry.path(), depth))
        .chain([device])
        .collect()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_packaged_service_is_offered_only_drives_that_its_sandbox_leaves_writable() {
        let units = tempfile::tempdir().unwrap();
        let parents = |data: &str| lasting_parents(Path::new(data), units.path());
        assert_eq!(
            parents("/var/lib/pariksha/coordinator"),
            MOUNTED_BELOW.map(Path::new)
        );
        for name in ["pariksha", "pariksha-coordinator"] {
            fs::write(units.path().join(format!("{name}.service")), "").unwrap();
        }
        assert_eq!(
            parents("/var/lib/pariksha/coordinator"),
            [Path::new("/media/pariksha")]
        );
        assert_eq!(
            parents("/var/lib/pariksha-coordinator"),
            [Path::new("/media/pariksha-coordinator")]
        );
        assert_eq!(
            parents("/home/asha/data/serve/coordinator"),
            MOUNTED_BELOW.map(Path::new)
        );
    }

    #[test]
    fn another_partition_volume_or_image_on_the_same_disk_is_no_second_copy() {
        let sys = tempfile::tempdir().unwrap();
        let at = |path: &str| sys.path().join(path);
        for folder in [
            "dev/block",
            "class/block",
            "sda/sda1",
            "sda/sda2",
            "sdb/sdb1",
            "dm-0/slaves",
            "loop0/loop",
        ] {
            fs::create_dir_all(at(folder)).unwrap();
        }
        for file in [
            "sda/sda1/partition",
            "sda/sda2/partition",
            "sdb/sdb1/partition",
            "loop0/loop/backing_file",
        ] {
            fs::write(at(file), "/image\n").unwrap();
        }
        for (link, to) in [
            ("dev/block/8:2", "sda/sda2"),
            ("dev/block/8:17", "sdb/sdb1"),
            ("dev/block/254:0", "dm-0"),
            ("dev/block/7:0", "loop0"),
            ("dm-0/slaves/sda1", "sda/sda1"),
            ("class/block/sda2", "sda/sda2"),
        ] {
            symlink(at(to), at(link)).unwrap();
        }
        let all = mounts::parse(
            "1 0 254:0 / / rw - ext4 /dev/mapper/root rw\n2 1 8:2 / /windows rw - ntfs3 x rw\n3 1 8:17 / /my\\040usb rw - vfat /dev/sdb1 rw\n\
             4 1 7:0 / /loop rw - ext4 /dev/loop0 rw\n5 1 0:40 / /btrfs rw - btrfs /dev/sda2 rw\n6 1 0:41 / /share rw - nfs4 files:/ rw",
        );
        let of = |path: &str| disks(&all, sys.path(), Path::new(path), DEPTH_MAX);
        let mut folders = vec![
            "/empty",
            "/windows",
            "/my usb/backups",
            "/loop",
            "/btrfs",
            "/share",
        ];
        folders.retain(|folder| of(folder).is_disjoint(&of("/var/lib")));
        assert_eq!(folders, ["/my usb/backups", "/share"]);
    }
}

//! Detects folders that lose their files at a restart. Many school PCs are set up that way on purpose. Changes that a
//! hypervisor or a hardware restore card discards cannot be detected here.

use std::{fs, path::Path};

use crate::mounts::{self, Mount};

const IN_MEMORY: [&str; 5] = ["tmpfs", "ramfs", "rootfs", "devtmpfs", "hugetlbfs"];

/// File systems that write to another file system, and report its size as their own.
const LAYERED: [&str; 6] = [
    "overlay",
    "aufs",
    "fuse.fuse-overlayfs",
    "fuse.unionfs",
    "fuse.unionfs-fuse",
    "ecryptfs",
];

/// The maximum depth of stacked devices and backing files that is followed.
const DEPTH_MAX: u8 = 6;

/// A file system's size, as `statvfs` reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Size {
    blocks: u64,
    files: u64,
    has_reserve: bool,
}

/// The facts about the machine that the check needs. Tests substitute their own.
struct Machine<'a> {
    mounts: Vec<Mount>,
    size: &'a dyn Fn(&Path) -> Option<Size>,
    /// The path of `/sys/dev/block`.
    devices: &'a Path,
    memory_pages: u64,
}

/// Returns why files in `folder` will not survive a restart, as a phrase to follow the folder's name. Returns `None` if
/// there is no sign of that.
pub(crate) fn cause(folder: &Path) -> Option<&'static str> {
    let size = |path: &Path| {
        let stat = rustix::fs::statvfs(path).ok()?;
        Some(Size {
            blocks: stat.f_blocks,
            files: stat.f_files,
            has_reserve: stat.f_bfree != stat.f_bavail,
        })
    };
    let memory = fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let kibibytes = memory
        .split_whitespace()
        .nth(1)
        .and_then(|word| word.parse::<u64>().ok());
    let page_bytes = rustix::fs::statvfs("/proc").map_or(4096, |stat| stat.f_bsize.max(1));
    let machine = Machine {
        mounts: mounts::all(),
        size: &size,
        devices: Path::new("/sys/dev/block"),
        memory_pages: kibibytes.unwrap_or_default() * 1024 / page_bytes,
    };
    machine.cause(&folder.canonicalize().ok()?, DEPTH_MAX)
}

impl Machine<'_> {
    fn cause(&self, path: &Path, depth: u8) -> Option<&'static str> {
        let mount = mounts::holding(&self.mounts, path)?;
        if !LAYERED.contains(&mount.kind.as_str()) {
            return self.is_in_memory(mount, depth).then_some("lies in memory");
        }
        if mount
            .options
            .split(',')
            .any(|option| matches!(option, "volatile" | "fsync=volatile"))
        {
            return Some("lies on an overlay that never waits for the disk");
        }
        self.writes_to_memory((self.size)(path)?, depth)
            .then_some("lies on an overlay that keeps all changes in memory")
    }

    /// Returns whether an overlay of this `size` keeps its upper layer in memory. The upper layer's path is of little
    /// use, because it is often outside this mount namespace or in the initial RAM disk. So this compares the size with
    /// those of the visible in-memory file systems, and with the default size of a tmpfs.
    fn writes_to_memory(&self, size: Size, depth: u8) -> bool {
        let is_like_tmpfs =
            size.files > 0 && (size.files == size.blocks || size.files == self.memory_pages / 2);
        let mut others = self.mounts.iter().filter(|mount| self.is_in_memory(mount, depth));
        (is_like_tmpfs && !size.has_reserve)
            || (size.blocks > 0
                && others
                    .any(|mount| mount.point != Path::new("/") && (self.size)(&mount.point) == Some(size)))
    }

    fn is_in_memory(&self, mount: &Mount, depth: u8) -> bool {
        IN_MEMORY.contains(&mount.kind.as_str())
            || self.is_memory_device(&self.devices.join(&mount.device), depth)
    }

    /// Returns whether `device` is backed by memory. It follows loop devices to their files, and the device mapper to
    /// the underlying devices.
    fn is_memory_device(&self, device: &Path, depth: u8) -> bool {
        let (Some(depth), Ok(mut device)) = (depth.checked_sub(1), device.canonicalize()) else {
            return false;
        };
        if device.join("partition").exists() {
            device.pop();
        }
        let name = device.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with("zram") || name.starts_with("ram") {
            return true;
        }
        if let Ok(file) = fs::read_to_string(device.join("loop/backing_file")) {
            // A path that does not exist here belongs to another mount namespace, and proves nothing.
            let file = Path::new(file.trim_end());
            return file.to_string_lossy().ends_with(" (deleted)")
                || (file.exists() && self.cause(file, depth).is_some());
        }
        let mut below = fs::read_dir(device.join("slaves"))
            .into_iter()
            .flatten()
            .flatten();
        below.any(|entry| self.is_memory_device(&entry.path(), depth))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    const DISK: Size = Size {
        blocks: 9_000,
        files: 2_000,
        has_reserve: true,
    };

    const MEMORY_PAGES: u64 = 1_000;

    fn memory(blocks: u64, files: u64) -> Size {
        Size {
            blocks,
            files,
            has_reserve: false,
        }
    }

    /// Checks `path` on a simulated machine. `root` is the mountinfo line of its root file system, and `size` is that
    /// file system's size. `/run` is a tmpfs of a different size.
    fn cause_at(path: &str, root: &str, size: Size, devices: &Path) -> Option<&'static str> {
        let mountinfo = format!(
            "1 0 {root}\n2 1 0:9 / /run rw shared:2 - tmpfs tmpfs rw\n3 1 8:2 / /my\\040disk rw - ext4 /dev/sda2 rw"
        );
        let size = |path: &Path| {
            Some(if path == Path::new("/run") {
                memory(70, 80)
            } else {
                size
            })
        };
        let machine = Machine {
            mounts: mounts::parse(&mountinfo),
            size: &size,
            devices,
            memory_pages: MEMORY_PAGES,
        };
        machine.cause(Path::new(path), DEPTH_MAX)
    }

    #[test]
    fn an_overlay_is_judged_by_what_it_writes_to() {
        let overlay = "0:30 / / rw - overlay overlay rw,lowerdir=/ro,upperdir=/run/upper,workdir=/run/work";
        let cause = |path, root: &str, size| cause_at(path, root, size, Path::new("/nowhere"));
        for upper in [memory(70, 80), memory(400, 400), memory(64, MEMORY_PAGES / 2)] {
            assert!(cause("/var/lib", overlay, upper).unwrap().ends_with("in memory"));
            assert_eq!(cause("/my disk/data", overlay, upper), None);
        }
        // A container's overlay on its host's ext4 and XFS.
        assert_eq!(cause("/var/lib", overlay, DISK), None);
        assert_eq!(cause("/var/lib", overlay, memory(9_000, 4_500)), None);
        assert!(cause("/var/lib", &format!("{overlay},volatile"), DISK).is_some());
        assert_eq!(cause("/run/data", overlay, DISK), Some("lies in memory"));
        assert_eq!(cause("/running", overlay, DISK), None);
    }

    #[test]
    fn a_device_is_followed_down_to_memory() {
        let folder = tempfile::tempdir().unwrap();
        let devices = folder.path();
        for below in ["sda/sda1", "zram0", "loop0/loop", "dm-0/slaves", "dm-1/slaves"] {
            fs::create_dir_all(devices.join(below)).unwrap();
        }
        fs::write(devices.join("sda/sda1/partition"), "1").unwrap();
        fs::write(devices.join("loop0/loop/backing_file"), "/overlay (deleted)\n").unwrap();
        symlink(devices.join("sda/sda1"), devices.join("dm-0/slaves/sda1")).unwrap();
        symlink(devices.join("loop0"), devices.join("dm-1/slaves/loop0")).unwrap();
        for (minor, (name, is_volatile)) in [("dm-0", false), ("dm-1", true), ("zram0", true)]
            .into_iter()
            .enumerate()
        {
            symlink(devices.join(name), devices.join(format!("253:{minor}"))).unwrap();
            let root = format!("253:{minor} / / rw - ext4 /dev/{name} rw");
            assert_eq!(
                cause_at("/var", &root, DISK, devices).is_some(),
                is_volatile,
                "{name}"
            );
        }
    }
}

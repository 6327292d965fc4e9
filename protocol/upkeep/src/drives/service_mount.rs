//! Gives a packaged service its backup drive. The service's sandbox can write only below `/media/PACKAGE`, and a desktop mounts a drive
//! only while somebody is logged in. So a mount unit mounts the drive there whenever it appears.
//!
//! The units in `deploy/debian/backup` order every mount below that folder for a shutdown, and retry a share's mount. Do
//! not order the mount unit before the service here, because a faulty drive would then delay the service's start.

use std::{
    fs,
    os::unix::fs::FileTypeExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use store::whole_file;

use crate::{
    mounts,
    package::{Package, USER},
    system::run,
};

/// `deploy/debian/postrm` recognises the mount units by this description too.
const DESCRIPTION: &str = "Pariksha's backup drive";
/// File systems that store no owners, so a mount option must set the files' owner.
const WITHOUT_OWNERS: [&str; 3] = ["vfat", "exfat", "ntfs"];

/// Returns the only folder outside its data below which the service may write.
pub(super) fn parent_for(package: Package) -> PathBuf {
    Path::new("/media").join(package.name)
}

/// Mounts a drive for the service, and returns the path at which the service finds `given`. `given` is the drive's
/// device or a folder on it. `check` may refuse the folder before the mount is made permanent. This needs root.
pub fn mount_for_service(
    package: Package,
    given: &Path,
    check: impl Fn(&Path) -> Result<()>,
) -> Result<PathBuf> {
    let (parent, given, all) = (parent_for(package), given.canonicalize()?, mounts::all());
    if given.starts_with(&parent) {
        return check(&given).map(|()| given);
    }
    let (device, within) = if fs::metadata(&given)?.file_type().is_block_device() {
        (given.to_string_lossy().into_owned(), Path::new(""))
    } else {
        check(&given)?;
        let mount = mounts::holding(&all, &given).context("it is on no file system")?;
        (mount.source.clone(), given.strip_prefix(&mount.point)?)
    };
    let points: Vec<_> = all
        .iter()
        .filter(|mount| mount.source == device && !mount.point.starts_with(&parent))
        .map(|mount| &mount.point)
        .collect();
    let is_removable = |point: &&PathBuf| {
        super::MOUNTED_BELOW.iter().any(|below| point.starts_with(below))
            && run("findmnt", &["--fstab", "--mountpoint", &point.to_string_lossy()]).is_err()
    };
    ensure!(
        device.starts_with("/dev/") && points.iter().all(is_removable),
        "the service can write only below {}; mount this disk or share there in /etc/fstab, and name that folder",
        parent.display()
    );
    let (uuid, kind) = (tag(&device, "UUID")?, tag(&device, "TYPE")?);
    let (source, point) = (format!("/dev/disk/by-uuid/{uuid}"), parent.join(&uuid));
    let unit_of = |path: &str, suffix| run("systemd-escape", &["--path", "--suffix", suffix, path]);
    let (unit, device_unit) = (
        unit_of(&point.to_string_lossy(), "mount")?,
        unit_of(&source, "device")?,
    );
    let owner = if WITHOUT_OWNERS.contains(&kind.as_str()) {
        format!(",uid={},umask=077", run("id", &["-u", USER])?)
    } else {
        String::new()
    };
    // Unmount first, because a second mount of a FAT drive would keep the first mount's owner.
    for mounted in points {
        run("umount", &[&mounted.to_string_lossy()])
            .context("close the windows and terminals that show this drive")?;
    }
    let text = format!(
        "[Unit]\nDescription={DESCRIPTION}\nBindsTo={device_unit}\n\n\
         [Mount]\nWhat={source}\nWhere={}\nOptions=nofail,nosuid,nodev,noexec,noatime{owner}\nLazyUnmount=yes\n\n\
         [Install]\nWantedBy={device_unit}\n",
        point.display()
    );
    let (file, folder): (_, PathBuf) = (
        Path::new("/etc/systemd/system").join(&unit),
        point.join(within).components().collect(),
    );
    let was_installed = file.exists();
    whole_file::replace_public(&file, text.as_bytes())?;
    let mounted = run("systemctl", &["enable", "--now", &unit]).and_then(|_| check(&folder));
    if mounted.is_err() && !was_installed {
        run("systemctl", &["disable", "--now", &unit])?;
        fs::remove_file(&file)?;
    }
    // `systemctl enable` does not sync the symbolic link that it creates.
    rustix::fs::syncfs(fs::File::open("/etc/systemd/system")?)?;
    mounted.map(|()| folder)
}

/// Reads the file system tag `name` of `device` with `blkid`. The drive controls the value and it goes into a unit
/// file, so only letters, digits and dashes are accepted.
fn tag(device: &str, name: &str) -> Result<String> {
    let value = run("blkid", &["--output", "value", "--match-tag", name, device]).unwrap_or_default();
    ensure!(
        !value.is_empty()
            && value
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-'),
        "{device} has no file system that can be mounted; `lsblk --fs` lists the partitions"
    );
    Ok(value)
}

/// Undoes [`mount_for_service`] for the folder that it returned. Returns whether there was anything to undo.
pub fn release_from_service(package: Package, folder: &Path) -> Result<bool> {
    let parent = parent_for(package);
    let Some(point) = folder.ancestors().find(|point| point.parent() == Some(&parent)) else {
        return Ok(false);
    };
    let unit = run(
        "systemd-escape",
        &["--path", "--suffix", "mount", &point.to_string_lossy()],
    )?;
    let file = Path::new("/etc/systemd/system").join(&unit);
    if !fs::read_to_string(&file).is_ok_and(|text| text.contains(DESCRIPTION)) {
        return Ok(false);
    }
    run("systemctl", &["disable", "--now", &unit])?;
    fs::remove_file(file)?;
    Ok(true)
}

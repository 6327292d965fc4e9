//! The file systems that this process sees.

use std::{
    fs,
    path::{Path, PathBuf},
};

/// A line of `/proc/self/mountinfo`.
#[derive(Debug)]
pub(crate) struct Mount {
    /// The device's major and minor number, as in `/sys/dev/block`.
    pub(crate) device: String,
    pub(crate) point: PathBuf,
    pub(crate) kind: String,
    /// The device file, or the address of a network share.
    pub(crate) source: String,
    pub(crate) options: String,
}

pub(crate) fn all() -> Vec<Mount> {
    parse(&String::from_utf8_lossy(
        &fs::read("/proc/self/mountinfo").unwrap_or_default(),
    ))
}

pub(crate) fn parse(mountinfo: &str) -> Vec<Mount> {
    let mount = |line: &str| {
        let (place, system) = line.split_once(" - ")?;
        let (place, system): (Vec<_>, Vec<_>) = (place.split(' ').collect(), system.split(' ').collect());
        Some(Mount {
            device: (*place.get(2)?).to_owned(),
            point: place.get(4)?.replace("\\040", " ").into(),
            kind: (*system.first()?).to_owned(),
            source: (*system.get(1)?).to_owned(),
            options: (*system.get(2)?).to_owned(),
        })
    };
    mountinfo.lines().filter_map(mount).collect()
}

/// Finds the mount that contains the canonical `path`. Of several mounts on one point, the last hides the others.
pub(crate) fn holding<'a>(mounts: &'a [Mount], path: &Path) -> Option<&'a Mount> {
    let around = mounts.iter().filter(|mount| path.starts_with(&mount.point));
    around.max_by_key(|mount| mount.point.as_os_str().len())
}

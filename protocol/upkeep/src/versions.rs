//! Keeps several versions of a program side by side (`docs/decisions/0024`). A package installs its program in
//! `/usr/bin`, and a copy goes into a folder for that version. The service starts the copy that the symbolic link
//! `running` points to, so installing a package does not change what a restart runs.
//!
//! | link | points to |
//! |---|---|
//! | `running` | the version that the service starts |
//! | `newest` | the version of the latest package |
//! | `before` | the version that ran before the last switch |
//! | `left` | a version that was rolled back or failed to start; the timer does not switch to it |

use std::{
    fs::{self, File},
    io,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use store::whole_file;

use crate::finding::Finding;

const LINKS: [&str; 4] = ["running", "newest", "before", "left"];

/// The installed versions of one program. Each is named by its number and the start of its hash, such as
/// `0.1.0-3fa2c1d9`.
#[derive(Debug, Clone)]
pub struct Versions {
    folder: PathBuf,
    program: &'static str,
}

impl Versions {
    pub(crate) fn at(folder: PathBuf, program: &'static str) -> Self {
        Self { folder, program }
    }

    /// Returns the version that the service starts, or `None` if the package is not installed.
    pub fn running(&self) -> Option<String> {
        self.named("running")
    }

    /// Returns the newest installed version, unless it is already running.
    pub(crate) fn waiting(&self) -> Option<String> {
        self.other("newest")
    }

    /// Returns the version to roll back to.
    pub(crate) fn before(&self) -> Option<String> {
        self.other("before")
    }

    pub(crate) fn was_left(&self, version: &str) -> bool {
        self.named("left").as_deref() == Some(version)
    }

    pub(crate) fn program(&self, version: &str) -> PathBuf {
        self.folder.join(version).join(self.program)
    }

    /// Installs a copy of `program` as the newest version, and returns that version's name. The first version also
    /// becomes the running one. Versions that no link points to any more are deleted.
    pub(crate) fn lay(&self, program: &Path, number: &str) -> io::Result<String> {
        let hash = blake3::Hasher::new()
            .update_reader(File::open(program)?)?
            .finalize();
        let version = format!("{number}-{}", &hash.to_hex()[..8]);
        let place = self.program(&version);
        if !place.exists() {
            let beside = place.with_extension("new");
            fs::create_dir_all(self.folder.join(&version))?;
            fs::copy(program, &beside)?;
            File::open(&beside)?.sync_all()?;
            fs::rename(&beside, &place)?;
            whole_file::sync_parent(&place)?;
        }
        self.name("newest", &version)?;
        if self.running().is_none() {
            self.name("running", &version)?;
        }
        let named: Vec<String> = LINKS.iter().filter_map(|link| self.named(link)).collect();
        for entry in fs::read_dir(&self.folder)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() && !named.iter().any(|name| entry.file_name() == name.as_str()) {
                fs::remove_dir_all(entry.path())?;
            }
        }
        Ok(version)
    }

    /// Makes `version` the one that the service starts, and remembers the previous version as `before`.
    pub(crate) fn switch_to(&self, version: &str) -> io::Result<()> {
        if let Some(running) = self.running() {
            self.name("before", &running)?;
        }
        self.name("running", version)
    }

    /// Marks `version` as abandoned, so that the timer does not switch to it.
    pub(crate) fn leave(&self, version: &str) -> io::Result<()> {
        self.name("left", version)
    }

    pub(crate) fn finding(&self) -> Option<Finding> {
        let running = self.running()?;
        let remedy = format!("sudo {} upgrade", self.program);
        Some(match self.waiting() {
            None => Finding::good("version", running),
            Some(left) if self.was_left(&left) => {
                let said =
                    format!("{running} runs. {left} was tried and left; it is used only if you say so.");
                Finding::warning("version", said, remedy)
            }
            Some(waiting) => {
                let said = format!(
                    "{running} runs. {waiting} is installed, and takes over when no exam is within three days."
                );
                Finding::warning("version", said, remedy)
            }
        })
    }

    fn other(&self, link: &str) -> Option<String> {
        self.named(link)
            .filter(|version| Some(version) != self.running().as_ref())
    }

    fn named(&self, link: &str) -> Option<String> {
        fs::read_link(self.folder.join(link))
            .ok()?
            .into_os_string()
            .into_string()
            .ok()
    }

    /// Points the symbolic link `link` at `version`, atomically and durably.
    fn name(&self, link: &str, version: &str) -> io::Result<()> {
        let (link, beside) = (self.folder.join(link), self.folder.join("link.new"));
        // Remove a temporary link that a power cut may have left.
        let _ = fs::remove_file(&beside);
        symlink(version, &beside)?;
        fs::rename(&beside, &link)?;
        whole_file::sync_parent(&link)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn installing_changes_nothing_of_what_starts_and_only_named_versions_stay() {
        let folder = tempfile::tempdir().unwrap();
        let versions = Versions::at(folder.path().join("lib"), "program");
        let lay = |text: &str| {
            fs::write(folder.path().join("new"), text).unwrap();
            versions.lay(&folder.path().join("new"), "1.0.0").unwrap()
        };
        let starts = || fs::read_to_string(folder.path().join("lib/running/program")).unwrap();
        let first = lay("first");
        assert_eq!((lay("first"), versions.waiting()), (first.clone(), None));
        let (second, third) = (lay("second"), lay("third"));
        assert_eq!(
            (starts().as_str(), versions.waiting()),
            ("first", Some(third.clone()))
        );
        assert!(!versions.program(&second).exists());
        versions.switch_to(&third).unwrap();
        assert_eq!((starts().as_str(), versions.waiting()), ("third", None));
        lay("fourth");
        assert_eq!(versions.before(), Some(first.clone()));
        assert!(versions.program(&first).exists());
    }
}

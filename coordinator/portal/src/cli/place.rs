//! The data directory as the commands use it: its settings, its invitation, and whether the installed service runs on
//! it.

use std::{fs, path::Path};

use anyhow::{Context as _, Result, anyhow};
use daemon::Settings;
use portal_format::Invitation;
use upkeep::Package;

use crate::{
    data::{DataDirectory, if_present},
    settings::{self, PortalSettings},
};

/// The portal's system package. The service's user has the same name. The package does not install versions side by
/// side, so only the service-related methods of [`Package`] apply.
pub(super) const PACKAGE: Package = Package {
    name: "pariksha-portal",
    data: "/var/lib/pariksha-portal",
};

const UNIT: &str = "/usr/lib/systemd/system/pariksha-portal.service";

pub(super) struct PortalDirectory(pub(super) DataDirectory);

impl PortalDirectory {
    pub(super) fn path(&self) -> &Path {
        &self.0.0
    }

    pub(super) fn is_service_directory(&self) -> bool {
        self.path() == Path::new(PACKAGE.data)
            && Path::new(UNIT).exists()
            && Path::new("/run/systemd/system").is_dir()
    }

    pub(super) fn layers(&self) -> Result<Settings> {
        PACKAGE.may_be_read(self.path())?;
        Ok(settings::layers(&self.0.settings())?)
    }

    pub(super) fn settings(&self) -> Result<PortalSettings> {
        Ok(self.layers()?.load()?)
    }

    pub(super) fn invitation(&self) -> Result<Invitation> {
        let missing = || {
            format!(
                "{} is not set up; type `{} --help`",
                self.path().display(),
                self.command("setup")
            )
        };
        self.stored_invitation()?.with_context(missing)
    }

    pub(super) fn stored_invitation(&self) -> Result<Option<Invitation>> {
        PACKAGE.may_be_read(self.path())?;
        let path = self.0.invitation();
        let text = if_present(fs::read_to_string(&path))
            .with_context(|| format!("{} cannot be read", path.display()))?;
        let damaged = |_| {
            anyhow!(
                "{} is damaged; remove it, and run `setup` with the main server's invitation again",
                path.display()
            )
        };
        text.map(|text| text.parse().map_err(damaged)).transpose()
    }

    /// Formats the command line that a person would type to run the subcommand `words` on this directory.
    pub(super) fn command(&self, words: &str) -> String {
        if self.path() == Path::new(PACKAGE.data) {
            format!("sudo {} {words}", PACKAGE.name)
        } else {
            format!("{} --data {} {words}", PACKAGE.name, self.path().display())
        }
    }
}

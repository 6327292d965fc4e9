//! A portal without listeners, embedded in another process. The centre's tests use it to see what a real portal would
//! answer when a school verifies a certificate.

use std::{
    net::{IpAddr, Ipv4Addr},
    path::Path,
    sync::Arc,
};

use anyhow::Result;
use daemon::Clock;
use portal_format::{FileName, Invitation};

use crate::{
    api::{CertificateCheck, CertificateQuery, Refusal},
    data::DataDirectory,
    disk::Disk,
    error::Error,
    guessing::Visitor,
    service::Portal,
    settings::PortalSettings,
};

/// The portal's service layer on a data directory. All calls block.
pub struct EmbeddedPortal {
    portal: Portal,
    disk: Disk,
}

impl EmbeddedPortal {
    /// Opens a portal on an existing folder. It keeps no disk space in reserve, and practically never rate-limits
    /// guesses.
    pub fn open(folder: &Path, invitation: Invitation, clock: Arc<dyn Clock>) -> Result<Self> {
        let (data, mut settings) = (DataDirectory(folder.into()), PortalSettings::default());
        settings.disk.reserve_mib = 0;
        settings.guessing.failures_per_number = u16::MAX;
        settings.guessing.failures_per_address = u16::MAX;
        Ok(Self {
            disk: Disk::new(&data, &settings.disk),
            portal: Portal::open(&data, invitation, &settings, clock)?,
        })
    }

    /// Checks and installs one of the centre's signed files, as the command `import` does.
    pub fn import(&self, source: &Path, name: &FileName) -> Result<()> {
        self.portal
            .library
            .import(source, name, &self.disk, self.portal.now())?;
        self.portal.library.refresh()?;
        Ok(())
    }

    /// Verifies a certificate. Returns `None` if no live result contains it.
    pub fn check_certificate(&self, query: &CertificateQuery) -> Result<Option<CertificateCheck>> {
        let visitor = Visitor {
            network: IpAddr::from(Ipv4Addr::LOCALHOST).into(),
            stamp: None,
        };
        match self.portal.check_certificate(&visitor, query) {
            Err(Error::Refused(Refusal::NotFound)) => Ok(None),
            other => Ok(Some(other?)),
        }
    }
}

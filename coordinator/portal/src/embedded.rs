//! A portal that is embedded in another process. The centre's tests use it to see what a real portal would answer.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::Path,
    sync::Arc,
};

use anyhow::Result;
use daemon::{Clock, SystemClock, Tasks};
use portal_format::{FileName, Invitation};
use protocol::ids::CandidateId;

use crate::{
    api::{CertificateCheck, CertificateQuery, MyExam, Refusal},
    app::App,
    data::DataDirectory,
    disk::Disk,
    error::Error,
    guessing::Visitor,
    service::{Credentials, Portal},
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
        let (data, settings) = (DataDirectory(folder.into()), settings());
        Ok(Self {
            disk: Disk::new(&data, &settings.disk),
            portal: Portal::open(&data, invitation, &settings, clock)?,
        })
    }

    /// Checks and installs one of the centre's signed files, as the command `import` does.
    pub fn import(&self, source: &Path, name: &FileName) -> Result<()> {
        let Portal { library, tests, .. } = &self.portal;
        tests
            .shelf
            .import(library, (source, name), &self.disk, self.portal.now())?;
        tests.shelf.announce_change()?;
        Ok(library.refresh().and(tests.refresh())?)
    }

    /// Signs a candidate in with their normalised access code, and returns their exams. The list is empty if the portal
    /// has nothing for them.
    pub fn my_exams(&self, candidate: CandidateId, code: &str) -> Result<Vec<MyExam>> {
        let credentials = Credentials {
            visitor: visitor(),
            candidate,
            code: code.into(),
        };
        match self.portal.my_exams(&credentials) {
            Err(Error::Refused(Refusal::SignIn)) => Ok(Vec::new()),
            other => Ok(other?),
        }
    }

    /// Verifies a certificate. Returns `None` if no live result contains it.
    pub fn check_certificate(&self, query: &CertificateQuery) -> Result<Option<CertificateCheck>> {
        match self.portal.check_certificate(&visitor(), query) {
            Err(Error::Refused(Refusal::NotFound)) => Ok(None),
            other => Ok(Some(other?)),
        }
    }
}

/// Runs a whole portal on an existing folder until `tasks` stop, and returns its loopback address. It must be called
/// within a tokio runtime.
pub fn listen(folder: &Path, invitation: Invitation, tasks: &Tasks) -> Result<SocketAddr> {
    let data = DataDirectory(folder.into());
    Ok(App::start((&data, invitation), &settings(), Arc::new(SystemClock), tasks)?.address)
}

fn visitor() -> Visitor {
    Visitor {
        network: IpAddr::from(Ipv4Addr::LOCALHOST).into(),
        stamp: None,
    }
}

fn settings() -> PortalSettings {
    let mut settings = PortalSettings::default();
    settings.http.behind_proxy = true;
    settings.http.address = (Ipv4Addr::LOCALHOST, 0).into();
    settings.http.metrics_address = settings.http.address;
    settings.disk.reserve_mib = 0;
    settings.guessing.failures_per_number = u16::MAX;
    settings.guessing.failures_per_address = u16::MAX;
    settings
}

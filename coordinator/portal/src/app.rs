//! The running portal: two listeners, a periodic task that refreshes the files, the TLS certificate and the metrics,
//! and one that tries the disk.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use anyhow::{Context as _, Result};
use daemon::{Clock, LivenessProbe, Tasks};
use portal_format::Invitation;

use crate::{
    certificate_files::CertificateFiles,
    data::DataDirectory,
    http::{Admission, Listener, OperatorsSite, PublicSite, Tls},
    service::Portal,
    settings::PortalSettings,
};

const TEND_EVERY: Duration = Duration::from_secs(1);

/// A handle to the running portal, which serves until the shutdown token of its tasks is cancelled.
pub(crate) struct App {
    /// The public listener's bound address. Like `metrics_address`, it has the real port if port 0 was configured.
    pub(crate) address: SocketAddr,
    pub(crate) metrics_address: SocketAddr,
    /// Detects that the periodic task is stuck, as it is while the disk does not respond.
    pub(crate) probe: LivenessProbe,
}

impl App {
    /// Binds the listeners and starts the tasks. It must be called within a tokio runtime. No write is essential, so
    /// the portal starts even on a full disk.
    pub(crate) fn start(
        (data, invitation): (&DataDirectory, Invitation),
        settings: &PortalSettings,
        clock: Arc<dyn Clock>,
        tasks: &Tasks,
    ) -> Result<Self> {
        let portal = Portal::open(data, invitation, settings, clock);
        let portal = Arc::new(portal.with_context(|| format!("{} cannot be read", data.0.display()))?);
        let http = &settings.http;
        let tls = CertificateFiles::of(http).map(|files| Tls::load(files, &portal.metrics.registry));
        let tls = tls.transpose()?;
        let bind = |address, tls, setting| {
            Listener::bind(address, tls, Duration::from_secs(http.idle_seconds.get().into())).with_context(|| {
                format!("{address} cannot be bound ({setting}); another program may have it, or this user may not")
            })
        };
        let public = bind(
            http.address,
            tls.as_ref().map(|one| one.in_use.clone()),
            "http.address",
        )?;
        let operators = bind(http.metrics_address, None, "http.metrics_address")?;
        let app = Self {
            address: public.address()?,
            metrics_address: operators.address()?,
            probe: LivenessProbe::default(),
        };

        portal.tend();
        let disk = portal.disk.clone();
        disk.try_writing();
        tasks.spawn_periodic("disk-trial", TEND_EVERY, move |_| disk.try_writing());
        let admission = Arc::new(Admission::for_the_public(http, portal.metrics.shed.clone()));
        let site = PublicSite::new(portal.clone(), admission.clone(), http);
        tasks.spawn(
            "http",
            public.serve(site, admission.clone(), tasks.shutdown_token()),
        );
        let site = OperatorsSite {
            portal: portal.clone(),
            admission,
        };
        tasks.spawn(
            "metrics",
            operators.serve(site, Admission::for_operators().into(), tasks.shutdown_token()),
        );
        let probe = app.probe.clone();
        tasks.spawn_periodic("tend", TEND_EVERY, move |_| {
            probe.during(|| portal.tend());
            if let Some(tls) = &tls {
                tls.reload();
            }
        });
        Ok(app)
    }
}

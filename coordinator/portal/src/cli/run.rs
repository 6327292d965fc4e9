//! `run`: runs the portal in the foreground, until it is asked to stop or one of its tasks ends.

use std::{sync::Arc, time::Duration};

use anyhow::{Context as _, Result};
use daemon::{
    CancellationToken, Hangup, Service, Signals, SystemClock, Tasks,
    machine::{OwnData, raise_open_files},
};

use super::place::PortalDirectory;
use crate::app::App;

/// The shutdown timeout. It is longer than the time that the listeners allow for requests in progress.
const STOP_WITHIN: Duration = Duration::from_secs(8);

pub(super) fn run(place: &PortalDirectory) -> Result<()> {
    let (invitation, settings) = (place.invitation()?, place.settings()?);
    daemon::telemetry::init(&settings.log)?;
    let _own = OwnData::take(place.path(), "pariksha-portal run")?;
    raise_open_files();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .thread_name("portal")
        .build();
    let runtime = runtime.context("the runtime cannot be started")?;
    let ended = runtime.block_on(async {
        let shutdown = CancellationToken::new();
        let _signals = Signals::install(shutdown.clone(), Hangup::IsIgnored).context("signals cannot be caught")?;
        let (service, tasks, url) = (Service::begin(), Tasks::new(shutdown), invitation.url.clone());
        let app = App::start((&place.0, invitation), &settings, Arc::new(SystemClock), &tasks)?;
        tracing::info!(url, address = %app.address, metrics_address = %app.metrics_address, "the portal serves");
        service.ready(app.probe);
        tasks.join(STOP_WITHIN).await.into_result()?;
        tracing::info!("the portal has stopped");
        Ok(())
    });
    // Do not wait for an upload that is still being verified. Nothing of it was acknowledged.
    runtime.shutdown_background();
    ended
}

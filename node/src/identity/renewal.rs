//! Renews this node's certificates at a coordinator once a third of their lifetime has passed or the CA has changed,
//! even if they have already expired. A new link certificate is used at once. A new HTTPS certificate waits until no
//! exam is running or near. A browser that was told to accept the old certificate would warn again, and send no answers
//! until the warning is dismissed.

mod centre;
mod files;
mod status;

use std::{
    sync::Arc,
    time::{Duration, SystemTime},
};

use anyhow::{Context, Error, Result, ensure};
use daemon::Tasks;
use link::Backoff;
use protocol::{
    time::Instant,
    wire::renewal::{RenewalRequest, Renewed, URGENT_DAYS},
};
use tokio::{sync::watch, time::sleep};

pub use self::{files::CertificateFiles, status::RenewalStatus};
use crate::{
    attempts::{AttemptTable, wall},
    clock::DistrictTime,
    disk_work::disk_work,
    feed::{Catalogue, Feed},
    uplink::{Uplink, coordinators::Coordinators},
};

/// How often the node checks whether a renewal is due.
const POLL_EVERY: Duration = Duration::from_secs(3);

const RETRY: Backoff = Backoff::new(POLL_EVERY, POLL_EVERY, Duration::from_mins(1));

const DAY_MS: i64 = 24 * 3_600_000;

/// The HTTPS certificate is not changed within this time before a sitting. Devices are checked during these days, and
/// remember the certificate that they saw.
const NEAR_MS: i64 = 3 * DAY_MS;

/// Replaces [`NEAR_MS`] for examiners' tests, of which a district holds some in every week.
const TEST_NEAR_MS: i64 = 3_600_000;

/// The remaining lifetime below which the HTTPS certificate is changed whenever nobody is sitting, even if a sitting is
/// near.
const LAST_MS: i64 = (URGENT_DAYS + 1) * DAY_MS;

pub struct Deps {
    /// The certificates on the disk, which a renewal replaces.
    pub files: CertificateFiles,
    /// The connection to the centre. With `None`, the certificates in use are not reported.
    pub uplink: Option<Uplink>,
    /// The coordinators to ask for a renewal.
    pub coordinators: Coordinators,
    /// Supplies the sittings and the announced CAs.
    pub feed: Feed,
    /// Shows whether anybody is sitting an exam.
    pub table: AttemptTable,
    /// Decides when a renewal is due.
    pub time: DistrictTime,
}

/// The handle to certificate renewal and its status. Clones share their state.
#[derive(Clone)]
pub struct Renewal {
    deps: Arc<Deps>,
    status: watch::Sender<RenewalStatus>,
}

/// Starts the tasks that renew the certificates and report them to the centre.
pub fn start(deps: Deps, tasks: &Tasks) -> Result<Renewal> {
    let renewal = Renewal::of(deps)?;
    if let Some(uplink) = renewal.deps.uplink.clone() {
        tasks.spawn_endless(
            "certificates-told",
            centre::report_loop(uplink, renewal.status.subscribe()),
        );
    }
    tasks.spawn_endless("certificates", renewal.clone().run());
    Ok(renewal)
}

/// Converts `at` to the `SystemTime` that certificate validation uses.
pub(crate) fn system_time(at: Instant) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(u64::try_from(at.0).unwrap_or(0))
}

// === impl Renewal ===

impl Renewal {
    fn of(deps: Deps) -> Result<Self> {
        let used = deps.files.in_use()?;
        Ok(Self {
            deps: Arc::new(deps),
            status: watch::Sender::new(RenewalStatus { used, trouble: None }),
        })
    }

    /// Returns when the certificates in use expire, and why the last renewal failed, if it did.
    pub fn status(&self) -> RenewalStatus {
        self.status.borrow().clone()
    }

    /// Builds a renewal request for somebody to carry to the centre as a file.
    pub async fn request(&self) -> Result<RenewalRequest> {
        self.on_disk(|this| this.deps.files.request()).await
    }

    /// Installs certificates that somebody carried back from the centre. Expired or older certificates, such as last
    /// year's file on the same USB drive, are refused.
    pub async fn take_carried(&self, renewed: Renewed) -> Result<()> {
        self.on_disk(move |this| {
let (files, now) = (&this.deps.files, system_time(this.deps.time.now()));
let held = files.endpoint.identity().validity();
let brought = link::validity_of(&renewed.link_certificate).ok().context("the file is damaged; copy it again")?;
ensure!(brought.contains(now), "these certificates are not good today: the file is old, or this exam server's time is wrong. Then set the clock, restart the whole machine, and give: pariksha-node clock confirm");
ensure!(brought.not_after >= held.not_after || !held.contains(now), "this exam server has newer certificates than these");
files.take(&renewed)?;
this.settle(None)
}).await
    }

    async fn run(self) {
        let mut retry = RETRY;
        loop {
            let trouble = self.renew().await.err().map(|error| format!("{error:#}"));
            let pause = if let Some(why) = &trouble {
                tracing::warn!(
                    why,
                    "this node's certificates are due and could not be renewed yet"
                );
                retry.next(rand::random())
            } else {
                retry.reset();
                POLL_EVERY
            };
            if let Err(error) = self.on_disk(|this| this.settle(trouble)).await {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "the HTTPS certificate cannot be read or changed"
                );
            }
            sleep(pause).await;
        }
    }

    /// Renews the certificates if they are due, or if the centre refuses the link certificate.
    async fn renew(&self) -> Result<()> {
        let Some(request) = self.on_disk(Self::due).await? else {
            return self.renew_if_refused().await;
        };
        let answer = centre::ask_any(&self.deps.files.endpoint, &self.deps.coordinators, &request).await;
        self.on_disk(|this| {
            // Check again, because certificates brought on a USB drive may have been installed in the meantime.
            if this.due()?.is_some() {
                this.deps.files.take(&answer.map_err(Error::msg)?)?;
            }
            ensure!(
                this.due()?.is_none(),
                "what the main server gave is due again: check this machine's clock"
            );
            Ok(())
        })
        .await
    }

    /// Renews the link certificate if the centre refuses it. A machine that was suspended, or restored from an old
    /// image, may consider its certificate valid when the centre does not.
    async fn renew_if_refused(&self) -> Result<()> {
        if !self
            .deps
            .uplink
            .as_ref()
            .is_some_and(Uplink::is_certificate_refused)
        {
            return Ok(());
        }
        let request = RenewalRequest {
            https: None,
            ..self.request().await?
        };
        let answer = centre::ask_any(&self.deps.files.endpoint, &self.deps.coordinators, &request).await;
        let renewed = answer.map_err(Error::msg).context("the link to the main server fails because of a certificate. Check this machine's date; then carry a file (pariksha-node renew request). The reason")?;
        self.on_disk(move |this| this.deps.files.take(&renewed)).await
    }

    fn due(&self) -> Result<Option<RenewalRequest>> {
        let Deps {
            files, feed, time, ..
        } = &*self.deps;
        // If the time is unconfirmed, use the latest plausible time, because renewing early is harmless.
        let latest = time
            .may_be()
            .into_iter()
            .filter(|_| time.is_in_question())
            .fold(time.now(), Instant::max);
        files.due(feed.catalogue().authorities.as_deref(), system_time(latest))
    }

    /// Starts serving a renewed HTTPS certificate if that disturbs no exam, and updates the status.
    fn settle(&self, trouble: Option<String>) -> Result<()> {
        let Deps {
            files,
            feed,
            time,
            table,
            ..
        } = &*self.deps;
        let left_ms = files.in_use()?.https_ends.since_ms(time.now());
        if files.has_next() && may_change(&feed.catalogue(), table, time.now(), left_ms) {
            files.show_next()?;
        }
        let now = RenewalStatus {
            used: files.in_use()?,
            trouble,
        };
        self.status
            .send_if_modified(|held| std::mem::replace(held, now).used != held.used);
        Ok(())
    }

    async fn on_disk<T: Send + 'static>(&self, work: impl FnOnce(&Self) -> T + Send + 'static) -> T {
        let this = self.clone();
        disk_work(move || work(&this)).await
    }
}

/// Returns whether a new HTTPS certificate may be served now. `left_ms` is the remaining lifetime of the current one.
fn may_change(catalogue: &Catalogue, table: &AttemptTable, now: Instant, left_ms: i64) -> bool {
    let is_near = || {
        let mut sittings = catalogue.sittings.values();
        sittings.any(|sitting| {
            let ahead_ms = wall::test_of(catalogue, sitting).map_or(NEAR_MS, |_| TEST_NEAR_MS);
            !catalogue.lapsed.contains(&sitting.id)
                && !catalogue.is_unsupervised(sitting)
                && now >= sitting.opens.plus_ms(-ahead_ms)
                && now < sitting.closes
        })
    };
    left_ms <= 0 || (!table.is_any_open(now) && (left_ms < LAST_MS || !is_near()))
}

#[cfg(test)]
mod tests;

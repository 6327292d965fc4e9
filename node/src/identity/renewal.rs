//! This node's certificates: renewed at a coordinator once a third of their time has passed or the CA has changed, also when they have
//! expired meanwhile. That for the link is used at once. That for HTTPS waits until nobody sits and no sitting is near: where a browser's
//! warning was clicked away, a new certificate is a new warning, and until then no answer comes through.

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
    attempts::AttemptTable,
    clock::DistrictTime,
    disk_work::disk_work,
    feed::{Catalogue, Feed},
    uplink::{Uplink, coordinators::Coordinators},
};

/// How often it is looked whether something is due.
const POLL_EVERY: Duration = Duration::from_secs(3);

/// When a renewal that failed is tried again.
const RETRY: Backoff = Backoff::new(POLL_EVERY, POLL_EVERY, Duration::from_mins(1));

const DAY_MS: i64 = 24 * 3_600_000;

/// Devices are checked before a sitting, and keep the certificate that they were shown then.
const NEAR_MS: i64 = 3 * DAY_MS;

/// With less time left a moment in which nobody sits is enough.
const LAST_MS: i64 = (URGENT_DAYS + 1) * DAY_MS;

/// What it works with.
pub struct Deps {
    /// The certificates on the disk, which a renewal replaces.
    pub files: CertificateFiles,
    /// The way to the centre; none where nobody is told.
    pub uplink: Option<Uplink>,
    /// Whom to ask.
    pub coordinators: Coordinators,
    /// Has the sittings.
    pub feed: Feed,
    /// Knows who sits.
    pub table: AttemptTable,
    /// Decides when a renewal is due.
    pub time: DistrictTime,
}

/// Keeps the certificates good, and tells how they stand. Clones are the same.
#[derive(Clone)]
pub struct Renewal {
    deps: Arc<Deps>,
    status: watch::Sender<RenewalStatus>,
}

/// Starts the tasks that do it.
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

/// An instant as certificates have it.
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

    /// When the certificates in use end, and why the last renewal failed if it did.
    pub fn status(&self) -> RenewalStatus {
        self.status.borrow().clone()
    }

    /// A request that somebody carries to the centre.
    pub async fn request(&self) -> Result<RenewalRequest> {
        self.on_disk(|this| this.deps.files.request()).await
    }

    /// Takes the answer that they brought back. Last year's file from the same stick does no harm.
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

    /// Renews what is due.
    async fn renew(&self) -> Result<()> {
        let Some(request) = self.on_disk(Self::due).await? else {
            return self.renew_if_refused().await;
        };
        let answer = centre::ask_any(&self.deps.files.endpoint, &self.deps.coordinators, &request).await;
        self.on_disk(|this| {
            // A file may have brought them meanwhile.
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

    /// A machine that was suspended, or restored from an old image, thinks its certificate good when the centre does not.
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
        // Where the time is in question, early is better than never.
        let latest = time
            .may_be()
            .into_iter()
            .filter(|_| time.is_in_question())
            .fold(time.now(), Instant::max);
        files.due(feed.catalogue().authorities.as_deref(), system_time(latest))
    }

    /// Puts a renewed HTTPS certificate into service where that troubles nobody, and says how things stand.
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

/// Whether a new HTTPS certificate may be shown now; the old one is good for so long.
fn may_change(catalogue: &Catalogue, table: &AttemptTable, now: Instant, left_ms: i64) -> bool {
    let is_near = || {
        let mut sittings = catalogue.sittings.values();
        sittings.any(|sitting| {
            !catalogue.lapsed.contains(&sitting.id)
                && now >= sitting.opens.plus_ms(-NEAR_MS)
                && now < sitting.closes
        })
    };
    left_ms <= 0 || (!table.is_any_open(now) && (left_ms < LAST_MS || !is_near()))
}

#[cfg(test)]
mod tests;

//! The HTTPS certificate that browsers trust, which is served in preference to the cluster's own. It comes from
//! configured files, or from the centre through the feed. For the latter the node sends a signing request, so its key
//! never leaves it.

use std::{
    fs,
    net::IpAddr,
    path::PathBuf,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use daemon::Tasks;
use link::{
    Connection, PrivateKey,
    https::{InUse, Trusted},
    web,
};
use protocol::{time::Instant, wire::centre::Open};
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use crate::{attempts::AttemptTable, clock::DistrictTime, disk_work::disk_work, feed::Feed, uplink::Uplink};

const POLL_EVERY: Duration = Duration::from_secs(2);

/// The timeout for the centre to acknowledge a request, which is also the delay before a retry.
const TELL_WITHIN: Duration = Duration::from_secs(10);

/// How often the request is repeated on one connection. The LAN CA renews a certificate only when asked, and a
/// connection can last for months.
const ASK_AGAIN_AFTER: Duration = Duration::from_hours(24);

pub struct Deps {
    /// The setting `http.certificate_file`.
    pub certificate_file: Option<PathBuf>,
    /// The setting `http.key_file`.
    pub key_file: Option<PathBuf>,
    /// The path of the node's HTTPS key. It is used both for the cluster CA's certificate and for a browser-trusted
    /// certificate from the centre.
    pub own_key: PathBuf,
    /// The TLS configuration that browsers get.
    pub served: InUse,
    /// Supplies the certificate from the centre, and this node's host name.
    pub feed: Feed,
    /// Shows whether anybody is sitting an exam.
    pub table: AttemptTable,
    /// Decides whether a certificate has expired.
    pub time: DistrictTime,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebCertificateStatus {
    /// When the served certificate expires. `None` if only the cluster's own certificate is served.
    pub ends: Option<Instant>,
    /// Why the newest certificate cannot be used, if it cannot.
    pub trouble: Option<String>,
}

/// Keeps the newest usable certificate in service. Clones share their state.
#[derive(Clone)]
pub struct WebCertificate {
    deps: Arc<Deps>,
    shown: Arc<Mutex<ServedCertificate>>,
}

#[derive(Default)]
struct ServedCertificate {
    status: WebCertificateStatus,
    chain: String,
    /// When the newest certificate for this node's name expires, whether or not it is served.
    newest_ends: Option<Instant>,
}

/// Returns the IP address in `url`, or `None` if it has a host name instead.
pub fn address_in(url: &str) -> Option<IpAddr> {
    let url = reqwest::Url::parse(url).ok()?;
    url.host_str()?.trim_matches(['[', ']']).parse().ok()
}

impl WebCertificate {
    /// Serves the available certificate at once, and starts the tasks that request and install new ones. Blocks on the
    /// disk.
    pub fn start(deps: Deps, uplink: Uplink, tasks: &Tasks) -> Self {
        let web = Self {
            deps: Arc::new(deps),
            shown: Arc::default(),
        };
        web.settle(|| true);
        let tended = web.clone();
        tasks.spawn_periodic("web-certificate", POLL_EVERY, move |_| {
            let Deps {
                certificate_file,
                table,
                time,
                ..
            } = &*tended.deps;
            // Do not change the centre's certificate during an exam: a browser that does not trust the new CA would
            // show a warning, which blocks every answer. The first certificate waits only for attempts at this node,
            // because without it a node that replaces another in mid-exam would be useless. A configured file is served
            // at once.
            let is_in_use = match tended.status().ends {
                Some(_) => AttemptTable::is_any_open,
                None => AttemptTable::is_any_open_here,
            };
            tended.settle(|| certificate_file.is_some() || !is_in_use(table, time.now()));
        });
        tasks.spawn_endless("web-request", web.clone().request_loop(uplink));
        web
    }

    pub fn status(&self) -> WebCertificateStatus {
        self.shown
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .status
            .clone()
    }

    /// Returns a message with advice if the certificate has expired. After a restart an expired certificate is no
    /// longer served, and browsers warn about the cluster's own.
    pub fn expiry(&self) -> Option<String> {
        let shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        let ends = shown.status.ends.or(shown.newest_ends)?;
        (ends <= self.deps.time.now()).then(|| {
            let remedy = match &self.deps.certificate_file {
                Some(file) => format!("put a new one into {}", file.display()),
                None => "the main server renews it with `parikshactl web renew`".to_owned(),
            };
            format!("its certificate for browsers has ended, so they warn of the exam page: {remedy}")
        })
    }

    /// Returns whether the centre renews the certificate. If not, district IT replaces its file.
    pub fn is_from_centre(&self) -> bool {
        self.deps.certificate_file.is_none()
    }

    fn settle(&self, may_change: impl FnOnce() -> bool) {
        let mut shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        let ServedCertificate {
            status,
            chain,
            newest_ends,
        } = &mut *shown;
        let has_ended = status.ends.is_some_and(|ends| ends < self.deps.time.now());
        let changed = self.newest().and_then(|newest| {
            *newest_ends = newest.as_ref().and_then(|(newest, _)| self.end_of(newest));
            let Some((newest, key)) = newest.filter(|(newest, _)| newest != chain) else {
                return Ok(());
            };
            let (trusted, ends) = self.usable(&newest, &key)?;
            // After a change of address, browsers cannot use the old certificate anyway, so replace it at once.
            let has_moved = !chain.is_empty()
                && self
                    .address()
                    .is_some_and(|address| !web::is_for(chain, &address));
            if has_ended || has_moved || may_change() {
                self.deps.served.prefer(Some(trusted));
                tracing::info!("browsers see the certificate that they trust from now on");
                (status.ends, *chain) = (Some(ends), newest);
            }
            Ok(())
        });
        let trouble = changed.err().map(|error| format!("{error:#}"));
        if let Some(why) = trouble.as_ref().filter(|_| trouble != status.trouble) {
            tracing::warn!(
                reason = why,
                "a certificate for browsers cannot be used; they see the one before"
            );
        }
        status.trouble = trouble;
    }

    /// Returns the newest chain and its key in PEM, from the configured files or else from the feed.
    fn newest(&self) -> Result<Option<(String, String)>> {
        let read = |path: &PathBuf| fs::read_to_string(path).with_context(|| path.display().to_string());
        let Deps {
            certificate_file,
            key_file,
            own_key,
            feed,
            table,
            ..
        } = &*self.deps;
        Ok(match (certificate_file, key_file) {
            (Some(chain), Some(key)) => Some((read(chain)?, read(key)?)),
            (Some(_), None) | (None, Some(_)) => {
                bail!("http.certificate_file and http.key_file are needed together")
            }
            (None, None) => match feed.catalogue().web.get(&table.own()) {
                Some(chain) => Some((chain.clone(), read(own_key)?)),
                None => None,
            },
        })
    }

    fn usable(&self, chain: &str, key: &str) -> Result<(Trusted, Instant)> {
        let trusted = Trusted::of(chain, key)?;
        let ends: Instant = link::validity_of(chain)?.not_after.into();
        ensure!(ends > self.deps.time.now(), "it has ended");
        if let Some(name) = self.name() {
            ensure!(web::is_for(chain, &name), "it is not for the name {name}");
        }
        Ok((trusted, ends))
    }

    /// Returns when `chain` expires, or `None` if it cannot be parsed or is not for this node's current name.
    fn end_of(&self, chain: &str) -> Option<Instant> {
        let ends = link::validity_of(chain).ok()?.not_after.into();
        let is_own_file = self.deps.certificate_file.is_some();
        let fits = self.name().map_or(is_own_file, |name| web::is_for(chain, &name));
        fits.then_some(ends)
    }

    /// Returns the host name in this node's public URL, or `None` if the URL has an IP address.
    fn name(&self) -> Option<String> {
        let catalogue = self.deps.feed.catalogue();
        web::name_in(&catalogue.node(self.deps.table.own())?.candidate_url)
    }

    /// Returns the IP address in this node's public URL, or `None` if the URL has a host name.
    fn address(&self) -> Option<String> {
        let catalogue = self.deps.feed.catalogue();
        address_in(&catalogue.node(self.deps.table.own())?.candidate_url).map(|address| address.to_string())
    }

    /// Sends a signing request for each new name or address, and again on each new connection, because the centre may
    /// have been restored from a backup.
    async fn request_loop(self, uplink: Uplink) {
        loop {
            let connection = uplink.connection().await;
            let mut noted = None;
            let again = tokio::time::Instant::now() + ASK_AGAIN_AFTER;
            while connection.close_reason().is_none() && tokio::time::Instant::now() < again {
                let name = self.name().or_else(|| self.address());
                if let Some(name) = name.filter(|name| Some(name) != noted.as_ref()) {
                    match connection
                        .progress()
                        .timeout(TELL_WITHIN, self.ask(&connection, name.clone()))
                        .await
                    {
                        Ok(Some(true)) => noted = Some(name),
                        _ => sleep(TELL_WITHIN).await,
                    }
                }
                sleep(POLL_EVERY).await;
            }
        }
    }

    async fn ask(&self, connection: &Connection, name: String) -> Option<bool> {
        let path = self.deps.own_key.clone();
        let key = PrivateKey::from_pem(&disk_work(move || fs::read_to_string(path)).await.ok()?).ok()?;
        let is_address = name.parse::<IpAddr>().is_ok();
        let request = if is_address {
            key.signing_request().ok()?
        } else {
            web::Request::make(&key, &name).ok()?
        };
        let mut stream = connection.open().await.ok()?;
        stream.send_message(&Open::WebRequest(request)).await.ok()?;
        stream.finish().ok()?;
        let is_noted: bool = stream.recv_message().await.ok()??;
        // The centre never records a request for an IP address: it issues the certificate at once, or has no CA for it.
        // So do not retry.
        Some(is_noted || is_address)
    }
}

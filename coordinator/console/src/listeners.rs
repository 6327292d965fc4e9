//! The console's own listeners. Separate ports keep browsers from using up the connections of the ops API, and let the
//! console have another certificate.

use std::{fs, net::SocketAddr, path::PathBuf, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use daemon::{Tasks, TrustedProxies};
use export::preview::PageFiles;
use link::https::InUse;
use ops_http::{Listener, OpsSettings, TlsSource};
use serde::{Deserialize, Serialize};
use service::Service;
use tokio::sync::watch;
use tokio_rustls::rustls::ServerConfig;

use crate::{
    dispatch::{self, Site},
    routes,
};

const PORT: u16 = 7501;
const READ_CERTIFICATE_EVERY: Duration = Duration::from_secs(2);

/// The console's listening addresses, certificate and connection limit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ConsoleSettings {
    /// The TCP address for HTTPS, `ip:port`, or `off`. Empty for port 7501 at the IP of `ops.address`, unless that is loopback.
    pub address: String,
    /// A loopback address for plain HTTP; empty for none.
    pub plain_address: String,
    /// A certificate chain that browsers trust, as PEM. Empty for the certificate of the ops API.
    pub certificate_file: PathBuf,
    /// The private key of that certificate. Both files are reloaded when they change.
    pub key_file: PathBuf,
    /// The maximum number of connections served at once. An open console uses one to six. Default 1,024.
    pub connections_max: usize,
}

impl Default for ConsoleSettings {
    fn default() -> Self {
        Self {
            address: String::new(),
            plain_address: String::new(),
            certificate_file: PathBuf::new(),
            key_file: PathBuf::new(),
            connections_max: 1_024,
        }
    }
}

/// Starts the console's listeners. A failure to listen is only logged, so that it never keeps a coordinator from
/// accepting answers.
pub fn start(
    service: &Service,
    settings: &ConsoleSettings,
    ops: &OpsSettings,
    proxies: &TrustedProxies,
    page: PageFiles,
    tasks: &Tasks,
) {
    let read_timeout = Duration::from_millis(ops.read_timeout_ms);
    let listen = |address: &str, tls: Option<TlsSource>| {
        let address: SocketAddr = address.parse().context("it is not an ip:port")?;
        ensure!(
            tls.is_some() || address.ip().is_loopback(),
            "plain HTTP is only for loopback"
        );
        let site = Site {
            service: service.clone(),
            read_timeout,
            plain_port: tls.is_none().then_some(address.port()),
        };
        let listener = Listener::new(
            link::socket::listen(address)?,
            tls,
            settings.connections_max,
            read_timeout,
        )
        .behind(proxies.clone())
        .redirecting_plain_http();
        let router = dispatch::router(&site, routes::all(&site), page).merge(ops_http::probes(service));
        tasks.spawn("console", listener.serve(router, tasks.child_token()));
        tracing::info!(%address, "the console runs");
        Ok(())
    };
    let https = match settings.address.as_str() {
        "off" => None,
        "" => ops
            .address
            .parse()
            .ok()
            .filter(|ops: &SocketAddr| !ops.ip().is_loopback())
            .map(|ops| SocketAddr::new(ops.ip(), PORT).to_string()),
        given => Some(given.to_owned()),
    };
    let https = https.map(|address| {
        (
            "console.address",
            address,
            Some(certificate(settings.clone(), service.certificate(), tasks)),
        )
    });
    let plain = (!settings.plain_address.is_empty())
        .then(|| ("console.plain_address", settings.plain_address.clone(), None));
    for (setting, address, tls) in https.into_iter().chain(plain) {
        if let Err(error) = listen(&address, tls) {
            tracing::error!(%error, address, setting, "the console is not served; change that setting");
        }
    }
}

/// Returns a TLS source that serves the last valid version of the configured certificate. Until one has been loaded, it
/// serves the coordinator's `own` certificate.
fn certificate(settings: ConsoleSettings, own: InUse, tasks: &Tasks) -> TlsSource {
    let (sender, trusted) = watch::channel(None::<Arc<ServerConfig>>);
    if !settings.certificate_file.as_os_str().is_empty() {
        let last = watch::Sender::new(None);
        let reload = move |_| {
            let read =
                |path: &PathBuf| fs::read(path).map_err(|error| format!("{}: {error}", path.display()));
            let files =
                read(&settings.certificate_file).and_then(|chain| Ok((chain, read(&settings.key_file)?)));
            if last.send_replace(Some(files.clone())).as_ref() == Some(&files) {
                return;
            }
            match files.and_then(|(chain, key)| {
                link::https::server_config(&chain, &key).map_err(|error| error.to_string())
            }) {
                Ok(config) => drop(sender.send(Some(config))),
                Err(error) => tracing::error!(
                    error,
                    "the console keeps its certificate; check console.certificate_file and console.key_file"
                ),
            }
        };
        reload(false);
        tasks.spawn_periodic("console-certificate", READ_CERTIFICATE_EVERY, reload);
    }
    Box::new(move || trusted.borrow().clone().unwrap_or_else(|| own.now()))
}

//! The client with which commands call the coordinator that runs on this machine. The server side is
//! `service::machines::host`.

use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use anyhow::{Context, Result, bail};
use cluster::keys::own_certificates::IDENTITY_DIRECTORY;
use daemon::own_server::{self, NotOwnServer};
use link::Identity;
use ops_api::{HostStatus, Operation, ProblemBody, exam_day::monitoring::GetHostStatus};
use service::host_token;

use super::Run;

/// The read timeout. It is long because the coordinator reads years of rows before a backup begins.
const SILENCE_MAX: Duration = Duration::from_mins(2);

const STATUS_WITHIN: Duration = Duration::from_secs(20);

/// Calls an operation that has no parameters, with a GET request.
pub(super) async fn get<O: Operation>(run: &Run) -> Result<reqwest::Response> {
    call::<O>(run, None).await
}

/// Calls an operation on the local coordinator: as a POST if there is a `body`, and otherwise as a GET. The bearer
/// token is derived from the coordinator's private key. A copy of the data directory has that key too, so the port's
/// process is checked first.
pub(super) async fn call<O: Operation>(
    run: &Run,
    body: Option<serde_json::Value>,
) -> Result<reqwest::Response> {
    let address = address(run)?;
    let identity = Identity::load(&run.data.join(IDENTITY_DIRECTORY))?;
    match own_server::check(&run.data, address) {
        Ok(()) => {}
        Err(stopped @ NotOwnServer::Stopped { .. }) => {
            bail!("{stopped}; `pariksha-coordinator doctor` says why")
        }
        Err(another @ NotOwnServer::Another { .. }) => bail!(another),
    }
    let client = reqwest::Client::builder()
        .tls_certs_only(reqwest::Certificate::from_pem_bundle(
            identity.authorities().pem().as_bytes(),
        )?)
        .resolve("localhost", address)
        .no_proxy()
        .read_timeout(SILENCE_MAX)
        .build()?;
    let url = format!("https://localhost:{}{}", address.port(), O::SPEC.path);
    let asked = body.map_or_else(|| client.get(&url), |body| client.post(&url).json(&body));
    let answer = asked.bearer_auth(host_token(&identity)).send().await;
    let answer = answer.with_context(|| {
        format!("the main server does not answer at {address}; `pariksha-coordinator doctor` says why")
    })?;
    if !answer.status().is_success() {
        let problem: ProblemBody = answer
            .json()
            .await
            .context("the main server refused, and did not say why")?;
        bail!("the main server says: {}", problem.detail);
    }
    Ok(answer)
}

/// Returns the address at which this machine reaches the coordinator's ops API.
pub(super) fn address(run: &Run) -> Result<SocketAddr> {
    let configured = run.settings()?.ops.address;
    let mut address: SocketAddr = configured
        .parse()
        .with_context(|| format!("ops.address `{configured}` is not an ip:port"))?;
    if address.ip().is_unspecified() {
        address.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    Ok(address)
}

pub(super) fn status(run: &Run) -> Result<HostStatus> {
    let asked = async { Ok(get::<GetHostStatus>(run).await?.json().await?) };
    upkeep::block_on(async { tokio::time::timeout(STATUS_WITHIN, asked).await })?
        .context("the main server does not answer in time")?
}

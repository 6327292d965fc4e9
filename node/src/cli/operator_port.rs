//! The commands' client for the operator port of the running node on this machine. The node explains a refusal in one
//! sentence, which the command prints as its error. Every request first checks that the port belongs to the node of the
//! command's data directory.

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, anyhow};
use daemon::own_server::{self, NotOwnServer};
use reqwest::{Client, ClientBuilder, RequestBuilder, StatusCode};
use serde::{Serialize, de::DeserializeOwned};
use upkeep::Package;

use super::{FAILURE, Failure, NOT_SOUND, PathArgs, UNREACHABLE};
use crate::{admin::Diagnostics, app::config::NodeSettings, service::Report};

/// The timeout for requests that make the node query its peers first.
pub(super) const CARE_MAX: Duration = Duration::from_secs(35);

pub(super) const STATUS_MAX: Duration = Duration::from_secs(5);

/// An operator port, and the data directory whose node must be the one that listens there.
pub(super) struct Target {
    pub(super) address: SocketAddr,
    /// It is `None` if the command is for whichever node has the port.
    data: Option<PathBuf>,
}

impl Target {
    /// Chooses the port `named`, or else the configured one. The default data directory does not count as the user's
    /// choice if they named a port, or if no node has joined there.
    pub(super) fn new(place: &PathArgs, named: Option<SocketAddr>) -> Result<Self, Failure> {
        let settings: NodeSettings = place.layers()?.load()?;
        let has_joined = || place.data().identity().join(link::CERTIFICATE_FILE).exists();
        let is_any = place.data == Path::new(Package::NODE.data) && (named.is_some() || !has_joined());
        Ok(Self {
            address: named.unwrap_or(settings.operator.address),
            data: (!is_any).then(|| place.data.clone()),
        })
    }

    pub(super) fn check(&self) -> Result<(), NotOwnServer> {
        let data = self.data.as_deref();
        data.map_or(Ok(()), |data| own_server::check(data, self.address))
    }

    /// Returns the address, unless the data directory's node is not the one that listens there.
    fn checked_address(&self) -> Result<SocketAddr, Failure> {
        let error = match self.check() {
            Ok(()) => return Ok(self.address),
            Err(stopped @ NotOwnServer::Stopped { .. }) => {
                anyhow!("{stopped}; `sudo pariksha-node doctor` says what to do")
            }
            Err(another @ NotOwnServer::Another { .. }) => another.into(),
        };
        Err(Failure {
            error,
            code: UNREACHABLE,
        })
    }
}

/// Which node is asked, and how its answer is shown.
#[derive(Debug, clap::Args)]
pub(super) struct NodeArgs {
    #[command(flatten)]
    pub(super) place: PathArgs,
    /// The operator port, if it is not the configured one.
    #[arg(long, value_name = "IP:PORT")]
    operator_address: Option<SocketAddr>,
    /// Print the result as JSON.
    #[arg(long)]
    pub(super) json: bool,
}

impl NodeArgs {
    pub(super) fn at(place: PathArgs, operator: SocketAddr) -> Self {
        Self {
            place,
            operator_address: Some(operator),
            json: false,
        }
    }

    /// Returns the arguments that address the systemd service of the Debian package.
    pub(super) fn packaged() -> Self {
        Self {
            place: PathArgs::packaged(),
            operator_address: None,
            json: false,
        }
    }

    /// Fetches the node's diagnostics (`GET /care`).
    pub(super) fn diagnostics(&self) -> Result<Diagnostics, Failure> {
        let port = self.port(CARE_MAX)?;
        upkeep::block_on(port.answer(port.client.get(format!("http://{}/care", port.target.address))))?
    }

    /// Returns a client for the node's operator port, with the request timeout `answer_max`.
    pub(super) fn port(&self, answer_max: Duration) -> Result<OperatorPort, Failure> {
        OperatorPort::at(self.target()?, answer_max)
    }

    pub(super) fn status(&self) -> Result<Report, Failure> {
        let text = self.status_text()?;
        let report = serde_json::from_str(&text);
        Ok(report.context("the exam server's answer cannot be read; is it of this version?")?)
    }

    /// Returns the installation's time zone. It is India's if the node does not answer.
    pub(super) fn zone(&self) -> protocol::zone::Zone {
        self.status().map_or_default(|status| status.zone)
    }

    /// Fetches the node's status as raw JSON.
    pub(super) fn status_text(&self) -> Result<String, Failure> {
        let text = super::runtime()?.block_on(ask_status(self.address()?));
        text.map_err(|error| Failure {
            error,
            code: UNREACHABLE,
        })
    }

    pub(super) fn layers(&self) -> anyhow::Result<daemon::Settings> {
        self.place.layers()
    }

    pub(super) fn target(&self) -> Result<Target, Failure> {
        Target::new(&self.place, self.operator_address)
    }

    /// Returns the operator port's address, after checking that it belongs to this data directory's node.
    pub(super) fn address(&self) -> Result<SocketAddr, Failure> {
        self.target()?.checked_address()
    }

    /// Returns the doctor's finding if the operator port belongs to the node of another data directory.
    pub(super) fn another_server(&self) -> Option<upkeep::Finding> {
        let Target { address, data } = self.target().ok()?;
        upkeep::machine::another_server(Package::NODE, &data?, address)
    }

    /// Posts `form` to the node as JSON and parses the response, with the timeout `answer_max`.
    pub(super) fn ask<T: DeserializeOwned>(
        &self,
        path: &str,
        form: &impl Serialize,
        answer_max: Duration,
    ) -> Result<T, Failure> {
        let port = self.port(answer_max)?;
        upkeep::block_on(port.post(path, |request| request.json(form)))?
    }
}

/// Returns a client builder for the operator port, which is plain HTTP. It loads no CA certificates, because a minimal
/// Debian has none.
pub(super) fn client() -> ClientBuilder {
    Client::builder().no_proxy().tls_certs_only([])
}

pub(super) struct OperatorPort {
    target: Target,
    client: Client,
}

impl OperatorPort {
    /// Creates a client for `target`, with the request timeout `answer_max`.
    pub(super) fn at(target: Target, answer_max: Duration) -> Result<Self, Failure> {
        let client = client().timeout(answer_max).build()?;
        Ok(Self { target, client })
    }

    /// Posts a request to `path`, and parses the node's JSON response. The closure `with` sets the request's body.
    pub(super) async fn post<T: DeserializeOwned>(
        &self,
        path: &str,
        with: impl FnOnce(RequestBuilder) -> RequestBuilder,
    ) -> Result<T, Failure> {
        self.answer(with(
            self.client.post(format!("http://{}{path}", self.target.address)),
        ))
        .await
    }

    async fn answer<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, Failure> {
        let address = self.target.checked_address()?;
        let answer = request.send().await.map_err(|error| Failure {
            error: anyhow::Error::new(error).context(format!(
                "no exam server answers at {address}; is it running? `sudo pariksha-node doctor` says what to do"
            )),
            code: UNREACHABLE,
        })?;
        let status = answer.status();
        if status.is_success() {
            let read = answer.json().await;
            return Ok(read.context("the exam server's answer cannot be read; is it of this version?")?);
        }
        let sentence = answer.text().await.unwrap_or_default();
        let sentence = match (sentence.trim(), status) {
            ("", StatusCode::SERVICE_UNAVAILABLE) => {
                "the exam server took too long; give the command again, that is harmless".to_owned()
            }
            ("", StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED) => {
                "the running exam server is older than this command; restart it, then give the command again"
                    .to_owned()
            }
            ("", status) => format!("the exam server refused, and did not say why ({status})"),
            (sentence, _) => sentence.to_owned(),
        };
        Err(Failure {
            error: anyhow!("{sentence}"),
            code: if status == StatusCode::UNPROCESSABLE_ENTITY {
                NOT_SOUND
            } else {
                FAILURE
            },
        })
    }
}

async fn ask_status(address: SocketAddr) -> anyhow::Result<String> {
    let client = client().timeout(STATUS_MAX).build()?;
    let asked = async {
        client
            .get(format!("http://{address}/status"))
            .send()
            .await?
            .error_for_status()?
            .text()
            .await
    };
    let advice = || {
        format!(
            "no exam server answers at {address}; is it running? `sudo pariksha-node doctor` says what to do"
        )
    };
    asked.await.with_context(advice)
}

//! The largest district or a venue, at two real nodes: one answer a request over HTTPS, as fast as the nodes confirm them.

use std::{collections::HashMap, net::SocketAddr, ops::Range, sync::Arc, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use futures::future::try_join_all;
use local::teacher::Saved;
use protocol::ids::{CandidateId, SittingId};
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::{CertificateDer, ServerName, pem::PemObject};
use serde::{
    Deserialize,
    de::{DeserializeOwned, IgnoredAny},
};
use serde_json::json;
use tests::{crowd::SignIn, http};
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client::TlsStream};

use crate::{
    centre::Centre,
    generator::{Action, Schedule},
    model::Model,
};

/// To both nodes together. Each carries its own share of the candidates.
const CONNECTIONS: usize = 256;

const BACKOFF: Duration = Duration::from_millis(500);

/// Of one request: five minutes.
const TRIES_MAX: u32 = 600;

struct Client {
    tls: TlsConnector,
    node: SocketAddr,
    connection: Option<http::Connection<TlsStream<TcpStream>>>,
    retries: u64,
}

#[derive(Deserialize)]
struct Session {
    token: String,
}

/// Returns when everybody has a receipt, with the number of requests that had to be repeated.
pub(crate) async fn sit(
    centre: &Centre,
    (model, candidates): (Model, Range<u32>),
    sitting: SittingId,
    sign_ins: &[SignIn],
    nodes: &[SocketAddr],
) -> Result<u64> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(centre.authority().as_bytes())?)?;
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let tls = TlsConnector::from(Arc::new(config));
    let codes = sign_ins
        .iter()
        .map(|one| (one.candidate, one.code.as_str()))
        .collect();
    let shares = (0..CONNECTIONS).zip(nodes.iter().cycle()).map(|(share, node)| {
        let client = Client {
            tls: tls.clone(),
            node: *node,
            connection: None,
            retries: 0,
        };
        let candidates = candidates.clone().skip(share).step_by(CONNECTIONS);
        client.follow(Schedule::new(model, candidates), sitting, &codes)
    });
    Ok(try_join_all(shares).await?.into_iter().sum())
}

impl Client {
    async fn follow(
        mut self,
        schedule: Schedule,
        sitting: SittingId,
        codes: &HashMap<CandidateId, &str>,
    ) -> Result<u64> {
        let mut tokens = HashMap::new();
        for (candidate, action) in schedule {
            let id = candidate.id();
            match action {
                Action::Begin => {
                    let code = codes
                        .get(&id)
                        .with_context(|| format!("candidate {id} has no code"))?;
                    let body = json!({ "candidate": id, "access_code": code }).to_string();
                    let lobby: Session = self.post("/api/v1/sign-in", "", &body).await?;
                    let path = format!("/api/v1/sittings/{sitting}/start");
                    let attempt: Session = self.post(&path, &lobby.token, "{}").await?;
                    tokens.insert(id, attempt.token);
                }
                Action::Answer(answer) => {
                    let (item, seq, response) = (answer.item, answer.seq, answer.json().unwrap_or("null"));
                    let body = format!(
                        r#"{{"responses":[{{"item":{item},"seq":{seq},"response":{response},"marked":false}}]}}"#
                    );
                    let saved: Saved = self
                        .post("/api/v1/attempt/responses", &tokens[&id], &body)
                        .await?;
                    ensure!(saved.acknowledged.len() == 1, "candidate {id}: {saved:?}");
                }
                Action::HandIn => {
                    let submission = format!("{:032x}", candidate.seed);
                    let body = json!({ "submission": submission, "digest": candidate.sheet().digest() });
                    let _: IgnoredAny = self
                        .post("/api/v1/attempt/submit", &tokens[&id], &body.to_string())
                        .await?;
                }
            }
        }
        Ok(self.retries)
    }

    /// Repeats the request while the node is busy or closes the connection, as the page does.
    async fn post<T: DeserializeOwned>(&mut self, path: &str, token: &str, body: &str) -> Result<T> {
        let request = http::request("POST", path, token, body);
        let mut failure = String::new();
        for _ in 0..TRIES_MAX {
            match self.exchange(&request).await {
                Ok(answer) if answer.status == 200 => return Ok(serde_json::from_slice(answer.body())?),
                Ok(answer) => {
                    failure = String::from_utf8_lossy(answer.body()).into_owned();
                    if !matches!(answer.status, 408 | 429 | 503) {
                        break;
                    }
                }
                Err(error) => failure = error.to_string(),
            }
            self.retries += 1;
            tokio::time::sleep(BACKOFF).await;
        }
        bail!("{path}: {failure}")
    }

    async fn exchange(&mut self, request: &[u8]) -> Result<http::Answer> {
        let mut connection = if let Some(connection) = self.connection.take() {
            connection
        } else {
            let stream = TcpStream::connect(self.node).await?;
            stream.set_nodelay(true)?;
            http::Connection::new(
                self.tls
                    .connect(ServerName::try_from("localhost")?, stream)
                    .await?,
            )
        };
        let answer = connection.exchange(request).await?;
        self.connection = (!answer.is_last).then_some(connection);
        Ok(answer)
    }
}

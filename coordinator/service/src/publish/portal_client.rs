//! The HTTP client for a portal's routes in [`portal_format::wire`]. Every reply is limited in size and time.

use std::{net::IpAddr, time::Duration};

use cluster::keys::cluster_key::ClusterKey;
use portal_format::{
    FileName,
    objections::LIST_BYTES_MAX,
    wire::{CHUNK_BYTES_MAX, PAGE_BYTES, PREFIX, Page, Status, TestPage},
};
use protocol::{hash::Hash, ids::CandidateId};
use reqwest::{Method, RequestBuilder, StatusCode};
use serde::de::DeserializeOwned;
use state::portal::Portal;
use tokio::io::AsyncReadExt as _;

const STATUS_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout for every call other than the status. A portal takes minutes to verify a file of several gigabytes on a
/// slow disk.
const CALL_TIMEOUT: Duration = Duration::from_mins(10);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum size of a reply: a full page of objections in base64, with room to spare. Evidence and status replies
/// are smaller.
const REPLY_BYTES_MAX: usize = 2 * (PAGE_BYTES + LIST_BYTES_MAX);
const REASON_CHARS_MAX: usize = 300;

const VERSION: &str = env!("CARGO_PKG_VERSION");

#[derive(Debug, thiserror::Error)]
pub(crate) enum PortalError {
    /// The portal's address or its CA certificate is unusable.
    #[error("{0}")]
    Invalid(String),
    /// The portal did not respond, or refused the call.
    #[error("{0}")]
    Failed(String),
    /// The portal runs this version, which is not the centre's.
    #[error("it runs version {0}, and gets nothing until it has the main server's {VERSION}; upgrade it")]
    OtherVersion(String),
    #[error("the file for the portal cannot be read: {0}")]
    Read(#[from] std::io::Error),
}

pub(crate) struct Client {
    http: reqwest::Client,
    pub(crate) portal: Portal,
    token: String,
}

impl Client {
    pub(crate) fn new(cluster_key: &ClusterKey, portal: &Portal) -> Result<Self, PortalError> {
        let unusable = |why: &str| PortalError::Invalid(format!("the CA certificate cannot be used: {why}"));
        let mut builder = reqwest::Client::builder()
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT);
        // Plain HTTP needs no root certificates, so do not load the system's, which a container may lack.
        if !portal.ca_certificate.is_empty() || portal.url.starts_with("http:") {
            let roots = reqwest::Certificate::from_pem_bundle(portal.ca_certificate.as_bytes());
            let roots = roots.map_err(|error| unusable(&causes(&error)))?;
            if roots.is_empty() && !portal.ca_certificate.is_empty() {
                return Err(unusable("it has no line `BEGIN CERTIFICATE`; give it as PEM"));
            }
            builder = builder.tls_certs_only(roots);
        }
        let http = builder.build().map_err(|error| {
            PortalError::Failed(format!(
                "this machine of the main server cannot check the portal's certificate ({}); invite the portal with its CA's certificate",
                causes(&error)
            ))
        })?;
        Ok(Self {
            http,
            portal: portal.clone(),
            token: cluster_key.portal_key().token(&portal.url),
        })
    }

    /// Fails for a portal of another version. Every exchange begins here, so such a portal gets nothing.
    pub(crate) async fn status(&self) -> Result<Status, PortalError> {
        let status: Status = json(&send(self.request(Method::GET, "status").timeout(STATUS_TIMEOUT)).await?)?;
        if status.version != VERSION {
            return Err(PortalError::OtherVersion(quoted(&status.version)));
        }
        Ok(status)
    }

    /// Returns the revisions of the next tests that the portal has. `after` must have the form of an exam's name.
    pub(crate) async fn tests(&self, after: &str) -> Result<TestPage, PortalError> {
        json(&send(self.request(Method::GET, &format!("tests?after={after}"))).await?)
    }

    /// Uploads a file in chunks, and returns once the portal has verified and installed it.
    pub(crate) async fn upload(&self, name: &FileName, file: std::fs::File) -> Result<(), PortalError> {
        let (mut file, mut offset) = (tokio::fs::File::from_std(file), 0);
        loop {
            let mut chunk = Vec::with_capacity(CHUNK_BYTES_MAX);
            let mut next = (&mut file).take(CHUNK_BYTES_MAX as u64);
            let bytes = next.read_to_end(&mut chunk).await?;
            if bytes == 0 {
                return send(
                    self.request(Method::POST, &format!("files/{name}"))
                        .body(Vec::new()),
                )
                .await
                .map(drop);
            }
            send(
                self.request(Method::PUT, &format!("files/{name}?offset={offset}"))
                    .body(chunk),
            )
            .await?;
            offset += bytes;
        }
    }

    pub(crate) async fn objections(
        &self,
        exam: &str,
        since: Option<&str>,
        after: Option<CandidateId>,
    ) -> Result<Page, PortalError> {
        let encoded = |text| percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC);
        let parameters = [
            since.map(|one| format!("since={}", encoded(one))),
            after.map(|id| format!("after={id}")),
        ];
        let query = parameters.into_iter().flatten().collect::<Vec<_>>().join("&");
        json(&send(self.request(Method::GET, &format!("objections/{exam}?{query}"))).await?)
    }

    pub(crate) async fn evidence(
        &self,
        exam: &str,
        candidate: CandidateId,
        id: Hash,
    ) -> Result<Vec<u8>, PortalError> {
        send(self.request(Method::GET, &format!("evidence/{exam}/{candidate}/{id}"))).await
    }

    /// Restores a candidate's list of objections on the portal. The portal refuses unless its current list has the hash
    /// `replaces`, or, if that is `None`, it has no list.
    pub(crate) async fn restore_list(
        &self,
        exam: &str,
        candidate: CandidateId,
        replaces: Option<Hash>,
        sealed: Vec<u8>,
    ) -> Result<(), PortalError> {
        let replaces = replaces.map_or_default(|hash| hash.to_string());
        send(
            self.request(
                Method::PUT,
                &format!("objections/{exam}/{candidate}?replaces={replaces}"),
            )
            .body(sealed),
        )
        .await
        .map(drop)
    }

    pub(crate) async fn restore_evidence(
        &self,
        exam: &str,
        candidate: CandidateId,
        id: Hash,
        sealed: Vec<u8>,
    ) -> Result<(), PortalError> {
        send(
            self.request(Method::PUT, &format!("evidence/{exam}/{candidate}/{id}"))
                .body(sealed),
        )
        .await
        .map(drop)
    }

    fn request(&self, method: Method, route: &str) -> RequestBuilder {
        let url = format!("{}{PREFIX}/{route}", self.portal.url);
        self.http
            .request(method, url)
            .bearer_auth(&self.token)
            .timeout(CALL_TIMEOUT)
    }
}

/// Reduces text from a portal to one short line without control characters, so that it is safe for a log or a terminal.
pub(crate) fn quoted(text: &str) -> String {
    let words = text.split(|sign: char| sign.is_whitespace() || sign.is_control());
    let line = words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ");
    line.chars().take(REASON_CHARS_MAX).collect()
}

async fn send(request: RequestBuilder) -> Result<Vec<u8>, PortalError> {
    let unreachable = |error: reqwest::Error| {
        PortalError::Failed(format!(
            "the portal does not answer ({}); have its engineer check it, and the way to it from the main server",
            causes(&error.without_url())
        ))
    };
    let mut response = request.send().await.map_err(unreachable)?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
        if body.len() + chunk.len() > REPLY_BYTES_MAX {
            return Err(PortalError::Failed(
                "the portal's reply is too long; check what answers at its address".into(),
            ));
        }
        body.extend_from_slice(&chunk);
    }
    let why = || quoted(&String::from_utf8_lossy(&body));
    match response.status() {
        status if status.is_success() => Ok(body),
        StatusCode::UNAUTHORIZED => Err(PortalError::Failed(
            "the portal does not know this main server; set it up with the invitation for this address"
                .into(),
        )),
        status => Err(PortalError::Failed(format!(
            "the portal answered {status}: {}",
            why()
        ))),
    }
}

fn json<T: DeserializeOwned>(body: &[u8]) -> Result<T, PortalError> {
    serde_json::from_slice(body).map_err(|_| {
        PortalError::Failed(
            "what answers at this address is no portal of this version; check the address and its proxy"
                .into(),
        )
    })
}

/// Returns an error's root cause, because reqwest's own message says only that sending failed.
fn causes(error: &reqwest::Error) -> String {
    let chain = std::iter::successors(Some(error as &dyn std::error::Error), |one| one.source());
    chain.last().map_or_default(|root| quoted(&root.to_string()))
}

/// Validates a portal's URL, and normalises it to scheme, host and port. Candidates type their access codes there, so
/// only loopback addresses may use plain HTTP.
pub(crate) fn normal_url(text: &str) -> Result<String, PortalError> {
    let refused = |why| {
        PortalError::Invalid(format!(
            "a portal's address {why}, as in https://results.example.org"
        ))
    };
    let url = reqwest::Url::parse(text.trim()).map_err(|_| refused("is a whole URL"))?;
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let is_loopback =
        host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
    if url.scheme() != "https" && !(url.scheme() == "http" && is_loopback) {
        return Err(refused("begins with https://"));
    }
    let origin = url.origin().ascii_serialization();
    if url.as_str().trim_end_matches('/') != origin {
        return Err(refused("has only a name and perhaps a port"));
    }
    Ok(origin)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_an_origin_with_tls_unless_it_is_loopback() {
        for (typed, normal) in [
            (" HTTPS://Results.Example.org:443/", "https://results.example.org"),
            ("http://127.0.0.1:7600", "http://127.0.0.1:7600"),
            ("http://[::1]:7600/", "http://[::1]:7600"),
        ] {
            assert_eq!(normal_url(typed).unwrap(), normal);
        }
        for typed in [
            "results.example.org",
            "http://results.example.org",
            "https://example.org/results",
            "https://a:b@example.org",
            "https://example.org/#x",
        ] {
            assert!(normal_url(typed).is_err(), "{typed}");
        }
    }
}

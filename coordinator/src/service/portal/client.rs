//! The calls of [`portal_format::wire`].

use std::time::Duration;

use portal_format::{
    FileName,
    objections::LIST_BYTES_MAX,
    wire::{CHUNK_BYTES_MAX, PAGE_BYTES, PREFIX, Page, Status},
};
use protocol::{hash::Hash, ids::CandidateId};
use reqwest::{Method, RequestBuilder, StatusCode};
use serde::de::DeserializeOwned;
use state::portal::Portal;
use tokio::io::AsyncReadExt as _;

use crate::service::{Service, ServiceError};

const STATUS_TIMEOUT: Duration = Duration::from_secs(3);
/// Of any other call. Checking a file of some gigabytes on a slow disk takes minutes.
const CALL_TIMEOUT: Duration = Duration::from_mins(10);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// A full page in base64, with room to spare. Evidence and a status are smaller.
const REPLY_BYTES_MAX: usize = 2 * (PAGE_BYTES + LIST_BYTES_MAX);
const REASON_CHARS_MAX: usize = 300;

pub(super) struct Client {
    http: reqwest::Client,
    pub(super) portal: Portal,
    token: String,
}

impl Client {
    pub(super) fn new(service: &Service, portal: &Portal) -> Result<Self, ServiceError> {
        let unusable =
            |why: &str| ServiceError::bad_request(format!("the CA certificate cannot be used: {why}"));
        let mut builder = reqwest::Client::builder()
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT);
        // Plain HTTP needs no roots, and a container has none.
        if !portal.ca_certificate.is_empty() || portal.url.starts_with("http:") {
            let roots = reqwest::Certificate::from_pem_bundle(portal.ca_certificate.as_bytes());
            let roots = roots.map_err(|error| unusable(&causes(&error)))?;
            if roots.is_empty() && !portal.ca_certificate.is_empty() {
                return Err(unusable("it has no line `BEGIN CERTIFICATE`; give it as PEM"));
            }
            builder = builder.tls_certs_only(roots);
        }
        let http = builder.build().map_err(|error| {
            ServiceError::conflict(format!(
                "this coordinator cannot check the portal's certificate ({}); invite the portal with its CA's certificate",
                causes(&error)
            ))
        })?;
        Ok(Self {
            http,
            portal: portal.clone(),
            token: service.cluster_key.portal_key().token(&portal.url),
        })
    }

    pub(super) async fn status(&self) -> Result<Status, ServiceError> {
        json(&send(self.request(Method::GET, "status").timeout(STATUS_TIMEOUT)).await?)
    }

    /// Returns once the portal has checked and installed it.
    pub(super) async fn upload(&self, name: &FileName, file: std::fs::File) -> Result<(), ServiceError> {
        let (mut file, mut offset) = (tokio::fs::File::from_std(file), 0);
        loop {
            let mut chunk = Vec::with_capacity(CHUNK_BYTES_MAX);
            let mut next = (&mut file).take(CHUNK_BYTES_MAX as u64);
            let bytes = next.read_to_end(&mut chunk).await.map_err(ServiceError::fault)?;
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

    pub(super) async fn objections(
        &self,
        exam: &str,
        since: Option<&str>,
        after: Option<CandidateId>,
    ) -> Result<Page, ServiceError> {
        let encoded = |text| percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC);
        let parameters = [
            since.map(|one| format!("since={}", encoded(one))),
            after.map(|id| format!("after={id}")),
        ];
        let query = parameters.into_iter().flatten().collect::<Vec<_>>().join("&");
        json(&send(self.request(Method::GET, &format!("objections/{exam}?{query}"))).await?)
    }

    pub(super) async fn evidence(
        &self,
        exam: &str,
        candidate: CandidateId,
        id: Hash,
    ) -> Result<Vec<u8>, ServiceError> {
        send(self.request(Method::GET, &format!("evidence/{exam}/{candidate}/{id}"))).await
    }

    fn request(&self, method: Method, route: &str) -> RequestBuilder {
        let url = format!("{}{PREFIX}/{route}", self.portal.url);
        self.http
            .request(method, url)
            .bearer_auth(&self.token)
            .timeout(CALL_TIMEOUT)
    }
}

/// A portal's words on one short line, so that they can stand in a log or a terminal.
pub(super) fn quoted(text: &str) -> String {
    let words = text.split(|sign: char| sign.is_whitespace() || sign.is_control());
    let line = words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ");
    line.chars().take(REASON_CHARS_MAX).collect()
}

async fn send(request: RequestBuilder) -> Result<Vec<u8>, ServiceError> {
    let unreachable = |error: reqwest::Error| {
        ServiceError::conflict(format!(
            "the portal does not answer ({}); have its engineer check it, and the way to it from the centre",
            causes(&error.without_url())
        ))
    };
    let mut response = request.send().await.map_err(unreachable)?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
        if body.len() + chunk.len() > REPLY_BYTES_MAX {
            return Err(ServiceError::conflict(
                "the portal's reply is too long; check what answers at its address",
            ));
        }
        body.extend_from_slice(&chunk);
    }
    let why = || quoted(&String::from_utf8_lossy(&body));
    match response.status() {
        status if status.is_success() => Ok(body),
        StatusCode::UNAUTHORIZED => Err(ServiceError::conflict(
            "the portal does not know this centre; set it up with the invitation for this address",
        )),
        status => Err(ServiceError::conflict(format!(
            "the portal answered {status}: {}",
            why()
        ))),
    }
}

fn json<T: DeserializeOwned>(body: &[u8]) -> Result<T, ServiceError> {
    serde_json::from_slice(body).map_err(|_| {
        ServiceError::conflict(
            "what answers at this address is no portal of this version; check the address and its proxy",
        )
    })
}

/// reqwest's own message says only that sending failed.
fn causes(error: &reqwest::Error) -> String {
    let chain = std::iter::successors(Some(error as &dyn std::error::Error), |one| one.source());
    chain
        .last()
        .map(|root| quoted(&root.to_string()))
        .unwrap_or_default()
}

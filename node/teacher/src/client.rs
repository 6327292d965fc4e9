//! A client for the candidate API over HTTP, with failover to the next known node when one does not answer.

mod retry;

use std::time::Duration;

use protocol::ids::{CandidateId, SittingId};
use reqwest::{Method, StatusCode};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Value, json};

use super::{Given, Memory, Saved, SittingView, Started, Submitted};

/// How long a node may take to answer before the client tries another.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// The client of one simulated candidate.
pub struct Client {
    http: reqwest::Client,
    nodes: Vec<String>,
    at: usize,
    device: Option<u32>,
    token: String,
    sign_in_token: String,
    access_code: String,
    sitting: Option<SittingId>,
    /// Everything that nodes have acknowledged to this client.
    pub memory: Memory,
}

#[derive(Debug, Clone, Deserialize)]
pub struct Problem {
    /// The problem's type, as `urn:pariksha:problem:<slug>`.
    #[serde(rename = "type", default)]
    pub kind: String,
    /// The explanation for a person, in English.
    #[serde(default)]
    pub detail: String,
    /// How long to wait before retrying, if the node says so.
    pub retry_after_ms: Option<u64>,
}

#[derive(Debug, thiserror::Error)]
pub enum Refused {
    /// The node could not be reached, or its response could not be read.
    #[error("no node answers: {0}")]
    Unreachable(#[from] reqwest::Error),
    /// The node returned an error, or a response of an unexpected shape.
    #[error("{status}: {} ({})", problem.detail, problem.kind)]
    Problem {
        status: StatusCode,
        /// The fields that every error body has.
        problem: Problem,
        body: Value,
    },
}

impl Problem {
    /// Returns the last part of the type, such as `submitted` for `urn:pariksha:problem:submitted`.
    pub fn slug(&self) -> &str {
        self.kind.rsplit(':').next().unwrap_or_default()
    }
}

impl Refused {
    /// Returns the problem's slug, or `unreachable` if the node did not answer.
    pub fn slug(&self) -> &str {
        match self {
            Self::Unreachable(_) => "unreachable",
            Self::Problem { problem, .. } => problem.slug(),
        }
    }

    /// Returns whether the error is transient: the node is busy, full or unreachable, so the same call may succeed
    /// later or at another node.
    pub fn is_passing(&self) -> bool {
        match self {
            Self::Unreachable(_) => true,
            Self::Problem { status, .. } => [
                StatusCode::TOO_MANY_REQUESTS,
                StatusCode::SERVICE_UNAVAILABLE,
                StatusCode::INSUFFICIENT_STORAGE,
            ]
            .contains(status),
        }
    }
}

#[derive(Deserialize)]
struct SignedIn {
    token: String,
    device: u32,
}

#[derive(Deserialize)]
struct Sittings {
    sittings: Vec<SittingView>,
}

impl Client {
    /// Creates a client for the nodes with these base URLs. The first is tried first.
    pub fn new(http: reqwest::Client, nodes: Vec<String>, candidate: CandidateId, access_code: &str) -> Self {
        Self {
            http,
            nodes,
            at: 0,
            device: None,
            token: String::new(),
            sign_in_token: String::new(),
            access_code: access_code.to_owned(),
            sitting: None,
            memory: Memory {
                candidate,
                ..Memory::default()
            },
        }
    }

    /// Builds an HTTP client that many candidates may share. It trusts only `ca_certificate`.
    pub fn http(ca_certificate: Option<&[u8]>) -> Result<reqwest::Client, reqwest::Error> {
        let trusted = ca_certificate.map(reqwest::Certificate::from_pem_bundle);
        reqwest::Client::builder()
            .tls_certs_only(trusted.transpose()?.unwrap_or_default())
            .no_proxy()
            .timeout(ANSWER_TIMEOUT)
            .pool_max_idle_per_host(1024)
            .build()
    }

    /// Returns the URL of the node in use.
    pub fn node(&self) -> &str {
        &self.nodes[self.at]
    }

    pub fn fail_over(&mut self) {
        self.at = (self.at + 1) % self.nodes.len();
    }

    pub fn token(&self) -> &str {
        &self.token
    }

    /// Replaces the token, so that tests can use forged ones.
    pub fn set_token(&mut self, token: &str) {
        token.clone_into(&mut self.token);
    }

    /// Exchanges the access code for a token, and returns the candidate's sittings.
    pub async fn sign_in(&mut self) -> Result<Vec<SittingView>, Refused> {
        let body = json!({ "candidate": self.memory.candidate, "access_code": self.access_code, "device": self.device });
        let answer: Value = self.call(Method::POST, "sign-in", Some(body)).await?;
        let signed_in: SignedIn = self.shape(&answer)?;
        self.device = Some(signed_in.device);
        self.token.clone_from(&signed_in.token);
        self.sign_in_token = signed_in.token;
        Ok(self.shape::<Sittings>(&answer)?.sittings)
    }

    pub async fn sittings(&self) -> Result<Vec<SittingView>, Refused> {
        let answer: Value = self.call(Method::GET, "sittings", None).await?;
        Ok(self.shape::<Sittings>(&answer)?.sittings)
    }

    pub async fn paper(&self, paper: &str) -> Result<Vec<u8>, Refused> {
        let url = format!("{}/api/v1/papers/{paper}", self.node());
        let answer = self.http.get(url).bearer_auth(&self.token).send().await?;
        if answer.status().is_success() {
            return Ok(answer.bytes().await?.to_vec());
        }
        Err(refused(answer.status(), answer.json().await.unwrap_or_default()))
    }

    /// Starts or continues the attempt. Later calls use the attempt's token.
    pub async fn start(&mut self, sitting: SittingId) -> Result<Started, Refused> {
        self.start_with(sitting, json!({})).await
    }

    /// Continues the attempt at the node in use. Like the page, it sends the attempt's token as proof, because that
    /// node may not know yet which device has the attempt.
    pub async fn resume(&mut self, sitting: SittingId) -> Result<Started, Refused> {
        self.start_with(sitting, json!({ "proof": self.token })).await
    }

    /// Takes the attempt over from another device. An invigilator must have unlocked it at the node in use.
    pub async fn take_over(&mut self, sitting: SittingId) -> Result<Started, Refused> {
        self.start_with(sitting, json!({ "move": true })).await
    }

    async fn start_with(&mut self, sitting: SittingId, body: Value) -> Result<Started, Refused> {
        // Keep the current token until this call succeeds, because the node may fail before it answers.
        let path = format!("sittings/{sitting}/start");
        let started: Started = self
            .call_with(&self.sign_in_token, Method::POST, &path, Some(body))
            .await?;
        self.token.clone_from(&started.token);
        self.sitting = Some(sitting);
        Ok(started)
    }

    /// Saves responses, and records the acknowledgements in `memory`. If the node does not answer, the responses are
    /// recorded as unknown.
    pub async fn save(&mut self, responses: &[Given]) -> Result<Saved, Refused> {
        let body = json!({ "responses": responses });
        match self
            .call::<Saved>(Method::POST, "attempt/responses", Some(body))
            .await
        {
            Ok(saved) => {
                self.memory.note(responses, &saved);
                Ok(saved)
            }
            Err(error) => {
                if matches!(error, Refused::Unreachable(_)) {
                    self.memory.unknown.extend_from_slice(responses);
                }
                Err(error)
            }
        }
    }

    /// Fetches the node's view of the attempt.
    pub async fn attempt(&self) -> Result<Value, Refused> {
        self.call(Method::GET, "attempt", None).await
    }

    /// Tells the node in use that this device is alive, and how many answers it has not been able to send.
    pub async fn heartbeat(&self, unsent: u16) -> Result<(), Refused> {
        let body = json!({ "unsent": unsent });
        let _: Value = self.call(Method::POST, "attempt/heartbeat", Some(body)).await?;
        Ok(())
    }

    /// Hands in, with the digest of the acknowledged responses.
    pub async fn submit(&mut self, submission: &str) -> Result<Submitted, Refused> {
        let body = json!({ "submission": submission, "digest": self.memory.digest() });
        let submitted: Submitted = self.call(Method::POST, "attempt/submit", Some(body)).await?;
        self.memory.receipt = Some(submitted.receipt.clone());
        self.memory.reference = Some(submitted.reference.clone());
        Ok(submitted)
    }

    /// Calls any endpoint under `/api/v1/` with the current token.
    pub async fn call<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Option<Value>,
    ) -> Result<T, Refused> {
        self.call_with(&self.token, method, path, body).await
    }

    async fn call_with<T: DeserializeOwned>(
        &self,
        token: &str,
        method: Method,
        path: &str,
        body: Option<Value>,
    ) -> Result<T, Refused> {
        let mut request = self
            .http
            .request(method, format!("{}/api/v1/{path}", self.node()));
        if !token.is_empty() && path != "sign-in" {
            request = request.bearer_auth(token);
        }
        if let Some(body) = body {
            request = request.json(&body);
        }
        let answer = request.send().await?;
        if answer.status().is_success() {
            return Ok(answer.json().await?);
        }
        Err(refused(answer.status(), answer.json().await.unwrap_or_default()))
    }

    fn shape<T: DeserializeOwned>(&self, value: &Value) -> Result<T, Refused> {
        serde_json::from_value(value.clone()).map_err(|error| Refused::Problem {
            status: StatusCode::OK,
            problem: Problem {
                kind: "urn:pariksha:problem:unexpected".into(),
                detail: format!("{} answered in another shape: {error}", self.node()),
                retry_after_ms: None,
            },
            body: value.clone(),
        })
    }
}

fn refused(status: StatusCode, body: Value) -> Refused {
    let problem = serde_json::from_value(body.clone()).unwrap_or_else(|_| Problem {
        kind: String::new(),
        detail: status.to_string(),
        retry_after_ms: None,
    });
    Refused::Problem {
        status,
        problem,
        body,
    }
}

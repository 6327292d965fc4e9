//! Encodes a problem as `application/problem+json` (RFC 9457), with its headers.

use axum::{
    body::Body,
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use protocol::{hash::Hash, time::Instant, wire::whereabouts::Whereabouts};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};

use super::Problem;
use crate::http::forms::{HeldResponse, OnwardForm};

/// An error in the format of RFC 9457.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub(in crate::http) struct ProblemBody<'a> {
    /// `urn:pariksha:problem:<slug>`; programs match on it.
    r#type: String,
    title: &'a str,
    status: u16,
    /// What is wrong and what to do.
    detail: &'a str,
    /// How long to wait before the same request may work. The header Retry-After has the same in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_after_ms: Option<u64>,
    #[serde(flatten)]
    #[schemars(with = "Extensions")]
    more: &'a Map<String, Value>,
}

/// The members that only some problems have.
#[derive(Default, Serialize, JsonSchema)]
pub(in crate::http) struct Extensions {
    /// With 507 and 503: the URLs of the site's other nodes, the least loaded first. The client should continue at one
    /// of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) nodes: Option<Vec<String>>,
    /// With `unlock-needed` and `lock-needed`: the four digits by which the invigilator identifies this device among
    /// those that wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) device: Option<String>,
    /// With `sign-in-refused`: where the candidate is seated. Sent if the number and code are right, but another site
    /// serves the candidate's nearest sitting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) seated_at: Option<Whereabouts>,
    /// With `seated_at`: the URL of an exam server that serves the candidate, if it has a public address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) exam_url: Option<String>,
    /// With `sign-in-refused`: the exam centre that this node serves. Sent if the node could not ask the main server
    /// where the candidate is seated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) venue: Option<String>,
    /// With `sign-in-refused`, and with `board-day` at a sign-in: where a slip's link leads on to.
    #[serde(flatten)]
    pub(in crate::http) onward: OnwardForm,
    /// With `token-invalid`: the candidate has a new access code. An attempt's token can still save responses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) code_replaced: Option<bool>,
    /// With a refused start: when a person last reopened the attempt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) reopened_at: Option<Instant>,
    /// With `board-day`, in an unsupervised test: from when the candidate can begin or go on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) paused_until: Option<Instant>,
    /// With `digest-differs`: the digest of the responses that the node holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) expected: Option<Hash>,
    /// With `digest-differs`: the responses that the node holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::http) responses: Option<Vec<HeldResponse>>,
}

impl Problem {
    /// Returns whether the client should try another node, which is the case for 503 and 507.
    pub(in crate::http) fn sends_away(&self) -> bool {
        matches!(
            self.status,
            StatusCode::INSUFFICIENT_STORAGE | StatusCode::SERVICE_UNAVAILABLE
        )
    }

    pub(in crate::http) fn to_response(&self) -> Response {
        let body = ProblemBody {
            r#type: format!("urn:pariksha:problem:{}", self.slug),
            title: self.title,
            status: self.status.as_u16(),
            detail: &self.detail,
            retry_after_ms: self.retry_after.map(|wait| wait.as_millis() as u64),
            more: &self.more,
        };
        let json = serde_json::to_vec(&body).expect("every key of a problem is a string");
        let mut response = Response::new(Body::from(json));
        *response.status_mut() = self.status;
        let headers = response.headers_mut();
        headers.insert(
            header::CONTENT_TYPE,
            HeaderValue::from_static("application/problem+json"),
        );
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        if let Some(wait) = self.retry_after {
            let seconds = wait.as_millis().div_ceil(1000) as u64;
            headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = self.to_response();
        // Attach the problem, so that the router's caller can add the other nodes' URLs to it.
        if self.sends_away() {
            response.extensions_mut().insert(self);
        }
        response
    }
}

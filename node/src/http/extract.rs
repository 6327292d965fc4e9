//! What handlers take from a request: a bounded JSON body, the claims of its token, and the address it came from.

use std::{net::IpAddr, pin::pin, task::Poll, time::Duration};

use axum::{
    body::{Bytes, HttpBody},
    extract::{FromRequest, FromRequestParts, Request},
    http::{HeaderMap, header, request::Parts},
};
use bytes::BytesMut;
use http_body_util::BodyExt;
use protocol::{
    computer::Lock,
    epoch::Epoch,
    ids::AttemptKey,
    time::Instant,
    token::{AttemptClaim, Claims},
};
use serde::de::DeserializeOwned;

use super::{
    backend::{Backend, of_this_district, token_keys},
    problem::{Problem, TOKEN_EXPIRED},
};
use crate::{attempts::tokens::WRITE_GRACE_MS, feed::Catalogue};

/// Where a connection came from; the listener puts it into each request.
#[derive(Debug, Clone, Copy)]
pub struct PeerAddress(pub IpAddr);

/// A JSON body within the limits of size and time.
#[derive(Debug)]
pub struct JsonBody<T>(pub T);

/// A caller of whom no token is asked, and their address for rate limits.
#[derive(Debug)]
pub struct Anyone(pub IpAddr);

/// What a request's connection and headers say about its computer.
#[derive(Debug)]
pub struct Client {
    /// As this node sees it.
    pub address: IpAddr,
    /// The exam stick, if the browser names one.
    pub stick: Option<Lock>,
}

/// The claims of a sign-in's or an attempt's token.
#[derive(Debug)]
pub struct SignedIn(pub Claims);

/// The claims of an attempt's token.
#[derive(Debug)]
pub struct OnAttempt {
    /// Everything that the verified token asserts.
    pub claims: Claims,
    /// Those about the attempt.
    pub attempt: AttemptClaim,
}

/// The same of who gives answers or hands in, and nothing else: see [`WRITE_GRACE_MS`].
#[derive(Debug)]
pub struct WriteAccess(pub OnAttempt);

impl OnAttempt {
    /// From a request's headers.
    pub(super) fn of(headers: &HeaderMap, backend: &Backend, now: Instant) -> Result<Self, Problem> {
        Self::under(&backend.feed().catalogue(), headers, backend, now)
    }

    /// The same for who has the catalogue at hand.
    pub(super) fn under(
        catalogue: &Catalogue,
        headers: &HeaderMap,
        backend: &Backend,
        now: Instant,
    ) -> Result<Self, Problem> {
        let claims = claims_of(catalogue, headers, backend, now)?;
        let attempt = claims.attempt.ok_or_else(Problem::needs_attempt_token)?;
        of_this_district(catalogue, &claims)?;
        Ok(Self { claims, attempt })
    }

    /// The same for who only gives answers, see [`WRITE_GRACE_MS`].
    pub(super) fn for_writing(
        catalogue: &Catalogue,
        headers: &HeaderMap,
        backend: &Backend,
        now: Instant,
    ) -> Result<Self, Problem> {
        match Self::under(catalogue, headers, backend, now) {
            Err(problem) if problem.slug() == TOKEN_EXPIRED => {
                Self::under(catalogue, headers, backend, now.plus_ms(-WRITE_GRACE_MS))
            }
            opened => opened,
        }
    }

    /// The stay of the device that asks. A start that only shows a receipt names the stay of whoever handed in: nothing is given
    /// under that from here.
    pub fn stay(&self) -> Result<Epoch, Problem> {
        let epoch = self.attempt.epoch;
        let is_own = epoch.device == self.claims.device;
        is_own.then_some(epoch).ok_or_else(Problem::not_started)
    }

    /// The sitting and the candidate that the token was issued for.
    pub fn key(&self) -> AttemptKey {
        AttemptKey {
            sitting: self.attempt.sitting,
            candidate: self.claims.candidate,
        }
    }
}

impl<T: DeserializeOwned> FromRequest<Backend> for JsonBody<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, backend: &Backend) -> Result<Self, Problem> {
        json_of(request.into_body(), backend).await.map(Self)
    }
}

/// Reads a JSON body within the limits of size and time.
pub(super) async fn json_of<T, B>(body: B, backend: &Backend) -> Result<T, Problem>
where
    T: DeserializeOwned,
    B: HttpBody<Data = Bytes> + Unpin,
{
    let bytes_max = backend.settings().body_bytes_max;
    let mut reading = pin!(whole(body, bytes_max));
    let bytes = match futures::poll!(reading.as_mut()) {
        // Most come with their heads, and need no timer.
        Poll::Ready(read) => read?,
        Poll::Pending => {
            let limit = Duration::from_secs(backend.settings().body_seconds);
            let read = tokio::time::timeout(limit, reading).await;
            read.map_err(|_| Problem::too_slow())??
        }
    };
    // No body is an empty object: every member may be optional.
    let json: &[u8] = if bytes.is_empty() { b"{}" } else { &bytes };
    serde_json::from_slice(json).map_err(Problem::bad_request)
}

/// A body up to its end. Most come in one piece, which is not copied.
async fn whole<B>(mut body: B, bytes_max: usize) -> Result<Bytes, Problem>
where
    B: HttpBody<Data = Bytes> + Unpin,
{
    let mut read = Bytes::new();
    while !body.is_end_stream() {
        let Some(frame) = body.frame().await else { break };
        let frame = frame.map_err(|_| Problem::bad_request("the request's body broke off; send it again"))?;
        let Ok(data) = frame.into_data() else { continue };
        if read.len() + data.len() > bytes_max {
            return Err(Problem::too_large(bytes_max));
        }
        read = if read.is_empty() {
            data
        } else {
            let mut joined = BytesMut::from(read);
            joined.extend_from_slice(&data);
            joined.freeze()
        };
    }
    Ok(read)
}

impl FromRequestParts<Backend> for SignedIn {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, backend: &Backend) -> Result<Self, Problem> {
        let catalogue = backend.feed().catalogue();
        claims_of(&catalogue, &parts.headers, backend, backend.when().at).map(Self)
    }
}

fn claims_of(
    catalogue: &Catalogue,
    headers: &HeaderMap,
    backend: &Backend,
    now: Instant,
) -> Result<Claims, Problem> {
    let header = headers.get(header::AUTHORIZATION);
    let header = header.ok_or_else(Problem::not_signed_in)?;
    let token = bearer(header.as_bytes()).ok_or_else(Problem::not_signed_in)?;
    let keys = token_keys(catalogue)?;
    backend.tokens().open(keys, token, now).map_err(Problem::from)
}

fn bearer(header: &[u8]) -> Option<&[u8]> {
    const SCHEME: &[u8] = b"bearer ";
    let (scheme, token) = header.split_at_checked(SCHEME.len())?;
    scheme.eq_ignore_ascii_case(SCHEME).then(|| token.trim_ascii())
}

impl FromRequestParts<Backend> for OnAttempt {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, backend: &Backend) -> Result<Self, Problem> {
        Self::of(&parts.headers, backend, backend.when().at)
    }
}

impl FromRequestParts<Backend> for WriteAccess {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, backend: &Backend) -> Result<Self, Problem> {
        let catalogue = backend.feed().catalogue();
        OnAttempt::for_writing(&catalogue, &parts.headers, backend, backend.when().at).map(Self)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Anyone {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let address = parts.extensions.get::<PeerAddress>().map(|peer| Self(peer.0));
        address.ok_or_else(|| Problem::bad_request("the connection has no address"))
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Client {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Anyone(address) = Anyone::from_request_parts(parts, state).await?;
        let agent = parts.headers.get(header::USER_AGENT);
        let stick = agent.and_then(|agent| Lock::of_user_agent(agent.to_str().ok()?));
        Ok(Self { address, stick })
    }
}

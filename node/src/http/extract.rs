//! The handlers' extractors: a size-limited JSON body, the claims of the request's token, and the client's address.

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
    backend::{Backend, check_code, check_district, token_keys},
    problem::{Problem, TOKEN_EXPIRED},
};
use crate::{
    attempts::tokens::{TokenError, WRITE_GRACE_MS},
    feed::Catalogue,
};

/// The client's IP address, which is stored in each request's extensions.
#[derive(Debug, Clone, Copy)]
pub struct PeerAddress(pub IpAddr);

/// A JSON body that was read within the size limit and the timeout.
#[derive(Debug)]
pub struct JsonBody<T>(pub T);

/// A caller who needs no token, with their IP address for rate limiting.
#[derive(Debug)]
pub struct Anyone(pub IpAddr);

/// What a request's connection and headers reveal about the client's computer.
#[derive(Debug)]
pub struct Client {
    /// The client's IP address as this node sees it.
    pub address: IpAddr,
    /// The exam stick (the bootable USB drive that locks a computer down), if the `User-Agent` names one.
    pub stick: Option<Lock>,
}

/// The claims of any valid token, whether it was issued at sign-in or at the start of an attempt.
#[derive(Debug)]
pub struct SignedIn(pub Claims);

/// The claims of an attempt's token.
#[derive(Debug)]
pub struct OnAttempt {
    pub claims: Claims,
    pub attempt: AttemptClaim,
}

/// Like [`OnAttempt`], but also accepts a token that expired within [`WRITE_GRACE_MS`], or whose access code was
/// replaced. Use it only for saving answers and, with [`check_code`], for submitting.
#[derive(Debug)]
pub struct WriteAccess(pub OnAttempt);

impl OnAttempt {
    /// Validates the attempt token in `headers`, but not its access code.
    fn under(
        catalogue: &Catalogue,
        headers: &HeaderMap,
        backend: &Backend,
        now: Instant,
    ) -> Result<Self, Problem> {
        let claims = claims_of(catalogue, headers, backend, now)?;
        let attempt = claims.attempt.ok_or_else(Problem::needs_attempt_token)?;
        check_district(catalogue, &claims)?;
        Ok(Self { claims, attempt })
    }

    /// Like [`Self::under`], but also accepts a token that expired within [`WRITE_GRACE_MS`].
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

    /// Returns the requesting device's own epoch. Fails for a token that was issued only to view a receipt: it names
    /// the submitting device's epoch, under which this device may not write.
    pub fn stay(&self) -> Result<Epoch, Problem> {
        let epoch = self.attempt.epoch;
        let is_own = epoch.device == self.claims.device;
        is_own.then_some(epoch).ok_or_else(Problem::not_started)
    }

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

/// Reads and parses a JSON body, enforcing the size limit and the timeout.
pub(super) async fn json_of<T, B>(body: B, backend: &Backend) -> Result<T, Problem>
where
    T: DeserializeOwned,
    B: HttpBody<Data = Bytes> + Unpin,
{
    let bytes = whole_body(body, backend).await?;
    // Treat an empty body as `{}`, because all of a form's fields may be optional.
    let json: &[u8] = if bytes.is_empty() { b"{}" } else { &bytes };
    serde_json::from_slice(json).map_err(Problem::bad_request)
}

/// Reads a body to its end, enforcing the size limit and the timeout.
pub(super) async fn whole_body<B>(body: B, backend: &Backend) -> Result<Bytes, Problem>
where
    B: HttpBody<Data = Bytes> + Unpin,
{
    let mut reading = pin!(read_body(body, backend.settings().body_bytes_max));
    match futures::poll!(reading.as_mut()) {
        // Most bodies arrive together with the head, and need no timer.
        Poll::Ready(read) => read,
        Poll::Pending => {
            let limit = Duration::from_secs(backend.settings().body_seconds);
            let read = tokio::time::timeout(limit, reading).await;
            read.map_err(|_| Problem::too_slow())?
        }
    }
}

/// Reads a body of at most `bytes_max` bytes. Most bodies arrive in one chunk, which is not copied.
async fn read_body<B>(mut body: B, bytes_max: usize) -> Result<Bytes, Problem>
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
        let claims = claims_of(&catalogue, &parts.headers, backend, backend.when().at)?;
        check_code(&catalogue, &claims)?;
        // Nothing shows whether this sign-in's code is still in force, and signing in again interrupts no exam.
        if claims.code.is_none() && claims.attempt.is_none() {
            return Err(TokenError::Expired.into());
        }
        Ok(Self(claims))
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
        let catalogue = backend.feed().catalogue();
        let token = Self::under(&catalogue, &parts.headers, backend, backend.when().at)?;
        check_code(&catalogue, &token.claims)?;
        Ok(token)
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

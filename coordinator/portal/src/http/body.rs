//! Reads request bodies, with limits on their size, their duration, and the total amount in memory at once.

use std::time::Duration;

use exams::portal::EVIDENCE_BYTES_MAX;
use http_body_util::BodyExt as _;
use hyper::{
    body::{Body as _, Incoming},
    header,
    http::request::Parts,
};
use protocol::ids::CandidateId;
use tokio::time::timeout;

use super::quota::{Quota, Ticket};

/// The maximum size of an objection's body, including its file in base64.
pub(super) const OBJECTION_BYTES_MAX: usize = EVIDENCE_BYTES_MAX.div_ceil(3) * 4 + 64 * 1024;

/// Bodies up to this size bypass the memory quota, so that large uploads never block an objection that has no file.
/// Only the connection limit bounds them.
const SMALL_BYTES_MAX: usize = 16 * 1024;
const IN_FLIGHT_BYTES_MAX: usize = 64 << 20;
const SILENCE_MAX: Duration = Duration::from_secs(20);
/// The minimum upload rate, which a 2G phone achieves. A body's timeout is [`SILENCE_MAX`] plus its length at this
/// rate.
const BYTES_PER_SECOND_MIN: usize = 5_000;

/// The unread body of a request. `None` once it has ended, or was abandoned.
pub(super) struct RequestBody(Option<Incoming>);

/// The memory quota for large objection bodies that are being read or stored.
pub(super) struct Bodies(Quota<CandidateId>);

#[derive(Debug)]
pub(super) enum BodyError {
    TooLarge,
    /// The body was cut off, or arrived too slowly.
    Incomplete,
    /// Too many other bodies are in memory.
    NoRoom,
}

impl Bodies {
    pub(super) fn new() -> Self {
        // Allow each candidate two bodies, because the portal may not yet have noticed that their first attempt was cut
        // off.
        Self(Quota::new(IN_FLIGHT_BYTES_MAX, 2 * OBJECTION_BYTES_MAX))
    }

    /// Reserves memory for `body`; a small body needs no ticket. Keep the ticket for as long as the body's content is
    /// in memory.
    pub(super) fn admit(
        &self,
        candidate: CandidateId,
        body: &RequestBody,
    ) -> Result<Option<Ticket<CandidateId>>, BodyError> {
        match body.bytes_within(OBJECTION_BYTES_MAX)? {
            ..=SMALL_BYTES_MAX => Ok(None),
            bytes => self
                .0
                .try_take(candidate, bytes)
                .map(Some)
                .ok_or(BodyError::NoRoom),
        }
    }
}

impl RequestBody {
    pub(super) fn new(body: Incoming) -> Self {
        Self(Some(body).filter(|body| !body.is_end_stream()))
    }

    pub(super) async fn read(&mut self, bytes_max: usize) -> Result<Vec<u8>, BodyError> {
        let expected = self.bytes_within(bytes_max)?;
        let Some(mut body) = self.0.take() else {
            return Ok(Vec::new());
        };
        let mut bytes = Vec::with_capacity(expected);
        let to_its_end = async {
            while let Some(frame) = timeout(SILENCE_MAX, body.frame())
                .await
                .map_err(|_| BodyError::Incomplete)?
            {
                let data = frame
                    .map_err(|_| BodyError::Incomplete)?
                    .into_data()
                    .unwrap_or_default();
                if bytes.len() + data.len() > bytes_max {
                    return Err(BodyError::TooLarge);
                }
                bytes.extend_from_slice(&data);
            }
            Ok(())
        };
        let allowed = SILENCE_MAX + Duration::from_secs((expected / BYTES_PER_SECOND_MIN) as u64);
        let read = timeout(allowed, to_its_end)
            .await
            .unwrap_or(Err(BodyError::Incomplete));
        if matches!(read, Err(BodyError::TooLarge)) {
            self.0 = Some(body);
        }
        read.map(|()| bytes)
    }

    /// Reads and discards the rest of the body, because a client that is still sending would not read the refusal. Does
    /// nothing if the client sent `Expect`, since it then waits for the reply.
    pub(super) async fn drain(self, head: &Parts) {
        if let Some(body) = self.0.filter(|_| !head.headers.contains_key(header::EXPECT)) {
            daemon::drain::drain_body(body).await;
        }
    }

    /// Returns the body's declared length, or `bytes_max` if it declares none. Fails if the length exceeds `bytes_max`.
    fn bytes_within(&self, bytes_max: usize) -> Result<usize, BodyError> {
        match self.0.as_ref().map_or(Some(0), |body| body.size_hint().exact()) {
            Some(bytes) if bytes > bytes_max as u64 => Err(BodyError::TooLarge),
            Some(bytes) => Ok(bytes as usize),
            None => Ok(bytes_max),
        }
    }
}

//! Requests' bodies, bounded in size, in time, and in how much of them is in memory at once.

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

/// An objection with its file in base64.
pub(super) const OBJECTION_BYTES_MAX: usize = EVIDENCE_BYTES_MAX.div_ceil(3) * 4 + 64 * 1024;

/// Smaller bodies are bounded by the connections alone, so that files never hold up an objection that has none.
const SMALL_BYTES_MAX: usize = 16 * 1024;
const IN_FLIGHT_BYTES_MAX: usize = 64 << 20;
const SILENCE_MAX: Duration = Duration::from_secs(20);
/// A body gets [`SILENCE_MAX`], and a second for so many bytes. A 2G phone sends that much.
const BYTES_PER_SECOND_MIN: usize = 5_000;

/// `None` once it has ended, or was given up.
pub(super) struct RequestBody(Option<Incoming>);

/// The large bodies of objections that are being read or stored.
pub(super) struct Bodies(Quota<CandidateId>);

#[derive(Debug)]
pub(super) enum BodyError {
    TooLarge,
    /// It broke off, or came too slowly.
    Incomplete,
    /// Too many others are in memory.
    NoRoom,
}

impl Bodies {
    pub(super) fn new() -> Self {
        // Two, because the portal may not know yet that a candidate's first try has broken off.
        Self(Quota::new(IN_FLIGHT_BYTES_MAX, 2 * OBJECTION_BYTES_MAX))
    }

    /// Keep the ticket for as long as the body's content.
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

    /// A client that is still sending would not read why it was refused. One that has sent `Expect` waits for the reply.
    pub(super) async fn drain(self, head: &Parts) {
        if let Some(body) = self.0.filter(|_| !head.headers.contains_key(header::EXPECT)) {
            daemon::drain::drain_body(body).await;
        }
    }

    /// The announced length, or else the most that it may have.
    fn bytes_within(&self, bytes_max: usize) -> Result<usize, BodyError> {
        match self.0.as_ref().map_or(Some(0), |body| body.size_hint().exact()) {
            Some(bytes) if bytes > bytes_max as u64 => Err(BodyError::TooLarge),
            Some(bytes) => Ok(bytes as usize),
            None => Ok(bytes_max),
        }
    }
}

//! The routes by which the centre reaches a portal. Each takes `Authorization: Bearer` with [`crate::CentreKey::token`]. A portal never
//! calls the centre.
//!
//! | route | does |
//! |---|---|
//! | `GET /centre/v1/status` | gives [`Status`] |
//! | `PUT /centre/v1/files/{name}?offset=N` | writes a chunk of an upload. Offset 0 begins anew, and any other must be the length so far |
//! | `POST /centre/v1/files/{name}` | checks the upload whole, and installs it |
//! | `GET /centre/v1/objections/{exam}?since=CURSOR&after=NUMBER` | gives a [`Page`]; both parameters are optional |
//! | `GET /centre/v1/evidence/{exam}/{candidate}/{id}` | gives the encrypted file |
//! | `PUT /centre/v1/evidence/{exam}/{candidate}/{id}` | stores an encrypted file that the portal has lost |
//! | `PUT /centre/v1/objections/{exam}/{candidate}?replaces=BLAKE3` | stores an encrypted list, if the held one has this hash. Without the parameter, none may be held |
//!
//! A refusal has a status of 400 or more, and its reason as plain text.

use std::collections::BTreeMap;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{Error, FileName, signed_file::Revision};

/// What all routes begin with.
pub const PREFIX: &str = "/centre/v1";

/// Of one `PUT`. nginx takes this much without further settings.
pub const CHUNK_BYTES_MAX: usize = 1_000_000;

/// The largest encrypted list or file of evidence.
pub const SEALED_BYTES_MAX: usize = exams::portal::EVIDENCE_BYTES_MAX + 1024;
/// A [`Page`] ends with the list that brings it to this size.
pub const PAGE_BYTES: usize = 1 << 20;

/// What a portal holds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// Such as `0.5.0`.
    pub version: String,
    /// Its clock, in milliseconds since 1970. That decides when publications go live.
    pub now: i64,
    /// Those that are installed and sound.
    pub files: BTreeMap<FileName, Revision>,
    /// Why the last upload of a name was refused, until one succeeds.
    pub refused: BTreeMap<FileName, String>,
    /// For each exam that has objections, a cursor that changes whenever one does.
    pub objections: BTreeMap<String, String>,
    /// Whether its disk is too full to take objections.
    pub is_disk_full: bool,
    /// This changes at each start of the portal. Portals up to 0.6.0 send none, and take no objections back.
    #[serde(default)]
    pub instance: Option<String>,
}

/// Some candidates' objections. A cursor from [`Status`] leaves out those that have not changed since; an unknown one leaves out none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// By ascending number. An empty page is the last.
    pub lists: Vec<SealedList>,
}

/// All objections of one candidate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedList {
    /// Whose key opens them.
    pub candidate: CandidateId,
    /// The stored file, in base64.
    pub sealed: String,
}

impl SealedList {
    /// From the stored file.
    pub fn new(candidate: CandidateId, sealed: &[u8]) -> Self {
        Self {
            candidate,
            sealed: STANDARD.encode(sealed),
        }
    }

    /// The stored file.
    pub fn bytes(&self) -> Result<Vec<u8>, Error> {
        STANDARD.decode(&self.sealed).map_err(Error::damaged)
    }
}

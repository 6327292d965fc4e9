//! The HTTP routes by which the centre calls a portal. Each requires `Authorization: Bearer` with
//! [`crate::CentreKey::token`]. A portal never calls the centre.
//!
//! | route | does |
//! |---|---|
//! | `GET /centre/v1/status` | returns [`Status`] |
//! | `GET /centre/v1/tests?after=NAME` | returns a [`TestPage`]; the parameter is optional |
//! | `PUT /centre/v1/files/{name}?offset=N` | writes a chunk of an upload. Offset 0 restarts it, and any other must be the length so far |
//! | `POST /centre/v1/files/{name}` | verifies the whole upload, and installs it |
//! | `GET /centre/v1/objections/{exam}?since=CURSOR&after=NUMBER` | returns a [`Page`]; both parameters are optional |
//! | `GET /centre/v1/evidence/{exam}/{candidate}/{id}` | returns the encrypted file |
//! | `PUT /centre/v1/evidence/{exam}/{candidate}/{id}` | stores an encrypted file that the portal has lost |
//! | `PUT /centre/v1/objections/{exam}/{candidate}?replaces=BLAKE3` | stores an encrypted list, if the stored list has this hash. Without the parameter, no list may exist yet |
//!
//! A refusal has a status of 400 or more, and its reason as plain text.

use std::collections::BTreeMap;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{Error, FileName, signed_file::Revision};

pub const PREFIX: &str = "/centre/v1";

/// The maximum size of one upload chunk. nginx accepts this much with its default settings.
pub const CHUNK_BYTES_MAX: usize = 1_000_000;

/// The maximum size of an encrypted list or evidence file.
pub const SEALED_BYTES_MAX: usize = exams::portal::EVIDENCE_BYTES_MAX + 1024;
/// The target size of a [`Page`], which ends with the list that reaches this size.
pub const PAGE_BYTES: usize = 1 << 20;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// The portal's version, such as `0.5.0`.
    pub version: String,
    /// The portal's clock, in milliseconds since the Unix epoch. It decides when publications go live.
    pub now: i64,
    /// The revision of each file that is installed and intact.
    pub files: BTreeMap<FileName, Revision>,
    /// Why the last upload of each file was refused. An entry is removed when an upload succeeds.
    pub refused: BTreeMap<FileName, String>,
    /// For each exam that has objections, a cursor that changes whenever any of them changes.
    pub objections: BTreeMap<String, String>,
    /// Whether the portal's disk is too full to accept objections.
    pub is_disk_full: bool,
    /// An identifier that changes each time the portal starts. Portals up to 0.6.0 send none, and do not accept lost
    /// objections back from the centre.
    #[serde(default)]
    pub instance: Option<String>,
    /// A summary of the tests, whose files are too many for `files`. Portals up to 0.7.0 send none, and take no tests.
    #[serde(default)]
    pub tests: Option<TestsStatus>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestsStatus {
    /// An identifier that changes whenever the tests may have changed other than by an upload. The centre then
    /// compares all of them.
    pub epoch: String,
    /// The number of tests whose files are intact.
    pub count: usize,
    /// The highest revision of any test.
    pub newest: Revision,
}

/// The maximum number of tests in a [`TestPage`].
pub const TESTS_PER_PAGE: usize = 2_000;

/// The revisions of the tests whose files are intact, keyed by name. An empty page is the last.
pub type TestPage = BTreeMap<String, Revision>;

/// One page of candidates' objections. Given a cursor from [`Status`], lists that have not changed since are omitted;
/// an unknown cursor omits nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The lists, by ascending candidate number. An empty page is the last.
    pub lists: Vec<SealedList>,
}

/// The encrypted list of all objections of one candidate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedList {
    /// The candidate whose record key decrypts the list.
    pub candidate: CandidateId,
    /// The stored file, in base64.
    pub sealed: String,
}

impl SealedList {
    pub fn new(candidate: CandidateId, sealed: &[u8]) -> Self {
        Self {
            candidate,
            sealed: STANDARD.encode(sealed),
        }
    }

    pub fn bytes(&self) -> Result<Vec<u8>, Error> {
        STANDARD.decode(&self.sealed).map_err(Error::damaged)
    }
}

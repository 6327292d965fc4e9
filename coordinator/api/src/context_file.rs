//! `ops.json`: the cluster's URLs, its CA certificate and the operators' token, which a client needs to call the API.
//!
//! `init` writes the file, the coordinator in whose data directory it is stored keeps its URLs up to date, and
//! `parikshactl` reads it. It contains a secret, so it always has mode 0600.

use std::{io, path::Path};

use serde::{Deserialize, Serialize};
use store::whole_file;

pub const CONTEXT_FILE: &str = "ops.json";

/// Where `pariksha-coordinator setup` puts a copy, and where `parikshactl` looks last.
pub const INSTALLED_CONTEXT: &str = "/etc/pariksha/ops.json";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContextFile {
    /// The ops API's addresses, one for each coordinator that is known; the client tries them in order.
    pub urls: Vec<String>,
    /// The cluster CA's certificate, PEM.
    pub ca: String,
    /// The operators' token, sent as a bearer token. Empty in the file of somebody who signs in.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub token: String,
}

impl ContextFile {
    /// Atomically writes [`CONTEXT_FILE`] in `directory`, readable by its owner only.
    pub fn write(&self, directory: &Path) -> io::Result<()> {
        self.write_to(&directory.join(CONTEXT_FILE))
    }

    /// Atomically writes the context to `path`, readable by its owner only.
    pub fn write_to(&self, path: &Path) -> io::Result<()> {
        let text = serde_json::to_string_pretty(self).map_err(io::Error::other)?;
        whole_file::replace(path, text.as_bytes())
    }

    /// Reads [`CONTEXT_FILE`] in `directory`. Returns `None` if the file does not exist.
    pub fn read(directory: &Path) -> io::Result<Option<Self>> {
        match std::fs::read(directory.join(CONTEXT_FILE)) {
            Ok(bytes) => serde_json::from_slice(&bytes).map(Some).map_err(io::Error::other),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }
}

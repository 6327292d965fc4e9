//! Results that are files, and their media types.

use protocol::ids::SittingId;

use crate::{ScoreWarning, WarningKind};

/// Tables, which begin with a header line.
pub const CSV: &str = "text/csv; charset=utf-8";
/// An Excel workbook.
pub const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
/// One JSON document.
pub const JSON: &str = "application/json";
/// One JSON object a line.
pub const NDJSON: &str = "application/x-ndjson";
/// Pariksha's own file formats.
pub const BINARY: &str = "application/octet-stream";
/// Text for people and programs.
pub const TEXT: &str = "text/plain; charset=utf-8";

/// Metrics for Prometheus.
pub const OPENMETRICS: &str = "application/openmetrics-text";

/// Why a chunk could not be made.
pub type ChunkError = Box<dyn std::error::Error + Send + Sync>;

/// A file that may be too long to be held in memory, and is sent while it is made.
pub struct Download {
    /// For the `Content-Type` header.
    pub media_type: &'static str,
    /// The warnings about the scores from which it is made.
    pub warnings: Vec<(SittingId, WarningKind)>,
    /// Taking a chunk may block on the disk. After an error the file must not be taken for whole.
    pub chunks: Box<dyn Iterator<Item = Result<Vec<u8>, ChunkError>> + Send>,
}

/// A file that is in memory as a whole.
pub struct Document {
    /// For the `Content-Type` header.
    pub media_type: &'static str,
    /// All of the file.
    pub bytes: Vec<u8>,
}

impl Document {
    /// Takes text or bytes.
    pub fn new(media_type: &'static str, bytes: impl Into<Vec<u8>>) -> Self {
        let bytes = bytes.into();
        Self { media_type, bytes }
    }
}

impl Download {
    /// A download without warnings.
    pub fn new(
        media_type: &'static str,
        chunks: impl Iterator<Item = Result<Vec<u8>, ChunkError>> + Send + 'static,
    ) -> Self {
        Self {
            media_type,
            warnings: Vec::new(),
            chunks: Box::new(chunks),
        }
    }

    /// Adds the warnings about one sitting's scores.
    #[must_use]
    pub fn with_warnings(mut self, sitting: SittingId, warnings: &[ScoreWarning]) -> Self {
        self.warnings
            .extend(warnings.iter().map(|warning| (sitting, warning.kind)));
        self
    }
}

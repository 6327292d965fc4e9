//! Results that are files, and their media types.

/// Tables, which begin with a header line.
pub const CSV: &str = "text/csv; charset=utf-8";
/// An Excel workbook.
pub const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
/// One JSON document.
pub const JSON: &str = "application/json";
/// One JSON object per line.
pub const NDJSON: &str = "application/x-ndjson";
/// Pariksha's own file formats.
pub const BINARY: &str = "application/octet-stream";
/// Text for people and programs.
pub const TEXT: &str = "text/plain; charset=utf-8";

/// Metrics for Prometheus.
pub const OPENMETRICS: &str = "application/openmetrics-text";

pub type ChunkError = Box<dyn std::error::Error + Send + Sync>;

/// A file that may be too large for memory, and is streamed while it is generated.
pub struct Download {
    /// For the `Content-Type` header.
    pub media_type: &'static str,
    /// The file's content. Fetching a chunk may block on disk I/O. After an error the file must be treated as
    /// incomplete.
    pub chunks: Box<dyn Iterator<Item = Result<Vec<u8>, ChunkError>> + Send>,
}

/// A file that is in memory as a whole.
pub struct Document {
    /// For the `Content-Type` header.
    pub media_type: &'static str,
    pub bytes: Vec<u8>,
}

impl Document {
    pub fn new(media_type: &'static str, bytes: impl Into<Vec<u8>>) -> Self {
        let bytes = bytes.into();
        Self { media_type, bytes }
    }
}

impl Download {
    pub fn new(
        media_type: &'static str,
        chunks: impl Iterator<Item = Result<Vec<u8>, ChunkError>> + Send + 'static,
    ) -> Self {
        Self {
            media_type,
            chunks: Box::new(chunks),
        }
    }
}

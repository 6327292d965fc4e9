//! Why a portal's file cannot be written or used.

/// Why a portal's file cannot be written or used. The message does not name the file; the caller adds that.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file is truncated, altered, or of another kind.
    #[error("it is damaged ({0}); get it from the main server again")]
    Damaged(String),
    /// The file is not signed with the board's key.
    #[error("it is not signed by this portal's board: it was altered, or comes from another main server")]
    Signature,
    /// The file has this unknown format version, so a later release wrote it.
    #[error("it has format {0}, which this version cannot read; upgrade the portal")]
    Format(u8),
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

impl Error {
    pub(crate) fn damaged(why: impl std::fmt::Display) -> Self {
        Self::Damaged(why.to_string())
    }
}

//! Why a portal's file cannot be written or used.

/// The text does not name the file. The caller adds that.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// It is cut short, altered, or of another kind.
    #[error("it is damaged ({0}); get it from the main server again")]
    Damaged(String),
    /// The board's key has not signed it.
    #[error("it is not signed by this portal's board: it was altered, or comes from another main server")]
    Signature,
    /// A later version wrote it.
    #[error("it has format {0}, which this version cannot read; upgrade the portal")]
    Format(u8),
    /// The disk failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

impl Error {
    pub(crate) fn damaged(why: impl std::fmt::Display) -> Self {
        Self::Damaged(why.to_string())
    }
}

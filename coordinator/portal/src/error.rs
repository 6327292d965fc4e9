//! Why a visitor's request fails. No message quotes a record, a code or an objection, so all may be logged.

use std::io;

use crate::api::Refusal;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    /// The request was refused because of the visitor's input, or because of overload.
    #[error("the request was refused")]
    Refused(Refusal),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("a stored file cannot be used: {0}")]
    File(#[from] portal_format::Error),
    #[error("a publication's {0} cannot be used; run `pariksha-portal doctor`")]
    Content(&'static str),
}

impl From<Refusal> for Error {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl Error {
    pub(crate) fn invalid(message: impl std::fmt::Display) -> Self {
        let message = message.to_string();
        Self::Refused(Refusal::Invalid { message })
    }
}

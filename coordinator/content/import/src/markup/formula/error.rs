//! Why a formula is refused.

use crate::fault::excerpt;

/// The reason why candidates would not see a formula as its author did.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FormulaError {
    /// The formula has an element, a property or a command that cannot be rendered.
    #[error(
        "a formula has {0}, which cannot be shown; write the formula without it, or insert a picture of the formula"
    )]
    Unsupported(String),
    /// An element is not closed, or has the wrong number of operands.
    #[error("a formula is incomplete at `{0}`; write it again in the equation editor")]
    Malformed(String),
    /// A structure is deleted or hidden, but some of its content is not.
    #[error(
        "a formula is partly deleted or hidden; accept or reject the tracked changes, and delete hidden text"
    )]
    PartlyDeleted,
    /// The TeX cannot be parsed, for the given reason.
    #[error("the TeX is not understood ({0}); correct it, or insert a picture of the formula")]
    Tex(String),
    /// The formula exceeds a limit on its size or depth.
    #[error("a formula is too long or too deeply nested; split it, or insert a picture of it")]
    TooLarge,
}

impl FormulaError {
    /// Creates an [`Self::Unsupported`] error that quotes `name` as written in the file.
    pub(crate) fn named(name: &str) -> Self {
        Self::Unsupported(format!("`{}`", excerpt(name)))
    }

    pub(crate) fn malformed(name: &str) -> Self {
        Self::Malformed(excerpt(name))
    }
}

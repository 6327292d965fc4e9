//! Why a formula is refused.

use crate::fault::excerpt;

/// A formula that candidates would not see as its author did.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FormulaError {
    /// An element, a property or a command that is not drawn.
    #[error(
        "a formula has {0}, which cannot be shown; write the formula without it, or insert a picture of the formula"
    )]
    Unsupported(String),
    /// An element that is not closed, or has the wrong number of operands.
    #[error("a formula is incomplete at `{0}`; write it again in the equation editor")]
    Malformed(String),
    /// A structure is deleted or hidden, but not all that it holds.
    #[error(
        "a formula is partly deleted or hidden; accept or reject the tracked changes, and delete hidden text"
    )]
    PartlyDeleted,
    /// TeX that cannot be parsed; holds the reason.
    #[error("the TeX is not understood ({0}); correct it, or insert a picture of the formula")]
    Tex(String),
    /// It is past a bound.
    #[error("a formula is too long or too deeply nested; split it, or insert a picture of it")]
    TooLarge,
}

impl FormulaError {
    /// Refuses something by the name that the file gives it.
    pub(crate) fn named(name: &str) -> Self {
        Self::Unsupported(format!("`{}`", excerpt(name)))
    }

    pub(crate) fn malformed(name: &str) -> Self {
        Self::Malformed(excerpt(name))
    }
}

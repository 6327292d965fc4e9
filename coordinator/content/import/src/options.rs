//! What a person says about a file that the file does not say itself.

use crate::mapping::ColumnMapping;

/// How a file is read. The default assumes nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// In a document, take the one bold or coloured option of a question as its key.
    pub key_from_emphasis: bool,
    /// What the columns of a table are, where their headers do not say it.
    pub columns: ColumnMapping,
}

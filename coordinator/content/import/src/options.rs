//! Import options: information from the user that the file itself does not contain.

use crate::mapping::ColumnMapping;

/// Options for reading a file. The default makes no assumptions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// In a document, whether a question's only bold or coloured option is taken as its key.
    pub key_from_emphasis: bool,
    /// The meanings of table columns whose headers the importer does not recognise.
    pub columns: ColumnMapping,
}

//! The limits beyond which the XML parser refuses a file. The defaults are far above what exam boards' files need.

/// The limits for parsing one file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// The maximum size of the file before decoding.
    pub bytes_max: usize,
    /// The maximum nesting depth of elements. It also bounds every recursion over the tree.
    pub depth_max: usize,
    /// The maximum number of elements in the file.
    pub elements_max: usize,
    /// The maximum number of attributes of one element, including namespace declarations.
    pub attributes_max: usize,
    /// The maximum number of attributes in the whole file.
    pub all_attributes_max: usize,
    /// The maximum length of an element's or attribute's name.
    pub name_bytes_max: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            bytes_max: 32 * 1024 * 1024,
            depth_max: 100,
            elements_max: 200_000,
            attributes_max: 64,
            all_attributes_max: 300_000,
            name_bytes_max: 256,
        }
    }
}

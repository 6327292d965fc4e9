//! Size limits for the parts of a question, in every file format.

pub(crate) const STEM_CHARS_MAX: usize = 8_000;
pub(crate) const OPTION_CHARS_MAX: usize = 2_000;
pub(crate) const SECTION_CHARS_MAX: usize = 100;

/// The maximum length of a response in a short text field. It is the same for all questions, because a length fitted to
/// the answer would hint at it.
pub(crate) const SHORT_TEXT_CHARS_MAX: u16 = 500;

/// The maximum total size of a paper's pictures, chosen so that the sealed paper with its texts fits into one blob.
pub(crate) const PICTURES_BYTES_MAX: usize = 10 * 1024 * 1024;

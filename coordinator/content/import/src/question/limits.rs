//! How long the texts of a question may be, whichever file it comes from.

/// Characters of a stem.
pub(crate) const STEM_CHARS_MAX: usize = 8_000;
/// Characters of an option.
pub(crate) const OPTION_CHARS_MAX: usize = 2_000;
/// Characters of a section's name.
pub(crate) const SECTION_CHARS_MAX: usize = 100;

/// Characters that a field for a short text takes. The same for all: a width would tell of the key.
pub(crate) const SHORT_TEXT_CHARS_MAX: u16 = 500;

/// Bytes of a paper's pictures together: with its texts around them, sealed, they stay within a blob.
pub(crate) const PICTURES_BYTES_MAX: usize = 10 * 1024 * 1024;

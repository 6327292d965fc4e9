//! File handling that is independent of the format: decoding text, finding the pictures next to a file, and packing a
//! folder into an archive.

pub mod beside;
pub mod folder;
pub(crate) mod text_file;

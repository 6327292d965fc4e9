//! Files before any format is read: their bytes as text, the pictures beside them, and a folder as one archive.

pub mod beside;
pub mod folder;
pub(crate) mod text_file;

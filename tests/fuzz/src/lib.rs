//! What the fuzz targets run; see `tests/fuzz/run`.

pub mod checks;
pub mod imports;
pub mod portal_files;
pub mod signed;
pub mod tables;

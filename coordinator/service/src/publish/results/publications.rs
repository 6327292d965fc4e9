//! An exam's numbered publications: signing one, listing and exporting them, and recovering them after a restore.

mod files;
pub(super) mod portal_file;
pub(super) mod publish;
mod take_back;
mod used_number;

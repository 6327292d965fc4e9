//! The commands that released versions proposed and this one does not, with their rules and tables.

mod by_batch;

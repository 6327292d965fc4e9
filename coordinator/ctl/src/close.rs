//! The commands that close an exam and check its answers: `exam close`, its related subcommands, and `receipt`.

pub(crate) mod closings;
pub(crate) mod receipts;

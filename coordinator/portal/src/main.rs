//! The `pariksha-portal` binary.

use std::process::ExitCode;

fn main() -> ExitCode {
    portal::cli::main_from(std::env::args_os())
}

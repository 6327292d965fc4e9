//! `pariksha-portal`: the portal's program.

use std::process::ExitCode;

fn main() -> ExitCode {
    portal::cli::main_from(std::env::args_os())
}

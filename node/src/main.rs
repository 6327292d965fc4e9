//! `pariksha-node`: the exam server's executable.

use std::process::ExitCode;

fn main() -> ExitCode {
    node::cli::main_from(std::env::args_os())
}

//! The whole system on one machine; or, as a child of itself, one of its programs.

use std::{ffi::OsString, process::ExitCode};

use local::role::Role;

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    match Role::asked_for(arguments.get(1..).unwrap_or_default()) {
        Some((role, role_arguments)) => role.play(role_arguments.into_iter()),
        None => local::cli::main_from(arguments),
    }
}

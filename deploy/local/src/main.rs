//! The `pariksha` binary. It runs the whole system on one machine or, when started as its own child process, one of the
//! system's programs.
//!
//! Only this file depends on those programs. The system tests use the [`local`] crate, so a change to the centre's code
//! does not recompile them.

use std::{ffi::OsString, process::ExitCode};

use local::role::Role;

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    let asked = Role::asked_for(arguments.get(1..).unwrap_or_default());
    let Some((role, role_arguments)) = asked.or_else(|| Role::linked_as(&arguments)) else {
        return local::cli::main_from(arguments, |arguments, refusal, advise| {
            ctl::exit_code_with(arguments, page::plain, refusal, advise)
        });
    };
    let (given, arguments) = (arguments, role.enter(role_arguments));
    match role {
        Role::Node => node::cli::main_from(arguments),
        Role::Coordinator => coordinator::cli::main_from(arguments, page::plain),
        Role::Portal => portal::cli::main_from(arguments),
        Role::Ctl => {
            let refusal = || local::cli::refusal_for_as_ctl(&given);
            ctl::exit_code_with(arguments, page::plain, refusal, || {}).into()
        }
    }
}

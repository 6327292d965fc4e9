//! Restarts the program with `exec`. The process id stays the same, so no supervisor is needed, and no sockets,
//! databases or threads survive from the previous run.

use std::{ffi::OsString, io, os::unix::process::CommandExt, path::PathBuf, process::Command};

/// The running executable itself, even if an upgrade has since replaced the file at its path.
const RUNNING_PROGRAM: &str = "/proc/self/exe";

/// Executes the program again with the same arguments, adding `variables` to its environment. Returns only on failure.
pub fn reexec(variables: &[(&str, &str)]) -> io::Error {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    let run = |program: PathBuf| {
        let mut command = Command::new(program);
        if let Some((name, rest)) = arguments.split_first() {
            command.arg0(name).args(rest);
        }
        command.envs(variables.iter().copied()).exec()
    };
    let error = run(RUNNING_PROGRAM.into());
    match std::env::current_exe() {
        // Fall back to the executable's path if /proc is not mounted.
        Ok(program) if error.kind() == io::ErrorKind::NotFound => run(program),
        _ => error,
    }
}

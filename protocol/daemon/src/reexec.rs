//! Restarts the program by `exec`: the process id stays, so no supervisor is needed, and nothing of the ended run (sockets,
//! databases, threads) is left.

use std::{ffi::OsString, io, os::unix::process::CommandExt, path::PathBuf, process::Command};

/// The program that runs, whatever lies under its name by now: an upgrade may have replaced the file.
const RUNNING_PROGRAM: &str = "/proc/self/exe";

/// Runs the program again with its arguments and these variables beside its own. Comes back only when that failed.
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
        // Only where there is no /proc.
        Ok(program) if error.kind() == io::ErrorKind::NotFound => run(program),
        _ => error,
    }
}

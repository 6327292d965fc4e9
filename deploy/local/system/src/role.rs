//! Runs this binary as one of the other programs: `pariksha as-node ARGS…` is `pariksha-node ARGS…`, and so on. Such a
//! child also exits when its parent does, because its stdin is a pipe that only the parent keeps open.

use std::{
    ffi::{OsStr, OsString},
    io::Read,
    os::unix::ffi::OsStrExt,
    path::{Path, PathBuf},
};

/// The context file of `parikshactl`, in the data directory of the demonstration and of `serve`.
pub(crate) const CONTEXT_FILE: &str = "ops.json";

/// The program that this process acts as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// Acts as `pariksha-node`, a district's exam server.
    Node,
    /// Acts as `pariksha-coordinator`, a member of the centre.
    Coordinator,
    /// Acts as `pariksha-portal`, where candidates see their answers and results.
    Portal,
    /// Acts as `parikshactl`, the operators' command line.
    Ctl,
}

/// The environment variable that tells a child that its stdin is the parent's pipe.
pub const PIPE_VARIABLE: &str = "PARIKSHA_LOCAL_CHILD";

const DATA_IS: &[u8] = b"--data=";

impl Role {
    const ALL: [Self; 4] = [Self::Node, Self::Coordinator, Self::Portal, Self::Ctl];

    pub fn argument(self) -> &'static str {
        match self {
            Self::Node => "as-node",
            Self::Coordinator => "as-coordinator",
            Self::Portal => "as-portal",
            Self::Ctl => "as-ctl",
        }
    }

    /// Returns the role that `arguments` select, if any, and the arguments for that program. `--data` may come before
    /// or after the role: `--data DIR as-node status` is `as-node status --data DIR`.
    pub fn asked_for(arguments: &[OsString]) -> Option<(Self, Vec<OsString>)> {
        let mut before = arguments.to_vec();
        let place = before
            .iter()
            .position(|argument| Self::of_argument(argument).is_some())?;
        let role = Self::of_argument(&before[place])?;
        let mut after = before.split_off(place + 1);
        before.pop();
        let data = take_data(&mut before);
        if !before.is_empty() {
            return None;
        }
        let data = take_data(&mut after).or(data);
        Some((role, role.with_data(data, after)))
    }

    /// Returns the role for a whole command line whose program is a link with that role's name, as in the container
    /// image, and the arguments for it.
    pub fn linked_as(line: &[OsString]) -> Option<(Self, Vec<OsString>)> {
        let (program, arguments) = line.split_first()?;
        let name = Path::new(program).file_name()?;
        let role = Self::ALL.into_iter().find(|role| name == role.program())?;
        Some((role, arguments.to_vec()))
    }

    fn of_argument(argument: &OsString) -> Option<Self> {
        Self::ALL.into_iter().find(|role| argument == role.argument())
    }

    fn program(self) -> &'static str {
        match self {
            Self::Node => "pariksha-node",
            Self::Coordinator => "pariksha-coordinator",
            Self::Portal => "pariksha-portal",
            Self::Ctl => "parikshactl",
        }
    }

    /// Adds the flag for the directory `data` to `arguments`. `parikshactl` has no data directory, so it gets
    /// `--context` with the context file in that directory instead.
    pub(crate) fn with_data(self, data: Option<PathBuf>, mut arguments: Vec<OsString>) -> Vec<OsString> {
        let Some(data) = data else { return arguments };
        let (place, flag, value) = match self {
            Self::Ctl => (0, "--context", data.join(CONTEXT_FILE)),
            Self::Node | Self::Coordinator | Self::Portal => (end_of_flags(&arguments), "--data", data),
        };
        arguments.splice(place..place, [flag.into(), value.into()]);
        arguments
    }

    /// Prepares this process for the role, and returns the role's full command line, including the program's name.
    pub fn enter(self, arguments: Vec<OsString>) -> Vec<OsString> {
        if std::env::var_os(PIPE_VARIABLE).is_some() {
            end_with_parent();
        }
        std::iter::once(self.program().into()).chain(arguments).collect()
    }
}

/// Returns the path of the running executable. If an upgrade or a new build has replaced the file, it returns
/// `/proc/self/exe`, so that children run the same version.
pub(crate) fn own_program() -> PathBuf {
    let file = std::env::current_exe().ok().filter(|file| file.exists());
    file.unwrap_or_else(|| "/proc/self/exe".into())
}

/// Removes `--data DIR` or `--data=DIR` from `arguments`, and returns the directory.
pub(crate) fn take_data(arguments: &mut Vec<OsString>) -> Option<PathBuf> {
    let flags = &arguments[..end_of_flags(arguments)];
    let place = flags
        .iter()
        .position(|flag| flag == "--data" || flag.as_bytes().starts_with(DATA_IS))?;
    let flag = arguments.remove(place);
    if let Some(data) = flag.as_bytes().strip_prefix(DATA_IS) {
        return Some(OsStr::from_bytes(data).into());
    }
    (place < arguments.len()).then(|| arguments.remove(place).into())
}

/// Returns the index of the first `--`, after which nothing is a flag, or the length if there is none.
fn end_of_flags(arguments: &[OsString]) -> usize {
    let end = arguments.iter().position(|argument| argument == "--");
    end.unwrap_or(arguments.len())
}

fn end_with_parent() {
    let watch = || {
        let mut rest = Vec::new();
        // This returns when the parent closes the pipe or dies.
        let _ = std::io::stdin().read_to_end(&mut rest);
        let _ = rustix::process::kill_process(rustix::process::getpid(), rustix::process::Signal::TERM);
    };
    // If the thread cannot be spawned, the child still works, but would outlive a killed parent.
    let _ = std::thread::Builder::new()
        .name("parent-watch".into())
        .spawn(watch);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked_for(line: &str) -> Option<(Role, String)> {
        let arguments: Vec<OsString> = line.split(' ').map(OsString::from).collect();
        let (role, role_arguments) = Role::asked_for(&arguments)?;
        let role_arguments: Vec<&str> = role_arguments
            .iter()
            .filter_map(|argument| argument.to_str())
            .collect();
        Some((role, role_arguments.join(" ")))
    }

    #[test]
    fn the_data_directory_may_stand_on_either_side_of_the_role() {
        for line in [
            "--data D as-node status",
            "--data=D as-node status",
            "as-node status --data D",
        ] {
            assert_eq!(
                asked_for(line),
                Some((Role::Node, "status --data D".into())),
                "{line}"
            );
        }
        for line in [
            "--data D as-ctl status",
            "as-ctl status --data D",
            "as-ctl --data=D status",
        ] {
            assert_eq!(
                asked_for(line),
                Some((Role::Ctl, "--context D/ops.json status".into())),
                "{line}"
            );
        }
        let nearer = asked_for("--data D as-coordinator run --data D/coordinator-1");
        assert_eq!(
            nearer,
            Some((Role::Coordinator, "run --data D/coordinator-1".into()))
        );
    }

    #[test]
    fn a_link_with_a_programs_name_is_that_program() {
        let linked = |program: &str| Role::linked_as(&[program.into(), "status".into()]);
        assert_eq!(
            linked("/usr/bin/pariksha-node"),
            Some((Role::Node, vec!["status".into()]))
        );
        assert_eq!(linked("/srv/parikshactl/pariksha"), None);
    }

    #[test]
    fn a_program_gets_its_own_arguments_as_they_stand() {
        let role_arguments = |line| asked_for(line).map(|(_, role_arguments)| role_arguments);
        assert_eq!(
            role_arguments("as-ctl --json status").as_deref(),
            Some("--json status")
        );
        assert_eq!(
            role_arguments("--data D as-node photos add -- --data").as_deref(),
            Some("photos add --data D -- --data")
        );
        assert_eq!(role_arguments("ctl paper import as-node"), None);
        assert_eq!(role_arguments("--data D status"), None);
    }
}

//! Decides whether the node restarts by re-executing itself, and does so. Called by `run` after everything has stopped.

use daemon::reexec;

use super::Failure;

/// The maximum number of consecutive restarts because of a forked log (one with a conflicting history elsewhere). More
/// forks than this cannot be the disk's fault, so a person must investigate.
const FORKS_MAX: u32 = 20;

/// The environment variable that carries the number of fork restarts across `exec`.
const BEGAN_ANEW: &str = "PARIKSHA_BEGAN_ANEW";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RestartReason {
    /// The centre or a peer has a conflicting history of this log, so a new log is needed.
    Forked,
    /// The log's files were deleted and have been restored.
    Deleted,
    /// The nightly log rotation is due.
    NewDay,
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Reasons {
    pub(super) forked: bool,
    pub(super) deleted: bool,
    pub(super) new_day: bool,
}

/// Returns the most important reason to restart, if any. A request to stop takes precedence, and the new log then
/// begins at the next start.
pub(super) fn why(reasons: Reasons, was_asked_to_stop: bool) -> Option<RestartReason> {
    let whys = [
        (reasons.forked, RestartReason::Forked),
        (reasons.deleted, RestartReason::Deleted),
        (reasons.new_day, RestartReason::NewDay),
    ];
    let why = whys.into_iter().find(|(holds, _)| *holds);
    why.filter(|_| !was_asked_to_stop).map(|(_, why)| why)
}

/// Re-executes the program. Returns only if that fails, or after more than [`FORKS_MAX`] consecutive restarts for a
/// forked log.
pub(super) fn begin(why: RestartReason) -> Failure {
    let forks = match (why, std::env::var(BEGAN_ANEW)) {
        (RestartReason::Forked, Ok(before)) => before.parse().unwrap_or(0) + 1,
        (RestartReason::Forked, Err(_)) => 1,
        // A restart for any other reason resets the count of forks.
        (RestartReason::NewDay | RestartReason::Deleted, _) => 0,
    };
    if forks > FORKS_MAX {
        return anyhow::anyhow!(
            "the log was forked {FORKS_MAX} times since this process was started: another machine writes under this exam server's identity; stop it"
        )
        .into();
    }
    tracing::warn!(?why, forks, "the node starts again with a new log");
    daemon::telemetry::flush();
    let error = reexec(&[(BEGAN_ANEW, &forks.to_string())]);
    anyhow::Error::new(error)
        .context("the exam server cannot start itself again; start it")
        .into()
}

#[cfg(test)]
mod tests {
    use std::{
        fs,
        process::{Command, Stdio},
    };

    use super::*;

    /// The environment variable that tells `replaced_program` whether it is in its first run or has re-executed itself.
    const RUN: &str = "PARIKSHA_TEST_ANEW";

    #[test]
    fn a_fork_goes_first_and_who_was_asked_to_stop_stops() {
        let all = Reasons {
            forked: true,
            deleted: true,
            new_day: true,
        };
        assert_eq!(why(all, false), Some(RestartReason::Forked), "forks are counted");
        let others = Reasons { forked: false, ..all };
        assert_eq!(why(others, false), Some(RestartReason::Deleted));
        let new_day = Reasons {
            deleted: false,
            ..others
        };
        assert_eq!(why(new_day, false), Some(RestartReason::NewDay));
        assert_eq!(why(Reasons::default(), false), None);
        for reasons in [all, others, new_day] {
            assert_eq!(why(reasons, true), None);
        }
    }

    /// A helper process and not a real test: it replaces its own executable while running, and then re-executes itself.
    #[test]
    fn replaced_program() {
        match std::env::var(RUN).as_deref() {
            Ok("first") => {
                let own = std::env::current_exe().unwrap();
                fs::remove_file(&own).unwrap();
                fs::write(&own, "an upgrade that is half written").unwrap();
                panic!("not run again: {}", reexec(&[(RUN, "second")]));
            }
            Ok("second") => println!("\nbegan anew"),
            _ => {}
        }
    }

    #[test]
    fn a_program_whose_file_was_replaced_begins_anew_all_the_same() {
        let own = std::env::current_exe().unwrap();
        let place = tempfile::tempdir_in(own.parent().unwrap()).unwrap();
        let program = place.path().join("program");
        fs::hard_link(&own, &program).unwrap();
        let arguments = [
            "--exact",
            "cli::restart::tests::replaced_program",
            "--nocapture",
            "--test-threads=1",
        ];
        let run = Command::new(&program)
            .args(arguments)
            .env(RUN, "first")
            .stderr(Stdio::inherit())
            .output()
            .unwrap();
        let message = String::from_utf8_lossy(&run.stdout);
        assert!(
            run.status.success() && message.contains("\nbegan anew"),
            "{:?}: {message}",
            run.status
        );
    }
}

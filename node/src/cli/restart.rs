//! Why the node starts again in its own process's place, and whether it does. Called by `run` when everything has ended.

use daemon::reexec;

use super::Failure;

/// So many times one process begins a new log because its own turned out to be forked; more is not the disk's doing, and
/// a person must look.
const FORKS_MAX: u32 = 20;

/// Counts them from one program to the next.
const BEGAN_ANEW: &str = "PARIKSHA_BEGAN_ANEW";

/// Why the program begins anew.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RestartReason {
    /// Somebody holds another history of its log: a new one is needed.
    Forked,
    /// Its log's files were deleted and written anew.
    Deleted,
    /// A new day needs a new log.
    NewDay,
}

/// What was found when the node ended.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Reasons {
    pub(super) forked: bool,
    pub(super) deleted: bool,
    pub(super) new_day: bool,
}

/// Whether it does. Whoever asked the process to stop meanwhile is obeyed: the new log begins at the next start.
pub(super) fn why(reasons: Reasons, was_asked_to_stop: bool) -> Option<RestartReason> {
    let whys = [
        (reasons.forked, RestartReason::Forked),
        (reasons.deleted, RestartReason::Deleted),
        (reasons.new_day, RestartReason::NewDay),
    ];
    let why = whys.into_iter().find(|(holds, _)| *holds);
    why.filter(|_| !was_asked_to_stop).map(|(_, why)| why)
}

/// Runs the program again. Comes back only when that failed.
pub(super) fn begin(why: RestartReason) -> Failure {
    let forks = match (why, std::env::var(BEGAN_ANEW)) {
        (RestartReason::Forked, Ok(before)) => before.parse().unwrap_or(0) + 1,
        (RestartReason::Forked, Err(_)) => 1,
        // A whole day went by in peace.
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

    /// Tells the test below which run of the replaced program it is.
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

    /// Not a test of its own: a program whose file is replaced while it runs and that then begins anew.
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

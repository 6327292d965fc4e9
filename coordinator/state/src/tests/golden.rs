//! Golden tests: bytes of what the centre stores and coordinators send each other. Those above a line `// Since then` were written by the
//! program of commit 13700c9.

mod acts;
mod answers;
mod commands;
mod level_eight;
mod level_five;
mod level_seven;
mod level_six;
mod rows;
mod samples;
mod subjects;

pub(crate) use samples::publication as golden_publication;
pub(crate) use subjects::Golden;

use crate::{Command, GOLDEN};

/// Returns every golden command, with every act and every subject's command wrapped as a command.
pub(crate) fn golden_commands() -> Vec<Command> {
    let plain = commands::commands().into_iter().map(|(_, command)| command);
    let acts = acts::acts()
        .into_iter()
        .map(|(_, act)| samples::decide(act, None));
    let subjects = GOLDEN.iter().flat_map(|golden| golden().commands);
    plain
        .chain(acts)
        .chain(subjects.map(|(_, command, _)| Command::Subject(command)))
        .collect()
}

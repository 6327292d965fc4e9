//! What `--help` shows in addition to each command's own text: the groups on the first screen, and the examples.

#[cfg(test)]
mod tests;

use std::{fmt::Write as _, path::Path};

use clap::{Command, CommandFactory};

use crate::arguments::Arguments;

const EXAMPLES: &str = include_str!("help/examples.txt");

/// The groups on the first screen of `--help`. Each row has the names of related commands, and their purpose.
#[rustfmt::skip]
const GROUPS: [(&str, &[(&str, &str)]); 6] = [
    ("For the board, from plan to result", &[
        ("exam", "Create an exam, draw seats, close it, publish results"),
        ("candidate", "Import applicants, make admit cards, change details"),
        ("venue", "Import exam centres and their halls"),
        ("paper", "Check, seal and release papers; correct a key"),
        ("sitting", "Plan and change sittings and resits"),
        ("approval", "Approve what another officer has asked for"),
    ]),
    ("For the board, on the exam day", &[
        ("readiness, status", "See what exam centres lack, and what happens now"),
        ("hall", "Print invigilators' codes; read the attendance"),
        ("attempt", "Let a candidate continue after handing in by mistake"),
        ("case, incident", "Read and decide what the halls report"),
    ]),
    ("For markers and the board, after the closing", &[
        ("marks", "Mark essays; decide answers under review"),
        ("portal, notice, board", "Show publications, notices and the board's contact"),
        ("objection", "Read and answer candidates' objections"),
    ]),
    ("For engineers", &[
        ("district, node", "Add districts and their exam servers"),
        ("coordinator, cluster", "Manage the main server's machines and settings"),
        ("ca, web", "Renew certificates for machines and browsers"),
        ("log", "Import and inspect the exam servers' logs of answers"),
        ("upgrade", "See all versions; finish an upgrade"),
        ("clock, zone", "Confirm one PC's time; change the time zone"),
        ("capacity", "Estimate machines, lines and cost"),
    ]),
    ("For auditors and observers", &[
        ("verify, observer", "Check a publication, and sign it"),
        ("audit, receipt", "Check who did what, and a candidate's receipt"),
    ]),
    ("For everybody", &[
        ("login, logout, whoami", "Act in your own name"),
        ("test, report", "Hold your own tests; see marks by topic"),
        ("programme, round", "Hold the same tests for one long list"),
        ("account, token", "Give people and programs access"),
        ("completion", "Complete commands in your shell"),
    ]),
];

const FOOTER: &str = "\
`parikshactl exam show NAME` always says what comes next.
`parikshactl COMMAND --help` has the flags and examples.
For scripts: --json, --version, and `parikshactl help exit-codes`.";

pub(crate) fn program() -> Command {
    let program = Arguments::command();
    let mut screen = program.get_about().map_or_default(ToString::to_string);
    screen.push_str("\nUsage: parikshactl [--context FILE] [--token-file FILE] [--json] COMMAND\n");
    for (title, rows) in GROUPS {
        let _ = writeln!(screen, "\n{title}:");
        for (names, purpose) in rows {
            let _ = writeln!(screen, "  {names:<21}  {purpose}");
        }
    }
    upkeep::examples::attach(program, EXAMPLES).override_help(format!("{screen}\n{FOOTER}"))
}

/// Prints a completion script. Hidden top-level commands are removed first, because the generator would offer them too.
pub(crate) fn print_completion(shell: clap_complete::Shell) {
    let whole = program();
    let mut listed = Command::new("parikshactl")
        .version(env!("CARGO_PKG_VERSION"))
        .args(whole.get_arguments())
        .subcommands(whole.get_subcommands().filter(|command| !command.is_hide_set()));
    clap_complete::generate(shell, &mut listed, "parikshactl", &mut std::io::stdout());
}

/// Writes a manual page for each listed command.
pub(crate) fn write_manual(folder: &Path) -> std::io::Result<()> {
    clap_mangen::generate_to(program(), folder)
}

//! The `support-bundle` command. It collects what an engineer needs to know about a machine into one text file, which
//! the sender can read first.
//!
//! It opens no log of answers, no list of candidates and no key. From the data directory, it includes only the sizes of the
//! folders.

use std::{
    fmt::{Display, Write},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use daemon::stdout;

use crate::{package::Package, system::run};

const JOURNAL_LINES_MAX: &str = "20000";

/// The log fields that may contain a candidate's number, or text that a person typed.
const PERSONAL: [&str; 5] = ["candidate", "attempt", "why", "note", "detail"];

/// The flags of `support-bundle`.
#[derive(Debug, clap::Args)]
pub struct Flags {
    /// The file to write; it must not exist
    #[arg(long, value_name = "FILE", default_value = "support.txt")]
    out: PathBuf,
}

#[derive(Debug, Default)]
pub struct Bundle(String);

impl Bundle {
    /// Appends a section with `text`, or with the error if the text could not be obtained.
    pub fn add(&mut self, title: &str, text: Result<impl Display>) {
        let text = text.map_or_else(
            |error| format!("not to be had: {error:#}"),
            |text| text.to_string(),
        );
        // Writing to a string cannot fail.
        let _ = writeln!(self.0, "===== {title}\n{}\n", text.trim_end());
    }

    /// Appends the output of system commands and the redacted journal, and writes the file.
    pub fn write(mut self, package: Package, data: &Path, flags: &Flags) -> Result<()> {
        let data = data.to_string_lossy();
        let commands: [(&str, &[&str]); 10] = [
            ("date", &["--iso-8601=seconds"]),
            ("uname", &["-a"]),
            (
                "cat",
                &[
                    "/etc/os-release",
                    "/proc/loadavg",
                    "/proc/uptime",
                    "/proc/meminfo",
                    "/etc/resolv.conf",
                ],
            ),
            ("timedatectl", &[]),
            ("ip", &["address"]),
            ("ip", &["route"]),
            ("df", &["-hT", &data]),
            ("du", &["-h", "--max-depth=1", &data]),
            ("systemctl", &["cat", package.name]),
            (
                "systemctl",
                &[
                    "show",
                    "-p",
                    "ActiveState,Result,NRestarts,ExecMainStartTimestamp,MemoryCurrent",
                    package.name,
                ],
            ),
        ];
        for (program, arguments) in commands {
            self.add(
                &format!("{program} {}", arguments.join(" ")),
                run(program, arguments),
            );
        }
        let units = format!("{}*", package.name);
        let journal = run(
            "journalctl",
            &[
                "-u",
                &units,
                "-n",
                JOURNAL_LINES_MAX,
                "-o",
                "short-iso",
                "--no-pager",
            ],
        );
        self.add("journal", journal.map(|journal| redact_personal_fields(&journal)));
        let out = flags.out.display();
        store::whole_file::create(&flags.out, self.0.as_bytes())
            .with_context(|| format!("{out} cannot be written; name another file with --out"))?;
        if let Some(user) = std::env::var("SUDO_UID").ok().and_then(|user| user.parse().ok()) {
            // Give the file to the user who ran sudo, so that they can attach it to an email. This fails harmlessly on
            // a USB drive that stores no owners.
            let _ = std::os::unix::fs::lchown(&flags.out, Some(user), None);
        }
        Ok(stdout::line(format_args!(
            "{out} is written. It is plain text, and holds no candidate's name, access code or answer, and no key."
        ))?)
    }
}

/// Truncates each journal line at its first personal field, in either the text or the JSON format. Continuation lines
/// are dropped.
fn redact_personal_fields(journal: &str) -> String {
    let lines = journal.lines().filter(|line| !line.starts_with(' ')).map(|line| {
        let marks = PERSONAL
            .iter()
            .flat_map(|field| [format!(" {field}="), format!("\"{field}\":")]);
        match marks.filter_map(|mark| line.find(&mark)).min() {
            Some(at) => format!("{} [left out]", &line[..at]),
            None => line.to_owned(),
        }
    });
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_names_a_candidate_or_was_typed_about_one_is_left_out() {
        let journal = "INFO more time sitting=1 candidate=100002 why=\"Asha fainted\"\n     in row 3\n\
                       {\"message\":\"opened again\",\"why\":\"Asha pressed submit\"}\nWARN the link ended";
        assert_eq!(
            redact_personal_fields(journal),
            "INFO more time sitting=1 [left out]\n{\"message\":\"opened again\", [left out]\nWARN the link ended"
        );
    }
}

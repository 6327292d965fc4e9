//! `support-bundle`: what an engineer needs to know of a machine, as one text that its sender can read first.
//!
//! It opens no log of answers, no roster and no key; of the data directory it has the sizes of the folders alone.

use std::{
    fmt::{Display, Write},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use daemon::stdout;

use crate::{package::Package, system::run};

/// Lines of the journal at most.
const JOURNAL_LINES_MAX: &str = "20000";

/// Fields of log lines that hold a candidate's number, or what a person typed.
const PERSONAL: [&str; 5] = ["candidate", "attempt", "why", "note", "detail"];

/// The flags of `support-bundle`.
#[derive(Debug, clap::Args)]
pub struct Flags {
    /// The file to write; it must not exist
    #[arg(long, value_name = "FILE", default_value = "support.txt")]
    out: PathBuf,
}

/// The text while it is made.
#[derive(Debug, Default)]
pub struct Bundle(String);

impl Bundle {
    /// Adds a part, or why there is none.
    pub fn add(&mut self, title: &str, text: Result<impl Display>) {
        let text = text.map_or_else(
            |error| format!("not to be had: {error:#}"),
            |text| text.to_string(),
        );
        // Writing to a string cannot fail.
        let _ = writeln!(self.0, "===== {title}\n{}\n", text.trim_end());
    }

    /// Adds what the machine says of itself, and writes the file.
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
        self.add("journal", journal.map(|journal| without_people(&journal)));
        let out = flags.out.display();
        store::whole_file::create(&flags.out, self.0.as_bytes())
            .with_context(|| format!("{out} cannot be written; name another file with --out"))?;
        if let Some(user) = std::env::var("SUDO_UID").ok().and_then(|user| user.parse().ok()) {
            // Whoever typed sudo attaches it to a mail. A stick knows no owners.
            let _ = std::os::unix::fs::lchown(&flags.out, Some(user), None);
        }
        Ok(stdout::line(format_args!(
            "{out} is written. It is plain text, and holds no candidate's name, access code or answer, and no key."
        ))?)
    }
}

/// Cuts each line off at its first personal field, in either format of the log. What goes on in a further line goes too.
fn without_people(journal: &str) -> String {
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
            without_people(journal),
            "INFO more time sitting=1 [left out]\n{\"message\":\"opened again\", [left out]\nWARN the link ended"
        );
    }
}

//! Reads the programs' `--help`. These tests do not link the centre's crates, so they ask the built program.

use std::{
    collections::BTreeMap,
    process::{Command, Output},
    sync::{Arc, Mutex},
};

use tests::binary::pariksha;

/// The installed programs, each with the word that makes `pariksha` run it.
pub(super) const PROGRAMS: [(&str, &str); 4] = [
    ("parikshactl", "as-ctl"),
    ("pariksha-node", "as-node"),
    ("pariksha-coordinator", "as-coordinator"),
    ("pariksha-portal", "as-portal"),
];

/// The heading of the flags that `parikshactl` takes everywhere.
pub(super) const GLOBAL: &str = "Options of every command";

/// One command's help.
#[derive(Default)]
pub(super) struct Help {
    /// The program and its subcommands, such as `parikshactl exam close`.
    pub(super) path: String,
    /// The paragraphs outside any list.
    pub(super) about: Vec<String>,
    pub(super) usage: String,
    pub(super) entries: Vec<Entry>,
    pub(super) examples: Vec<String>,
}

/// A row in a list of commands, arguments, flags or exit codes.
pub(super) struct Entry {
    pub(super) heading: String,
    pub(super) name: String,
    pub(super) text: String,
}

fn run(line: &str) -> Output {
    let mut words = line.split(' ');
    let program = words.next();
    let role = PROGRAMS.iter().find(|(name, _)| Some(*name) == program);
    let mut command = Command::new(pariksha());
    command.args(role.map(|(_, role)| role)).args(words);
    // Help shows the values of variables, and wraps at this width.
    command.env_clear().env("COLUMNS", "10000");
    command.output().expect("the program is built")
}

/// `None` if there is no such command, listed or hidden.
pub(super) fn of(path: &str) -> Option<Arc<Help>> {
    static READ: Mutex<BTreeMap<String, Option<Arc<Help>>>> = Mutex::new(BTreeMap::new());
    let ask = || {
        let output = run(&format!("{path} --help"));
        output
            .status
            .success()
            .then(|| Arc::new(Help::parse(path, &String::from_utf8_lossy(&output.stdout))))
    };
    READ.lock()
        .expect("no reader has panicked")
        .entry(path.to_owned())
        .or_insert_with(ask)
        .clone()
}

/// A command, followed by all that are listed below it.
pub(super) fn listed(path: &str) -> Vec<Arc<Help>> {
    let help = of(path).expect("a listed command exists");
    let below = help.commands().flat_map(|name| listed(&format!("{path} {name}")));
    std::iter::once(help.clone()).chain(below).collect()
}

pub(super) fn exit_codes() -> String {
    String::from_utf8_lossy(&run("parikshactl help exit-codes").stdout).into_owned()
}

impl Entry {
    pub(super) fn is_command(&self) -> bool {
        self.name != "help" && (self.heading == "Commands" || self.heading.starts_with("For "))
    }
}

impl Help {
    fn parse(path: &str, text: &str) -> Self {
        let mut help = Self {
            path: path.to_owned(),
            ..Self::default()
        };
        let mut heading = "";
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let trimmed = line.trim();
            if let Some(usage) = line.strip_prefix("Usage: ") {
                usage.clone_into(&mut help.usage);
            } else if !line.starts_with(' ') {
                match line.strip_suffix(':') {
                    Some(next) => heading = next,
                    None => help.about.push(line.to_owned()),
                }
            } else if heading == "Examples" {
                help.examples.push(line[2..].to_owned());
            } else if let Some(entry) = help.entries.last_mut().filter(|_| line.starts_with("        ")) {
                entry.text = format!("{} {trimmed}", entry.text).trim().into();
            } else {
                let (name, text) = trimmed.split_once("  ").unwrap_or((trimmed, ""));
                let [heading, name, text] = [heading, name, text.trim()].map(str::to_owned);
                help.entries.push(Entry { heading, name, text });
            }
        }
        help
    }

    pub(super) fn commands(&self) -> impl Iterator<Item = &str> {
        self.entries
            .iter()
            .filter(|entry| entry.is_command())
            .flat_map(|entry| entry.name.split(", "))
    }

    /// Everything but names, usage and examples.
    pub(super) fn prose(&self) -> impl Iterator<Item = &str> {
        self.about
            .iter()
            .chain(self.entries.iter().map(|entry| &entry.text))
            .map(String::as_str)
    }

    pub(super) fn flag(&self, flag: &str) -> Option<&Entry> {
        self.entries
            .iter()
            .find(|entry| entry.name.split([' ', ',', '[']).any(|word| word == flag))
    }

    /// Finds hidden flags too. The command never runs: if the flag takes the first `--help` as its value, the second remains.
    pub(super) fn accepts(&self, flag: &str) -> bool {
        let output = run(&format!("{} {flag} --help --help", self.path));
        !String::from_utf8_lossy(&output.stderr).contains(&format!("unexpected argument '{flag}'"))
    }
}

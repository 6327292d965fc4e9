//! Writes the reference of commands from the programs' help.

use super::{
    help::{self, Entry, GLOBAL, Help, PROGRAMS},
    page::anchor,
};

pub(super) const PATH: &str = "docs/reference/commands.md";

const INTRODUCTION: &str = "\
# Commands

<!-- Generated from the programs' help. Rewrite it with: PARIKSHA_UPDATE_DOCS=1 tests/run one manual:: -->

This page has the `--help` of [parikshactl](#parikshactl), [pariksha-node](#pariksha-node), [pariksha-coordinator](#pariksha-coordinator)
and [pariksha-portal](#pariksha-portal). [The local system](local-system.md) has its own page.

## parikshactl

`parikshactl` works on any computer that reaches the main server and has `ops.json`. Data goes to stdout, and everything else to stderr.
`--json` prints the results of [the API](ops-api.md). `parikshactl exam show NAME` always says what comes next.

- Where an act takes two officers, the first one's command prints a request's id and ends with exit code 0. Its JSON has `\"done\": false`.
  The second officer runs `parikshactl approval approve ID`, or the same command.
- A command asks for confirmation only in a terminal, and never with `--json`.
- A time is `now`, `+30m`, `+5d`, `14:00` or `2027-02-05T11:00` in [the installation's zone](../operating/time-zone.md), or `2027-02-05T11:00:00+05:30`.
- `1v1` is the first version of paper 1, and `1v1:17` is its question 17.";

pub(super) fn page() -> String {
    let of = |path| help::of(path).expect("the command exists");
    let (first_screen, whoami) = (of("parikshactl"), of("parikshactl whoami"));
    let mut blocks = vec![INTRODUCTION.to_owned()];
    for group in first_screen
        .entries
        .chunk_by(|one, next| one.heading == next.heading)
    {
        blocks.extend(table(&group[0].heading, &first_screen, group.iter()));
    }
    blocks.extend(table(
        GLOBAL,
        &whoami,
        whoami.entries.iter().filter(|entry| entry.heading == GLOBAL),
    ));
    let codes = help::exit_codes();
    blocks.push(format!(
        "### Exit codes\n\n```text{}\n```",
        codes.trim_start_matches("Exit codes:").trim_end()
    ));
    let all = PROGRAMS.iter().flat_map(|(program, _)| help::listed(program));
    blocks.extend(all.skip(1).flat_map(|help| section(&help)));
    blocks.join("\n\n") + "\n"
}

fn section(help: &Help) -> Vec<String> {
    let mut blocks = vec![format!(
        "#{} {}",
        "#".repeat(help.path.split(' ').count()),
        help.path
    )];
    blocks.extend(
        help.about
            .iter()
            .map(|paragraph| format!("{}.", markdown(paragraph.trim_end_matches('.')))),
    );
    if help.commands().next().is_none() {
        blocks.push(format!("```text\n{}\n```", help.usage));
    }
    let under = |headings: &'static [&str]| {
        let is_everywhere =
            |entry: &Entry| ["help", "-h, --help", "-V, --version"].contains(&entry.name.as_str());
        help.entries
            .iter()
            .filter(move |entry| headings.contains(&entry.heading.as_str()) && !is_everywhere(entry))
    };
    blocks.extend(table("command", help, under(&["Commands"])));
    blocks.extend(table("argument", help, under(&["Arguments", "Options"])));
    blocks.extend(table("exit code", help, under(&["Exit codes"])));
    if !help.examples.is_empty() {
        blocks.push(format!("```shell\n{}\n```", help.examples.join("\n")));
    }
    blocks
}

/// `None` if there are no entries.
fn table<'a>(heading: &str, help: &Help, entries: impl Iterator<Item = &'a Entry>) -> Option<String> {
    let link = |name| format!("[{name}](#{})", anchor(&format!("{} {name}", help.path)));
    let row = |entry: &'a Entry| {
        let name = if entry.is_command() {
            entry.name.split(", ").map(link).collect::<Vec<_>>().join(", ")
        } else {
            format!("`{}`", entry.name)
        };
        let cells = [name, markdown(&entry.text.replace("=]", "]"))].map(|cell| cell.replace('|', "\\|"));
        format!("| {} |", cells.join(" | "))
    };
    let rows: Vec<String> = entries.map(row).collect();
    (!rows.is_empty()).then(|| format!("| {heading} | |\n|---|---|\n{}", rows.join("\n")))
}

/// Sets the flags in a sentence as code.
fn markdown(text: &str) -> String {
    let word = |word: &str| {
        let (flag, rest) = word.split_at(word.trim_end_matches(['.', ',', ':', ';', ']']).len());
        if flag.starts_with("--") {
            format!("`{flag}`{rest}")
        } else {
            word.to_owned()
        }
    };
    let parts = text.split('`').enumerate().map(|(index, part)| match index % 2 {
        0 => part.split(' ').map(word).collect::<Vec<_>>().join(" "),
        _ => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("`")
}

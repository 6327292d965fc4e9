//! The examples at the end of a command's `--help`. Each program keeps them in a text file, with one whole command on each line.

use std::ffi::OsString;

use clap::{Command, FromArgMatches};

/// Adds each line of `examples` to the help of the subcommand that it runs.
pub fn attach(program: Command, examples: &str) -> Command {
    let path = program.get_name().to_owned();
    attach_below(program, &path, examples)
}

fn attach_below(command: Command, path: &str, examples: &str) -> Command {
    if command.has_subcommands() {
        return command.mut_subcommands(|child| {
            let path = format!("{path} {}", child.get_name());
            attach_below(child, &path, examples)
        });
    }
    let runs_this = |line: &&str| {
        let rest = line.trim_start_matches("sudo ").strip_prefix(path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    let own: Vec<String> = examples.lines().filter(runs_this).map(fold).collect();
    if own.is_empty() {
        return command;
    }
    command.after_help(format!("Examples:\n{}", own.join("\n")))
}

/// Breaks a long example before a flag, with a backslash as the shell needs. Clap would wrap it without the backslash.
fn fold(example: &str) -> String {
    const COLUMNS_MAX: usize = 74;
    let mut parts = example.split(" --");
    let mut text = format!("  {}", parts.next().unwrap_or_default());
    for flag in parts {
        let line = text.lines().last().unwrap_or_default();
        let fits = line.chars().chain(flag.chars()).count() <= COLUMNS_MAX;
        text.push_str(if fits { " --" } else { " \\\n      --" });
        text.push_str(flag);
    }
    text
}

/// Like [`clap::Parser::try_parse_from`], but for a `program` to which examples were attached.
pub fn parse<T: FromArgMatches>(
    program: Command,
    arguments: impl IntoIterator<Item = OsString>,
) -> Result<T, clap::Error> {
    T::from_arg_matches(&program.try_get_matches_from(arguments)?)
}

/// Returns the examples that `program` fails to parse, each with its error. Double quotes are the only shell syntax
/// that examples may use.
pub fn refused(program: &Command, examples: &str) -> Vec<String> {
    let mut program = program.clone();
    let refusal = |line: &str| {
        let parts = line.trim_start_matches("sudo ").split('"').enumerate();
        let words = parts.flat_map(|(index, part)| match index % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        });
        let error = program.try_get_matches_from_mut(words).err()?;
        Some(format!("{line}: {error}"))
    };
    examples
        .lines()
        .filter(|line| !line.is_empty())
        .filter_map(refusal)
        .collect()
}

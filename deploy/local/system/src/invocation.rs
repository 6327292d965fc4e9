//! Builds the command line with which a person can call this program. Messages that suggest a command use it, so that
//! the command works both in a checkout, through cargo, and in an installation.

use std::path::{Path, PathBuf};

use upkeep::Package;

/// The demonstration's default data directory.
pub(crate) const DATA_DEFAULT: &str = "data/local";

pub(crate) const PACKAGE: Package = Package::ONE_PC;

/// Returns the service's data directory if this program was installed from the Debian package.
pub(crate) fn packaged_data() -> Option<PathBuf> {
    let program = std::env::current_exe().ok()?;
    (program == Path::new("/usr/bin/pariksha")).then(|| PACKAGE.data.into())
}

/// Returns the command line that runs `command` on the system in `data`. An empty `command` starts the system.
pub(crate) fn to_type(data: &Path, command: &str) -> String {
    if packaged_data().as_deref() == Some(data) {
        // With the package, the service runs `serve`, and people start the service with `setup`.
        return format!(
            "sudo pariksha {}",
            if command == "serve" { "setup" } else { command }
        );
    }
    let name = "pariksha";
    // `cargo run` sets this variable for the program that it starts.
    if std::env::var_os("CARGO_PKG_NAME").is_some_and(|package| package == name) {
        let program = std::env::current_exe().unwrap_or_default();
        return line(&cargo_run(&program), data, command);
    }
    let called = std::env::args_os().next().unwrap_or_else(|| name.into());
    line(&quoted(&called.to_string_lossy()), data, command)
}

/// Returns the `cargo run` command that starts `program`, inferring the profile from the program's folder.
fn cargo_run(program: &Path) -> String {
    let folder = program.parent().and_then(Path::file_name);
    match folder.and_then(|name| name.to_str()) {
        None | Some("debug") => "cargo run --".to_owned(),
        Some("release") => "cargo run --release --".to_owned(),
        Some(profile) => format!("cargo run --profile {} --", quoted(profile)),
    }
}

fn line(program: &str, data: &Path, command: &str) -> String {
    let mut words = vec![program.to_owned()];
    if data != Path::new(DATA_DEFAULT) {
        words.extend(["--data".to_owned(), quoted(&data.to_string_lossy())]);
    }
    words.push(command.to_owned());
    words.join(" ").trim_end().trim_end_matches(" --").to_owned()
}

/// Quotes `word`, if necessary, so that a shell reads it as one word.
fn quoted(word: &str) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || "/._-+=:@%,~".contains(character);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cargo_is_named_with_the_profile_that_built_the_program() {
        let typed = ["debug", "release", "dist"]
            .map(|folder| cargo_run(&Path::new("target").join(folder).join("pariksha")));
        assert_eq!(
            typed,
            [
                "cargo run --",
                "cargo run --release --",
                "cargo run --profile dist --"
            ]
        );
    }

    #[test]
    fn a_line_can_be_typed_as_it_stands() {
        let usual = Path::new(DATA_DEFAULT);
        let cases = [
            ("pariksha", usual, "status", "pariksha status"),
            ("pariksha", Path::new("/srv/a"), "", "pariksha --data /srv/a"),
            (
                "pariksha",
                Path::new("it's here"),
                "status",
                r"pariksha --data 'it'\''s here' status",
            ),
            ("cargo run --release --", usual, "", "cargo run --release"),
            (
                "cargo run --release --",
                Path::new("d"),
                "status",
                "cargo run --release -- --data d status",
            ),
        ];
        for (program, data, command, expected) in cases {
            assert_eq!(line(program, data, command), expected);
        }
    }
}

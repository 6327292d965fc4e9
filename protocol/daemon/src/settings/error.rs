//! Configuration errors, worded for the person who has to fix them.

use std::io;
use std::path::{Path, PathBuf};

use figment::error::Kind;

use super::{FILE_BYTES_MAX, Origin};

#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    #[error("cannot read the configuration file {}: {source}", path.display())]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("the configuration file {} is larger than {FILE_BYTES_MAX} bytes; is it the right file?", path.display())]
    TooLarge { path: PathBuf },
    /// The file is not valid TOML. The offending line is not quoted, because it may contain a secret.
    #[error("{} is not valid TOML at line {line}, column {column}: {problem}", path.display())]
    Syntax {
        path: PathBuf,
        /// The line number, counted from 1.
        line: usize,
        /// The column in characters, counted from 1.
        column: usize,
        problem: String,
    },
    #[error("the environment variable {variable} is not valid UTF-8")]
    NotText {
        /// The variable's name; its value is left out, as it may be a secret.
        variable: String,
    },
    #[error("unknown setting \"{key}\" ({origin}); the settings there are: {}", known.join(", "))]
    UnknownKey {
        /// The setting's full name, with dots between its sections.
        key: String,
        origin: Origin,
        /// The keys that are valid in the same section.
        known: Vec<String>,
    },
    #[error("the setting \"{key}\" has no default and must be set")]
    Missing {
        /// The setting's full name, with dots between its sections.
        key: String,
    },
    #[error("the setting \"{key}\" ({origin}) is not valid: {problem}")]
    Invalid {
        /// The setting's full name, with dots between its sections.
        key: String,
        origin: Origin,
        /// What is wrong with the value. The value itself is omitted if it is a secret.
        problem: String,
    },
    /// The built-in defaults cannot be serialised as a struct, which is a programming error.
    #[error("the built-in settings cannot be used: {0}")]
    Defaults(String),
}

impl SettingsError {
    pub(super) fn syntax(path: &Path, text: &str, error: &toml::de::Error) -> Self {
        let start = error.span().map_or(0, |span| span.start);
        let before = text.get(..start).unwrap_or("");
        let last_line = before.rsplit('\n').next().unwrap_or("");
        Self::Syntax {
            path: path.to_owned(),
            line: before.matches('\n').count() + 1,
            column: last_line.chars().count() + 1,
            problem: error.message().to_owned(),
        }
    }

    pub(super) fn of_value(
        error: &figment::Error,
        origin_of: impl Fn(&str) -> Origin,
        is_secret: impl Fn(&str) -> bool,
    ) -> Self {
        let at = error.path.join(".");
        match &error.kind {
            Kind::UnknownField(name, known) => {
                let key = below(&at, name);
                let known = known.iter().map(|&word| word.to_owned()).collect();
                Self::UnknownKey {
                    origin: origin_of(&key),
                    key,
                    known,
                }
            }
            Kind::MissingField(name) => Self::Missing {
                key: below(&at, name),
            },
            kind => {
                let problem = if is_secret(&at) {
                    without_value(kind)
                } else {
                    kind.to_string()
                };
                Self::Invalid {
                    origin: origin_of(&at),
                    key: at,
                    problem,
                }
            }
        }
    }
}

/// Appends `name` to the dotted `path`, unless the path already ends in it.
fn below(path: &str, name: &str) -> String {
    match path.rsplit('.').next() {
        Some(last) if last == name => path.to_owned(),
        _ if path.is_empty() => name.to_owned(),
        _ => format!("{path}.{name}"),
    }
}

fn without_value(kind: &Kind) -> String {
    match kind {
        Kind::InvalidType(_, expected)
        | Kind::InvalidValue(_, expected)
        | Kind::InvalidLength(_, expected) => {
            format!("expected {expected} (the value is a secret and not shown)")
        }
        _ => "the value is not accepted (it is a secret and not shown)".to_owned(),
    }
}

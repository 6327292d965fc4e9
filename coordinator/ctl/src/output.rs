//! What a person or a script sees: tables or JSON on stdout, notes, progress and failures on stderr.

use std::{fmt::Write as _, io::IsTerminal, time::Duration};

use comfy_table::{Table, presets};
use daemon::telemetry::say;
use indicatif::{ProgressBar, ProgressStyle};
use ops_api::InputError;
use protocol::wording::and_more;
use serde::Serialize;

use super::failure::Failure;

/// Work that takes longer shows that it goes on.
const QUIET: Duration = Duration::from_secs(2);
const TICK: Duration = Duration::from_millis(120);
/// Lines with errors that are shown to a person; JSON has all.
const ERRORS_SHOWN_MAX: usize = 50;

/// The two streams in the form that was asked for.
pub(super) struct Output {
    json: bool,
}

impl Output {
    pub(super) fn new(json: bool) -> Self {
        Self { json }
    }

    /// Whether JSON was asked for.
    pub(super) fn is_json(&self) -> bool {
        self.json
    }

    /// Data: the value as JSON, or the table that is made of it.
    pub(super) fn show<T: Serialize>(
        &self,
        value: &T,
        table: impl FnOnce(&T) -> String,
    ) -> Result<(), Failure> {
        let text = if self.json {
            escaped(serde_json::to_string_pretty(value).map_err(|error| Failure::Other(error.to_string()))?)
        } else {
            table(value)
        };
        self.data(format!("{}\n", text.trim_end()).as_bytes())
    }

    /// Data as it is. A reader that has gone away is no failure.
    #[expect(clippy::unused_self, reason = "all output goes through here")]
    pub(super) fn data(&self, bytes: &[u8]) -> Result<(), Failure> {
        daemon::stdout::bytes(bytes).map_err(|error| Failure::Other(error.to_string()))
    }

    /// A remark for a person.
    pub(super) fn note(&self, text: &str) {
        if !self.json {
            say(format_args!("{text}"));
        }
    }

    /// A warning on stderr. `--json` does not hide it: a script's log must show it too.
    #[expect(clippy::unused_self, reason = "all output goes through here")]
    pub(super) fn warn(&self, text: &str) {
        say(format_args!("WARNING: {text}"));
    }

    /// Asks a person; nobody who could answer means yes, as scripts expect.
    pub(super) fn agreed(&self, question: &str) -> bool {
        if !self.can_ask() {
            return true;
        }
        let answer = self.ask(&format!("{question} [y/N] ")).unwrap_or_default();
        matches!(answer.to_lowercase().as_str(), "y" | "yes")
    }

    /// The line that a person types; `None` where nobody could answer, or the input has ended.
    pub(super) fn ask(&self, prompt: &str) -> Option<String> {
        if !self.can_ask() {
            return None;
        }
        eprint!("{prompt}");
        let mut answer = String::new();
        let read = std::io::stdin().read_line(&mut answer).ok()?;
        (read > 0).then(|| answer.trim().to_owned())
    }

    fn can_ask(&self) -> bool {
        !self.json && std::io::stdin().is_terminal() && std::io::stderr().is_terminal()
    }

    /// Lines about an input, under a heading; nothing where there are none.
    pub(super) fn list(&self, heading: &str, errors: &[InputError]) {
        if !errors.is_empty() {
            self.note(heading);
            self.input_errors(errors);
        }
    }

    fn input_errors(&self, errors: &[InputError]) {
        self.all_input_errors(&errors[..errors.len().min(ERRORS_SHOWN_MAX)]);
        if errors.len() > ERRORS_SHOWN_MAX {
            say(format_args!(
                "  {} (--json lists all)",
                and_more(errors.len() - ERRORS_SHOWN_MAX)
            ));
        }
    }

    /// The questions that a command left out, under a heading. None is omitted: the command has succeeded, and nobody runs it again.
    pub(super) fn left_out(&self, heading: &str, errors: &[InputError]) {
        if !errors.is_empty() {
            self.note(heading);
            self.all_input_errors(errors);
        }
    }

    #[expect(clippy::unused_self, reason = "all output goes through here")]
    fn all_input_errors(&self, errors: &[InputError]) {
        for error in errors {
            let place = match (error.line, error.column.as_str()) {
                (0, _) => String::new(),
                (line, "") => format!("line {line}: "),
                (line, column) => format!("line {line}, {column}: "),
            };
            say(format_args!("  {place}{}", error.problem));
        }
    }

    /// Says why the command failed; with `--json` also as an object on stdout.
    pub(super) fn failure(&self, failure: &Failure) {
        // Its report ends with the counts, and nothing may follow them.
        if matches!(failure, Failure::Differs(_)) {
            return;
        }
        say(format_args!("parikshactl: {failure}"));
        let errors = match failure {
            Failure::Input { errors, .. } | Failure::LinesRefused { errors, .. } => errors.as_slice(),
            Failure::Refused(problem) => problem.errors.as_slice(),
            _ => &[],
        };
        self.input_errors(errors);
        // The report itself was the data already.
        if self.json
            && !matches!(
                failure,
                Failure::Unbalanced(_)
                    | Failure::NotReady(_)
                    | Failure::Check(_)
                    | Failure::Faults(_)
                    | Failure::Portals(_)
                    | Failure::UnreadableLists(_)
            )
        {
            let value = serde_json::json!({
                "error": { "exit_code": failure.exit_code(), "message": failure.to_string(), "errors": errors },
            });
            let _ = self.data(format!("{value:#}\n").as_bytes());
        }
    }

    /// Runs a piece of work; after two seconds a spinner says that it goes on.
    pub(super) async fn spin<T>(&self, what: &str, work: impl Future<Output = T>) -> T {
        let mut work = std::pin::pin!(work);
        tokio::select! {
            done = &mut work => return done,
            () = tokio::time::sleep(QUIET) => {}
        }
        let spinner = self.bar(None, what);
        spinner.enable_steady_tick(TICK);
        let done = work.await;
        spinner.finish_and_clear();
        done
    }

    /// A progress bar over a known amount; hidden where nobody looks.
    pub(super) fn bar(&self, length: Option<u64>, what: &str) -> ProgressBar {
        if self.json || !std::io::stderr().is_terminal() {
            return ProgressBar::hidden();
        }
        let (bar, template) = match length {
            Some(length) => (ProgressBar::new(length), "{msg} [{bar:30}] {pos}/{len} {eta}"),
            None => (ProgressBar::new_spinner(), "{spinner} {msg} {elapsed}"),
        };
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        bar.with_message(what.to_owned())
    }
}

/// Somebody else's text on one line, so that it can neither steer the terminal nor turn the words around it.
pub(super) fn printable(text: &str) -> String {
    text.replace(steers, " ")
}

/// Somebody else's text of several lines. Each is marked, so that none can pass for one of ours.
pub(super) fn quoted(text: &str) -> impl Iterator<Item = String> {
    let lines = text.lines().map(printable).filter(|line| !line.trim().is_empty());
    lines.map(|line| format!("  | {}", line.trim()))
}

/// Control characters, line separators, and the marks, overrides and isolates of direction. The joiners are part of Indian spellings.
fn steers(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The same JSON value, fit for a terminal too: `serde_json` escapes only the control characters below the space.
fn escaped(json: String) -> String {
    let is_raw = |letter: char| letter != '\n' && steers(letter);
    if !json.contains(is_raw) {
        return json;
    }
    let mut text = String::with_capacity(json.len());
    for letter in json.chars() {
        if is_raw(letter) {
            let _ = write!(text, "\\u{:04x}", u32::from(letter));
        } else {
            text.push(letter);
        }
    }
    text
}

/// A table with this header.
pub(super) fn table(header: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut table = Table::new();
    table
        .load_preset(presets::UTF8_HORIZONTAL_ONLY)
        .set_header(header.iter().copied());
    for row in rows {
        table.add_row(row);
    }
    table.trim_fmt()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_keeps_its_value_and_steers_no_terminal() {
        let texts = ["a\u{1b}\u{7f}\u{9b}\\\u{202e}\n\u{200f}b"];
        let json = escaped(serde_json::to_string_pretty(&texts).unwrap());
        assert!(
            json.chars()
                .all(|letter| letter == '\n' || (' '..='~').contains(&letter))
        );
        assert_eq!(serde_json::from_str::<[String; 1]>(&json).unwrap(), texts);
    }
}

//! All output of `parikshactl`: tables or JSON on stdout, and notes, progress and failures on stderr.

use std::{fmt::Write as _, io::IsTerminal, time::Duration};

use comfy_table::{ContentArrangement, Table, presets};
use daemon::telemetry::say;
use indicatif::{ProgressBar, ProgressStyle};
use ops_api::InputError;
use protocol::wording::and_more;
use serde::Serialize;

use super::failure::Failure;

/// How long work may take before a spinner appears.
const QUIET: Duration = Duration::from_secs(2);
const TICK: Duration = Duration::from_millis(120);
/// The maximum number of input errors printed as text. `--json` prints all of them.
const ERRORS_SHOWN_MAX: usize = 50;

pub(super) struct Output {
    json: bool,
}

impl Output {
    pub(super) fn new(json: bool) -> Self {
        Self { json }
    }

    pub(super) fn is_json(&self) -> bool {
        self.json
    }

    /// Prints a command's result on stdout: `value` as JSON with `--json`, and otherwise the text that `table` makes of
    /// it.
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

    /// Says so if a set-up command had nothing to do. Its JSON has the field `changed` instead.
    pub(super) fn note_unless(&self, is_changed: bool) {
        if !is_changed {
            self.note(upkeep::outcome::UNCHANGED);
        }
    }

    /// Writes raw bytes to stdout. A closed pipe is not an error.
    #[expect(clippy::unused_self, reason = "all output goes through here")]
    pub(super) fn data(&self, bytes: &[u8]) -> Result<(), Failure> {
        daemon::stdout::bytes(bytes).map_err(|error| Failure::Other(error.to_string()))
    }

    /// Prints a remark on stderr, unless `--json` was given.
    pub(super) fn note(&self, text: &str) {
        if !self.json {
            say(format_args!("{text}"));
        }
    }

    /// Prints a warning on stderr, even with `--json`, because a script's log must show it too.
    #[expect(clippy::unused_self, reason = "all output goes through here")]
    pub(super) fn warn(&self, text: &str) {
        say(format_args!("WARNING: {text}"));
    }

    /// Asks a yes-or-no question. Returns `true` without asking if there is no terminal or `--json` was given, as
    /// scripts expect.
    pub(super) fn agreed(&self, question: &str) -> bool {
        !self.can_ask() || self.said_yes(question)
    }

    /// Like [`Self::agreed`], but returns false if nobody can be asked.
    pub(super) fn said_yes(&self, question: &str) -> bool {
        let answer = self.ask(&format!("{question} [y/N] ")).unwrap_or_default();
        matches!(answer.to_lowercase().as_str(), "y" | "yes")
    }

    /// Prompts for a line. Returns `None` without a terminal, with `--json`, or at the end of the input.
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

    /// Prints the first [`ERRORS_SHOWN_MAX`] of `errors` under `heading`. Prints nothing if there are none.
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

    /// Prints all of `errors` under `heading`: the questions that a command skipped. The list is never shortened,
    /// because the command has succeeded and nobody will run it again.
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

    /// Prints why the command failed on stderr. With `--json`, it also prints an error object on stdout.
    pub(super) fn failure(&self, failure: &Failure) {
        // The conformance report must end with its counts, so print nothing after it.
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
        // For these failures the report has already been printed as the JSON output.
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

    /// Awaits `work`, showing a spinner labelled `what` after two seconds.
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

    /// Creates a progress bar, or a spinner if `length` is `None`. It is hidden with `--json` or without a terminal.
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

/// Sanitises untrusted text for one line of output, so that it can neither control the terminal nor reverse the
/// direction of the text around it.
pub(super) fn printable(text: &str) -> String {
    text.replace(is_unsafe_for_terminal, " ")
}

/// Sanitises untrusted text of several lines. Each line is marked with a bar, so that it cannot be mistaken for the
/// program's own output.
pub(super) fn quoted(text: &str) -> impl Iterator<Item = String> {
    let lines = text.lines().map(printable).filter(|line| !line.trim().is_empty());
    lines.map(|line| format!("  | {}", line.trim()))
}

/// Returns whether `letter` is a control character, a line separator, or a bidirectional mark, override or isolate.
/// Zero-width joiners are allowed, because Indian scripts need them.
fn is_unsafe_for_terminal(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Escapes the characters in `json` that could control a terminal, without changing its value. `serde_json` escapes
/// only the control characters below the space.
fn escaped(json: String) -> String {
    let is_raw = |letter: char| letter != '\n' && is_unsafe_for_terminal(letter);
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

pub(super) fn table(header: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    filled_table(header, rows).trim_fmt()
}

/// Like [`table`], for cells with sentences, which are wrapped to the width of a terminal.
pub(super) fn wrapped_table(header: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut table = filled_table(header, rows);
    table.set_content_arrangement(ContentArrangement::Dynamic);
    table.trim_fmt()
}

fn filled_table(header: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> Table {
    let mut table = Table::new();
    table
        .load_style(presets::UTF8_HORIZONTAL_ONLY)
        .set_header(header.iter().copied());
    for row in rows {
        table.add_row(row);
    }
    table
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

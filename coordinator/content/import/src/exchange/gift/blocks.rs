//! Splits a GIFT file into categories and blocks of one question each. Comments are removed, and line numbers are kept.
//! A block ends at a blank line, at a category, or where the line after its answers begins with a `::name::`.

use std::iter::Peekable;

use super::{
    formulas,
    rich::unescaped,
    starts::{after_category, begins_with_name, has_question},
};

pub(super) enum Entry {
    /// The category of the questions that follow.
    Category(String),
    Question(Block),
}

/// The lines of one question, or of several if the blank line between them is missing.
#[derive(Default)]
pub(super) struct Block {
    /// The block's lines, without comments.
    pub(super) text: String,
    /// For each line, its byte offset in `text` and its line number in the file.
    lines: Vec<(usize, u64)>,
    /// The values of `[tag:…]` in comments.
    pub(super) tags: Vec<String>,
    /// The value of `[marks:…]` in a comment. This is Pariksha's own extension.
    pub(super) marks: Option<String>,
    /// The line of a comment between the question's text and its answers, which may be a line of a program.
    pub(super) comment_in_text: Option<u64>,
    last_brace: Option<char>,
}

const TAGS_MAX: usize = 50;
/// The maximum length of a question's name in a message.
const NAME_CHARS: usize = 60;

pub(super) fn entries(text: &str) -> impl Iterator<Item = Entry> {
    // Concatenated files have a byte order mark where each of them began.
    let lines = text
        .lines()
        .map(|line| line.trim_start_matches(['\u{feff}', '\u{200b}']));
    Entries {
        lines: (1..).zip(lines).peekable(),
        comments: Vec::new(),
    }
}

struct Entries<'a, Lines: Iterator> {
    lines: Peekable<Lines>,
    /// Comments not yet assigned to a question. They go to the question on the next line or, if there is none, to the
    /// question above them.
    comments: Vec<&'a str>,
}

impl<'a, Lines: Iterator<Item = (u64, &'a str)>> Iterator for Entries<'a, Lines> {
    type Item = Entry;

    fn next(&mut self) -> Option<Entry> {
        let mut block = Block::default();
        while let Some(&(number, line)) = self.lines.peek() {
            let category = category_of(line);
            let has_text = !block.lines.is_empty();
            if has_text && (category.is_some() || (block.last_brace == Some('}') && begins_with_name(line))) {
                return Some(Entry::Question(block));
            }
            self.lines.next();
            if let Some(category) = category {
                return Some(Entry::Category(category.to_owned()));
            } else if let Some(comment) = line.trim_start().strip_prefix("//") {
                let is_in_text =
                    has_text && block.last_brace.is_none() && !block.text.trim_end().ends_with("::");
                if is_in_text
                    && !["[id:", "[tag:", "[marks:"]
                        .iter()
                        .any(|mark| comment.contains(mark))
                {
                    block.comment_in_text.get_or_insert(number);
                    // The workbook to correct must show the line.
                    block.push(number, &line.replace('{', r"\{").replace('}', r"\}"));
                }
                self.comments.push(comment);
            } else if !line.trim().is_empty() {
                block.take_comments(&mut self.comments);
                block.push(number, &formulas::escape(&line.replacen(r"\//", "//", 1)));
            } else if has_text {
                break;
            } else {
                self.comments.clear();
            }
        }
        block.take_comments(&mut self.comments);
        (!block.lines.is_empty()).then_some(Entry::Question(block))
    }
}

/// Returns the category that `line` declares, if any. A line that also contains a question is no category: it is parsed
/// as a question, and refused.
fn category_of(line: &str) -> Option<&str> {
    let line = line.trim();
    let name = after_category(line).or_else(|| line.strip_prefix("$CATEGORY "))?;
    (!has_question(name)).then(|| name.trim())
}

impl Block {
    fn push(&mut self, number: u64, line: &str) {
        if !self.lines.is_empty() {
            self.text.push('\n');
        }
        self.lines.push((self.text.len(), number));
        self.text.push_str(line);
        let braces = unescaped(line).filter(|(_, character)| matches!(character, '{' | '}'));
        self.last_brace = braces.last().map(|(_, last)| last).or(self.last_brace);
    }

    fn take_comments(&mut self, comments: &mut Vec<&str>) {
        let marks = comments.drain(..).flat_map(|comment| comment.split('[').skip(1));
        for mark in marks.filter_map(|mark| mark.split(']').next()) {
            match mark.split_once(':') {
                Some(("marks", value)) => self.marks = Some(value.trim().to_owned()),
                Some(("tag", value)) if self.tags.len() < TAGS_MAX => self.tags.push(value.trim().to_owned()),
                Some(_) | None => {}
            }
        }
    }

    /// Returns the file's line number for the byte offset `place` in `text`.
    pub(super) fn line_at(&self, place: usize) -> u64 {
        let begun = self.lines.partition_point(|(start, _)| *start <= place);
        self.lines[..begun].last().map_or(0, |(_, number)| *number)
    }

    /// Returns how messages refer to the question at byte offset `place`: by its name, or by the beginning of its text.
    pub(super) fn name_at(&self, place: usize) -> String {
        let text = self.text[place..].trim_start().trim_start_matches("::");
        let line = text.chars().take_while(|letter| *letter != '\n');
        let line: String = line.take(NAME_CHARS).collect();
        line.split("::").next().unwrap_or_default().trim_end().to_owned()
    }
}

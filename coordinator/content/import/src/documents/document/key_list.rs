//! Parses lists of keys that are separate from their questions: `1. b  2. c`, or a table that runs down or across.

use std::collections::BTreeMap;

use super::{
    kinds::{Heading, Kind, key_in, lone_name},
    labels::{Label, Name, name_at},
    note::Note,
    serials::holds_cells_of_questions,
    tables::is_number_header,
    words::{self, after_word, is_separator},
};
use crate::{
    digits::digit,
    documents::{
        blocks::{Block, Line, Style, is_blank, lines, text_of},
        decisions::Decision,
    },
    drafts::DRAFTS_MAX,
    fault::excerpt,
};

/// The maximum size of a list of keys, including its explanations.
const LIST_BYTES_MAX: usize = 1024 * 1024;

pub(super) const POWER: &str =
    "its key has a power, which candidates cannot type; write it as they should, e.g. `x^2`";

#[derive(Clone)]
pub(super) struct Entry {
    /// The heading above the entry, as an index into [`KeyList::headings`].
    heading: Option<usize>,
    number: u16,
    key: Written,
    /// The index of the entry's line.
    at: usize,
}

/// A key as it is written, or the reason why it is unusable.
pub(super) type Written = Result<String, String>;

/// A line, or a row of a table with tabs between its cells.
struct Row<'a> {
    text: String,
    lines: Vec<&'a Line>,
    /// Whether `text` is the remainder of a title line, after words such as `Answer key`.
    is_title: bool,
}

#[derive(Default)]
pub(super) struct KeyList {
    headings: Vec<Heading>,
    bytes: usize,
    /// Whether the setter confirmed that this is the list of keys. Keys without a question are then warnings instead of
    /// errors.
    pub(super) is_confirmed: bool,
    pub(super) entries: Vec<Entry>,
}

/// Splits a line into its numbers and labels, each with its text. Returns `None` if it contains anything else, apart
/// from punctuation and words such as `Q.` and `Ans`.
fn names(mut text: &str) -> Option<Vec<(Name, &str)>> {
    let mut found = Vec::new();
    loop {
        let before = text;
        text = text.trim_start_matches(|character| is_separator(character) || "()[],;|،".contains(character));
        if text.is_empty() {
            return Some(found);
        }
        let gap = &before[..before.len() - text.len()];
        let word = &text[..text.len() - text.trim_start_matches(words::is_letter).len()];
        let fillers = [words::QUESTION, words::NUMBER, words::ANSWER, words::OPTION];
        if let Some(rest) = fillers.iter().find_map(|list| after_word(text, list)) {
            text = rest;
            continue;
        }
        let truth = || words::truth(word).map(|_| (Name::Letter("t"), &text[word.len()..]));
        let (name, mut rest) = name_at(text)
            .or_else(truth)
            .filter(|_| found.len() < 2 * protocol::limits::ITEMS_MAX)?;
        if name.number().is_some() {
            // In `3. -2.5` the sign and the decimals belong to the key.
            let unsigned = gap
                .strip_suffix(['-', '–', '.'])
                .filter(|gap| gap.ends_with(is_blank));
            text = unsigned.map_or(text, |gap| &before[gap.len()..]);
            let is_digit = |character| digit(character).is_some();
            let decimals = rest.strip_prefix('.').filter(|rest| rest.starts_with(is_digit));
            if let Some(decimals) = decimals.filter(|_| found.len() % 2 == 1 && gap.contains(is_blank)) {
                rest = decimals.trim_start_matches(is_digit);
            }
        }
        found.push((name, &text[..text.len() - rest.len()]));
        text = rest;
    }
}

/// Checks that `key`, which was found in `lines`, is usable as plain text. For example, 10² would become 102 without
/// its formatting.
pub(super) fn written(key: &str, lines: &[&Line]) -> Written {
    let is_raised = |line: &&Line| {
        line.styles()
            .any(|style| style.has(Style::SUPERSCRIPT.with(Style::SUBSCRIPT)))
    };
    match lines.iter().find_map(|line| line.loss.as_deref()) {
        Some(loss) => Err(format!("in its key, {loss}")),
        None if key.chars().count() > 1
            && !key.contains(char::is_alphabetic)
            && lines.iter().any(is_raised) =>
        {
            Err("its key has a power or an index; write the option's label, or the number in full".to_owned())
        }
        None => Ok(key.to_owned()),
    }
}

/// Like [`written`], for a key in a list, which may fill a blank unless it has a label.
fn listed(key: &str, lines: &[&Line]) -> Written {
    let has_label =
        Label::at(key).is_some() || key.split(['\t', ',', ' ']).next().and_then(lone_name).is_some();
    if !has_label && lines.iter().any(|line| has_power(line)) {
        return Err(POWER.to_owned());
    }
    written(key, lines)
}

/// Returns whether `line` has raised text, other than the ending that Word raises in `1st`.
pub(super) fn has_power(line: &Line) -> bool {
    let blocks = [Block::Line(line.clone())];
    let is_ordinal = ["1st", "2nd", "3rd"].iter().any(|one| line.text.contains(one))
        || line
            .text
            .match_indices("th")
            .any(|(at, _)| line.text[..at].ends_with(char::is_numeric));
    !is_ordinal
        && crate::documents::blocks::styles(&blocks)
            .iter()
            .any(|style| style.has(Style::SUPERSCRIPT))
}

/// Parses a row of question numbers above a row of keys into (number, key) pairs.
fn across<'a>(upper: &str, lower: &'a str) -> Option<Vec<(u16, &'a str)>> {
    let numbers: Vec<u16> = names(upper)?
        .iter()
        .map(|(name, _)| name.number())
        .collect::<Option<_>>()?;
    let keys = names(lower)?;
    let is_marked = after_word(lower, words::ANSWER).is_some() || keys.first()?.0.number().is_none();
    let is_run = numbers.windows(2).all(|pair| pair[0] + 1 == pair[1]);
    // A row such as `1-2, 3-4` is two pairs of number and key, not a run of question numbers.
    let is_bare = numbers.len() > 2 && !upper.contains(['-', '–', '(']);
    let fits = is_run && !keys.is_empty() && keys.len() == numbers.len() && (is_marked || is_bare);
    fits.then(|| {
        numbers
            .into_iter()
            .zip(keys.into_iter().map(|(_, key)| key))
            .collect()
    })
}

fn pairs(text: &str) -> Option<Vec<(u16, &str)>> {
    let names = names(text).filter(|names| names.len() % 2 == 0)?;
    let pairs: Vec<(u16, &str)> = names
        .chunks(2)
        .map(|pair| Some((pair[0].0.number()?, pair[1].1)))
        .collect::<Option<_>>()?;
    pairs.is_sorted_by(|one, next| one.0 < next.0).then_some(pairs)
}

/// Parses a line with one question number and its key, such as `1. (b) Godavari`.
fn single(text: &str) -> Option<(u16, &str)> {
    let labelled = Label::of_line(text).map(|label| (label.name, &text[label.length..]));
    let (name, rest) = labelled.or_else(|| name_at(text).filter(|(_, rest)| rest.starts_with('\t')))?;
    let rest = rest.trim();
    Some((name.number()?, key_in(rest).unwrap_or(rest)))
}

fn keys_of(text: &str) -> Option<Vec<(u16, &str)>> {
    pairs(text).or_else(|| Some(vec![single(text)?]))
}

/// Returns whether the pair `number`, `key` in a key list's `title` is really a range of questions or a year, as in
/// `(Questions 1–50)` and `2024-25`. Two numbers count as a real entry only if `title` begins with them and the row
/// `below`, if any, continues with the next number.
fn is_range(title: &str, number: u16, key: &str, below: Option<&Row<'_>>) -> bool {
    let goes_on = |row: &Row<'_>| {
        let keys = keys_of(row.text.trim()).unwrap_or_default();
        keys.first()
            .is_some_and(|(next, _)| *next == number.saturating_add(1))
    };
    let is_bare = name_at(title).is_some_and(|(name, _)| name == Name::Number(number));
    lone_name(key).and_then(Name::number).is_some() && !(is_bare && below.is_none_or(goes_on))
}

fn rows(blocks: &[Block]) -> Vec<Row<'_>> {
    let mut all = Vec::new();
    for block in blocks {
        match block {
            Block::Line(line) => {
                let rest = after_word(&line.text, words::KEY_HEADING)
                    .filter(|_| Kind::of(block) == Kind::KeyHeading);
                let text = rest.map_or(line.text.as_str(), |rest| rest.trim_start_matches(is_separator));
                all.push(Row {
                    text: text.to_owned(),
                    lines: vec![line],
                    is_title: rest.is_some(),
                });
            }
            Block::Table(rows) => all.extend(rows.iter().map(|row| {
                Row {
                    text: row
                        .iter()
                        .map(|cell| text_of(&cell.blocks))
                        .collect::<Vec<_>>()
                        .join("\t"),
                    lines: row.iter().flat_map(|cell| lines(&cell.blocks)).collect(),
                    is_title: false,
                }
            })),
        }
    }
    all
}

/// Returns whether a block contains nothing but numbers, labels and their column headers.
pub(super) fn is_bare(block: &Block) -> bool {
    let rows = rows(std::slice::from_ref(block));
    rows.iter()
        .all(|row| names(&row.text).is_some() || row.text.split('\t').any(is_number_header))
}

impl KeyList {
    /// Returns whether a file contains keys and no questions: it has no options, and more than nine in ten of its
    /// numbers are followed by a label or a truth value.
    pub(super) fn is_file(blocks: &[Block]) -> bool {
        let is_of_question = |block: &Block| match Kind::of(block) {
            Kind::Labelled(label) => label.name.number().is_none() && !is_bare(block),
            Kind::Table => matches!(block, Block::Table(rows) if holds_cells_of_questions(rows)),
            kind => {
                kind == Kind::Key && !is_bare(block)
                    || block
                        .as_line()
                        .and_then(|line| lone_name(key_in(&line.text)?))
                        .is_some()
            }
        };
        let mut list = Self::default();
        if blocks.iter().any(is_of_question) || list.read(blocks).is_err() {
            return false;
        }
        let is_label = |entry: &&Entry| {
            entry.key.as_ref().is_ok_and(|key| {
                Label::at(key).is_some()
                    || words::truth(key).is_some()
                    || key.split(['\t', ',']).next().and_then(lone_name).is_some()
            })
        };
        // A few keys may be mistyped. Those are reported with their questions.
        list.entries.iter().filter(is_label).count() * 10 > list.entries.len() * 9
    }

    /// Adds the keys in `blocks` to the list. Other lines are taken for headings. If a key is missed, its question is
    /// refused later.
    pub(super) fn read(&mut self, blocks: &[Block]) -> Result<(), String> {
        self.is_confirmed |= blocks
            .iter()
            .any(|block| block.said() == Some(&Decision::KeyList));
        let rows = rows(blocks);
        self.bytes += rows.iter().map(|row| row.text.len()).sum::<usize>();
        if self.bytes > LIST_BYTES_MAX {
            return Err("the answer key is too long; take the explanations out of it".to_owned());
        }
        let mut rows = rows.iter().peekable();
        let (mut heading, mut runs_down) = (None, false);
        while let Some(mut source) = rows.next() {
            let mut row = source.text.trim();
            runs_down |= row
                .split('\t')
                .skip(1)
                .any(|cell| after_word(cell, words::ANSWER).is_some());
            let mut found = rows
                .peek()
                .filter(|_| !runs_down)
                .and_then(|lower| across(row, lower.text.trim()));
            if found.is_some() {
                source = rows.next().unwrap_or(source);
            } else {
                found = keys_of(row);
                if source.is_title
                    && let Some([(number, key)]) = found.as_deref()
                    && is_range(row, *number, key, rows.peek().copied())
                {
                    continue;
                }
            }
            if found.is_none() && !row.split('\t').any(is_number_header) {
                // A heading and its keys on one line, as in `Geography: 1-b, 2-c`.
                if let Some((name, keys)) = row
                    .split_once([':', '\t'])
                    .and_then(|(name, keys)| Some((name, pairs(keys)?)))
                {
                    (row, found) = (name, Some(keys));
                }
                if !words::has_caption(row, words::REMARK) {
                    heading = Some(self.headings.len());
                    self.headings.push(Heading::read(row).unwrap_or_default());
                }
            }
            let entries = found.into_iter().flatten().filter(|(_, key)| !key.is_empty());
            self.entries.extend(entries.map(|(number, key)| Entry {
                heading,
                number,
                key: listed(key, &source.lines),
                at: source.lines.first().map_or(0, |line| line.at),
            }));
            if self.entries.len() > DRAFTS_MAX {
                return Err(format!(
                    "the answer key has more than {DRAFTS_MAX} entries; split the paper"
                ));
            }
        }
        Ok(())
    }

    /// Returns whether the list has a key for a number above `number`.
    pub(super) fn goes_beyond(&self, number: u16) -> bool {
        self.entries.iter().any(|entry| entry.number > number)
    }

    /// Returns `key` for a question whose number was only counted, unless the list does not end with the `last`
    /// number. One lost question would then give each one below it the key of another.
    pub(super) fn for_counted(&self, key: Written, last: u16) -> Written {
        let own = self
            .entries
            .iter()
            .map(|entry| entry.number)
            .max()
            .unwrap_or(last);
        if own == last || self.is_confirmed {
            return key;
        }
        Err(format!(
            "it has no number, and the answer key has {own} keys for {last} questions; number the questions, or give each its key"
        ))
    }

    /// Matches the keys to `questions`, which are (section index, number) pairs. `names` has the headings of each
    /// section in all languages. If several questions have the same number, the heading above the key picks one;
    /// failing that, keys are matched in order.
    ///
    /// Returns each key with the index of its question, and a note about keys that have no question.
    pub(super) fn assign(
        &self,
        names: &[Vec<&Heading>],
        questions: &[(usize, u16)],
    ) -> (Vec<(usize, Written)>, Option<Note>) {
        let mut by_number: BTreeMap<u16, (Vec<usize>, Vec<&Entry>)> = BTreeMap::new();
        for (index, (_, number)) in questions.iter().enumerate() {
            by_number.entry(*number).or_default().0.push(index);
        }
        for entry in &self.entries {
            by_number.entry(entry.number).or_default().1.push(entry);
        }
        let mut sections = BTreeMap::new();
        let (mut assigned, mut surplus) = (Vec::new(), Vec::new());
        for (number, (all, entries)) in by_number {
            if all.is_empty() {
                surplus.extend(entries);
                continue;
            }
            let (mut open, mut unnamed) = (all.clone(), Vec::new());
            for entry in entries {
                let section = entry.heading.and_then(|at| {
                    *sections
                        .entry(at)
                        .or_insert_with(|| section_named(&self.headings[at], names))
                });
                match open.iter().position(|index| Some(questions[*index].0) == section) {
                    Some(at) => assigned.push((open.remove(at), entry.key.clone())),
                    None => unnamed.push(entry.key.clone()),
                }
            }
            if !unnamed.is_empty() && unnamed.len() != open.len() {
                let why = format!(
                    "the answer key does not fit the questions with the number {number} (keys: {}, questions: {}); give each question one key, and repeat the sections' headings where numbers begin again",
                    unnamed.len() + all.len() - open.len(),
                    all.len()
                );
                open = if open.is_empty() { all } else { open };
                unnamed = vec![Err(why); open.len()];
            }
            assigned.extend(open.into_iter().zip(unnamed));
        }
        let note = surplus.first().map(|first| {
            let text = format!(
                "the answer key has `{}. {}`, but no question has that number (keys without a question: {}); add the question, delete the key, or say in the console that this is the list of keys",
                first.number,
                excerpt(first.key.as_deref().unwrap_or_default()),
                surplus.len()
            );
            Note::of_lines(surplus.iter().map(|entry| entry.at).collect(), text)
        });
        (assigned, note)
    }
}

/// Returns the index of the section that `heading`, from a list of keys, refers to, if exactly one matches. The heading
/// may be the section's whole name or one part of it, such as `Section A` or `Geography`.
fn section_named(heading: &Heading, names: &[Vec<&Heading>]) -> Option<usize> {
    let only = |is_meant: &dyn Fn(&str) -> bool| {
        let fits = |own: &&Heading| {
            (heading.elective.is_none() || heading.elective == own.elective) && is_meant(&own.name)
        };
        let mut found = (0..names.len()).filter(|section| names[*section].iter().any(fits));
        found.next().filter(|_| found.next().is_none())
    };
    let name = heading.name.as_str();
    only(&|own| own.eq_ignore_ascii_case(name)).or_else(|| {
        only(&|own| {
            own.split([':', '-', '–', '('])
                .any(|part| part.trim().eq_ignore_ascii_case(name))
        })
    })
}

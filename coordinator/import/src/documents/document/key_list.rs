//! Keys that stand apart from their questions: `1. b  2. c`, or a table that runs down or across.

use std::collections::BTreeMap;

use super::{
    kinds::{Heading, Kind, key_in, lone_name},
    labels::{Label, Name, name_at},
    tables::is_number_header,
    words::{self, after_word, is_separator},
};
use crate::{
    documents::blocks::{Block, lines, text_of},
    drafts::DRAFTS_MAX,
    fault::excerpt,
};

/// Bytes of a list of keys with its explanations.
const LIST_BYTES_MAX: usize = 1024 * 1024;

#[derive(Clone)]
pub(super) struct Entry {
    /// The line above it, as an index of [`KeyList::headings`].
    heading: Option<usize>,
    number: u16,
    key: String,
}

#[derive(Default)]
pub(super) struct KeyList {
    headings: Vec<Heading>,
    bytes: usize,
    pub(super) entries: Vec<Entry>,
}

/// The names in a line that has nothing else but punctuation and words such as `Q.` and `Ans`.
fn names(mut text: &str) -> Option<Vec<(Name, &str)>> {
    let mut found = Vec::new();
    loop {
        text = text.trim_start_matches(|character| is_separator(character) || "()[],;|،".contains(character));
        if text.is_empty() {
            return Some(found);
        }
        let fillers = [words::QUESTION, words::NUMBER, words::ANSWER, words::OPTION];
        if let Some(rest) = fillers.iter().find_map(|list| after_word(text, list)) {
            text = rest;
        } else {
            let (name, rest) = name_at(text).filter(|_| found.len() < 2 * protocol::limits::ITEMS_MAX)?;
            found.push((name, &text[..text.len() - rest.len()]));
            text = rest;
        }
    }
}

/// A row of numbers above a row of keys.
fn across<'a>(upper: &str, lower: &'a str) -> Option<Vec<(u16, &'a str)>> {
    let numbers: Vec<u16> = names(upper)?
        .iter()
        .map(|(name, _)| name.number())
        .collect::<Option<_>>()?;
    let keys = names(lower)?;
    let is_marked = after_word(lower, words::ANSWER).is_some() || keys.first()?.0.number().is_none();
    let is_run = numbers.windows(2).all(|pair| pair[0] + 1 == pair[1]);
    // `1-2, 3-4` is two pairs.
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

/// One number with whatever follows it: `1. (b) Godavari`.
fn single(text: &str) -> Option<(u16, &str)> {
    let labelled = Label::of_line(text).map(|label| (label.name, &text[label.length..]));
    let (name, rest) = labelled.or_else(|| name_at(text).filter(|(_, rest)| rest.starts_with('\t')))?;
    let rest = rest.trim();
    Some((name.number()?, key_in(rest).unwrap_or(rest)))
}

/// Each line, and each row of a table with tabs between its cells.
fn rows(blocks: &[Block]) -> Vec<String> {
    let of_block = |block: &Block| match block {
        Block::Line(line) if Kind::of(block) == Kind::KeyHeading => {
            vec![
                after_word(&line.text, words::KEY_HEADING)
                    .unwrap_or_default()
                    .trim_start_matches(is_separator)
                    .to_owned(),
            ]
        }
        Block::Line(line) => vec![line.text.clone()],
        Block::Table(rows) => rows
            .iter()
            .map(|row| {
                row.iter()
                    .map(|cell| text_of(&cell.blocks))
                    .collect::<Vec<_>>()
                    .join("\t")
            })
            .collect(),
    };
    blocks.iter().flat_map(of_block).collect()
}

/// Whether a block holds nothing but numbers and labels.
pub(super) fn is_bare(block: &Block) -> bool {
    let rows = rows(std::slice::from_ref(block));
    rows.iter()
        .all(|row| names(row).is_some() || row.split('\t').any(is_number_header))
}

impl KeyList {
    /// The keys of a file that holds no questions: all its numbers are followed by labels, and it has no options.
    pub(super) fn of_file(blocks: &[Block]) -> Option<Self> {
        let is_of_question = |block: &Block| match Kind::of(block) {
            Kind::Labelled(label) => label.name.number().is_none() && !is_bare(block),
            kind => {
                kind == Kind::Key && !is_bare(block)
                    || block
                        .as_line()
                        .and_then(|line| lone_name(key_in(&line.text)?))
                        .is_some()
            }
        };
        if blocks.iter().any(is_of_question) {
            return None;
        }
        let mut list = Self::default();
        list.read(blocks).ok()?;
        let is_label = |entry: &&Entry| {
            Label::at(&entry.key).is_some()
                || entry.key.split(['\t', ',']).next().and_then(lone_name).is_some()
        };
        // A few may be mistyped, which their questions will say.
        (list.entries.iter().filter(is_label).count() * 10 > list.entries.len() * 9).then_some(list)
    }

    /// Adds the keys in these blocks. Other lines are taken for headings; a key that is missed leaves its question refused.
    pub(super) fn read(&mut self, blocks: &[Block]) -> Result<(), String> {
        if let Some(loss) = lines(blocks)
            .iter()
            .filter(|line| !line.text.is_empty())
            .find_map(|line| line.loss.as_deref())
        {
            return Err(format!("in the answer key, {loss}"));
        }
        let rows = rows(blocks);
        self.bytes += rows.iter().map(String::len).sum::<usize>();
        if self.bytes > LIST_BYTES_MAX {
            return Err("the answer key is too long; take the explanations out of it".to_owned());
        }
        let mut rows = rows.iter().map(|row| row.trim()).peekable();
        let (mut heading, mut runs_down) = (None, false);
        while let Some(mut row) = rows.next() {
            runs_down |= row
                .split('\t')
                .skip(1)
                .any(|cell| after_word(cell, words::ANSWER).is_some());
            let mut found = rows
                .peek()
                .filter(|_| !runs_down)
                .and_then(|lower| across(row, lower));
            if found.is_some() {
                rows.next();
            } else {
                found = pairs(row).or_else(|| Some(vec![single(row)?]));
            }
            if found.is_none() && !row.split('\t').any(is_number_header) {
                // `Geography: 1-b, 2-c`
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
                key: key.to_owned(),
            }));
            if self.entries.len() > DRAFTS_MAX {
                return Err(format!(
                    "the answer key has more than {DRAFTS_MAX} entries; split the paper"
                ));
            }
        }
        Ok(())
    }

    /// Gives each key to a question, by its index in `questions`: their sections and numbers. A number that several questions have
    /// is settled by the heading above the key, else by order. `names` has the headings of each section in all languages.
    pub(super) fn assign(
        &self,
        names: &[Vec<&Heading>],
        questions: &[(usize, u16)],
    ) -> Result<Vec<(usize, &str)>, String> {
        let mut by_number: BTreeMap<u16, (Vec<usize>, Vec<&Entry>)> = BTreeMap::new();
        for (index, (_, number)) in questions.iter().enumerate() {
            by_number.entry(*number).or_default().0.push(index);
        }
        for entry in &self.entries {
            by_number.entry(entry.number).or_default().1.push(entry);
        }
        let mut sections = BTreeMap::new();
        let mut assigned = Vec::new();
        for (number, (mut open, entries)) in by_number {
            let mut unnamed = Vec::new();
            for entry in entries {
                let section = entry.heading.and_then(|at| {
                    *sections
                        .entry(at)
                        .or_insert_with(|| section_named(&self.headings[at], names))
                });
                match open.iter().position(|index| Some(questions[*index].0) == section) {
                    Some(at) => assigned.push((open.remove(at), entry.key.as_str())),
                    None => unnamed.push(entry.key.as_str()),
                }
            }
            if let Some(key) = unnamed.first().filter(|_| unnamed.len() != open.len()) {
                return Err(format!(
                    "the answer key does not fit the questions at `{number}. {}` (keys with this number: {}, questions: {}); give each question one key, and repeat the sections' headings where numbers begin again",
                    excerpt(key),
                    unnamed.len(),
                    open.len()
                ));
            }
            assigned.extend(open.into_iter().zip(unnamed));
        }
        Ok(assigned)
    }
}

/// The one section that a heading of the key names, wholly or by its first or last words: `Section A`, `Geography`.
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

//! Normalises unusually written question numbers, options and keys, where the surrounding lines leave no doubt about
//! what they are.

mod keys;
mod levels;

use super::{
    kinds::{key_in, lone_name},
    labels::{self, Label, Name, Sequence},
    options, words,
};
use crate::documents::blocks::{Block, Line, Role, Style};

/// The maximum number of lines searched between a question's number and its first option.
const STEM_LINES_MAX: usize = 20;
/// The minimum number of options on a question's own line, if no punctuation separates them from the stem.
const INLINE_OPTIONS_MIN: usize = 3;

pub(super) fn all(mut blocks: Vec<Block>) -> Vec<Block> {
    numbers(&mut blocks);
    let mut blocks = keys::captioned(blocks);
    bold_keys(&mut blocks);
    levels::ignore_in_questions(&mut blocks);
    let starts: Vec<_> = (0..blocks.len())
        .map(|at| unannounced_options(&blocks, at))
        .collect();
    let lines = blocks.into_iter().zip(starts).flat_map(|pair| match pair {
        (Block::Line(line), Some(at)) => vec![Block::Line(line.slice(0..at)), Block::Line(line.after(at))],
        (block, _) => vec![block],
    });
    lines.collect()
}

fn text(blocks: &[Block], at: usize) -> &str {
    blocks
        .get(at)
        .and_then(Block::as_line)
        .map_or("", |line| &line.text)
}

fn number(text: &str) -> Option<u16> {
    Label::of_line(text)?.name.number()
}

/// Replaces the first `replaced_bytes` of the block's line with `start`.
fn begin_with(block: &mut Block, start: &str, replaced_bytes: usize) {
    if let Block::Line(line) = block {
        let mut new = line.slice(0..0);
        new.push(start, line.styles().next().unwrap_or_default());
        new.append(&line.after(replaced_bytes));
        *line = new;
    }
}

/// Parses a number with unusual punctuation, as in `1-Which` or `24 . Which`. Returns it with the rest of the line.
fn loose_number(text: &str) -> Option<(u16, &str)> {
    let (name, rest) = labels::name_at(text).filter(|_| Label::at(text).is_none())?;
    let rest = rest.trim_start().strip_prefix(['-', '–', '.', ':'])?.trim_start();
    (!rest.starts_with(char::is_numeric)).then_some((name.number()?, rest))
}

/// Rewrites each [`loose_number`] that begins a question in the usual form, `1. `. A number begins a question if the
/// previous question has ended, and options or a key follow before any other number.
fn numbers(blocks: &mut [Block]) {
    // `due` is the next expected question number. It is `None` below a key, where any number is accepted.
    let (mut due, mut is_in_stem) = (None, false);
    for at in 0..blocks.len() {
        let own = text(blocks, at);
        let has_options = || options::inline_start(own).is_some();
        if let Some((found, rest)) = loose_number(own) {
            let verdict = |next| {
                let next = text(blocks, next);
                match Label::of_line(next) {
                    Some(label) => Some(label.is_first() && label.name.number().is_none()),
                    None if loose_number(next).is_some() => Some(false),
                    None => key_in(next).map(|_| true),
                }
            };
            let is_question = !is_in_stem
                && due.is_none_or(|due| due == found)
                && rest.contains(' ')
                && (has_options() || (at + 1..at + STEM_LINES_MAX).find_map(verdict) == Some(true));
            is_in_stem = !has_options();
            if is_question {
                let length = own.len() - rest.len();
                begin_with(&mut blocks[at], &format!("{found}. "), length);
                due = found.checked_add(1);
            }
        } else if let Some(found) = number(own) {
            (due, is_in_stem) = (found.checked_add(1), !has_options());
        } else if key_in(own).is_some() {
            (due, is_in_stem) = (None, false);
        } else if Label::at(own).is_some() {
            is_in_stem = false;
        }
    }
}

/// Prefixes `Ans: ` to a lone bold letter between the options and the next question. Does nothing if the document uses
/// such letters as section headings.
fn bold_keys(blocks: &mut [Block]) {
    let letter = |line: &Line| {
        Sequence::LATIN
            .place(lone_name(&line.text).filter(|_| line.role == Role::Body && line.is_all(Style::BOLD))?)
    };
    let mut keys = Vec::new();
    for at in 0..blocks.len() {
        let Some(place) = blocks[at].as_line().and_then(letter) else {
            continue;
        };
        let (above, below) = (text(blocks, at.wrapping_sub(1)), text(blocks, at + 1));
        let last = Label::of_line(above).map(|first| {
            labels::within(above)
                .last()
                .filter(|_| first.is_first() || first.name.number().is_some())
                .unwrap_or((0, first))
        });
        let last = last
            .filter(|(start, label)| start + label.length < above.len())
            .and_then(|(_, label)| Sequence::LATIN.place(label.name));
        if last.is_none() && number(below) == Some(1) {
            return;
        }
        let is_end = at + 1 == blocks.len()
            || number(below).is_some_and(|next| next > 1)
            || labels::question_word(below).is_some()
            || words::has_caption(below, words::EXPLANATION)
            || words::has_caption(below, words::SOLUTION)
            || blocks[at + 1]
                .as_line()
                .is_some_and(|line| matches!(line.role, Role::Heading(_)));
        if is_end && last.is_some_and(|last| last > 0 && place <= last) {
            keys.push(at);
        }
    }
    for at in keys {
        begin_with(&mut blocks[at], "Ans: ", 0);
    }
}

/// Returns the byte offset of the options in a line such as `1. The longest river is (A) Tapi (B) Mula (C) Godavari`,
/// if the question has no other line.
fn unannounced_options(blocks: &[Block], at: usize) -> Option<usize> {
    let (own, below) = (text(blocks, at), text(blocks, at + 1));
    let label = Label::of_line(own)?;
    let next = label.name.number()?.checked_add(1);
    let is_last = at + 1 == blocks.len() || words::has_caption(below, words::KEY_HEADING);
    if !(is_last || key_in(below).is_some() || number(below) == next) || options::inline_start(own).is_some()
    {
        return None;
    }
    let (start, first) = labels::within(own).find(|(_, first)| first.name == Name::Letter("a"))?;
    let alike: Vec<_> = labels::within(own)
        .filter(|(_, other)| other.is_like(first))
        .take(INLINE_OPTIONS_MIN)
        .collect();
    let are_in_order = alike
        .iter()
        .map(|(_, one)| Sequence::LATIN.place(one.name))
        .eq((0..INLINE_OPTIONS_MIN).map(Some));
    // The labels in `Match (a), (b) and (c)` are not options. Nor are labels placed after each part of a sentence, as
    // in `He go (a) / to school (b)`.
    let has_text = |(at, one): &(usize, Label)| {
        let rest = own[at + one.length..].trim_start();
        !rest.is_empty() && !rest.starts_with([',', '/']) && Label::at(rest).is_none()
    };
    let ends_with_label =
        labels::within(own).any(|(at, one)| at + one.length == own.len() && one.name == Name::Letter("d"));
    let has_stem = own.get(label.length..start)?.contains(char::is_alphabetic);
    (has_stem && are_in_order && !ends_with_label && alike.iter().all(has_text)).then_some(start)
}

//! Rewrites two ways to state a key into the usual line `Ans: …`: the key on the line below its caption, and a label
//! with its reason but no caption. Both look like one more option, so the options above decide.

use super::{begin_with, text};
use crate::documents::{
    blocks::{Block, Style, is_blank},
    document::{
        key::{self, comparable},
        kinds::{Kind, lone_name},
        labels::{self, Label, Name, Punctuation},
        tables, words,
    },
};

/// The maximum number of lines searched for a question's options above a key, and for another key below it.
const REACH: usize = 30;

/// Returns the labels and texts of the list that ends above block `at`, from its last line to its first.
fn options_above(blocks: &[Block], at: usize) -> Vec<(Label, String)> {
    let mut found = Vec::new();
    for block in blocks[..at].iter().rev().take(REACH) {
        let opened = match block {
            _ if Kind::of(block) == Kind::Key => break,
            Block::Table(rows) => tables::options(rows).unwrap_or_default(),
            Block::Line(_) => vec![block.clone()],
        };
        for line in opened.iter().filter_map(Block::as_line) {
            let first = Label::at(&line.text).map(|label| (0, label));
            let all: Vec<_> = first.into_iter().chain(labels::within(&line.text)).collect();
            let ends = all
                .iter()
                .skip(1)
                .map(|(start, _)| *start)
                .chain([line.text.len()]);
            found.extend(all.iter().zip(ends).map(|((start, label), end)| {
                let own = line.text.get(start + label.length..end).unwrap_or_default();
                (*label, comparable(own))
            }));
        }
        let is_whole = found.iter().any(|(label, _)| label.is_first()) && found.len() > 1;
        if is_whole
            && opened
                .iter()
                .filter_map(Block::as_line)
                .any(|line| Label::at(&line.text).is_some_and(Label::is_first))
        {
            return found;
        }
        if Label::of_line(text(std::slice::from_ref(block), 0))
            .is_some_and(|label| label.punctuation == Punctuation::QuestionWord)
        {
            break;
        }
    }
    found
}

/// Returns whether line `at`, which has `label`, is an entry of a list that goes on beside or below it.
fn goes_on(blocks: &[Block], at: usize, label: Label) -> bool {
    let beside = labels::within(text(blocks, at)).map(|(_, next)| next);
    let mut next = beside.chain(Label::at(text(blocks, at + 1)));
    next.any(|next| next.is_like(label) && next.name.follows(label.name))
}

/// Returns whether the line below the bare caption at `at` is its key. An empty `Answer:` may also stand above the
/// options or the next question.
fn is_key_below(blocks: &[Block], at: usize) -> bool {
    let (key, options) = (text(blocks, at + 1), options_above(blocks, at));
    let is_option = |own: &str| options.iter().any(|(_, option)| *option == comparable(own));
    let is_letter = |word: &str| lone_name(word).is_some_and(|name| name.number().is_none());
    let is_list = Kind::of(&blocks[at]) == Kind::KeyHeading;
    match Label::at(key) {
        Some(label) => {
            let rest = key[label.length..].trim();
            let fits = |(other, _): &(Label, String)| {
                other.name == label.name
                    && (label.name.number().is_none()
                        || other.is_like(label) && !is_list && (rest.is_empty() || is_option(rest)))
            };
            options.iter().any(fits)
                && !goes_on(blocks, at + 1, label)
                && labels::question_word(key).is_none()
        }
        None if key.is_empty() => false,
        None => {
            let first = key::reasons(key).next().map_or(key, |(end, _)| &key[..end]);
            let named = words::after_word(first, words::OPTION).unwrap_or(first);
            is_option(key)
                || is_option(first)
                || words::truth(first).is_some()
                || named.split(',').all(|word| is_letter(word.trim()))
                || named != first && Label::at(named).is_some()
                || !is_list
                    && key::Answer::typed(words::after_word(key, words::OPTION).unwrap_or(key)).is_some()
        }
    }
}

/// Returns whether line `at` repeats the label of an option above it with a reason, as in `(b) - It pumps blood`, and
/// the question has no other key.
fn is_key_with_reason(blocks: &[Block], at: usize) -> bool {
    let own = text(blocks, at);
    let label = Label::at(own);
    let name = label.map(|label| label.name);
    let Some(name) = name.or_else(|| Some(labels::name_at(own)?.0)) else {
        return false;
    };
    if key::reasons(own).next().is_none() || at == 0 || Kind::of(&blocks[at - 1]) == Kind::Remark {
        return false;
    }
    let is_lettered =
        |at: usize| Label::at(text(blocks, at)).is_some_and(|label| label.name.number().is_none());
    let is_directly_below = blocks[at - 1]
        .as_line()
        .is_none_or(|line| Label::at(&line.text).is_some() || labels::within(&line.text).nth(1).is_some());
    if !is_directly_below || is_lettered(at + 1) && labels::question_word(text(blocks, at + 1)).is_none() {
        return false;
    }
    let options = options_above(blocks, at);
    let is_same = |other: Label| match (name, label) {
        (Name::Letter(_), _) => other.name == name,
        // `2. - …` may be the next question.
        (Name::Number(_), Some(label)) => {
            other.name == name && other.is_like(label) && label.punctuation == Punctuation::Brackets
        }
        (Name::Number(_), None) => false,
    };
    let Some((_, option)) = options.iter().find(|(other, _)| is_same(*other)) else {
        return false;
    };
    let states_key = |(end, _): (usize, usize)| {
        let rest = label.and_then(|label| own.get(label.length..end));
        lone_name(&own[..end]).is_some() || rest.is_some_and(|rest| comparable(rest) == *option)
    };
    let is_question = |at: &usize| {
        super::number(text(blocks, *at)).is_some() || labels::question_word(text(blocks, *at)).is_some()
    };
    let mut below = (at + 1..blocks.len())
        .take(REACH)
        .take_while(|at| !is_question(at));
    key::reasons(own).any(states_key)
        && options.len() > 1
        && !options
            .iter()
            .any(|(_, text)| text.starts_with(['-', '–', '—', ':']))
        && label.is_none_or(|label| {
            label.name.number().is_none()
                || Label::at(text(blocks, at + 1)).is_none_or(|next| !next.is_like(label))
        })
        && !below.any(|at| Kind::of(&blocks[at]) == Kind::Key)
}

pub(super) fn captioned(mut blocks: Vec<Block>) -> Vec<Block> {
    let mut is_joined = vec![false; blocks.len()];
    let mut is_explaining = false;
    for at in 0..blocks.len() {
        let own = text(&blocks, at);
        let is_caption =
            words::after_word(own, words::ANSWER).is_some_and(|rest| rest.chars().all(words::is_separator));
        is_explaining = words::has_caption(own, words::REMARK)
            || is_explaining && super::number(own).is_none() && labels::question_word(own).is_none();
        if is_joined[at] {
            continue;
        }
        // A bare `उत्तर` or `Correct` below a bare label is that option's text.
        let above = text(&blocks, at.wrapping_sub(1));
        let is_text = Label::of_line(above).is_some_and(|label| label.length == above.len());
        if is_caption && !is_text && is_key_below(&blocks, at) {
            let end = own
                .trim_end_matches(|sign| words::is_separator(sign) || is_blank(sign))
                .len();
            if let [Block::Line(caption), Block::Line(key)] = &mut blocks[at..=at + 1] {
                *caption = caption.slice(0..end);
                caption.push(": ", Style::default());
                caption.append(key);
                is_joined[at + 1] = true;
            }
        } else if !is_explaining && is_key_with_reason(&blocks, at) {
            begin_with(&mut blocks[at], "Ans: ", 0);
        }
    }
    let kept = blocks
        .into_iter()
        .zip(is_joined)
        .filter(|(_, is_joined)| !is_joined);
    kept.map(|(block, _)| block).collect()
}

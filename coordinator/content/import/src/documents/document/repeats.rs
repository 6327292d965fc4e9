//! Removes text that follows the options of nearly every question, such as a button copied from a web page. It belongs
//! to no question.

use std::collections::{BTreeMap, BTreeSet};

use super::{labels::Label, note::Note, options::Split, question::Question, shape::Shape, source::Source};
use crate::{
    documents::{
        blocks::{Block, Line, OBJECT, text_of},
        decisions::Role,
    },
    fault::excerpt,
    text::order::may_refer_to_others,
};

/// Button texts that are always removed, however few questions have them.
const BUTTONS: [&str; 4] = ["View Answer", "Show Answer", "View answer", "Show answer"];
/// The minimum number of different last options that a text must follow to be removed, unless it is in [`BUTTONS`]. It
/// must also occur in at least four fifths of the questions with options.
const REPEATS_MIN: usize = 3;
/// The maximum number of words at the end of an option that are compared.
const SUFFIX_WORDS_MAX: usize = 8;
/// The maximum number of different texts that are removed from one document.
const TEXTS_MAX: usize = 20;

/// Returns the block's line, unless the setter overrode its role or it contains something that cannot be shown.
fn undecided(block: &Block) -> Option<&Line> {
    block
        .as_line()
        .filter(|line| line.said.is_none() && line.loss.is_none())
}

/// Returns the texts that may be repeats: the lines below the options, and the suffixes of the last option. Texts that
/// also end another option are excluded.
fn trailers(split: &Split) -> BTreeSet<&str> {
    let Some((last, others)) = split.options.split_last() else {
        return BTreeSet::new();
    };
    let end = last
        .blocks
        .last()
        .and_then(undecided)
        .map_or("", |line| &line.text);
    let suffixes = end
        .rmatch_indices(' ')
        .take(SUFFIX_WORDS_MAX)
        .map(|(at, _)| &end[at + 1..]);
    let suffixes = suffixes.filter(|text| {
        text.contains(' ') && text.starts_with(|first: char| first.is_uppercase() || first == '[')
    });
    let lines = split
        .rest
        .iter()
        .filter(|block| Shape::of(block).is_some_and(|shape| !shape.is_note()))
        .filter_map(undecided);
    let others: Vec<String> = others.iter().map(|option| text_of(&option.blocks)).collect();
    suffixes
        .chain(lines.map(|line| line.text.as_str()))
        .filter(|text| !others.iter().any(|other| other.ends_with(text)))
        .collect()
}

/// Returns the texts to remove, longest first: the repeated ones and [`BUTTONS`]. A repeated text must follow several
/// different last options; otherwise it may just be the end of a common last option.
fn repeated(questions: &[&mut Question]) -> Vec<String> {
    let splits = questions.iter().filter_map(|question| question.split.as_ref());
    let (mut found, mut count) = (BTreeMap::<&str, Vec<String>>::new(), 0);
    for (split, last) in splits.filter_map(|split| Some((split, split.options.last()?))) {
        count += 1;
        for text in trailers(split) {
            found
                .entry(text)
                .or_default()
                .push(excerpt(&text_of(&last.blocks)));
        }
    }
    found.retain(|text, options| {
        options.len() * 5 >= count * 4
            && options.iter().collect::<BTreeSet<_>>().len() >= REPEATS_MIN
            && Label::of_line(text).is_none()
            && text.chars().nth(3).is_some()
            && !text.contains(OBJECT)
            && !may_refer_to_others(text)
    });
    let mut texts: Vec<String> = found.into_keys().chain(BUTTONS).map(str::to_owned).collect();
    texts.sort_by_key(|text| std::cmp::Reverse(text.len()));
    texts
}

/// Removes `text` from one question, and returns the indices of the lines that had it.
fn remove(text: &str, split: &mut Split, source: &mut Source) -> Vec<usize> {
    let is_it = |block: &mut Block| undecided(block).is_some_and(|line| line.text == text);
    let mut removed: Vec<Block> = split.rest.extract_if(.., is_it).collect();
    if split.options.is_empty() && split.stem.len() > 1 {
        removed.extend(split.stem.pop_if(is_it));
    }
    source.set(&removed, Role::LeftOut);
    let mut places: Vec<usize> = removed
        .iter()
        .filter_map(Block::as_line)
        .map(|line| line.at)
        .collect();
    if places.is_empty()
        && let Some((last, others)) = split.options.split_last_mut()
        && let Some(Block::Line(line)) = last.blocks.last_mut()
        && line.said.is_none()
        && let Some(own) = line.text.strip_suffix(text).filter(|own| !own.is_empty())
        && !others.iter().any(|other| text_of(&other.blocks).ends_with(text))
    {
        *line = line.slice(0..own.len());
        places.push(line.at);
    }
    places
}

/// Removes the repeated texts from all questions, and returns one warning for each text.
pub(super) fn leave_out(questions: &mut [&mut Question], source: &mut Source) -> Vec<Note> {
    let mut notes = Vec::new();
    for text in repeated(questions).into_iter().take(TEXTS_MAX) {
        let splits = questions
            .iter_mut()
            .filter_map(|question| question.split.as_mut());
        let places: Vec<usize> = splits.flat_map(|split| remove(&text, split, source)).collect();
        if !places.is_empty() {
            let count = papers::plural::counted(places.len(), "question", "questions");
            notes.push(Note::of_lines(
                places,
                format!(
                    "`{}` follows the options of {count}, and is left out",
                    excerpt(&text)
                ),
            ));
        }
    }
    notes
}

//! Flags a question whose options may have been misidentified: its last list is labelled unlike its neighbours'
//! options, while an earlier list is labelled like them. The last list may then be the steps of a worked solution, and
//! the real options would end up in the stem.

use std::collections::BTreeSet;

use super::{
    labels::{Label, Name},
    options::{self, Choice, Split},
    question::Question,
};
use crate::documents::{
    blocks::{Block, quoted, text_of},
    decisions::Decision,
};

/// The number of other questions whose labels are compared with those of one question.
const NEAR: usize = 4;

/// Compares each question with its neighbours. `questions` must be all questions of one document, in order.
pub(super) fn compare(questions: &mut [&mut Question]) {
    // Only a question with a single list shows how the document labels its options.
    let plain: Vec<(usize, Label)> = questions
        .iter()
        .enumerate()
        .filter_map(|(at, question)| {
            let split = question
                .split
                .as_ref()
                .filter(|split| lists_in_text(split).is_empty())?;
            Some((at, Label::at(&split.options.first()?.label.text)?))
        })
        .collect();
    let firsts: Vec<Option<Label>> = questions
        .iter()
        .map(|question| Label::at(&question.split.as_ref()?.options.first()?.label.text))
        .collect();
    for (at, question) in questions.iter_mut().enumerate() {
        let next = plain.partition_point(|(other, _)| *other < at);
        let neighbours = &plain[next.saturating_sub(1)..plain.len().min(next + 1)];
        let is_usual = |label: &Label| {
            neighbours
                .iter()
                .any(|(_, other)| other.name == label.name && other.is_like(*label))
        };
        // Such a list may be the statements of a question that has lost its options.
        if plain.get(next).is_some_and(|(own, _)| *own == at) && is_odd(&firsts, at) {
            let why = "its options are labelled unlike those of its neighbours; check that they are not its statements";
            question.warnings.push(why.to_owned());
        }
        if let Some(split) = question.split.as_ref().filter(|_| question.decided.is_none())
            && let Some(first) = split.options.first()
            && Label::at(&first.label.text).is_some_and(|own| !is_usual(&own))
            && split
                .options
                .iter()
                .all(|option| option.label.said != Some(Decision::Option))
            && let Some(above) = lists_in_text(split).into_iter().find(is_usual)
        {
            let doubt = format!(
                "its last list, from {} on, is labelled unlike the options of its neighbours, and a list above it like them",
                quoted(&first.blocks)
            );
            if refers_to(&split.options, above) {
                question.warnings.push(format!(
                    "{doubt}; check in the preview that the last list holds the options"
                ));
            } else {
                question.refuse(format!(
                    "{doubt}; if the last list is the working, delete it or leave its lines out in the console, and otherwise say there that its first line is an option"
                ));
            }
        }
    }
}

/// Returns whether most of the nearest other questions label their options in one way, and question `at` in another.
/// `firsts` has the label of each question's first option.
fn is_odd(firsts: &[Option<Label>], at: usize) -> bool {
    let is_same = |one: &Label, other: &Label| one.name == other.name && one.is_like(*other);
    let start = at
        .saturating_sub(NEAR / 2)
        .min(firsts.len().saturating_sub(NEAR + 1));
    let near = (start..firsts.len()).filter(|other| *other != at).take(NEAR);
    let others: Vec<Label> = near.filter_map(|other| firsts[other]).collect();
    let is_usual = |one: &&Label| {
        let count = others.iter().filter(|other| is_same(one, other)).count();
        count > 1 && count * 2 > others.len()
    };
    let usual = others.iter().find(is_usual);
    firsts[at]
        .zip(usual)
        .is_some_and(|(own, usual)| !is_same(&own, usual))
}

/// Returns the first label of each list in the stem.
fn lists_in_text(split: &Split) -> Vec<Label> {
    let lines = split.stem.iter().filter_map(Block::as_line);
    lines
        .filter(|line| line.said != Some(Decision::Continues))
        .filter_map(|line| {
            Label::at(&line.text).or_else(|| Label::at(&line.text[options::inline_start(&line.text)?..]))
        })
        .filter(|label| label.is_first())
        .collect()
}

/// Returns whether the options mention several labels of the list that begins with `first`. An example is the option
/// `Only a and c` below a list of statements.
fn refers_to(options: &[Choice], first: Label) -> bool {
    let texts: Vec<String> = options.iter().map(|option| text_of(&option.blocks)).collect();
    let words = texts.iter().flat_map(|text| {
        text.split(|sign: char| sign.is_whitespace() || sign.is_ascii_punctuation() || "،–".contains(sign))
    });
    let places: BTreeSet<usize> = words
        .filter_map(Name::of)
        .filter_map(|name| first.name.begins().find_map(|sequence| sequence.place(name)))
        .collect();
    places.range(..4).count() > 1
}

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
    for (at, question) in questions.iter_mut().enumerate() {
        let next = plain.partition_point(|(other, _)| *other < at);
        let neighbours = &plain[next.saturating_sub(1)..plain.len().min(next + 1)];
        let is_usual = |label: &Label| {
            neighbours
                .iter()
                .any(|(_, other)| other.name == label.name && other.is_like(*label))
        };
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

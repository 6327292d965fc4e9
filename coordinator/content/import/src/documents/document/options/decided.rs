//! Finds the options of a question in which the setter marked a line as an option. The options are the marked lines and
//! the labelled lines around them, in page order, regardless of their labels.

use super::{Position, is_gap, label_of};
use crate::documents::{
    blocks::{Block, is_blank},
    decisions::Decision,
    document::labels::{self, Label, Punctuation, Sequence, name_at},
};
use crate::draft::ANSWERS_MAX;

fn is_said(block: &Block) -> bool {
    block.said() == Some(&Decision::Option)
}

/// Returns the index of the first option's block, the sequence that fits most labels, and the label positions relative
/// to that block. Returns `None` if no line is marked as an option.
pub(super) fn options(body: &[Block]) -> Option<(usize, Sequence, Vec<Position>)> {
    let start = start(body)?;
    let blocks = &body[start..];
    let written: Vec<Label> = blocks.iter().filter_map(label_of).collect();
    let fitting = |sequence: &Sequence| {
        written
            .iter()
            .filter_map(|label| sequence.place(label.name))
            .count()
    };
    let sequences = [Sequence::LATIN].into_iter().chain(Sequence::all());
    let sequence = sequences.min_by_key(|sequence| std::cmp::Reverse(fitting(sequence)))?;
    let mut positions = Vec::new();
    for (block, own) in blocks.iter().enumerate().take(ANSWERS_MAX) {
        let label = label_of(own);
        let Some(line) = own.as_line().filter(|_| label.is_some() || is_said(own)) else {
            continue;
        };
        let is_expected =
            |name| Sequence::all().any(|sequence| sequence.place(name) == Some(positions.len()));
        let end = label.map_or_else(
            || slip(&line.text, written.first(), is_expected),
            |label| label.length,
        );
        positions.push(Position { block, start: 0, end });
        let Some(mut last) = label else { continue };
        for (start, next) in labels::within(&line.text) {
            let is_later = sequence.place(next.name) > sequence.place(last.name)
                && written.iter().all(|other| other.name != next.name)
                && (is_said(own) || next.punctuation != Punctuation::Stop);
            if next.is_like(last) && start > end + 1 && (is_later || is_gap(&line.text[..start])) {
                positions.push(Position {
                    block,
                    start,
                    end: start + next.length,
                });
                last = next;
            }
        }
    }
    // The limit is far above what a question may have, so a question that is truncated here is still refused later.
    positions.truncate(ANSWERS_MAX);
    Some((start, sequence, positions))
}

/// Returns the index of the block where the options begin. That is the first line that the setter marked as an option,
/// or the start of a labelled list above it. The list is ignored if the options below the marked line are labelled
/// differently or not at all.
fn start(body: &[Block]) -> Option<usize> {
    let said = (1..body.len()).find(|at| is_said(&body[*at]))?;
    let begins = |at: usize| {
        let above = label_of(&body[at - 1]).filter(|_| at > 1);
        label_of(&body[at])
            .filter(|own| own.is_first() && above.is_none_or(|above| !own.name.follows(above.name)))
    };
    let bare = body
        .iter()
        .filter(|block| is_said(block) && label_of(block).is_none())
        .count();
    let below = body[said + 1..]
        .iter()
        .filter(|block| !is_said(block))
        .find_map(label_of);
    let list = (1..=said).rev().find_map(|at| Some((at, begins(at)?)));
    let list = list.filter(|(_, first)| below.map_or(bare < 2, |below| below.is_like(*first)));
    Some(list.map_or(said, |(at, _)| at))
}

/// Returns the length in bytes of a leading bullet or malformed label, or 0. Malformed labels are `c- Mula`, `(c Mula`,
/// and `c Mula` among labelled options.
fn slip(text: &str, other: Option<&Label>, is_expected: impl Fn(labels::Name) -> bool) -> usize {
    let opened = text.trim_start_matches('(');
    let rest = name_at(opened)
        .filter(|(name, _)| is_expected(*name))
        .and_then(|(name, rest)| {
            let is_like = |other: &Label| {
                name.number().is_none()
                    && other.name.number().is_none()
                    && other.is_capital == opened.starts_with(char::is_uppercase)
            };
            let marked = ["- ", ": ", ", ", " - ", " : "]
                .iter()
                .find_map(|mark| rest.strip_prefix(mark));
            match marked {
                Some(_)
                    if name.number().is_some() && other.is_none_or(|other| other.name.number().is_none()) =>
                {
                    None
                }
                Some(rest) => Some(rest),
                None => (rest.starts_with(is_blank) && other.is_some_and(is_like)).then_some(rest),
            }
        });
    rest.or_else(|| text.strip_prefix("• "))
        .map_or(0, |rest| text.len() - rest.len())
}

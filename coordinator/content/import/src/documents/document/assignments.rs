//! Tells a line of a program, such as `ans = 5`, from a key. It stands between a question's number and its options.

use super::{
    kinds::Kind,
    labels::Label,
    options,
    words::{self, after_word},
};
use crate::documents::blocks::Block;

/// The maximum number of lines searched for the question's number above a line, and for its options below it.
const REACH: usize = 100;

fn is_assignment(block: &Block) -> bool {
    block.as_line().is_some_and(|line| {
        line.said.is_none()
            && line.text.starts_with(|first: char| first.is_ascii_lowercase())
            && after_word(&line.text, words::ANSWER).is_some_and(|rest| rest.starts_with('='))
    })
}

/// Returns the first label in `blocks` with the text of its line, unless a key comes before it.
fn nearest_label<'a>(blocks: impl Iterator<Item = &'a Block>) -> Option<(Label, &'a str)> {
    for block in blocks.take(REACH).filter(|block| !is_assignment(block)) {
        match Kind::of(block) {
            Kind::Labelled(label) => return Some((label, block.as_line()?.text.as_str())),
            Kind::Key | Kind::KeyHeading | Kind::Table => break,
            _ => {}
        }
    }
    None
}

fn is_in_stem(blocks: &[Block], at: usize) -> bool {
    let above = nearest_label(blocks[..at].iter().rev());
    let below = nearest_label(blocks[at + 1..].iter());
    above.zip(below).is_some_and(|((number, text), (option, _))| {
        number.name.number().is_some()
            && options::inline_start(text).is_none()
            && option.is_first()
            && option.name.number().is_none()
    })
}

/// Returns the kind of each block, with such lines as text.
pub(super) fn kinds(blocks: &[Block]) -> Vec<Kind> {
    let kind = |(at, block): (usize, &Block)| match Kind::of(block) {
        Kind::Key if is_assignment(block) && is_in_stem(blocks, at) => Kind::Text,
        kind => kind,
    };
    blocks.iter().enumerate().map(kind).collect()
}

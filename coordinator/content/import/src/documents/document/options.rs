//! Splits a question into its stem and its options. The options are the question's last list, and any lists above that
//! are statements.

mod decided;

use std::collections::BTreeMap;

use qti::number::DecimalSign;

use super::{
    labels::{self, Label, Punctuation, Sequence},
    tables,
};
use crate::{
    documents::{
        blocks::{Block, Line, is_blank, lines, quoted, text_of},
        decisions::Decision,
    },
    fault::excerpt,
};

/// The maximum number of lists that are tried as the options, starting from the last. Several are tried because `(क)`
/// and `(i)` can begin one list or continue another.
const TRIES_MAX: usize = 4;
/// The maximum size of a question with its options. It is more than could be shown to candidates.
const QUESTION_BYTES_MAX: usize = 256 * 1024;

pub(super) struct Split {
    pub(super) stem: Vec<Block>,
    /// Empty if the question has no options, for example because it asks for a number or for true or false.
    pub(super) options: Vec<Choice>,
    pub(super) sequence: Sequence,
    /// The blocks below the last option.
    pub(super) rest: Vec<Block>,
    /// The decimal sign of the document's language.
    pub(super) sign: DecimalSign,
}

pub(super) struct Choice {
    pub(super) label: Line,
    pub(super) blocks: Vec<Block>,
    /// Whether a tick was stripped from the option.
    pub(super) is_ticked: bool,
}

/// The position of a label: the index of its block, and its byte range in that block's line.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    block: usize,
    start: usize,
    end: usize,
}

fn label_of(block: &Block) -> Option<Label> {
    Label::at(&block.as_line().filter(|_| !is_continued(block))?.text)
}

fn is_continued(block: &Block) -> bool {
    block.said() == Some(&Decision::Continues)
}

impl Split {
    pub(super) fn without_options(mut stem: Vec<Block>) -> Self {
        stem.retain(|block| block.as_line().is_none_or(|line| !line.is_empty()));
        Self {
            stem,
            options: Vec::new(),
            sequence: Sequence::LATIN,
            rest: Vec::new(),
            sign: DecimalSign::Point,
        }
    }

    /// Splits `body` at the block `start`, where the options begin. The block indices in `positions` are relative to
    /// `start`.
    fn at(
        mut body: Vec<Block>,
        start: usize,
        sequence: Sequence,
        positions: &[Position],
    ) -> Result<Self, String> {
        let (options, rest) = cut(&body.split_off(start), positions)?;
        Ok(Self {
            options,
            sequence,
            rest,
            ..Self::without_options(body)
        })
    }
}

/// Splits a question's blocks into stem and options. The first block of `body` is the rest of the line that has the
/// question's number.
pub(super) fn split(mut body: Vec<Block>) -> Result<Split, String> {
    if lines(&body).iter().map(|line| line.text.len() + 1).sum::<usize>() > QUESTION_BYTES_MAX {
        return Err("it is too long; shorten it, or number the questions below it".to_owned());
    }
    open_last_tables(&mut body);
    if let Some((start, sequence, positions)) = decided::options(&body) {
        return Split::at(body, start, sequence, &positions);
    }
    if !body.iter().skip(1).filter_map(label_of).any(Label::is_first) {
        break_before_options(&mut body);
    }
    if begins_with_options(&body) {
        body.insert(0, Block::Line(Line::default()));
    }
    let firsts = body
        .iter()
        .enumerate()
        .skip(1)
        .filter_map(|(at, block)| Some((at, label_of(block).filter(|label| label.is_first())?)));
    let firsts: Vec<(usize, Label)> = firsts.collect();
    let mut fault = None;
    for (start, first) in firsts.iter().rev().take(TRIES_MAX) {
        let in_sequence = |sequence: &Sequence| candidates(&body[*start..], *first, *sequence).len();
        let Some(sequence) = first
            .name
            .begins()
            .min_by_key(|sequence| std::cmp::Reverse(in_sequence(sequence)))
        else {
            continue;
        };
        let positions = positions(&body[*start..], *first, sequence)?;
        if positions.len() < 2 {
            fault = Some(format!(
                "`{}` is its only option; put each option on a line of its own",
                excerpt(&text_of(&body[*start..]))
            ));
            continue;
        }
        // Statements and options are often both numbered `1.`. With any other label style, two identically labelled
        // lists suggest that the next question's number is missing.
        let is_usual = sequence == Sequence::Numbers && first.punctuation == Punctuation::Stop;
        if !is_usual
            && firsts
                .iter()
                .any(|(at, other)| at < start && other.name == first.name && other.is_like(*first))
        {
            return Err("it has two lists with the same labels; number the next question, put a heading where numbers begin again, or label the statements differently".to_owned());
        }
        return Split::at(body, *start, sequence, &positions);
    }
    let astray = body.iter().skip(1).find(|block| label_of(block).is_some());
    let astray = astray.map(|block| {
        format!(
            "its options begin at {}, and the first is missing or has no label; label them in order",
            quoted(std::slice::from_ref(block))
        )
    });
    fault
        .or(astray)
        .map_or_else(|| Ok(Split::without_options(body)), Err)
}

/// Returns whether the question's only list begins directly behind its number, as in `1. (A) He goes.` The second
/// label must begin a line, or a third must follow, because a text may begin with initials or name its parts.
fn begins_with_options(body: &[Block]) -> bool {
    let Some(first) = body.first().and_then(label_of).filter(|label| label.is_first()) else {
        return false;
    };
    let is_list = |sequence| {
        let found = candidates(body, first, sequence);
        let has = |place| found.iter().any(|one| one.place == place);
        has(1) && (has(2) || found.iter().any(|one| one.place == 1 && one.position.start == 0))
    };
    !body.iter().skip(1).filter_map(label_of).any(Label::is_first) && first.name.begins().any(is_list)
}

/// Replaces tables of options with their lines. Works backwards from the end of `body`, and stops at the first block
/// that begins a list.
fn open_last_tables(body: &mut Vec<Block>) {
    let begins_list = |block: &Block| label_of(block).is_some_and(Label::is_first);
    let mut tail = Vec::new();
    while let Some(block) = body.pop() {
        let opened = match &block {
            Block::Table(rows) if !is_continued(&block) => tables::options(rows),
            _ => None,
        };
        let blocks = opened.unwrap_or_else(|| vec![block]);
        let is_done = blocks.iter().any(begins_list);
        tail.push(blocks);
        if is_done {
            break;
        }
    }
    body.extend(tail.into_iter().rev().flatten());
}

/// Returns the byte offset at which options begin within a line, as in `Which? (a) Tapi (b) Mula`. They must follow the
/// end of a sentence, a tab or two spaces.
pub(super) fn inline_start(text: &str) -> Option<usize> {
    let is_start = |(at, label): &(usize, Label)| {
        let before = &text[..*at];
        let ends_sentence = before
            .trim_end_matches(is_blank)
            .ends_with(['?', ':', '.', '।', '۔', '؟', '_', '…', '=']);
        label.is_first() && (ends_sentence || is_gap(before))
    };
    let (at, first) = labels::within(text).find(is_start)?;
    let is_second = |label: Label| {
        first
            .name
            .begins()
            .any(|sequence| sequence.place(label.name) == Some(1))
    };
    labels::within(&text[at..])
        .any(|(_, label)| label.is_like(first) && is_second(label))
        .then_some(at)
}

fn break_before_options(body: &mut Vec<Block>) {
    let found = body.iter().enumerate().rev().find_map(|(place, block)| {
        let line = block.as_line().filter(|_| !is_continued(block))?;
        let at = inline_start(&line.text)?;
        Some((place, [line.slice(0..at), line.after(at)]))
    });
    if let Some((place, halves)) = found {
        body.splice(place..=place, halves.map(Block::Line));
    }
}

fn is_gap(before: &str) -> bool {
    before.ends_with('\t')
        || before
            .chars()
            .rev()
            .take(2)
            .filter(|character| character.is_whitespace())
            .count()
            == 2
}

/// A label that may begin one of the options.
struct Candidate {
    place: usize,
    position: Position,
    /// Whether the label begins a line, or follows a tab or two spaces. If not, it may be part of an option's text, as
    /// in `Both (a) and (b)`.
    is_set_apart: bool,
}

fn candidates(blocks: &[Block], first: Label, sequence: Sequence) -> Vec<Candidate> {
    let mut found = Vec::new();
    for (block, line) in blocks
        .iter()
        .enumerate()
        .filter_map(|(at, block)| Some((at, block.as_line()?)))
    {
        let Some(own) = label_of(&blocks[block]).filter(|own| sequence.place(own.name).is_some()) else {
            continue;
        };
        let more = labels::within(&line.text).filter(|(_, label)| label.is_like(first));
        let mut last_end = None;
        for (start, label) in [(0, own)].into_iter().chain(more) {
            let Some(place) = sequence.place(label.name) else {
                continue;
            };
            // A label directly after another label is the beginning of that option's text, as in `A. B. R. Ambedkar`.
            if last_end.is_some_and(|end| start < end || line.text[end..start].chars().all(is_blank)) {
                continue;
            }
            let end = start + label.length;
            let is_set_apart = start == 0 || is_gap(&line.text[..start]);
            last_end = is_set_apart.then_some(end);
            found.push(Candidate {
                place,
                position: Position { block, start, end },
                is_set_apart,
            });
        }
    }
    found
}

/// Returns the positions of the option labels in the order of their sequence. That may differ from the order on the
/// page, because options can run down two columns.
fn positions(blocks: &[Block], first: Label, sequence: Sequence) -> Result<Vec<Position>, String> {
    let text = |at: Position| {
        blocks[at.block]
            .as_line()
            .map_or("", |line| &line.text[at.start..])
    };
    let unclear = |at| {
        format!(
            "its options cannot be told apart at `{}`; put each on a line of its own, labelled in order",
            excerpt(text(at))
        )
    };
    let (apart, mut inner): (Vec<_>, Vec<_>) = candidates(blocks, first, sequence)
        .into_iter()
        .partition(|one| one.is_set_apart);
    let mut found = BTreeMap::new();
    for one in &apart {
        if found.insert(one.place, one.position).is_some() {
            return Err(unclear(one.position));
        }
    }
    // If the options are set apart by lines or gaps, the `E.` in `D. John E. Smith` is an initial.
    let is_label = |one: &Candidate| {
        let has_text = text(one.position).len() > one.position.end - one.position.start;
        has_text && (first.punctuation != Punctuation::Stop || !found.contains_key(&1))
    };
    inner.retain(is_label);
    let mut positions: Vec<Position> = Vec::new();
    loop {
        let place = positions.len();
        if let Some(position) = found.remove(&place) {
            positions.push(position);
            continue;
        }
        let later = inner.iter().filter(|one| {
            positions
                .last()
                .is_some_and(|last| one.position.block == last.block && one.position.start >= last.end)
        });
        let mut own = later
            .skip_while(|one| one.place != place)
            .take_while(|one| one.place != place + 1)
            .filter(|one| one.place == place);
        match (own.next(), own.next()) {
            (Some(one), None) => positions.push(one.position),
            (Some(one), Some(_)) => return Err(unclear(one.position)),
            (None, _) => break,
        }
    }
    let skipped = inner
        .iter()
        .filter(|one| (positions.len()..positions.len() + 2).contains(&one.place));
    match found.into_values().chain(skipped.map(|one| one.position)).next() {
        Some(position) => Err(unclear(position)),
        None => Ok(positions),
    }
}

fn cut(blocks: &[Block], positions: &[Position]) -> Result<(Vec<Choice>, Vec<Block>), String> {
    let (mut options, mut rest) = (Vec::new(), Vec::new());
    for at in positions {
        let Some(line) = blocks[at.block].as_line() else {
            continue;
        };
        let next = positions.iter().filter(|other| *other > at).min();
        let end = next
            .filter(|next| next.block == at.block)
            .map_or(line.text.len(), |next| next.start);
        let text = line.slice(at.end.min(end)..end);
        let mut own = Vec::from_iter((!text.is_empty()).then_some(Block::Line(text)));
        let mut below = blocks
            .get(at.block + 1..next.map_or(blocks.len(), |next| next.block))
            .unwrap_or_default();
        if next.is_none() {
            let (taken, left) = below.split_at(usize::from(own.is_empty()).min(below.len()));
            (below, rest) = (taken, left.to_vec());
        }
        if at.start > 0 && !below.iter().all(is_continued)
            || below.iter().any(|block| label_of(block).is_some())
        {
            return Err(format!(
                "`{}` stands between its options; join it to its option's line, or move it above them",
                excerpt(&text_of(below))
            ));
        }
        own.extend_from_slice(below);
        options.push(Choice {
            label: line.slice(at.start..at.end),
            blocks: own,
            is_ticked: false,
        });
    }
    Ok((options, rest))
}

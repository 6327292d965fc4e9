//! The lines of one file as the setter reviews them. Each line gets an id, then the setter's decision if there is one,
//! and finally the role that the importer gave it.

use std::collections::{BTreeMap, BTreeSet};

use protocol::hash::Hash;

use super::{
    kinds::Kind,
    labels::Label,
    outline::{Outline, Piece},
    shape::Shape,
    tables,
};
use crate::documents::{
    blocks::{Block, Object, lines, text_of},
    decisions::{Decision, Decisions, LineId, Role},
};

const SHOWN_CHARS_MAX: usize = 500;
/// How many blocks above a key line are searched for the option whose text the key repeats.
const REPEAT_REACH: usize = 30;

/// The lines of one file. The vectors are indexed by `Line::at`. A table counts as one line.
#[derive(Default)]
pub(crate) struct Source {
    /// Empty, like `texts`, for an import without interactive review.
    pub(crate) ids: Vec<LineId>,
    pub(crate) texts: Vec<String>,
    pub(crate) roles: Vec<Role>,
    /// The setter's decisions about whole questions, by line index. Each is removed once it has been applied.
    pub(super) open: BTreeMap<usize, Vec<Decision>>,
    /// The lines that are left out only because they have the same [`Shape`] as a line that the setter left out.
    pub(super) alike: BTreeSet<usize>,
}

/// How often each question has been seen so far in the paper's files, by the hash of its content.
pub(super) type Met = BTreeMap<[u8; 32], usize>;

/// Computes an id for each block. The hash covers everything from a question's number to the next question, so that no
/// decision survives a change to its question.
fn ids(blocks: &[Block], met: &mut Met) -> Vec<LineId> {
    let starts = Outline::new(blocks)
        .pieces()
        .into_iter()
        .filter_map(|piece| match piece {
            Piece::Question(_, range) | Piece::Keys(range) => Some(range.start),
            Piece::Between(_) => None,
        });
    let mut ids = Vec::new();
    for end in starts.chain([blocks.len()]) {
        let part = &blocks[ids.len()..end];
        let mut bytes = Vec::new();
        for line in lines(part) {
            bytes.extend(line.text.bytes().chain([b'\n']));
            for object in line.spans.iter().filter_map(|span| span.object.as_deref()) {
                match object {
                    Object::Formula(mathml) => bytes.extend(mathml.bytes()),
                    Object::Picture(picture) => bytes.extend(picture.file.bytes.to_string().bytes()),
                }
            }
        }
        let hash = Hash::blake3(&bytes);
        let occurrence = *met.entry(hash.0).and_modify(|count| *count += 1).or_default();
        ids.extend((0..part.len()).map(|place| LineId::of(&format!("{hash} {occurrence} {place}"))));
    }
    ids
}

impl Source {
    /// Applies `decisions` to `blocks`. Returns the source and the blocks that are not left out, each annotated with
    /// its index and its decision.
    pub(super) fn new(
        mut blocks: Vec<Block>,
        decisions: Option<&Decisions>,
        met: &mut Met,
    ) -> (Self, Vec<Block>) {
        let mut source = Self {
            roles: vec![Role::LeftOut; blocks.len()],
            ..Self::default()
        };
        for (at, block) in blocks.iter_mut().enumerate() {
            block.for_each_line(&mut |line| line.at = at);
        }
        let Some(decisions) = decisions else {
            return (source, blocks);
        };
        source.ids = ids(&blocks, met);
        let shown = |block| {
            text_of(std::slice::from_ref(block))
                .chars()
                .take(SHOWN_CHARS_MAX)
                .collect()
        };
        source.texts = blocks.iter().map(shown).collect();
        let models = blocks.iter().zip(&source.ids);
        let unwanted: BTreeSet<Shape> = models
            .filter(|(_, id)| decisions.on(**id).next() == Some(&Decision::LeaveOutAlike))
            .filter_map(|(block, _)| Shape::of(block))
            .collect();
        let mut kept = Vec::new();
        for (at, block) in blocks.into_iter().enumerate() {
            let (mut own, of_question): (Vec<_>, Vec<_>) = decisions
                .on(source.ids[at])
                .cloned()
                .partition(Decision::is_of_line);
            source
                .open
                .extend((!of_question.is_empty()).then_some((at, of_question)));
            match own.pop() {
                Some(Decision::LeaveOut | Decision::LeaveOutAlike) => {}
                Some(decision) => keep_decided(block, decision, &mut kept),
                None if Shape::of(&block).is_some_and(|shape| unwanted.contains(&shape)) => {
                    source.alike.insert(at);
                }
                None => kept.push(block),
            }
        }
        (source, kept)
    }

    pub(super) fn set(&mut self, blocks: &[Block], role: Role) {
        for line in lines(blocks) {
            self.roles[line.at] = role;
        }
    }

    /// Returns the ids of the lines that have no unapplied decision.
    pub(super) fn fitting(&self) -> impl Iterator<Item = LineId> {
        let ids = self.ids.iter().enumerate();
        ids.filter(|(at, _)| !self.open.contains_key(at))
            .map(|(_, id)| *id)
    }
}

fn keep_decided(block: Block, decision: Decision, kept: &mut Vec<Block>) {
    let opened = match block {
        Block::Table(rows)
            if matches!(
                decision,
                Decision::Option | Decision::Question | Decision::Heading
            ) =>
        {
            rows.into_iter().flat_map(tables::cells_as_lines).collect()
        }
        block => vec![block],
    };
    let is_option = decision == Decision::Option;
    let mut said = Some(decision);
    for mut block in opened {
        // A line with only `(b)`, or one that repeats `(b) Mula`, states the key. Any other labelled line is itself the
        // right option.
        let is_right = said == Some(Decision::Key)
            && block.as_line().is_some_and(|line| {
                let mut above = kept.iter().rev().take(REPEAT_REACH).filter_map(Block::as_line);
                let is_repeated = |label: Label| {
                    label.length == line.text.len()
                        || above.any(|other| other.text == line.text) && !follows_label(kept, label)
                };
                Label::at(&line.text).is_some_and(|label| !{ is_repeated }(label))
            });
        block.for_each_line(&mut |line| {
            line.is_right = is_right;
            line.said = said.clone().filter(|_| !is_right);
        });
        said = said.filter(|_| is_option);
        // Move an option that is below the key to above it.
        let is_below_key = is_option && kept.last().is_some_and(|last| Kind::of(last) == Kind::Key);
        kept.insert(kept.len() - usize::from(is_below_key), block);
    }
}

/// Returns whether `label` continues the list on the previous line. Also returns `true` if that line has no label of
/// the same style.
fn follows_label(above: &[Block], label: Label) -> bool {
    match above
        .last()
        .and_then(Block::as_line)
        .and_then(|line| Label::at(&line.text))
    {
        Some(last) if last.is_like(label) => label.name.follows(last.name),
        _ => true,
    }
}

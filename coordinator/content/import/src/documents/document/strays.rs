//! Handles stray lines before and after a question's key. A continuation of the last option is joined to it, and a line
//! that belongs to no question is left out with a warning. If a line might be an option, a key, a passage or a
//! question, the question above it is refused until the setter decides what it is.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    kinds::{Kind, lone_name},
    labels::{Label, name_at},
    note::Note,
    options::{Choice, Split},
    question::Question,
    shape::Shape,
    source::Source,
    words,
};
use crate::documents::{
    blocks::{Block, OBJECT, lines, quoted, text_of},
    decisions::{Decision, Role},
};

/// The maximum number of words in a stray note, such as `QuestionID : 501`, and in all the prose below a key. A longer
/// text may be a passage.
const WORDS_MAX: usize = 20;
/// The maximum number of lines of prose below a key. More lines may be a poem.
const PROSE_LINES_MAX: usize = 2;
const QUOTED_MAX: usize = 10;

struct StrayStats {
    /// For each shape, the number of questions that have a stray line of that shape.
    shapes: BTreeMap<Shape, usize>,
    /// Whether most keys have prose below them. If so, such prose is taken for an explanation.
    explains: bool,
}

enum Verdict {
    /// The line is one of many, which are left out with one shared warning.
    Usual,
    /// The line is left out with a warning of its own.
    Single,
    /// The line is ambiguous. The text describes what it might be.
    Unclear(&'static str),
}

fn text(block: &Block) -> &str {
    block.as_line().map_or("", |line| &line.text)
}

fn is_note(block: &Block) -> bool {
    Shape::of(block).is_some_and(|shape| shape.is_note())
        && text(block).split_whitespace().nth(WORDS_MAX).is_none()
}

fn shapes(split: &Split) -> BTreeSet<Option<Shape>> {
    split
        .options
        .iter()
        .flat_map(|option| &option.blocks)
        .map(Shape::of)
        .collect()
}

/// Returns what real content a stray line might be, such as "a key", judging by the line's text rather than its
/// position. `None` if it resembles no such content.
fn content(block: &Block, split: &Split) -> Option<&'static str> {
    let text = text(block);
    let mut tokens = text.split(words::is_separator).filter(|token| !token.is_empty());
    let named = words::after_word(text, words::OPTION).unwrap_or(text);
    let is_next_label = name_at(named.trim_start_matches(['(', '[']))
        .is_some_and(|(name, _)| split.sequence.place(name) == Some(split.options.len()));
    let is_key = tokens
        .next_back()
        .is_some_and(|last| lone_name(last).is_some() || words::truth(last).is_some())
        && (tokens.clone().next().is_none()
            || words::mentions(text, words::ANSWER)
            || words::mentions(text, words::OPTION)
            || words::after_word(text, words::AND_OR).is_some());
    let has_marks = text
        .rfind(['(', '['])
        .is_some_and(|at| words::marks(&text[at..]).is_some());
    if Label::of_line(text).is_some() || is_next_label && !split.options.is_empty() {
        Some("an option or a question")
    } else if is_key {
        Some("a key")
    } else if text.contains(['?', '؟']) || text.contains("___") || has_marks {
        Some("a question")
    } else if block
        .as_line()
        .is_none_or(|line| line.loss.is_some() || text.contains(OBJECT))
    {
        Some("part of a question")
    } else {
        None
    }
}

impl StrayStats {
    fn of(questions: &[&mut Question]) -> Self {
        let (mut shapes, mut explained) = (BTreeMap::new(), 0);
        for question in questions {
            let rest = question.split.iter().flat_map(|split| &split.rest);
            let own: BTreeSet<Shape> = rest.chain(&question.below_key).filter_map(Shape::of).collect();
            for shape in own {
                *shapes.entry(shape).or_default() += 1;
            }
            explained += usize::from(!question.below_key.iter().all(is_note));
        }
        let explains = explained > 2 && explained * 2 > questions.len();
        Self { shapes, explains }
    }

    fn is_usual(&self, block: &Block) -> bool {
        is_note(block)
            && Shape::of(block)
                .and_then(|shape| self.shapes.get(&shape))
                .is_some_and(|count| *count > 1)
    }

    /// Classifies a stray line between the options and the key. A note in that position, such as `QuestionID : 501`, is
    /// left out only if other questions have one too and no option resembles it.
    fn above_key(
        &self,
        block: &Block,
        split: &Split,
        own: &BTreeSet<Option<Shape>>,
        is_end: bool,
    ) -> Verdict {
        let is_closing = Kind::of(block) == Kind::Prominent || words::mentions(text(block), words::CLOSING);
        match content(block, split) {
            Some(what) => Verdict::Unclear(what),
            None if self.is_usual(block) && !own.contains(&Shape::of(block)) => Verdict::Usual,
            None if is_end && is_closing => Verdict::Single,
            None => Verdict::Unclear("the rest of the last option, or another option"),
        }
    }

    fn below_key(&self, block: &Block, split: &Split, is_long: bool, is_end: bool) -> Verdict {
        let introduces =
            text(block).ends_with(words::is_colon) || words::mentions(text(block), words::DIRECTIONS);
        match content(block, split) {
            Some(what) => Verdict::Unclear(what),
            None if introduces && !is_end && !self.is_usual(block) => {
                Verdict::Unclear("meant for the questions below")
            }
            None if is_note(block) || self.explains => Verdict::Usual,
            None if is_long && !is_end => Verdict::Unclear("a passage or an explanation"),
            None => Verdict::Single,
        }
    }

    /// Joins the lines below the last option to it, in three cases: the setter marked them as a continuation, most
    /// other options span as many lines, or a single line continues the option's sentence.
    fn join(&self, split: &mut Split, source: &mut Source, warnings: &mut Vec<String>) {
        let Some((last, others)) = split.options.split_last() else {
            // In a question without options, trailing notes have ended up in the stem. Move them out.
            let notes = split
                .stem
                .iter()
                .skip(1)
                .rev()
                .take_while(|block| self.is_usual(block))
                .count();
            let notes = split.stem.split_off(split.stem.len() - notes);
            split.rest.splice(..0, notes);
            return;
        };
        let has_lines = |option: &&Choice| option.blocks.len() > 1;
        if let [option] = split.options.iter().filter(has_lines).collect::<Vec<_>>()[..]
            && option.blocks[1].said().is_none()
        {
            warnings.push(format!(
                "{} stands between its options, and was joined to the one above; check that it belongs there",
                quoted(&option.blocks[1..])
            ));
        }
        let own = shapes(split);
        let is_prose = |block: &&Block| {
            (!is_note(block) || own.contains(&Shape::of(block))) && content(block, split).is_none()
        };
        let prose = split.rest.iter().take_while(is_prose).count();
        let wraps = others.iter().filter(|option| option.blocks.len() > prose).count() * 2 > others.len();
        let sentence = text_of(&last.blocks);
        let runs_on = prose == 1
            && text(&split.rest[0]).starts_with(char::is_lowercase)
            && !sentence.ends_with(['.', '!', '?'])
            && split
                .options
                .iter()
                .all(|option| text_of(&option.blocks).starts_with(char::is_uppercase));
        let count = match split
            .rest
            .iter()
            .rposition(|block| block.said() == Some(&Decision::Continues))
        {
            Some(said) => said + 1,
            None if wraps => prose,
            None if runs_on => {
                warnings.push(format!(
                    "{} was joined to its last option; check that it belongs there",
                    quoted(&split.rest[..1])
                ));
                1
            }
            None => 0,
        };
        source.set(&split.rest[..count], Role::Option);
        if let Some(last) = split.options.last_mut() {
            last.blocks.extend(split.rest.drain(..count));
        }
    }
}

/// Resolves the stray lines of all questions of a document. Returns the shared warning for those classified as
/// [`Verdict::Usual`].
pub(super) fn settle(questions: &mut [&mut Question], source: &mut Source) -> Option<Note> {
    let habits = StrayStats::of(questions);
    let mut left_out: BTreeMap<Option<Shape>, Vec<Block>> = BTreeMap::new();
    let count = questions.len();
    let mut dropped = None;
    for (number, question) in (1..).zip(questions) {
        question.dropped_above = question.dropped_above.take().or(dropped.take());
        let Some(split) = &mut question.split else {
            continue;
        };
        habits.join(split, source, &mut question.warnings);
        let (above, below) = (
            std::mem::take(&mut split.rest),
            std::mem::take(&mut question.below_key),
        );
        let prose: Vec<Block> = below.iter().filter(|block| !is_note(block)).cloned().collect();
        let is_long = prose.len() > PROSE_LINES_MAX || text_of(&prose).split(' ').nth(WORDS_MAX).is_some();
        let (is_end, own) = (number == count, shapes(split));
        let above = above.iter().map(|block| {
            (
                block,
                "options",
                habits.above_key(block, split, &own, is_end && question.key_lines == 0),
            )
        });
        let below = below
            .iter()
            .map(|block| (block, "key", habits.below_key(block, split, is_long, is_end)));
        for (block, part, verdict) in above.chain(below).collect::<Vec<_>>() {
            let own = std::slice::from_ref(block);
            if matches!(verdict, Verdict::Single) {
                dropped.get_or_insert_with(|| quoted(own));
            }
            source.set(own, Role::LeftOut);
            match verdict {
                Verdict::Usual => left_out
                    .entry(Shape::of(block).filter(Shape::is_note))
                    .or_default()
                    .push(block.clone()),
                Verdict::Single if question.warnings.len() > QUOTED_MAX => {}
                Verdict::Single => question.warnings.push(format!(
                    "{} below its {part} is left out; if questions need it, begin it with `Passage`",
                    quoted(own)
                )),
                Verdict::Unclear(what) => {
                    source.set(own, Role::Unclear);
                    split.rest.extend((part == "options").then(|| block.clone()));
                    question.fault.get_or_insert_with(|| format!(
                        "{} stands below its {part} and may be {what}; say in the console what it is, or label it, join it to its line, begin it with `Passage` or `Explanation:`, or delete it",
                        quoted(own)
                    ));
                }
            }
        }
    }
    warning(left_out.into_values().collect())
}

fn warning(mut kinds: Vec<Vec<Block>>) -> Option<Note> {
    // List the rarest kinds first, because they most need checking.
    kinds.sort_by_key(Vec::len);
    let named = kinds.iter().take(QUOTED_MAX).map(|alike| match alike.len() - 1 {
        0 => quoted(alike),
        more => format!("{} and {more} like it", quoted(&alike[..1])),
    });
    let more = (kinds.len() > QUOTED_MAX).then(|| format!("{} other kinds", kinds.len() - QUOTED_MAX));
    let named: Vec<String> = named.chain(more).collect();
    let text = format!(
        "lines around the keys belong to no question and are left out: {}",
        named.join("; ")
    );
    let places: Vec<usize> = kinds
        .iter()
        .flat_map(|alike| lines(alike))
        .map(|line| line.at)
        .collect();
    (!places.is_empty()).then(|| Note::of_lines(places, text))
}

//! Translates the pairs in a correction to the paper's ids. A correction names them by their words, `Pune -> Mutha`, or
//! by their positions in the board's file, `1-2`. The paper numbers them in a different order, so as not to give the
//! answer away.

use papers::answer_key::{FileName, PairLine};
use protocol::{
    ids::OptionId,
    paper::{Choice, ItemKind},
};
use qti::typed::comparable;

use super::question::Question;
use crate::{
    digits,
    fault::{Problem, excerpt},
    question_table::key_names,
};

/// The arrows as they are typed and as autocorrection rewrites them. `-->` must come before `->`.
const ARROWS: [&str; 5] = ["-->", "->", "=>", "→", "⇒"];

/// Rewrites `cell` with the paper's own ids, as [`crate::question_table::key_text`] expects.
pub(super) fn by_ids(question: &Question<'_>, cell: &str) -> Result<String, Problem> {
    let pieces = cell.split([';', '\n']).map(str::trim);
    let mut pairs = Vec::new();
    for piece in pieces.filter(|piece| !piece.is_empty()) {
        let (mut first, mut second) = pair(question, piece)?;
        // A pair within a single list has no direction, and responses have the smaller id first.
        let is_one_list = question
            .names
            .as_ref()
            .is_some_and(|names| names.first == names.second);
        if is_one_list && first > second {
            (first, second) = (second, first);
        }
        let ids = format!("{first}-{second}");
        if pairs.contains(&ids) {
            let problem = format!("the pair `{}` is named twice; name each once", excerpt(piece));
            return Err(Problem::Message(problem));
        }
        pairs.push(ids);
    }
    Ok(pairs.join(";"))
}

fn pair(question: &Question<'_>, piece: &str) -> Result<(OptionId, OptionId), Problem> {
    if let Some((left, right)) = ARROWS.iter().find_map(|arrow| piece.split_once(arrow)) {
        return by_words(question, left.trim(), right.trim());
    }
    match (&question.names, question.pair_lines) {
        (Some(names), _) => key_names::pair(names, piece),
        (None, Some(lines)) => by_places(lines, piece),
        (None, None) => Err(Problem::Message(
            "this paper was imported when the order of its pairs in the file was not kept, so a number could mean \
             another answer; write each pair in its words, e.g. Pune -> Mutha;Nashik -> Godavari"
                .to_owned(),
        )),
    }
}

/// Resolves a pair by positions: `1-2` is the prompt of the file's first line with the answer of its second line.
fn by_places(lines: &[PairLine], piece: &str) -> Result<(OptionId, OptionId), Problem> {
    let line = |place: &str| {
        let place: usize = digits::plain(place.trim()).parse().ok()?;
        lines.get(place.checked_sub(1)?)
    };
    let halves = piece.split_once(['-', '–']);
    let pair = halves.and_then(|(left, right)| Some((line(left)?.row?, line(right)?.column)));
    pair.ok_or_else(|| Problem::KeyNotPairs(excerpt(piece)))
}

fn by_words(question: &Question<'_>, left: &str, right: &str) -> Result<(OptionId, OptionId), Problem> {
    let (rows, columns): (&[Choice], &[Choice]) = match question.item.map(|item| &item.kind) {
        Some(ItemKind::Match(matched)) => (&matched.rows, &matched.columns),
        Some(ItemKind::Gaps(gaps)) => (&gaps.words, &[]),
        Some(other) => (other.options(), other.options()),
        None => (&[], &[]),
    };
    let names = question.names.as_ref();
    Ok((
        half(left, "left", rows, names.map(|names| names.first.as_slice()))?,
        half(
            right,
            "right",
            columns,
            names.map(|names| names.second.as_slice()),
        )?,
    ))
}

/// Returns the choice that has the text `words` in any language. A choice without text, such as a gap, is named by its
/// identifier or position.
fn half(
    words: &str,
    side: &str,
    choices: &[Choice],
    names: Option<&[FileName]>,
) -> Result<OptionId, Problem> {
    if let Some(names) = names.filter(|_| choices.is_empty()) {
        return key_names::id_of(names, words);
    }
    // Try an exact match first, because case may be all that distinguishes two answers, as with CO and Co.
    let writings: [fn(&str) -> String; 3] =
        [str::to_owned, comparable, |text| comparable(text).to_lowercase()];
    for written in writings {
        let wanted = written(words);
        let has_words = |choice: &&Choice| choice.text.values().any(|text| written(text) == wanted);
        match choices.iter().filter(has_words).collect::<Vec<_>>().as_slice() {
            [] => {}
            [only] => return Ok(only.id),
            _ => {
                return Err(Problem::Message(format!(
                    "`{}` stands more than once on the {side}; name this pair by its places in the file, e.g. 1-2",
                    excerpt(words)
                )));
            }
        }
    }
    Err(Problem::Message(format!(
        "`{}` does not stand on the {side} of this question; write the words as the paper has them, with a semicolon \
         between the pairs",
        excerpt(words)
    )))
}

//! Converts pairs to the rows and columns of a matching item. The columns are deduplicated and sorted by their text, so
//! that their order reveals nothing about the key.

use std::collections::{BTreeMap, BTreeSet};

use papers::answer_key::{Key, PairLine, PairsKey};
use protocol::{
    ids::OptionId,
    limits::NAMED_MAX,
    paper::{Choice, ItemKind, Match},
};
use qti::marks::Marks;

use super::{Undeliverable, content::Writer};
use crate::{
    draft::{Interaction, Pair, Passage, Passages},
    question::limits::OPTION_CHARS_MAX,
};

/// Returns the pairs in the file's order, with the ids that [`matched`] gives their rows and columns. Empty for other
/// interactions.
pub(super) fn in_file_order(interaction: &Interaction) -> Vec<PairLine> {
    let Interaction::Matching(pairs) = interaction else {
        return Vec::new();
    };
    let lines: Vec<(bool, String)> = pairs
        .iter()
        .map(|pair| (pair.prompt.is_some(), name(&pair.answer)))
        .collect();
    let names: BTreeSet<&String> = lines.iter().map(|(_, name)| name).collect();
    let columns: BTreeMap<&String, OptionId> = names.into_iter().zip((1..=u8::MAX).map(OptionId)).collect();
    let mut rows = (1..=u8::MAX).map(OptionId);
    let line = |(has_row, name): &(bool, String)| {
        Some(PairLine {
            row: has_row.then(|| rows.next()).flatten(),
            column: *columns.get(name)?,
        })
    };
    lines.iter().filter_map(line).collect()
}

/// Returns a text's form for comparison in English, or else in its first language. One language is enough, because
/// answers that are equal in one must be equal in all.
fn name(passages: &Passages) -> String {
    let main = passages.get("en").or_else(|| passages.values().next());
    main.map_or_default(Passage::sense)
}

/// Builds a matching item and its key. Columns are deduplicated and sorted by [`name`].
pub(super) fn matched(
    lines: &[Pair],
    marks: Marks,
    writer: &mut Writer<'_>,
) -> Result<(ItemKind, Key), Undeliverable> {
    let distinct: BTreeSet<String> = lines.iter().map(|line| name(&line.answer)).collect();
    let names: Vec<String> = distinct.into_iter().collect();
    let mut columns: Vec<Choice> = Vec::with_capacity(names.len());
    for (id, wanted) in (1..).zip(&names) {
        let line = lines.iter().find(|line| name(&line.answer) == *wanted);
        let passages = line.map(|line| &line.answer).ok_or(Undeliverable::NoKey)?;
        columns.push(writer.choice(id, &format!("answer {id}"), passages, OPTION_CHARS_MAX)?);
    }
    let (mut rows, mut pairs) = (Vec::new(), BTreeSet::new());
    for line in lines {
        let Some(row) = &line.prompt else { continue };
        let id = id_of(rows.len())?;
        let mut choice = writer.choice(id, &format!("pair {id}"), row, OPTION_CHARS_MAX)?;
        choice.uses_max = 1;
        rows.push(choice);
        let wanted = name(&line.answer);
        let place = names.iter().position(|one| *one == wanted);
        pairs.insert((OptionId(id), OptionId(id_of(place.unwrap_or_default())?)));
    }
    if rows.is_empty() || columns.len() < 2 || columns.len() > NAMED_MAX || rows.len() > NAMED_MAX {
        return Err(Undeliverable::Pairs(rows.len(), columns.len()));
    }
    let max = id_of(rows.len() - 1)?;
    Ok((
        ItemKind::Match(Match { rows, columns, max }),
        Key::Pairs(PairsKey::even(pairs, marks)),
    ))
}

/// Converts an index from 0 to an id from 1.
fn id_of(place: usize) -> Result<u8, Undeliverable> {
    u8::try_from(place + 1).map_err(|_| Undeliverable::Pairs(place, place))
}

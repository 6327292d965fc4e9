//! Collects what can be read of a refused question, for the workbook of corrections.

use super::{Line, has_small_letters, option_in};
use crate::{
    draft::{Markup, Passages},
    exchange::remains::text,
    question::remains::Remains,
    text::numbering,
};

/// Each option keeps its letter, so that the key means what it meant. All other lines become the stem.
pub(super) fn of_question(lines: &[Line<'_>], answer: Option<Line<'_>>, language: &str) -> Remains {
    let is_small = has_small_letters(lines);
    let (mut stem, mut options) = (Vec::new(), Vec::<Passages>::new());
    for (_, line) in lines {
        let option = option_in(line, is_small).map(|(letter, text)| (letter as usize - 'A' as usize, text));
        match option
            .filter(|(place, _)| !stem.is_empty() && options.get(*place).is_none_or(Passages::is_empty))
        {
            Some((place, written)) => {
                options.resize(options.len().max(place + 1), Passages::new());
                options[place] = text(language, Markup::Plain, written);
            }
            None => stem.push(*line),
        }
    }
    Remains {
        line: lines.first().or(answer.as_ref()).map_or(0, |(line, _)| *line),
        stem: text(
            language,
            Markup::Plain,
            numbering::without_number(&stem.join("\n")),
        ),
        options,
        key: answer.map_or_default(|(_, key)| key.to_owned()),
        ..Remains::default()
    }
}

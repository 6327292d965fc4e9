//! Parses the cells of a matching question, each of the form `prompt -> answer`.

use std::collections::BTreeMap;

use crate::{
    draft::{Interaction, Markup, Pair, Passage, Passages},
    fault::{Problem, excerpt},
};

/// The arrows as they are typed, as autocorrection rewrites them, and as HTML escapes them.
const ARROWS: [&str; 8] = ["-->", "->", "=>", "→", "⇒", "--&gt;", "-&gt;", "=&gt;"];

/// Builds a matching interaction from the option cells, each in every language. An error includes the index of its
/// cell.
pub(super) fn matched(cells: &[Passages]) -> Result<Interaction, (usize, Problem)> {
    let line = |(place, cell)| halves(cell).map_err(|problem| (place, problem));
    let lines: Vec<Pair> = cells.iter().enumerate().map(line).collect::<Result<_, _>>()?;
    let answers: Vec<&Passages> = lines.iter().map(|pair| &pair.answer).collect();
    check_same(&answers).map_err(|problem| (0, problem))?;
    if answers.iter().all(|answer| *answer == answers[0]) || lines.iter().all(|pair| pair.prompt.is_none()) {
        return Err((0, Problem::TooFewPairs));
    }
    Ok(Interaction::Matching(lines))
}

/// Checks that answers which are equal in one language are equal in all. Otherwise some candidates would see two
/// identical answers, of which one is wrong.
fn check_same(answers: &[&Passages]) -> Result<(), Problem> {
    let mut first_with: BTreeMap<(&str, String), &Passages> = BTreeMap::new();
    for answer in answers {
        for (language, text) in *answer {
            let first = *first_with.entry((language, text.sense())).or_insert(answer);
            let differs = first
                .iter()
                .find(|(other, text)| answer.get(*other).is_none_or(|own| own.sense() != text.sense()));
            if let Some((other, _)) = differs {
                return Err(Problem::SameAnswer {
                    text: excerpt(&text.text()),
                    language: language.clone(),
                    other: other.clone(),
                });
            }
        }
    }
    Ok(())
}

/// Splits a cell at its arrow into prompt and answer, in every language. The prompt must be empty in all languages or
/// in none.
fn halves(cell: &Passages) -> Result<Pair, Problem> {
    let (mut prompt, mut answer) = (Passages::new(), Passages::new());
    for (language, text) in cell {
        let refused = || Problem::NotAPair(excerpt(&text.text()));
        let (before, after) = at_arrow(text.written()).ok_or_else(refused)?;
        if after.is_empty() || has_second_arrow(text.written(), before, after) {
            return Err(refused());
        }
        if !before.is_empty() {
            prompt.insert(language.clone(), part(text, before)?);
        }
        answer.insert(language.clone(), part(text, after)?);
    }
    if !prompt.is_empty() && prompt.len() < cell.len() {
        let shown = cell.values().next().map_or_default(Passage::text);
        return Err(Problem::NotAPair(excerpt(&shown)));
    }
    let prompt = Some(prompt).filter(|prompt| !prompt.is_empty());
    Ok(Pair { prompt, answer })
}

/// Returns the texts before and after the first arrow.
fn at_arrow(text: &str) -> Option<(&str, &str)> {
    if let Some((before, after)) = text.split_once(" -> ") {
        return Some((before.trim(), after.trim()));
    }
    let places = ARROWS.iter().filter_map(|arrow| Some((text.find(arrow)?, arrow)));
    // If two arrows begin at the same offset, the first in [`ARROWS`] wins.
    let (place, arrow) = places.min_by_key(|(place, _)| *place)?;
    Some((text[..place].trim(), text[place + arrow.len()..].trim()))
}

/// Beside an arrow between spaces, one without them is text, as in `p->x -> pointer`.
fn has_second_arrow(cell: &str, before: &str, after: &str) -> bool {
    let gap = if cell.contains(" -> ") { " " } else { "" };
    ARROWS.iter().any(|arrow| {
        [before, after]
            .iter()
            .any(|side| side.contains(&format!("{gap}{arrow}")))
    })
}

fn part(of: &Passage, written: &str) -> Result<Passage, Problem> {
    match of.markup() {
        Markup::Plain => Ok(Passage::of_cell(written.to_owned())),
        markup => Passage::new(markup, written).map_err(|fault| Problem::Message(fault.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell(texts: &[(&str, &str)]) -> Passages {
        let text =
            |(language, text): &(&str, &str)| ((*language).to_owned(), Passage::of_cell((*text).to_owned()));
        texts.iter().map(text).collect()
    }

    #[test]
    fn arrows_are_read_however_a_program_writes_them() {
        for arrow in ["->", "→", "-->", "=>"] {
            let cells = [format!("Pune {arrow} Mutha"), format!("{arrow} Tapi")];
            let cells = cells.each_ref().map(|text| cell(&[("en", text)]));
            let Ok(Interaction::Matching(lines)) = matched(&cells) else {
                panic!("{arrow}");
            };
            assert_eq!(lines[0].prompt.as_ref().unwrap()["en"].written(), "Pune");
            assert_eq!(lines[1].answer["en"].written(), "Tapi");
        }
    }

    #[test]
    fn answers_that_are_the_same_in_one_language_only_are_refused() {
        let cells = [
            cell(&[("en", "flows to the sea -> river"), ("mr", "समुद्राला मिळते -> नदी")]),
            cell(&[("en", "flows into it -> stream"), ("mr", "तिला मिळते -> नदी")]),
        ];
        let message = matched(&cells).err().unwrap().1.to_string();
        assert!(
            message.contains("`नदी`") && message.contains("`mr`") && message.contains("`en`"),
            "{message}"
        );
    }
}

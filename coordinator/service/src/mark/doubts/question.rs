//! Names a question's options and typed answers as a key correction expects them. `import::key_correction` reads them.

use ops_api::mark::doubts::{KeyedQuestion, NamedOption};
use papers::{AnswerKey, answer_key::FileName};
use protocol::{
    ids::ItemNo,
    paper::{Choice, KindOf, Paper, Text},
};

/// Returns question `no` with its options, but without its right answer.
pub(crate) fn describe(paper: &Paper, key: &AnswerKey, no: ItemNo) -> Option<KeyedQuestion> {
    let item = paper.items.iter().find(|item| item.no == no)?;
    let names = key
        .items
        .get(&no)?
        .key
        .names()
        .map_or_default(|names| names.first);
    let words = |text: &Text| {
        let known = paper.languages.iter().find_map(|language| text.get(language));
        known
            .or_else(|| text.values().next())
            .cloned()
            .unwrap_or_default()
    };
    // A correction names pairs by numbers, so letters would mislead.
    let listed: &[Choice] = match &item.kind {
        KindOf::Associate(_) => &[],
        kind => kind.options(),
    };
    let mut options = Vec::new();
    for option in listed {
        let (place, name) = match names.get(usize::from(option.id.0).wrapping_sub(1)) {
            Some(own) => (own.place, name_in_file(own, &names)),
            None => (
                option.id.0,
                letter(option.id.0).unwrap_or_else(|| option.id.to_string()),
            ),
        };
        let text = words(&option.text);
        options.push((place, NamedOption { name, text }));
    }
    options.sort_by_key(|(place, _)| *place);
    Some(KeyedQuestion {
        item: no,
        text: words(&item.stem),
        options: options.into_iter().map(|(_, option)| option).collect(),
        is_single_choice: matches!(item.kind, KindOf::Choice(_) | KindOf::Dropdown(_)),
    })
}

fn letter(place: u8) -> Option<String> {
    (1..=26)
        .contains(&place)
        .then(|| char::from(b'A' + place - 1).to_string())
}

/// Returns the letter of a QTI choice's place in its file. If a correction would take that letter for an identifier, it
/// returns the choice's own identifier.
fn name_in_file(own: &FileName, all: &[FileName]) -> String {
    let is_free = |name: &String| !all.iter().any(|one| one.identifier.eq_ignore_ascii_case(name));
    letter(own.place)
        .filter(is_free)
        .unwrap_or_else(|| own.identifier.clone())
}

/// Returns the cell of the column `also` that accepts exactly `typed`. A candidate wrote that text, so none of its
/// signs may act as a wildcard, a separator or a share.
pub(super) fn accepting(typed: &str) -> Option<String> {
    if typed.contains(['|', '\\']) || (typed.contains('=') && typed.ends_with('%')) {
        return None;
    }
    let cell = typed.replace('*', "\\*");
    // Alone in a cell, `none` removes the other accepted answers, and a dash changes nothing.
    let is_reserved = typed == "none" || !typed.contains(char::is_alphanumeric);
    Some(if is_reserved {
        format!("{cell}|{cell}")
    } else {
        cell
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_candidates_signs_do_not_widen_the_key() {
        assert_eq!(accepting("que").as_deref(), Some("que"));
        assert_eq!(accepting("char*").as_deref(), Some("char\\*"));
        assert_eq!(accepting("none").as_deref(), Some("none|none"));
        assert_eq!(accepting("a|b"), None);
        assert_eq!(accepting("a=50%"), None);
    }

    #[test]
    fn a_qti_choice_is_not_called_by_another_choices_identifier() {
        let all = [("B", 1), ("x", 2), ("y", 3)].map(|(identifier, place)| FileName {
            identifier: identifier.into(),
            place,
        });
        let names: Vec<_> = all.iter().map(|own| name_in_file(own, &all)).collect();
        assert_eq!(names, ["A", "x", "C"]);
    }
}

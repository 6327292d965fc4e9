//! Finds duplicate questions and duplicate options.

use std::collections::{BTreeMap, HashMap};

use protocol::choices::Elective;

use super::Finding;
use crate::draft::{Draft, Interaction, Passages, option_name};

pub(crate) const TWICE: &str = "the same question stands in line";

/// Returns a text's form for comparison ([`Passage::sense`](crate::draft::Passage::sense)) in each language.
fn sense(texts: &Passages) -> BTreeMap<&str, String> {
    texts
        .iter()
        .map(|(language, text)| (language.as_str(), text.sense()))
        .collect()
}

/// Returns, for each draft, a finding if an earlier one has its stem. Different electives may ask the same question.
pub(super) fn stems(drafts: &[Draft]) -> Vec<Option<Finding>> {
    let mut earlier: HashMap<(&str, String), BTreeMap<Option<Elective>, &Draft>> = HashMap::new();
    let mut found = vec![None; drafts.len()];
    for (draft, found) in drafts.iter().zip(&mut found) {
        if draft.interaction == Interaction::Description {
            continue;
        }
        let elective = draft.elective.as_ref().and_then(|name| name.parse().ok());
        for (language, text) in sense(&draft.stem) {
            let by_elective = earlier.entry((language, text)).or_default();
            let first = match elective {
                None => by_elective.values().next(),
                Some(_) => by_elective.get(&elective).or(by_elective.get(&None)),
            };
            let Some(first) = first else {
                by_elective.insert(elective.clone(), draft);
                continue;
            };
            found.get_or_insert_with(|| twice(draft, first, language));
        }
    }
    found
}

fn twice(draft: &Draft, first: &Draft, language: &str) -> Finding {
    if rest(draft) == rest(first) {
        let problem = format!("{TWICE} {} already; remove one", first.line);
        return Finding::blocks(draft, problem);
    }
    let language = match draft.stem.len() {
        1 => String::new(),
        _ => format!(" in `{language}`"),
    };
    let problem = format!(
        "the same text stands{language} in line {} with other answers; check that both are meant",
        first.line
    );
    Finding::warns(draft, problem)
}

/// Returns all texts that a candidate reads other than the stem, sorted so that their order does not matter.
fn rest(draft: &Draft) -> Vec<BTreeMap<String, String>> {
    let owned = |texts: &Passages| {
        texts
            .iter()
            .map(|(language, text)| (language.clone(), text.sense()))
            .collect()
    };
    let mut rest: Vec<BTreeMap<String, String>> = draft
        .shown()
        .iter()
        .skip(1)
        .map(|(_, texts)| owned(texts))
        .collect();
    rest.sort();
    rest
}

/// Returns findings for options that have the same text in any language.
pub(super) fn options(draft: &Draft) -> Vec<Finding> {
    let (Interaction::Choice(options) | Interaction::Choices(options, _)) = &draft.interaction else {
        return Vec::new();
    };
    let senses: Vec<BTreeMap<&str, String>> = options.iter().map(|option| sense(&option.text)).collect();
    let mut found = Vec::new();
    for (place, here) in senses.iter().enumerate() {
        let is_same = |other: &BTreeMap<&str, String>| {
            here.iter()
                .any(|(language, text)| other.get(language) == Some(text))
        };
        let Some(earlier) = senses[..place].iter().position(is_same) else {
            continue;
        };
        let (first, second) = (option_name(earlier), option_name(place));
        let is_one_right = options[earlier].fraction != options[place].fraction;
        found.push(if is_one_right {
            let problem =
                format!("{first} and {second} say the same, but bring different marks; correct one");
            Finding::blocks(draft, problem)
        } else {
            Finding::warns(
                draft,
                format!("{first} and {second} say the same; check that it is meant so"),
            )
        });
    }
    found
}

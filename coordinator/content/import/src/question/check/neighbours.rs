//! Finds mistakes that show only when questions are compared, such as a section spelt in two ways, or a passage that
//! the next question lacks.

use std::collections::{BTreeMap, BTreeSet};

use qti::typed::comparable;

use super::Finding;
use crate::draft::{Draft, option_name, order::habit};

/// The advice that ends a finding of [`passages`]. It applies only to tables.
const LONE_PASSAGE_ADVICE: &str = "write `same` into the column `passage` here if this one is about it too";

/// Normalises a name for comparison. It ignores case, spacing, a final full stop, and the different ways in which
/// keyboards encode the same text.
pub(crate) fn alike(name: &str) -> String {
    comparable(name).trim_end_matches('.').to_lowercase()
}

/// Warns about section names that are [`alike`] but not equal, once for each spelling.
pub(super) fn sections<'a>(drafts: impl Iterator<Item = &'a Draft>) -> Vec<Finding> {
    let mut first: BTreeMap<String, (&str, u64)> = BTreeMap::new();
    let mut reported = BTreeSet::new();
    let mut found = Vec::new();
    for draft in drafts {
        let Some(section) = draft.category.as_deref() else {
            continue;
        };
        let (earlier, line) = *first.entry(alike(section)).or_insert((section, draft.line));
        if earlier != section && reported.insert(section) {
            let problem = format!(
                "the section `{section}` is written `{earlier}` in line {line}, and so there are two; copy the name from there"
            );
            found.push(Finding::warns(draft, problem));
        }
    }
    found
}

/// Warns if the right option has the same letter nearly everywhere. The paper keeps the letters for key corrections.
pub(super) fn usual_key(drafts: &[Draft]) -> Option<Finding> {
    let habit = habit(drafts).filter(|habit| habit.of >= 8 && habit.count * 10 >= habit.of * 9)?;
    let problem = format!(
        "{} is right in nearly every question, which a candidate who reads the page's data can tell despite the shuffling; vary it",
        habit.place.map_or("the last option".to_owned(), option_name)
    );
    Some(Finding::warns(drafts.first()?, problem))
}

/// Warns about a question without an elective that directly follows one with an elective in the same section. The
/// author may have named the elective only in its first row.
pub(super) fn electives<'a>(drafts: impl Iterator<Item = &'a Draft> + Clone) -> Vec<Finding> {
    let finding = |(draft, next): (&Draft, &Draft)| {
        let elective = draft.elective.as_ref()?;
        (next.elective.is_none() && next.category == draft.category).then(|| {
            let problem = format!(
                "everybody gets this question, but the one before it belongs to the elective `{elective}`; name the elective in \
                 each of its rows, or give common questions a section of their own"
            );
            Finding::warns(next, problem)
        })
    };
    drafts.clone().zip(drafts.skip(1)).filter_map(finding).collect()
}

/// Warns if a passage belongs to a single question, and the next question of the same section has no passage.
pub(super) fn passages<'a>(drafts: impl Iterator<Item = &'a Draft>) -> Vec<Finding> {
    let drafts: Vec<&Draft> = drafts.collect();
    let is_lone = |place: usize| {
        let (draft, next) = (drafts[place], drafts[place + 1]);
        let is_first = place == 0 || drafts[place - 1].about != draft.about;
        let section = |draft: &Draft| draft.category.as_deref().unwrap_or_default().to_lowercase();
        is_first && !draft.about.is_empty() && next.about.is_empty() && section(next) == section(draft)
    };
    let lone = (0..drafts.len().saturating_sub(1)).filter(|place| is_lone(*place));
    lone.map(|place| {
        let problem = format!(
            "the passage of line {} stands above that question alone; {LONE_PASSAGE_ADVICE}",
            drafts[place].line
        );
        Finding::warns(drafts[place + 1], problem)
    })
    .collect()
}

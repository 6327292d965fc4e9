//! A blueprint specifies papers that are drawn at random from a question bank: how many questions each section takes,
//! by their tags and marks.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::fold;

/// The maximum number of papers in one draw.
pub const PAPERS_MAX: usize = 200;
/// The maximum number of sealed papers from which one draw takes its questions.
pub const SOURCES_MAX: usize = 200;
pub const ROWS_MAX: usize = 200;
/// The maximum total number of questions in all papers of one draw.
pub const DEALT_MAX: usize = 20_000;
/// The maximum number of distinct values that a kind of tag may have and still be used to group questions. With more,
/// it describes individual questions rather than groups.
const UNITS_MAX: usize = 100;
/// The kinds of tag by which a question bank can be divided into units, in order of preference.
const DIVIDING: [&str; 3] = ["unit", "topic", "section"];

/// The kinds of tag that only reports use. Each repeats the value of a tag of the kind `level`, so draws ignore them.
pub const REPORT_KINDS: [&str; 2] = ["outcome", "bloom"];

/// A question's tags, each as its kind and its value, such as `unit` and `Unit 2`.
pub type Tags = BTreeSet<(String, String)>;

/// The specification of the papers that a draw makes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Blueprint {
    /// The title that candidates see on each paper.
    pub title: String,
    /// How many papers are drawn, reserves included.
    pub papers: u16,
    /// The kinds of question in each paper. Sections appear in the order of their first rows.
    pub rows: Vec<BlueprintRow>,
    /// The marks that a wrong answer costs. Without it, each question keeps its own penalty.
    #[serde(default)]
    pub penalty: Option<String>,
    /// Whether questions that were drawn or sat before may be used when there are too few unused ones.
    #[serde(default)]
    pub reuse: bool,
}

/// A number of questions of one kind.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BlueprintRow {
    /// The section in which the questions appear. It may be empty.
    #[serde(default)]
    pub section: String,
    /// The tags that a question must all have, ignoring case. `unit:Rivers` also names the kind of tag, and `unit:`
    /// matches questions without a unit.
    #[serde(default)]
    pub tags: Vec<String>,
    /// The marks that each question is worth. It may be left out if all questions with these tags are worth the same.
    #[serde(default)]
    pub marks: Option<String>,
    /// The elective that the questions are for. Questions of another elective are never taken.
    #[serde(default)]
    pub elective: Option<String>,
    /// The number of these questions in each paper.
    pub questions: u16,
}

impl Blueprint {
    /// Returns the number of questions in each paper.
    pub fn questions(&self) -> usize {
        self.rows.iter().map(|row| usize::from(row.questions)).sum()
    }
}

impl BlueprintRow {
    /// Returns whether a question with the tags `own` has all the tags of this row.
    pub fn matches(&self, own: &Tags) -> bool {
        self.tags.iter().all(|wanted| {
            let is_it = |(kind, value): &(String, String)| {
                let unqualified = wanted
                    .split_once(':')
                    .filter(|(named, _)| named.trim().eq_ignore_ascii_case(kind));
                fold(unqualified.map_or(wanted, |(_, value)| value)) == fold(value)
            };
            match wanted.strip_suffix(':').filter(|kind| DIVIDING.contains(kind)) {
                Some(absent) => own.iter().all(|(kind, _)| kind != absent),
                None => own.iter().any(is_it),
            }
        })
    }

    /// Formats the row's tags for display.
    pub fn label(&self) -> String {
        let each = self.tags.iter().map(|tag| {
            match tag.split_once(':').filter(|(kind, _)| DIVIDING.contains(kind)) {
                Some((kind, "")) => format!("no {kind}"),
                Some((_, value)) => value.to_owned(),
                None => tag.clone(),
            }
        });
        if self.tags.is_empty() {
            "any question".into()
        } else {
            each.collect::<Vec<_>>().join(" + ")
        }
    }
}

impl fmt::Display for BlueprintRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.label())?;
        self.marks
            .iter()
            .try_for_each(|marks| write!(f, ", worth {marks}"))?;
        self.elective
            .iter()
            .try_for_each(|name| write!(f, ", for {name}"))
    }
}

/// Groups questions by unit, marks and elective, so that a paper setter can choose how many to take from each group.
/// Each input is a question's tags, marks and elective. In each returned row, `questions` is how many such questions
/// the bank has.
pub fn units<'a>(
    questions: impl Iterator<Item = (&'a Tags, &'a str, Option<&'a str>)> + Clone,
) -> Vec<BlueprintRow> {
    let has = |wanted: &&str| {
        let own = questions
            .clone()
            .flat_map(|(tags, ..)| tags)
            .filter(|(kind, _)| kind == wanted);
        (1..=UNITS_MAX).contains(&own.collect::<BTreeSet<_>>().len())
    };
    let dividing = DIVIDING.into_iter().find(has);
    let (mut rows, mut first_places) = (BTreeMap::new(), BTreeMap::new());
    for (place, (tags, marks, elective)) in questions.enumerate() {
        let own = tags.iter().filter(|(kind, _)| Some(kind.as_str()) == dividing);
        let mut tags: Vec<_> = own.map(|(kind, value)| format!("{kind}:{value}")).collect();
        tags.extend(
            dividing
                .filter(|_| tags.is_empty())
                .map(|kind| format!("{kind}:")),
        );
        let unit = *first_places.entry(fold(&tags.join("\t"))).or_insert(place);
        // Sort numbered units by their number, and others in the order of the file.
        let number = tags
            .concat()
            .split(|one: char| !one.is_ascii_digit())
            .find_map(|digits| digits.parse().ok())
            .unwrap_or(u32::MAX);
        let row = rows
            .entry((elective, number, unit, marks))
            .or_insert_with(|| BlueprintRow {
                section: elective.unwrap_or_default().into(),
                tags,
                marks: Some(marks.into()),
                elective: elective.map(Into::into),
                questions: 0,
            });
        row.questions = row.questions.saturating_add(1);
    }
    rows.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_question_matches_the_row_of_its_own_unit_alone() {
        let tags = [
            ("unit", "Unit 1: Sets"),
            ("unit", "UNIT 1: sets"),
            ("topic", "Unit 1: Sets"),
        ]
        .map(|(kind, value)| Tags::from([(kind.into(), value.into())]));
        let rows = units(tags.iter().map(|own| (own, "1", None)));
        let found: Vec<_> = rows
            .iter()
            .map(|row| {
                (
                    row.label(),
                    row.questions,
                    tags.each_ref().map(|own| row.matches(own)),
                )
            })
            .collect();
        assert_eq!(
            found,
            [
                ("Unit 1: Sets".into(), 2, [true, true, false]),
                ("no unit".into(), 1, [false, false, true])
            ]
        );
        let by_value = BlueprintRow {
            tags: vec!["unit 1: sets".into()],
            ..BlueprintRow::default()
        };
        assert!(tags.iter().all(|own| by_value.matches(own)));
    }
}

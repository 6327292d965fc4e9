//! Turns questions' tags into topics. A report uses the tags of one kind, such as `unit`.

use std::collections::{BTreeMap, BTreeSet};

use exams::{blueprint::Tags, fold};

/// The kinds of tags that can be a report's topics, in the order of preference.
pub const KINDS: [&str; 9] = [
    "topic",
    "unit",
    "outcome",
    "section",
    "tag",
    "sheet",
    "bloom",
    "level",
    "difficulty",
];

/// The maximum number of topics in one report.
pub const TOPICS_MAX: usize = 100;

/// Counts the different values of each kind in some questions. It stops counting a kind above [`TOPICS_MAX`].
#[derive(Debug, Default)]
pub struct Kinds(BTreeMap<&'static str, BTreeSet<String>>);

/// Returns a question's tags of one kind. A course outcome or a level of Bloom's is also tagged `level` for blueprints, and is
/// left out of that kind here.
pub(super) fn values<'a>(tags: &'a Tags, kind: &'a str) -> impl Iterator<Item = &'a str> {
    let is_finer = move |value: &str| {
        let mut all = tags.iter();
        kind == "level"
            && all.any(|(other, same)| same == value && ["outcome", "bloom"].contains(&other.as_str()))
    };
    let own = tags
        .iter()
        .filter(move |(own, value)| own == kind && !is_finer(value));
    own.map(|(_, value)| value.as_str())
}

impl Kinds {
    pub fn add(&mut self, tags: &Tags) {
        for kind in KINDS {
            for value in values(tags, kind) {
                let known = self.0.entry(kind).or_default();
                if known.len() <= TOPICS_MAX {
                    known.insert(fold(value));
                }
            }
        }
    }

    /// Returns the kinds that divide the questions, in the order of preference. If none does, it returns those that are the
    /// same for all questions.
    pub fn usable(&self) -> Vec<&'static str> {
        let with_at_least = |least: usize| -> Vec<_> {
            let fits = |kind: &&str| (least..=TOPICS_MAX).contains(&self.count(kind));
            KINDS.into_iter().filter(fits).collect()
        };
        let dividing = with_at_least(2);
        if dividing.is_empty() {
            with_at_least(1)
        } else {
            dividing
        }
    }

    pub fn count(&self, kind: &str) -> usize {
        self.0.get(kind).map_or(0, BTreeSet::len)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kinds(questions: &[&[(&str, &str)]]) -> Vec<&'static str> {
        let mut kinds = Kinds::default();
        for tags in questions {
            kinds.add(
                &tags
                    .iter()
                    .map(|(kind, value)| ((*kind).into(), (*value).into()))
                    .collect(),
            );
        }
        kinds.usable()
    }

    #[test]
    fn a_kind_that_divides_the_questions_is_preferred() {
        let (first, second) = (
            [("topic", "Sums"), ("unit", "1")],
            [("topic", "sums"), ("unit", "2")],
        );
        assert_eq!(kinds(&[&first, &second]), ["unit"]);
        assert_eq!(kinds(&[&first]), ["topic", "unit"]);
        assert!(kinds(&[&[]]).is_empty());
    }

    #[test]
    fn outcomes_and_blooms_levels_are_kept_apart() {
        let first = [
            ("level", "CO 1"),
            ("outcome", "CO 1"),
            ("level", "Apply"),
            ("bloom", "Apply"),
        ];
        let second = [
            ("level", "CO 2"),
            ("outcome", "CO 2"),
            ("level", "Recall"),
            ("bloom", "Recall"),
        ];
        assert_eq!(kinds(&[&first, &second]), ["outcome", "bloom"]);
        assert_eq!(kinds(&[&[("level", "CO 1")], &[("level", "Apply")]]), ["level"]);
    }
}

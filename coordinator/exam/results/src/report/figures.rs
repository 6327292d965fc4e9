//! A report as the API returns it, and the rules by which its figures are ranked.

use std::cmp::Ordering;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A figure needs this many different questions. Fewer say something about those questions, and not about their topic.
pub const QUESTIONS_MIN: u32 = 3;
/// A figure needs this many answers in all, where an omitted question counts too.
pub const ANSWERS_MIN: u64 = 10;
/// The maximum number of groups in one report.
pub const GROUPS_MAX: usize = 2_000;

/// The share of the marks by topic and by group.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
pub struct Report {
    /// The kind of tag that the topics are, such as `unit`. Empty if the questions have no tags.
    pub kind: String,
    /// The topics, the weakest first. Those with too few answers follow. An empty name is last, and stands for the questions
    /// without a topic.
    pub topics: Vec<String>,
    /// What the groups are.
    pub grouping: Grouping,
    /// All ways in which these people can be grouped.
    pub groupings: Vec<Grouping>,
    /// Whether each figure compares people's first exam with their last.
    pub has_gain: bool,
    /// The figures of all people together. Null if nobody counts.
    pub everybody: Option<ReportRow>,
    /// The groups, the weakest first. Those with too few answers follow.
    pub groups: Vec<ReportRow>,
    /// The numbers of listed people whom the report leaves out, by reason.
    pub left_out: LeftOut,
    /// The number of people whose first and last exam had different questions.
    pub with_other_questions: u32,
    /// The number of those people whose two exams have neither a question nor a topic in common.
    pub with_unrelated_exams: u32,
    /// Without a gain, the number of people whose first and last marks are on the same topic or question. All their exams count.
    pub counted_again: u32,
    /// The number of people whose entries were joined only by name and roll number.
    pub joined_by_name: u32,
    /// The number of people whose ID somebody with another name has too. They are not joined.
    pub with_other_name: u32,
}

/// A way to group people: `district`, `trainer`, `batch`, `person`, or `column:` and the header of a further column of the lists.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Grouping(pub String);

/// A district, a trainer, a batch, a person, or the people who have the same value in a column.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Group {
    /// Empty for everybody, and for the people who have no value in the column.
    pub name: String,
    /// What tells groups of the same name apart: a person's ID or roll number, or a batch's day. If the report has several
    /// districts, it also has the group's.
    pub detail: String,
}

/// One group's figures.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct ReportRow {
    /// Whose figures these are.
    pub group: Group,
    /// Whether the group is one person whose entries were joined only by name and roll number.
    pub is_joined_by_name: bool,
    /// The figure for all questions together.
    pub total: Figure,
    /// A figure for each of the report's topics. It is null where the group had no question.
    pub topics: Vec<Option<Figure>>,
    /// The index of the group's weakest topic, among those with enough answers. Null unless another of them is stronger.
    pub weakest: Option<usize>,
}

/// The share of the marks that a group earned on some questions.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Figure {
    /// The marks as a percentage of the possible marks. Penalties can make it negative. With a gain, it is that of the last exam.
    pub percent: f64,
    /// With a gain, the same people's percentage in their first exam.
    pub before: Option<f64>,
    /// The number of people who had such questions.
    pub people: u32,
    /// The number of different questions. With a gain, it is the lower of the two exams' numbers.
    pub questions: u32,
    /// Whether it rests on fewer than 3 questions or 10 answers. Such a figure is not ranked.
    pub is_too_few: bool,
}

/// The people who count in no figure. Without a gain, a person is counted once for each exam.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeftOut {
    /// They were absent, or their result is cancelled, withheld or disqualified.
    pub without_marks: u32,
    /// One of their answers waits for a marker or a decision.
    pub unmarked: u32,
    /// With a gain, they have marks only in their first exam.
    pub only_before: u32,
    /// With a gain, they have marks only in their last exam.
    pub only_after: u32,
    /// With a gain, they are in the list of only one exam.
    pub listed_once: u32,
}

impl Grouping {
    pub const DISTRICT: &str = "district";
    pub const TRAINER: &str = "trainer";
    pub const BATCH: &str = "batch";
    pub const PERSON: &str = "person";
    pub(super) const COLUMN_PREFIX: &str = "column:";

    /// Returns the header of the column by which it groups, or else its own name.
    pub fn label(&self) -> &str {
        self.0.strip_prefix(Self::COLUMN_PREFIX).unwrap_or(&self.0)
    }
}

impl Figure {
    /// Returns the gain in percentage points, to this many decimal places. It subtracts the rounded percentages, so that the
    /// three numbers agree wherever they are shown together. Halves are rounded away from zero, as in a spreadsheet.
    pub fn gain(&self, places: i32) -> Option<f64> {
        let scale = 10_f64.powi(places);
        let rounded = |percent: f64| (percent * scale).round();
        self.before
            .map(|before| (rounded(self.percent) - rounded(before)) / scale)
    }

    /// Orders the weakest first. Figures with too few answers come last, and are equal among themselves.
    pub(super) fn rank(&self, other: &Self) -> Ordering {
        match (self.is_too_few, other.is_too_few) {
            (false, false) => self.percent.total_cmp(&other.percent),
            (own, others) => own.cmp(&others),
        }
    }
}

impl Report {
    /// Returns the name of the weakest topic of one of this report's rows.
    pub fn weakest_of(&self, row: &ReportRow) -> Option<&str> {
        self.topics.get(row.weakest?).map(String::as_str)
    }

    /// Puts the topics and the groups in order, drops the topics that nobody had, and finds each row's weakest topic.
    pub(super) fn rank(&mut self) {
        let all = self
            .everybody
            .iter()
            .flat_map(|row| row.topics.iter().enumerate());
        let mut order: Vec<_> = all
            .filter_map(|(index, figure)| Some((index, (*figure)?)))
            .collect();
        let is_unnamed = |index: usize| self.topics[index].is_empty();
        order.sort_by(|(one, own), (other, others)| {
            is_unnamed(*one).cmp(&is_unnamed(*other)).then(own.rank(others))
        });
        self.topics = order
            .iter()
            .map(|(index, _)| self.topics[*index].clone())
            .collect();
        for row in self.everybody.iter_mut().chain(&mut self.groups) {
            row.topics = order.iter().map(|(index, _)| row.topics[*index]).collect();
            let named = row
                .topics
                .iter()
                .enumerate()
                .filter(|(index, _)| !self.topics[*index].is_empty());
            let ranked =
                named.filter_map(|(index, figure)| Some((index, figure.filter(|one| !one.is_too_few)?)));
            let weakest = ranked.clone().min_by(|(_, one), (_, other)| one.rank(other));
            let is_below =
                |(_, least): &(usize, Figure)| ranked.clone().any(|(_, other)| other.percent > least.percent);
            row.weakest = weakest.filter(is_below).map(|(index, _)| index);
        }
        self.groups.sort_by(|one, other| one.total.rank(&other.total));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gain_is_the_difference_of_the_percentages_as_they_are_shown() {
        let figure = Figure {
            percent: 66.6667,
            before: Some(33.3333),
            people: 1,
            questions: 3,
            is_too_few: false,
        };
        assert_eq!([figure.gain(0), figure.gain(1)], [Some(34.0), Some(33.4)]);
    }
}

//! Sums one attempt's marks by topic. A dropped question counts nowhere, and a question with two topics counts in both.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    rc::Rc,
};

use exams::{blueprint::Tags, fold};
use papers::answer_key::ItemStatus;
use protocol::ids::ItemNo;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::topics;
use crate::{Attempt, Entry, Error, Inputs, OutOf, Points, Results, Scorer, Table, scorer::Form};

/// The index of the column that has all questions. The topics follow.
pub(super) const TOTAL: usize = 0;

/// The maximum length of a topic's name. A longer name is cut, because each candidate's marks have a copy.
const NAME_CHARS_MAX: usize = 100;

/// What a report needs to know about a paper's questions besides their key.
#[derive(Debug, Clone, Default)]
pub struct PaperFacts {
    pub tags: BTreeMap<ItemNo, Tags>,
    /// A value for each question that is the same in every paper that has the question.
    pub fingerprints: BTreeMap<ItemNo, u64>,
}

/// One candidate's marks on one topic.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OwnTopic {
    /// The topic, as the paper's file spells it.
    pub name: String,
    /// The marks on the candidate's questions of this topic.
    pub marks: OutOf,
    /// The number of those questions.
    pub questions: u32,
}

/// The report's columns, and which questions each form of a paper has in them.
#[derive(Debug)]
pub(super) struct Columns {
    kind: String,
    /// The first spelling of each column's topic. It is empty for [`TOTAL`], and for the questions without a topic.
    pub(super) names: Vec<String>,
    by_name: HashMap<String, usize>,
    pub(super) layouts: Vec<Layout>,
}

/// One paper as it is for one medium and one choice of electives.
#[derive(Debug)]
pub(super) struct Layout {
    /// The first part is that of [`TOTAL`].
    pub(super) parts: Vec<Part>,
    /// For each of the form's questions, the indices of its parts.
    pub(super) parts_of: Vec<Vec<usize>>,
}

/// A form's questions in one column.
#[derive(Debug, Default)]
pub(super) struct Part {
    pub(super) column: usize,
    pub(super) max: Points,
    pub(super) fingerprints: BTreeSet<u64>,
    pub(super) questions: u32,
}

/// One attempt's marks in each part of its layout.
#[derive(Debug)]
pub(super) struct Marks {
    pub(super) layout: usize,
    pub(super) earned: Box<[Points]>,
}

/// Sums the attempts of one exam.
pub(super) struct Summer<'a> {
    pub(super) scorer: Scorer<'a>,
    inputs: &'a Inputs,
    papers: &'a BTreeMap<String, PaperFacts>,
    /// The index of each form's layout. The scorer keeps its forms, so their addresses are stable.
    layouts: HashMap<*const Form<'a>, usize>,
}

impl Columns {
    pub(super) fn new(kind: &str) -> Self {
        Self {
            kind: kind.to_owned(),
            names: vec![String::new()],
            by_name: HashMap::new(),
            layouts: Vec::new(),
        }
    }

    /// Returns the columns in which a question with these tags counts.
    fn of_question(&mut self, tags: Option<&Tags>) -> BTreeSet<usize> {
        let kind = &self.kind;
        let mut names: Vec<_> = tags
            .into_iter()
            .flat_map(|tags| topics::values(tags, kind))
            .collect();
        if names.is_empty() && !kind.is_empty() {
            names.push("");
        }
        let mut all = BTreeSet::from([TOTAL]);
        for name in names {
            all.insert(*self.by_name.entry(fold(name)).or_insert_with(|| {
                self.names.push(name.chars().take(NAME_CHARS_MAX).collect());
                self.names.len() - 1
            }));
        }
        all
    }

    /// Returns whether two attempts have a question or a named topic in common.
    pub(super) fn overlap(&self, one: &Marks, other: &Marks) -> bool {
        let (own, others) = (&self.layouts[one.layout].parts, &self.layouts[other.layout].parts);
        let mut topics = own.iter().filter(|part| !self.names[part.column].is_empty());
        topics.any(|part| others.iter().any(|theirs| theirs.column == part.column))
            || !own[TOTAL].fingerprints.is_disjoint(&others[TOTAL].fingerprints)
    }

    /// Returns an attempt's marks on each named topic, with the index of its part.
    pub(super) fn topics(&self, marks: &Marks) -> impl Iterator<Item = (usize, OwnTopic)> {
        let parts = self.layouts[marks.layout].parts.iter().enumerate();
        let named = parts.filter(|(_, part)| !self.names[part.column].is_empty());
        named.map(|(index, part)| {
            let topic = OwnTopic {
                name: self.names[part.column].clone(),
                marks: OutOf {
                    total: marks.earned[index],
                    max: part.max,
                },
                questions: part.questions,
            };
            (index, topic)
        })
    }

    fn add_layout(&mut self, form: &Form<'_>, paper: Option<&PaperFacts>) -> usize {
        let (mut parts, mut parts_of) = (vec![Part::default()], Vec::new());
        for (no, _) in form.items() {
            let key = &form.rules.key.items[&no];
            let (max, mut own) = (Points::of(key.marks.decimal()), Vec::new());
            if key.standing != ItemStatus::Dropped && max > Points(0) {
                let fingerprint = paper.and_then(|paper| paper.fingerprints.get(&no).copied());
                for column in self.of_question(paper.and_then(|paper| paper.tags.get(&no))) {
                    let index = parts.iter().position(|part| part.column == column);
                    let index = index.unwrap_or_else(|| {
                        parts.push(Part {
                            column,
                            ..Part::default()
                        });
                        parts.len() - 1
                    });
                    parts[index].max.0 += max.0;
                    parts[index].questions += 1;
                    parts[index]
                        .fingerprints
                        .insert(fingerprint.unwrap_or(no.0.into()));
                    own.push(index);
                }
            }
            parts_of.push(own);
        }
        self.layouts.push(Layout { parts, parts_of });
        self.layouts.len() - 1
    }
}

impl<'a> Summer<'a> {
    pub(super) fn new(inputs: &'a Inputs, papers: &'a BTreeMap<String, PaperFacts>) -> Self {
        Self {
            scorer: Scorer::new(inputs),
            inputs,
            papers,
            layouts: HashMap::new(),
        }
    }

    pub(super) fn sum(
        &mut self,
        columns: &mut Columns,
        entry: &'a Entry,
        attempt: &'a Attempt,
    ) -> Result<Marks, Error> {
        let form = self.scorer.form(entry, attempt)?;
        let layout = *self.layouts.entry(Rc::as_ptr(&form)).or_insert_with(|| {
            let sitting = self.inputs.decisions.sittings.get(&attempt.sitting);
            columns.add_layout(&form, sitting.and_then(|facts| self.papers.get(&facts.paper)))
        });
        let Layout { parts, parts_of, .. } = &columns.layouts[layout];
        let mut sums = vec![0; parts.len()];
        let rulings = self.inputs.marks_of(entry.candidate, attempt.sitting);
        for (marks, own) in form.item_marks(attempt, rulings).zip(parts_of) {
            for part in own {
                sums[*part] += marks;
            }
        }
        let earned = sums.into_iter().map(Points::of_fine).collect();
        Ok(Marks { layout, earned })
    }
}

/// Returns each candidate's marks on the topics of one `kind`, in the order of the table's entries. The list is empty for a
/// candidate without declared marks.
pub fn own_topics(
    (table, inputs, results): (&Table, &Inputs, &Results),
    papers: &BTreeMap<String, PaperFacts>,
    kind: &str,
) -> Result<Vec<Vec<OwnTopic>>, Error> {
    let (mut columns, mut summer) = (Columns::new(kind), Summer::new(inputs, papers));
    let each = table.entries().iter().zip(&results.rows).map(|(entry, row)| {
        let Some(attempt) = inputs.decisions.counting(entry).filter(|_| row.is_declared()) else {
            return Ok(Vec::new());
        };
        let marks = summer.sum(&mut columns, entry, attempt)?;
        Ok(columns.topics(&marks).map(|(_, topic)| topic).collect())
    });
    each.collect()
}

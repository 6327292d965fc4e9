//! Collects each person's marks by topic, exam by exam, and then groups them.

mod rows;
mod sums;

use std::collections::{BTreeMap, HashMap};

use exams::fold;
use protocol::ids::SittingId;

use self::sums::Counted;
use super::{
    Group, Grouping, LeftOut, Listing, Matching, PaperFacts, People, Report,
    marks::{Columns, Marks, Summer, TOTAL},
};
use crate::{Error, Inputs, Results, Status, Table};

/// The maximum number of entries in all exams of one report. Each takes about 300 bytes.
const ENTRIES_MAX: usize = 1_000_000;

/// The indices of the two groupings that every report has.
const DISTRICTS: usize = 0;
const BATCHES: usize = 1;

/// One candidate in one exam: what identifies them across exams, and the groups that they belong to.
#[derive(Debug)]
pub struct Member<'a> {
    pub listing: Listing<'a>,
    /// The sitting for which they were registered, and its name.
    pub batch: (SittingId, &'a Group),
    /// The further columns of a test's list, as pairs of header and value.
    pub columns: &'a [(String, String)],
    /// `None` unless the report is on a programme's rounds.
    pub round: Option<RoundEntry<'a>>,
}

/// What a programme adds to an entry. A person's entries in a round and its repeats become one, with their best marks.
/// Batches are told apart by their names, because each round has other sittings.
#[derive(Debug, Clone, Copy)]
pub struct RoundEntry<'a> {
    pub number: u16,
    /// Empty if the list names no trainer.
    pub trainer: &'a str,
}

/// Builds one report. Add the exams in the order of their dates.
#[derive(Debug)]
pub struct Builder {
    kind: String,
    columns: Columns,
    people: People,
    exams: usize,
    entries: usize,
    /// Each person's name, and their entries in the order of the exams.
    all: Vec<(Group, Vec<Sat>)>,
    /// The groupings that were found, each with its groups. Districts come first, then batches, and then columns.
    groupings: Vec<Groups>,
    /// The index of each column's grouping, by its folded header.
    by_header: HashMap<String, usize>,
    /// The index of the grouping by trainer, once an entry has one.
    trainers: Option<usize>,
}

#[derive(Debug)]
struct Groups {
    grouping: Grouping,
    names: Vec<Group>,
    by_key: HashMap<String, u32>,
}

/// One person's entry in one exam.
#[derive(Debug)]
struct Sat {
    marks: Result<Marks, NoMarks>,
    round: Option<u16>,
    /// Pairs of the index of a grouping and the index of the group in it.
    groups: Box<[(u32, u32)]>,
}

#[derive(Debug, Clone, Copy)]
enum NoMarks {
    Absent,
    Unmarked,
}

impl Groups {
    fn new(grouping: String) -> Self {
        Self {
            grouping: Grouping(grouping),
            names: Vec::new(),
            by_key: HashMap::new(),
        }
    }

    fn index_of(&mut self, key: String, group: impl FnOnce() -> Group) -> u32 {
        *self.by_key.entry(key).or_insert_with(|| {
            self.names.push(group());
            self.names.len() as u32 - 1
        })
    }
}

fn named(name: &str) -> Group {
    Group {
        name: name.to_owned(),
        detail: String::new(),
    }
}

/// Compares the shares of the maximum. Any marks are better than none, and marks that may still come than an absence.
fn is_better(columns: &Columns, one: &Result<Marks, NoMarks>, other: &Result<Marks, NoMarks>) -> bool {
    let times_max = |earned: &Marks, of: &Marks| {
        let max = columns.layouts[of.layout].parts[TOTAL].max.0.max(1);
        i128::from(earned.earned[TOTAL].0) * i128::from(max)
    };
    match (one, other) {
        (Ok(one), Ok(other)) => times_max(one, other) > times_max(other, one),
        (Ok(_) | Err(NoMarks::Unmarked), Err(_)) => true,
        (Err(_), _) => false,
    }
}

impl Builder {
    /// `kind` is the kind of tag that the topics are. If it is empty, the report has only totals.
    pub fn new(kind: &str, matching: Matching) -> Self {
        Self {
            kind: kind.to_owned(),
            columns: Columns::new(kind),
            people: People::new(matching),
            exams: 0,
            entries: 0,
            all: Vec::new(),
            groupings: [Grouping::DISTRICT, Grouping::BATCH]
                .map(|name| Groups::new(name.into()))
                .into(),
            by_header: HashMap::new(),
            trainers: None,
        }
    }

    /// Adds some entries of one exam, each with its index in the table. `papers` has the facts of each paper, by its version.
    pub fn add<'m>(
        &mut self,
        (table, inputs, results): (&Table, &Inputs, &Results),
        papers: &BTreeMap<String, PaperFacts>,
        members: impl Iterator<Item = (usize, Member<'m>)>,
    ) -> Result<(), Error> {
        let mut summer = Summer::new(inputs, papers);
        for (place, member) in members {
            self.entries += 1;
            if self.entries > ENTRIES_MAX {
                return Err(Error(format!(
                    "these exams have more than {ENTRIES_MAX} candidates in all; choose fewer exams or districts"
                )));
            }
            let (entry, row) = (&table.entries()[place], &results.rows[place]);
            let is_unmarked =
                row.status == Status::Pending && row.score.as_ref().is_some_and(|one| one.undecided > 0);
            let marks = match inputs.decisions.counting(entry).filter(|_| row.is_declared()) {
                None => Err(NoMarks::Absent),
                Some(_) if is_unmarked => Err(NoMarks::Unmarked),
                Some(attempt) => Ok(summer.sum(&mut self.columns, entry, attempt)?),
            };
            let (person, groups) = (
                self.people.find_or_add(self.exams, &member.listing),
                self.groups_of(&member),
            );
            let Listing { id, name, roll, .. } = member.listing;
            if person == self.all.len() {
                self.all.push((Group::default(), Vec::with_capacity(1)));
            }
            let (label, own) = &mut self.all[person];
            (label.name, label.detail) = (name.into(), if id.is_empty() { roll } else { id }.into());
            let round = member.round.map(|round| round.number);
            let marks = match own.pop_if(|last| round.is_some() && last.round == round) {
                Some(earlier) if !is_better(&self.columns, &marks, &earlier.marks) => earlier.marks,
                Some(_) | None => marks,
            };
            own.push(Sat { marks, round, groups });
        }
        self.exams += 1;
        Ok(())
    }

    fn groups_of(&mut self, member: &Member<'_>) -> Box<[(u32, u32)]> {
        let (district, (sitting, batch)) = (member.listing.district, member.batch);
        let batch_key = match member.round {
            Some(_) => format!("{}\n{}", batch.name, batch.detail),
            None => sitting.to_string(),
        };
        let mut all = vec![
            (
                DISTRICTS as u32,
                self.groupings[DISTRICTS].index_of(district.to_owned(), || named(district)),
            ),
            (
                BATCHES as u32,
                self.groupings[BATCHES].index_of(batch_key, || batch.clone()),
            ),
        ];
        if let Some(RoundEntry { trainer, .. }) = member.round.filter(|round| !round.trainer.is_empty()) {
            let index = *self.trainers.get_or_insert_with(|| {
                self.groupings.push(Groups::new(Grouping::TRAINER.into()));
                self.groupings.len() - 1
            });
            let group = self.groupings[index].index_of(trainer.to_owned(), || named(trainer));
            all.push((index as u32, group));
        }
        for (header, value) in member.columns.iter().filter(|(_, value)| !value.is_empty()) {
            let index = *self.by_header.entry(fold(header)).or_insert_with(|| {
                let name = format!("{}{header}", Grouping::COLUMN_PREFIX);
                self.groupings.push(Groups::new(name));
                self.groupings.len() - 1
            });
            all.push((
                index as u32,
                self.groupings[index].index_of(fold(value), || named(value)),
            ));
        }
        all.into()
    }

    /// Returns the report of all marks in all exams. Without a `grouping`, it takes the first of district, trainer, batch and person that
    /// divides the people.
    pub fn shares(&self, grouping: Option<&str>) -> Result<Report, Error> {
        let (mut left_out, mut counted) = (LeftOut::default(), Vec::new());
        for (person, (_, own)) in self.all.iter().enumerate() {
            for sat in own {
                match &sat.marks {
                    Ok(after) => counted.push((
                        sat,
                        Counted {
                            person,
                            before: None,
                            after,
                        },
                    )),
                    Err(NoMarks::Absent) => left_out.without_marks += 1,
                    Err(NoMarks::Unmarked) => left_out.unmarked += 1,
                }
            }
        }
        let people = counted.chunk_by(|one, next| one.1.person == next.1.person);
        let again = people.filter(
            |own| matches!(own, [(_, first), .., (_, last)] if self.columns.overlap(first.after, last.after)),
        );
        Ok(Report {
            left_out,
            counted_again: again.count() as u32,
            ..self.report(grouping, &counted)?
        })
    }

    /// Returns the report that compares the first exam that lists a person with the last. People belong to the groups of their last
    /// exam.
    pub fn gains(&self, grouping: Option<&str>) -> Result<Report, Error> {
        let (mut left_out, mut counted) = (LeftOut::default(), Vec::new());
        let (mut with_other_questions, mut with_unrelated_exams) = (0, 0);
        let questions = |marks: &Marks| &self.columns.layouts[marks.layout].parts[TOTAL].fingerprints;
        for (person, (_, own)) in self.all.iter().enumerate() {
            let Some((first, last)) = own.first().zip(own.last()) else {
                continue;
            };
            match (&first.marks, &last.marks) {
                (Err(NoMarks::Unmarked), _) | (_, Err(NoMarks::Unmarked)) => left_out.unmarked += 1,
                (Err(_), Err(_)) => left_out.without_marks += 1,
                (Ok(_), Err(_)) => left_out.only_before += 1,
                (Err(_), Ok(_)) => left_out.only_after += 1,
                (Ok(_), Ok(_)) if own.len() == 1 => left_out.listed_once += 1,
                (Ok(before), Ok(after)) => {
                    if questions(before) != questions(after) {
                        with_other_questions += 1;
                        with_unrelated_exams += u32::from(!self.columns.overlap(before, after));
                    }
                    counted.push((
                        last,
                        Counted {
                            person,
                            before: Some(before),
                            after,
                        },
                    ));
                }
            }
        }
        Ok(Report {
            has_gain: true,
            left_out,
            with_other_questions,
            with_unrelated_exams,
            ..self.report(grouping, &counted)?
        })
    }
}

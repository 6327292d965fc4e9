//! Collects each person's marks by topic, exam by exam, and then groups them.

mod sums;

use std::collections::{BTreeMap, HashMap};

use exams::fold;
use protocol::ids::SittingId;

use self::sums::{Counted, Sums};
use super::{
    GROUPS_MAX, Group, Grouping, LeftOut, Listing, Matching, PaperFacts, People, Report,
    marks::{Columns, Marks, Summer, TOTAL},
};
use crate::{Error, Inputs, Results, Status, Table};

/// The maximum number of entries in all exams of one report. Each takes about 300 bytes.
const ENTRIES_MAX: usize = 1_000_000;

/// Who one entry of an exam is, and in which groups.
#[derive(Debug)]
pub struct Member<'a> {
    pub listing: Listing<'a>,
    /// The sitting for which they were registered, and its name.
    pub batch: (SittingId, &'a Group),
    /// The further columns of a test's list, as pairs of header and value.
    pub columns: &'a [(String, String)],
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
            own.push(Sat { marks, groups });
        }
        self.exams += 1;
        Ok(())
    }

    fn groups_of(&mut self, member: &Member<'_>) -> Box<[(u32, u32)]> {
        let (district, (sitting, batch)) = (member.listing.district, member.batch);
        let mut all = vec![
            (
                0,
                self.groupings[0].index_of(district.to_owned(), || named(district)),
            ),
            (
                1,
                self.groupings[1].index_of(sitting.to_string(), || batch.clone()),
            ),
        ];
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

    fn find_grouping(&self, name: &str) -> Option<usize> {
        let name = fold(name);
        let with = |text: fn(&Grouping) -> &str| {
            self.groupings
                .iter()
                .position(|one| fold(text(&one.grouping)) == name)
        };
        with(|one| &one.0).or_else(|| with(Grouping::label))
    }

    /// Returns the report of all marks in all exams. Without a `grouping`, it takes the first of district, batch and person that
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
        Ok(Report {
            left_out,
            ..self.report(grouping, &counted)?
        })
    }

    /// Returns the report that compares the first exam that lists a person with the last. People belong to the groups of their last
    /// exam.
    pub fn gains(&self, grouping: Option<&str>) -> Result<Report, Error> {
        let (mut left_out, mut counted, mut with_other_questions) = (LeftOut::default(), Vec::new(), 0);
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
                    with_other_questions += u32::from(questions(before) != questions(after));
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
            ..self.report(grouping, &counted)?
        })
    }

    /// `counted` is sorted by person.
    fn report(&self, asked: Option<&str>, counted: &[(&Sat, Counted<'_>)]) -> Result<Report, Error> {
        let person = Grouping(Grouping::PERSON.into());
        let mut groupings: Vec<_> = self.groupings.iter().map(|one| one.grouping.clone()).collect();
        groupings.push(person.clone());
        let chosen = match asked {
            None => self.usual_grouping(counted),
            Some(Grouping::PERSON) => None,
            Some(name) => Some(self.find_grouping(name).ok_or_else(|| {
                let known: Vec<_> = groupings.iter().map(Grouping::label).collect();
                Error(format!(
                    "people cannot be grouped by `{name}`; choose one of: {}",
                    known.join(", ")
                ))
            })?),
        };
        let (mut everybody, mut groups) = (Sums::default(), BTreeMap::<Option<usize>, Sums>::new());
        for (sat, one) in counted {
            let key = chosen.map_or(Some(one.person), |grouping| sat.group_in(grouping));
            everybody.add(&self.columns, one);
            groups.entry(key).or_default().add(&self.columns, one);
            if groups.len() > GROUPS_MAX {
                return Err(Error(format!(
                    "that makes more than {GROUPS_MAX} groups; choose larger groups, or fewer exams or districts"
                )));
            }
        }
        let rows = groups.into_iter().filter_map(|(key, sums)| {
            let mut row = sums.row(&self.columns)?;
            match (chosen, key) {
                (Some(grouping), Some(index)) => row.group = self.groupings[grouping].names[index].clone(),
                (None, Some(person)) => {
                    (row.group, row.is_joined_by_name) =
                        (self.all[person].0.clone(), self.people.is_joined_by_name(person));
                }
                (_, None) => {}
            }
            Some(row)
        });
        let people = || {
            counted
                .chunk_by(|one, next| one.1.person == next.1.person)
                .map(|own| own[0].1.person)
        };
        let mut report = Report {
            kind: self.kind.clone(),
            topics: self.columns.names[1..].to_vec(),
            grouping: chosen.map_or(person, |index| groupings[index].clone()),
            groupings,
            everybody: everybody.row(&self.columns),
            groups: rows.collect(),
            joined_by_name: people().filter(|one| self.people.is_joined_by_name(*one)).count() as u32,
            with_other_name: people().filter(|one| self.people.has_other_name(*one)).count() as u32,
            ..Report::default()
        };
        report.rank();
        Ok(report)
    }

    /// Returns the index of a grouping, or `None` for single people.
    fn usual_grouping(&self, counted: &[(&Sat, Counted<'_>)]) -> Option<usize> {
        let divides = |grouping: &usize| {
            let first = counted.first().and_then(|(sat, _)| sat.group_in(*grouping));
            self.groupings[*grouping].names.len() <= GROUPS_MAX
                && counted.iter().any(|(sat, _)| sat.group_in(*grouping) != first)
        };
        (0..2)
            .find(divides)
            .or((self.all.len() > GROUPS_MAX).then_some(0))
    }
}

impl Sat {
    fn group_in(&self, grouping: usize) -> Option<usize> {
        let found = self.groups.iter().find(|(own, _)| *own as usize == grouping);
        found.map(|(_, group)| *group as usize)
    }
}

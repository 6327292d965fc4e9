//! Resolves each distinct value of a file once, and determines which columns apply to which exam.

mod elective_columns;

use std::collections::BTreeMap;

use exams::{Topic, fold};
use import::lists::applications::{ApplicationRow, Applications, Column, Field, Sheet};
use ops_api::prepare::exams::ExamRow;
use protocol::choices::Elective;

use super::{
    Glossary, InvalidOptions, Known, Options, Question,
    interpretation::{ExamSource, Interpretation, Meant, SheetMeaning},
};

/// The maximum number of unknown values. More than this suggests that a column was mapped to the wrong field.
const QUESTIONS_MAX: usize = 500;

const SEPARATORS: [char; 5] = [',', ';', '،', '|', '\n'];

struct Interpreter<'a> {
    list: &'a Applications,
    known: &'a Known,
    exams: Vec<&'a ExamRow>,
    glossary: Glossary<'a>,
    meant: Interpretation,
    /// The open questions, keyed by topic, exam index and folded value.
    questions: BTreeMap<(Topic, usize, String), Question>,
    notes: Vec<String>,
}

pub(super) struct Interpreted {
    pub(super) meant: Interpretation,
    pub(super) questions: Vec<Question>,
    pub(super) doubts: Vec<Question>,
    pub(super) notes: Vec<String>,
}

pub(super) fn interpret<'a>(
    list: &'a Applications,
    known: &'a Known,
    options: &Options,
    mut glossary: Glossary<'a>,
) -> Result<Interpreted, InvalidOptions> {
    let mut exams: Vec<&ExamRow> = Vec::new();
    for name in &options.exams {
        let exam = known.exam(name)?;
        if exams.iter().all(|other| other.name != exam.name) {
            exams.push(exam);
        }
    }
    if exams.is_empty() {
        return Err(InvalidOptions("say which exams the list is for".to_owned()));
    }
    let default = options.district.as_deref().map(|name| {
        glossary
            .district(name)
            .ok_or_else(|| InvalidOptions(format!("there is no district `{name}`")))
    });
    let meant = Interpretation {
        exams: exams.iter().copied().cloned().collect(),
        default_district: default.transpose()?.and_then(|found| found.first().copied()),
        electives: vec![Meant::new(); exams.len()],
        ..Interpretation::default()
    };
    let (questions, notes) = (BTreeMap::new(), unread(list));
    let mut interpreter = Interpreter {
        list,
        known,
        exams,
        glossary,
        meant,
        questions,
        notes,
    };
    for sheet in &list.sheets {
        interpreter.add_sheet(sheet)?;
    }
    list.rows.iter().try_for_each(|row| interpreter.read_exam(row))?;
    interpreter.infer_electives();
    list.rows
        .iter()
        .try_for_each(|row| interpreter.read_values(row))?;
    interpreter.finish()
}

fn unread(list: &Applications) -> Vec<String> {
    let lists = [
        ("not read, because no exam needs it", &list.passed_over),
        ("read, though these columns are hidden", &list.hidden),
        (
            "these sheets are not read, because they lack the columns",
            &list.other_sheets,
        ),
    ];
    let filled = lists.into_iter().filter(|(_, names)| !names.is_empty());
    filled
        .map(|(note, names)| format!("{note}: {}", names.join(", ")))
        .collect()
}

impl Interpreter<'_> {
    fn add_sheet(&mut self, sheet: &Sheet) -> Result<(), InvalidOptions> {
        let has_several = self.exams.len() > 1;
        let batch = sheet.place_of(Field::Batch);
        let column = sheet.place_of(Field::Exam).or(batch.filter(|_| has_several));
        if let Some(batch) = batch.filter(|batch| Some(*batch) != column) {
            self.note(format!(
                "`{}` is not read, because an exam divides its candidates by sittings",
                sheet.columns[batch].header
            ));
        }
        let has_preferences = sheet.place_of(Field::Preference).is_some();
        let district = sheet.place_of(Field::District);
        if let Some(place) = district.filter(|_| has_preferences && sheet.place_of(Field::Venue).is_none()) {
            self.note(format!(
                "`{}` is not read, because the file has preferred districts",
                sheet.columns[place].header
            ));
        }
        let (mut exams, mut names_district) = (column.map_or(ExamSource::All, ExamSource::Column), false);
        if self.list.sheets.len() > 1 {
            let is_district = self
                .glossary
                .district(&sheet.name)
                .is_some_and(|found| !found.is_empty());
            let is_exam = self.glossary.exams(&sheet.name, &self.exams).is_some();
            // In an import of one exam, sheets with names such as `Page 2` all belong to that exam.
            let names = || self.list.sheets.iter().map(|sheet| &sheet.name);
            let are_exams =
                has_several || names().any(|name| self.glossary.exams(name, &self.exams).is_some());
            if column.is_none() && (is_exam || (are_exams && !is_district)) {
                exams = ExamSource::SheetName;
            }
            let is_open =
                !is_exam && self.meant.default_district.is_none() && self.known.districts.len() != 1;
            names_district = district.is_none() && !has_preferences && (is_district || is_open);
        }
        if has_several && matches!(exams, ExamSource::All) && !sheet.is_codes() {
            self.note("no column says which exam a row is for, so its people are in all of them".to_owned());
        }
        let holds = sheet
            .columns
            .iter()
            .map(|column| self.holds(column))
            .collect::<Result<_, _>>()?;
        self.meant.sheets.push(SheetMeaning {
            exams,
            names_district,
            holds,
        });
        Ok(())
    }

    fn holds(&self, column: &Column) -> Result<Vec<bool>, InvalidOptions> {
        let only = column
            .only
            .iter()
            .map(|name| self.known.exam(name))
            .collect::<Result<Vec<_>, _>>()?;
        if !only.is_empty()
            && matches!(
                column.field,
                Field::Number | Field::Application | Field::AccessCode | Field::Exam
            )
        {
            return Err(InvalidOptions(format!(
                "`{}` is the same in all exams, so it cannot hold for one only",
                column.header
            )));
        }
        let is_named = |exam: &&ExamRow| only.is_empty() || only.iter().any(|one| one.name == exam.name);
        Ok(self.exams.iter().map(is_named).collect())
    }

    fn read_exam(&mut self, row: &ApplicationRow) -> Result<(), InvalidOptions> {
        let Some(value) = self
            .meant
            .exam_value(self.list, row)
            .filter(|value| !value.is_empty())
        else {
            return Ok(());
        };
        if !self.meant.papers.contains_key(value) {
            self.meant
                .papers
                .insert(value.to_owned(), self.glossary.exams(value, &self.exams));
        }
        if self.meant.papers[value].is_none() {
            self.ask((Topic::Exam, 0), value, row)?;
        }
        Ok(())
    }

    /// Returns the indices of the exams that `row` is for. While the question about its exam is open, the suggested
    /// answer is assumed, so that all questions can be asked at once.
    fn likely_exams(&self, row: &ApplicationRow) -> Vec<usize> {
        self.meant.exams_of(self.list, row).unwrap_or_else(|| {
            let value = self.meant.exam_value(self.list, row).unwrap_or_default();
            let question = self.questions.get(&(Topic::Exam, 0, fold(value)));
            let names = question
                .and_then(|one| one.suggestion.as_deref())
                .unwrap_or_default();
            (0..self.exams.len())
                .filter(|place| names.split(',').any(|name| name == self.exams[*place].name))
                .collect()
        })
    }

    fn read_values(&mut self, row: &ApplicationRow) -> Result<(), InvalidOptions> {
        let list = self.list;
        let mut unknown: Vec<((Topic, usize), &str)> = Vec::new();
        for exam in self.likely_exams(row) {
            if self.meant.sheets[row.sheet].names_district {
                unknown.extend(
                    self.districts(&list.sheets[row.sheet].name)
                        .into_iter()
                        .map(|value| ((Topic::District, 0), value)),
                );
            }
            for (column, cell) in self.meant.cells(list, row, exam) {
                let (about, values) = match column.field {
                    Field::District | Field::Preference => ((Topic::District, 0), self.districts(cell)),
                    Field::Medium => ((Topic::Medium, 0), self.medium(cell)),
                    Field::Electives => ((Topic::Electives, exam), self.electives(cell, column, exam)),
                    Field::Sitting => {
                        let means = self.glossary.sitting(cell, self.exams[exam], row.line);
                        self.meant
                            .sittings
                            .extend(means.map(|means| ((exam, cell.to_owned()), means)));
                        continue;
                    }
                    _ => continue,
                };
                unknown.extend(values.into_iter().map(|value| (about, value)));
            }
        }
        unknown.sort_unstable();
        unknown.dedup();
        unknown
            .into_iter()
            .try_for_each(|(about, value)| self.ask(about, value, row))
    }

    /// Resolves a cell of districts, and returns its unknown values. [`Self::medium`] and [`Self::electives`] do the
    /// same for their columns.
    fn districts<'c>(&mut self, cell: &'c str) -> Vec<&'c str> {
        look_up(&mut self.meant.districts, cell, |value| {
            self.glossary.district(value)
        })
    }

    fn medium<'c>(&mut self, cell: &'c str) -> Vec<&'c str> {
        if !self.meant.mediums.contains_key(cell) {
            self.meant
                .mediums
                .insert(cell.to_owned(), self.glossary.medium(cell));
        }
        self.meant.mediums[cell]
            .is_none()
            .then_some(cell)
            .into_iter()
            .collect()
    }

    fn electives<'c>(&mut self, cell: &'c str, column: &Column, exam: usize) -> Vec<&'c str> {
        // Until a sitting is planned, the paper's names for electives are unknown, so values are accepted literally and
        // matched later. A column with Pariksha's own header, `electives`, is assumed to use the right names.
        let own = self.exams[exam];
        let is_literal =
            own.electives.is_empty() && (own.sittings.is_empty() || fold(&column.header) == "electives");
        look_up(&mut self.meant.electives[exam], cell, |value| {
            let literal = || {
                value
                    .parse::<Elective>()
                    .ok()
                    .filter(|_| is_literal && !value.contains(SEPARATORS))
                    .map(|name| [name].into())
            };
            self.glossary.electives(value, self.exams[exam]).or_else(literal)
        })
    }

    fn ask(
        &mut self,
        (topic, exam): (Topic, usize),
        value: &str,
        row: &ApplicationRow,
    ) -> Result<(), InvalidOptions> {
        let exams = if topic == Topic::Electives {
            &self.exams[exam..=exam]
        } else {
            &self.exams[..]
        };
        let new = || Question::new(topic, value, row.line, self.known, exams);
        let question = self
            .questions
            .entry((topic, exam, fold(value)))
            .or_insert_with(new);
        question.rows += 1;
        let column = question.column();
        if self.questions.len() > QUESTIONS_MAX {
            return Err(InvalidOptions(format!(
                "more than {QUESTIONS_MAX} values are not known, such as `{value}` as {column}; say what that column is, or leave it out"
            )));
        }
        Ok(())
    }

    fn note(&mut self, note: String) {
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    fn finish(mut self) -> Result<Interpreted, InvalidOptions> {
        let list = self.list;
        let cells = |field| {
            list.rows
                .iter()
                .filter_map(move |row| Some((list.cell(row, field)?, row.line)))
        };
        self.meant.categories = self.glossary.spellings(Topic::Category, cells(Field::Category));
        self.meant.genders = self.glossary.spellings(Topic::Gender, cells(Field::Gender));
        let doubts = self.glossary.doubts();
        let (learnt, unused) = self.glossary.finish()?;
        self.meant.learnt = learnt;
        self.notes.extend(unused);
        let mut questions: Vec<Question> = self.questions.into_values().collect();
        questions.sort_by_key(|question| (question.topic != Topic::Exam, question.topic, question.line));
        Ok(Interpreted {
            meant: self.meant,
            questions,
            doubts,
            notes: self.notes,
        })
    }
}

/// Resolves `cell` as a single value or, failing that, as a list, and caches the result in `meant`. Returns its unknown
/// values.
fn look_up<'c, T, Item>(
    meant: &mut Meant<T>,
    cell: &'c str,
    mut find: impl FnMut(&str) -> Option<T>,
) -> Vec<&'c str>
where
    T: IntoIterator<Item = Item> + FromIterator<Item>,
{
    if meant.get(cell).is_some_and(Option::is_some) {
        return Vec::new();
    }
    let parts = || cell.split(SEPARATORS).map(str::trim);
    if !meant.contains_key(cell) {
        let found = find(cell).or_else(|| {
            let all: Vec<Option<T>> = parts().map(&mut find).collect();
            Some(
                all.into_iter()
                    .collect::<Option<Vec<T>>>()?
                    .into_iter()
                    .flatten()
                    .collect(),
            )
        });
        let is_known = found.is_some();
        meant.insert(cell.to_owned(), found);
        if is_known {
            return Vec::new();
        }
    }
    let mut is_unknown = |part: &str| {
        meant
            .entry(part.to_owned())
            .or_insert_with(|| find(part))
            .is_none()
    };
    parts().filter(|part| is_unknown(part)).collect()
}

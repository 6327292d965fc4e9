//! Imports an application website's export as registrations. The console and `parikshactl` both follow these steps, and
//! only present the results:
//!
//! 1. [`Known::fetch`], then [`ApplicationFile::read`]. Reading a long file takes seconds of CPU time.
//! 2. While there are [`ApplicationFile::questions`], collect [`Answer`]s: read again with them, or call
//!    [`ApplicationFile::answer`].
//! 3. [`ApplicationFile::check`] returns a [`Plan`] with errors and a [`Summary`]. Nothing has changed so far.
//! 4. [`Plan::prepare`] assigns candidate numbers and generates access codes. **Deliver [`Plan::codes`] to the user
//!    now.**
//! 5. [`Plan::import`].
//!
//! To finish an interrupted import, import the same file again. The access code files of both runs are then needed.

mod answers;
mod check;
mod clashes;
mod contradictions;
mod interpret;
mod interpretation;
mod outline;
mod patch;
mod people;
mod send;
mod suggest;
mod summary;
#[cfg(test)]
mod tests;
mod totals;

use std::collections::BTreeMap;

use exams::{Meaning, Patch};
use import::{
    ERRORS_MAX,
    lists::{
        applications::{self, Applications},
        one_roster,
    },
    mapping::ColumnMapping,
    spreadsheet,
};
use ops_api::{
    Call, DistrictRow, InputError,
    machines::districts::ListDistricts,
    prepare::{
        exams::{ExamRow, ListExams},
        registrations::{
            CheckRegistrations, ImportRegistrations, ListMeanings, ReserveNumbers, SaveMeanings,
        },
    },
};
use protocol::wording::and_more;

pub(crate) use self::answers::Glossary;
use self::interpretation::Interpretation;
pub use self::{
    answers::{Answer, InvalidAnswer, NONE, Question},
    check::Plan,
    contradictions::AdverseStatus,
    send::Code,
    suggest::elective as similar_elective,
    summary::{ChangedEntry, ExamSummary, OtherName, Summary},
};

/// The operations that an import needs. It is implemented for every type that can [`Call`] them all.
pub trait Centre<E>:
    Call<CheckRegistrations, E>
    + Call<ReserveNumbers, E>
    + Call<ImportRegistrations, E>
    + Call<SaveMeanings, E>
    + Sync
{
}

impl<E, T> Centre<E> for T where
    T: Call<CheckRegistrations, E>
        + Call<ReserveNumbers, E>
        + Call<ImportRegistrations, E>
        + Call<SaveMeanings, E>
        + Sync
{
}

/// A progress callback, which receives the number of finished entries and the total.
pub type Progress<'a> = &'a (dyn Fn(usize, usize) + Sync);

/// The centre's data against which a file's values are resolved.
#[derive(Debug, Clone, Default)]
pub struct Known {
    /// The centre's exams, including those that this import does not target.
    pub exams: Vec<ExamRow>,
    pub districts: Vec<DistrictRow>,
    /// What users said unrecognised values mean in earlier imports, such as which district `Poona` is.
    pub meanings: Vec<Meaning>,
}

#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The names of the exams to import into.
    pub exams: Vec<String>,
    /// The mapping from the file's columns to the fields in [`applications::COLUMNS`].
    pub columns: ColumnMapping,
    /// Columns that apply to some exams only, as lines such as `Subject=tet-2`.
    pub only: ColumnMapping,
    /// Filters that a row must match to be imported. Each is one line such as `Status=Paid`; filters on the same column
    /// are alternatives.
    pub conditions: Vec<ColumnMapping>,
    /// The name of the default district, for rows that have none.
    pub district: Option<String>,
    /// The user's answers on what the file's unrecognised values mean. If two concern the same value, the later one
    /// wins.
    pub answers: Vec<Answer>,
    /// Whether people who already have an access code get a new one.
    pub replace_codes: bool,
    /// The date, such as `2027-01-31`, which decides whose role in a OneRoster zip has ended.
    pub today: String,
}

/// The error for options or answers that are invalid regardless of the file's rows.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidOptions(pub String);

/// A parsed list of applicants.
pub struct ApplicationFile {
    /// Questions about unrecognised values, with those about exams first. The affected rows count as errors until the
    /// questions are answered.
    pub questions: Vec<Question>,
    /// Optional questions, which do not block the import. Without an answer, a suspected variant spelling of a category
    /// or gender is imported unchanged. Any other doubtful value makes its rows errors.
    pub doubts: Vec<Question>,
    /// Warnings in English about data that is accepted although the file seems to contradict it.
    pub warnings: Vec<String>,
    /// The skipped columns that contain an adverse status such as `Failed`.
    pub statuses: Vec<AdverseStatus>,
    /// What is wrong with the file itself, by line.
    pub errors: Vec<InputError>,
    /// Notes in English on what was skipped or inferred.
    pub notes: Vec<String>,
    /// A warning in English if the access codes in the file are easy to guess.
    pub weak_codes: Option<String>,
    list: Applications,
    known: Known,
    options: Options,
    meant: Interpretation,
    /// The raw file, kept only if an answer may require parsing it again. Otherwise empty.
    bytes: Vec<u8>,
}

impl Known {
    /// Fetches the centre's districts, its recent exams and the remembered meanings of values. All exams are fetched
    /// only if `wanted` names one that is not recent.
    pub async fn fetch<E, C>(centre: &C, wanted: &[String]) -> Result<Self, E>
    where
        C: Call<ListExams, E> + Call<ListDistricts, E> + Call<ListMeanings, E>,
    {
        let mut exams = centre.run(ListExams { recent: true }).await?;
        if !wanted.iter().all(|name| {
            exams
                .iter()
                .any(|exam| exam.name.eq_ignore_ascii_case(name.trim()))
        }) {
            exams = centre.run(ListExams { recent: false }).await?;
        }
        let districts = centre.run(ListDistricts {}).await?;
        let meanings = centre.run(ListMeanings {}).await?;
        Ok(Self {
            exams,
            districts,
            meanings,
        })
    }

    /// Finds the district that a list's cell names: by its name, a former name, or what users said the value means.
    pub fn district(&self, value: &str) -> Option<protocol::ids::DistrictId> {
        Glossary::new(self, &[]).district(value)?.first().copied()
    }

    /// Finds the exam called `name`, ignoring case.
    pub fn exam(&self, name: &str) -> Result<&ExamRow, InvalidOptions> {
        const NAMED_MAX: usize = 20;
        let found = self
            .exams
            .iter()
            .find(|exam| exam.name.eq_ignore_ascii_case(name.trim()));
        found.ok_or_else(|| {
            let names: Vec<&str> = self.exams.iter().map(|exam| exam.name.as_str()).collect();
            InvalidOptions(match names[..] {
                [] => format!("there is no exam `{name}`; create it first"),
                _ if names.len() > NAMED_MAX => format!(
                    "there is no exam `{name}`; the newest are: {}",
                    names[..NAMED_MAX].join(", ")
                ),
                _ => format!("there is no exam `{name}`; the exams are: {}", names.join(", ")),
            })
        })
    }
}

impl ApplicationFile {
    /// Parses a CSV file, a workbook or a OneRoster zip.
    pub fn read(bytes: &[u8], known: Known, options: Options) -> Result<Self, InvalidOptions> {
        let mut glossary = Glossary::new(&known, &options.answers);
        let mut has_own_words = false;
        let districts = known.districts.iter().flat_map(DistrictRow::names);
        let districts: Vec<&str> = districts.map(String::as_str).collect();
        let mut list = applications::read_with(
            bytes,
            &options.columns,
            &options.only,
            &options.conditions,
            one_roster::Centre {
                today: &options.today,
                districts: &districts,
            },
            &mut |column, value, line| {
                has_own_words = true;
                glossary.explain(column, value, line)
            },
        );
        let cities = contradictions::find_cities(&mut list, &known, &options);
        let mut found = interpret::interpret(&list, &known, &options, glossary)?;
        found.notes.extend((list.filtered > 0).then(|| {
            format!(
                "rows that are left out, because they lack the values that were asked for: {}",
                list.filtered
            )
        }));
        let statuses = list.statuses.iter();
        Ok(Self {
            bytes: if has_own_words || list.filtered > 0 {
                bytes.to_vec()
            } else {
                Vec::new()
            },
            questions: found.questions,
            doubts: found.doubts,
            warnings: [cities, list.warnings.clone()].concat(),
            statuses: statuses
                .map(|(header, status)| AdverseStatus::new(header.clone(), status))
                .collect(),
            errors: list.errors.iter().cloned().map(InputError::from).collect(),
            notes: found.notes,
            weak_codes: list.weak_codes(),
            list,
            known,
            options,
            meant: found.meant,
        })
    }

    /// Applies further answers, and recomputes the remaining questions. On error, none of the answers is applied.
    pub fn answer(&mut self, answers: impl IntoIterator<Item = Answer>) -> Result<(), InvalidOptions> {
        let mut options = self.options.clone();
        options.answers.extend(answers);
        if self.bytes.is_empty() {
            let found = interpret::interpret(
                &self.list,
                &self.known,
                &options,
                Glossary::new(&self.known, &options.answers),
            )?;
            (self.meant, self.questions, self.doubts, self.notes) =
                (found.meant, found.questions, found.doubts, found.notes);
            self.options = options;
        } else {
            *self = Self::read(&self.bytes, self.known.clone(), options)?;
        }
        Ok(())
    }

    /// Returns the file's errors and those in `refused` (row index to column and problem), condensed as in
    /// [`Plan::faults`].
    fn faults(&self, refused: &BTreeMap<usize, (String, String)>) -> Vec<InputError> {
        let own = refused
            .iter()
            .map(|(row, (column, problem))| self.list.error(&self.list.rows[*row], column, problem.clone()));
        let mut all: Vec<_> = self.list.errors.iter().cloned().chain(own).collect();
        all.retain(|error| !self.doubts.iter().any(|doubt| doubt.settles(&error.column)));
        if self.list.sheets.len() == 1 {
            all.sort_by_key(|error| error.line);
        }
        let mut faults = import::condensed(all, self.rows() - refused.len())
            .into_iter()
            .map(InputError::from)
            .collect();
        bounded(&mut faults);
        faults
    }

    /// Returns the errors found in the file itself. A fault that affects the whole file is reported only once.
    pub fn own_faults(&self) -> Vec<InputError> {
        self.faults(&BTreeMap::new())
    }

    /// Returns the number of rows that were read without an error.
    pub fn rows(&self) -> usize {
        self.list.rows.len()
    }

    /// Builds an error for the row at index `row`, identifying its sheet and line.
    fn error(&self, row: usize, column: &str, problem: String) -> InputError {
        self.list.error(&self.list.rows[row], column, problem).into()
    }
}

/// Builds the changes to one registration from (column name, cell) pairs, by the same rules as for a file. Electives
/// are validated later, by the centre. With `exam`, a sitting may be named by its title.
pub fn patch_of(
    fields: &[(&str, &str)],
    known: &Known,
    exam: Option<&str>,
) -> Result<Patch, Vec<InputError>> {
    answered_patch(fields, known, exam, &[])
}

/// Like [`patch_of`], but applies the user's `answers` about what values mean.
pub(crate) fn answered_patch(
    fields: &[(&str, &str)],
    known: &Known,
    exam: Option<&str>,
    answers: &[Answer],
) -> Result<Patch, Vec<InputError>> {
    let whole = |problem: String| {
        vec![InputError {
            line: 0,
            column: String::new(),
            problem,
        }]
    };
    let unlined = |error| InputError { line: 0, ..error };
    if fields.is_empty() {
        return Ok(Patch::default());
    }
    let sittings = exam
        .map(|name| known.exam(name))
        .transpose()
        .map_err(|error| whole(error.0))?;
    let sittings = sittings.map_or_default(|exam| exam.sittings.clone());
    let exam = ExamRow {
        name: exam.unwrap_or("exam").to_owned(),
        sittings,
        ..ExamRow::default()
    };
    let options = Options {
        exams: vec![exam.name.clone()],
        answers: answers.to_vec(),
        ..Options::default()
    };
    let known = Known {
        exams: vec![exam],
        ..known.clone()
    };
    let (header, row): (Vec<&str>, Vec<&str>) = [("number", "1")].iter().chain(fields).copied().unzip();
    let table = spreadsheet::rows([header, row]).map_err(|error| whole(error.to_string()))?;
    let file = ApplicationFile::read(&table, known, options).map_err(|error| whole(error.0))?;
    let errors = Question::after_errors(&file.errors, &file.questions);
    if !errors.is_empty() {
        return Err(errors.into_iter().map(unlined).collect());
    }
    file.patch(0, 0)
        .map_err(|(column, problem)| vec![unlined(file.error(0, column, problem))])
}

/// Truncates `errors` to [`ERRORS_MAX`], and appends one error that counts the rest.
fn bounded(errors: &mut Vec<InputError>) {
    if let Some(more) = errors.len().checked_sub(ERRORS_MAX).filter(|more| *more > 1) {
        errors.truncate(ERRORS_MAX);
        let problem = format!("{} errors; mend these first", and_more(more));
        errors.push(InputError {
            line: 0,
            column: String::new(),
            problem,
        });
    }
}

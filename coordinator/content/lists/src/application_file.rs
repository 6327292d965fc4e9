//! From an application site's export to registrations. The console and `parikshactl` both take these steps, and only word what they give:
//!
//! 1. [`Known::fetch`], then [`ApplicationFile::read`]. Reading computes for seconds on a long file.
//! 2. While there are [`ApplicationFile::questions`], get [`Answer`]s: read again with them, or call [`ApplicationFile::answer`].
//! 3. [`ApplicationFile::check`] gives a [`Plan`] with errors and a [`Summary`]. Nothing has changed so far.
//! 4. [`Plan::prepare`] gives out numbers and makes access codes. **Hand out [`Plan::codes`] now.**
//! 5. [`Plan::import`].
//!
//! An import that broke off is finished by importing the same file again. Both codes files then count.

mod answers;
mod check;
mod clashes;
mod contradictions;
mod interpret;
mod interpretation;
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
    mapping::ColumnMapping,
    roster::applications::{self, Applications},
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

/// The operations that an import needs. Whatever can [`Call`] them all has this trait.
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

/// Is told how many entries are done, and of how many.
pub type Progress<'a> = &'a (dyn Fn(usize, usize) + Sync);

/// What the centre has that a file's words may stand for.
#[derive(Debug, Clone, Default)]
pub struct Known {
    /// All exams, also those that the import is not about.
    pub exams: Vec<ExamRow>,
    /// The districts that a file's values may stand for.
    pub districts: Vec<DistrictRow>,
    /// The answers to earlier imports' questions.
    pub meanings: Vec<Meaning>,
}

/// What the person says about a file.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The names of the exams that it is imported into.
    pub exams: Vec<String>,
    /// What its columns are. The names are [`applications::COLUMNS`].
    pub columns: ColumnMapping,
    /// Columns that hold for some exams only, as lines such as `Subject=tet-2`.
    pub only: ColumnMapping,
    /// Only rows with these values are taken. Each is one line such as `Status=Paid`, and those about one column are alternatives.
    pub conditions: Vec<ColumnMapping>,
    /// The district of rows that have none, by name.
    pub district: Option<String>,
    /// Of two answers about one value, the later counts.
    pub answers: Vec<Answer>,
    /// Whether people who have an access code get a new one too.
    pub replace_codes: bool,
}

/// Options or answers that cannot be right, whatever the file's rows say.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidOptions(pub String);

/// A list of applicants that was read.
pub struct ApplicationFile {
    /// Values that nobody has explained, the exams' first. Their rows count as errors until they are answered.
    pub questions: Vec<Question>,
    /// Further questions, without whose answers the import can go on. A second spelling is then taken as it is, and the rows with any
    /// other such value are errors.
    pub doubts: Vec<Question>,
    /// What is taken although the file speaks against it, as sentences in English.
    pub warnings: Vec<String>,
    /// The skipped columns that say something like `Failed`.
    pub statuses: Vec<AdverseStatus>,
    /// What is wrong with the file itself, by line.
    pub errors: Vec<InputError>,
    /// What was passed over or inferred, as sentences in English.
    pub notes: Vec<String>,
    /// A warning in English if its own access codes are easy to guess.
    pub weak_codes: Option<String>,
    list: Applications,
    known: Known,
    options: Options,
    meant: Interpretation,
    /// The file, while an answer may mean that it must be read again.
    bytes: Vec<u8>,
}

impl Known {
    /// Fetches the centre's districts, remembered meanings and recent exams. The exams of all years come only if `wanted` names another.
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
        let meanings = centre.run(ListMeanings { all: true }).await?;
        Ok(Self {
            exams,
            districts,
            meanings,
        })
    }

    /// The exam of this name, whatever its case.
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
    /// Reads CSV or a workbook.
    pub fn read(bytes: &[u8], known: Known, options: Options) -> Result<Self, InvalidOptions> {
        let mut glossary = Glossary::new(&known, &options.answers);
        let mut has_own_words = false;
        let (mut list, findings) = applications::read_with(
            bytes,
            &options.columns,
            &options.only,
            &options.conditions,
            &mut |column, value, line| {
                has_own_words = true;
                glossary.explain(column, value, line)
            },
        );
        let cities = contradictions::find_cities(&mut list, &known, &options);
        let mut found = interpret::interpret(&list, &known, &options, glossary)?;
        found.notes.extend((findings.filtered > 0).then(|| {
            format!(
                "rows that are left out, because they lack the values that were asked for: {}",
                findings.filtered
            )
        }));
        let statuses = findings.statuses.into_iter();
        Ok(Self {
            bytes: if has_own_words || findings.filtered > 0 {
                bytes.to_vec()
            } else {
                Vec::new()
            },
            questions: found.questions,
            doubts: found.doubts,
            warnings: [cities, findings.warnings].concat(),
            statuses: statuses
                .map(|(header, status)| AdverseStatus::new(header, &status))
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

    /// Takes further answers, and finds the questions that are left. If it fails, none of the answers is taken.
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

    /// The errors of the file and of these rows, as [`Plan::faults`] has them.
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

    /// The file's own errors, with a fault of the whole file only once.
    pub fn own_faults(&self) -> Vec<InputError> {
        self.faults(&BTreeMap::new())
    }

    /// How many rows were read without an error.
    pub fn rows(&self) -> usize {
        self.list.rows.len()
    }

    /// An error in a row, with its sheet.
    fn error(&self, row: usize, column: &str, problem: String) -> InputError {
        self.list.error(&self.list.rows[row], column, problem).into()
    }
}

/// The patch that one person's fields make, each given as a column's name and a cell, by the rules for a file. The centre judges the
/// electives. `exam` lets a sitting be named by its title.
pub fn patch_of(
    fields: &[(&str, &str)],
    known: &Known,
    exam: Option<&str>,
) -> Result<Patch, Vec<InputError>> {
    answered_patch(fields, known, exam, &[])
}

/// As [`patch_of`], with what the person says that values mean.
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
    let sittings = sittings.map(|exam| exam.sittings.clone()).unwrap_or_default();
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

/// Keeps a list of errors within [`ERRORS_MAX`], and counts the rest in a last one.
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

//! The step of an import that asks what a table's columns mean. Its fields belong to the upload's form, so the browser
//! sends the chosen file again with the answers.

use import::{
    lists::applications,
    mapping::{ColumnMapping, SKIP, SKIP_UNKNOWN},
    survey::{self, Column},
};
use ops_api::{InputError, prepare::exams::ExamRow};
use protocol::language::Language;

use crate::{
    form::{Form, unreadable},
    prelude::*,
    texts::Text,
};

/// The possible meanings of a column, as pairs of the importer's name and a label.
type Meanings = Vec<(String, Text)>;

#[derive(Template)]
#[template(path = "prepare/columns.html")]
pub(crate) struct ColumnsStep<'a> {
    form: &'a Form,
    /// The columns whose meaning the user must choose, or has chosen.
    asked: Vec<Column>,
    others: Vec<Column>,
    meanings: Meanings,
    languages: &'static [Language],
    /// The exams of the import. A column can be restricted to one of them.
    exams: Vec<ExamRow>,
    /// Whether the file may have several sheets. Their columns are then identified by header, because the same position
    /// may be a different column in each sheet.
    has_sheets: bool,
    /// The errors that remain although every column's meaning is known.
    errors: Vec<InputError>,
    /// Whether an unknown column is skipped unless the user chooses its meaning.
    pub(crate) proposes_skipping: bool,
    /// The positions of the unknown columns that may be a paper's marks.
    possible_marks: Vec<usize>,
}

impl<'a> ColumnsStep<'a> {
    pub(crate) fn of_paper(form: &'a Form, columns: Vec<Column>, errors: Vec<InputError>) -> Self {
        let named = [
            ("stem", t("common.question")),
            ("key", t("columns.key")),
            ("key_position", t("columns.key_position")),
            ("key_from_zero", t("columns.right_answer_by_number")),
            ("key_text", t("columns.key_text")),
            ("also", t("columns.also")),
            ("item", t("columns.item")),
            ("section", t("columns.section")),
            ("elective", t("columns.elective")),
            ("passage", t("columns.passage")),
            ("kind", t("columns.kind")),
            ("marks", t("columns.marks")),
            ("penalty", t("columns.penalty")),
            ("minimum", t("columns.minimum")),
            ("case", t("columns.case")),
            ("fixed", t("columns.fixed")),
            ("only", t("columns.only")),
            ("tags", t("columns.tags")),
            ("explanation", t("columns.explanation")),
        ];
        let options = ('a'..='z').take(columns.len()).map(|letter| {
            (
                letter.to_string(),
                t("columns.option").with("letter", letter.to_ascii_uppercase()),
            )
        });
        let mut meanings = owned(named);
        meanings.splice(1..1, options);
        Self {
            languages: Language::all(),
            possible_marks: survey::possible_marks(&columns),
            ..Self::new(form, columns, meanings, errors)
        }
    }

    pub(crate) fn of_applications(
        form: &'a Form,
        columns: Vec<Column>,
        errors: Vec<InputError>,
        exams: Vec<ExamRow>,
    ) -> Self {
        let own = [
            ("application", t("columns.application")),
            ("exam", t("columns.exam")),
            ("preference", t("columns.preference")),
            ("category", t("candidates.category")),
            ("gender", t("candidates.gender")),
            ("date_of_birth", t("candidates.date_of_birth")),
            (applications::MONTH_FIRST, t("columns.month_first")),
            ("mothers_name", t("candidates.mothers_name")),
            ("sitting", t("common.sitting_2")),
            ("venue", t("columns.centre")),
        ];
        let mut meanings = owned(own.into_iter().chain(of_people()));
        meanings.retain(|(name, _)| {
            applications::COLUMNS.contains(&name.as_str()) || name == applications::MONTH_FIRST
        });
        Self {
            exams,
            has_sheets: true,
            ..Self::new(form, columns, meanings, errors)
        }
    }

    pub(crate) fn of_venues(form: &'a Form, columns: Vec<Column>, errors: Vec<InputError>) -> Self {
        let named = [
            ("district", t("columns.district")),
            ("venue", t("columns.centre")),
            ("address", t("columns.address")),
            ("hall", t("columns.hall")),
            ("seats", t("columns.seats")),
            ("accessible", t("columns.accessible")),
        ];
        Self {
            has_sheets: true,
            ..Self::new(form, columns, owned(named), errors)
        }
    }

    fn new(
        form: &'a Form,
        columns: Vec<Column>,
        mut meanings: Meanings,
        mut errors: Vec<InputError>,
    ) -> Self {
        meanings.insert(0, (SKIP.to_owned(), t("columns.skip")));
        if columns.iter().any(|column| column.name.is_none()) {
            errors.clear();
        }
        let is_asked = |column: &Column| {
            column.name.is_none()
                || (is_about(form, column) && form.has(&format!("column-{}", column.position)))
        };
        let (asked, others) = columns.into_iter().partition(is_asked);
        Self {
            form,
            asked,
            others,
            meanings,
            languages: &[],
            exams: Vec::new(),
            has_sheets: false,
            errors,
            proposes_skipping: false,
            possible_marks: Vec::new(),
        }
    }

    fn may_be_marks(&self, column: &Column) -> bool {
        self.possible_marks.contains(&column.position)
    }

    fn is_chosen(&self, field: &str, column: &Column, value: &str) -> bool {
        is_about(self.form, column) && self.form.text(&format!("{field}-{}", column.position)) == value
    }

    fn goes_by_header(&self, column: &Column) -> bool {
        let alike = self
            .asked
            .iter()
            .chain(&self.others)
            .filter(|other| other.header.eq_ignore_ascii_case(&column.header));
        self.has_sheets && alike.count() == 1
    }

    /// Returns the lines of the mapping that must be carried forward: the answers for columns of earlier sheets, and
    /// the choice to skip all unknown columns.
    fn earlier(&self) -> String {
        let lines = mapping(self.form).unwrap_or_default().to_string();
        let by_header = lines
            .lines()
            .filter(|line| *line == SKIP_UNKNOWN || (self.has_sheets && !line.starts_with('#')));
        by_header.collect::<Vec<_>>().join("\n")
    }

    /// Returns the display label for the importer's column name `name`, or `name` itself if it has none.
    fn meaning(&self, name: &str) -> String {
        let found = self.meanings.iter().find(|(own, _)| own == name);
        found.map_or_else(|| name.to_owned(), |(_, text)| text.to_string())
    }

    /// Returns the space-separated column names that can have a language, for the attribute `data-when`.
    fn translatable(&self) -> String {
        let names = self.meanings.iter().map(|(name, _)| name.as_str());
        let names: Vec<_> = names
            .filter(|name| name.len() == 1 || matches!(*name, "stem" | "passage" | "section" | "explanation"))
            .collect();
        names.join(" ")
    }
}

fn owned(named: impl IntoIterator<Item = (&'static str, Text)>) -> Meanings {
    named
        .into_iter()
        .map(|(name, text)| (name.to_owned(), text))
        .collect()
}

/// Returns the possible meanings of the columns in a list of people, as pairs of the importer's name and a label.
fn of_people() -> [(&'static str, Text); 18] {
    [
        ("number", t("columns.number")),
        ("name", t("columns.name")),
        ("first_name", t("columns.first_name")),
        ("middle_name", t("columns.middle_name")),
        ("last_name", t("columns.last_name")),
        ("roll", t("columns.roll")),
        ("district", t("columns.district")),
        ("medium", t("columns.medium")),
        ("electives", t("columns.electives")),
        ("disability", t("columns.disability")),
        ("extra_minutes_per_hour", t("columns.extra_minutes")),
        ("needs", t("columns.needs")),
        ("scribe", t("columns.scribe")),
        ("access_code", t("columns.access_code")),
        ("slot", t("columns.slot")),
        ("centre", t("columns.centre")),
        ("hall", t("columns.hall")),
        ("seat", t("columns.seat")),
    ]
}

/// Returns whether the form's fields for this column's position refer to this column, and not to a column of another
/// sheet.
fn is_about(form: &Form, column: &Column) -> bool {
    let header = form.text(&format!("header-{}", column.position));
    header.is_empty() || header == column.header.trim()
}

/// Returns the key by which a mapping identifies the column at `position`: its header if the form has one, or else
/// `#position`.
fn key(form: &Form, position: &str) -> String {
    let header = form.text(&format!("header-{position}"));
    if header.is_empty() {
        format!("#{position}")
    } else {
        header.replace(['\r', '\n'], " ")
    }
}

/// Returns the column mapping: the lines carried forward in the form from earlier steps, followed by this step's
/// answers.
pub(crate) fn mapping(form: &Form) -> Result<ColumnMapping, ServiceError> {
    let answers = form.with_prefix("column-").map(|(position, name)| {
        match form.text(&format!("language-{position}")).as_str() {
            "" => format!("{}={name}", key(form, position)),
            language => format!("{}={name}_{language}", key(form, position)),
        }
    });
    parse(
        ["columns", "columns-left", "sheets"]
            .map(|field| form.text(field))
            .into_iter()
            .chain(answers),
    )
}

/// Returns the columns that apply to only one exam, each mapped to that exam.
pub(crate) fn only(form: &Form) -> Result<ColumnMapping, ServiceError> {
    parse(
        form.with_prefix("only-")
            .map(|(position, exam)| format!("{}={exam}", key(form, position))),
    )
}

/// Returns the filters on column values that a row must meet to be imported.
pub(crate) fn conditions(form: &Form) -> Result<Vec<ColumnMapping>, ServiceError> {
    let fields = form.all("where");
    fields
        .iter()
        .flat_map(|text| text.lines())
        .map(|line| line.parse().map_err(unreadable))
        .collect()
}

fn parse(lines: impl Iterator<Item = String>) -> Result<ColumnMapping, ServiceError> {
    lines
        .map(|line| line.parse::<ColumnMapping>().map_err(unreadable))
        .collect()
}

/// Wraps a file-level problem as a list of errors for the step to show.
pub(crate) fn file_error(problem: String) -> Vec<InputError> {
    vec![InputError {
        line: 0,
        column: String::new(),
        problem,
    }]
}

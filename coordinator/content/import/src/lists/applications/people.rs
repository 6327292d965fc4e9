//! Reads lists that name people without registering them: debarred people, and the candidates affected by an order,
//! such as a court's. Each list is accepted whole or not at all.

use protocol::ids::CandidateId;
use qti::marks::Marks;

use super::{
    columns::{self, NAME_PARTS},
    date,
    headers::VOCABULARY,
};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem, RowError, condensed},
    lists::{
        Source,
        cells::{self, Faults, NAME_CHARS_MAX},
        headers::EXACT,
        sheets,
        values::optional_name,
    },
    mapping::{ColumnMapping, SKIP},
    tables::{
        header::{self, Header},
        kind::{Kind, Layout},
        names::{Usual, compared},
        table::{Row, Table},
    },
};

const UNNAMED: &str =
    "no column is known; call one `number` or `application`, or write one candidate number on each line";

/// The name of the second sheet in an exam's exported results. It contains only counts, so it is ignored.
const SUMMARY: &str = "Summary";

const REASON_CHARS_MAX: usize = 400;

const FOR_LIFE: &[&str] = &[
    "life",
    "for life",
    "lifetime",
    "life time",
    "lifelong",
    "permanent",
    "permanently",
    "forever",
    "कायम",
    "कायमचे",
    "कायमस्वरूपी",
    "कायमस्वरुपी",
    "कायम स्वरूपी",
    "आजीवन",
    "आजन्म",
    "तहहयात",
    "स्थायी",
    "स्थाई",
    "تاحیات",
    "مستقل",
];

/// How many rows are searched for the header, to report that it lacks a number column.
const HEADER_ROWS_MAX: usize = 10;

const USUAL: [Usual; 5] = [
    // `petitioner` is not a synonym of `candidate`, because `Petitioner No.` is only a serial number.
    (
        "name",
        &[
            "name of petitioner",
            "name of the petitioner",
            "name of petitioners",
            "name of the petitioners",
            "petitioner name",
            "petitioners name",
            "petitioner s name",
            "name of appellant",
            "name of the appellant",
            "appellant name",
            "याचिकाकर्त्याचे नाव",
            "याचिकाकर्त्यांचे नाव",
            "याचिकाकर्ता का नाम",
        ],
    ),
    ("marks", &["mark", "marks awarded", "grace marks", "गुण", "अंक"]),
    (
        "until",
        &[
            "till",
            "debarred until",
            "debarred till",
            "debarred upto",
            "debarred up to",
        ],
    ),
    ("reason", &["कारण"]),
    (SKIP, &["since", "id"]),
];

static KIND: Kind = Kind {
    names: "number, application, name, marks in an award, and date_of_birth, mothers_name, until and reason for the debarred",
    exact: &[&EXACT, &USUAL],
    vocabulary: &VOCABULARY,
    keys: &["number", "application"],
    repeatable: &[],
};

/// One row of a list. A text field is empty if the list does not provide it.
#[derive(Debug, Clone, Default)]
pub struct Person {
    /// The line in the file, or the row in its sheet.
    pub line: u64,
    /// The number on the admit card.
    pub number: Option<CandidateId>,
    /// The application number, in upper case.
    pub application: String,
    /// The full name.
    pub name: String,
    /// The date of birth, such as `1980-01-31`.
    pub date_of_birth: String,
    /// The mother's name.
    pub mothers_name: String,
    /// The date on which a debarment ends. Empty for a debarment for life.
    pub until: String,
    /// Why the person is debarred.
    pub reason: String,
    /// The marks that an order awards to this person, if the list has a `marks` column.
    pub marks: Option<Marks>,
    place: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum List {
    Order,
    Award,
    Debarred,
}

/// Reads the candidates affected by an order, such as a court's. Each row has a candidate number or an application
/// number. The file may have any other columns, or consist of bare numbers.
pub fn ordered(bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<Person>, Vec<RowError>> {
    List::Order.read(bytes, mapping)
}

/// Like [`ordered`], but also reads the optional column `marks`.
pub fn awarded(bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<Person>, Vec<RowError>> {
    List::Award.read(bytes, mapping)
}

/// Reads a list of debarred people. Each row has a candidate number, an application number or a name.
pub fn debarred(bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<Person>, Vec<RowError>> {
    List::Debarred.read(bytes, mapping)
}

impl Person {
    /// Creates an error for this row. For a workbook, it also names the sheet.
    pub fn error(&self, column: &str, problem: String) -> RowError {
        RowError {
            line: self.line,
            column: column.to_owned(),
            problem,
            place: self.place.clone(),
        }
    }
}

impl List {
    fn read(self, bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<Person>, Vec<RowError>> {
        let mut people = Vec::new();
        let mut errors = sheets::joined(
            self.read_sheets(bytes, mapping, &mut people)
                .unwrap_or_else(|errors| vec![errors]),
        );
        if errors.is_empty() && people.is_empty() {
            errors.push(RowError::whole(
                0,
                "the file names nobody; write the numbers below the header".into(),
            ));
        }
        if errors.is_empty() {
            Ok(people)
        } else {
            Err(condensed(errors, people.len()))
        }
    }

    fn read_sheets(
        self,
        bytes: &[u8],
        mapping: &ColumnMapping,
        people: &mut Vec<Person>,
    ) -> Result<Vec<ImportErrors>, ImportErrors> {
        let (source, by_words) = (Source::new(bytes)?, mapping.without_positions());
        let mut sheets = sheets::read(&source, mapping, &|row| {
            self.names_people(&self.header(row, &by_words))
        })?;
        sheets.check_mapping(mapping, "--column")?;
        let mut all = Vec::new();
        for mut table in sheets.tables {
            let layout = self.layout(&mut table, mapping)?;
            all.push(sheets::scan(
                table,
                sheets.rest.take(),
                &layout,
                |table, errors| self.take_rows(table, &layout, people, errors),
            )?);
        }
        // A sheet without a known column may name people too, so it must not be skipped silently.
        for sheet in sheets.others.iter().filter(|name| *name != SUMMARY) {
            let problem = format!(
                "the sheet \"{sheet}\" has no known column; call one `number` or `application`, or delete the sheet"
            );
            all.push(ImportErrors::only(0, &Problem::Message(problem)));
        }
        Ok(all)
    }

    /// Returns whether a fault in `column` refuses the file. Faulty names matter only in a list of debarred people: the
    /// other lists use names just to cross-check numbers.
    fn needs(self, column: &str) -> bool {
        KIND.keys.contains(&column)
            || match self {
                Self::Order => false,
                Self::Award => column == "marks",
                Self::Debarred => {
                    column.ends_with("name") || matches!(column, "date_of_birth" | "until" | "reason")
                }
            }
    }

    fn header<'a>(self, row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
        let mut header = KIND.header(row, mapping);
        let has_key = KIND.has_key(&header);
        for (place, cell) in row.cells.iter().enumerate() {
            if header.names[place].is_some() || header.given(place).is_some() {
                continue;
            }
            // A sitting's exports call the number column `candidate`. If there is another number column, `candidate`
            // contains names instead.
            if !has_key && cell.eq_ignore_ascii_case("candidate") {
                header.names[place] = Some("number".into());
            } else if self != Self::Debarred {
                header.names[place] = Some(SKIP.into());
            }
        }
        header
    }

    fn names_people(self, header: &Header<'_>) -> bool {
        let has_name = self == Self::Debarred
            && header
                .read()
                .any(|(_, name)| matches!(name, "name" | "last_name"));
        (has_name || KIND.has_key(header)) && !header::is_unsplit(header.row)
    }

    /// Determines the table's layout. A table without a header gets an empty header row, so that its first person is
    /// read too.
    fn layout(self, table: &mut Table, mapping: &ColumnMapping) -> Result<Layout, ImportErrors> {
        let first = table.first()?.0;
        let mut header = self.header(first, mapping);
        let has_digit = |place: &usize| first.cell(*place).contains(|letter| digit(letter).is_some());
        let has_words = self.names_people(&self.header(first, &mapping.without_positions()));
        if !self.names_people(&header) {
            if let Some(errors) = self.header_without_number(table, mapping) {
                return Err(errors);
            }
            let bare = (0..first.cells.len())
                .find(has_digit)
                .filter(|_| header::filled(first) == 1);
            let place =
                bare.ok_or_else(|| ImportErrors::only(first.line, &Problem::Message(UNNAMED.into())))?;
            header.names[place] = Some("number".into());
        }
        let may_repeat = |place: usize, _| {
            header.names[place]
                .as_deref()
                .is_some_and(|name| !self.needs(name))
        };
        let (mut layout, errors) = KIND.check(&header, &[], may_repeat)?;
        layout.width = header.named_width();
        if !has_words && layout.read.iter().any(|(place, _)| has_digit(place)) {
            table.rows.insert(0, Row::default());
        }
        errors.or(layout)
    }

    /// Returns the error for a header without a number column. It refers to the row that looks most like a header,
    /// which may be below title rows.
    fn header_without_number(self, table: &Table, mapping: &ColumnMapping) -> Option<ImportErrors> {
        let rows = table
            .rows
            .iter()
            .take(HEADER_ROWS_MAX)
            .filter(|row| header::may_be_one(row));
        let header = rows
            .map(|row| self.header(row, mapping))
            .rev()
            .max_by_key(|header| header.read().count())?;
        let likely = header.read().find(|(_, name)| matches!(*name, "seat" | "roll"));
        let column = likely.map_or_else(|| "HEADER".to_owned(), |(place, _)| header.quoted(place));
        let problem = format!(
            "no column is called `number` or `application`; say which has one of them, as in --column \"{column}=number\" for candidate numbers or --column \"{column}=application\" for application numbers"
        );
        Some(ImportErrors::only(header.row.line, &Problem::Message(problem)))
    }

    fn take_rows(
        self,
        table: &mut Table,
        layout: &Layout,
        people: &mut Vec<Person>,
        errors: &mut ImportErrors,
    ) {
        table.repeat(&layout.places(&["marks", "reason"]));
        let dates = layout.places(&["date_of_birth", "until"]);
        for row in &mut table.rows {
            date::accept_any_format(row, &dates);
        }
        for row in &table.rows[1..] {
            if !row.check(errors, |place| {
                layout.name_at(place).filter(|name| self.needs(name))
            }) {
                continue;
            }
            let mut faults = Faults::from_iter(layout.overflow(row));
            let person = Person {
                place: table.place_of(row),
                ..self.person(row, layout, &mut faults)
            };
            faults.retain(|(column, _)| column.is_empty() || self.needs(column));
            for (column, problem) in &faults {
                errors.add(row.line, column, problem);
            }
            people.extend(faults.is_empty().then_some(person));
        }
    }

    fn person(self, row: &Row, layout: &Layout, faults: &mut Faults) -> Person {
        let cell = |name: &str| layout.cell(row, name);
        let filled = |name: &str| layout.place_of(name).filter(|_| !cell(name).is_empty());
        let name = format!("{} {}", cell("name"), NAME_PARTS.map(cell).join(" "));
        let mut person = Person {
            line: row.line,
            name: columns::legible("name", &name, NAME_CHARS_MAX, faults),
            ..Person::default()
        };
        person.number =
            filled("number").and_then(|place| cells::number("number", &row.number(place), faults));
        if let Some(place) = filled("application") {
            let mut own = Faults::new();
            let application = columns::application(row, place, &mut own);
            // If the row has a candidate number, an application number that a spreadsheet has damaged does no harm.
            if own.is_empty() {
                person.application = application;
            } else if person.number.is_none() {
                faults.extend(own);
            }
        } else if filled("number").is_none() && (self != Self::Debarred || person.name.is_empty()) {
            faults.push((
                "",
                Problem::EmptyCell("write the candidate number, or the application number"),
            ));
        }
        if let Some(place) = layout.place_of("marks").filter(|_| self == Self::Award) {
            person.marks = row
                .number(place)
                .parse()
                .map_err(|error| faults.push(("marks", Problem::Marks(error))))
                .ok();
        }
        if self == Self::Debarred {
            let mut date = |name: &'static str| {
                layout
                    .place_of(name)
                    .map_or_default(|place| date::read(name, row, place, faults))
            };
            person.date_of_birth = date("date_of_birth");
            if !FOR_LIFE.contains(&compared(cell("until")).as_str()) {
                person.until = date("until");
            }
            person.mothers_name = columns::legible(
                "mothers_name",
                optional_name(cell("mothers_name")),
                NAME_CHARS_MAX,
                faults,
            );
            person.reason = columns::legible("reason", cell("reason"), REASON_CHARS_MAX, faults);
        }
        person
    }
}

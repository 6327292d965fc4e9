//! Converts one row of a paper's table to a draft. All faults of the row are collected before it is refused.

mod answer;
mod cells;
mod elective;
mod indents;
pub(crate) mod keys;
mod option;
mod pairs;
pub(crate) mod remains;
pub(crate) mod rich;
mod texts;

use std::sync::Arc;

use protocol::{
    ids::ItemNo,
    paper::{Flow, Text},
};
use qti::marks::Marks;

pub(crate) use self::{
    cells::{is_kind, move_typed_answers},
    keys::KeyEvidence,
};
use super::columns::{Columns, Plain};
use crate::{
    draft::{AttachedFile, Draft, Interaction, Markup, Passage, Passages},
    fault::{ImportErrors, Problem, excerpt},
    markup::raw_text::Topic,
    question::{
        explanation,
        limits::SECTION_CHARS_MAX,
        remains::NOT_WRITTEN,
        tags::{self, Tags},
    },
    tables::{names::compared, table::Row},
    text::{numbering, numbers},
};

/// The maximum number of decimal places in a numeric key before a warning is given. Candidates must type them all.
const PLACES_MAX: usize = 6;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Choice,
    Choices,
    Number,
    Text,
    Order,
    Match,
    Long,
}

/// The names of each kind in the column `kind`. An empty cell means [`Kind::Choice`].
const KINDS: [(Kind, &[&str]); 7] = [
    (
        Kind::Choice,
        &[
            "",
            "choice",
            "mcq",
            "objective",
            "single choice",
            "multiple choice",
            "true false",
            "true or false",
            "truefalse",
        ],
    ),
    (
        Kind::Choices,
        &[
            "choices",
            "msq",
            "multiple answers",
            "multiple select",
            "checkbox",
            "checkboxes",
        ],
    ),
    (Kind::Number, &["number", "numeric", "numerical"]),
    (
        Kind::Text,
        &["text", "short answer", "fill in the blank", "fill in the blanks"],
    ),
    (Kind::Order, &["order", "ordering"]),
    (Kind::Match, &["match", "matching", "match the following"]),
    (
        Kind::Long,
        &[
            "long",
            "long answer",
            "essay",
            "descriptive",
            "subjective",
            "open ended",
        ],
    ),
];

impl Kind {
    fn named(cell: &str) -> Option<Self> {
        let name = compared(cell);
        let known = KINDS.iter().find(|(_, names)| names.contains(&name.as_str()));
        known.map(|(kind, _)| *kind)
    }

    /// Returns whether the key of this kind refers to options.
    fn has_options_in_key(self) -> bool {
        matches!(self, Self::Choice | Self::Choices | Self::Order)
    }

    /// Returns whether this kind uses the option columns `a` to `z`, for the things to be chosen, ordered or matched.
    fn has_options(self) -> bool {
        !matches!(self, Self::Number | Self::Text | Self::Long)
    }
}

pub(crate) struct Diagnostics<'a> {
    pub(crate) errors: &'a mut ImportErrors,
    pub(crate) warnings: &'a mut ImportErrors,
}

/// A row that is being read, with the layout of its table and the faults found so far.
struct Reading<'a> {
    row: &'a Row,
    columns: &'a Columns,
    keys: &'a KeyEvidence,
    topic: Topic,
    diagnostics: Diagnostics<'a>,
}

pub(crate) struct ItemRow {
    pub(crate) no: ItemNo,
    pub(crate) draft: Draft,
    /// The row's sheet and number for messages. Empty for a text file.
    pub(crate) place: String,
    /// The translations of the section's name that this row contains.
    pub(crate) section_names: Text,
    /// The tags from the sheet's name and from the classifying columns.
    pub(crate) tags: Tags,
    pub(crate) explanation: Flow,
}

/// Reads one row. `place` is its position among the questions, from 1. Returns `None` if the row has a fault, which is
/// added to `diagnostics`.
pub(crate) fn read(
    row: &Row,
    place: usize,
    columns: &Columns,
    keys: &KeyEvidence,
    diagnostics: Diagnostics<'_>,
) -> Option<ItemRow> {
    let before = diagnostics.errors.count();
    let stems = columns.texts.values().filter_map(|texts| texts.stem);
    let topic = Topic::of(stems.map(|stem| row.cell(stem)));
    let mut reading = Reading {
        row,
        columns,
        keys,
        topic,
        diagnostics,
    };
    if !reading.check() {
        return None;
    }
    if reading.is_heading() {
        reading.fault("", &Problem::Heading);
        return None;
    }
    let no = reading.number(place);
    let kind = reading.kind();
    let marks = reading.marks("marks", Plain::Marks, columns.sheet_marks.unwrap_or(Marks::ONE));
    let penalty = reading.marks("penalty", Plain::Penalty, Marks::ZERO);
    let section = reading.bounded("section", columns.place(Plain::Section), SECTION_CHARS_MAX);
    let section_names = reading.section_names();
    let elective = reading.elective();
    let only = reading.only().ok()?;
    let only = only.as_deref();
    let about = reading.about(only);
    let stem = reading.stem(only);
    let minimum = reading.minimum(&section);
    if kind == Some(Kind::Long) && penalty != Marks::ZERO {
        reading.fault("penalty", &Problem::KeyNotEmpty("a person marks the question"));
    }
    let truth = reading.truth(&stem);
    let kind = kind.filter(|_| truth.is_none());
    let options = kind.map_or_else(Vec::new, |kind| reading.options(kind, only));
    let fixed = reading.fixed(options.len());
    let mut interaction = truth.or_else(|| reading.interaction(kind?, options));
    if let Some(interaction) = &mut interaction {
        indents::restore(interaction, row, columns);
    }
    if reading.diagnostics.errors.count() > before {
        return None;
    }
    let draft = Draft {
        category: Some(section).filter(|section| !section.is_empty()),
        elective,
        about,
        minimum,
        marks,
        penalty,
        is_fixed: fixed.is_none(),
        fixed_options: fixed.unwrap_or_default(),
        files: reading.files(),
        tags: reading.tags(),
        ..Draft::new(row.line, stem, interaction?)
    };
    Some(ItemRow {
        no: no?,
        draft,
        place: String::new(),
        section_names,
        tags: tags_in(row, columns),
        explanation: explanation_in(row, columns),
    })
}

/// Returns the tags of the columns that classify the row.
fn tags_in(row: &Row, columns: &Columns) -> Tags {
    let classified = (columns.classifiers.iter()).flat_map(|(place, column)| column.tags(row.cell(*place)));
    classified.chain(tags::of_lines(&row.filed)).collect()
}

fn explanation_in(row: &Row, columns: &Columns) -> Flow {
    let mut all = Flow::new();
    for (place, &language) in &columns.explanations {
        let written = row.cell(*place).strip_prefix(rich::HTML);
        let passage = written
            .or_else(|| row.formatted.get(place).map(String::as_str))
            .and_then(|html| Passage::new(Markup::Html, html).ok())
            .unwrap_or_else(|| Passage::of_cell(row.cell(*place).to_owned()));
        let language = if language.is_empty() {
            columns.main.as_str()
        } else {
            language
        };
        explanation::add(&mut all, language, &passage);
    }
    all
}

/// Returns whether most rows have letters before their options, as in printed papers. If so, the letters are labels
/// rather than text. One row among many is not enough, because its letters may be people's initials.
pub(crate) fn are_options_lettered(rows: &[Row], columns: &Columns) -> bool {
    let Some(main) = columns.texts.get(&columns.main) else {
        return false;
    };
    let options = |row: &Row| -> Vec<String> {
        let cells = main.options.values().map(|column| row.cell(*column).to_owned());
        cells.filter(|cell| !cell.is_empty()).collect()
    };
    let options: Vec<Vec<String>> = rows.iter().map(options).filter(|row| !row.is_empty()).collect();
    let lettered = options
        .iter()
        .filter(|row| option::without_letters(row).is_some());
    lettered.count() * 2 > options.len()
}

/// Strips `Ans:` or a stray colon from a key such as `: c`, unless the cell may be the text of an option.
pub(crate) fn strip_key_caption(row: &mut Row, columns: &Columns) {
    let Some(place) = columns.place(Plain::Key) else {
        return;
    };
    let cell = row.cell(place);
    let is_sign = |sign: char| sign.is_whitespace() || ":;.-–=".contains(sign);
    let captioned = ["correct answer", "answer", "ans", "उत्तर"]
        .iter()
        .find_map(|word| {
            let (start, rest) = cell.split_at_checked(word.len())?;
            (start.eq_ignore_ascii_case(word) && !rest.starts_with(char::is_alphabetic)).then_some(rest)
        });
    let key = captioned
        .or_else(|| cell.strip_prefix([':', ';']))
        .unwrap_or_default()
        .trim_start_matches(is_sign);
    let mut options = columns
        .texts
        .values()
        .flat_map(|texts| texts.options.values())
        .map(|column| row.cell(*column));
    let bare = super::columns::bare_option(key).trim_start_matches('(');
    let is_letter = matches!(bare.as_bytes(), [letter] | [letter, b')' | b'.' | b',' | b';', ..] if letter.is_ascii_alphabetic());
    if is_letter
        && options.clone().any(|text| !text.is_empty())
        && !options.any(|text| text.eq_ignore_ascii_case(cell))
    {
        let key = key.to_owned();
        row.cells[place] = key;
    }
}

/// Returns whether every stem begins with a number and the numbers ascend, as in `1. Which river …`, `2. Which town …`.
pub(crate) fn are_stems_numbered(rows: &[Row], columns: &Columns) -> bool {
    let stem = columns.texts.get(&columns.main).and_then(|main| main.stem);
    stem.is_some_and(|stem| numbering::are_numbered(rows.iter().map(|row| row.cell(stem))))
}

impl Reading<'_> {
    fn fault(&mut self, column: &str, problem: &Problem) {
        self.diagnostics.errors.add(self.row.line, column, problem);
    }

    /// Records a warning.
    fn doubt(&mut self, column: &str, problem: &Problem) {
        self.diagnostics.warnings.add(self.row.line, column, problem);
    }

    fn cell(&self, column: Option<usize>) -> &str {
        column.map_or("", |column| self.row.cell(column))
    }

    /// Returns the text of a cell in a numeric column, in ASCII digits and without a workbook's formatting.
    fn number_cell(&self, column: Option<usize>) -> String {
        column.map_or_else(String::new, |column| self.row.number(column))
    }

    /// Returns whether the row as a whole can be read, and records a fault if not. An unreadable cell in a skipped
    /// column is ignored.
    fn check(&mut self) -> bool {
        let (row, columns) = (self.row, self.columns);
        if !row.problem.is_empty() {
            self.fault("", &Problem::StillMarked(row.problem.replace('\n', "; ")));
            return false;
        }
        if !row.check(self.diagnostics.errors, |place| columns.name_at(place)) {
            return false;
        }
        let before = self.diagnostics.errors.count();
        for problem in &row.drawn {
            self.fault("", problem);
        }
        for (place, _) in row
            .cells
            .iter()
            .enumerate()
            .filter(|(_, cell)| cell.contains(NOT_WRITTEN))
        {
            if let Some(name) = columns.name_at(place) {
                self.fault(name, &Problem::NotWritten);
            }
        }
        self.check_signs();
        let held = row.cells.len();
        let named = columns.count;
        if row.cells.iter().skip(named).any(|cell| !cell.is_empty()) {
            self.fault("", &Problem::TooManyCells { held, named });
        }
        self.diagnostics.errors.count() == before
    }

    /// Returns the pictures that are anchored to the row.
    fn files(&self) -> Vec<AttachedFile> {
        let file = |laid: &crate::tables::table::AnchoredPicture| AttachedFile {
            name: laid.name.clone(),
            bytes: laid.content.len(),
            content: Arc::clone(&laid.content),
        };
        self.row.laid.iter().map(file).collect()
    }

    fn tags(&self) -> Vec<String> {
        let cell = self.cell(self.columns.place(Plain::Tags));
        let tags = cell.split([';', ',', '\n']).map(str::trim);
        tags.filter(|tag| !tag.is_empty()).map(str::to_owned).collect()
    }

    fn number(&mut self, place: usize) -> Option<ItemNo> {
        let Some(column) = self.columns.place(Plain::Item) else {
            return u16::try_from(place).ok().map(ItemNo);
        };
        let text = self.row.number(column);
        // Accept the numbering of printed papers: `1.`, `Q1`, `(1)`. Programs write `1.0`.
        let bare = text.trim_matches(|letter: char| !letter.is_ascii_digit() && letter != '-');
        match bare.strip_suffix(".0").unwrap_or(bare).parse::<u16>() {
            Ok(number) if number > 0 => Some(ItemNo(number)),
            Ok(_) | Err(_) => {
                let problem =
                    Problem::not_a(&text, "a question number; write a whole number from 1 to 65535");
                self.fault("item", &problem);
                None
            }
        }
    }

    fn kind(&mut self) -> Option<Kind> {
        let text = self.cell(self.columns.place(Plain::Kind)).to_owned();
        let known = keys::kind_of(self.row, self.columns);
        if known.is_none() {
            let expected = "a kind of question; write choice, choices, number, text, order, match or long";
            self.fault("kind", &Problem::not_a(&text, expected));
        }
        known
    }

    fn marks(&mut self, name: &str, column: Plain, default: Marks) -> Marks {
        let text = self.number_cell(self.columns.place(column));
        // A penalty is often written with a minus sign, as in -0.5.
        let text = match column {
            Plain::Penalty => text.trim_start_matches(['-', '−', '–', ' ']),
            _ => &text,
        };
        if text.is_empty() {
            return default;
        }
        numbers::marks(text).unwrap_or_else(|error| {
            self.fault(name, &Problem::Marks(error));
            default
        })
    }

    fn section_names(&mut self) -> Text {
        let columns = self.columns;
        let names = columns.sections.iter().map(|(language, column)| {
            let name = self.bounded(&format!("section_{language}"), Some(*column), SECTION_CHARS_MAX);
            (language.clone(), name)
        });
        names.filter(|(_, name)| !name.is_empty()).collect()
    }

    fn elective(&mut self) -> Option<String> {
        let name = self.cell(self.columns.place(Plain::Elective)).to_owned();
        elective::of_cell(&name).unwrap_or_else(|problem| {
            self.fault("elective", &problem);
            None
        })
    }

    fn minimum(&mut self, section: &str) -> Option<Marks> {
        let text = self.number_cell(self.columns.place(Plain::Minimum));
        if text.is_empty() {
            return None;
        }
        let read = match numbers::marks(&text) {
            Ok(_) if section.is_empty() => Err(Problem::MinimumWithoutSection),
            Ok(marks) => Ok(marks),
            Err(error) => Err(Problem::Marks(error)),
        };
        read.map_err(|problem| self.fault("minimum", &problem)).ok()
    }

    /// Parses a cell as `yes` or `no`. Returns `None` if it is empty, or has another value, which is recorded as a
    /// fault.
    fn says(&mut self, name: &str, column: Plain, expected: &'static str) -> Option<bool> {
        let text = self.cell(self.columns.place(column)).to_ascii_lowercase();
        match text.as_str() {
            "" => None,
            "no" => Some(false),
            "yes" => Some(true),
            other => {
                self.fault(name, &Problem::not_a(other, expected));
                None
            }
        }
    }

    /// Returns the indices of the options that keep their position when the others are shuffled. `None` if all of them
    /// do.
    fn fixed(&mut self, options: usize) -> Option<Vec<usize>> {
        let cell = self.cell(self.columns.place(Plain::Fixed)).to_uppercase();
        let letters = cell.split([';', ',', ' ']).filter(|letter| !letter.is_empty());
        let places: Option<Vec<usize>> = letters
            .map(|letter| match letter.as_bytes() {
                [letter @ b'A'..=b'Z'] => Some(usize::from(letter - b'A')).filter(|place| *place < options),
                _ => None,
            })
            .collect();
        if let Some(places) = places {
            return Some(places);
        }
        let expected = "yes, no or options of this question; write e.g. D where the last one keeps its place";
        match self.says("fixed", Plain::Fixed, expected) {
            Some(true) => None,
            Some(false) | None => Some(Vec::new()),
        }
    }

    /// Returns the cell `key` or `also` in the syntax that [`crate::question_table::key_text`] parses.
    fn key_cell(&mut self, name: &str, column: Plain, kind: Kind) -> Option<String> {
        let place = self.columns.place(column);
        if !kind.has_options_in_key() {
            self.check_shown(name, place);
        }
        if kind == Kind::Number {
            return Some(self.number_key(name, place));
        }
        if kind.has_options_in_key() {
            let letters = self.keys.letters(self.row, self.columns, kind, column);
            return letters
                .map_err(|fault| self.fault(name, &Problem::Message(fault.to_string())))
                .ok();
        }
        let text = self.cell(place).to_owned();
        self.check_raw(name, &text);
        Some(text)
    }

    /// Builds the item's interaction from its options and its key cells.
    fn interaction(&mut self, kind: Kind, options: Vec<Passages>) -> Option<Interaction> {
        let expected = "yes or no; write yes where capitals must be as in the key";
        let is_case_sensitive = self.says("case", Plain::Case, expected).unwrap_or(false);
        let key = self.key_cell("key", Plain::Key, kind);
        let (key, also) = key.zip(self.key_cell("also", Plain::Also, kind))?;
        let has_separator = [";", ",", "/", "\n", " or ", " किंवा ", " या "]
            .iter()
            .any(|separator| key.contains(separator));
        if kind == Kind::Text && has_separator && !key.contains('|') {
            self.doubt("key", &Problem::OneText(excerpt(&key)));
        }
        let places = key.split_once('.').map_or(0, |(_, places)| places.len());
        if kind == Kind::Number && places > PLACES_MAX && !key.contains("..") {
            self.doubt("key", &Problem::ManyPlaces(excerpt(&key)));
        }
        let signs = [Plain::Key, Plain::Also].map(|column| self.sign(self.columns.place(column)));
        answer::read(kind, &key, &also, options, (is_case_sensitive, signs))
            .map_err(|(column, problem)| self.fault(column, &problem))
            .ok()
    }
}

//! Which column of a paper's file means what: read from the line that names them once, asked for every row.

pub(crate) mod classifier;
mod name;
mod words;

use std::collections::BTreeMap;

use protocol::limits::{LANGUAGES_MAX, OPTIONS_MAX};

pub(crate) use self::name::{DEVANAGARI, KeyStyle, Plain, alphabet, bare_option, language_code};
use self::{
    classifier::Classifier,
    name::{Meaning, Name, column_name},
};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem},
    mapping::ColumnMapping,
    tables::{
        header::{self, Header},
        table::{Row, Table},
    },
};

const NAMES: &str = "item, section, elective, minimum, kind, marks, penalty, key, also, case, fixed, only, tags, passage, stem, a to z, and for \
     another language stem_hi, section_hi, passage_hi, a_hi to z_hi";

/// Where everything stands. Numbers are places in a row.
#[derive(Default)]
pub(crate) struct Columns {
    plain: BTreeMap<Plain, usize>,
    /// By language, the main one too.
    pub(crate) texts: BTreeMap<String, TextColumns>,
    /// The translations of the section's name, by language.
    pub(crate) sections: BTreeMap<String, usize>,
    /// The language that the paper begins with.
    pub(crate) main: String,
    /// The language of the columns that name none.
    unnamed: String,
    /// How many columns the header names.
    pub(crate) count: usize,
    /// Whether the options have numbers, so that the key names them by these.
    pub(crate) are_options_numbered: bool,
    /// How the keys name options, where the name of their column says it.
    pub(crate) key_style: Option<KeyStyle>,
    /// Whether letters before the options' texts are only their letters.
    pub(crate) are_options_lettered: bool,
    /// Whether numbers before the questions' texts are only their numbers.
    pub(crate) are_stems_numbered: bool,
    /// The letters by which the key names options in a file in Hindi or Marathi.
    pub(crate) letters: Option<&'static str>,
    /// Columns that are passed over, as they are named.
    pub(crate) needless: Vec<String>,
    /// The columns whose cells become tags, by their places.
    pub(crate) classifiers: BTreeMap<usize, Classifier>,
    /// The marks of a row that gives none, where its sheet says them.
    pub(crate) sheet_marks: Option<qti::marks::Marks>,
    /// The columns that are read, by their names here.
    by_name: BTreeMap<String, usize>,
}

/// The columns of one language.
#[derive(Debug, Default)]
pub(crate) struct TextColumns {
    /// What the question is about, with others.
    pub(crate) passage: Option<usize>,
    /// The index of the column with the question's text.
    pub(crate) stem: Option<usize>,
    /// The options by their place, from 0 for A.
    pub(crate) options: BTreeMap<usize, usize>,
}

impl TextColumns {
    /// All of them.
    pub(crate) fn all(&self) -> impl Iterator<Item = usize> {
        let texts = self.passage.iter().chain(&self.stem);
        texts.chain(self.options.values()).copied()
    }
}

impl Columns {
    /// The columns of a file without a header: question, A, B, C, D, key.
    pub(crate) fn six(language: &str) -> Self {
        let main = TextColumns {
            passage: None,
            stem: Some(0),
            options: (0..4).map(|option| (option, option + 1)).collect(),
        };
        Self {
            plain: [(Plain::Key, 5)].into(),
            texts: [(language.to_owned(), main)].into(),
            main: language.to_owned(),
            unnamed: language.to_owned(),
            count: 6,
            by_name: (0..)
                .zip(["stem", "a", "b", "c", "d", "key"])
                .map(|(place, name)| (name.to_owned(), place))
                .collect(),
            ..Self::default()
        }
    }

    /// Looks up every cell of a row.
    pub(crate) fn header<'a>(row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
        let letters = name::alphabet_of(&row.cells);
        Header::new(row, mapping, |cell| Some(Name::of(cell, letters)?.own))
    }

    /// Whether a row names the columns: a third of its cells are known, and the question and its key are among them.
    pub(crate) fn are_named_by(row: &Row, mapping: &ColumnMapping) -> bool {
        let header = Self::header(row, mapping);
        let known = header.names.iter().flatten().count();
        has(&header, "stem")
            && (has(&header, "key") || has(&header, "kind"))
            && known * 3 > header::filled(row)
    }

    /// Whether the first row is meant to name them, though something is missing.
    pub(crate) fn are_meant_by(row: &Row, mapping: &ColumnMapping) -> bool {
        let names = |wanted: &str| row.cells.iter().any(|cell| cell.eq_ignore_ascii_case(wanted));
        let header = Self::header(row, mapping);
        let has_options = has(&header, "a") && has(&header, "b");
        Self::are_named_by(row, mapping)
            || names("stem")
            || (names("key") && (names("item") || names("kind")))
            || (has_options && (has(&header, "stem") || has(&header, "key")))
    }

    /// Whether a first line looks like a row of the form without a header.
    pub(crate) fn are_six_in(row: &Row) -> bool {
        row.cells.len() == 6 && matches!(bare_option(row.cell(5)), "A" | "B" | "C" | "D")
    }

    /// Reads the header; columns that name no language are in this one.
    pub(crate) fn of_header(
        row: &Row,
        language: &str,
        mapping: &ColumnMapping,
    ) -> Result<Self, ImportErrors> {
        let mut columns = Self {
            count: row.cells.len(),
            unnamed: language.to_owned(),
            ..Self::default()
        };
        let header = Self::header(row, mapping);
        let mut errors = header.check(NAMES);
        columns.needless = header
            .skipped()
            .filter(|cell| Classifier::of(cell).is_none())
            .cloned()
            .collect();
        columns.classifiers = (0..row.cells.len())
            .filter_map(|place| {
                Some((
                    place,
                    Classifier::of(header.given(place).unwrap_or(row.cell(place)))?,
                ))
            })
            .collect();
        let letters = name::alphabet_of(&row.cells);
        for (index, _) in header.read() {
            let cell = row.cell(index);
            let Some(named) = Name::of(header.given(index).unwrap_or(cell), letters) else {
                continue;
            };
            // The keys go by the file's own header, whatever the person calls the column.
            let has_number =
                matches!(named.meaning, Meaning::Option(option, _) if number_in(cell) == Some(option + 1));
            columns.are_options_numbered |= named.is_numbered || has_number;
            columns.key_style = columns.key_style.or(named.key_style);
            columns.by_name.insert(named.own, index);
            if let Some(first) = columns.put(named.meaning, index) {
                errors.add(row.line, cell, &header.twice(first, index));
            }
        }
        // Essays and matches have no key; where others need one, their rows say so.
        if columns.place(Plain::Key).is_none() && columns.place(Plain::Kind).is_none() {
            errors.add(row.line, "key", &header::missing("key"));
        }
        columns.find_main();
        if columns.place(Plain::Section).is_none()
            && let Some(own) = columns.sections.remove(&columns.main)
        {
            columns.plain.insert(Plain::Section, own);
        }
        columns.check_languages(row.line, &mut errors);
        errors.or(columns)
    }

    /// Where a column stands that a file has once.
    pub(crate) fn place(&self, plain: Plain) -> Option<usize> {
        self.plain.get(&plain).copied()
    }

    /// Gives a sheet without a column of sections one that has the sheet's name.
    pub(crate) fn add_sheet_as_section(&mut self, table: &mut Table) {
        let Some(name) = table
            .sheet
            .as_ref()
            .filter(|_| self.place(Plain::Section).is_none())
        else {
            return;
        };
        for row in &mut table.rows {
            row.cells.resize(row.cells.len().max(self.count), String::new());
            row.cells.insert(self.count, name.trim().to_owned());
        }
        self.plain.insert(Plain::Section, self.count);
        self.count += 1;
    }

    /// Passes a column over.
    pub(crate) fn forget(&mut self, plain: Plain) {
        self.plain.remove(&plain);
    }

    /// Where a column stands, by its name here.
    pub(crate) fn place_of(&self, name: &str) -> Option<usize> {
        self.by_name.get(name).copied()
    }

    /// A column's name here; `None` where it is not read.
    pub(crate) fn name_at(&self, place: usize) -> Option<&str> {
        let found = self.by_name.iter().find(|(_, column)| **column == place);
        found.map(|(name, _)| name.as_str())
    }

    /// What a text's column is called in this language, as messages name it.
    pub(crate) fn text_name(&self, base: &str, language: &str) -> String {
        let name = column_name(base, language);
        if language == self.unnamed && !self.by_name.contains_key(&name) {
            base.to_owned()
        } else {
            name
        }
    }

    /// Keeps a column's place; returns the place that stood there.
    fn put(&mut self, meaning: Meaning, index: usize) -> Option<usize> {
        match meaning {
            Meaning::Skipped => None,
            Meaning::Section(language) => {
                // The paper has this language then, and needs its questions in it.
                self.texts.entry(language.clone()).or_default();
                self.sections.insert(language, index)
            }
            Meaning::Stem(language) => self.texts_in(language).stem.replace(index),
            Meaning::Passage(language) => self.texts_in(language).passage.replace(index),
            Meaning::Option(option, language) => self.texts_in(language).options.insert(option, index),
            Meaning::Plain(plain) => self.plain.insert(plain, index),
        }
    }

    fn texts_in(&mut self, language: String) -> &mut TextColumns {
        let language = if language.is_empty() {
            self.unnamed.clone()
        } else {
            language
        };
        self.texts.entry(language).or_default()
    }

    /// The main language is that of the columns without a language, else the first that is named.
    fn find_main(&mut self) {
        let first = self.texts.iter().min_by_key(|(_, texts)| texts.all().min());
        self.main = match first {
            Some((first, _)) if !self.texts.contains_key(&self.unnamed) => first.clone(),
            Some(_) | None => self.unnamed.clone(),
        };
    }

    fn check_languages(&self, line: u64, errors: &mut ImportErrors) {
        if self.texts.is_empty() {
            errors.add(line, "stem", &header::missing("stem"));
        }
        for (language, texts) in &self.texts {
            if texts.stem.is_none() {
                let name = self.text_name("stem", language);
                errors.add(line, &name, &header::missing(&name));
            }
        }
        if self.texts.len() > LANGUAGES_MAX {
            let count = self.texts.len();
            let problem = format!(
                "the columns name {count} languages, and a paper has at most {LANGUAGES_MAX}; leave some out"
            );
            errors.add(line, "", &Problem::Message(problem));
        }
    }

    /// The languages, the main one first.
    pub(crate) fn languages(&self) -> Vec<String> {
        let others = self.texts.keys().filter(|language| **language != self.main);
        std::iter::once(self.main.clone())
            .chain(others.cloned())
            .collect()
    }
}

/// Whether a header has this column, in any language.
fn has(header: &Header<'_>, wanted: &str) -> bool {
    header
        .read()
        .any(|(_, name)| name.split('_').next() == Some(wanted))
}

fn number_in(cell: &str) -> Option<usize> {
    cell.chars().filter_map(digit).collect::<String>().parse().ok()
}

/// The letter of an option by its place, from 0.
pub(crate) fn letter(option: usize) -> char {
    debug_assert!(option < OPTIONS_MAX, "columns name 26 options");
    char::from(b'A' + option.min(OPTIONS_MAX - 1) as u8)
}

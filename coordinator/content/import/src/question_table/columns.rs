//! Maps the columns of a paper's table to their meanings. The header row is parsed once, and the result is used for
//! every row.

pub(crate) mod classifier;
mod name;
mod words;

use std::collections::BTreeMap;

use protocol::limits::{LANGUAGES_MAX, OPTIONS_MAX};

pub(crate) use self::name::{
    DEVANAGARI, KeyStyle, Plain, alphabet, bare_option, explanation_language, language_code,
};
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
    text::numbers::FileSign,
};

const NAMES: &str = "item, section, elective, minimum, kind, marks, penalty, key, also, case, fixed, only, tags, passage, stem, a to z, and for \
     another language stem_hi, section_hi, passage_hi, a_hi to z_hi";

/// The layout of a paper's table. The numbers are column indices.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the table")]
pub(crate) struct Columns {
    plain: BTreeMap<Plain, usize>,
    /// The text columns by language, including the main language.
    pub(crate) texts: BTreeMap<String, TextColumns>,
    /// The columns with translations of the section's name, by language.
    pub(crate) sections: BTreeMap<String, usize>,
    pub(crate) main: String,
    /// The language of the columns whose headers name no language.
    unnamed: String,
    pub(crate) count: usize,
    /// Whether the option columns are numbered rather than lettered, so that keys refer to them by number.
    pub(crate) are_options_numbered: bool,
    /// How the key column's cells name the right option, if its header says so.
    pub(crate) key_style: Option<KeyStyle>,
    /// Whether letters at the start of the options' texts, such as `(a)`, are just labels, to be removed.
    pub(crate) are_options_lettered: bool,
    /// Whether the numbers at the start of the stems are just question numbers, to be removed.
    pub(crate) are_stems_numbered: bool,
    /// The Devanagari alphabet whose letters name options in the key column, in a Hindi or Marathi file.
    pub(crate) letters: Option<&'static str>,
    /// The headers of the columns that are no part of the paper, although the user did not say so.
    needless: Vec<String>,
    /// The language of each column of explanations, by index. It is empty for the main language.
    pub(crate) explanations: BTreeMap<usize, &'static str>,
    /// The columns whose cells become tags, by index.
    pub(crate) classifiers: BTreeMap<usize, Classifier>,
    /// The default marks for a row, if the sheet states any.
    pub(crate) sheet_marks: Option<qti::marks::Marks>,
    /// The decimal sign of the numbers that are typed as text.
    pub(crate) sign: FileSign,
    /// Whether a `?` may stand for a sign that was lost when the file was saved.
    pub(crate) may_have_lost_signs: bool,
    /// The index of each column that is read, by its canonical name.
    by_name: BTreeMap<String, usize>,
}

/// The column indices of one language's texts.
#[derive(Debug, Default)]
pub(crate) struct TextColumns {
    pub(crate) passage: Option<usize>,
    pub(crate) stem: Option<usize>,
    /// Maps each option's index, with 0 for A, to the index of its column.
    pub(crate) options: BTreeMap<usize, usize>,
}

impl TextColumns {
    pub(crate) fn all(&self) -> impl Iterator<Item = usize> {
        let texts = self.passage.iter().chain(&self.stem);
        texts.chain(self.options.values()).copied()
    }
}

impl Columns {
    /// Returns the layout of a file without a header: question, A, B, C, D, key.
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

    /// Interprets every cell of `row` as a column name.
    pub(crate) fn header<'a>(row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
        let letters = name::alphabet_of(&row.cells);
        Header::new(row, mapping, |cell| Some(Name::of(cell, letters)?.own))
    }

    /// Returns whether `row` is a header: more than a third of its cells are known names, including the stem and either
    /// the key or the kind.
    pub(crate) fn is_complete_header(row: &Row, mapping: &ColumnMapping) -> bool {
        let header = Self::header(row, mapping);
        let known = header.names.iter().flatten().count();
        has(&header, "stem")
            && (has(&header, "key") || has(&header, "kind"))
            && known * 3 > header::filled(row)
    }

    /// Returns whether `row` is meant as a header, even if a required column is missing.
    pub(crate) fn is_intended_header(row: &Row, mapping: &ColumnMapping) -> bool {
        let names = |wanted: &str| row.cells.iter().any(|cell| cell.eq_ignore_ascii_case(wanted));
        let header = Self::header(row, mapping);
        let has_options = has(&header, "a") && has(&header, "b");
        Self::is_complete_header(row, mapping)
            || names("stem")
            || (names("key") && (names("item") || names("kind")))
            || (has_options && (has(&header, "stem") || has(&header, "key")))
    }

    /// Returns whether `row` looks like a question in the layout of [`Self::six`].
    pub(crate) fn is_headerless_question(row: &Row) -> bool {
        row.cells.len() == 6 && matches!(bare_option(row.cell(5)), "A" | "B" | "C" | "D")
    }

    /// Parses the header. Columns that name no language are in `language`.
    pub(crate) fn of_header(header: &Header<'_>, language: &str) -> Result<Self, ImportErrors> {
        let row = header.row;
        let mut columns = Self {
            count: row.cells.len(),
            unnamed: language.to_owned(),
            ..Self::default()
        };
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
        columns.explanations = (0..row.cells.len())
            .filter_map(|place| {
                let name = header.given(place).unwrap_or(row.cell(place));
                Some((place, explanation_language(name)?))
            })
            .collect();
        let letters = name::alphabet_of(&row.cells);
        columns.letters = letters;
        for (index, _) in header.read() {
            let cell = row.cell(index);
            let Some(named) = Name::of(header.given(index).unwrap_or(cell), letters) else {
                continue;
            };
            // The key cells name options as the file's header does, even if the user mapped the column to another name.
            let has_number =
                matches!(named.meaning, Meaning::Option(option, _) if number_in(cell) == Some(option + 1));
            columns.are_options_numbered |= named.is_numbered || has_number;
            columns.key_style = columns.key_style.or(named.key_style);
            columns.by_name.insert(named.own, index);
            if let Some(first) = columns.put(named.meaning, index) {
                errors.add(row.line, cell, &header.twice(first, index));
            }
        }
        // A table with a `kind` column needs no `key` column, because essays and matching questions have no key. Other
        // kinds report a missing key in their rows.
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

    /// Returns a warning for each column that is no part of the paper.
    pub(crate) fn unread(&self) -> impl Iterator<Item = Problem> {
        self.needless.iter().map(|name| {
            if explanation_language(name).is_some() {
                Problem::Explanations(name.clone())
            } else {
                Problem::Needless(name.clone())
            }
        })
    }

    /// Returns the index of a column that does not depend on the language.
    pub(crate) fn place(&self, plain: Plain) -> Option<usize> {
        self.plain.get(&plain).copied()
    }

    /// If a sheet has no section column, adds one that contains the sheet's name.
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

    pub(crate) fn forget(&mut self, plain: Plain) {
        self.plain.remove(&plain);
    }

    /// Returns the index of the column with this canonical name.
    pub(crate) fn place_of(&self, name: &str) -> Option<usize> {
        self.by_name.get(name).copied()
    }

    /// Returns the canonical name of the column at index `place`. `None` if it is not read.
    pub(crate) fn name_at(&self, place: usize) -> Option<&str> {
        let found = self.by_name.iter().find(|(_, column)| **column == place);
        found.map(|(name, _)| name.as_str())
    }

    /// Returns the name that messages use for a text column, such as `stem_mr` for the `base` name `stem` in Marathi.
    pub(crate) fn text_name(&self, base: &str, language: &str) -> String {
        let name = column_name(base, language);
        if language == self.unnamed && !self.by_name.contains_key(&name) {
            base.to_owned()
        } else {
            name
        }
    }

    /// Records a column's index. Returns the index of an earlier column with the same meaning, if any.
    fn put(&mut self, meaning: Meaning, index: usize) -> Option<usize> {
        match meaning {
            Meaning::Skipped => None,
            Meaning::Section(language) => {
                // The paper now has this language, so its questions must be given in it too.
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

    /// Sets the main language: that of the columns whose headers name no language, or else that of the leftmost text
    /// column.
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

    /// Returns the paper's languages, the main one first.
    pub(crate) fn languages(&self) -> Vec<String> {
        let others = self.texts.keys().filter(|language| **language != self.main);
        std::iter::once(self.main.clone())
            .chain(others.cloned())
            .collect()
    }
}

/// Returns whether `header` has the column `wanted`, in any language.
fn has(header: &Header<'_>, wanted: &str) -> bool {
    header
        .read()
        .any(|(_, name)| name.split('_').next() == Some(wanted))
}

fn number_in(cell: &str) -> Option<usize> {
    cell.chars().filter_map(digit).collect::<String>().parse().ok()
}

/// Returns the letter of the option at this index, with `A` for 0.
pub(crate) fn letter(option: usize) -> char {
    debug_assert!(option < OPTIONS_MAX, "columns name 26 options");
    char::from(b'A' + option.min(OPTIONS_MAX - 1) as u8)
}

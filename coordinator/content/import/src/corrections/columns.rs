//! Chooses and fills the columns of the table. A column that no question uses is left out, unless a correction often
//! needs it.

use protocol::{language::Language, limits::OPTIONS_MAX, paper::Text};

use super::{Cell, Entry, Sheet};
use crate::{
    draft::Passages,
    question::remains::{CELLS, Remains, missing},
    question_table::{
        columns::letter,
        csv::marked::{FILED, INSTRUCTIONS, PROBLEM},
    },
};

/// A column with its cells, one for each row.
pub struct Column {
    /// The column's name, as the table reader knows it.
    pub header: String,
    /// What the cells contain, which decides how wide the column is.
    pub content: Content,
    /// The cells, from the first question down.
    pub cells: Vec<Cell>,
}

/// What the cells of a column contain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Content {
    /// Why the row is refused.
    Problem,
    /// Sentences, such as a question or a passage.
    Sentences,
    /// A few words, such as an option.
    Words,
    /// A number, a letter or one word.
    Value,
}

/// The table always has columns for this many options, so that a missing one can be added.
const OPTIONS_MIN: usize = 4;

struct Builder<'a> {
    sheet: &'a Sheet,
    columns: Vec<Column>,
}

pub(super) fn of_sheet(sheet: &Sheet) -> Vec<Column> {
    let mut table = Builder {
        sheet,
        columns: Vec::new(),
    };
    table.add(PROBLEM, Content::Problem, |parts| parts.problems.join("\n"));
    table.add("No.", Content::Value, |parts| parts.number.clone());
    table.add_if_used("Section", Content::Words, |parts| parts.section.clone());
    for (place, language) in sheet.languages.iter().enumerate() {
        table.add_texts(language);
        if place == 0 {
            table.add("Key", Content::Value, key);
            table.add("Marks", Content::Value, |parts| parts.marks.clone());
            table.add("Kind", Content::Value, |parts| {
                let written = parts.cells.get("Kind").map(String::as_str);
                written.unwrap_or(parts.kind).to_owned()
            });
        }
    }
    table.add_if_used("Penalty", Content::Value, |parts| parts.penalty.clone());
    for name in CELLS.into_iter().filter(|name| *name != "Kind") {
        table.add_if_used(name, Content::Value, |parts| {
            parts.cells.get(name).cloned().unwrap_or_default()
        });
    }
    table.add_if_used("Tags", Content::Words, |parts| {
        let plain = parts.filed.iter().filter(|tag| is_plain_tag(tag));
        plain
            .map(|(_, value)| value.as_str())
            .collect::<Vec<_>>()
            .join("; ")
    });
    table.add_if_used(FILED, Content::Words, filed);
    for language in &sheet.languages {
        table.add_remarks(language);
    }
    table.columns
}

/// Returns the key. Where an option's text is a letter, a letter alone could mean either, so the word `Option` is added.
fn key(parts: &Remains) -> String {
    let is_letter = |text: &str| matches!(text.trim().as_bytes(), [letter] if letter.is_ascii_alphabetic());
    let mut texts = parts.options.iter().flat_map(Passages::values);
    let is_by_letters = |one: &str| is_letter(one.split('=').next().unwrap_or_default());
    if !texts.any(|text| is_letter(&text.text())) || !parts.key.split(';').all(is_by_letters) {
        return parts.key.clone();
    }
    format!("Option {}", parts.key.replace(';', ";Option "))
}

fn is_plain_tag((kind, value): &(String, String)) -> bool {
    kind == "tag" && !value.contains([';', ',', '\n'])
}

/// Lists the tags that neither the column of sections nor that of tags gives.
fn filed(parts: &Remains) -> String {
    let headings = parts.tags.iter().map(|heading| ("section", heading));
    let others = parts.filed.iter().filter(|tag| !is_plain_tag(tag));
    let lines = headings
        .chain(others.map(|(kind, value)| (kind.as_str(), value)))
        .filter(|(kind, value)| *kind != "section" || **value != parts.section)
        .map(|(kind, value)| format!("{kind}: {value}"));
    lines.collect::<Vec<_>>().join("\n")
}

impl Builder<'_> {
    fn add(&mut self, header: &str, content: Content, text: impl Fn(&Remains) -> String) {
        self.add_cells(header, content, |entry| Cell::plain(&text(&entry.parts)));
    }

    fn add_cells(&mut self, header: &str, content: Content, cell: impl Fn(&Entry) -> Cell) {
        self.columns.push(Column {
            header: header.to_owned(),
            content,
            cells: self.sheet.entries.iter().map(cell).collect(),
        });
    }

    fn add_if_used(&mut self, header: &str, content: Content, text: impl Fn(&Remains) -> String) {
        self.add(header, content, text);
        self.drop_if_empty();
    }

    fn drop_if_empty(&mut self) {
        self.columns
            .pop_if(|column| column.cells.iter().all(|cell| cell.runs.is_empty()));
    }

    /// Returns a header that names its language, so that the workbook is read alike whichever language is chosen then.
    fn header(&self, name: &str, exact: &str, language: &str) -> String {
        match Language::named(language) {
            _ if self.sheet.languages == ["en"] => name.to_owned(),
            Some(known) if known.code == language => format!("{name} ({})", known.english_name),
            Some(_) | None => format!("{exact}_{language}"),
        }
    }

    fn add_texts(&mut self, language: &str) {
        let cell = |entry: &Entry, texts: Option<&Passages>| {
            // A text that everybody reads in one language is written only in that language's column.
            let only = entry.parts.cells.get("Only").filter(|only| *only != language);
            let original = only.and_then(|only| texts?.get(only));
            let text = texts
                .and_then(|texts| texts.get(language))
                .filter(|text| Some(*text) != original);
            text.map_or_default(|text| Cell::of_passage(text, &entry.parts.files, &entry.writing))
        };
        let header = self.header("Passage", "passage", language);
        self.add_cells(&header, Content::Sentences, |entry| {
            cell(entry, Some(&entry.parts.about))
        });
        self.drop_if_empty();
        let header = self.header("Question", "stem", language);
        self.add_cells(&header, Content::Sentences, |entry| {
            cell(entry, Some(&entry.parts.stem))
        });
        let counts = self.sheet.entries.iter().map(|entry| entry.parts.options.len());
        for option in 0..counts.max().unwrap_or(0).clamp(OPTIONS_MIN, OPTIONS_MAX) {
            let name = letter(option).to_string();
            let header = self.header(&name, &name, language);
            self.add_cells(&header, Content::Words, |entry| {
                if option + 1 == OPTIONS_MAX && entry.parts.options.len() > OPTIONS_MAX {
                    return Cell::plain(&missing("the options from Z on"));
                }
                cell(entry, entry.parts.options.get(option))
            });
        }
    }

    fn add_remarks(&mut self, language: &str) {
        let own = |texts: &Text| texts.get(language).cloned().unwrap_or_default();
        let header = format!("section_{language}");
        self.add_if_used(&header, Content::Words, |parts| own(&parts.section_names));
        let header = self.header("Explanation", "explanation", language);
        self.add_cells(&header, Content::Sentences, |entry| {
            let nodes = entry.parts.explanation.get(language);
            nodes.map_or_else(Cell::default, |nodes| Cell::of_explanation(nodes, &entry.writing))
        });
        self.drop_if_empty();
        let first = self.sheet.entries.first();
        let instructions = own(&self.sheet.instructions);
        self.add_cells(
            &format!("{INSTRUCTIONS} ({language})"),
            Content::Sentences,
            |entry| {
                let is_first = first.is_some_and(|first| std::ptr::eq(first, entry));
                Cell::plain(if is_first { &instructions } else { "" })
            },
        );
        self.drop_if_empty();
    }
}

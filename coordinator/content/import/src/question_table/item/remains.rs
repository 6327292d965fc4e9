//! Collects the cells of a refused row for the workbook of corrections. What the file as a whole decided about the row,
//! such as which option its key means, is written out, because the workbook's other rows no longer show it.

use protocol::limits::OPTIONS_MAX;

use super::{Diagnostics, KeyEvidence, Kind, Reading, explanation_in, option, tags_in};
use crate::{
    draft::{Passage, Passages},
    fault::{ImportErrors, RowError},
    markup::raw_text::Topic,
    question::{
        remains::{CELLS, Remains, missing},
        tags,
    },
    question_table::columns::{Columns, Plain, TextColumns, language_code},
    tables::table::Row,
    text::numbering,
};

/// `errors` are the faults that were found in the row.
pub(crate) fn of_row(row: &Row, errors: &[RowError], columns: &Columns, keys: &KeyEvidence) -> Remains {
    let mut reading = Reading {
        row,
        columns,
        keys,
        topic: Topic::default(),
        diagnostics: Diagnostics {
            errors: &mut ImportErrors::default(),
            warnings: &mut ImportErrors::default(),
        },
    };
    let cell = |plain| {
        columns
            .place(plain)
            .map_or_default(|place| whole_cell(row, place))
    };
    let kind = super::keys::kind_of(row, columns).filter(|kind| kind.has_options_in_key());
    let key = |plain| {
        let letters = kind.and_then(|kind| keys.letters(row, columns, kind, plain).ok());
        letters
            .filter(|letters| !letters.is_empty())
            .unwrap_or_else(|| cell(plain))
    };
    let marks = Some(cell(Plain::Marks)).filter(|marks| !marks.is_empty());
    let mut parts = Remains {
        line: row.line,
        problems: problems(row, errors),
        number: reading
            .number(0)
            .filter(|no| no.0 > 0)
            .map_or_default(|no| no.0.to_string()),
        kind: if kind == Some(Kind::Choices) {
            "choices"
        } else {
            ""
        },
        section: cell(Plain::Section),
        section_names: reading.section_names(),
        filed: tags_in(row, columns),
        key: key(Plain::Key),
        marks: marks
            .or(columns.sheet_marks.map(|marks| marks.to_string()))
            .unwrap_or_default(),
        penalty: cell(Plain::Penalty),
        explanation: explanation_in(row, columns),
        files: reading.files(),
        ..Remains::default()
    };
    parts.filed.extend(tags::of_kind("tag", reading.tags()));
    let only = cell(Plain::Only).to_lowercase();
    let only = language_code(&only).map_or(only.clone(), str::to_owned);
    let values = [
        cell(Plain::Kind),
        key(Plain::Also),
        cell(Plain::Case),
        cell(Plain::Fixed),
        cell(Plain::Elective),
        cell(Plain::Minimum),
        only,
    ];
    for (name, value) in CELLS.into_iter().zip(values) {
        parts.set(name, Some(value));
    }
    for (language, texts) in &columns.texts {
        reading.add_texts(language, texts, &mut parts);
    }
    parts
}

fn problems(row: &Row, errors: &[RowError]) -> Vec<String> {
    if !row.problem.is_empty() {
        return vec![row.problem.clone()];
    }
    let worded = |error: &RowError| match error.column.as_str() {
        "" => error.problem.clone(),
        column => format!("column {column}: {}", error.problem),
    };
    errors.iter().map(worded).collect()
}

/// Returns a cell's text, or a note if the text could not be read.
fn whole_cell(row: &Row, place: usize) -> String {
    let is_lost = row.cell(place).is_empty() && row.faults.iter().any(|(column, _)| *column == place);
    if is_lost {
        missing("what this cell said")
    } else {
        row.cell(place).to_owned()
    }
}

impl Reading<'_> {
    fn add_texts(&mut self, language: &str, texts: &TextColumns, parts: &mut Remains) {
        let (row, columns) = (self.row, self.columns);
        let text = |place: Option<usize>| place.map_or_default(|place| whole_cell(row, place));
        let stem = text(texts.stem);
        let stem = if columns.are_stems_numbered {
            numbering::without_number(&stem)
        } else {
            &stem
        };
        let laid = self.laid(language, "stem", |texts| texts.stem);
        let mut stem = self.passage("", texts.stem, stem.to_owned(), &laid);
        let surplus = row
            .cells
            .iter()
            .skip(columns.count)
            .filter(|cell| !cell.is_empty());
        let lost: Vec<String> = (row.drawn.iter().map(|_| "an equation or a drawing".to_owned()))
            .chain(surplus.map(|cell| format!("a cell without a column, which said {cell}")))
            .collect();
        if language == columns.main && !lost.is_empty() {
            let written = format!("{} {}", stem.written(), missing(&lost.join("; ")));
            stem = Passage::new(stem.markup(), &written).unwrap_or_else(|_| Passage::of_cell(written));
        }
        parts.stem.insert(language.to_owned(), stem);
        let laid = self.laid(language, "passage", |texts| texts.passage);
        let about = self.passage("", texts.passage, text(texts.passage), &laid);
        parts.about.insert(language.to_owned(), about);
        let place = |option: usize| texts.options.get(&option).copied();
        let is_used = |option: &usize| {
            !text(place(*option)).is_empty() || !row.first_pictures([place(*option), None]).is_empty()
        };
        let count = (0..OPTIONS_MAX).rfind(is_used).map_or(0, |last| last + 1);
        let held: Vec<String> = (0..count).map(|option| text(place(option))).collect();
        let bare = option::without_letters(&held).filter(|_| columns.are_options_lettered);
        parts
            .options
            .resize(parts.options.len().max(count), Passages::new());
        for (option, text) in bare.unwrap_or(held).into_iter().enumerate() {
            let own = self.passage(
                "",
                place(option),
                text,
                &row.first_pictures([place(option), None]),
            );
            parts.options[option].insert(language.to_owned(), own);
        }
    }
}

//! Reads the stem, passage and options of a row in every language, with their formatting and pictures.

use qti::number::DecimalSign;

use super::{Kind, Reading, option, rich};
use crate::{
    draft::{Markup, Passage, Passages},
    fault::{Problem, excerpt},
    question::limits::{OPTION_CHARS_MAX, STEM_CHARS_MAX},
    question_table::columns::{Plain, TextColumns, language_code, letter},
    tables::table::AnchoredPicture,
    text::numbering,
};

/// Selects one text's column from the columns of a language.
type ColumnOf = fn(&TextColumns) -> Option<usize>;

impl<'a> Reading<'a> {
    /// Returns the language in which everybody reads this question, if the column `only` names one. Fails if that is
    /// not a language of the file.
    pub(super) fn only(&mut self) -> Result<Option<String>, ()> {
        let cell = self.cell(self.columns.place(Plain::Only)).to_lowercase();
        let only = language_code(&cell).map_or(cell, str::to_owned);
        if only.is_empty() || self.columns.texts.contains_key(&only) {
            return Ok(Some(only).filter(|only| !only.is_empty()));
        }
        let problem = Problem::not_a(
            &only,
            "a language of this file; write the code that its columns have, e.g. mr",
        );
        self.fault("only", &problem);
        Err(())
    }

    pub(super) fn stem(&mut self, only: Option<&str>) -> Passages {
        let main = only.unwrap_or(&self.columns.main).to_owned();
        let stem = self.in_each_language("stem", |texts| texts.stem, only);
        if !stem.contains_key(&main) {
            let name = self.columns.text_name("stem", &main);
            self.fault(&name, &Problem::EmptyCell("write the question"));
        }
        stem
    }

    /// Reads the question's passage. Empty if no language has one.
    pub(super) fn about(&mut self, only: Option<&str>) -> Passages {
        let is_empty = |texts: &TextColumns| self.cell(texts.passage).is_empty();
        if self.columns.texts.values().all(is_empty) {
            return Passages::new();
        }
        let main = only.unwrap_or(&self.columns.main).to_owned();
        let about = self.in_each_language("passage", |texts| texts.passage, only);
        if !about.contains_key(&main) {
            let name = self.columns.text_name("passage", &main);
            let advice = "write the passage in the main language too, or empty it in the others";
            self.fault(&name, &Problem::EmptyCell(advice));
        }
        about
    }

    /// Returns whether the row looks like a heading, because only one of its cells is filled.
    pub(super) fn is_heading(&self) -> bool {
        let filled = self.row.cells.iter().filter(|cell| !cell.is_empty());
        filled.count() == 1 && self.columns.count > 2 && self.row.laid.is_empty()
    }

    /// Reads the stem or the passage in every language. A missing translation is recorded as a fault. A missing main
    /// language is left to the caller, which can give better advice.
    fn in_each_language(&mut self, base: &str, column_of: ColumnOf, only: Option<&str>) -> Passages {
        let columns = self.columns;
        let main = only.unwrap_or(&columns.main);
        let mut passages = Passages::new();
        for (language, texts) in &columns.texts {
            let name = columns.text_name(base, language);
            let column = column_of(texts);
            let text = self.with_formulas(&name, column, STEM_CHARS_MAX);
            let text = match base {
                "stem" if columns.are_stems_numbered => numbering::without_number(&text).to_owned(),
                "stem" => numbering::without_certain_number(&text).to_owned(),
                _ => text,
            };
            let is_foreign = only.is_some_and(|only| only != language);
            if is_foreign && !text.is_empty() {
                self.fault(&name, &Problem::OnlyIn(main.to_owned()));
            } else if !text.is_empty() {
                let laid = self.laid(language, base, column_of);
                let passage = self.passage(&name, column, text, &laid);
                passages.insert(language.clone(), passage);
            } else if !is_foreign && language != main {
                self.fault(&name, &Problem::NotTranslated(language.clone()));
            }
        }
        self.copied(passages, only)
    }

    /// If `only` is set, copies that language's text to all languages.
    fn copied(&self, passages: Passages, only: Option<&str>) -> Passages {
        let Some(text) = only.and_then(|only| passages.get(only)) else {
            return passages;
        };
        let languages = self.columns.texts.keys();
        languages
            .map(|language| (language.clone(), text.clone()))
            .collect()
    }

    pub(super) fn options(&mut self, kind: Kind, only: Option<&str>) -> Vec<Passages> {
        let columns = self.columns;
        let main = only.unwrap_or(&columns.main);
        let Some(texts) = columns.texts.get(main) else {
            return Vec::new();
        };
        let count = self.option_count(texts, kind);
        let mut options = vec![Passages::new(); count];
        for (language, texts) in &columns.texts {
            if only.is_none_or(|only| only == language) {
                self.option_texts(language, (texts, main), &mut options);
            }
        }
        let copied = options.into_iter().map(|option| self.copied(option, only));
        copied.collect()
    }

    /// Returns the number of options in the main language. Records a fault for a gap, or for a number that does not
    /// suit `kind`.
    fn option_count(&mut self, main: &TextColumns, kind: Kind) -> usize {
        let filled = |column: &usize| {
            !self.row.cell(*column).is_empty() || self.row.pictures_on(*column).next().is_some()
        };
        let last = main
            .options
            .iter()
            .filter(|(_, column)| filled(column))
            .map(|(option, _)| *option)
            .max();
        let count = last.map_or(0, |last| last + 1);
        let gap = (0..count).find(|option| !main.options.get(option).is_some_and(filled));
        match (kind, last, gap) {
            (kind, Some(last), _) if !kind.has_options() => {
                let name = letter(last).to_ascii_lowercase().to_string();
                self.fault(&name, &Problem::OptionOfNumber);
                0
            }
            (kind, None, _) if !kind.has_options() => 0,
            (_, Some(last), Some(gap)) => {
                let name = letter(gap).to_ascii_lowercase().to_string();
                self.fault(&name, &Problem::OptionGap(letter(gap), letter(last)));
                count
            }
            (_, _, _) => {
                if count < 2 {
                    self.fault("a", &Problem::TooFewOptions);
                }
                count
            }
        }
    }

    fn option_texts(
        &mut self,
        language: &str,
        (texts, main): (&TextColumns, &str),
        options: &mut [Passages],
    ) {
        let columns = self.columns;
        let name =
            |option: usize| columns.text_name(&letter(option).to_ascii_lowercase().to_string(), language);
        let places: Vec<Option<usize>> = (0..options.len())
            .map(|one| texts.options.get(&one).copied())
            .collect();
        let own = &columns.texts[main].options;
        let row = self.row;
        let pictures: Vec<Vec<&AnchoredPicture>> = (0..options.len())
            .map(|one| row.first_pictures([places[one], own.get(&one).copied()]))
            .collect();
        let mut held: Vec<String> = Vec::with_capacity(options.len());
        for (option, column) in places.iter().enumerate() {
            let text = self.with_formulas(&name(option), *column, OPTION_CHARS_MAX);
            if text.is_empty() && language != main && pictures[option].is_empty() {
                self.fault(&name(option), &Problem::NotTranslated(language.to_owned()));
            }
            held.push(text);
        }
        if columns.are_options_lettered {
            match option::without_letters(&held) {
                Some(bare) => held = bare,
                None if option::has_some_letters(&held) => {
                    let problem = "only some options begin with their letter, so candidates see these letters; \
                                   give each option its own, or none";
                    self.doubt(&name(0), &Problem::Message(problem.to_owned()));
                }
                None => {}
            }
        }
        for (option, (passages, text)) in options.iter_mut().zip(held).enumerate() {
            let passage = self.passage(&name(option), places[option], text, &pictures[option]);
            passages.insert(language.to_owned(), passage);
        }
        let beyond = texts.options.range(options.len()..);
        for (option, column) in beyond {
            if language != main && !self.row.cell(*column).is_empty() {
                self.fault(&name(*option), &Problem::TranslatedOnly);
            }
        }
    }

    /// Returns the pictures anchored to the cell of a stem or passage in `language`, or else to the main language's
    /// cell. Pictures that are on no text cell belong to the stem.
    pub(super) fn laid(&self, language: &str, base: &str, column_of: ColumnOf) -> Vec<&'a AnchoredPicture> {
        let (row, columns) = (self.row, self.columns);
        let of = |language: &str| columns.texts.get(language).and_then(column_of);
        let mut laid = row.first_pictures([of(language), of(&columns.main)]);
        if base == "stem" {
            let texts: Vec<usize> = columns.texts.values().flat_map(TextColumns::all).collect();
            laid.extend(row.laid.iter().filter(|one| !texts.contains(&one.column)));
        }
        laid
    }

    pub(super) fn passage(
        &mut self,
        name: &str,
        column: Option<usize>,
        text: String,
        laid: &[&AnchoredPicture],
    ) -> Passage {
        let formatted = column.and_then(|column| self.row.formatted.get(&column));
        // The option's label was stripped from `text`, so strip it from the formatted version too.
        let letter = self.cell(column).strip_suffix(&text).unwrap_or_default();
        let formatted = formatted.map(|html| html.strip_prefix(letter).unwrap_or(html));
        if rich::lacks_picture(&text, laid.len()) {
            self.fault(name, &Problem::PictureNotOnCell);
        }
        if rich::only_names_a_picture(&text) {
            self.doubt(name, &Problem::PictureOnlyNamed);
        }
        if rich::has_open_table(&text) {
            self.doubt(name, &Problem::OpenTable);
        }
        if text.contains(['©', '®']) {
            self.doubt(name, &Problem::SignInstead(excerpt(&text)));
        }
        let Some(html) = rich::html(&text, formatted, laid) else {
            return Passage::of_cell(text);
        };
        Passage::new(Markup::Html, &html).unwrap_or_else(|fault| {
            self.fault(name, &Problem::Message(fault.to_string()));
            Passage::of_cell(text)
        })
    }

    /// Returns a cell's text. Records a fault if it has more than `max` characters, or contains raw markup.
    pub(super) fn bounded(&mut self, name: &str, column: Option<usize>, max: usize) -> String {
        let text = self.limited(name, column, max);
        self.check_raw(name, &text);
        text
    }

    /// Like [`Self::bounded`], but for a text that may contain formulas. Those are checked when they are typeset.
    fn with_formulas(&mut self, name: &str, column: Option<usize>, max: usize) -> String {
        if self.cell(column).starts_with(rich::HTML) {
            // The text within the markup is checked when it is converted.
            return self.cell(column).to_owned();
        }
        let text = self.limited(name, column, max);
        if text.chars().count() <= max {
            self.check_raw(name, &crate::markup::tex::without_formulas(&text));
        }
        text
    }

    fn limited(&mut self, name: &str, column: Option<usize>, max: usize) -> String {
        let mut text = self.cell(column).to_owned();
        // A workbook stores no signs, and shows those of its author's language.
        if DecimalSign::of_language(&self.columns.main) == DecimalSign::Comma && self.is_value(column) {
            text = text
                .split('.')
                .map(|part| part.replace(',', "."))
                .collect::<Vec<_>>()
                .join(",");
        }
        let held = text.chars().count();
        if held > max {
            self.fault(name, &Problem::TooLong { held, max });
        }
        text
    }

    /// Records a fault if `text` has TeX, HTML or font-specific characters that candidates would see raw or would have
    /// to type.
    pub(super) fn check_raw(&mut self, name: &str, text: &str) {
        if let Err(raw) = self.topic.check(text).and_then(|()| self.topic.check_html(text)) {
            self.fault(name, &Problem::Message(raw.to_string()));
        }
    }
}

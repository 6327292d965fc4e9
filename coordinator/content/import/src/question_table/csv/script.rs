//! Warnings about columns whose script does not fit their language.

use std::collections::BTreeMap;

use protocol::{ids::ItemNo, language::Language, wording::first_few};

use crate::{
    draft::Passage,
    fault::{ImportErrors, Problem, excerpt},
    markup::tex::FUNCTIONS,
    question_table::{
        columns::{Columns, Plain, TextColumns},
        item::ItemRow,
    },
    tables::table::Row,
};

/// The maximum number of lines that one warning lists. Further lines are only counted.
const LINES_LISTED_MAX: usize = 20;

/// Warns if the paper is labelled as English, but its stems are in an Indian script without any Latin letter.
pub(super) fn check_english(
    rows: &BTreeMap<ItemNo, ItemRow>,
    columns: &Columns,
    language: &str,
    warnings: &mut ImportErrors,
) {
    let stems: String = rows
        .values()
        .filter_map(|row| row.draft.stem.get(&columns.main))
        .map(Passage::text)
        .collect();
    let has_latin = stems.contains(|letter: char| letter.is_ascii_alphabetic());
    if language == "en" && columns.main == "en" && !has_latin && stems.contains(is_indian_script) {
        warnings.add(0, "", &Problem::NotEnglish);
    }
}

/// Warns about cells with only Latin words in a language that has its own script, once for each language. A short text
/// in a font such as Kruti Dev looks like that, and a text file does not record its font.
pub(super) fn check_scripts(rows: &[&Row], columns: &Columns, warnings: &mut ImportErrors) {
    let only = columns.place(Plain::Only);
    let is_translated = |row: &&Row| only.is_none_or(|only| row.cell(only).is_empty());
    let rows: Vec<&Row> = rows.iter().copied().filter(is_translated).collect();
    for (code, texts) in &columns.texts {
        let Some(language) = non_latin_name(code) else {
            continue;
        };
        let has_own_script = |column: &usize| {
            rows.iter()
                .any(|row| row.cell(*column).contains(is_indian_script))
        };
        let are_options_translated = texts.options.values().any(has_own_script);
        let is_suspect = |row: &Row, column: usize| {
            if texts.stem == Some(column) {
                return true;
            }
            let mut originals = latin_columns(columns).map(|other| row.cell(other)).peekable();
            match originals.peek() {
                // A text identical to the original is not suspect: `DNA` and `goes` stay unchanged in a translation.
                Some(_) => originals.all(|original| !original.eq_ignore_ascii_case(row.cell(column))),
                None => !are_options_translated,
            }
        };
        let found = rows.iter().filter_map(|row| {
            let mut latin = texts
                .all()
                .filter(|column| has_only_latin_words(row.cell(*column)));
            Some((*row, latin.find(|column| is_suspect(row, *column))?))
        });
        let found: Vec<(&Row, usize)> = found.collect();
        if let Some((row, column)) = found.first() {
            let problem = Problem::OnlyLatin {
                text: excerpt(row.cell(*column)),
                language,
                others: other_lines(&found[1..]),
            };
            warnings.add(row.line, columns.name_at(*column).unwrap_or_default(), &problem);
        }
    }
}

/// Returns the English name of the language `code`, if it is not written in Latin letters.
fn non_latin_name(code: &str) -> Option<&'static str> {
    let language = Language::named(code).filter(|language| !language.own_name.is_ascii())?;
    Some(language.english_name)
}

/// Returns the text columns of all languages that have no script of their own.
fn latin_columns(columns: &Columns) -> impl Iterator<Item = usize> {
    let is_other = |language: &str| non_latin_name(language).is_none();
    let others = columns
        .texts
        .iter()
        .filter(move |(language, _)| is_other(language));
    others.map(|(_, texts)| texts).flat_map(TextColumns::all)
}

fn other_lines(found: &[(&Row, usize)]) -> String {
    if found.is_empty() {
        return String::new();
    }
    let lines = first_few(found.iter().map(|(row, _)| row.line), LINES_LISTED_MAX);
    format!(" (also in line {lines})")
}

/// Returns whether `text` has Latin words and no Indian letters. Symbols, units and formulas (`NaCl`, `5 km`, `sin x`)
/// do not count as words.
fn has_only_latin_words(text: &str) -> bool {
    let is_word = |word: &str| {
        let has_small_letters = word
            .as_bytes()
            .windows(2)
            .any(|pair| pair.iter().all(u8::is_ascii_lowercase));
        word.len() > 2 && has_small_letters && !FUNCTIONS.contains(&word)
    };
    let mut words = text.split(|letter: char| !letter.is_ascii_alphabetic());
    !text.contains(|letter: char| is_indian_script(letter) && letter.is_alphabetic())
        && words.any(is_word)
        && crate::markup::tex::spans(text).is_empty()
}

/// Returns whether `letter` is Arabic, including its presentation forms, or in a script from Devanagari to Malayalam.
fn is_indian_script(letter: char) -> bool {
    matches!(letter, '\u{600}'..='\u{6ff}' | '\u{900}'..='\u{d7f}' | '\u{fb50}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

#[cfg(test)]
mod tests {
    use crate::csv::{drafts, paper};

    const HEADER: &str = "key,stem,a,b,stem_hi,a_hi,b_hi,only\n";

    fn warnings(table: &str) -> Vec<String> {
        let imported = paper(table.as_bytes(), "T").unwrap_or_else(|errors| panic!("{errors}"));
        imported.warnings.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn short_texts_in_a_legacy_font_are_named_by_the_import_and_the_check() {
        let table =
            format!("{HEADER}A,A river?,Ganga,Pune,unh,xaxk,iq.ks,\nA,How many?,two,three,कितने?,nks,rhu,\n");
        let found = warnings(&table);
        assert_eq!(found.len(), 1, "{found:?}");
        let expected =
            "line 2, column stem_hi: `unh` should be Hindi but has only Latin words (also in line 3)";
        assert!(found[0].starts_with(expected), "{found:?}");
        assert!(drafts(table.as_bytes()).drafts[0].remarks[0].contains("Kruti Dev"));
        assert_eq!(warnings("key,stem_mr,a_mr,b_mr\nA,किती?,nksu,rhu\n").len(), 1);
    }

    #[test]
    fn every_medium_with_its_own_script_is_checked() {
        for code in ["ur", "sd", "bn", "gu", "kn", "te"] {
            let language = super::Language::named(code).unwrap();
            let with = |stem: &str| {
                warnings(&format!(
                    "key,stem,a,b,stem_{code},a_{code},b_{code}\nA,Which?,1,2,{stem},1,2\n"
                ))
            };
            assert!(with("evsjv")[0].contains(language.english_name));
            assert_eq!(with(&format!("{} noun?", language.own_name)), [""; 0]);
        }
    }

    #[test]
    fn text_of_any_medium_that_was_opened_in_a_wrong_encoding_is_refused() {
        for word in ["اردو", "বল", "નદ", "ನದ", "నద"] {
            let damaged: String = word.bytes().filter(|byte| *byte > 0xa0).map(char::from).collect();
            let errors = paper(format!("key,stem,a,b\nA,{damaged},1,2\n").as_bytes(), "T").unwrap_err();
            assert!(errors.to_string().contains("wrong letters"), "{word}");
        }
    }

    #[test]
    fn only_rows_symbols_and_words_that_stay_in_a_translation_are_not_named() {
        let rows = "A,,,,Choose the verb,goes,goat,hi\nA,Which verb?,goes,goat,कौन सी क्रिया?,goes,goat,\n\
                    A,sin x = ?,NaCl,5 km,sin x = ?,NaCl,5 km,\n";
        assert_eq!(warnings(&format!("{HEADER}{rows}")), [""; 0]);
        let alone = "key,stem_mr,a_mr,b_mr\nA,कोणती नदी?,तापी,पुणे\nA,कोणते क्रियापद?,goes,goat\n";
        assert_eq!(warnings(alone), [""; 0]);
    }
}

//! Question papers as teachers type them, in Word or as plain text; docs/guides/word.md lists the layouts. A file becomes
//! [`blocks`], `outline` and `sections` find its questions, `options` and `question` read each, and `join` makes drafts of the files
//! of all languages. What could be read in two ways is refused, and text that is left out is named.

mod file_name;
mod join;
mod key_list;
mod kinds;
mod labels;
mod options;
mod outline;
mod question;
mod sections;
mod tables;
#[cfg(test)]
mod tests;
mod words;

use protocol::limits::LANGUAGES_MAX;

pub(crate) use self::{
    file_name::language_of,
    join::{Joined, Note, Place},
};
use self::{join::Version, key_list::KeyList, sections::Document};
use crate::{
    Options, aiken,
    documents::{
        blocks::{self, Block, Line},
        word,
    },
    drafts::DRAFTS_MAX,
    fault::ImportErrors,
    files::text_file,
    tables::table,
};

/// Files of one paper: the questions and the keys of each language.
pub(crate) const FILES_MAX: usize = 2 * LANGUAGES_MAX;
/// Text of all files together: no sealed paper is larger.
const ALL_TEXT_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Lines of all files together.
const ALL_LINES_MAX: usize = 4 * blocks::LINES_MAX;
/// Why a file of keys is refused by itself.
pub(crate) const ONLY_KEYS: &str =
    "it holds keys and no questions; put it into one folder with the paper, and give that folder";

/// One of a paper's files.
#[derive(Clone, Copy)]
pub(crate) struct File<'a> {
    pub(crate) name: &'a str,
    pub(crate) bytes: &'a [u8],
    pub(crate) container: Container,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Container {
    Word,
    Text,
    /// A CSV file or workbook, which can only hold keys.
    Table,
}

enum Content {
    Questions(Document),
    Keys(KeyList),
}

/// What the files of a paper may still take.
struct Budget {
    unpacked_bytes: usize,
    lines: usize,
    text_bytes: usize,
}

impl Budget {
    fn new(unpacked_bytes: usize) -> Self {
        Self {
            unpacked_bytes,
            lines: ALL_LINES_MAX,
            text_bytes: ALL_TEXT_BYTES_MAX,
        }
    }
}

impl File<'_> {
    fn read(self, budget: &mut Budget, warnings: &mut Vec<String>) -> Result<Content, String> {
        let blocks = match self.container {
            Container::Word => {
                let content = word::read(self.bytes, &mut budget.unpacked_bytes)?;
                if content.has_tracked_changes {
                    warnings.push("it has tracked changes, and was read as if all were accepted; accept or reject them (Review) to be sure".to_owned());
                }
                content.blocks
            }
            Container::Text => blocks::of_text(&text_file::text(self.bytes).map_err(|refusal| refusal.why)?)?,
            Container::Table => table_lines(self.bytes).map_err(|errors| errors.to_string())?,
        };
        let lines = blocks::lines(&blocks);
        budget.lines = budget.lines.checked_sub(lines.len()).ok_or_else(|| {
            format!("the files have more than {ALL_LINES_MAX} lines together; split the paper")
        })?;
        let text_bytes = lines.iter().map(|line| line.text.len()).sum();
        budget.text_bytes = budget.text_bytes.checked_sub(text_bytes).ok_or_else(|| {
            format!(
                "the paper has more than {} MiB of text; split it",
                ALL_TEXT_BYTES_MAX >> 20
            )
        })?;
        let loss = lines.iter().find_map(|line| line.loss.clone());
        if let Some(keys) = KeyList::of_file(&blocks) {
            return Ok(Content::Keys(keys));
        }
        let mut document = Document::read(&tables::flatten(blocks))?;
        if document.sections.is_empty() {
            let form = "write each like `1. Which river?`, then its options `(a) Tapi` and `(b) Godavari`, then `Ans: b`";
            return Err(format!(
                "no question was found in it; {}",
                loss.as_deref().unwrap_or(form)
            ));
        }
        warnings.append(&mut document.warnings);
        Ok(Content::Questions(document))
    }

    fn read_alone(self) -> Option<Content> {
        self.read(
            &mut Budget::new(qti::archive::ArchiveLimits::default().bytes),
            &mut Vec::new(),
        )
        .ok()
    }

    /// Whether it holds keys and no questions.
    pub(crate) fn is_key(self) -> bool {
        matches!(self.read_alone(), Some(Content::Keys(_)))
    }
}

fn table_lines(bytes: &[u8]) -> Result<Vec<Block>, ImportErrors> {
    let mut table = table::read(bytes, DRAFTS_MAX, &|row| row.cells.len() > 1)?;
    for row in &table.rows {
        row.check(&mut table.errors, |_| Some("key"));
    }
    if !table.errors.is_empty() {
        return Err(table.errors);
    }
    Ok(table
        .rows
        .iter()
        .map(|row| Block::Line(Line::plain(&row.cells.join("\t"))))
        .collect())
}

fn read_text(bytes: &[u8]) -> Option<Content> {
    File {
        name: "",
        bytes,
        container: Container::Text,
    }
    .read_alone()
}

/// Whether the beginning of a text file is a paper or its key. Braces may be TeX, but not where they hold answers of GIFT.
pub(crate) fn is_paper(head: &str) -> bool {
    let is_gift = head.split('{').skip(1).any(|rest| {
        rest.trim_start().starts_with(['=', '~', '#', '}'])
            || ["T}", "F}", "TRUE", "FALSE"]
                .iter()
                .any(|word| rest.starts_with(word))
    });
    match read_text(head.as_bytes()) {
        Some(Content::Keys(_)) => !is_gift,
        Some(Content::Questions(document)) => {
            let has_keys = !document.keys.entries.is_empty()
                || document.questions().any(|question| !question.keys.is_empty());
            let with_options = document
                .questions()
                .filter(|question| question.split.is_some())
                .count();
            with_options * 2 >= document.questions().count()
                && (has_keys || !is_gift && (with_options > 2 || head.contains(['?', '؟'])))
        }
        None => false,
    }
}

/// Whether a file with lines like Aiken's is a typed paper instead. Valid Aiken stays Aiken, unless a heading has a marker.
pub(crate) fn is_beyond_aiken(bytes: &[u8]) -> bool {
    let Ok(strict) = aiken::read(bytes, "en") else {
        return false;
    };
    let has_marker = kinds::has_marker(&String::from_utf8_lossy(bytes));
    if strict.refused.is_empty() && !has_marker {
        return false;
    }
    let Some(Content::Questions(document)) = read_text(bytes) else {
        return has_marker;
    };
    let is_marked = document
        .sections
        .iter()
        .any(|section| section.heading.is_only || section.heading.elective.is_some());
    let read = document
        .questions()
        .filter(|question| question.key(&Options::default()).is_ok_and(|key| key.is_some()))
        .count();
    is_marked
        || match (document.is_numbered, strict.drafts.len()) {
            (true, 0) => true,
            (true, drafts) | (false, drafts @ 0) => read > drafts,
            (false, _) => false,
        }
}

/// Reads and joins a paper's files, which may unpack to so many bytes together. `language` is that of a file whose name says none,
/// and the paper's main language if a file has it.
pub(crate) fn read(
    files: &[File<'_>],
    unpacked_bytes: usize,
    language: &str,
    options: &Options,
) -> Result<Joined, Note> {
    if files.len() > FILES_MAX {
        return Err(Note::of_file(
            FILES_MAX,
            format!("a paper is made of at most {FILES_MAX} documents; give each paper a folder of its own"),
        ));
    }
    let mut budget = Budget::new(unpacked_bytes);
    let (mut versions, mut key_files, mut notes) = (Vec::<Version>::new(), Vec::new(), Vec::new());
    for (index, file) in files.iter().enumerate() {
        let note = |text| Note::of_file(index, text);
        let mut warnings = Vec::new();
        match file.read(&mut budget, &mut warnings).map_err(note)? {
            Content::Keys(keys) => key_files.push((index, keys)),
            Content::Questions(mut document) => {
                let language = language_of(file.name).unwrap_or(language).to_owned();
                check_language(&versions, &language).map_err(note)?;
                warnings.extend(check_script(&document, &language));
                let keys = std::mem::take(&mut document.keys);
                document.take_keys(&keys).map_err(note)?;
                versions.push(Version {
                    file: index,
                    name: file.name.to_owned(),
                    language,
                    document,
                });
            }
        }
        notes.extend(warnings.into_iter().take(crate::check::FINDINGS_MAX).map(note));
    }
    if versions.is_empty() {
        return Err(Note::of_file(0, ONLY_KEYS.to_owned()));
    }
    versions.sort_by_key(|version| (version.language != language, version.language.clone()));
    let mut common = Vec::new();
    for (index, keys) in key_files {
        match versions
            .iter_mut()
            .find(|version| language_of(files[index].name) == Some(&version.language))
        {
            Some(version) => version
                .document
                .take_keys(&keys)
                .map_err(|why| Note::of_file(index, why))?,
            None => common.push((index, keys)),
        }
    }
    let mut joined = join::join(&versions, &common, options)?;
    joined.warnings.splice(..0, notes);
    Ok(joined)
}

fn check_language(earlier: &[Version], language: &str) -> Result<(), String> {
    match earlier.iter().find(|version| version.language == language) {
        Some(other) => Err(format!(
            "both it and `{}` hold questions in `{language}`; a paper has one file for each language, named like paper-en.docx and paper-mr.docx",
            other.name
        )),
        None if earlier.len() == LANGUAGES_MAX => Err(format!(
            "a paper has at most {LANGUAGES_MAX} languages; leave some out"
        )),
        None => Ok(()),
    }
}

/// Warns where a file's letters do not fit its language.
fn check_script(document: &Document, language: &str) -> Option<String> {
    let stems: Vec<String> = document
        .questions()
        .filter_map(|question| Some(blocks::text_of(&question.split.as_ref()?.stem)))
        .collect();
    let indian = stems
        .iter()
        .filter(|stem| stem.contains(|letter| ('\u{600}'..'\u{e00}').contains(&letter)))
        .count();
    if !table::legacy_font(stems.iter().map(String::as_str)).is_empty() {
        return Some("it seems to be typed for a font such as Kruti Dev, and candidates would see Latin letters; convert the text to Unicode".to_owned());
    }
    let is_odd = if language == "en" {
        indian * 2 > stems.len()
    } else {
        indian == 0 && !stems.is_empty() && protocol::language::Language::named(language).is_some()
    };
    is_odd.then(|| format!("it is read as `{language}`, but is written in another script; name its language in the file's name, as in paper-mr.docx"))
}

//! Parses question papers as teachers type them, in Word or as plain text. docs/guides/word.md lists the layouts.
//!
//! A file is first converted to [`blocks`], and `source` applies the paper setter's decisions (manual overrides) to
//! them. `outline` and `sections` give each line a role. `options`, `key` and `question` parse each question from its
//! own lines. Finally `join` merges the files of all languages into drafts. There are three rules:
//!
//! 1. Anything ambiguous is refused, but only the question that contains it is lost.
//! 2. Lines around a key that belong to no question are left out and reported (`strays`).
//! 3. The setter's decision on a line applies, whatever the line looks like.

mod assignments;
mod file_name;
mod join;
mod key;
mod key_list;
mod kinds;
mod labels;
mod neighbours;
mod note;
mod options;
mod outline;
mod question;
mod repeats;
mod respell;
mod sections;
mod serials;
mod shape;
mod source;
mod strays;
mod tables;
#[cfg(test)]
mod tests;
mod words;

use std::collections::BTreeSet;

use protocol::limits::LANGUAGES_MAX;

pub(crate) use self::{
    file_name::language_of,
    join::{Joined, Origin},
    note::{Note, SourceLocation},
    source::Source,
};
use self::{join::Version, key_list::KeyList, sections::Document, source::Met};
use crate::{
    Options, aiken,
    check::FINDINGS_MAX,
    documents::{
        blocks::{self, Block, Line},
        decisions::{Decisions, LineId, Role},
        word,
    },
    drafts::DRAFTS_MAX,
    fault::ImportErrors,
    files::text_file,
    tables::table,
};

/// The maximum number of files in one paper: a file of questions and a file of keys for each language.
pub(crate) const FILES_MAX: usize = 2 * LANGUAGES_MAX;
/// The maximum total size of the files' text. A larger paper could not be sealed for the nodes.
const ALL_TEXT_BYTES_MAX: usize = 16 * 1024 * 1024;
const ALL_LINES_MAX: usize = 4 * blocks::LINES_MAX;
/// The error message for a file of keys that is imported without its questions.
pub(crate) const ONLY_KEYS: &str =
    "it holds keys and no questions; put it into one folder with the paper, and give that folder";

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
    /// A CSV file or a workbook, which may contain only keys.
    Table,
}

enum Content {
    Questions(Document),
    Keys(KeyList),
}

/// The state shared while a paper's files are read: the paper setter's manual overrides, and the remaining budgets of
/// bytes and lines.
pub(crate) struct Reading<'a> {
    /// `None` for an import without interactive review, in which lines need no ids.
    decisions: Option<&'a Decisions>,
    /// One entry for each file that was read, even if the paper was then refused as a whole.
    pub(crate) sources: Vec<Source>,
    met: Met,
    unpacked_bytes: usize,
    lines: usize,
    text_bytes: usize,
}

impl<'a> Reading<'a> {
    /// `unpacked_bytes` is the maximum total size of the files after decompression.
    pub(crate) fn new(unpacked_bytes: usize, decisions: Option<&'a Decisions>) -> Self {
        Self {
            decisions,
            sources: Vec::new(),
            met: Met::new(),
            unpacked_bytes,
            lines: ALL_LINES_MAX,
            text_bytes: ALL_TEXT_BYTES_MAX,
        }
    }

    /// Returns the lines whose decisions (the setter's overrides) were not applied. Either the line is not in the
    /// files, or the decision is about a question and the line begins none.
    pub(crate) fn stale(&self) -> BTreeSet<LineId> {
        let mut stale: BTreeSet<LineId> = self
            .decisions
            .iter()
            .flat_map(|decisions| decisions.lines())
            .collect();
        for line in self.sources.iter().flat_map(Source::fitting) {
            stale.remove(&line);
        }
        stale
    }
}

impl File<'_> {
    fn read(
        self,
        budget: &mut Reading<'_>,
        language: &str,
        warnings: &mut Vec<String>,
    ) -> Result<Content, String> {
        let blocks = match self.container {
            Container::Word => {
                let content = word::read(self.bytes, &mut budget.unpacked_bytes)?;
                warnings.extend(content.warnings);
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
        let is_key = KeyList::is_file(&blocks);
        let blocks = if is_key {
            blocks
        } else {
            respell::all(tables::flatten(serials::drop_repeated(blocks)))
        };
        let (mut source, blocks) = Source::new(blocks, budget.decisions, &mut budget.met);
        if is_key {
            source.set(&blocks, Role::KeyList);
            budget.sources.push(source);
            let mut keys = KeyList::default();
            return keys.read(&blocks).map(|()| Content::Keys(keys));
        }
        let document = Document::read(
            &blocks,
            &mut source,
            qti::number::DecimalSign::of_language(language),
        );
        budget.sources.push(source);
        let document = document?;
        if document.sections.is_empty() {
            let form = "write each like `1. Which river?`, then its options `(a) Tapi` and `(b) Godavari`, then `Ans: b`";
            return Err(format!(
                "no question was found in it; {}",
                loss.as_deref().unwrap_or(form)
            ));
        }
        Ok(Content::Questions(document))
    }

    fn read_alone(self) -> Option<Content> {
        self.read(
            &mut Reading::new(qti::archive::ArchiveLimits::default().bytes, None),
            "en",
            &mut Vec::new(),
        )
        .ok()
    }

    /// Returns whether the file contains keys and no questions.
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

/// Guesses whether `head`, the beginning of a text file, belongs to a typed paper or its list of keys. Braces may be
/// TeX, so they suggest the GIFT format only if they look like GIFT answers.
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
                .filter(|question| question.is_complete())
                .count();
            (with_options * 2 >= document.questions().count()
                || with_options > 0 && !document.keys.entries.is_empty())
                && (has_keys || !is_gift && (with_options > 2 || head.contains(['?', '؟'])))
        }
        None => false,
    }
}

/// Returns whether a file that resembles the Aiken format should be read as a typed paper instead. Valid Aiken is read
/// as Aiken, unless a heading has an `[elective…]` or `[only]` marker.
pub(crate) fn is_beyond_aiken(bytes: &[u8]) -> bool {
    let Ok(strict) = aiken::read(bytes, "en") else {
        return false;
    };
    let has_marker = kinds::has_marker(&qti::text::decode(bytes));
    // Explanations and marks are no part of Aiken proper, so a numbered paper that has them is a typed paper.
    let has_marks = |text: String| {
        text.rfind(['(', '['])
            .is_some_and(|at| words::marks(&text[at..]).is_some())
    };
    let has_more = strict
        .drafts
        .iter()
        .any(|draft| draft.feedback.is_some() || draft.stem.values().any(|stem| has_marks(stem.text())));
    if strict.refused.is_empty() && !has_marker && !has_more {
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
            (true, drafts) if has_more || !document.keys.entries.is_empty() => read >= drafts,
            (true, drafts) | (false, drafts @ 0) => read > drafts,
            (false, _) => false,
        }
}

/// Reads a paper's files and joins them. `language` is assumed for a file whose name gives no language. It is also the
/// paper's main language, if any file is in it.
pub(crate) fn read(
    files: &[File<'_>],
    reading: &mut Reading<'_>,
    language: &str,
    options: &Options,
) -> Result<Joined, Note> {
    if files.len() > FILES_MAX {
        return Err(Note::of_file(
            FILES_MAX,
            format!("a paper is made of at most {FILES_MAX} documents; give each paper a folder of its own"),
        ));
    }
    let (mut versions, mut key_files, mut joined) = (Vec::<Version>::new(), Vec::new(), Joined::default());
    for (index, file) in files.iter().enumerate() {
        let note = |text| Note::of_file(index, text);
        let (mut warnings, mut own) = (Vec::new(), Vec::new());
        let own_language = language_of(file.name).unwrap_or(language);
        match file.read(reading, own_language, &mut warnings).map_err(note)? {
            Content::Keys(keys) => key_files.push((index, keys)),
            Content::Questions(mut document) => {
                let language = own_language.to_owned();
                check_language(&versions, &language).map_err(note)?;
                warnings.extend(check_script(&document, &language));
                own = std::mem::take(&mut document.warnings);
                joined.errors.extend(
                    document
                        .errors
                        .drain(..)
                        .take(FINDINGS_MAX)
                        .map(|note| note.in_file(index)),
                );
                let keys = std::mem::take(&mut document.keys);
                joined.surplus(document.take_keys(&keys), index, &keys);
                versions.push(Version {
                    file: index,
                    name: file.name.to_owned(),
                    language,
                    emphasis: document.emphasis(),
                    document,
                });
            }
        }
        // Keep the end of the list, because the warnings that cover many lines at once come last.
        let own = own
            .drain(own.len().saturating_sub(FINDINGS_MAX)..)
            .map(|note| note.in_file(index));
        joined.warnings.extend(warnings.into_iter().map(note).chain(own));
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
            Some(version) => joined.surplus(version.document.take_keys(&keys), index, &keys),
            None => common.push((index, keys)),
        }
    }
    let stale = reading.stale().len();
    joined.errors.extend((stale > 0).then(|| Note::of_file(0, format!(
        "the decisions for {stale} lines do not fit: their questions were changed, or they are of another paper; open the paper with them in the console, and decide again"
    ))));
    join::join(&versions, &common, options, joined)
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

/// Returns a warning if the script of the question stems does not match `language`, or if they look typed for a legacy
/// font such as Kruti Dev.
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

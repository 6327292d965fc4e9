//! Collects the documents that make up one paper, and builds that paper. Both `paper` and `report` use this module, so
//! that a check joins and compares documents exactly as an import does.

use protocol::{ids::ItemNo, limits::ITEMS_MAX};
use qti::archive::{Archive, ArchiveLimits};

use crate::{
    Drafts, ImportErrors, Options, RowError,
    check::{self, Pictures},
    decisions::Decisions,
    documents::document::{
        self, Container, FILES_MAX, File, Joined, Note, Origin, Reading, SourceLocation, language_of,
    },
    format::{Format, Recognised, recognise},
    question::{
        questions::{Collected, Questions},
        tags,
    },
};

/// The error for a setter's decisions on source lines that are given with anything but a Word or plain text paper.
pub(crate) const NO_DOCUMENT: &str =
    "decisions apply only to a paper in Word or plain text; leave them out for this file";

pub(crate) struct DocumentSet<'a> {
    pub(crate) files: Vec<(File<'a>, Format)>,
    /// The maximum total size of the documents after decompression.
    unpacked_bytes: usize,
    /// The paths of other documents in the archive whose formats are not supported.
    unread: Vec<&'a str>,
}

fn file<'a>(name: &'a str, bytes: &'a [u8], format: Format) -> Option<(File<'a>, Format)> {
    let container = match format {
        Format::Docx | Format::Doc | Format::Odt => Container::Word,
        Format::Text | Format::Aiken => Container::Text,
        Format::Csv | Format::Xlsx => Container::Table,
        _ => return None,
    };
    Some((
        File {
            name,
            bytes,
            container,
        },
        format,
    ))
}

impl<'a> DocumentSet<'a> {
    pub(crate) fn single(name: &'a str, bytes: &'a [u8], format: Format) -> Self {
        Self {
            files: Vec::from_iter(file(name, bytes, format)),
            unread: Vec::new(),
            unpacked_bytes: ArchiveLimits::default().bytes,
        }
    }

    /// Collects the Word and text documents of an archive, and their answer key files. Returns `None` if it has no
    /// documents, or has questions in another format, or more than one table.
    pub(crate) fn of_archive(archive: &'a Archive) -> Option<Self> {
        let (mut files, mut unread) = (Vec::new(), Vec::new());
        for (path, bytes) in archive.files() {
            let Recognised::Questions(format) = recognise(path, bytes) else {
                let is_document = [".pdf", ".rtf", ".doc", ".txt"]
                    .iter()
                    .any(|ending| path.to_ascii_lowercase().ends_with(ending));
                unread.extend(is_document.then_some(path));
                continue;
            };
            let saved_again = || archive.get(&format!("{}.docx", path.rsplit_once('.')?.0));
            if !matches!(format, Format::Doc | Format::Odt) || saved_again().is_none() {
                files.push(file(path, bytes, format)?);
            }
        }
        for (file, format) in files.iter_mut().take(FILES_MAX) {
            *format = format.refined(file.bytes);
        }
        let are_translations = files.len() > 1
            && files
                .iter()
                .all(|(file, format)| *format == Format::Aiken && language_of(file.name).is_some());
        let has_documents = are_translations || files.iter().any(|(_, format)| format.is_document());
        // Each workbook has its own decompression limit, so at most one is allowed.
        let mut tables = files
            .iter()
            .filter(|(file, _)| file.container == Container::Table);
        let is_set =
            has_documents && tables.next().is_none_or(|(file, _)| file.is_key()) && tables.next().is_none();
        let texts = files.iter().filter(|(file, _)| file.container != Container::Word);
        let unpacked_bytes = ArchiveLimits::default()
            .bytes
            .saturating_sub(texts.map(|(file, _)| file.bytes.len()).sum());
        is_set.then_some(Self {
            files,
            unpacked_bytes,
            unread,
        })
    }

    /// Returns whether the files are several papers rather than one paper's translations: there are too many files, or
    /// several question files whose names all give the same language, or none.
    pub(crate) fn is_bank(&self) -> bool {
        if self.files.len() > FILES_MAX {
            return true;
        }
        let papers = self.files.iter().filter(|(file, _)| !file.is_key());
        let languages: Vec<_> = papers.map(|(file, _)| language_of(file.name)).collect();
        languages.len() > 1 && languages.iter().all(|language| *language == languages[0])
    }

    pub(crate) fn reading<'b>(&self, decisions: Option<&'b Decisions>) -> Reading<'b> {
        Reading::new(self.unpacked_bytes, decisions)
    }

    pub(crate) fn read(
        &self,
        language: &str,
        options: &Options,
        decisions: &Decisions,
    ) -> Result<Joined, Note> {
        self.read_into(
            &mut self.reading(Some(decisions).filter(|decisions| !decisions.is_empty())),
            language,
            options,
        )
    }

    pub(crate) fn read_into(
        &self,
        reading: &mut Reading<'_>,
        language: &str,
        options: &Options,
    ) -> Result<Joined, Note> {
        let files: Vec<File<'_>> = self.files.iter().map(|(file, _)| *file).collect();
        let mut joined = document::read(&files, reading, language, options)?;
        for path in &self.unread {
            if let Some(code) =
                language_of(path).filter(|code| joined.languages.iter().all(|own| own != code))
            {
                joined.warnings.push(Note { place: SourceLocation::default(), text: format!("`{path}` was not read, so the paper is not given in `{code}`; save that file as .docx if it is a translation") });
            }
        }
        Ok(joined)
    }

    fn error(&self, Note { place, text }: Note) -> RowError {
        let name = self.files.get(place.file).map_or("", |(file, _)| file.name);
        let line = if place.line == 0 {
            String::new()
        } else {
            format!("line {}", place.line)
        };
        let parts: Vec<&str> = [name, &line, &place.within]
            .into_iter()
            .filter(|part| !part.is_empty())
            .collect();
        RowError {
            place: parts.join(", "),
            ..RowError::whole(place.line, text)
        }
    }

    /// Returns the questions with their headings as tags. `None` if the documents do not form a paper.
    pub(crate) fn tagged_drafts(&self, language: &str, options: &Options) -> Option<Drafts> {
        let mut joined = self.read(language, options, &Decisions::default()).ok()?;
        let mut drafts = std::mem::take(&mut joined.drafts);
        for draft in &mut drafts {
            let origin = joined.origin(draft.line)?;
            draft.tags.clone_from(&origin.headings);
            let own = joined
                .warnings
                .iter()
                .filter(|note| note.place.question == origin.place.question);
            draft.remarks.extend(own.map(|note| note.text.clone()));
        }
        let refused = joined
            .errors
            .into_iter()
            .map(|note| self.error(note).into())
            .collect();
        Some(Drafts {
            drafts,
            refused,
            ..Drafts::default()
        })
    }

    pub(crate) fn collect(
        &self,
        language: &str,
        options: &Options,
        decisions: &Decisions,
    ) -> Result<Collected, ImportErrors> {
        let mut joined = self
            .read(language, options, decisions)
            .map_err(|note| ImportErrors {
                errors: vec![self.error(note)],
                more: 0,
            })?;
        let mut questions = questions(&joined);
        questions.remains = std::mem::take(&mut joined.remains);
        for (list, own) in [
            (&mut questions.errors, &joined.errors),
            (&mut questions.warnings, &joined.warnings),
        ] {
            list.errors = notes(&joined, own, list)
                .take(crate::ERRORS_MAX)
                .map(|note| self.error(note))
                .collect();
        }
        Ok(Collected {
            questions,
            languages: joined.languages,
            instructions: joined.instructions,
            ..Collected::default()
        })
    }
}

/// Returns whether the items can keep the document's question numbers. Key corrections refer to items by those numbers.
pub(crate) fn keeps_numbers(joined: &Joined) -> bool {
    let numbers = || joined.origins.iter().map(|origin| usize::from(origin.number));
    numbers().is_sorted_by(|one, next| one < next)
        && numbers().all(|number| (1..=ITEMS_MAX).contains(&number))
}

pub(crate) fn item_no(origin: &Origin, line: u64, keeps_numbers: bool) -> ItemNo {
    ItemNo(if keeps_numbers {
        origin.number
    } else {
        u16::try_from(line).unwrap_or(u16::MAX)
    })
}

/// Validates the drafts and converts them to items. In the errors and warnings, `line` identifies the draft;
/// [`located`] converts it to a location in the documents.
pub(crate) fn questions(joined: &Joined) -> Questions {
    let mut questions = Questions::default();
    let keeps_numbers = keeps_numbers(joined);
    for (draft, findings) in joined
        .drafts
        .iter()
        .zip(check::by_draft(&joined.drafts, Pictures::Translatable))
    {
        let Some(origin) = joined.origin(draft.line) else {
            continue;
        };
        let no = item_no(origin, draft.line, keeps_numbers);
        questions
            .tags
            .insert(no, tags::of_kind("section", &origin.headings));
        questions.explanations.insert(no, origin.explanation.clone());
        let Some(section) = questions
            .take(draft, no, findings)
            .map(|item| item.section.clone())
        else {
            continue;
        };
        if !keeps_numbers {
            questions.layout.numbers.insert(no, origin.number.to_string());
        }
        if !section.is_empty() {
            questions
                .section_names
                .entry(section)
                .or_default()
                .extend(origin.section_names.clone());
        }
    }
    questions
}

/// Returns the document reader's notes `own`, followed by the errors in `later` converted to notes.
pub(crate) fn notes<'a>(
    joined: &'a Joined,
    own: &'a [Note],
    later: &'a ImportErrors,
) -> impl Iterator<Item = Note> {
    let later = later
        .errors
        .iter()
        .map(|error| located(joined, error.line, &error.problem));
    own.iter().cloned().chain(later)
}

/// Converts `message`, which is about the draft numbered `line`, to a note at that draft's location in the documents. A
/// reference such as "in line 7" in the message is replaced by a location too.
pub(crate) fn located(joined: &Joined, line: u64, message: &str) -> Note {
    let place = joined
        .origin(line)
        .map_or_else(SourceLocation::default, |origin| origin.place.clone());
    let reworded = || {
        let (before, rest) = message
            .rsplit_once(" in line ")
            .filter(|(_, rest)| !rest.contains('`'))?;
        let (number, after) = rest.split_at(rest.find([' ', ','])?);
        Some(format!(
            "{before} in {}{after}",
            joined.origin(number.parse().ok()?)?.place.within
        ))
    };
    Note {
        place,
        text: reworded().unwrap_or_else(|| message.to_owned()),
    }
}

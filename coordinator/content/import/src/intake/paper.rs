//! Imports a paper from a file of any format. This is the single entry point for publishing, previewing and trying out
//! a paper. Anything that cannot be delivered as the file intends is an error. If the errors affect only some
//! questions, the caller may still take the rest as a paper.

use protocol::{ids::ItemNo, limits::ITEMS_MAX};
use qti::{
    Package, Refusals,
    archive::{Archive, ArchiveLimits},
};

use super::{
    document_set::{DocumentSet, NO_DOCUMENT},
    format::{Format, HEAD_BYTES, Recognised, recognise},
    report::drafts_of,
};
use crate::{
    beside::{self, Beside, held_beside},
    check::{self, Pictures},
    csv::{self, Imported, PartlyImported},
    decisions::Decisions,
    drafts::Drafts,
    exported_paper,
    fault::{ImportErrors, Problem, RowError},
    options::Options,
    package::paper_partly,
    question::{
        questions::{Collected, Questions},
        tags,
    },
};

/// A file of questions.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    /// The file's name, which may indicate its format. Empty if it is unknown.
    pub name: &'a str,
    /// The whole file, not yet decoded.
    pub bytes: &'a [u8],
    /// The file's format, or `None` to detect it.
    pub format: Option<Format>,
    /// The language to assume if the file does not state one.
    pub language: &'a str,
    /// The paper's title.
    pub title: &'a str,
}

pub(crate) enum Content {
    Questions(Box<Collected>),
    /// A finished paper, from a format that describes whole papers.
    Paper(Box<PartlyImported>),
}

impl From<Collected> for Content {
    fn from(questions: Collected) -> Self {
        Self::Questions(Box::new(questions))
    }
}

impl From<PartlyImported> for Content {
    fn from(paper: PartlyImported) -> Self {
        Self::Paper(Box::new(paper))
    }
}

/// Imports a paper whole, or not at all.
pub fn read(source: Source<'_>) -> Result<Imported, ImportErrors> {
    read_partly(source)?.whole()
}

/// Imports the faultless questions, and lists the errors of the others. Fails if no question is faultless, or if the
/// file as a whole is invalid.
pub fn read_partly(source: Source<'_>) -> Result<PartlyImported, ImportErrors> {
    read_with(
        source,
        &beside::nothing,
        &Options::default(),
        &Decisions::default(),
    )
}

/// Like [`read_partly`], but looks up pictures through `beside`, and applies the setter's decisions on how to read the
/// lines of a Word or text paper. A decision that matches no line is an error.
pub fn read_with(
    source: Source<'_>,
    beside: Beside<'_>,
    options: &Options,
    decisions: &Decisions,
) -> Result<PartlyImported, ImportErrors> {
    match content(source, beside, options, decisions, ITEMS_MAX)? {
        Content::Questions(all) => all.into_paper(source.title),
        Content::Paper(read) => Ok(*read),
    }
}

/// Reads a file of any format. A table may have at most `rows_max` questions.
pub(crate) fn content(
    source: Source<'_>,
    beside: Beside<'_>,
    options: &Options,
    decisions: &Decisions,
    rows_max: usize,
) -> Result<Content, ImportErrors> {
    let format = format_of(&source)?;
    if source.bytes.len() > format.bytes_max() {
        return Err(whole(&format!(
            "the file has {} bytes, at most {} are read; split it",
            source.bytes.len(),
            format.bytes_max()
        )));
    }
    csv::check_title(source.title)?;
    check_language(source.language)?;
    let format = format.refined(source.bytes);
    match format {
        Format::Docx | Format::Text | Format::Doc | Format::Odt => {
            DocumentSet::single(source.name, source.bytes, format)
                .collect(source.language, options, decisions)
                .map(Content::from)
        }
        Format::Package => of_package(&source, options, decisions, rows_max),
        _ if !decisions.is_empty() => Err(whole(NO_DOCUMENT)),
        Format::Csv | Format::Xlsx => {
            csv::collect(source.bytes, source.language, beside, &options.columns, rows_max).map(Content::from)
        }
        Format::Gift | Format::Aiken | Format::MoodleXml | Format::Qti12 => {
            let mut drafts = drafts_of(format, source.bytes, source.language, options)
                .map_err(|refusal| ImportErrors::from(Refusals::from(refusal)))?;
            format.attach(&mut drafts.drafts, beside);
            beside::attach_to_remains(&mut drafts.remains, beside);
            Ok(of_drafts(drafts, source.language).into())
        }
        Format::QtiItem => of_qti(&Package::single(source.name, source.bytes), &source).map(Content::from),
        Format::Exported => Ok(PartlyImported {
            imported: exported_paper::paper(source.bytes, source.title)?,
            errors: ImportErrors::default(),
        }
        .into()),
        Format::QtiTest | Format::QtiManifest | Format::QtiPart => Err(whole(
            "this file only names others; give the folder or the zip archive that they stand in",
        )),
    }
}

pub(super) fn format_of(source: &Source<'_>) -> Result<Format, ImportErrors> {
    if let Some(format) = source.format {
        return Ok(format);
    }
    let head = &source.bytes[..source.bytes.len().min(HEAD_BYTES)];
    match recognise(source.name, head) {
        Recognised::Questions(format) => Ok(format),
        Recognised::Other(why) | Recognised::Unknown(why) => Err(whole(&format!(
            "{why}; or say its format: docx, text, csv, xlsx, gift, aiken, moodle-xml, qti12, qti-item or package"
        ))),
    }
}

/// Checks that `language` is a code such as `mr`, because it becomes a key in the paper's texts.
fn check_language(language: &str) -> Result<(), ImportErrors> {
    let is_code = (2..=3).contains(&language.len()) && language.bytes().all(|byte| byte.is_ascii_lowercase());
    if is_code {
        Ok(())
    } else {
        Err(whole(
            "the language is not a code of two or three small letters, such as en, hi or mr",
        ))
    }
}

fn whole(why: &str) -> ImportErrors {
    ImportErrors::only(0, &Problem::Message(why.to_owned()))
}

fn of_drafts(drafts: Drafts, language: &str) -> Collected {
    let mut questions = Questions::default();
    questions.remains = drafts.remains;
    let findings = check::by_draft(&drafts.drafts, Pictures::Shared);
    for ((no, draft), findings) in (1..=u16::MAX).map(ItemNo).zip(&drafts.drafts).zip(findings) {
        let levels = tags::levels(draft.category.as_deref().unwrap_or_default());
        questions.tags.insert(no, tags::of_kind("section", levels));
        questions.take(draft, no, findings);
    }
    let refused = drafts.refused.into_iter().map(RowError::from);
    questions.errors.errors.extend(refused);
    questions.errors.more += drafts.more_refused;
    Collected {
        questions,
        languages: vec![language.to_owned()],
        ..Collected::default()
    }
}

/// Reads a zip archive. It may contain a paper's documents, a QTI package, or one file of another format with its
/// pictures.
fn of_package(
    source: &Source<'_>,
    options: &Options,
    decisions: &Decisions,
    rows_max: usize,
) -> Result<Content, ImportErrors> {
    let archive = Archive::open(source.bytes, ArchiveLimits::default())
        .map_err(|error| ImportErrors::only(0, &Problem::Archive(error)))?;
    if let Some(set) = DocumentSet::of_archive(&archive) {
        return set
            .collect(source.language, options, decisions)
            .map(Content::from);
    }
    if !decisions.is_empty() {
        return Err(whole(NO_DOCUMENT));
    }
    let mut found: Vec<(&str, Format)> = archive
        .files()
        .filter_map(|(path, content)| match recognise(path, content) {
            Recognised::Questions(format) => Some((path, format)),
            Recognised::Other(_) | Recognised::Unknown(_) => None,
        })
        .collect();
    if found.iter().any(|(_, format)| *format == Format::Qti12) {
        // The manifest of a QTI 1.2 package only lists the quiz.
        found.retain(|(_, format)| *format != Format::QtiManifest);
    }
    if found.iter().any(|(_, format)| *format != Format::Text) {
        // If there are questions in another format too, a plain text file is taken for a note or a copy for printing.
        found.retain(|(_, format)| *format != Format::Text);
    }
    let is_qti = |format: Format| {
        matches!(
            format,
            Format::QtiItem | Format::QtiTest | Format::QtiManifest | Format::QtiPart
        )
    };
    if found.iter().any(|(_, format)| is_qti(*format)) {
        let package =
            Package::open(source.bytes).map_err(|error| ImportErrors::only(0, &Problem::Archive(error)))?;
        let mut read = of_qti(&package, source)?;
        let others = found.iter().filter(|(_, format)| !is_qti(*format));
        read.imported.warnings.extend(others.take(check::FINDINGS_MAX).map(|(path, _)| {
            let problem = format!("the paper is made of the archive's QTI items, and the questions in `{path}` are not in it; import that file by itself");
            RowError::whole(0, problem)
        }));
        return Ok(read.into());
    }
    let [(path, format)] = found.as_slice() else {
        let names: Vec<&str> = found.iter().take(3).map(|(path, _)| *path).collect();
        return Err(whole(&format!(
            "a paper is made of one file of questions, and the archive has {} ({}); pack one, with its pictures",
            found.len(),
            names.join(", ")
        )));
    };
    let inner = Source {
        name: path,
        bytes: archive.get(path).unwrap_or_default(),
        format: Some(*format),
        ..*source
    };
    if *format == Format::Package {
        return Err(whole("archives within archives are not opened; pack one folder"));
    }
    let folder = path
        .rsplit_once('/')
        .map_or_default(|(folder, _)| format!("{folder}/"));
    let beside = |name: &str| held_beside(&archive, &folder, name).map(<[u8]>::to_vec);
    content(inner, &beside, options, decisions, rows_max)
}

fn of_qti(package: &Package, source: &Source<'_>) -> Result<PartlyImported, ImportErrors> {
    let read = paper_partly(package, source.language, source.title)?;
    Ok(PartlyImported {
        imported: read.imported,
        errors: read.refused.into(),
    })
}

#[cfg(test)]
mod partial_tests;
#[cfg(test)]
mod tests;

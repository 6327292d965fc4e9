//! The report on one file, as `parikshactl paper check --json` prints it. It says whether the file was imported and why
//! not, how many questions of each kind it has, which of them can be delivered, and what a person should check.

pub mod files;
mod of_documents;
mod of_exported;
mod of_qti;

use std::collections::BTreeMap;

use protocol::ids::ItemNo;
use qti::{
    archive::{Archive, ArchiveError, ArchiveLimits},
    xml::Limits,
};
use serde::Serialize;

use super::{
    document_set::{DocumentSet, NO_DOCUMENT},
    format::{Format, Recognised, recognise},
};
use crate::{
    IMPORT_BYTES_MAX, TEXT_BYTES_MAX, aiken,
    beside::{self, Beside, held_beside},
    check::{self, Finding, Severity},
    csv,
    decisions::Decisions,
    draft::{Draft, Passage, Seen, delivered, order},
    drafts::{Drafts, REFUSALS_MAX, Reason, Refusal, refused_file, refused_question},
    fault::{ImportErrors, RowError},
    gift, moodle,
    options::Options,
    qti12,
    tables::table::legacy_font,
};

/// The maximum size of an archive before decompression.
const PACKAGE_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The outcome of checking a file. The variant names are part of the JSON that `parikshactl paper check` prints.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// Every question was read.
    Imported,
    /// Some questions were read, and the others are listed as refused.
    PartlyImported,
    /// Nothing was read.
    Refused,
    /// The file is not a file of questions.
    Skipped,
}

/// The result of checking one file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FileReport {
    /// The file's format, if one was recognised.
    pub format: Option<Format>,
    /// Whether the file was read wholly, partly or not at all.
    pub outcome: Outcome,
    /// The number of questions that were read.
    pub items: usize,
    /// The number of questions of each kind, by the kind's name.
    pub interactions: BTreeMap<String, usize>,
    /// The number of questions that nodes can deliver.
    pub deliverable: usize,
    /// The questions or parts that were not read, with the reasons. At most 200 are listed.
    pub refused: Vec<Refusal>,
    /// The number of further refusals that are not listed.
    pub more_refused: usize,
    /// The questions that were read but cannot be delivered, by line. At most 200 are listed.
    pub undeliverable: Vec<Refusal>,
    /// Warnings and blocking problems for a person to check, by line.
    pub findings: Vec<Finding>,
    /// The other files that this file requires, as it names them. The paths are relative to its folder, and never lead
    /// outside it.
    pub references: Vec<String>,
}

impl Format {
    /// Attaches the pictures stored next to the file to its drafts. For QTI 1.2 it also applies the quiz's settings.
    pub(crate) fn attach(self, drafts: &mut [Draft], beside: Beside<'_>) {
        if self == Self::Qti12 {
            qti12::attach(drafts, beside);
        } else {
            beside::attach(drafts, beside);
        }
    }

    /// Returns the maximum size of a file in this format. A larger file can be refused without reading any of it.
    pub fn bytes_max(self) -> usize {
        match self {
            Self::Csv | Self::Xlsx | Self::Docx | Self::Doc | Self::Odt => IMPORT_BYTES_MAX,
            Self::Gift | Self::Aiken | Self::Text => TEXT_BYTES_MAX,
            Self::MoodleXml
            | Self::Qti12
            | Self::QtiItem
            | Self::QtiTest
            | Self::QtiManifest
            | Self::QtiPart => Limits::default().bytes_max,
            Self::Package | Self::Exported => PACKAGE_BYTES_MAX,
        }
    }
}

/// Checks a file in the given format. `language` is assumed if the file does not state one.
pub fn report(format: Format, bytes: &[u8], language: &str) -> FileReport {
    report_with_options(
        format,
        bytes,
        language,
        &beside::nothing,
        &Options::default(),
        &Decisions::default(),
    )
}

fn report_with_options(
    format: Format,
    bytes: &[u8],
    language: &str,
    beside: Beside<'_>,
    options: &Options,
    decisions: &Decisions,
) -> FileReport {
    let format = format.refined(bytes);
    let drafts = match format {
        _ if format.is_document() => {
            let mut reports = of_documents::reports(
                &DocumentSet::single("", bytes, format),
                language,
                options,
                decisions,
            );
            return reports.swap_remove(0);
        }
        _ if !decisions.is_empty() => Err(refused_file(&Reason::Message(NO_DOCUMENT.to_owned()))),
        Format::Exported => return of_exported::report(bytes),
        Format::QtiItem | Format::QtiTest | Format::QtiManifest | Format::QtiPart => {
            return of_qti::report(format, bytes, language);
        }
        _ => drafts_of(format, bytes, language, options),
    };
    match drafts {
        Ok(mut drafts) => {
            format.attach(&mut drafts.drafts, beside);
            FileReport::of(format, drafts)
        }
        Err(refusal) => FileReport::refused(Some(format), refusal),
    }
}

pub(crate) fn has_tags(format: Format) -> bool {
    matches!(
        format,
        Format::Csv | Format::Xlsx | Format::Gift | Format::Aiken | Format::MoodleXml
    )
}

/// Parses a file into drafts. Fails for formats whose importer does not produce drafts directly.
pub(crate) fn drafts_of(
    format: Format,
    bytes: &[u8],
    language: &str,
    options: &Options,
) -> Result<Drafts, Refusal> {
    match format {
        Format::Csv | Format::Xlsx => Ok(csv::drafts_in(bytes, language, &options.columns)),
        Format::Gift => gift::read(bytes, language).map(without_letters),
        Format::Aiken => aiken::read(bytes, language).map(remark_on_fonts),
        Format::MoodleXml => moodle::read(bytes, language).map(without_letters),
        Format::Qti12 => qti12::read(bytes, language).map(without_letters),
        Format::Package => Err(refused_file(&Reason::ArchiveWithin)),
        Format::Docx
        | Format::Text
        | Format::Doc
        | Format::Odt
        | Format::Exported
        | Format::QtiItem
        | Format::QtiTest
        | Format::QtiManifest
        | Format::QtiPart => Err(refused_file(&Reason::NoTags)),
    }
}

/// Finishes the drafts of a format whose options have no letters, so that no key correction names them by their place.
fn without_letters(mut read: Drafts) -> Drafts {
    order::hide_habit(&mut read.drafts);
    remark_on_fonts(read)
}

/// Warns about questions that seem to be typed for a legacy font whose name an editor has removed. The table importer
/// refuses such text itself, column by column.
fn remark_on_fonts(mut read: Drafts) -> Drafts {
    let stem = |draft: &Draft| draft.stem.values().map(Passage::text).collect();
    let stems: Vec<String> = read.drafts.iter().map(stem).collect();
    for place in legacy_font(stems.iter().map(String::as_str)) {
        let remark = "seems to be typed for a font such as Kruti Dev, and candidates would see Latin letters; convert the text to Unicode";
        read.drafts[place].remarks.push(remark.to_owned());
    }
    read
}

/// Returns whether a [packed](crate::folder::packed) folder contains the documents of one paper, which must be checked
/// together.
pub fn is_one_paper(folder: &[u8]) -> bool {
    let archive = Archive::open(folder, ArchiveLimits::default());
    archive.is_ok_and(|archive| DocumentSet::of_archive(&archive).is_some_and(|set| !set.is_bank()))
}

/// Checks the files of a zip archive. Returns a report for each, with its path in the archive.
pub fn package(bytes: &[u8], language: &str) -> Result<Vec<(String, FileReport)>, Refusal> {
    package_with_options(bytes, language, &Options::default(), &Decisions::default())
}

fn package_with_options(
    bytes: &[u8],
    language: &str,
    options: &Options,
    decisions: &Decisions,
) -> Result<Vec<(String, FileReport)>, Refusal> {
    let refused = |error: ArchiveError| refused_file(&Reason::Message(error.to_string()));
    let archive = Archive::open(bytes, ArchiveLimits::default()).map_err(refused)?;
    let mut documents = BTreeMap::new();
    if let Some(set) = DocumentSet::of_archive(&archive) {
        let names = set.files.iter().map(|(file, _)| file.name);
        documents.extend(names.zip(of_documents::reports(&set, language, options, decisions)));
    }
    let read = |(path, content): (&str, &[u8])| {
        if let Some(report) = documents.get(path) {
            return (path.to_owned(), report.clone());
        }

        let folder = path
            .rsplit_once('/')
            .map_or_default(|(folder, _)| format!("{folder}/"));
        let beside = |name: &str| held_beside(&archive, &folder, name);
        let mut report = match recognise(path, content) {
            // If the archive also has other formats, a Word or text document is not part of the paper, so it is not
            // parsed.
            Recognised::Questions(format) if format.is_document() => {
                FileReport::empty(Some(format), Outcome::Skipped)
            }
            Recognised::Questions(format) if content.len() > format.bytes_max() => {
                FileReport::too_large(format, content.len() as u64)
            }
            Recognised::Questions(format) => {
                let read = |name: &str| beside(name).map(<[u8]>::to_vec);
                report_with_options(format, content, language, &read, options, decisions)
            }
            other => FileReport::skipped(other),
        };
        report.check_references(|name| beside(name).is_some());
        (path.to_owned(), report)
    };
    Ok(archive.files().map(read).collect())
}

impl FileReport {
    /// Creates a report without questions or findings.
    pub fn empty(format: Option<Format>, outcome: Outcome) -> Self {
        Self {
            format,
            outcome,
            items: 0,
            interactions: BTreeMap::new(),
            deliverable: 0,
            refused: Vec::new(),
            more_refused: 0,
            undeliverable: Vec::new(),
            findings: Vec::new(),
            references: Vec::new(),
        }
    }

    /// Creates the report for a file that is refused as a whole.
    pub fn refused(format: Option<Format>, refusal: Refusal) -> Self {
        let mut report = Self::empty(format, Outcome::Refused);
        report.refused.push(refusal);
        report
    }

    /// Creates the report for a file that exceeds its format's size limit.
    pub fn too_large(format: Format, bytes: u64) -> Self {
        let reason = Reason::TooLarge {
            bytes: usize::try_from(bytes).unwrap_or(usize::MAX),
            max: format.bytes_max(),
        };
        Self::refused(Some(format), refused_file(&reason))
    }

    /// Creates the report for a file that is not a file of questions, or whose format is unknown. Such files are
    /// skipped when a folder is checked.
    pub fn skipped(recognised: Recognised) -> Self {
        let mut report = Self::empty(None, Outcome::Skipped);
        if let Recognised::Other(why) | Recognised::Unknown(why) = recognised {
            report.refused.push(refused_file(&Reason::Message(why)));
        }
        report
    }

    fn of(format: Format, read: Drafts) -> Self {
        let outcome = match (read.drafts.len(), read.refused.len()) {
            (0, 1..) => Outcome::Refused,
            (_, 0) => Outcome::Imported,
            (_, _) => Outcome::PartlyImported,
        };
        let mut report = Self::empty(Some(format), outcome);
        let mut seen = Seen::default();
        for (no, draft) in (1..).map(ItemNo).zip(&read.drafts) {
            report.add(draft, no, &mut seen);
        }
        report.findings.extend(check::findings(&read.drafts));
        check::limit(&mut report.findings);
        report.more_refused = read.more_refused + read.refused.len().saturating_sub(REFUSALS_MAX);
        report.refused = read.refused;
        report.refused.truncate(REFUSALS_MAX);
        report
    }

    fn add(&mut self, draft: &Draft, no: ItemNo, seen: &mut Seen) {
        self.items += 1;
        *self
            .interactions
            .entry(draft.interaction.name().to_owned())
            .or_default() += 1;
        match delivered(draft, no, seen) {
            Ok(made) => {
                self.deliverable += 1;
                self.findings.extend(check::accepted(draft));
                self.findings.extend(check::sound::alike(&made.item, draft.line));
            }
            Err(why) if self.undeliverable.len() < REFUSALS_MAX => {
                let why = Reason::Message(why.to_string());
                self.undeliverable
                    .push(refused_question(draft.line, &draft.name(), &why));
            }
            Err(_) => {}
        }
    }

    /// Adds a finding for each referenced file that is missing. `is_there` is called with the name as written, and then
    /// percent-decoded.
    pub fn check_references(&mut self, is_there: impl Fn(&str) -> bool) {
        let missing = self.references.iter().filter(|name| {
            !is_there(name) && !qti::resolve_path("", name).is_some_and(|path| is_there(&path))
        });
        let finding = |name: &String| Finding {
            severity: Severity::Blocks,
            line: 0,
            problem: format!("it names the file `{name}`, which is not there; add it"),
        };
        let found: Vec<Finding> = missing.take(check::FINDINGS_MAX).map(finding).collect();
        self.findings.extend(found);
    }

    /// Records the errors with which an import refused the file. If all its questions had been read, the errors are
    /// listed as undeliverable instead of refused.
    pub fn refuse(&mut self, errors: ImportErrors) {
        self.more_refused += errors.more + errors.errors.len().saturating_sub(REFUSALS_MAX);
        let refusal = |error: RowError| Refusal {
            what: "the import".to_owned(),
            ..error.into()
        };
        let listed = if self.outcome == Outcome::Imported {
            &mut self.undeliverable
        } else {
            &mut self.refused
        };
        listed.extend(errors.errors.into_iter().take(REFUSALS_MAX).map(refusal));
        if self.outcome == Outcome::Skipped {
            self.outcome = Outcome::Refused;
        }
    }

    /// Returns whether nothing is refused or undeliverable, and no finding blocks the import. A skipped file counts as
    /// good.
    pub fn is_good(&self) -> bool {
        let is_read = matches!(self.outcome, Outcome::Imported | Outcome::Skipped);
        is_read
            && self.undeliverable.is_empty()
            && self
                .findings
                .iter()
                .all(|finding| finding.severity == Severity::Warns)
    }
}

#[cfg(test)]
mod tests;

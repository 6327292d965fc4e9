//! Detects a file's format from its name and its first bytes, or explains why it is not a file of questions. The result
//! selects the importer, and does not mean that the file is valid.

use std::str::FromStr;

use serde::Serialize;

use crate::{
    aiken::is_answer_line,
    csv,
    documents::{document, word::save_as_docx},
    exported_paper::BEGINNING,
    tables::table::COMPOUND,
};
use qti::xml::{qti_name, root_name};

/// The number of bytes at the beginning of a file that are used to detect its format.
pub const HEAD_BYTES: usize = 64 * 1024;

const MOODLE_BACKUP: &str = "this is a Moodle backup, which is not read; in Moodle, open the question bank, choose Export, and save it as Moodle XML";

const TYPED_EXAMPLE: &str =
    "write questions like `1. Which river?`, `(a) Tapi`, `(b) Godavari`, `Ans: b`, each on a line";

/// A file format for questions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Format {
    /// A table as delimited text.
    Csv,
    /// Moodle's text format with answers in braces, read by [`crate::gift`].
    Gift,
    /// Lettered options and an `ANSWER:` line, read by [`crate::aiken`].
    Aiken,
    /// Moodle's XML export of a question bank, read by [`crate::moodle`].
    MoodleXml,
    /// A quiz in QTI 1.2, read by [`crate::qti12`].
    Qti12,
    /// One QTI item.
    QtiItem,
    /// A QTI test, which lists its items in order.
    QtiTest,
    /// The manifest that lists a QTI package's files.
    QtiManifest,
    /// Any other QTI file, such as a section, a stimulus or a fragment.
    QtiPart,
    /// A zip archive, which may be a QTI package or a packed folder.
    Package,
    /// An Excel workbook.
    Xlsx,
    /// A paper that a centre exported.
    Exported,
    /// A paper typed in Word.
    Docx,
    /// A paper typed as plain text, in the same layouts as in Word.
    Text,
    /// A Word 97 to 2003 document. It is refused with advice on converting it.
    Doc,
    /// A LibreOffice document. It is refused with advice on converting it.
    Odt,
}

/// The result of detecting a file's format.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Recognised {
    /// A file of questions in this format.
    Questions(Format),
    /// A known kind of file that cannot be imported, with an explanation.
    Other(String),
    /// A file whose format could not be detected, with advice on what to do.
    Unknown(String),
}

impl Format {
    /// Returns whether this is a format of typed papers. Such a paper may consist of several files.
    pub fn is_document(self) -> bool {
        matches!(self, Self::Docx | Self::Text | Self::Doc | Self::Odt)
    }

    /// Returns the final format, given the whole file. Aiken and a typed paper cannot be told apart from their first
    /// bytes alone.
    #[must_use]
    pub fn refined(self, bytes: &[u8]) -> Self {
        if self == Self::Aiken && document::is_beyond_aiken(bytes) {
            Self::Text
        } else {
            self
        }
    }

    /// Returns the language given in a document's file name, as in `paper-mr.docx`. `None` for formats that are not
    /// documents. Callers need it if they send a file without its name.
    pub fn language_of(self, name: &str) -> Option<&'static str> {
        document::language_of(name).filter(|_| self.is_document())
    }

    /// Returns a remark to show beside a file's errors if this format was only guessed from its text, because the errors
    /// may then be those of the wrong format.
    pub fn remark_on_guess(self, name: &str) -> Option<String> {
        let ending = name.rsplit_once('.').map_or("txt", |(_, ending)| ending);
        let is_guess =
            matches!(self, Self::Csv | Self::Gift | Self::Aiken) && ending.eq_ignore_ascii_case("txt");
        is_guess.then(|| {
            format!(
                "the file's name does not say its format, and {} is a guess; if it is a typed paper, {TYPED_EXAMPLE}",
                self.name()
            )
        })
    }

    /// Returns the format's name for display.
    pub fn name(self) -> &'static str {
        match self {
            Self::Csv => "CSV",
            Self::Gift => "GIFT",
            Self::Aiken => "Aiken",
            Self::MoodleXml => "Moodle XML",
            Self::Qti12 => "QTI 1.2",
            Self::QtiItem => "QTI item",
            Self::QtiTest => "QTI test",
            Self::QtiManifest => "QTI manifest",
            Self::QtiPart => "part of a QTI test",
            Self::Package => "zip archive",
            Self::Xlsx => "Excel workbook",
            Self::Exported => "exported paper",
            Self::Docx => "Word document",
            Self::Text => "plain text",
            Self::Doc => "old Word document",
            Self::Odt => "OpenDocument text",
        }
    }
}

/// The error for a text that is not the name of a format.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` is not a format; write docx, text, csv, xlsx, gift, aiken, moodle-xml, qti12, qti-item, exported or package (a zip)"
)]
pub struct UnknownFormat(String);

impl FromStr for Format {
    type Err = UnknownFormat;

    /// Accepts the names used in reports, and common alternatives such as `word` and `zip`.
    fn from_str(text: &str) -> Result<Self, UnknownFormat> {
        Ok(match text.to_ascii_lowercase().as_str() {
            "csv" => Self::Csv,
            "xlsx" => Self::Xlsx,
            "gift" => Self::Gift,
            "aiken" => Self::Aiken,
            "moodle-xml" | "moodle" => Self::MoodleXml,
            "qti12" => Self::Qti12,
            "qti-item" => Self::QtiItem,
            "package" | "zip" => Self::Package,
            "exported" => Self::Exported,
            "docx" | "word" => Self::Docx,
            "text" | "txt" => Self::Text,
            "doc" => Self::Doc,
            "odt" => Self::Odt,
            _ => return Err(UnknownFormat(text.chars().take(20).collect())),
        })
    }
}

impl Format {
    /// Returns the name that [`Format::from_str`] parses. `None` for a QTI test, manifest or part, which cannot be
    /// imported on its own.
    pub fn id(self) -> Option<&'static str> {
        Some(match self {
            Self::Csv => "csv",
            Self::Xlsx => "xlsx",
            Self::Gift => "gift",
            Self::Aiken => "aiken",
            Self::MoodleXml => "moodle-xml",
            Self::Qti12 => "qti12",
            Self::QtiItem => "qti-item",
            Self::Package => "package",
            Self::Exported => "exported",
            Self::Docx => "docx",
            Self::Text => "text",
            Self::Doc => "doc",
            Self::Odt => "odt",
            Self::QtiTest | Self::QtiManifest | Self::QtiPart => return None,
        })
    }
}

/// Detects a file's format from its name and at most the first [`HEAD_BYTES`] of its content.
pub fn recognise(name: &str, head: &[u8]) -> Recognised {
    let head = &head[..head.len().min(HEAD_BYTES)];
    let ending = match name.rsplit_once('.') {
        Some((_, ending)) => ending.to_ascii_lowercase(),
        None => String::new(),
    };
    let file_name = name.rsplit('/').next().unwrap_or(name);
    if file_name.starts_with("~$") || file_name.starts_with("._") {
        return Recognised::Other(
            "a program keeps this file beside an open or copied one; give the document itself".to_owned(),
        );
    }
    if let Some(advice) = export_advice(&ending) {
        return Recognised::Other(advice.to_owned());
    }
    if head.starts_with(b"%PDF-") {
        return Recognised::Other(
            "this is a PDF, which is not read; import the Word document (.docx) that it was made from"
                .to_owned(),
        );
    }
    if head.starts_with(b"{\\rtf") {
        return Recognised::Other(save_as_docx("a Rich Text document (.rtf)"));
    }
    if head.starts_with(b"PK\x03\x04") {
        // An `.ods` file is passed to the table reader, which explains why it is not supported.
        return Recognised::Questions(match ending.as_str() {
            "xlsx" | "xlsm" | "ods" => Format::Xlsx,
            "docx" | "docm" | "doc" => Format::Docx,
            "odt" => Format::Odt,
            _ => Format::Package,
        });
    }
    if head.starts_with(BEGINNING.as_bytes()) {
        return Recognised::Questions(Format::Exported);
    }
    if head.starts_with(&COMPOUND) {
        return Recognised::Questions(match ending.as_str() {
            "doc" => Format::Doc,
            "docx" => Format::Docx,
            _ => Format::Xlsx,
        });
    }
    match ending.as_str() {
        "csv" => Recognised::Questions(Format::Csv),
        // Treat even a damaged `.docx` as a document, so that a damaged translation is reported rather than skipped.
        "docx" => Recognised::Questions(Format::Docx),
        "doc" => Recognised::Other(save_as_docx("an old Word document (.doc)")),
        "gift" => Recognised::Questions(Format::Gift),
        "aiken" => Recognised::Questions(Format::Aiken),
        "xml" | "qti" => xml(head),
        // Blackboard uses this extension for its question pools.
        "dat" if root_name(head).is_some_and(|root| root == "questestinterop") => xml(head),
        "txt" | "" => by_content(head, &ending),
        "zip" | "xlsx" => Recognised::Unknown(format!(
            "the name ends in .{ending} but the file is none; it may have been cut off or renamed"
        )),
        other => Recognised::Other(format!(
            "files whose names end in .{other} are taken to hold no questions"
        )),
    }
}

/// Returns advice on getting the questions out of a file type that may contain some but is not supported.
fn export_advice(ending: &str) -> Option<&'static str> {
    Some(match ending {
        "mbz" => MOODLE_BACKUP,
        "rar" | "7z" | "gz" | "tgz" | "tar" => "only zip archives are opened; unpack it, and give its folder",
        "ppt" | "pptx" | "odp" => "slides are not read; copy their questions into a Word document (.docx)",
        "bnk" | "tst" => "ExamView's own files are not read; export the questions, and save them as .docx",
        _ => return None,
    })
}

fn xml(head: &[u8]) -> Recognised {
    let Some(root) = root_name(head) else {
        return Recognised::Unknown(
            "no root element was found at its beginning; it is no XML, or damaged".to_owned(),
        );
    };
    Recognised::Questions(match qti_name(&root).as_str() {
        "quiz" if crate::qti12::is_settings(head) => {
            return Recognised::Other("it holds the settings of a Canvas quiz, and no questions".to_owned());
        }
        "quiz" => Format::MoodleXml,
        "questestinterop" => Format::Qti12,
        _ if root == "moodle_backup" || root == "question_categories" => {
            return Recognised::Other(MOODLE_BACKUP.to_owned());
        }
        "assessmentitem" => Format::QtiItem,
        "assessmenttest" => Format::QtiTest,
        "manifest" => Format::QtiManifest,
        "assessmentsection" | "testpart" | "assessmentstimulus" | "responseprocessing"
        | "outcomeprocessing" => Format::QtiPart,
        _ => return Recognised::Unknown(format!("its root element `{root}` is neither QTI's nor Moodle's")),
    })
}

fn by_content(head: &[u8], ending: &str) -> Recognised {
    if root_name(head).is_some() {
        return xml(head);
    }
    if ending == "txt" && csv::is_one(head) {
        return Recognised::Questions(Format::Csv);
    }
    let text = &*qti::text::decode(head);
    let has_answers = |line: &str| {
        let line = line.trim();
        // Braces alone are weak evidence of GIFT, so they count only in a `.txt` file.
        let has_braces = ending == "txt" && line.contains('{') && !line.starts_with("//");
        line.starts_with("::") || line.starts_with("$CATEGORY:") || has_braces
    };
    if text.lines().any(is_answer_line) {
        Recognised::Questions(Format::Aiken)
    } else if ending == "txt" && document::is_paper(text) {
        Recognised::Questions(Format::Text)
    } else if text.lines().any(has_answers) {
        Recognised::Questions(Format::Gift)
    } else {
        Recognised::Unknown(format!(
            "neither its name nor its text says which format it has; end the name in .csv, .gift or .xml, or {TYPED_EXAMPLE}"
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recognised(name: &str, head: &[u8]) -> Recognised {
        recognise(name, head)
    }

    #[test]
    fn a_format_is_read_back_from_its_name() {
        for format in [
            Format::Csv,
            Format::Xlsx,
            Format::Gift,
            Format::Aiken,
            Format::MoodleXml,
            Format::Qti12,
            Format::QtiItem,
            Format::Package,
            Format::Exported,
            Format::Docx,
            Format::Text,
        ] {
            assert_eq!(format.id().unwrap().parse(), Ok(format));
        }
        assert!(
            "pdf"
                .parse::<Format>()
                .unwrap_err()
                .to_string()
                .contains("moodle-xml")
        );
    }

    #[test]
    fn formats_are_told_by_name_and_first_bytes() {
        let utf16: Vec<u8> = "\u{feff}<quiz/>"
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        let cases: [(&str, &[u8], Format); 12] = [
            ("a.csv", b"", Format::Csv),
            ("a.GIFT", b"", Format::Gift),
            ("a.txt", b"Q\nA. x\nB. y\nANSWER: A\n", Format::Aiken),
            ("a.txt", b"// c\n::n::Q {T}", Format::Gift),
            (
                "a.xml",
                b"<?xml version=\"1.0\"?>\n<!-- <x> -->\n<quiz>",
                Format::MoodleXml,
            ),
            ("a.xml", &utf16, Format::MoodleXml),
            ("a.xml", b"<q:assessmentItem xmlns:q=\"x\">", Format::QtiItem),
            ("a.xml", b"\xef\xbb\xbf<qti-assessment-item>", Format::QtiItem),
            (
                "a.xml",
                b"<!DOCTYPE a [ <!ENTITY b \"<c>\"> ]><qti-assessment-test",
                Format::QtiTest,
            ),
            (
                "imsmanifest.xml",
                b"<manifest identifier=\"x\">",
                Format::QtiManifest,
            ),
            ("a.zip", b"PK\x03\x04", Format::Package),
            ("a.xlsx", b"PK\x03\x04", Format::Xlsx),
        ];
        for (name, head, format) in cases {
            assert_eq!(recognised(name, head), Recognised::Questions(format), "{name}");
        }
    }

    #[test]
    fn a_format_that_the_name_does_not_give_is_called_a_guess() {
        let remark = Format::Gift.remark_on_guess("code.TXT").unwrap();
        assert!(remark.contains("GIFT is a guess"), "{remark}");
        assert_eq!(Format::Gift.remark_on_guess("code.gift"), None);
        assert_eq!(Format::Text.remark_on_guess("paper.txt"), None);
    }

    #[test]
    fn what_is_something_else_or_cannot_be_told_says_so() {
        assert!(matches!(recognised("a.png", b""), Recognised::Other(_)));
        for (name, head, why) in [
            ("a.xml", &b"hello"[..], "no root element"),
            ("a.xml", b"<html>", "`html`"),
            ("a.zip", b"nothing", ".zip"),
            ("LICENSE", b"You may {", "neither its name"),
            ("a.txt", b"\xff\xfe\x00", "neither its name"),
        ] {
            let Recognised::Unknown(reason) = recognised(name, head) else {
                panic!("{name}")
            };
            assert!(reason.contains(why), "{name}: {reason}");
        }
    }
}

//! Converts a `.docx` file to [`Block`]s: the text that Word shows with all changes accepted, without comments and
//! hidden text. Content that cannot be shown to candidates is recorded in its line's `loss`, so that only the question
//! that contains it is refused.

mod body;
mod equation;
mod fonts;
mod lists;
mod parts;
mod pictures;
mod styles;
pub(crate) mod writer;

use qti::archive::{Archive, ArchiveError, ArchiveLimits};

use self::{body::Reader, fonts::Fonts, lists::Lists, parts::Parts, pictures::Pictures, styles::Styles};
use crate::{
    documents::blocks::Block,
    fault::Problem,
    tables::table::{COMPOUND, IMPORT_BYTES_MAX, compound},
};

pub(crate) struct Content {
    pub(crate) blocks: Vec<Block>,
    pub(crate) warnings: Vec<String>,
}

/// Returns the error message for a document in an unsupported format. `what` names that format.
pub(crate) fn save_as_docx(what: &str) -> String {
    format!("this is {what}, which is not read; open it and save it as `Word Document (.docx)`")
}

/// Reads a document, and subtracts its unpacked size from `bytes_left`, a budget that all files of a paper share.
pub(crate) fn read(bytes: &[u8], bytes_left: &mut usize) -> Result<Content, String> {
    if bytes.len() > IMPORT_BYTES_MAX {
        return Err(format!(
            "the document has more than {} MiB; make the pictures smaller (Picture Format, Compress Pictures)",
            IMPORT_BYTES_MAX >> 20
        ));
    }
    if bytes.starts_with(&COMPOUND) {
        return Err(if compound(bytes) == Problem::Password {
            "the document has a password; take it off (File, Info, Protect Document) and save the file again"
                .to_owned()
        } else {
            save_as_docx("an old Word document (.doc)")
        });
    }
    let usual = ArchiveLimits::default();
    let archive = Archive::open(bytes, ArchiveLimits { bytes: *bytes_left, ..usual }).map_err(|error| match error {
        ArchiveError::TooLarge { .. } => format!(
            "the paper's documents hold more than {} MiB when they are unpacked; make the pictures smaller (Picture Format, Compress Pictures)",
            usual.bytes >> 20
        ),
        other => other.to_string(),
    })?;
    *bytes_left -= archive.files().map(|(_, content)| content.len()).sum::<usize>();
    if archive
        .get("mimetype")
        .is_some_and(|kind| kind.ends_with(b"opendocument.text"))
    {
        return Err(save_as_docx("an OpenDocument text (.odt)"));
    }
    let parts = Parts::open(&archive)?;
    let styles = Styles::read(parts.related("styles")?.as_ref());
    let numbering = parts.related("numbering")?;
    let document = parts.document()?;
    let body = document.first("body").ok_or(parts::NOT_WORD)?;
    let read = |fonts: &mut Fonts| {
        Reader::new(
            &styles,
            Lists::read(numbering.as_ref()),
            Pictures::new(&parts),
            fonts,
        )
        .body(body)
    };
    let mut fonts = Fonts::default();
    let mut blocks = read(&mut fonts)?;
    if fonts.trust_english() {
        blocks = read(&mut fonts)?;
    }
    let mut warnings = Vec::new();
    let is_change = |name: &str| matches!(name, "ins" | "del" | "moveFrom" | "moveTo");
    if parts::descendants(body).any(|element| is_change(&element.name)) {
        warnings.push("it has tracked changes, and was read as if all were accepted; accept or reject them (Review) to be sure".to_owned());
    }
    warnings.extend(fonts.trusted.iter().map(|font| {
        format!("the font {font} is not known; its text is English, and was read as it was typed")
    }));
    Ok(Content { blocks, warnings })
}

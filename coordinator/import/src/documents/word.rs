//! A `.docx` file as [`Block`]s: what Word shows with all changes accepted, without comments and hidden text. What cannot be shown to
//! candidates is recorded as a loss of its line, so that only the question that has it is refused.

mod body;
mod equation;
mod lists;
mod parts;
mod pictures;
mod styles;
pub(crate) mod writer;

use qti::archive::{Archive, ArchiveError, ArchiveLimits};

use self::{body::Reader, lists::Lists, parts::Parts, pictures::Pictures, styles::Styles};
use crate::{
    documents::blocks::Block,
    fault::Problem,
    tables::table::{COMPOUND, IMPORT_BYTES_MAX, compound},
};

/// The content of a document.
pub(crate) struct Content {
    pub(crate) blocks: Vec<Block>,
    pub(crate) has_tracked_changes: bool,
}

/// What to say of a document in a format that is not read.
pub(crate) fn save_as_docx(what: &str) -> String {
    format!("this is {what}, which is not read; open it and save it as `Word Document (.docx)`")
}

/// Reads a document, and takes its unpacked size from `bytes_left`, which the files of a paper share.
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
    let lists = Lists::read(parts.related("numbering")?.as_ref());
    let document = parts.document()?;
    let body = document.first("body").ok_or(parts::NOT_WORD)?;
    let mut reader = Reader::new(&styles, lists, Pictures::new(&parts));
    let blocks = reader.body(body)?;
    let is_change = |name: &str| matches!(name, "ins" | "del" | "moveFrom" | "moveTo");
    let has_tracked_changes = parts::descendants(body).any(|element| is_change(&element.name));
    Ok(Content {
        blocks,
        has_tracked_changes,
    })
}

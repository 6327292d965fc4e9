//! Pictures that lie beside a file of questions: in its folder, or in the archive that it was packed in.

use std::collections::BTreeMap;

use qti::archive::Archive;

use crate::draft::{AttachedFile, Draft, Passage};

/// Finds a file by the name that a text has for it: a plain name or a path below the folder of the questions' file.
/// Only the reader of QTI 1.2 asks for `../name`, because its packages keep their pictures there.
pub type Beside<'a> = &'a dyn Fn(&str) -> Option<Vec<u8>>;

/// How the names of pictures end.
const PICTURES: [&str; 6] = [".png", ".jpg", ".jpeg", ".gif", ".webp", ".svg"];

/// Whether a word is the name of a picture.
pub(crate) fn is_picture(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    PICTURES
        .iter()
        .any(|ending| name.len() > ending.len() && name.ends_with(ending))
}

/// A file of an archive by its name in a folder (`paper/`); capitals do not matter, as on the machines where such files are made.
pub(crate) fn held_beside<'a>(archive: &'a Archive, folder: &str, name: &str) -> Option<&'a [u8]> {
    let path = match name.strip_prefix("../") {
        Some(name) => format!(
            "{}{name}",
            folder.strip_suffix('/')?.trim_end_matches(|sign| sign != '/')
        ),
        None => format!("{folder}{name}"),
    };
    let like_it = || archive.files().find(|(held, _)| held.eq_ignore_ascii_case(&path));
    archive
        .get(&path)
        .or_else(|| like_it().map(|(_, content)| content))
}

/// Nothing lies beside a file that stands alone.
pub(crate) fn nothing(_: &str) -> Option<Vec<u8>> {
    None
}

/// Gives questions the pictures that they show and do not bring with them. One that many of them show is held once.
pub(crate) fn attach<'a>(drafts: impl IntoIterator<Item = &'a mut Draft>, beside: Beside<'_>) {
    let mut found: BTreeMap<String, Option<AttachedFile>> = BTreeMap::new();
    for draft in drafts {
        let shown = draft.shown();
        let names = shown
            .iter()
            .flat_map(|(_, texts)| texts.values())
            .flat_map(Passage::images)
            .map(|image| image.name.replace("%20", " "));
        for name in names.filter(|name| !name.is_empty()) {
            if draft.files.iter().any(|file| file.name == name) {
                continue;
            }
            let file = found.entry(name).or_insert_with_key(|name| {
                let content = beside(name)?;
                Some(AttachedFile {
                    name: name.clone(),
                    bytes: content.len(),
                    content: content.into(),
                })
            });
            draft.files.extend(file.clone());
        }
    }
}

//! Finds the pictures stored next to a file of questions, in its folder or in the archive that contains it.

use std::collections::BTreeMap;

use qti::archive::Archive;

use crate::{
    draft::{AttachedFile, Draft, Passage},
    question::remains::Remains,
    sanitise::Image,
};

/// Looks up a file by the name that a question uses for it: a plain name, or a path below the folder of the questions'
/// file. Only the QTI 1.2 reader asks for `../name`, because its packages keep their pictures there.
pub type Beside<'a> = &'a dyn Fn(&str) -> Option<Vec<u8>>;

const PICTURES: [&str; 6] = [".png", ".jpg", ".jpeg", ".gif", ".webp", ".svg"];

pub(crate) fn is_picture(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    PICTURES
        .iter()
        .any(|ending| name.len() > ending.len() && name.ends_with(ending))
}

/// Looks up `name` in `folder` (such as `paper/`) of an archive. Falls back to ignoring case, as the authors' file
/// systems do.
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

/// The [`Beside`] lookup for a standalone file. It never finds anything.
pub(crate) fn nothing(_: &str) -> Option<Vec<u8>> {
    None
}

/// Attaches to each draft the pictures that it refers to but does not embed. A picture that many drafts show is stored
/// only once.
pub(crate) fn attach<'a>(drafts: impl IntoIterator<Item = &'a mut Draft>, beside: Beside<'_>) {
    let mut found = Found::new();
    for draft in drafts {
        let shown = draft.shown();
        let texts = shown.iter().flat_map(|(_, texts)| texts.values());
        add(
            texts.flat_map(Passage::images).collect(),
            &mut draft.files,
            &mut found,
            beside,
        );
    }
}

/// Like [`attach`], but for what is left of refused questions.
pub(crate) fn attach_to_remains(all: &mut [Remains], beside: Beside<'_>) {
    let mut found = Found::new();
    for remains in all {
        let images = remains.texts().flat_map(Passage::images).collect();
        add(images, &mut remains.files, &mut found, beside);
    }
}

/// The result of each lookup so far, by name.
type Found = BTreeMap<String, Option<AttachedFile>>;

fn add(images: Vec<Image>, files: &mut Vec<AttachedFile>, found: &mut Found, beside: Beside<'_>) {
    for name in images.into_iter().map(|image| image.name.replace("%20", " ")) {
        if name.is_empty() || files.iter().any(|file| file.name == name) {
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
        files.extend(file.clone());
    }
}

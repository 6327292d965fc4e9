//! Finds each person's photo in a folder by its file's name. Only `pariksha-cards` opens the files, and the centre never sees one.

use std::{collections::HashMap, fs, io, path::Path};

use export::cards::{LeftOut, ReadyCard};

use crate::failure::Failure;

/// The file extensions of photos. A photo is preferred to any other file with the same stem, such as the application's
/// PDF.
const ENDINGS: [&str; 4] = ["jpg", "jpeg", "png", "webp"];

/// The files of one folder, and the people for whom none was found.
pub(super) struct Photos {
    /// The files' names, keyed by their lowercase stems.
    files: HashMap<String, String>,
    pub(super) missing: LeftOut,
}

impl Photos {
    /// Indexes the files in `folder`. Subfolders are skipped, as in a node's import of photos.
    pub(super) fn list(folder: &Path) -> Result<Self, Failure> {
        let refusal = |why: String| {
            Failure::Usage(format!(
                "{} {why}; give --photos the folder that has files like 200001.jpg",
                folder.display()
            ))
        };
        let mut names =
            file_names(folder).map_err(|error| refusal(format!("cannot be read as a folder ({error})")))?;
        if !names.iter().any(|name| is_picture(name)) {
            return Err(refusal("has no JPEG, PNG or WebP file".into()));
        }
        names.sort_unstable();
        names.sort_by_key(|name| is_picture(name));
        let by_stem = |name: String| (split(&name).0.to_lowercase(), name);
        Ok(Self {
            files: names.into_iter().map(by_stem).collect(),
            missing: LeftOut::default(),
        })
    }

    /// Sets the file name of the person's photo on their card, or records that they have none.
    pub(super) fn attach(&mut self, ready: &mut ReadyCard) {
        ready.card.photo = ready
            .photo_names
            .iter()
            .find_map(|name| self.files.get(name))
            .cloned();
        if ready.card.photo.is_none() {
            self.missing.add(&ready.card);
        }
    }
}

fn file_names(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !entry.file_type()?.is_dir() {
            names.extend(entry.file_name().into_string());
        }
    }
    Ok(names)
}

fn split(name: &str) -> (&str, &str) {
    name.rsplit_once('.').unwrap_or((name, ""))
}

fn is_picture(name: &str) -> bool {
    ENDINGS
        .iter()
        .any(|ending| split(name).1.eq_ignore_ascii_case(ending))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_photo_is_found_whatever_its_capitals_and_before_other_files_of_its_name() {
        let folder = tempfile::tempdir().unwrap();
        assert!(Photos::list(folder.path()).is_err());
        for name in ["TET_7.JPG", "TET_7.pdf", "2.heic"] {
            fs::write(folder.path().join(name), "").unwrap();
        }
        fs::create_dir(folder.path().join("3")).unwrap();
        let mut photos = Photos::list(folder.path()).unwrap();
        let found = [["1", "tet_7"], ["2", "tet_8"], ["3", "tet_9"]].map(|names| {
            let mut ready = ReadyCard {
                card: papers::cards::AdmitCard::default(),
                file_name: String::new(),
                photo_names: names.map(str::to_owned).into(),
            };
            photos.attach(&mut ready);
            ready.card.photo.unwrap_or_default()
        });
        assert_eq!(found, ["TET_7.JPG", "2.heic", ""]);
        assert_eq!(photos.missing.numbers.len(), 1);
    }
}

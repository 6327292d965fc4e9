//! The Typst `World`, which is everything that the typesetter can access: the template, one batch's data and photos,
//! and the fonts.

use typst::{
    Library, World,
    diag::{FileError, FileResult},
    foundations::{Bytes, Datetime, Duration},
    syntax::{FileId, RootedPath, Source, VirtualPath, VirtualRoot},
    text::{Font, FontBook},
    utils::LazyHash,
};

use super::{Photos, Press};

const FORM: &str = include_str!("../card.typ");
const FORM_PATH: &str = "card.typ";
const DATA_PATH: &str = "batch.json";

pub(super) struct BatchWorld<'a> {
    press: &'a Press,
    data: Bytes,
    photos: Option<&'a Photos>,
}

pub(super) fn form() -> Source {
    Source::new(id(FORM_PATH), FORM.to_owned())
}

fn id(path: &'static str) -> FileId {
    let path = VirtualPath::new(path).expect("the path is a plain file name");
    RootedPath::new(VirtualRoot::Project, path).intern()
}

impl<'a> BatchWorld<'a> {
    pub(super) fn new(press: &'a Press, data: Bytes, photos: Option<&'a Photos>) -> Self {
        Self { press, data, photos }
    }

    /// Returns a photo, which the template requests with the candidate's number as the file name.
    fn photo(&self, wanted: FileId) -> Option<Bytes> {
        let number = wanted.vpath().get_without_slash().parse().ok()?;
        Some(self.photos?.get(&number)?.0.clone())
    }
}

impl World for BatchWorld<'_> {
    fn library(&self) -> &LazyHash<Library> {
        &self.press.library
    }

    fn book(&self) -> &LazyHash<FontBook> {
        self.press.fonts.book()
    }

    fn main(&self) -> FileId {
        self.press.form.id()
    }

    fn source(&self, id: FileId) -> FileResult<Source> {
        if id == self.press.form.id() {
            Ok(self.press.form.clone())
        } else {
            Err(FileError::AccessDenied)
        }
    }

    fn file(&self, wanted: FileId) -> FileResult<Bytes> {
        if wanted == id(DATA_PATH) {
            Ok(self.data.clone())
        } else {
            self.photo(wanted).ok_or(FileError::AccessDenied)
        }
    }

    fn font(&self, index: usize) -> Option<Font> {
        self.press.fonts.font(index)
    }

    fn today(&self, _offset: Option<Duration>) -> Option<Datetime> {
        None
    }
}

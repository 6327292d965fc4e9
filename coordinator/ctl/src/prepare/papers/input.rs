//! Reads the input of a paper's import: one file, or a folder or several files packed into an archive in memory. The
//! format is detected from the file's name and first bytes, unless the command line gives it.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use import::{
    ImportErrors,
    bank::{self, Bank},
    beside::Beside,
    corrections::Sheet,
    folder::packed,
    format::{Format, HEAD_BYTES, Recognised, recognise},
    paper::Source,
    review::review,
    summary::Tally,
};
use ops_api::UPLOAD_BYTES_MAX;
use papers::plural::counted;

use crate::{
    failure::Failure,
    files::{read_input, walk::entries},
    prepare::import_flags::PaperFlags,
};

/// A paper's file or archive, in the form in which it is uploaded.
pub(crate) struct Input {
    pub(crate) format: Format,
    pub(crate) bytes: Vec<u8>,
    /// The language that a document's file name indicates, if any.
    named_language: Option<&'static str>,
}

impl Input {
    /// Returns the default language for texts that do not name one: the file name's, or else `--language`.
    pub(crate) fn language<'a>(&self, flags: &'a PaperFlags) -> &'a str {
        self.named_language.unwrap_or(&flags.language)
    }

    /// Imports the questions locally as the centre would. Both `paper import --dry-run` and `paper check` use this.
    pub(crate) fn import(
        &self,
        flags: &PaperFlags,
        title: &str,
        beside: Beside<'_>,
    ) -> Result<Bank, ImportErrors> {
        bank::read_with_files(
            self.source(flags, title),
            beside,
            &flags.options(),
            &flags.decisions(),
        )
    }

    pub(crate) fn source<'a>(&'a self, flags: &'a PaperFlags, title: &'a str) -> Source<'a> {
        Source {
            name: "",
            bytes: &self.bytes,
            format: Some(self.format),
            language: self.language(flags),
            title,
        }
    }

    /// Returns words such as `97 of 100 questions`, if an import would leave out some questions.
    pub(crate) fn taken_in_part(&self, flags: &PaperFlags, beside: Beside<'_>) -> Option<String> {
        let source = self.source(flags, "counted");
        let (parts, errors) = match self.import(flags, source.title, beside) {
            Ok(read) => (read.parts, read.errors),
            // If there are rows to correct, the file is not refused as a whole: each of its questions is.
            Err(errors) => {
                Sheet::read(source, beside, &flags.options(), &flags.decisions()).ok()?;
                (Vec::new(), errors)
            }
        };
        let review = review(source, &flags.options(), &flags.decisions());
        let tally = Tally::new(&parts, &errors, review.as_ref());
        let more = if tally.may_be_more { "at least " } else { "" };
        let total = counted(tally.total(), "question", "questions");
        (tally.left_out > 0).then(|| format!("{} of {more}{total}", tally.taken))
    }

    /// Returns the questions that `paper preview` or `paper proof` can show, with the errors of the others.
    pub(crate) fn showable(&self, path: &Path, flags: &PaperFlags, title: &str) -> Result<Bank, Failure> {
        self.import(flags, title, &|_| None).map_err(|errors| {
            Failure::input(
                &format!("{}: there is no question to show", path.display()),
                errors,
            )
        })
    }
}

/// Returns the first path, which represents all of them in a title or a message.
pub(crate) fn first(paths: &[PathBuf]) -> &Path {
    paths.first().map_or(Path::new(""), PathBuf::as_path)
}

/// Reads the paths given on the command line. Several files are packed as if they were alone in one folder.
pub(crate) fn read_all(paths: &[PathBuf], format: Option<Format>) -> Result<Input, Failure> {
    if let [path] = paths {
        return read(path, format);
    }
    if format.is_some_and(|format| format != Format::Package) {
        return Err(Failure::Usage(
            "each of several files tells its own format; leave out --format".to_owned(),
        ));
    }
    let mut files = BTreeMap::new();
    for path in paths {
        let refused = |why: &str| Err(Failure::Usage(format!("{}: {why}", path.display())));
        if path.is_dir() {
            return refused("name one folder, or only files");
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if files.insert(name.into_owned(), path.clone()).is_some() {
            return refused("another of the files has the same name; rename one");
        }
    }
    Ok(Input {
        format: Format::Package,
        bytes: pack("the paper", files)?,
        named_language: None,
    })
}

pub(crate) fn read(path: &Path, format: Option<Format>) -> Result<Input, Failure> {
    if path.is_dir() {
        if format.is_some_and(|format| format != Format::Package) {
            return Err(Failure::Usage(format!(
                "{}: a folder is a package; leave out --format, or name the file",
                path.display()
            )));
        }
        return Ok(Input {
            format: Format::Package,
            bytes: folder(path)?,
            named_language: None,
        });
    }
    let bytes = read_input(path)?;
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let recognised = || recognise(&name, &bytes[..bytes.len().min(HEAD_BYTES)]);
    let format = match format.map_or_else(recognised, Recognised::Questions) {
        Recognised::Questions(format) => format,
        Recognised::Other(why) | Recognised::Unknown(why) => {
            return Err(Failure::Usage(format!(
                "{}: {why}; or say its format with --format",
                path.display()
            )));
        }
    };
    let format = format.refined(&bytes);
    Ok(Input {
        format,
        bytes,
        named_language: format.language_of(&name),
    })
}

/// Packs a folder's regular files into an archive, leaving out hidden files and folders.
fn folder(path: &Path) -> Result<Vec<u8>, Failure> {
    let mut files = BTreeMap::new();
    for entry in entries(path)? {
        let inner = entry.path.strip_prefix(path).unwrap_or(&entry.path);
        let parts: Option<Vec<&str>> = inner.iter().map(|part| part.to_str()).collect();
        let parts = parts.ok_or_else(|| {
            Failure::Usage(format!(
                "{}: the name is not UTF-8; rename it",
                entry.path.display()
            ))
        })?;
        if entry.skip_reason.is_some() || parts.iter().any(|part| part.starts_with('.')) {
            continue;
        }
        files.insert(parts.join("/"), entry.path.clone());
    }
    pack(&path.display().to_string(), files)
}

/// Packs the files in `paths` into an archive, each under its key. `what` describes them all in an error message.
fn pack(what: &str, paths: BTreeMap<String, PathBuf>) -> Result<Vec<u8>, Failure> {
    let (mut files, mut held) = (BTreeMap::new(), 0);
    for (name, path) in paths {
        let bytes = read_input(&path)?;
        held += bytes.len();
        if held > UPLOAD_BYTES_MAX {
            return Err(Failure::Usage(format!(
                "{what}: its files have more than {UPLOAD_BYTES_MAX} bytes; take out what the questions do not need"
            )));
        }
        files.insert(name, bytes);
    }
    packed(&files).map_err(|error| Failure::Other(format!("{what}: cannot be packed: {error}")))
}

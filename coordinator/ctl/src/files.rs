//! Local files that commands read and write.

pub(crate) mod secret;
pub(crate) mod walk;

use std::{
    collections::BTreeMap,
    fs::{File, OpenOptions},
    io::{Read, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use ops_api::UPLOAD_BYTES_MAX;

use super::failure::Failure;

/// Reads an input file, failing if it exceeds the API's upload limit. The read itself is limited too, because devices
/// and pipes report no length.
pub(super) fn read_input(path: &Path) -> Result<Vec<u8>, Failure> {
    let too_large = |size: String| {
        Failure::Usage(format!(
            "{} has {size} bytes; at most {UPLOAD_BYTES_MAX} are taken: split it",
            path.display()
        ))
    };
    let failed = |error| Failure::file(path, &error);
    let file = File::open(path).map_err(failed)?;
    let size = file.metadata().map_err(failed)?.len();
    if size > UPLOAD_BYTES_MAX as u64 {
        return Err(too_large(size.to_string()));
    }
    let mut bytes = Vec::with_capacity(size as usize);
    let mut bounded = file.take(UPLOAD_BYTES_MAX as u64 + 1);
    bounded.read_to_end(&mut bytes).map_err(failed)?;
    if bytes.len() > UPLOAD_BYTES_MAX {
        return Err(too_large(format!("more than {UPLOAD_BYTES_MAX}")));
    }
    Ok(bytes)
}

/// Returns the marks in a marker's file, by answer script. The file may be as `marks export` wrote it, or resaved with
/// other separators, in UTF-16, or without its header. The map is empty for any other file.
fn marks_in(path: &Path) -> BTreeMap<String, String> {
    let text = import::decode(&read_input(path).unwrap_or_default()).into_owned();
    let read = |separator| {
        let mut csv = csv::ReaderBuilder::new()
            .flexible(true)
            .has_headers(false)
            .delimiter(separator)
            .trim(csv::Trim::All)
            .from_reader(text.as_bytes());
        let mut records = csv.records().filter_map(Result::ok).peekable();
        // Skip the `sep=` line with which Excel declares the separator.
        records.next_if(|record| record.get(0).is_some_and(|cell| cell.starts_with("sep=")));
        let Some(first) = records.peek() else {
            return BTreeMap::new();
        };
        let place = |wanted: &str| first.iter().position(|name| name.eq_ignore_ascii_case(wanted));
        let is_without_names = first.get(0).is_some_and(|cell| cell.parse::<u32>().is_ok());
        let places = match (place("script"), place("marks")) {
            (Some(script), Some(marks)) => (script, marks),
            _ if is_without_names => (SCRIPT_COLUMN, MARKS_COLUMN),
            _ => return BTreeMap::new(),
        };
        let cell = |record: &csv::StringRecord, place: usize| {
            let cell = record.get(place).filter(|cell| !cell.is_empty());
            cell.map(ToOwned::to_owned)
        };
        let filled: BTreeMap<String, String> = records
            .skip(usize::from(!is_without_names))
            .filter_map(|record| Some((cell(&record, places.0)?, cell(&record, places.1)?)))
            .collect();
        filled
    };
    let found = [b',', b';', b'\t'].into_iter().map(read);
    found.max_by_key(BTreeMap::len).unwrap_or_default()
}

/// The indices of the script and marks columns in a file from `marks export`.
const SCRIPT_COLUMN: usize = 3;
const MARKS_COLUMN: usize = 4;

/// The first bytes of a workbook, which is a ZIP file.
const WORKBOOK: &[u8] = b"PK\x03\x04";

/// An output file that is written under a temporary name, and renamed only when it is complete. Only its owner may read
/// it, because it contains candidates' data.
pub(super) struct NewFile<'a> {
    path: &'a Path,
    beside: std::path::PathBuf,
    file: File,
}

/// The extensions of workbook formats that cannot be written. `.xlsx` is not listed, because callers write that format
/// where it is supported.
const NO_WORKBOOKS: [&str; 4] = ["xls", "ods", "xlsm", "xlsb"];

/// Refuses a path with the extension of an unsupported workbook format, because no program could open the resulting
/// file.
pub(super) fn check_name(path: &Path) -> Result<(), Failure> {
    let ending = path
        .extension()
        .map(|ending| ending.to_string_lossy().to_lowercase());
    match ending.filter(|ending| NO_WORKBOOKS.contains(&ending.as_str())) {
        Some(ending) => Err(Failure::Usage(format!(
            "{}: .{ending} workbooks are not written; name a file that ends in .xlsx, or in .csv",
            path.display()
        ))),
        None => Ok(()),
    }
}

/// Writes a file that must not exist yet. If it does, the error is "PATH exists" followed by `why_not`.
pub(super) fn create_new(path: &Path, bytes: &[u8], why_not: &str) -> Result<(), Failure> {
    store::whole_file::create(path, bytes).map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => Failure::Usage(format!("{} exists{why_not}", path.display())),
        _ => Failure::file(path, &error),
    })
}

/// Returns whether the file at `path` has exactly these `bytes`, so that a repeated command need not write it.
pub(super) fn holds(path: &Path, bytes: &[u8]) -> bool {
    let is_as_long = std::fs::metadata(path).is_ok_and(|file| file.len() == bytes.len() as u64);
    is_as_long && std::fs::read(path).is_ok_and(|held| held == bytes)
}

impl<'a> NewFile<'a> {
    /// Starts a new file at `path`. It refuses to overwrite an existing workbook, which may contain somebody's work.
    pub(super) fn create(path: &'a Path) -> Result<Self, Failure> {
        check_name(path)?;
        if path.is_dir() {
            let error = std::io::Error::new(
                std::io::ErrorKind::IsADirectory,
                "it is a folder; name a file in it",
            );
            return Err(Failure::file(path, &error));
        }
        if read_input(path).is_ok_and(|existing| existing.starts_with(WORKBOOK)) {
            return Err(Failure::Usage(format!(
                "{} is a workbook that would be written over; name another file",
                path.display()
            )));
        }
        let mut beside = path.as_os_str().to_owned();
        beside.push(".part");
        let beside = std::path::PathBuf::from(beside);
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(0o600)
            .open(&beside)
            .map_err(|error| Failure::file(path, &error))?;
        Ok(Self { path, beside, file })
    }

    /// Like [`Self::create`], but overwrites an existing file only if it is empty or starts with `beginning`. That
    /// protects files that a person made.
    pub(super) fn replacing(path: &'a Path, beginning: &str) -> Result<Self, Failure> {
        let is_other =
            |existing: Vec<u8>| !existing.is_empty() && !existing.starts_with(beginning.as_bytes());
        if read_input(path).is_ok_and(is_other) {
            return Err(Failure::Usage(format!(
                "{} holds something else, which would be written over; name another file",
                path.display()
            )));
        }
        Self::create(path)
    }

    pub(super) fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.file
            .write_all(bytes)
            .map_err(|error| Failure::file(&self.beside, &error))
    }

    pub(super) fn save(mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.write(bytes)?;
        self.finish()
    }

    /// Returns the file's temporary path.
    pub(super) fn unfinished(&self) -> &Path {
        &self.beside
    }

    /// Syncs the file and renames it to its final path. It refuses if that would overwrite marks that a person filled
    /// in, because they may exist nowhere else.
    pub(super) fn finish(self) -> Result<(), Failure> {
        let filled = marks_in(self.path);
        if !filled.is_empty() {
            let written = marks_in(&self.beside);
            if filled
                .iter()
                .any(|(script, marks)| written.get(script) != Some(marks))
            {
                let _ = std::fs::remove_file(&self.beside);
                return Err(Failure::Usage(format!(
                    "{} holds marks that somebody filled in, and was left as it is; import them (parikshactl marks import), or name another file",
                    self.path.display()
                )));
            }
        }
        self.file
            .sync_all()
            .and_then(|()| std::fs::rename(&self.beside, self.path))
            .map_err(|error| Failure::file(self.path, &error))
    }
}

impl Write for NewFile<'_> {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> std::io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_found_in_unicode_text_too() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("marks.txt");
        let text = "\u{feff}sitting\titem\tmax\tscript\tmarks\r\n1\t2\t5\t00ab\t3\r\n";
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        std::fs::write(&path, bytes).unwrap();
        assert_eq!(marks_in(&path), [("00ab".to_owned(), "3".to_owned())].into());
    }

    #[test]
    fn marks_that_a_person_filled_in_are_never_written_over() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("asha.csv");
        let head = "sitting,item,max,script,marks,response\n";
        let new = format!("{head}1,2,5,00ab,,text\n1,2,5,00ac,0,x\n");
        for (existing, is_protected) in [
            (format!("{head}1,2,5,00ab,,text\n"), false),
            (format!("{head}1,2,5,00ab,3,text\n"), true),
            // The centre already has this mark, so it is in the new file too.
            (format!("{head}1,2,5,00ac,0,x\n"), false),
            (
                "\u{feff}sitting;item;max;script;marks;response\n1;2;5;00ab;3,5;text\n".to_owned(),
                true,
            ),
            ("sep=;\n1;2;5;00ab;3;text\n".to_owned(), true),
            ("1,2,5,00ab,3,text\n".to_owned(), true),
            ("script,marks\n1.2E+11,3\n".to_owned(), true),
            ("candidate,total\n1,5\n".to_owned(), false),
            (
                "candidate,roll,name,total,max\n1,A-1,Asha,5,9\n".to_owned(),
                false,
            ),
            ("PK\u{3}\u{4}".to_owned(), true),
        ] {
            std::fs::write(&path, &existing).unwrap();
            let made = NewFile::create(&path).and_then(|mut file| {
                NewFile::write(&mut file, new.as_bytes())?;
                file.finish()
            });
            assert_eq!(made.is_err(), is_protected, "{existing}");
            let expected = if is_protected { &existing } else { &new };
            assert_eq!(&std::fs::read_to_string(&path).unwrap(), expected);
            assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1);
        }
    }
}

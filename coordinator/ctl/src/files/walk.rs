//! Lists the files below a folder in sorted order, with limits on their number and depth. Symbolic links are never
//! followed, because they may lead out of the folder.

use std::path::{Path, PathBuf};

use crate::failure::Failure;

const ENTRIES_MAX: usize = 5_000;
const DEPTH_MAX: usize = 16;

/// A file, symbolic link or other entry that is not a folder.
#[derive(Debug)]
pub(crate) struct Entry {
    pub(crate) path: PathBuf,
    /// Why the entry must be skipped, or `None` for a regular file.
    pub(crate) skip_reason: Option<&'static str>,
}

/// Returns everything below the folder `path`, sorted by path. If `path` is a file, returns just that.
pub(crate) fn entries(path: &Path) -> Result<Vec<Entry>, Failure> {
    let mut found = Vec::new();
    let meta = std::fs::metadata(path).map_err(|error| Failure::file(path, &error))?;
    if meta.is_dir() {
        walk(path, 1, &mut found)?;
    } else {
        found.push(entry(path.to_owned(), meta.file_type()));
    }
    Ok(found)
}

fn entry(path: PathBuf, kind: std::fs::FileType) -> Entry {
    let skip_reason = if kind.is_symlink() {
        Some("symbolic links are not followed")
    } else if kind.is_file() {
        None
    } else {
        Some("it is no ordinary file")
    };
    Entry { path, skip_reason }
}

fn walk(folder: &Path, depth: usize, found: &mut Vec<Entry>) -> Result<(), Failure> {
    let failed = |error: &std::io::Error| Failure::file(folder, error);
    if depth > DEPTH_MAX {
        return Err(Failure::Usage(format!(
            "{}: folders stand more than {DEPTH_MAX} deep; check the inner ones by themselves",
            folder.display()
        )));
    }
    let mut here = Vec::new();
    for item in std::fs::read_dir(folder).map_err(|error| failed(&error))? {
        here.push(item.map_err(|error| failed(&error))?);
        if found.len() + here.len() > ENTRIES_MAX {
            return Err(Failure::Usage(format!(
                "{}: more than {ENTRIES_MAX} files; check folder by folder",
                folder.display()
            )));
        }
    }
    here.sort_by_key(std::fs::DirEntry::file_name);
    for item in here {
        let kind = item.file_type().map_err(|error| failed(&error))?;
        if kind.is_dir() {
            walk(&item.path(), depth + 1, found)?;
        } else {
            found.push(entry(item.path(), kind));
        }
    }
    Ok(())
}

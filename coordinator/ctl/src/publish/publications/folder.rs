//! Reads and writes the auditor's set: the folder of files needed to verify a publication. Reading does not validate
//! the contents, so that `results::verify` can report each fault.

use std::{
    fmt::Display,
    fs::File,
    io::{Read, Write},
    path::Path,
};

use exams::tlog::{Checkpoint, ProofFile};
use results::{
    publication::{SignedFiles, names},
    verify::{AuditSet, EditionFiles},
};
use tempfile::NamedTempFile;

use crate::{
    close::closings::folder::{
        DIFFERENCES_ENDING, NAMES_ENDING, PROOF_BYTES_MAX, PROOF_ENDING, SHEETS_ENDING,
    },
    failure::Failure,
    output::printable,
};

/// The maximum size of the file of keys, marks, decisions or results. A million results take less than half of it.
pub(super) const FILE_BYTES_MAX: u64 = 1 << 30;

/// The maximum total size of the files of all closings and exceptions in one folder.
const EDITIONS_BYTES_MAX: u64 = 4 << 30;

const FILES: [&str; 5] = [
    names::PROOF,
    names::DECISIONS,
    names::KEYS,
    names::MARKS,
    names::RESULTS,
];

/// Whether [`read_editions`] also reads the sheets beside each edition's signed file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sheets {
    Read,
    Skipped,
}

/// Returns whether `folder` contains any file of an auditor's set, even an incomplete set.
pub(crate) fn is_set(folder: &Path) -> bool {
    FILES.iter().any(|name| folder.join(name).exists())
}

pub(super) fn read_set(folder: &Path) -> Result<AuditSet, Failure> {
    let sheets = folder.join(names::SHEETS);
    Ok(AuditSet {
        files: read_signed(folder)?,
        results: read_part(folder, names::RESULTS, FILE_BYTES_MAX)?,
        editions: if sheets.is_dir() {
            read_editions(&sheets, Sheets::Read)?
        } else {
            Vec::new()
        },
    })
}

pub(super) fn read_signed(folder: &Path) -> Result<SignedFiles, Failure> {
    if !folder
        .metadata()
        .map_err(|error| Failure::file(folder, &error))?
        .is_dir()
    {
        return Err(Failure::Usage(format!(
            "{} is a file; name the publication's whole folder",
            folder.display()
        )));
    }
    Ok(SignedFiles {
        proof: text(read_part(folder, names::PROOF, PROOF_BYTES_MAX)?),
        decisions: text(read_part(folder, names::DECISIONS, FILE_BYTES_MAX)?),
        keys: text(read_part(folder, names::KEYS, FILE_BYTES_MAX)?),
        marks: text(read_part(folder, names::MARKS, FILE_BYTES_MAX)?),
    })
}

/// Reads one edition's proof file, or all proof files in a folder, whatever their names. An edition is a signed closing
/// or exception. Those with sheets come first, so that a copy without sheets does not hide them.
pub(super) fn read_editions(path: &Path, sheets: Sheets) -> Result<Vec<EditionFiles>, Failure> {
    let mut proofs = vec![path.to_owned()];
    if path.is_dir() {
        // Skip hidden files, because a Mac leaves `._NAME` files on a USB drive.
        let names = file_names(path)?
            .into_iter()
            .filter(|name| name.ends_with(PROOF_ENDING) && !name.starts_with('.'));
        proofs = names.map(|name| path.join(name)).collect();
    }
    let mut left = EDITIONS_BYTES_MAX;
    let mut take = |path: &Path, bytes_max: u64| {
        read(path, bytes_max.min(left)).inspect(|bytes| left -= bytes.len() as u64)
    };
    let mut all = Vec::new();
    for proof in proofs {
        let stem = proof.file_stem().unwrap_or_default().to_string_lossy();
        let [sheets, differences] = [SHEETS_ENDING, DIFFERENCES_ENDING].map(|ending| {
            let beside = proof.with_file_name(format!("{stem}{ending}"));
            (sheets == Sheets::Read && beside.exists()).then(|| take(&beside, EDITIONS_BYTES_MAX))
        });
        all.push(EditionFiles {
            proof: text(take(&proof, PROOF_BYTES_MAX)?),
            sheets: sheets.transpose()?,
            differences: differences.transpose()?,
        });
    }
    all.sort_by_key(|one| one.sheets.is_none());
    Ok(all)
}

fn read_part(folder: &Path, name: &str, bytes_max: u64) -> Result<Vec<u8>, Failure> {
    let path = folder.join(name);
    if path.exists() {
        return read(&path, bytes_max);
    }
    let advice = if is_set(folder) {
        "take a complete copy"
    } else {
        "name the folder that `exam publish --out` wrote. A closing is checked by `exam verify`"
    };
    Err(not_proved(folder, format!("{name} is missing; {advice}")))
}

/// Reads a regular file of at most `bytes_max`. Anything else is refused, because an untrusted folder may have a pipe
/// or a link to a device under any name.
pub(crate) fn read(path: &Path, bytes_max: u64) -> Result<Vec<u8>, Failure> {
    let failed = |error| Failure::Other(printable(&Failure::file(path, &error).to_string()));
    let metadata = path.metadata().map_err(failed)?;
    if !metadata.is_file() {
        return Err(not_proved(path, "it is no plain file"));
    }
    if metadata.len() > bytes_max {
        return Err(not_proved(
            path,
            format!(
                "it has {} bytes, and at most {bytes_max} are read",
                metadata.len()
            ),
        ));
    }
    let mut bytes = Vec::with_capacity(metadata.len() as usize);
    File::open(path)
        .and_then(|file| file.take(bytes_max).read_to_end(&mut bytes))
        .map_err(failed)?;
    Ok(bytes)
}

/// Decodes bytes as UTF-8. Invalid bytes are replaced, so the text then fails its hash check.
pub(super) fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}

pub(crate) fn file_names(folder: &Path) -> Result<Vec<String>, Failure> {
    let entries = std::fs::read_dir(folder).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let entries = entries.map_err(|error| Failure::file(folder, &error))?;
    let mut names: Vec<_> = entries
        .iter()
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .collect();
    names.sort();
    Ok(names)
}

/// Checks that `folder` can receive a new publication. Call it before approving, because an approval cannot be undone.
pub(crate) fn check_unused(folder: &Path) -> Result<(), Failure> {
    check_place(folder)?;
    if is_set(folder) {
        return Err(Failure::Usage(format!(
            "{} has another publication, which is never written over; name a new folder. Nothing was approved",
            folder.display()
        )));
    }
    Ok(())
}

/// Fails if `folder` is a file, or contains a closing's files of candidates' names. The folder will go to an outside
/// auditor, who must not get those names.
fn check_place(folder: &Path) -> Result<(), Failure> {
    if folder.exists() && !folder.is_dir() {
        return Err(Failure::Usage(format!(
            "{} is a file; give --out a folder",
            folder.display()
        )));
    }
    for place in [folder.to_owned(), folder.join(names::SHEETS)] {
        if place.is_dir()
            && file_names(&place)?
                .iter()
                .any(|name| name.ends_with(NAMES_ENDING))
        {
            return Err(Failure::Usage(format!(
                "{} has the candidates' names, which the auditor must not get; name a new folder",
                place.display()
            )));
        }
    }
    Ok(())
}

/// Writes the set's missing files, except the signed proof. It writes nothing if the folder has any file of another
/// publication.
pub(super) fn write_unsigned(folder: &Path, files: &SignedFiles, results: &[u8]) -> Result<(), Failure> {
    check_place(folder)?;
    check_same_root(folder, files)?;
    let parts = [
        (names::DECISIONS, files.decisions.as_bytes()),
        (names::KEYS, files.keys.as_bytes()),
        (names::MARKS, files.marks.as_bytes()),
        (names::RESULTS, results),
    ];
    let (held, missing): (Vec<_>, Vec<_>) = parts
        .into_iter()
        .partition(|(name, _)| folder.join(name).exists());
    for (name, bytes) in held {
        check_same(&folder.join(name), bytes)?;
    }
    std::fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
    missing
        .into_iter()
        .try_for_each(|(name, bytes)| create(&folder.join(name), bytes))
}

/// Writes the signed proof. Call it last, so that a folder with a proof is complete. An existing proof is kept, because
/// it may have observers' signatures.
pub(super) fn write_proof(folder: &Path, files: &SignedFiles) -> Result<(), Failure> {
    let path = folder.join(names::PROOF);
    if path.exists() {
        Ok(())
    } else {
        create(&path, files.proof.as_bytes())
    }
}

fn check_same_root(folder: &Path, files: &SignedFiles) -> Result<(), Failure> {
    let path = folder.join(names::PROOF);
    if !path.exists() {
        return Ok(());
    }
    let parse = |text: &str| {
        let file = ProofFile::parse(text)?;
        Checkpoint::parse(&file.note).map(|checkpoint| (checkpoint, file))
    };
    let (own, own_file) = parse(&files.proof).map_err(|why| not_proved(&path, why))?;
    let (held, held_file) =
        parse(&text(read(&path, PROOF_BYTES_MAX)?)).map_err(|why| left_alone(&path, why))?;
    let has_own_signature = own_file
        .note
        .lines()
        .all(|line| held_file.note.lines().any(|held| held == line));
    if held.origin != own.origin {
        let why = "has another publication, which is never written over; name a new folder";
        Err(Failure::Usage(format!("{} {why}", folder.display())))
    } else if held.root != own.root {
        Err(not_proved(
            &path,
            "it has the same number as the main server's publication, and another root. Keep it, and tell the board's auditor",
        ))
    } else if !has_own_signature || (&held_file.extra, &held_file.path) != (&own_file.extra, &own_file.path) {
        Err(left_alone(
            &path,
            "it is not the file that the main server signed",
        ))
    } else {
        Ok(())
    }
}

/// Checks that the existing file at `path` has the same lines as `bytes`, ignoring line endings.
pub(super) fn check_same(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    if lines(&read(path, FILE_BYTES_MAX)?).eq(lines(bytes)) {
        return Ok(());
    }
    Err(left_alone(path, "it is of another publication, or was altered"))
}

/// Iterates over the non-empty lines, without their line endings.
pub(super) fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split(|byte| *byte == b'\n')
        .map(<[u8]>::trim_ascii_end)
        .filter(|line| !line.is_empty())
}

/// Writes a new file with mode 0600. It gets its final name only once it is complete, and never replaces an existing
/// file.
pub(super) fn create(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let write = || {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
        let mut file = NamedTempFile::new_in(folder.unwrap_or(Path::new(".")))?;
        file.write_all(bytes)?;
        file.as_file().sync_all()?;
        file.persist_noclobber(path).map_err(|error| error.error)?;
        store::whole_file::sync_parent(path)
    };
    write().map_err(|error| Failure::file(path, &error))
}

fn left_alone(path: &Path, why: impl Display) -> Failure {
    not_proved(
        path,
        format!("{why}. It may be evidence, and was left as it is; write to another place"),
    )
}

pub(super) fn not_proved(path: &Path, why: impl Display) -> Failure {
    Failure::NotProved(printable(&format!("{}: {why}", path.display())))
}

//! Installs a file into the library. It is the only way in, for both uploads and imports from a USB drive. A refused
//! file changes nothing.
//!
//! Installing takes a lock on the folder, so `import` can run while the server is running.

use std::{
    cmp::Ordering,
    fs::{self, File},
    io::{self, Read as _},
    path::Path,
};

use portal_format::{
    ExamFile, FileName,
    signed_file::{FILE_BYTES_MAX, Revision},
};
use protocol::time::Instant;
use store::whole_file;

use super::{Library, catalogue::Exam, opened::Opened};
use crate::{
    data::if_present,
    disk::{Claim, Disk},
    lock::lock,
};

/// The temporary name to which a file from a USB drive is copied before it is installed.
const IMPORT_FILE: &str = "import.new";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Installed {
    Now,
    /// The portal already had an intact copy of the file.
    Before,
}

/// Why a file was not installed. The message does not name the file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum InstallError {
    #[error(transparent)]
    File(#[from] portal_format::Error),
    #[error("it is older than the one that this portal has")]
    Older,
    #[error("it does not fit publication {0}, which this portal has; a publication is never replaced")]
    Inconsistent(u32),
    #[error("it would take back publication {0}, which is live")]
    TakesBack(u32),
    #[error(
        "it lacks notices or details of the board that this portal shows; post those notices again, and save the board's details again"
    )]
    LacksNotices,
    #[error(
        "it lacks {0} of the certificates that this portal shows, so the main server was restored; wait until that has issued them again, or delete the portal's file to give them up"
    )]
    LacksCertificates(u32),
    #[error("it has more than {} GiB", FILE_BYTES_MAX >> 30)]
    TooLarge,
    #[error("the upload has {0} bytes so far; begin again at offset 0")]
    Offset(u64),
    #[error("it cannot be stored: {0}")]
    Io(#[from] io::Error),
}

impl Library {
    /// Verifies `staged` and moves it into the library; it must be on the same file system. The caller removes it if it
    /// was not moved.
    pub(crate) fn install(
        &self,
        staged: &Path,
        name: &FileName,
        now: Instant,
    ) -> Result<Installed, InstallError> {
        let _locked = self.lock_folder()?;
        self.install_locked(staged, name, now)
    }

    /// Copies `source` into the library from any location, unless it is refused or already installed.
    pub(crate) fn import(
        &self,
        source: &Path,
        name: &FileName,
        disk: &Disk,
        now: Instant,
    ) -> Result<Installed, InstallError> {
        let _locked = self.lock_folder()?;
        if self.judge(source, name, now)? == Installed::Before {
            if_present(fs::remove_file(self.mark_path(name)))?;
            return Ok(Installed::Before);
        }
        let staged = self.folder.join(IMPORT_FILE);
        let copy = || {
            let source = File::open(source)?;
            let bytes = source.metadata()?.len();
            disk.admit(Claim::File(bytes), bytes)?;
            io::copy(&mut source.take(bytes), &mut File::create_new(&staged)?)?;
            self.install_locked(&staged, name, now)
        };
        let installed = copy();
        if_present(fs::remove_file(&staged))?;
        installed
    }

    fn lock_folder(&self) -> io::Result<File> {
        self.data.create_folder(&self.folder)?;
        let folder = File::open(&self.folder)?;
        folder.lock()?;
        // Remove the temporary file that a killed import may have left.
        if_present(fs::remove_file(self.folder.join(IMPORT_FILE)))?;
        Ok(folder)
    }

    fn install_locked(
        &self,
        staged: &Path,
        name: &FileName,
        now: Instant,
    ) -> Result<Installed, InstallError> {
        let (installed, path) = (self.judge(staged, name, now)?, self.path(name));
        if installed == Installed::Now {
            self.remove_lost_test(staged, name)?;
            self.data.chown_to_owner(staged)?;
            File::open(staged)?.sync_all()?;
            fs::rename(staged, &path)?;
        }
        if_present(fs::remove_file(self.mark_path(name)))?;
        whole_file::sync_parent(&path)?;
        self.refresh()?;
        Ok(installed)
    }

    /// Empties a test's folder if the codes at `staged` do not continue the stored ones. The centre has then lost what
    /// the folder has, and the new codes could open it to other people. The centre sends all other files next.
    fn remove_lost_test(&self, staged: &Path, name: &FileName) -> Result<(), InstallError> {
        let FileName::Exam(exam, ExamFile::Codes) = name else {
            return Ok(());
        };
        let Opened::Codes(new) = Opened::new(File::open(staged)?, name, &self.board_key)? else {
            return Ok(());
        };
        let (lineage, catalogue) = (new.lineage()?, self.catalogue());
        let held = catalogue.exams.get(exam);
        if lineage.is_empty() || held.is_some_and(|held| continues(&lineage, held)) {
            return Ok(());
        }
        for other in self.versions()?.keys() {
            if other != name && matches!(other, FileName::Exam(of, _) if of == exam) {
                if_present(fs::remove_file(self.path(other)))?;
                if_present(fs::remove_file(self.mark_path(other)))?;
            }
        }
        Ok(whole_file::sync_parent(&self.path(name))?)
    }

    /// Verifies the file at `path`, and returns what installing it would do, without installing it.
    fn judge(&self, path: &Path, name: &FileName, now: Instant) -> Result<Installed, InstallError> {
        let file = File::open(path)?;
        if file.metadata()?.len() > FILE_BYTES_MAX {
            return Err(InstallError::TooLarge);
        }
        let new = Opened::new(file, name, &self.board_key)?;
        new.check_whole()?;
        self.refresh()?;
        let held = lock(&self.held)
            .get(name)
            .and_then(|one| one.opened.as_ref().ok().cloned());
        let age = held
            .as_ref()
            .map(|held| new.file().revision().cmp(&held.file().revision()));
        if age == Some(Ordering::Less) {
            return Err(InstallError::Older);
        }
        if let Opened::Board(board, _) = &new
            && board.notices_revision < self.catalogue().board.notices_revision
        {
            return Err(InstallError::LacksNotices);
        }
        if let (Opened::Completions(new), Some(Opened::Completions(held))) = (&new, &held)
            && new.head.count < held.head.count
        {
            return Err(InstallError::LacksCertificates(held.head.count - new.head.count));
        }
        if let FileName::Exam(exam, _) = name
            && let Some(exam) = self.catalogue().exams.get(exam)
        {
            fits(&new, exam, now)?;
        }
        let is_held = age == Some(Ordering::Equal) && held.is_some_and(|held| held.check_whole().is_ok());
        Ok(if is_held {
            Installed::Before
        } else {
            Installed::Now
        })
    }
}

fn fits(new: &Opened, exam: &Exam, now: Instant) -> Result<(), InstallError> {
    if is_of_lost_test(new, exam) {
        return Err(InstallError::Older);
    }
    match new {
        Opened::Publication(new) => match exam
            .publications
            .iter()
            .find(|(_, held)| !new.is_consistent_with(held))
        {
            Some((number, _)) => Err(InstallError::Inconsistent(*number)),
            None => Ok(()),
        },
        Opened::Schedule(new) => {
            let stays = |number: &u32| {
                new.rounds
                    .get(number)
                    .is_some_and(|round| round.timing.live_at <= now)
            };
            let lost = exam
                .live(now)
                .map(|live| live.number())
                .find(|number| !stays(number));
            lost.map_or(Ok(()), |number| Err(InstallError::TakesBack(number)))
        }
        Opened::Board(..) | Opened::Codes(_) | Opened::Marks(_) | Opened::Completions(_) => Ok(()),
    }
}

/// Whether new codes with this lineage belong to the stored test.
fn continues(lineage: &[Revision], held: &Exam) -> bool {
    let Some(codes) = &held.codes else { return false };
    match codes.lineage() {
        // Version 0.8.0 sent no lineage. But a test's files are never older than its closing, and a publication's
        // revision never changes.
        Ok(own) if own.is_empty() => {
            let mut publications = held.publications.values();
            lineage
                .first()
                .is_some_and(|closed| *closed <= codes.file().revision())
                && publications.all(|one| lineage.contains(&one.file().revision()))
        }
        Ok(own) => lineage.starts_with(&own),
        Err(_) => false,
    }
}

/// Whether a file was made for a test that the stored codes have replaced. A USB drive may still have such files.
fn is_of_lost_test(new: &Opened, exam: &Exam) -> bool {
    let Some(codes) = &exam.codes else { return false };
    let (lineage, revision) = (codes.lineage().unwrap_or_default(), new.file().revision());
    !lineage.is_empty()
        && match new {
            Opened::Publication(_) => !lineage.contains(&revision),
            Opened::Schedule(_) => revision < codes.file().revision(),
            Opened::Board(..) | Opened::Codes(_) | Opened::Marks(_) | Opened::Completions(_) => false,
        }
}

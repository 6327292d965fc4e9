//! Stores objections on the portal's disk: one encrypted list per candidate and exam, and its evidence files. All calls
//! block.
//!
//! [`Objections::change`] returns only once the change would survive a power cut. It writes evidence before the list
//! that refers to it, and removes evidence only after writing the list that no longer does.

mod changes;
mod partial_file;
mod recovery;
pub(crate) mod rules;

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::{Path, PathBuf},
    sync::{Mutex, MutexGuard},
};

use exams::portal::{Evidence, EvidenceKind};
use portal_format::{
    RecordKey, is_exam_name,
    objections::{LIST_BYTES_MAX, ListEntry, PromisedFile, evidence_path, list_path, lists_folder},
    wire::{PAGE_BYTES, Page, SealedList},
};
use protocol::{hash::Hash, ids::CandidateId};
use store::whole_file;

use self::{changes::Changes, partial_file::PartialFile};
use crate::{
    api::{EVIDENCE_CHUNK_BYTES, Refusal},
    data::{DataDirectory, each_name, if_present},
    disk::{Claim, Disk},
    error::Error,
    lock::lock,
};

/// The suffix after the candidate number in the file name of a list that could not be decrypted.
pub(crate) const DAMAGED: &str = ".damaged-";

const LOCKS: usize = 256;
const LISTS_PER_PAGE_MAX: usize = 4096;

pub(crate) struct Objections {
    data: DataDirectory,
    disk: Disk,
    /// Lock striping: a candidate's number selects the lock that guards their files.
    locks: [Mutex<()>; LOCKS],
    /// The folders whose directory entries this process has already synced.
    durable: Mutex<BTreeSet<PathBuf>>,
    changes: Changes,
}

/// The owner of an objection list, with their encryption key. `exam` comes from a signed file's name, so it is safe in
/// a path.
#[derive(Clone, Copy)]
pub(crate) struct Owner<'a> {
    pub(crate) exam: &'a str,
    pub(crate) candidate: CandidateId,
    pub(crate) key: &'a RecordKey,
}

impl Objections {
    /// Opens the store. `epoch` must differ from that of every earlier process, so that old cursors are not trusted.
    pub(crate) fn open(data: &DataDirectory, disk: Disk, epoch: u64) -> io::Result<Self> {
        let exams = exams_in(&lists_folder(&data.0))?;
        for exam in &exams {
            // A killed process may have renamed a list without syncing the folder. Make it durable before its owner
            // sees it.
            if let Err(error) = whole_file::sync_parent(&list_path(&data.0, exam, CandidateId(0))) {
                tracing::warn!(exam, %error, "the folder of objections cannot be synced");
            }
        }
        Ok(Self {
            data: data.clone(),
            disk,
            locks: [const { Mutex::new(()) }; LOCKS],
            durable: Mutex::default(),
            changes: Changes::new(epoch, exams),
        })
    }

    /// Returns all of the owner's objections, including withdrawn ones.
    pub(crate) fn list(&self, owner: Owner<'_>) -> Result<Vec<ListEntry>, Error> {
        let sealed = if_present(fs::read(self.list_path(owner)))?;
        let opened = sealed.map(|sealed| owner.key.open_entries(&sealed));
        Ok(opened.transpose()?.unwrap_or_default())
    }

    /// Applies `rule` to the owner's list, and stores the result durably. `file` is the content of the evidence that
    /// `rule` may add.
    pub(crate) fn change<T>(
        &self,
        owner: Owner<'_>,
        file: Option<&[u8]>,
        rule: impl FnOnce(&mut Vec<ListEntry>) -> Result<T, Refusal>,
    ) -> Result<T, Error> {
        let _locked = self.lock(owner.candidate);
        self.change_locked(owner, file, rule)
    }

    /// Stores a chunk of the evidence file that an objection has announced with the hash `blake3`. Returns how many of
    /// its bytes have been received. The last chunk attaches the file to its objections.
    pub(crate) fn receive(
        &self,
        owner: Owner<'_>,
        blake3: Hash,
        offset: usize,
        chunk: &[u8],
    ) -> Result<usize, Error> {
        let _locked = self.lock(owner.candidate);
        let list = self.list(owner)?;
        let is_meant = |file: &PromisedFile| file.blake3 == blake3;
        let Some(promised) = list.iter().filter_map(ListEntry::awaited).find(is_meant) else {
            let arrived = list
                .iter()
                .filter_map(|one| one.promised)
                .find(is_meant)
                .ok_or(Refusal::NotFound)?;
            // The file is already complete, so the sender must have missed the last reply. Sync the list, as for any
            // repeated request.
            return self.change_locked(owner, None, |_| Ok(arrived.bytes as usize));
        };
        let (path, bytes) = (self.partial_path(owner, promised), promised.bytes as usize);
        let partial = PartialFile::open(&path, owner.key, bytes)?;
        if chunk.is_empty() || offset != partial.received() {
            return Ok(partial.received());
        }
        let expected = EVIDENCE_CHUNK_BYTES.min(bytes - offset);
        if chunk.len() != expected {
            return Err(Error::invalid(format!(
                "the chunk at offset {offset} must have {expected} bytes"
            )));
        }
        if offset + expected < bytes {
            self.disk.admit(Claim::Evidence, expected as u64)?;
            self.create_parent(&path)?;
            partial.append(chunk)?;
            return Ok(offset + expected);
        }
        let Some(file) = partial.finish(chunk)? else {
            if_present(fs::remove_file(&path))?;
            return Ok(0);
        };
        if Hash::blake3(&file) != blake3 {
            if_present(fs::remove_file(&path))?;
            return Err(Error::invalid(
                "this is not the file that the objection promised; send that file from offset 0",
            ));
        }
        let evidence = evidence_for(owner.key, &file)?;
        self.change_locked(owner, Some(&file), |list| {
            rules::attach(list, promised, evidence);
            Ok(bytes)
        })
    }

    fn lock(&self, candidate: CandidateId) -> MutexGuard<'_, ()> {
        lock(&self.locks[candidate.0 as usize % LOCKS])
    }

    fn change_locked<T>(
        &self,
        owner: Owner<'_>,
        file: Option<&[u8]>,
        rule: impl FnOnce(&mut Vec<ListEntry>) -> Result<T, Refusal>,
    ) -> Result<T, Error> {
        let path = self.list_path(owner);
        let stored = if_present(fs::read(&path))?;
        let opened = stored
            .as_ref()
            .and_then(|sealed| owner.key.open_entries(sealed).ok());
        let damaged = stored.filter(|_| opened.is_none());
        let before = opened.unwrap_or_default();
        let mut after = before.clone();
        let outcome = rule(&mut after)?;
        if after == before {
            // Nothing changed, but sync anyway: the request that stored the list may have failed between its rename and
            // its sync.
            self.create_parent(&path)?;
            whole_file::sync_parent(&path)?;
            return Ok(outcome);
        }
        let sealed = owner.key.seal_entries(&after)?;
        if sealed.len() > LIST_BYTES_MAX {
            return Err(Refusal::TooMany.into());
        }
        self.disk.admit(Claim::List, sealed.len() as u64)?;
        if let Some(damaged) = damaged {
            self.set_aside(owner, &damaged)?;
        }
        let (had, has) = (evidence_of(&before), evidence_of(&after));
        if let Some((id, file)) = has.difference(&had).next().zip(file) {
            self.disk.admit(Claim::Evidence, file.len() as u64)?;
            self.write(&self.evidence_path(owner, *id), &owner.key.seal_evidence(file)?)?;
        }
        let written = self.write(&path, &sealed);
        // Record the change even on error, because the failure may have come after the rename.
        self.changes.note(owner.exam, owner.candidate);
        match written {
            Ok(()) => self.remove_unused(owner, &before, &after),
            Err(_) if self.list(owner).is_ok_and(|list| list == before) => {
                self.remove_unused(owner, &after, &before);
            }
            Err(_) => {}
        }
        written?;
        Ok(outcome)
    }

    /// Returns the current change cursor of each exam that has objections.
    pub(crate) fn cursors(&self) -> BTreeMap<String, String> {
        self.changes.cursors()
    }

    /// Returns the next page of encrypted lists after candidate `after`, limited to those changed since the cursor
    /// `since`. An unreadable list fails the whole page, because the centre would otherwise move its cursor past it.
    pub(crate) fn page(
        &self,
        exam: &str,
        since: Option<&str>,
        after: Option<CandidateId>,
    ) -> io::Result<Page> {
        let changed = since.and_then(|cursor| self.changes.since(exam, cursor));
        let candidates = changed.map_or_else(|| self.next_on_disk(exam, after), Ok)?;
        let (mut page, mut bytes) = (Page::default(), 0);
        for candidate in candidates.into_iter().filter(|one| Some(*one) > after) {
            let read = if_present(fs::read(list_path(&self.data.0, exam, candidate)));
            let named =
                |error: io::Error| io::Error::other(format!("the objections of {candidate}: {error}"));
            if let Some(sealed) = read.map_err(named)? {
                bytes += sealed.len();
                page.lists.push(SealedList::new(candidate, &sealed));
            }
            if bytes >= PAGE_BYTES {
                break;
            }
        }
        Ok(page)
    }

    /// Returns an evidence file, still encrypted, or `None` if it does not exist.
    pub(crate) fn evidence(
        &self,
        exam: &str,
        candidate: CandidateId,
        id: Hash,
    ) -> io::Result<Option<Vec<u8>>> {
        if_present(fs::read(evidence_path(&self.data.0, exam, candidate, id)))
    }

    fn next_on_disk(&self, exam: &str, after: Option<CandidateId>) -> io::Result<BTreeSet<CandidateId>> {
        let mut next = BTreeSet::new();
        each_name(&lists_folder(&self.data.0).join(exam), |name| {
            next.extend(name.parse::<CandidateId>().ok().filter(|one| Some(*one) > after));
            if next.len() > LISTS_PER_PAGE_MAX {
                next.pop_last();
            }
            Ok(())
        })?;
        Ok(next)
    }

    /// Saves an undecryptable list under another name for diagnosis, so that the candidate can object again. The centre
    /// keeps what it has already collected.
    fn set_aside(&self, owner: Owner<'_>, damaged: &[u8]) -> io::Result<()> {
        let name = format!(
            "{}{DAMAGED}{}",
            owner.candidate,
            &Hash::blake3(damaged).to_string()[..8]
        );
        let aside = self.list_path(owner).with_file_name(name);
        self.write(&aside, damaged)?;
        tracing::error!(path = %aside.display(), "a candidate's objections do not open, and were set aside; check the disk");
        Ok(())
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        self.create_parent(path)?;
        whole_file::replace(path, bytes).inspect_err(|_| {
            // Remove the half-written temporary file to free its space. If this fails, the next write removes it.
            let _ = fs::remove_file(path.with_added_extension("new"));
        })
    }

    fn create_parent(&self, path: &Path) -> io::Result<()> {
        let mut durable = lock(&self.durable);
        if let Some(folder) = path
            .parent()
            .filter(|one| !durable.contains(*one) || !one.is_dir())
        {
            self.data.create_folder(folder)?;
            durable.insert(folder.into());
        }
        Ok(())
    }

    /// Removes the evidence and unfinished uploads that only the `discarded` version of a list refers to, and the
    /// `stored` version does not.
    fn remove_unused(&self, owner: Owner<'_>, discarded: &[ListEntry], stored: &[ListEntry]) {
        let paths = |list: &[ListEntry]| -> BTreeSet<PathBuf> {
            let whole = evidence_of(list)
                .into_iter()
                .map(|id| self.evidence_path(owner, id));
            let awaited = list.iter().filter_map(ListEntry::awaited);
            whole
                .chain(awaited.map(|file| self.partial_path(owner, file)))
                .collect()
        };
        for path in &paths(discarded) - &paths(stored) {
            if let Err(error) = if_present(fs::remove_file(path)) {
                tracing::warn!(%error, "evidence that is no longer needed cannot be removed");
            }
        }
    }

    /// Returns the path of an unfinished upload. Its name is a keyed hash, like that of complete evidence. `export`
    /// skips it, because the name has a dot.
    fn partial_path(&self, owner: Owner<'_>, file: PromisedFile) -> PathBuf {
        self.evidence_path(owner, owner.key.evidence_id(&file.blake3.0))
            .with_added_extension("part")
    }

    fn list_path(&self, owner: Owner<'_>) -> PathBuf {
        list_path(&self.data.0, owner.exam, owner.candidate)
    }

    fn evidence_path(&self, owner: Owner<'_>, id: Hash) -> PathBuf {
        evidence_path(&self.data.0, owner.exam, owner.candidate, id)
    }
}

/// Returns the sorted names of the exams that have a subfolder in `folder`.
pub(crate) fn exams_in(folder: &Path) -> io::Result<Vec<String>> {
    let mut exams = Vec::new();
    each_name(folder, |name| {
        if is_exam_name(name) && folder.join(name).is_dir() {
            exams.push(name.to_owned());
        }
        Ok(())
    })?;
    exams.sort();
    Ok(exams)
}

/// Builds the [`Evidence`] for a file whose size has already been checked. Refuses anything but PDF, JPEG and PNG.
pub(crate) fn evidence_for(key: &RecordKey, file: &[u8]) -> Result<Evidence, Refusal> {
    Ok(Evidence {
        kind: EvidenceKind::of(file).ok_or(Refusal::EvidenceKind)?,
        id: key.evidence_id(file),
        bytes: u32::try_from(file.len()).map_err(|_| Refusal::TooLarge)?,
    })
}

fn evidence_of(list: &[ListEntry]) -> BTreeSet<Hash> {
    let earlier = list.iter().flat_map(|one| &one.earlier_evidence).copied();
    list.iter()
        .filter_map(|one| Some(one.objection.evidence?.id))
        .chain(earlier)
        .collect()
}

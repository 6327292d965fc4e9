//! Carries files to an offline portal on a USB drive, and objections back. The drive may be unplugged at any moment,
//! and its contents are untrusted.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{ErrorKind, Write},
    path::{Path, PathBuf},
};

use bytes::Bytes;
use ops_api::publish::{
    objections::{ImportEvidence, ImportObjections, ObjectionsImported},
    portal::{ExportPortalFile, ListPortalFiles},
};
use portal_format::{
    FileName, is_exam_name,
    objections::{LIST_BYTES_MAX, evidence_folder, evidence_path, list_path, lists_folder},
    wire::{PAGE_BYTES, Page, SealedList},
};
use protocol::{hash::Hash, ids::CandidateId};
use store::whole_file::sync_parent;

use super::view;
use crate::{
    client::{self, Client},
    failure::Failure,
    output::Output,
    publish::publications::folder::{file_names, read},
};

/// The maximum size of an encrypted evidence file, which is a little larger than the original.
const EVIDENCE_BYTES_MAX: u64 = 2 * exams::portal::EVIDENCE_BYTES_MAX as u64;
const NOT_FOUND: u16 = 404;

/// Writes all portal files to `folder`, in the order in which the centre lists them. A drive that is unplugged midway
/// then never has a schedule without its publications.
pub(super) async fn export(folder: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let files = client.call(ListPortalFiles {}).await?;
    // Do not create the parents: if they are missing, the drive is not mounted.
    match fs::create_dir(folder) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists && folder.is_dir() => Ok(()),
        made => made.and_then(|()| sync_parent(folder)),
    }
    .map_err(|error| Failure::file(folder, &error))?;
    for file in &files {
        let name = file.name.parse::<FileName>();
        let name = name.map_err(|error| Failure::Other(error.to_string()))?;
        let work = async {
            let file = name.to_string();
            let mut response = client.download(ExportPortalFile { file }).await?;
            write_whole(folder, &name, async || client::piece(&mut response).await).await
        };
        output.spin(&format!("writing {name}"), work).await?;
    }
    output.show(&files, |files| {
        let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
        names.join("\n")
    })?;
    output.note(&format!(
        "these files are in {}. Eject the USB drive, and run this at the portal: pariksha-portal import DIR",
        folder.display()
    ));
    Ok(())
}

/// Writes a file that gets its final name only once it is complete and synced. It has the default permissions, because
/// the portal that reads it runs as another user.
pub(super) async fn write_whole(
    folder: &Path,
    name: &FileName,
    mut next_piece: impl AsyncFnMut() -> Result<Option<Bytes>, Failure>,
) -> Result<(), Failure> {
    let path = folder.join(name.to_string());
    let beside = folder.join(format!(".{name}.part"));
    let failed = |error| Failure::file(&path, &error);
    // Remove any leftover from an earlier attempt instead of writing into it, because it may be a link.
    let _ = fs::remove_file(&beside);
    let written = async {
        let mut file = File::create_new(&beside).map_err(failed)?;
        while let Some(piece) = next_piece().await? {
            file.write_all(&piece).map_err(failed)?;
        }
        file.sync_all()
            .and_then(|()| fs::rename(&beside, &path))
            .and_then(|()| sync_parent(&path))
            .map_err(failed)
    };
    written.await.inspect_err(|_| {
        let _ = fs::remove_file(&beside);
    })
}

pub(super) async fn collect(root: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let mut exams = BTreeMap::new();
    for (exam, candidates) in lists(root)? {
        let send = async |page: Page| {
            let body = serde_json::to_vec(&page).map_err(|error| Failure::Other(error.to_string()))?;
            let (exam, body) = (exam.clone(), body.into());
            client.call(ImportObjections { exam, body }).await
        };
        let work = send_lists((root, &exam), &candidates, send, output);
        let done = match output.spin(&format!("collecting from {exam}"), work).await {
            // If the centre does not know this exam, go on with the other exams.
            Err(Failure::Refused(problem)) if problem.status == NOT_FOUND => {
                output.warn(&problem.detail);
                ObjectionsImported {
                    unreadable: candidates,
                    ..ObjectionsImported::default()
                }
            }
            done => done?,
        };
        if let Err(failure) = output
            .spin(
                &format!("collecting evidence from {exam}"),
                send_evidence(root, &exam, client),
            )
            .await
        {
            output.warn(&format!(
                "some evidence of exam {exam} is only on the portal and on this drive: {failure}"
            ));
        }
        exams.insert(exam, done);
    }
    output.show(&exams, view::collected)?;
    match exams.values().map(|done| done.unreadable.len()).sum() {
        0 => Ok(()),
        count => Err(Failure::UnreadableLists(count)),
    }
}

/// Uploads an exam's evidence files. It continues after a damaged file, and returns the first failure.
async fn send_evidence(root: &Path, exam: &str, client: &Client) -> Result<(), Failure> {
    let (folder, mut outcome) = (evidence_folder(root).join(exam), Ok(()));
    for name in if folder.is_dir() {
        file_names(&folder)?
    } else {
        Vec::new()
    } {
        let Some((Ok(candidate), Ok(id))) = name
            .split_once('-')
            .map(|(number, id)| (number.parse(), id.parse::<Hash>()))
        else {
            continue;
        };
        let sent = match read(&folder.join(&name), EVIDENCE_BYTES_MAX) {
            Ok(sealed) => match client
                .call(ImportEvidence {
                    exam: exam.into(),
                    candidate,
                    id: id.to_string(),
                    body: sealed.into(),
                })
                .await
            {
                Err(Failure::Refused(problem)) if problem.status != NOT_FOUND => {
                    Err(Failure::Refused(problem))
                }
                Err(failure) => return Err(failure),
                Ok(()) => Ok(()),
            },
            Err(failure) => Err(failure),
        };
        outcome = outcome.and(sent);
    }
    outcome
}

/// Returns each exam on the drive, with the sorted numbers of the candidates who have a file of objections. Other
/// files, such as the `._NAME` that a Mac leaves, are skipped.
pub(super) fn lists(root: &Path) -> Result<Vec<(String, Vec<CandidateId>)>, Failure> {
    let folder = lists_folder(root);
    if !folder.is_dir() {
        file_names(root)?;
        return Err(Failure::Usage(format!(
            "{} has no folder `objections`; name the folder that `pariksha-portal export` wrote",
            root.display()
        )));
    }
    let mut exams = file_names(&folder)?;
    exams.retain(|exam| is_exam_name(exam) && folder.join(exam).is_dir());
    let number = |name: &String| {
        name.parse()
            .ok()
            .filter(|id: &CandidateId| id.to_string() == *name)
    };
    let list = |exam: String| {
        let mut candidates: Vec<_> = file_names(&folder.join(&exam))?
            .iter()
            .filter_map(number)
            .collect();
        candidates.sort_unstable();
        Ok((exam, candidates))
    };
    exams.into_iter().map(list).collect()
}

/// Uploads the candidates' lists of objections, with one page in memory at a time. An unreadable file is recorded in
/// the result, and does not block the others.
pub(super) async fn send_lists(
    (root, exam): (&Path, &str),
    candidates: &[CandidateId],
    mut send: impl AsyncFnMut(Page) -> Result<ObjectionsImported, Failure>,
    output: &Output,
) -> Result<ObjectionsImported, Failure> {
    let (mut all, mut first_failure) = (ObjectionsImported::default(), None);
    let mut candidates = candidates.iter().copied();
    loop {
        let (mut page, mut bytes) = (Page::default(), 0);
        while bytes < PAGE_BYTES
            && let Some(candidate) = candidates.next()
        {
            match read(&list_path(root, exam, candidate), LIST_BYTES_MAX as u64) {
                Ok(sealed) => {
                    bytes += sealed.len();
                    page.lists.push(SealedList::new(candidate, &sealed));
                }
                Err(failure) => {
                    first_failure.get_or_insert(failure);
                    all.unreadable.push(candidate);
                }
            }
        }
        if page.lists.is_empty() {
            break;
        }
        let done = send(page).await?;
        all.new += done.new;
        all.known += done.known;
        all.unreadable.extend(done.unreadable);
    }
    if let Some(failure) = first_failure {
        output.warn(&failure.to_string());
    }
    all.unreadable.sort_unstable();
    Ok(all)
}

/// Reads the encrypted evidence file with this `id` from the drive, whichever candidate attached it.
pub(crate) fn read_evidence(root: &Path, exam: &str, id: Hash) -> Result<Vec<u8>, Failure> {
    let exam = exam.to_lowercase();
    let any = is_exam_name(&exam).then(|| evidence_path(root, &exam, CandidateId(0), id));
    let find = |folder: &Path| -> Option<PathBuf> {
        let ending = format!("-{id}");
        let mut names = file_names(folder).ok()?.into_iter();
        let name = names.find(|name| name.ends_with(&ending) && !name.starts_with('.'))?;
        Some(folder.join(name))
    };
    let Some(path) = any.as_deref().and_then(Path::parent).and_then(find) else {
        file_names(root)?;
        return Err(Failure::Other(format!(
            "{} does not have this evidence of exam {exam}; name the folder that `pariksha-portal export` wrote, or export again",
            root.display()
        )));
    };
    read(&path, EVIDENCE_BYTES_MAX)
}

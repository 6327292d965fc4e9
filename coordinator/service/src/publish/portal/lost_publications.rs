//! Learns from the portals which publications the centre has lost in a restore, so that it does not sign their numbers
//! again, or call a publication live while a portal shows another.

use std::sync::PoisonError;

use portal_format::{ExamFile, FileName, signed_file::Revision, wire::Status};
use protocol::exam::ExamId;
use state::{Command, State, SubjectCommand, histories::HistoryCommand, portal::Portal};

use crate::{Service, ServiceError, publish::results};

/// Remembers a portal's files, and records those of its publications that the centre lacks. One person can invite
/// any server, so the word of a portal that is not approved counts only until it is removed.
pub(super) async fn note(service: &Service, portal: &Portal, status: &Status) {
    let (all, url) = (&service.caches.portal_files, &portal.url);
    all.lock()
        .unwrap_or_else(PoisonError::into_inner)
        .insert(url.clone(), status.files.clone());
    if !service.centre.read(|state| state.may_serve(portal)) {
        return;
    }
    // Each exam's highest number comes first, and covers its others.
    for name in status.files.keys().rev() {
        let FileName::Exam(exam, ExamFile::Publication(number)) = name else {
            continue;
        };
        let exam = ExamId::of(exam);
        if service
            .centre
            .read(|state| state.is_unnoted_publication(exam, *number))
        {
            let note = SubjectCommand::Histories(HistoryCommand::NoteLostPublication(exam, *number));
            if let Err(error) = service
                .centre
                .propose("coordinator", Command::Subject(note))
                .await
            {
                tracing::debug!(portal = url, %name, %error, "a lost publication is not noted yet");
                return;
            }
        }
    }
}

/// Returns what to do if a portal's file, which has the revision `held`, is another publication than the centre has
/// signed under that number.
pub(super) fn conflict(state: &State, name: &FileName, held: Revision) -> Option<String> {
    let FileName::Exam(exam, ExamFile::Publication(number)) = name else {
        return None;
    };
    let mut all = state.publications(ExamId::of(exam));
    let own = all.find(|one| one.value.number == *number)?;
    (results::asked_at(&own.value) != held).then(|| {
        format!(
            "another publication {number} of exam {exam} than this main server has signed. Tell the board's auditor; then move {name} and that exam's later publications out of the portal's folder `files`"
        )
    })
}

/// Refuses to schedule a publication while a portal has another in its place, or in that of an earlier one.
pub(super) fn require_no_conflict(service: &Service, exam: ExamId, number: u32) -> Result<(), ServiceError> {
    let all = &service.caches.portal_files;
    let all = all.lock().unwrap_or_else(PoisonError::into_inner).clone();
    let is_meant = |name: &FileName| matches!(name, FileName::Exam(of, ExamFile::Publication(other)) if ExamId::of(of) == exam && *other <= number);
    let why = service.centre.read(|state| {
        state.portal_board().portals.iter().find_map(|portal| {
            let mut files = all.get(&portal.url)?.iter().filter(|(name, _)| is_meant(name));
            let why = files.find_map(|(name, held)| conflict(state, name, *held))?;
            Some(format!(
                "nothing was scheduled: the portal {} has {why}",
                portal.url
            ))
        })
    });
    why.map_or(Ok(()), |why| Err(ServiceError::conflict(why)))
}

//! Keeps a restored centre from signing a publication's number that a lost history has used.

use std::sync::PoisonError;

use portal_format::{ExamFile, FileName};
use protocol::exam::ExamId;

use crate::Service;

/// The words by which a publication's note admits that its number was signed before.
const REPLACES_LOST: &str = "replaces a lost publication";

/// Returns why the exam's next number cannot be signed. If no copy of the lost publication is left, officers may use the
/// number again under a note that says so, because both approve the note and the public reads it.
pub(super) fn refusal(service: &Service, exam: ExamId, note: &str) -> Option<String> {
    let heard = &service.caches.portal_files;
    let heard = heard.lock().unwrap_or_else(PoisonError::into_inner).clone();
    service.centre.read(|state| {
        let (name, next) = (&state.exam(exam)?.name, state.next_publication(exam));
        let portals = state.portal_board().portals;
        let files = portals.iter().filter_map(|one| heard.get(&one.url)).flatten();
        let numbers = files.filter_map(|(file, _)| match file {
            FileName::Exam(of, ExamFile::Publication(number)) if of == name => Some(*number),
            _ => None,
        });
        let lost = numbers.chain(state.lost_publication(exam)).max()?;
        let is_admitted = note.to_lowercase().contains(REPLACES_LOST);
        (lost >= next && state.test(exam).is_none() && !is_admitted).then(|| {
            format!(
                "a portal has publication {lost} of this exam, which this main server has lost, so the number {next} is used. Take that publication back from the auditor's set. Only if nobody has a copy, publish with a note that has the words “{REPLACES_LOST}”"
            )
        })
    })
}

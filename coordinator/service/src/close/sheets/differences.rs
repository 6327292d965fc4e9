//! Stores the list of differences (changes made after the exam opened) that an edition signs. It is stored as bytes, so
//! that a restored centre can re-import it from the board's copy, like the sheets.

use bytes::Bytes;
use exams::{
    difference::{self, Difference},
    edition::Edition,
};
use protocol::{exam::ExamId, hash::Hash};
use state::{
    closings::{ClosingCommand, PART_BYTES_MAX},
    differences::{Arrival, Recorded},
};

use super::{BY, SheetError, Sheets};

impl Sheets {
    /// Encodes the list of differences that `edition` is to sign. The result is empty if there are none. Blocks the
    /// thread.
    pub(super) fn list_to_sign(&self, exam: ExamId, edition: &Edition) -> Vec<u8> {
        let all = if edition.exception.is_some() {
            self.admitted_differences(exam, edition)
        } else {
            let numbers = self
                .centre
                .read(|state| state.differences_of_edition(exam, edition.number));
            crate::close::differences::before_closing(self.centre.clone(), exam, numbers)
        };
        if all.is_empty() {
            return Vec::new();
        }
        let context = format!("{} {}", exam.0, edition.number);
        let salt = self.cluster_key.mac("pariksha differences salt v1", &context);
        difference::write_list(Hash(salt.into()), all)
    }

    /// Returns the changes that arrived after the closing and would begin to count if the edition `exception` were
    /// signed. Blocks the thread.
    pub(crate) fn admitted_differences(&self, exam: ExamId, exception: &Edition) -> Vec<Difference> {
        let bases = [None, Some(exception)].map(|next| self.bases(exam, next));
        let admitted = |Recorded { difference, record }| {
            let ((log, sequence), sitting, candidate) = (record?, difference.sitting?, difference.candidate?);
            let [before, after] = bases.each_ref().map(|bases| {
                let basis = bases.get(&sitting);
                basis.is_some_and(|basis| basis.admits_at((&log, sequence), candidate, difference.at))
            });
            (after && !before).then_some(difference)
        };
        let late = crate::close::differences::all_pages(self.centre.clone(), (exam, Arrival::AfterClosing));
        late.flatten().filter_map(admitted).collect()
    }

    /// Iterates over the parts of an edition's stored list of differences. Fetching a part may block on the disk.
    pub(crate) fn stored_list(&self, exam: ExamId, number: u32) -> impl Iterator<Item = Vec<u8>> + use<> {
        let (centre, mut offset) = (self.centre.clone(), 0);
        std::iter::from_fn(move || {
            let part =
                centre.read(|state| state.differences_part(exam, number, offset).map(<[u8]>::to_vec))?;
            offset += part.len() as u64;
            Some(part)
        })
    }

    /// Replaces an unsigned edition's stored list of differences with `bytes`, from the byte `offset` on.
    pub(crate) async fn store_list(
        &self,
        (exam, number): (ExamId, u32),
        mut offset: u64,
        bytes: &[u8],
    ) -> Result<(), SheetError> {
        for part in bytes.chunks(PART_BYTES_MAX) {
            let command =
                ClosingCommand::WriteDifferences(exam, number, offset, Bytes::copy_from_slice(part));
            self.propose(BY, command).await?;
            offset += part.len() as u64;
        }
        Ok(())
    }
}

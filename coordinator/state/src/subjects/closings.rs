//! Closed exams and their answer sheets, in numbered [`Edition`]s.
//!
//! An edition takes three steps, because its sheets are too many for one command. First, two officers' approval freezes
//! the registrations and each log's head (its latest position). Then the leader computes the sheets and writes them in
//! parts. Finally the leader signs the edition; only then do its sheets count, and its papers' answer keys become
//! readable. A closing never causes frames to be refused: frames beyond the frozen heads are stored but do not count.

mod adoption;
mod checks;
mod command;
#[cfg(test)]
mod golden;

use std::collections::BTreeMap;

use bytes::Bytes;
use exams::{
    edition::{Edition, Heads, UndeliveredSite},
    sheet::{Identity, Sheet, SheetAttempt},
};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, Revision, SittingId},
    merge::MergedAttempt,
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

pub use self::command::{ClosingCommand, NewException, Signature};
#[cfg(test)]
pub(crate) use self::golden::{PAST_SITTING, golden};
use crate::{
    state::State,
    storage::{
        any_table::tables,
        paged_table::{PagedTable, Paging},
        row::{Number, Offset},
        table::Table,
    },
};

/// The maximum total size in bytes of the parts in one [`ClosingCommand::Write`].
pub const SHEETS_BYTES_PER_COMMAND_MAX: usize = 512 * 1024;

/// The maximum size in bytes of one part. A sheet with long essays is split into several parts, as is a long list of
/// differences.
pub const PART_BYTES_MAX: usize = 128 * 1024;

/// An exam, the edition's number, the candidate, and the part's index.
type PartKey = ((ExamId, Offset), (CandidateId, Offset));

tables! {
    pub(crate) struct Closings {
        editions: Table<(ExamId, Offset), EditionRow> = Table::new(82_u8),
        parts: PagedTable<PartKey, (Bytes, bool)> = PagedTable::new(83_u8),
        /// For each sitting, the exam and number of the edition that closes it.
        sittings: Table<SittingId, (ExamId, u32)> = Table::new(84_u8),
        /// For each exam, the highest edition number whose existence a node has proved after a restore from backup.
        lost: Table<ExamId, u32> = Table::new(85_u8),
        /// The sittings planned outside any exam that an exam is now adopting. They stay here while their candidates
        /// are being registered in it.
        adopting: Table<SittingId, ExamId> = Table::new(86_u8),
        /// When the centre was last restored from a backup, or recovered from one coordinator's disk.
        restored: Table<(), Instant> = Table::new(91_u8),
        /// For each edition in format 2, the sites that had not delivered all answers when it was approved. An edition
        /// without a row here has format 1.
        undelivered: Table<(ExamId, Offset), Vec<UndeliveredSite>> = Table::new(150_u8),
        /// For each edition in format 2, the exam's title and the board's and districts' names at its approval.
        labels: PagedTable<(ExamId, Offset), EditionLabels> = PagedTable::with_paging(221_u8, Paging::PAPERS),
        /// The list of differences that each closing signs, in parts keyed by their byte offset.
        differences: PagedTable<((ExamId, Offset), Number), Bytes> = PagedTable::with_paging(204_u8, Paging::BLOB_CHUNKS),
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct EditionRow {
    /// The edition as the officers approved it.
    pub edition: Edition,
    /// The edition's progress. Only an exam's last edition can be unsigned.
    pub stage: Stage,
    /// The number of commands that have written to the edition. The signer passes it back, so that a signature covers
    /// exactly what the signer read.
    pub writes: u64,
    candidates: RoaringBitmap,
}

/// The texts in an edition's manifest that a single person can change. They are frozen at the approval, because the
/// signature comes only after all sheets are written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditionLabels {
    pub title: String,
    pub board: String,
    pub districts: BTreeMap<DistrictId, String>,
}

/// The progress of an edition towards its signature.
#[numbered::numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    /// The leader is computing its sheets.
    Writing = 0,
    /// The edition was lost in a restore from backup, and is being recovered from the board's copy. Its sheets must
    /// match the signed file for observers, which this variant contains.
    TakingBack(String) = 1,
    /// The edition is signed, so its sheets count. The revision is that of its notice in the feed.
    Signed(Signature, Revision) = 2,
}

/// A piece of a [`StoredSheet`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetPart {
    candidate: CandidateId,
    index: u32,
    bytes: Bytes,
    is_last: bool,
}

/// An answer sheet as stored: a [`Sheet`] and its [`Identity`], each as one line of JSON, separated by a newline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredSheet(Bytes);

impl EditionRow {
    /// Returns the signature, or `None` while the edition is unsigned and its sheets do not count.
    pub fn signature(&self) -> Option<&Signature> {
        match &self.stage {
            Stage::Signed(signature, _) => Some(signature),
            Stage::Writing | Stage::TakingBack(_) => None,
        }
    }

    /// Returns the candidates whose sheets are written so far, in ascending order.
    pub fn candidates(&self) -> impl Iterator<Item = CandidateId> {
        self.candidates.iter().map(CandidateId)
    }

    pub fn has(&self, candidate: CandidateId) -> bool {
        self.candidates.contains(candidate.0)
    }

    pub fn sheet_count(&self) -> u64 {
        self.candidates.len()
    }
}

impl SheetPart {
    /// Returns an upper bound on the bytes that this part adds to a command.
    pub fn size(&self) -> usize {
        self.bytes.len() + 16
    }
}

impl StoredSheet {
    pub fn new(sheet: &Sheet, identity: &Identity) -> Self {
        let lines = [serde_json::to_vec(sheet), serde_json::to_vec(identity)];
        let [sheet, identity] =
            lines.map(|line| line.expect("JSON can write their maps' keys, which are numbers"));
        Self::from_lines(&sheet, &identity)
    }

    /// Joins two already encoded lines, which must have no line endings.
    pub fn from_lines(sheet: &[u8], identity: &[u8]) -> Self {
        Self([sheet, b"\n", identity].concat().into())
    }

    /// Returns the sheet's line, which is its leaf in the edition's hash tree, and the identity's line.
    pub fn lines(&self) -> (&[u8], &[u8]) {
        let end = self.0.iter().rposition(|byte| *byte == b'\n').unwrap_or_default();
        (&self.0[..end], self.0.get(end + 1..).unwrap_or_default())
    }

    /// Parses the sheet. This never fails for a signed edition, because every sheet is parsed before signing.
    pub fn sheet(&self) -> Result<Sheet, serde_json::Error> {
        serde_json::from_slice(self.lines().0)
    }

    /// Parses the identity. Like [`Self::sheet`], it never fails for a signed edition.
    pub fn identity(&self) -> Result<Identity, serde_json::Error> {
        serde_json::from_slice(self.lines().1)
    }

    /// Splits the sheet into the parts that [`ClosingCommand::Write`] carries.
    pub fn parts(&self, candidate: CandidateId) -> impl Iterator<Item = SheetPart> + use<> {
        let whole = self.0.clone();
        (0..whole.len())
            .step_by(PART_BYTES_MAX)
            .zip(0..)
            .map(move |(from, index)| {
                let to = whole.len().min(from + PART_BYTES_MAX);
                SheetPart {
                    candidate,
                    index,
                    bytes: whole.slice(from..to),
                    is_last: to == whole.len(),
                }
            })
    }
}

impl State {
    /// An exam's editions, the oldest first. An open exam has none.
    pub fn editions(&self, exam: ExamId) -> impl DoubleEndedIterator<Item = &EditionRow> {
        let all = &self.subjects.closings.editions;
        all.range((exam, Offset(0))..=(exam, Offset(u32::MAX)))
            .map(|(_, row)| row)
    }

    /// Whether any exam or test was ever closed.
    pub fn has_closed_exam(&self) -> bool {
        self.subjects.closings.editions.values().next().is_some()
    }

    pub fn edition(&self, exam: ExamId, number: u32) -> Option<&EditionRow> {
        self.subjects.closings.editions.get(&(exam, Offset(number)))
    }

    /// Returns an edition's format (1 or 2), and the sites that it lists as undelivered. Both were fixed when it was
    /// approved. An edition in format 2 that signs a scale is written as format 3.
    pub fn edition_format(&self, exam: ExamId, number: u32) -> (u16, &[UndeliveredSite]) {
        let undelivered = self.subjects.closings.undelivered.get(&(exam, Offset(number)));
        undelivered.map_or((1, &[]), |sites| (2, sites))
    }

    /// Returns the exam's title and the board's and districts' names as they were when an edition was approved. For an
    /// edition that is not yet approved or has format 1, returns the current ones.
    pub fn edition_labels(&self, exam: ExamId, number: u32) -> Option<EditionLabels> {
        let approved = self.subjects.closings.labels.get(&(exam, Offset(number)));
        approved.cloned().or_else(|| {
            let settings = &self.exam(exam)?.settings;
            Some(EditionLabels {
                title: settings.title.clone(),
                board: settings.board.clone(),
                districts: self.districts().map(|(id, row)| (id, row.name.clone())).collect(),
            })
        })
    }

    /// Returns the sites that have not delivered all answers of a closed sitting of the exam, or of one that is being
    /// closed.
    pub fn undelivered_in_closed(&self, exam: ExamId) -> Vec<UndeliveredSite> {
        let closed = self
            .originals_in(exam)
            .filter(|one| self.closing_of(one.id).is_some());
        closed.flat_map(|one| self.undelivered_sites(one)).collect()
    }

    /// Returns the format that an edition or publication gets if it is approved now. One that needs a newer format
    /// gets that instead.
    pub fn current_format(&self) -> u16 {
        if self.tracks_deliveries() { 2 } else { 1 }
    }

    pub fn all_editions(&self) -> impl Iterator<Item = (ExamId, &EditionRow)> {
        self.subjects
            .closings
            .editions
            .iter()
            .map(|((exam, _), row)| (*exam, row))
    }

    /// Returns the feed revision of the newest signed edition among the closed sittings whose attempts are in memory.
    pub fn newest_loaded_closing(&self) -> Option<Revision> {
        let closed = self.attempts.loaded().filter(|id| self.is_closed(*id));
        let editions = closed
            .filter_map(|id| self.sitting(id)?.exam())
            .flat_map(|exam| self.editions(exam));
        let revisions = editions.filter_map(|row| match row.stage {
            Stage::Signed(_, revision) => Some(revision),
            Stage::Writing | Stage::TakingBack(_) => None,
        });
        revisions.max()
    }

    /// Returns the number of the newest edition that was lost in a restore from backup, as proved by a node. `None` if
    /// none is known to be missing.
    pub fn lost_edition(&self, exam: ExamId) -> Option<u32> {
        let held = self
            .editions(exam)
            .filter(|row| row.signature().is_some())
            .count();
        self.subjects
            .closings
            .lost
            .get(&exam)
            .copied()
            .filter(|lost| *lost as usize > held)
    }

    /// Returns [`Self::lost_edition`] if that must be taken back before the exam can go on. A test is closed again
    /// instead, because its examiner has no copy of the sheets, and no observer has their root.
    pub fn edition_to_take_back(&self, exam: ExamId) -> Option<u32> {
        self.lost_edition(exam)
            .filter(|_| self.level() < 13 || self.test(exam).is_none())
    }

    /// Returns [`Self::edition_to_take_back`] for each exam that has one. The exam itself may be lost too.
    pub fn lost_editions(&self) -> impl Iterator<Item = (ExamId, u32)> {
        let noted = self.subjects.closings.lost.iter();
        noted.filter_map(|(exam, _)| Some((*exam, self.edition_to_take_back(*exam)?)))
    }

    /// Returns when the centre was last restored or recovered. It may lack editions that were signed before then.
    pub fn restored_at(&self) -> Option<Instant> {
        self.subjects.closings.restored.get(&()).copied()
    }

    /// Returns the edition that closes a sitting, whether or not it is signed yet.
    pub fn closing_of(&self, sitting: SittingId) -> Option<&EditionRow> {
        let (exam, number) = self.subjects.closings.sittings.get(&sitting)?;
        self.edition(*exam, *number)
    }

    /// Whether a signed edition closes this sitting, so that its answer sheets count instead of its attempts.
    pub fn is_closed(&self, sitting: SittingId) -> bool {
        self.closing_of(sitting)
            .is_some_and(|row| row.signature().is_some())
    }

    /// The sittings of an exam that its next closing would close.
    pub fn unclosed_sittings(&self, exam: ExamId) -> impl Iterator<Item = &Sitting> {
        self.sittings_in(Some(exam))
            .filter(move |one| self.closing_of(one.id).is_none())
    }

    /// Reassembles a candidate's sheet in one edition from its parts. Returns `None` if a part is missing.
    pub fn sheet_in(&self, exam: ExamId, number: u32, id: CandidateId) -> Option<StoredSheet> {
        let part = |index| {
            self.subjects
                .closings
                .parts
                .get(&((exam, Offset(number)), (id, Offset(index))))
        };
        let mut whole = Vec::new();
        for index in 0.. {
            match part(index)? {
                (only, true) if index == 0 => return Some(StoredSheet(only.clone())),
                (bytes, is_last) => {
                    whole.extend_from_slice(bytes);
                    if *is_last {
                        break;
                    }
                }
            }
        }
        Some(StoredSheet(whole.into()))
    }

    /// Returns the part of an edition's list of differences that begins at byte `offset`, or `None` at the end of the
    /// list.
    pub fn differences_part(&self, exam: ExamId, number: u32, offset: u64) -> Option<&[u8]> {
        let key = ((exam, Offset(number)), Number(offset));
        Some(self.subjects.closings.differences.get(&key)?)
    }

    /// Returns the candidate's sheet that counts, which is the one in the newest signed edition that has a sheet for
    /// them.
    pub fn sheet(&self, exam: ExamId, id: CandidateId) -> Option<StoredSheet> {
        let row = self
            .editions(exam)
            .rfind(|row| row.signature().is_some() && row.candidates.contains(id.0))?;
        self.sheet_in(exam, row.edition.number, id)
    }

    /// Returns every candidate who has a sheet in a signed edition, in ascending order.
    pub fn sheet_holders(&self, exam: ExamId) -> Vec<CandidateId> {
        let signed = self.editions(exam).filter(|row| row.signature().is_some());
        let all = signed.fold(RoaringBitmap::new(), |all, row| all | &row.candidates);
        all.into_iter().map(CandidateId).collect()
    }

    /// Returns an attempt as it appears on the candidate's current answer sheet.
    pub fn sheet_attempt(&self, key: AttemptKey) -> Option<SheetAttempt> {
        let exam = self.sitting(key.sitting)?.exam()?;
        let sheet = self.sheet(exam, key.candidate)?.sheet().ok()?;
        sheet.attempts.into_iter().find(|one| one.sitting == key.sitting)
    }

    /// Returns [`Self::sheet_attempt`] converted for scoring, which costs several allocations per item.
    pub(crate) fn attempt_on_sheet(&self, key: AttemptKey) -> Option<MergedAttempt> {
        Some(self.sheet_attempt(key)?.merged(self.sitting(key.sitting)?.paper))
    }

    /// Returns the root hash of the exam's newest signed edition.
    pub fn sheets_root(&self, exam: ExamId) -> Option<Hash> {
        self.editions(exam)
            .rev()
            .find_map(EditionRow::signature)
            .map(|signature| signature.root)
    }

    /// Returns the watermarks of the logs that have records of a sitting for which `is_wanted` returns `true`.
    pub fn heads_of(&self, is_wanted: impl Fn(SittingId) -> bool) -> Heads {
        let logs = self
            .ledger
            .folded
            .iter()
            .filter(|(_, held)| held.sittings().any(&is_wanted));
        Heads(logs.map(|(log, _)| (*log, self.watermark(log))).collect())
    }
}

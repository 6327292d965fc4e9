//! Closed exams and their answer sheets, in numbered [`Edition`]s.
//!
//! An edition takes three steps, because its sheets are too many for one command. Two officers' approval freezes the registrations and
//! the logs' heads. The leader computes the sheets and writes them in parts. Its signature ends the edition, and only then do its sheets
//! count and its papers' keys open. Frames are never refused: those beyond the heads only count for nothing.

mod adoption;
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

/// The bytes of the parts in one [`ClosingCommand::Write`].
pub const SHEETS_BYTES_PER_COMMAND_MAX: usize = 512 * 1024;

/// A sheet with long essays has several parts, and so has a long list of differences.
pub const PART_BYTES_MAX: usize = 128 * 1024;

/// An exam, the edition's number, the candidate, and the part's index.
type PartKey = ((ExamId, Offset), (CandidateId, Offset));

tables! {
    pub(crate) struct Closings {
        editions: Table<(ExamId, Offset), EditionRow> = Table::new(82_u8),
        parts: PagedTable<PartKey, (Bytes, bool)> = PagedTable::new(83_u8),
        /// The edition that closes each sitting.
        sittings: Table<SittingId, (ExamId, u32)> = Table::new(84_u8),
        /// The highest edition that nodes have shown to a restored centre.
        lost: Table<ExamId, u32> = Table::new(85_u8),
        /// Sittings by batch whose candidates are being registered in an exam.
        adopting: Table<SittingId, ExamId> = Table::new(86_u8),
        /// When the centre was last made from a backup, or from one coordinator's disk.
        restored: Table<(), Instant> = Table::new(91_u8),
        /// The editions in format 2, each with the sites that had not delivered when it was approved.
        undelivered: Table<(ExamId, Offset), Vec<UndeliveredSite>> = Table::new(150_u8),
        /// The editions in format 2, each with the labels that it was approved with.
        labels: Table<(ExamId, Offset), EditionLabels> = Table::new(221_u8),
        /// The list of differences that each closing signs, by the offset of each part.
        differences: PagedTable<((ExamId, Offset), Number), Bytes> = PagedTable::with_paging(204_u8, Paging::BLOB_CHUNKS),
    }
}

/// An edition, and how far it is.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct EditionRow {
    /// What was approved.
    pub edition: Edition,
    /// Only the last edition of an exam can be unsigned.
    pub stage: Stage,
    /// Counts the commands that wrote to it, so that a signature covers exactly what was read.
    pub writes: u64,
    candidates: RoaringBitmap,
}

/// The texts of a manifest that one person can change. The approval fixes them, because the signature comes only after all sheets are written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditionLabels {
    /// The exam's title.
    pub title: String,
    /// The board's name.
    pub board: String,
    /// The names of all districts.
    pub districts: BTreeMap<DistrictId, String>,
}

/// How far an edition is.
#[numbered::numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    /// The leader is computing its sheets.
    Writing = 0,
    /// It was signed before this centre was restored. Its sheets come from the board's copy, and must fit this observer's file.
    TakingBack(String) = 1,
    /// Its sheets count. The revision is its place in the feed.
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

/// The line of a [`Sheet`], a line end, and the line of its [`Identity`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredSheet(Bytes);

impl EditionRow {
    /// `None` while its sheets do not count yet.
    pub fn signature(&self) -> Option<&Signature> {
        match &self.stage {
            Stage::Signed(signature, _) => Some(signature),
            Stage::Writing | Stage::TakingBack(_) => None,
        }
    }

    /// Whose sheets it has so far, in ascending order.
    pub fn candidates(&self) -> impl Iterator<Item = CandidateId> {
        self.candidates.iter().map(CandidateId)
    }

    /// Whether it has this candidate's sheet.
    pub fn has(&self, candidate: CandidateId) -> bool {
        self.candidates.contains(candidate.0)
    }

    /// How many sheets it has so far.
    pub fn sheet_count(&self) -> u64 {
        self.candidates.len()
    }
}

impl SheetPart {
    /// What it adds to a command, at most.
    pub fn size(&self) -> usize {
        self.bytes.len() + 16
    }
}

impl StoredSheet {
    /// Writes each as its line of JSON.
    pub fn new(sheet: &Sheet, identity: &Identity) -> Self {
        let lines = [serde_json::to_vec(sheet), serde_json::to_vec(identity)];
        let [sheet, identity] =
            lines.map(|line| line.expect("JSON can write their maps' keys, which are numbers"));
        Self::from_lines(&sheet, &identity)
    }

    /// From two lines without line ends.
    pub fn from_lines(sheet: &[u8], identity: &[u8]) -> Self {
        Self([sheet, b"\n", identity].concat().into())
    }

    /// The sheet's line, which is its leaf, and the identity's.
    pub fn lines(&self) -> (&[u8], &[u8]) {
        let end = self.0.iter().rposition(|byte| *byte == b'\n').unwrap_or_default();
        (&self.0[..end], self.0.get(end + 1..).unwrap_or_default())
    }

    /// Never fails for a signed edition: each sheet is parsed before the signature.
    pub fn sheet(&self) -> Result<Sheet, serde_json::Error> {
        serde_json::from_slice(self.lines().0)
    }

    /// As [`Self::sheet`].
    pub fn identity(&self) -> Result<Identity, serde_json::Error> {
        serde_json::from_slice(self.lines().1)
    }

    /// As commands carry it.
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

    /// The edition with this number.
    pub fn edition(&self, exam: ExamId, number: u32) -> Option<&EditionRow> {
        self.subjects.closings.editions.get(&(exam, Offset(number)))
    }

    /// The format in which an edition is to be written, and the sites that it signs as undelivered. Its approval has fixed both.
    pub fn edition_format(&self, exam: ExamId, number: u32) -> (u16, &[UndeliveredSite]) {
        let undelivered = self.subjects.closings.undelivered.get(&(exam, Offset(number)));
        undelivered.map_or((1, &[]), |sites| (2, sites))
    }

    /// The labels that an edition was approved with. An edition that is not approved yet, or has format 1, gets the present ones.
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

    /// The sites that have not delivered a sitting of the exam that is closed, or is being closed.
    pub fn undelivered_in_closed(&self, exam: ExamId) -> Vec<UndeliveredSite> {
        let closed = self
            .originals_in(exam)
            .filter(|one| self.closing_of(one.id).is_some());
        closed.flat_map(|one| self.undelivered_sites(one)).collect()
    }

    /// The format of the editions and publications that are approved now.
    pub fn current_format(&self) -> u16 {
        if self.tracks_deliveries() { 2 } else { 1 }
    }

    /// The editions of all exams.
    pub fn all_editions(&self) -> impl Iterator<Item = (ExamId, &EditionRow)> {
        self.subjects
            .closings
            .editions
            .iter()
            .map(|((exam, _), row)| (*exam, row))
    }

    /// The number of an edition that nodes know of and this centre lacks.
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

    /// [`Self::lost_edition`] of each exam that has one. The exam itself may be lost too.
    pub fn lost_editions(&self) -> impl Iterator<Item = (ExamId, u32)> {
        let noted = self.subjects.closings.lost.iter();
        noted.filter_map(|(exam, _)| Some((*exam, self.lost_edition(*exam)?)))
    }

    /// When the centre was last restored or recovered. It may lack editions from before that.
    pub fn restored_at(&self) -> Option<Instant> {
        self.subjects.closings.restored.get(&()).copied()
    }

    /// The edition that closes a sitting, signed or not.
    pub fn closing_of(&self, sitting: SittingId) -> Option<&EditionRow> {
        let (exam, number) = self.subjects.closings.sittings.get(&sitting)?;
        self.edition(*exam, *number)
    }

    /// Whether a sitting's answer sheets count in place of its attempts.
    pub fn is_closed(&self, sitting: SittingId) -> bool {
        self.closing_of(sitting)
            .is_some_and(|row| row.signature().is_some())
    }

    /// The sittings of an exam that its next closing would close.
    pub fn unclosed_sittings(&self, exam: ExamId) -> impl Iterator<Item = &Sitting> {
        self.sittings_in(Some(exam))
            .filter(move |one| self.closing_of(one.id).is_none())
    }

    /// A candidate's sheet in one edition.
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

    /// The part of an edition's list of differences that begins at this byte; `None` at the list's end.
    pub fn differences_part(&self, exam: ExamId, number: u32, offset: u64) -> Option<&[u8]> {
        let key = ((exam, Offset(number)), Number(offset));
        Some(self.subjects.closings.differences.get(&key)?)
    }

    /// The sheet that counts: that of the newest signed edition which has one.
    pub fn sheet(&self, exam: ExamId, id: CandidateId) -> Option<StoredSheet> {
        let row = self
            .editions(exam)
            .rfind(|row| row.signature().is_some() && row.candidates.contains(id.0))?;
        self.sheet_in(exam, row.edition.number, id)
    }

    /// Everybody who has a sheet that counts, in ascending order.
    pub fn sheet_holders(&self, exam: ExamId) -> Vec<CandidateId> {
        let signed = self.editions(exam).filter(|row| row.signature().is_some());
        let all = signed.fold(RoaringBitmap::new(), |all, row| all | &row.candidates);
        all.into_iter().map(CandidateId).collect()
    }

    /// An attempt as the sheet that counts has it.
    pub fn sheet_attempt(&self, key: AttemptKey) -> Option<SheetAttempt> {
        let exam = self.sitting(key.sitting)?.exam()?;
        let sheet = self.sheet(exam, key.candidate)?.sheet().ok()?;
        sheet.attempts.into_iter().find(|one| one.sitting == key.sitting)
    }

    /// [`Self::sheet_attempt`] in the form that scoring takes, which costs several allocations for each item.
    pub(crate) fn attempt_on_sheet(&self, key: AttemptKey) -> Option<MergedAttempt> {
        Some(self.sheet_attempt(key)?.merged(self.sitting(key.sitting)?.paper))
    }

    /// The root of the newest signed edition.
    pub fn sheets_root(&self, exam: ExamId) -> Option<Hash> {
        self.editions(exam)
            .rev()
            .find_map(EditionRow::signature)
            .map(|signature| signature.root)
    }

    /// How far the logs are held that have records of these sittings.
    pub fn heads_of(&self, is_wanted: impl Fn(SittingId) -> bool) -> Heads {
        let logs = self
            .ledger
            .folded
            .iter()
            .filter(|(_, held)| held.sittings().any(&is_wanted));
        Heads(logs.map(|(log, _)| (*log, self.watermark(log))).collect())
    }
}

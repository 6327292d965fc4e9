//! Queries on papers, and on officers' decisions about them.

use protocol::{
    hash::Hash,
    ids::{KeyVersion, PaperId, PaperRef},
    time::Instant,
};

use crate::{
    model::rejection::Rejection,
    state::State,
    tables::registry::{
        AnswerKeyRow, ApprovalRow, AuthorisedRow, OfficerRow, PaperRow, ScheduleRow, WithdrawalRow,
    },
};

impl State {
    /// Returns the number and version that the next publication of `paper` will get, or of a new paper if `None`. The
    /// paper must be sealed under that reference.
    pub fn next_paper(&self, paper: Option<PaperId>) -> Result<PaperRef, Rejection> {
        self.registry.next_paper(paper)
    }

    pub fn paper(&self, paper: PaperRef) -> Option<&PaperRow> {
        self.registry.papers.get(&paper)
    }

    /// Every published version of every paper, by number and then by version. It reads no row from the disk.
    pub fn paper_refs(&self) -> impl Iterator<Item = PaperRef> {
        self.registry.paper_index.blobs.keys().copied()
    }

    /// Like [`Self::paper_refs`] with their rows, which loads the papers of all years.
    pub fn papers(&self) -> impl Iterator<Item = (PaperRef, &PaperRow)> {
        self.registry.papers.range(..).map(|(paper, row)| (*paper, row))
    }

    /// Returns the hash of a paper's sealed bytes, without loading its row.
    pub fn blob_of(&self, paper: PaperRef) -> Option<Hash> {
        self.registry.paper_index.blobs.get(&paper).copied()
    }

    pub fn answer_key(&self, paper: PaperRef, version: KeyVersion) -> Option<&AnswerKeyRow> {
        self.registry.answer_keys.get(&(paper, version))
    }

    pub fn is_released(&self, paper: PaperRef) -> bool {
        self.registry.releases.contains(&paper)
    }

    pub fn released_at(&self, paper: PaperRef) -> Option<Instant> {
        Some(self.registry.releases.get(&paper)?.at)
    }

    /// Returns all officers, including removed ones.
    pub fn officers(&self) -> impl Iterator<Item = &OfficerRow> {
        self.registry.consent.officers.values()
    }

    /// Returns the stored first approvals that await a second officer, including any that have lapsed.
    pub fn approvals(&self) -> impl Iterator<Item = &ApprovalRow> {
        self.registry.consent.approvals.values()
    }

    pub fn authorised(&self, paper: PaperRef) -> Option<&AuthorisedRow> {
        self.registry.consent.authorised.get(&paper)
    }

    pub fn schedule(&self, paper: PaperRef) -> Option<&ScheduleRow> {
        self.registry.consent.schedules.get(&paper)
    }

    pub fn withdrawal(&self, paper: PaperRef) -> Option<&WithdrawalRow> {
        self.registry.consent.withdrawals.get(&paper)
    }

    /// Whether any paper was withdrawn. Only then are `PlanPastWithdrawn` and `EnrolPastWithdrawn` needed; a
    /// coordinator of level 0 would stop at either.
    pub fn has_withdrawals(&self) -> bool {
        self.registry.consent.withdrawals.iter().next().is_some()
    }

    /// Returns the papers that are authorised or scheduled for release by `now`, and are neither released nor
    /// withdrawn. It leaves out the papers of sittings by batch, whose release the proposer refuses.
    pub fn due_releases(&self, now: Instant) -> Vec<PaperRef> {
        let is_due = |paper: &PaperRef| {
            (self.authorised(*paper).is_some() || self.schedule(*paper).is_some_and(|row| row.at <= now))
                && self.withdrawal(*paper).is_none()
                && !self.is_paper_by_batch(*paper)
        };
        let unreleased = self.registry.paper_index.unreleased.iter();
        unreleased.copied().filter(is_due).collect()
    }

    /// Returns the papers that do not yet have the check value by which their key is recognised.
    pub fn unchecked_papers(&self) -> Vec<PaperRef> {
        self.registry.paper_index.unchecked.iter().copied().collect()
    }
}

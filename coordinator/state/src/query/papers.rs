//! Queries on papers, and on officers' decisions about them.

use protocol::{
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

    /// Every published version of every paper, by number and then by version.
    pub fn papers(&self) -> impl Iterator<Item = (PaperRef, &PaperRow)> {
        self.registry.papers.iter().map(|(paper, row)| (*paper, row))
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
        let consent = &self.registry.consent;
        let scheduled = consent.schedules.iter().filter(|(_, row)| row.at <= now);
        let mut due: Vec<PaperRef> = scheduled.map(|(paper, _)| *paper).collect();
        due.extend(consent.authorised.iter().map(|(paper, _)| *paper));
        due.retain(|paper| {
            !self.is_released(*paper) && self.withdrawal(*paper).is_none() && !self.is_paper_by_batch(*paper)
        });
        due.sort_unstable();
        due.dedup();
        due
    }

    /// Returns the papers that do not yet have the check value by which their key is recognised.
    pub fn unchecked_papers(&self) -> Vec<PaperRef> {
        // Only a known paper gets a check value, so equal counts spare the scan of all years' papers.
        if self.registry.gates.checks.len() == self.registry.papers.len() {
            return Vec::new();
        }
        let papers = self.registry.papers.iter().map(|(paper, _)| *paper);
        papers
            .filter(|paper| !self.registry.gates.checks.contains(paper))
            .collect()
    }
}

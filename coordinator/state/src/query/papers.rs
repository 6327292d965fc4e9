//! Papers, and what officers decided about them.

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
    /// What the next publication of this paper (or of a new one) will be called: what a paper is sealed as.
    pub fn next_paper(&self, paper: Option<PaperId>) -> Result<PaperRef, Rejection> {
        self.registry.next_paper(paper)
    }

    /// The published paper of exactly this version, if there is one.
    pub fn paper(&self, paper: PaperRef) -> Option<&PaperRow> {
        self.registry.papers.get(&paper)
    }

    /// Every published version of every paper, by number and then by version.
    pub fn papers(&self) -> impl Iterator<Item = (PaperRef, &PaperRow)> {
        self.registry.papers.iter().map(|(paper, row)| (*paper, row))
    }

    /// A version of a paper's answer key.
    pub fn answer_key(&self, paper: PaperRef, version: KeyVersion) -> Option<&AnswerKeyRow> {
        self.registry.answer_keys.get(&(paper, version))
    }

    /// Whether a paper's key was given out.
    pub fn is_released(&self, paper: PaperRef) -> bool {
        self.registry.releases.contains(&paper)
    }

    /// When a paper's key went to the nodes.
    pub fn released_at(&self, paper: PaperRef) -> Option<Instant> {
        Some(self.registry.releases.get(&paper)?.at)
    }

    /// All officers, those that were removed included.
    pub fn officers(&self) -> impl Iterator<Item = &OfficerRow> {
        self.registry.consent.officers.values()
    }

    /// Approvals that wait for a second officer.
    pub fn approvals(&self) -> impl Iterator<Item = &ApprovalRow> {
        self.registry.consent.approvals.values()
    }

    /// Who decided that a paper may be released; `None` where nobody did.
    pub fn authorised(&self, paper: PaperRef) -> Option<&AuthorisedRow> {
        self.registry.consent.authorised.get(&paper)
    }

    /// When a paper is released by itself.
    pub fn schedule(&self, paper: PaperRef) -> Option<&ScheduleRow> {
        self.registry.consent.schedules.get(&paper)
    }

    /// Why a paper must not be sat any more.
    pub fn withdrawal(&self, paper: PaperRef) -> Option<&WithdrawalRow> {
        self.registry.consent.withdrawals.get(&paper)
    }

    /// Whether any paper was withdrawn. Coordinators of level 0 stop at the commands that look past the
    /// sittings of such papers, so these are given only then.
    pub fn has_withdrawals(&self) -> bool {
        self.registry.consent.withdrawals.iter().next().is_some()
    }

    /// Papers whose key is to be given out now and was not.
    pub fn due_releases(&self, now: Instant) -> Vec<PaperRef> {
        let consent = &self.registry.consent;
        let scheduled = consent.schedules.iter().filter(|(_, row)| row.at <= now);
        let mut due: Vec<PaperRef> = scheduled.map(|(paper, _)| *paper).collect();
        due.extend(consent.authorised.iter().map(|(paper, _)| *paper));
        due.retain(|paper| !self.is_released(*paper) && self.withdrawal(*paper).is_none());
        due.sort_unstable();
        due.dedup();
        due
    }

    /// Papers that have no check value yet.
    pub fn unchecked_papers(&self) -> Vec<PaperRef> {
        let papers = self.registry.papers.iter().map(|(paper, _)| *paper);
        papers
            .filter(|paper| !self.registry.gates.checks.contains(paper))
            .collect()
    }
}

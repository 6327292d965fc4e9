//! The acts that gave one officer all shares of a paper's key. [`crate::shares`] remembers each such paper.

use std::collections::BTreeSet;

use protocol::{audit::AuditOutcome, ids::PaperRef};

use crate::{
    model::{act::Act, effects::Changes, rejection::Rejection},
    state::State,
};

impl Act {
    /// Returns the paper, if this act gives one officer all shares of its key.
    pub(crate) fn dealt_openly(&self) -> Option<PaperRef> {
        match self {
            Self::Deal(paper) | Self::DealShares { paper, .. } => Some(*paper),
            _ => None,
        }
    }
}

impl State {
    /// Refuses to give one officer all key shares of an exam's paper, unless one officer may approve alone.
    pub(crate) fn check_open_dealing(&self, act: &Act) -> Result<(), Rejection> {
        let Some(paper) = act.dealt_openly().filter(|_| self.has_exams()) else {
            return Ok(());
        };
        let mut sittings = self.sittings_on(paper);
        match sittings.find_map(|one| one.exam_name()) {
            Some(exam) if self.takes_two(act) => Err(Rejection::NotPossible(format!(
                "paper {paper} belongs to exam {exam}, so no officer may get all its shares; name an account for each share"
            ))),
            Some(_) | None => Ok(()),
        }
    }

    /// Searches the audit log for papers whose key shares an earlier version gave all to one person. It runs once, when
    /// an upgrade reaches feature level 9.
    pub(crate) fn recall_open_dealings(&mut self, level_before: u16, changes: &mut Changes) {
        if level_before >= 9 || !self.has_exams() {
            return;
        }
        let lines = self.audit.lines.values().map(|line| line.outcome.as_str());
        let entries = self
            .audit_from(1)
            .filter(|entry| entry.outcome == AuditOutcome::Done);
        let texts = lines.chain(entries.map(|entry| entry.subject.as_str()));
        let papers: BTreeSet<PaperRef> = texts.filter_map(paper_dealt_in).collect();
        for paper in papers {
            self.note_open_dealing(paper, changes);
        }
    }
}

/// Extracts the paper from the audit text that released versions write for [`Act::Deal`] or [`Act::DealShares`]. Below
/// feature level 7, that text is embedded in the command's outcome.
fn paper_dealt_in(text: &str) -> Option<PaperRef> {
    let act = text.strip_prefix("Decided(Done { what: \"").unwrap_or(text);
    let words = act
        .trim_start_matches(|sign: char| sign.is_ascii_digit())
        .trim_start();
    let rest = words.strip_prefix("shares of the key of paper ")?;
    rest.split([',', '"']).next()?.parse().ok()
}

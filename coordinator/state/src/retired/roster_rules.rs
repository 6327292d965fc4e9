//! Applies changes to the roster, and saves the overwritten entries for past sittings.

use protocol::{ids::CandidateId, roster::Candidate};

use super::{removals::Removal, roster_history::Overwritten};
use crate::{
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
    tables::{person::Person, registry::Clashes},
};

impl State {
    pub(crate) fn decide_roster(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match &stamped.command {
            Command::ImportCandidates { candidates } => {
                // The leader proposes this command when candidates' scheduled moves to another district become due. If
                // it races with a candidate's removal, it must not undo the removal.
                let mut candidates = candidates.clone();
                candidates.retain(|one| self.removal(one.id).is_none());
                self.enrol(&candidates, None, stamped, changes)
            }
            Command::RemoveCandidate { candidate, reason } => {
                self.remove(*candidate, reason, stamped, changes)
            }
            Command::RestoreCandidate { candidate } => self.undo_removal(*candidate, stamped, changes),
            Command::Enrol { candidates } => self.enrol(candidates, Some(Clashes::Every), stamped, changes),
            Command::EnrolPastWithdrawn { candidates } => {
                self.enrol(candidates, Some(Clashes::NotWithdrawn), stamped, changes)
            }
            Command::MoveLater { moves } => self.retired.roster.move_later(&self.registry, moves, changes),
            Command::SetNeeds { candidates } => {
                self.retired
                    .roster
                    .set_needs(&mut self.registry, candidates, changes)
            }
            Command::SetChoices(choices) => {
                self.retired
                    .roster
                    .set_choices(&mut self.registry, choices, changes)
            }
            Command::SetSeats(seats) => self.retired.roster.set_seats(&mut self.registry, seats, changes),
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }

    /// Adds or updates `candidates` in the roster. If `rule` is `None`, it does not check for overlapping sittings.
    fn enrol(
        &mut self,
        candidates: &[Candidate],
        rule: Option<Clashes>,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let overwritten = self.overwritten_by(candidates);
        self.retired.roster_history.check_room(&overwritten)?;
        let outcome = match rule {
            Some(rule) => self
                .retired
                .roster
                .enrol(&mut self.registry, candidates, rule, changes),
            None => self
                .retired
                .roster
                .import_candidates(&mut self.registry, candidates, changes),
        }?;
        let past: Vec<_> = self.past_sittings(stamped.at).map(|past| past.id).collect();
        self.retired.roster_history.save(&past, overwritten, changes);
        for candidate in candidates {
            self.retired.removals.end(candidate.id, stamped.at, changes);
            self.share_code(candidate.id, candidate.code_hash, stamped.at, changes);
        }
        Ok(outcome)
    }

    fn remove(
        &mut self,
        id: CandidateId,
        reason: &str,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.removal(id).is_none() {
            let removal = Removal {
                candidate: self.candidate(id).ok_or(Rejection::UnknownCandidate(id))?.clone(),
                needs: self.needs(id).cloned().unwrap_or_default(),
                moves_to: self.waiting_move(id),
                at: stamped.at,
                by: stamped.by.clone(),
                reason: reason.to_owned(),
                until: None,
            };
            self.retired.removals.begin(removal, changes)?;
            self.retired
                .roster
                .remove_candidate(&mut self.registry, id, changes);
        }
        Ok(Outcome::Done)
    }

    fn undo_removal(
        &mut self,
        id: CandidateId,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.candidate(id).is_some() {
            return Ok(Outcome::Done);
        }
        let removal = self.removal(id).ok_or(Rejection::UnknownCandidate(id))?.clone();
        let (seats, choices) = (self.retired.roster.seats_of(id), self.choices(id).clone());
        // An exam may have changed the candidate's access code since the removal.
        let code_hash = self.code_hash(id).unwrap_or(removal.candidate.code_hash);
        self.enrol(
            &[Candidate {
                code_hash,
                ..removal.candidate
            }],
            Some(Clashes::NotWithdrawn),
            stamped,
            changes,
        )?;
        self.retired
            .roster
            .set_needs(&mut self.registry, &[(id, removal.needs)], changes)?;
        self.retired.roster.move_later(
            &self.registry,
            removal.moves_to.map(|to| (id, to)).as_slice(),
            changes,
        )?;
        self.retired
            .roster
            .set_choices(&mut self.registry, &[(id, choices)], changes)?;
        self.retired.roster.set_seats(&mut self.registry, &seats, changes)
    }

    fn overwritten_by(&self, candidates: &[Candidate]) -> Vec<Overwritten> {
        if !self.keeps_result_records() {
            return Vec::new();
        }
        let changed = candidates.iter().filter_map(|candidate| {
            let before = self.roster_entry(candidate.id);
            (before.map(Person::from) != Some(candidate.into()))
                .then(|| (candidate.id, before.map(Into::into)))
        });
        changed.collect()
    }
}

//! Roster changes, and what past sittings keep of the roster before them.

use protocol::roster::Candidate;

use crate::{
    command::{Command, Stamped},
    effects::{Changes, Outcome},
    registry::Clashes,
    rejection::Rejection,
    roster_history::{Overwritten, Person},
    state::State,
};

impl State {
    pub(super) fn decide_roster(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match &stamped.command {
            Command::ImportCandidates { candidates } => self.enrol(candidates, None, stamped, changes),
            Command::Enrol { candidates } => self.enrol(candidates, Some(Clashes::Every), stamped, changes),
            Command::EnrolPastWithdrawn { candidates } => {
                self.enrol(candidates, Some(Clashes::NotWithdrawn), stamped, changes)
            }
            Command::MoveLater { moves } => self.registry.move_later(moves, changes),
            Command::SetNeeds { candidates } => self.registry.set_needs(candidates, changes),
            // `decide` lists every command.
            _ => Err(Rejection::Misrouted),
        }
    }

    /// Without a `rule`, overlapping sittings are not looked for.
    fn enrol(
        &mut self,
        candidates: &[Candidate],
        rule: Option<Clashes>,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let overwritten = self.overwritten_by(candidates);
        self.roster_history.check_room(&overwritten)?;
        let outcome = match rule {
            Some(rule) => self.registry.enrol(candidates, rule, changes),
            None => self.registry.import_candidates(candidates, changes),
        }?;
        let past: Vec<_> = self.past_sittings(stamped.at).map(|past| past.id).collect();
        self.roster_history.save(&past, overwritten, changes);
        Ok(outcome)
    }

    fn overwritten_by(&self, candidates: &[Candidate]) -> Vec<Overwritten> {
        if !self.keeps_result_records() {
            return Vec::new();
        }
        let changed = candidates.iter().filter_map(|candidate| {
            let before = self.candidate(candidate.id).map(Person::from);
            (before != Some(candidate.into())).then(|| (candidate.id, before.map(Into::into)))
        });
        changed.collect()
    }
}

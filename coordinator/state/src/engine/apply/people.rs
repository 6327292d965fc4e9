//! Applies officers' approvals, sign-ins and sign-outs, and the records of staff on duty.

use crate::{
    model::{
        actor::Actor,
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
};

impl State {
    pub(super) fn decide_people(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let (registry, at) = (&mut self.registry, stamped.at);
        match &stamped.command {
            Command::Decide { act, officer } => match Actor::parse(&stamped.by) {
                Some(Actor::Examiner(name) | Actor::Acting(_, name, _) | Actor::Program(name, _)) => {
                    self.decide_as_examiner(act, name, at, changes)
                }
                _ => self.decide_act(act, officer.as_deref(), at, changes),
            },
            Command::ApproveRequest { request, officer } => self.approve(request, officer, at, changes),
            Command::RejectRequest {
                request,
                officer,
                reason,
            } => self.reject(request, officer, reason, at, changes),
            Command::SetCredentials {
                name,
                generation,
                credentials,
            } => {
                self.check_activation(name, at)?;
                let access = &mut self.registry.access;
                access.set_credentials(name, *generation, credentials, changes)
            }
            Command::SignIn { name, totp_step } => {
                let outcome = registry.access.sign_in(name, *totp_step, changes)?;
                if totp_step.is_some() {
                    self.begin_strict_mode_if_due(name, changes);
                }
                Ok(outcome)
            }
            Command::SignOut(name) => registry.access.sign_out(name, changes),
            Command::NoteRefusal { .. } | Command::NoteHallSheets(_) => Ok(Outcome::Done),
            Command::ClaimProblem { problem, by } => self.duty.add_claim(problem, by, at, changes),
            Command::NoteBackup(id, made) => {
                self.duty.backups.put(changes, *id, *made);
                Ok(Outcome::Done)
            }
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }
}

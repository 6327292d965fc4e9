//! Applies the commands that plan sittings and change what districts need to run them.

use crate::{
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
    tables::registry::Clashes,
};

impl State {
    pub(super) fn decide_sitting(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let new = stamped.command.plan().map(|(new, _)| new);
        let staying = new
            .map(|new| self.check_exam_plan(new, stamped.at))
            .transpose()?
            .flatten();
        let outcome = self.decide_in_registry(stamped, changes)?;
        if let Some(staying) = staying {
            self.keep_in_sittings(staying, changes);
        }
        Ok(outcome)
    }

    fn decide_in_registry(&mut self, stamped: &Stamped, changes: &mut Changes) -> Result<Outcome, Rejection> {
        let (registry, at) = (&mut self.registry, stamped.at);
        match &stamped.command {
            Command::CreateSitting(new) => registry.create_sitting(new, changes),
            Command::PlanSitting { sitting, versions } => {
                registry.plan_sitting(sitting, versions, Clashes::Every, changes)
            }
            Command::PlanPastWithdrawn { sitting, versions } => {
                registry.plan_sitting(sitting, versions, Clashes::NotWithdrawn, changes)
            }
            Command::PlanWithReserve {
                sitting,
                versions,
                reserve,
            } => registry.plan_with_reserve(sitting, versions, *reserve, changes),
            Command::SetCheck(check) => registry.set_check(*check, changes),
            Command::SetGate { district, gate } => registry.set_gate((*district).into(), gate, changes),
            Command::SetTelephoneKey(district, key) => registry.set_telephone_key(*district, *key, changes),
            Command::Reopen { district, order } => {
                let site = self
                    .site_of_attempt(order.attempt)
                    .filter(|site| site.district == *district);
                self.registry
                    .reopen(site.unwrap_or((*district).into()), order, at, changes)
            }
            Command::NoteLost { sittings } => registry.note_lost(sittings, changes),
            Command::NoteLostChange(district, change) => {
                registry.note_lost_change((*district).into(), change, changes)
            }
            Command::TakeBackSitting { sitting } => registry.take_back_sitting(*sitting, at, changes),
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }
}

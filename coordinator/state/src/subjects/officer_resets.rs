//! The way back for a board in which fewer than two officers can sign in: whoever controls a coordinator's machine may
//! reset an officer's account alone. That must first be announced, and any officer can cancel it for two days.
//!
//! The service accepts the announcement and the reset only from the machine, and a cancellation only from an officer.

use numbered::numbered;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::{
    Account,
    model::{
        act::{AccessChange, Act},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::time,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

/// The time between the announcement and the earliest reset.
pub const DELAY_MS: i64 = 48 * 3_600_000;

/// Stands in an invitation in place of the approving officers, so that neither they nor the operators' token can fetch it.
pub const MACHINE: &str = "a machine of the main server";

tables! {
    pub(crate) struct OfficerResets {
        /// When each waiting reset was announced, by the number of its account.
        announced: Table<Number, Instant> = Table::new(95_u8),
    }
}

/// A step in the reset of the officer's account with this name.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OfficerResetCommand {
    Announce(String) = 0,
    Cancel(String) = 1,
    /// Resets the account as two officers would. It is accepted from [`DELAY_MS`] after the announcement.
    Finish(String) = 2,
}

impl State {
    /// Returns from when the account can be reset from a machine, if that was announced.
    pub fn reset_due(&self, account: &Account) -> Option<Instant> {
        let announced = &self.subjects.officer_resets.announced;
        Some(announced.get(&Number(account.number))?.plus_ms(DELAY_MS))
    }

    /// Drops all announcements after a restore, because the backup may lack their cancellations.
    pub(crate) fn drop_announced_resets(&mut self, changes: &mut Changes) {
        let announced = &mut self.subjects.officer_resets.announced;
        for number in announced.iter().map(|(number, _)| *number).collect::<Vec<_>>() {
            announced.remove(changes, &number);
        }
    }

    /// Drops the announcements that `act` has settled: their account was reset, or is no longer an officer's.
    pub(crate) fn drop_settled_resets(&mut self, act: &Act, changes: &mut Changes) {
        let Act::Access(change) = act else { return };
        let is_settled = |number: &Number| {
            self.account_by_number(number.0).is_none_or(|account| {
                !account.profile.is_officer()
                    || matches!(change, AccessChange::ResetAccount(name) if account.profile.is_named(name))
            })
        };
        let announced = self.subjects.officer_resets.announced.iter();
        let settled: Vec<Number> = announced.map(|(number, _)| *number).filter(is_settled).collect();
        for number in settled {
            self.subjects.officer_resets.announced.remove(changes, &number);
        }
    }
}

impl OfficerResetCommand {
    fn name(&self) -> &str {
        let (Self::Announce(name) | Self::Cancel(name) | Self::Finish(name)) = self;
        name
    }

    fn reset(&self) -> Act {
        Act::Access(AccessChange::ResetAccount(self.name().into()))
    }
}

impl Rules for OfficerResetCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::Announce(_) => "announce reset from machine",
            Self::Cancel(_) => "cancel reset from machine",
            Self::Finish(_) => "reset from machine",
        };
        CommandSpec::new(name, 13, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let (name, account) = (self.name(), state.account(self.name())?);
        let why = match (self, state.reset_due(account)) {
            (Self::Announce(_), _) if !account.profile.is_officer() => {
                format!("{name} is no officer; ask the officers to reset the account")
            }
            (Self::Announce(_), _) if !state.takes_two(&self.reset()) => {
                format!(
                    "there is no need to wait: the operators' token can reset the account of {name} at once"
                )
            }
            (Self::Announce(_), Some(_)) => format!("a reset of {name} is announced already"),
            (Self::Cancel(_) | Self::Finish(_), None) => format!("no reset of {name} is announced"),
            (Self::Finish(_), Some(due)) if at < due => {
                format!("officers can cancel the reset of {name} until {}", time(due))
            }
            (Self::Announce(_), None) | (Self::Cancel(_) | Self::Finish(_), Some(_)) => return Ok(()),
        };
        Err(Rejection::NotPossible(why))
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let number = Number(state.account(self.name())?.number);
        match self {
            Self::Announce(_) => state.subjects.officer_resets.announced.put(changes, number, at),
            Self::Cancel(_) => {
                state.subjects.officer_resets.announced.remove(changes, &number);
            }
            Self::Finish(name) => {
                state.carry_out(&self.reset(), &[MACHINE], at, changes)?;
                // One approver gives an invitation without a holder, which the operators' token could fetch.
                state.registry.access.update(name, changes, |account| {
                    if let Some(invitation) = &mut account.invitation {
                        invitation.officers = vec![MACHINE.into()];
                    }
                })?;
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        format!("account {}", self.name())
    }
}

/// Announces the resets of two officers long ago, because all golden commands have the same time.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    for number in [1, 2] {
        let announced = &mut state.subjects.officer_resets.announced;
        announced.put(&mut Changes::default(), Number(number), Instant(-DELAY_MS));
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::OfficerResets as Subject;
    crate::tests::Golden {
        commands: vec![
            (
                "22 01 0441736861",
                Subject(OfficerResetCommand::Cancel("Asha".into())),
                "level 13|cancel reset from machine|account Asha||",
            ),
            (
                "22 00 0441736861",
                Subject(OfficerResetCommand::Announce("Asha".into())),
                "level 13|announce reset from machine|account Asha||",
            ),
            (
                "22 02 0442616c75",
                Subject(OfficerResetCommand::Finish("Balu".into())),
                "level 13|reset from machine|account Balu||",
            ),
        ],
        rows: &["5f 00x7 01, 01 c8"],
    }
}

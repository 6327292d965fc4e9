//! The way back for a board in which fewer than two officers can sign in: whoever controls a coordinator's machine may
//! reset an officer's account alone. That must first be announced, and any officer can cancel it for two days.
//!
//! The service accepts the announcement and the reset only from the machine, and a cancellation only from an officer.
//!
//! Whoever finishes a reset could keep the account, and so act as that officer. The account therefore stays marked, and
//! so does every officer whose invitation only marked officers could fetch. An invitation through an unmarked officer
//! ends the mark.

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
        /// The marked accounts, by their numbers. A removed account keeps its row.
        marked: Table<Number, Mark> = Table::new(166_u8),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Mark {
    at: Instant,
    /// Whether marked officers invited the account, which was not itself reset from a machine.
    is_inherited: bool,
}

/// An officer's account that one person at a machine of the main server may control.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkedOfficer {
    pub name: String,
    /// When the account was reset or invited.
    pub at: Instant,
    is_inherited: bool,
}

impl MarkedOfficer {
    /// Returns the id of the mark as an incident. It changes with each further reset from a machine.
    pub(crate) fn id(&self) -> u64 {
        let hash = blake3::hash(format!("reset {} {}", self.at.0, self.name).as_bytes());
        u64::from_be_bytes(std::array::from_fn(|index| hash.as_bytes()[index]))
    }

    /// Says what happened to the account, and what to check.
    pub fn text(&self) -> String {
        let how = if self.is_inherited {
            "invited only by accounts that were reset"
        } else {
            "reset by one person"
        };
        format!(
            "the account of the officer {0} was {how} at {MACHINE}; ask {0} in person whether they can sign in",
            self.name
        )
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

    /// Returns the marked accounts, including removed ones.
    pub fn marked_officers(&self) -> impl Iterator<Item = MarkedOfficer> {
        let marked = self.subjects.officer_resets.marked.iter();
        marked.filter_map(|(number, mark)| {
            let account = self.registry.access.accounts.get(number)?;
            Some(MarkedOfficer {
                name: account.profile.name.clone(),
                at: mark.at,
                is_inherited: mark.is_inherited,
            })
        })
    }

    /// Whether the officer with exactly this name has a marked account.
    pub fn is_marked_officer(&self, name: &str) -> bool {
        self.marked_officers().any(|one| one.name == name)
    }

    /// Returns a warning for each marked account that could approve now.
    pub fn marked_officer_warnings(&self) -> Vec<String> {
        let is_officer = |name: &str| self.account(name).is_ok_and(|one| one.profile.is_officer());
        let present = self.marked_officers().filter(|one| is_officer(&one.name));
        present.map(|one| one.text()).collect()
    }

    /// Whether a marked officer is among the approvers `by`, whose names are joined by "and".
    pub(crate) fn has_marked_approver(&self, by: &str) -> bool {
        self.marked_officers().any(|MarkedOfficer { name, .. }| {
            by.starts_with(&format!("{name} and ")) || by.ends_with(&format!(" and {name}"))
        })
    }

    /// Marks an officer whom `act` has invited, or ends their mark, according to who can fetch the invitation.
    pub(crate) fn pass_mark_on(&mut self, act: &Act, changes: &mut Changes) {
        let name = match act {
            Act::Access(AccessChange::AddAccount(profile) | AccessChange::EditAccount(profile)) => {
                &profile.name
            }
            Act::Access(AccessChange::ResetAccount(name)) => name,
            _ => return,
        };
        let officer = self.account(name).ok().filter(|one| one.profile.is_officer());
        let Some((account, invitation)) = officer.and_then(|one| Some((one, one.invitation.as_ref()?)))
        else {
            return;
        };
        let all = invitation.officers.iter();
        let holders: Vec<_> = all.filter(|one| **one != account.profile.name).collect();
        if holders.is_empty() {
            return;
        }
        let is_marked = holders
            .iter()
            .all(|one| *one == MACHINE || self.is_marked_officer(one));
        let (number, at) = (Number(account.number), invitation.at);
        let marked = &mut self.subjects.officer_resets.marked;
        if is_marked && !marked.contains(&number) {
            marked.put(
                changes,
                number,
                Mark {
                    at,
                    is_inherited: true,
                },
            );
        } else if !is_marked && marked.contains(&number) {
            marked.remove(changes, &number);
        }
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
                let mark = Mark {
                    at,
                    is_inherited: false,
                };
                state.subjects.officer_resets.marked.put(changes, number, mark);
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
        rows: &["5f 00x7 01, 01 c8", "a6 00x7 02, 01 c8 00"],
    }
}

//! The commands that approve a programme, and that look after its invitations and slips.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    ids::{CandidateId, DistrictId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{ExaminerId, PROGRAMMES_LEVEL, Programme, TRAINERS_MAX, trainers::named};
use crate::{
    model::{
        act::{AccessChange, Act, Profile},
        bounds::{ACCOUNTS_MAX, count_within, room, text},
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::row::Number,
    subjects::{access::Grant, slips::SlipCommand},
    tables::registry::Account,
};

const PROGRAMMES_MAX: usize = 500;
const MANAGERS_MAX: usize = 20;

/// The maximum length of a title. It leaves room for a round's and a group's words in the title of a test.
const TITLE_BYTES_MAX: usize = 200;

/// The maximum length of a programme's short name.
pub const SHORT_NAME_BYTES_MAX: usize = 20;

/// The maximum number of slips that one command renews.
pub const RENEWALS_MAX: usize = 500;

/// What officers decide about a programme.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Charter {
    pub title: String,
    /// Where it may hold tests. Empty for all districts.
    pub districts: BTreeSet<DistrictId>,
    /// The names of its managers. A name without an account gets an examiner's.
    pub managers: BTreeSet<String>,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProgrammeCommand {
    /// Adds a programme with this short name. It is an act that only officers approve.
    Add(String, Charter) = 0,
    /// Replaces a programme's title, districts and managers. It is an act that only officers approve.
    Change(ExaminerId, Charter) = 1,
    /// Records that a manager fetches the trainers' invitations, and replaces those of these trainers.
    Invite(ExaminerId, BTreeSet<ExaminerId>) = 2,
    /// Like [`SlipCommand::Renew`], for several of a programme's people.
    RenewSlips(ExaminerId, Vec<CandidateId>) = 3,
    /// Records that the slips of those who left until this time need no more attention.
    SettleLeavers(ExaminerId, Instant) = 4,
}

impl ProgrammeCommand {
    /// Returns the programme whose managers may issue the command. Returns `None` for the officers' acts.
    pub(crate) fn managed(&self) -> Option<ExaminerId> {
        match self {
            Self::Add(..) | Self::Change(..) => None,
            Self::Invite(id, _) | Self::RenewSlips(id, _) | Self::SettleLeavers(id, _) => Some(*id),
        }
    }
}

impl Rules for ProgrammeCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry) = match self {
            Self::Add(..) => ("add programme", AtMostOnce),
            Self::Change(..) => ("change programme", Idempotent),
            Self::Invite(..) => ("fetch trainers' invitations", AtMostOnce),
            Self::RenewSlips(..) => ("renew slips", AtMostOnce),
            Self::SettleLeavers(..) => ("settle exposed slips", Idempotent),
        };
        CommandSpec::new(name, PROGRAMMES_LEVEL, retry, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        self.managed().is_none()
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Add(name, charter) => {
                room("programmes", state.programmes().count(), PROGRAMMES_MAX)?;
                check_short_name(state, name)?;
                if charter.managers.iter().any(|one| named(name).is_named(one)) {
                    return Err(Rejection::Invalid(format!(
                        "{name} is a manager's name too; give the programme another short name"
                    )));
                }
                charter.check(state)
            }
            Self::Change(id, charter) => {
                state.known_programme(*id)?;
                charter.check(state)?;
                charter.check_keeps_tests(state, *id)
            }
            Self::Invite(id, trainers) => {
                state.known_programme(*id)?;
                count_within("invitations at once", trainers.len(), TRAINERS_MAX)
            }
            Self::RenewSlips(id, people) => {
                state.known_programme(*id)?;
                count_within("slips at once", people.len(), RENEWALS_MAX)?;
                let mut all = people.iter();
                all.find(|one| state.programme_of_number(**one) != Some(*id))
                    .map_or(Ok(()), |foreign| Err(Rejection::UnknownCandidate(*foreign)))
            }
            Self::SettleLeavers(id, _) => state.known_programme(*id).map(drop),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Add(name, charter) => {
                let account = Account {
                    profile: named(name),
                    since: at,
                    ..Account::default()
                };
                let id = state.add_account(account, changes);
                if state.officers_in(by).len() < 2 {
                    state.add_lone_grants([Grant::Account(id.0)], changes);
                }
                charter.apply(state, id, (by, at), changes)?;
            }
            Self::Change(id, charter) => charter.apply(state, *id, (by, at), changes)?,
            Self::Invite(id, due) => state.invite_again(*id, |one| due.contains(&one), at, changes),
            Self::RenewSlips(_, people) => {
                for id in people {
                    SlipCommand::Renew(*id).apply(state, by, at, changes)?;
                }
            }
            Self::SettleLeavers(id, until) => state.forget_leavers(*id, *until, changes),
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let name = |id: &ExaminerId| state.examiner_name(*id);
        match self {
            Self::Add(name, charter) => charter.describe(state, name),
            Self::Change(id, charter) => charter.describe(state, name(id)),
            Self::Invite(id, due) => format!("programme {}, with {} renewed", name(id), due.len()),
            Self::RenewSlips(id, people) => format!("{} of programme {}", people.len(), name(id)),
            Self::SettleLeavers(id, _) => format!("programme {}", name(id)),
        }
    }
}

impl Charter {
    /// Returns the managers who get an invitation: those without an account, and those whose account a list made. A
    /// manager knew the first invitation of such an account, and could have used it.
    pub fn invited<'a>(&'a self, state: &State) -> impl Iterator<Item = &'a str> {
        self.managers.iter().map(String::as_str).filter(|name| {
            let held = state.account(name).ok();
            held.is_none_or(|one| state.is_only_trainer(ExaminerId(one.number)))
        })
    }

    fn check(&self, state: &State) -> Result<(), Rejection> {
        text("the programme's title", &self.title, TITLE_BYTES_MAX)?;
        for district in &self.districts {
            state.registry.known_district(*district)?;
        }
        if self.managers.is_empty() {
            return Err(Rejection::Invalid("name at least one manager".into()));
        }
        count_within("managers", self.managers.len(), MANAGERS_MAX)?;
        for (index, name) in self.managers.iter().enumerate() {
            state.examiner_to_be("manager", name)?;
            if self
                .managers
                .iter()
                .take(index)
                .any(|one| named(one).is_named(name))
            {
                return Err(Rejection::Invalid(format!("name the manager {name} only once")));
            }
        }
        let accounts = state.registry.access.accounts.len();
        room("accounts", accounts + self.invited(state).count(), ACCOUNTS_MAX)
    }

    /// Refuses to drop a district with tests, whose marks the programme could then no longer read.
    fn check_keeps_tests(&self, state: &State, id: ExaminerId) -> Result<(), Rejection> {
        let is_dropped = |district| !self.districts.is_empty() && !self.districts.contains(&district);
        match state
            .tests()
            .find(|(_, test)| test.owner == id && is_dropped(test.district))
        {
            Some((_, test)) => Err(Rejection::NotPossible(format!(
                "this programme has tests in {}; keep that district",
                state.registry.district_names(&[test.district])
            ))),
            None => Ok(()),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        id: ExaminerId,
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let officers = state.officers_in(by);
        let officers: Vec<_> = officers.iter().map(String::as_str).collect();
        for name in self.invited(state).collect::<Vec<_>>() {
            let change = match state.account(name).map(|held| held.number) {
                Ok(number) => {
                    state.subjects.programmes.made.remove(changes, &Number(number));
                    state.add_lone_grants((officers.len() < 2).then_some(Grant::Account(number)), changes);
                    AccessChange::ResetAccount(name.into())
                }
                Err(_) => AccessChange::AddAccount(named(name)),
            };
            state.carry_out(&Act::Access(change), &officers, at, changes)?;
        }
        let accounts = self.managers.iter().filter_map(|name| state.account(name).ok());
        let managers: BTreeSet<_> = accounts.map(|one| ExaminerId(one.number)).collect();
        let held = state.managers(id).collect::<BTreeSet<_>>();
        for leaving in held.difference(&managers) {
            state.dismiss_manager(id, *leaving, at, changes);
        }
        let name = state.examiner_name(id).to_owned();
        state.registry.access.update(&name, changes, |account| {
            account.profile = Profile {
                districts: self.districts.clone(),
                ..named(&name)
            };
        })?;
        let title = self.title.clone();
        let all = &mut state.subjects.programmes.all;
        all.put(changes, Number(id.0), Programme { title, managers });
        Ok(())
    }

    fn describe(&self, state: &State, name: &str) -> String {
        let districts = if self.districts.is_empty() {
            "all districts".into()
        } else {
            state.registry.district_names(&self.districts)
        };
        let managers: Vec<_> = self.managers.iter().map(String::as_str).collect();
        format!(
            "{} ({name}) in {districts}, managed by {}",
            self.title,
            managers.join(", ")
        )
    }
}

fn check_short_name(state: &State, name: &str) -> Result<(), Rejection> {
    let is_allowed = |sign: char| sign.is_ascii_lowercase() || sign.is_ascii_digit() || sign == '-';
    if name.len() > SHORT_NAME_BYTES_MAX
        || !name.starts_with(|sign: char| sign.is_ascii_alphanumeric())
        || !name.chars().all(is_allowed)
        || ["ops", "new"].contains(&name)
    {
        return Err(Rejection::Invalid(format!(
            "give a short name of at most {SHORT_NAME_BYTES_MAX} small letters, digits and dashes, such as fln-2027"
        )));
    }
    if state.accounts().any(|one| one.profile.is_named(name)) {
        return Err(Rejection::NotPossible(format!(
            "a programme or an account has the name {name}; give another short name"
        )));
    }
    Ok(())
}

//! Handlers that list, add and change programmes, and that fetch their trainers' invitations.

use std::collections::{BTreeMap, BTreeSet};

use cluster::keys::account_secrets::invitation_parts;
use ops_api::{
    ActKind, Decided, Permission,
    access::accounts::Secret,
    programmes::charter::{
        self as api, AddProgramme, ChangeProgramme, GetProgramme, InviteTrainers, ListProgrammes, ManagerRow,
        ProgrammeRow, TrainerInvitation,
    },
};
use protocol::ids::{CandidateId, DistrictId};
use state::{
    Account, Act, Command, State, SubjectCommand,
    examiners::ExaminerId,
    programmes::{Charter, Duty, ProgrammeCommand, SHORT_NAME_BYTES_MAX},
};

use crate::{
    Caller, Handler, Service, ServiceError,
    access::{
        accounts::invitation_expires,
        approvals::{self, Declaration},
    },
    blocking, lookup,
    machines::districts,
    query::district_name,
};

impl Handler for ListProgrammes {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let mut rows: Vec<_> = service.centre.read(|state| {
            let all = state.programmes();
            all.filter_map(|(id, _)| row(state, &caller, id)).collect()
        });
        rows.reverse();
        Ok(rows)
    }
}

impl Handler for GetProgramme {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let id = lookup::programme(&service, &self.programme)?;
        let found = service.centre.read(|state| row(state, &caller, id));
        found.ok_or_else(|| lookup::unknown_programme(&self.programme))
    }
}

impl Handler for AddProgramme {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let new = self.body;
        let name = match new.name.as_deref().map(str::trim).filter(|name| !name.is_empty()) {
            Some(name) => name.to_ascii_lowercase(),
            None => service.centre.read(|state| short_name(state, &new.title)),
        };
        let charter = Charter {
            title: new.title.trim().into(),
            districts: districts::find_all(&service, &new.districts)?,
            managers: account_names(&service, &new.managers),
        };
        decide(&service, &caller, ProgrammeCommand::Add(name, charter)).await
    }
}

impl Handler for ChangeProgramme {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, asked) = (lookup::programme(&service, &self.programme)?, self.body);
        let held = service.centre.read(|state| row(state, &caller, id));
        let held = held.ok_or_else(|| lookup::unknown_programme(&self.programme))?;
        let managers = held.managers.into_iter().map(|one| one.name);
        let charter = Charter {
            title: asked.title.unwrap_or(held.title).trim().into(),
            districts: districts::find_all(&service, &asked.districts.unwrap_or(held.districts))?,
            managers: account_names(&service, &asked.managers.unwrap_or_else(|| managers.collect())),
        };
        decide(&service, &caller, ProgrammeCommand::Change(id, charter)).await
    }
}

impl Handler for InviteTrainers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now) = (lookup::programme(&service, &self.programme)?, service.now());
        let has_expired = move |account: &&Account| invitation_expires(account).is_some_and(|end| end <= now);
        let expired: BTreeSet<_> = service.centre.read(|state| {
            let all = invited(state, id).filter(has_expired);
            all.map(|account| ExaminerId(account.number)).collect()
        });
        let fetch = SubjectCommand::Programmes(ProgrammeCommand::Invite(id, expired));
        service.propose(&caller, Command::Subject(fetch)).await?;
        let accounts: Vec<Account> = service
            .wait_until_applied(|state| {
                let is_applied = !invited(state, id).any(|account| has_expired(&account));
                is_applied.then(|| invited(state, id).cloned().collect())
            })
            .await?;
        blocking::run(move || {
            let districts = districts_of_trainers(&service, id);
            let invitation = |account: &Account| {
                let own = districts.get(&ExaminerId(account.number)).into_iter().flatten();
                Some(TrainerInvitation {
                    name: account.profile.name.clone(),
                    districts: service
                        .centre
                        .read(|state| own.map(|id| district_name(state, *id)).collect()),
                    code: Secret(invitation_parts(&service.cluster_key, account).pop()?.1),
                    expires: invitation_expires(account)?.0,
                })
            };
            let mut all: Vec<_> = accounts.iter().filter_map(invitation).collect();
            all.sort_by(|one, other| (&one.districts, &one.name).cmp(&(&other.districts, &other.name)));
            all
        })
        .await
    }
}

/// Returns the trainers on a programme's list whose open invitation its managers may read.
fn invited(state: &State, id: ExaminerId) -> impl Iterator<Item = &Account> {
    let all = state.invited_by(id);
    all.filter(move |account| state.duty_in(id, ExaminerId(account.number)).is_some())
}

/// Reads the list in parts, so that commands are applied in between. Blocks the thread.
fn districts_of_trainers(service: &Service, id: ExaminerId) -> BTreeMap<ExaminerId, BTreeSet<DistrictId>> {
    const PART: usize = 2000;
    let (mut found, mut next) = (BTreeMap::<_, BTreeSet<_>>::new(), Some(CandidateId(0)));
    while let Some(first) = next {
        next = service.centre.read(|state| {
            let mut members = state.members_from(id, first);
            for (_, member) in members.by_ref().take(PART) {
                if let Some(trainer) = member.group.trainer.filter(|_| !member.is_removed) {
                    found.entry(trainer).or_default().insert(member.group.district);
                }
            }
            members.next().map(|(number, _)| number)
        });
    }
    found
}

/// Returns `None` if the caller may not know of the programme.
fn row(state: &State, caller: &Caller, id: ExaminerId) -> Option<ProgrammeRow> {
    let duty = caller.person().and_then(|person| state.duty_in(id, person));
    // A programme's token reads what its managers do.
    let duty = duty.or((caller.is_owners_token() && caller.examiner() == Some(id)).then_some(Duty::Manager));
    if duty.is_none() && !caller.has(Permission::Records) {
        return None;
    }
    let manager = |account: &Account| ManagerRow {
        name: account.profile.name.clone(),
        is_active: account.credentials.is_some(),
    };
    let (own, sees_staff) = (&state.examiner(id)?.profile, duty != Some(Duty::Trainer));
    let leavers = state.leavers(id).filter(|_| sees_staff);
    Some(ProgrammeRow {
        name: own.name.clone(),
        title: state.programme(id)?.title.clone(),
        districts: own.districts.iter().map(|id| district_name(state, *id)).collect(),
        managers: state
            .managers(id)
            .filter_map(|id| state.examiner(id))
            .map(manager)
            .collect(),
        duty: duty.map(|duty| match duty {
            Duty::Manager => api::Duty::Manager,
            Duty::Trainer => api::Duty::Trainer,
        }),
        people: state.list_head(id).people,
        trainers: state.trainers(id).count() as u32,
        invitations: if sees_staff {
            invited(state, id).count() as u32
        } else {
            0
        },
        rounds: state
            .rounds(id)
            .filter(|(round, _)| super::rounds::takes_place(state, (id, *round)))
            .count() as u32,
        unearned_certificates: (state.programme_certificates(id).filter(|_| sees_staff))
            .map_or(0, |all| all.unearned),
        leavers: leavers
            .map(|(person, _)| state.examiner_name(person).to_owned())
            .collect(),
    })
}

/// Spells each name as its account does, so that two officers who type it differently approve the same act.
fn account_names(service: &Service, typed: &[String]) -> BTreeSet<String> {
    let typed = typed
        .iter()
        .map(|name| name.trim())
        .filter(|name| !name.is_empty());
    service.centre.read(|state| {
        let spelled = typed.map(|name| state.account(name).map_or(name, |held| &held.profile.name));
        spelled.map(str::to_owned).collect()
    })
}

/// Makes a free short name from the first words of a title. A title in another script gives `programme`.
fn short_name(state: &State, title: &str) -> String {
    // This leaves room for a number that makes the name unique.
    let max = SHORT_NAME_BYTES_MAX - 3;
    let mut stem = String::new();
    for word in title
        .split(|sign: char| !sign.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
    {
        if !stem.is_empty() && stem.len() + 1 + word.len() > max {
            break;
        }
        stem.extend((!stem.is_empty()).then_some('-'));
        stem.push_str(&word[..word.len().min(max)].to_ascii_lowercase());
    }
    if !stem.contains(|sign: char| sign.is_ascii_alphabetic()) || ["new", "ops"].contains(&stem.as_str()) {
        stem = "programme".into();
    }
    let numbered = (2..100).map(|number| format!("{stem}-{number}"));
    let mut names = std::iter::once(stem.clone()).chain(numbered);
    let free = names.find(|name| !state.accounts().any(|one| one.profile.is_named(name)));
    free.unwrap_or_else(|| stem.clone())
}

async fn decide(
    service: &Service,
    caller: &Caller,
    command: ProgrammeCommand,
) -> Result<Decided, ServiceError> {
    approvals::decide(service, caller, Act::Subject(SubjectCommand::Programmes(command))).await
}

/// Tells the approving officers what they grant. Returns `None` for a command that is no act.
pub(crate) fn declare<'a>(state: &State, command: &ProgrammeCommand) -> Option<Declaration<'a>> {
    let (ProgrammeCommand::Add(_, charter) | ProgrammeCommand::Change(_, charter)) = command else {
        return None;
    };
    let mut parts = vec![
        "each manager then acts alone: she keeps the programme's list, makes accounts for its trainers, holds its tests and reads the shared banks"
            .to_owned(),
    ];
    parts.extend(charter.invited(state).map(|name| match state.account(name) {
        Ok(_) => format!("A list made the account of {name}, so it is reset and gets a new invitation"),
        Err(_) => format!("{name} gets a new account"),
    }));
    if let ProgrammeCommand::Change(id, _) = command
        && state.invited_by(*id).next().is_some()
        && state
            .managers(*id)
            .any(|one| !charter.managers.contains(state.examiner_name(one)))
    {
        parts.push("A manager leaves, so the trainers' open invitations must be sent again".into());
    }
    Some(Declaration::new(ActKind::Programme, None).with(|request| {
        request.warning = Some(parts.join(". "));
        request.invites_managers = charter.invited(state).map(str::to_owned).collect();
    }))
}

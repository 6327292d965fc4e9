//! Handlers for accounts and strict mode. Each change needs two officers' approval, once that rule is in force.

use cluster::keys::account_secrets::invitation_parts;
use ops_api::{
    Decided,
    access::accounts::{
        self as api, AccountRow, AddAccount, CallerRow, EditAccount, GetCaller, GetInvitation,
        InvitationPart, ListAccounts, RemoveAccount, ResetAccount, Secret, SetStrict,
    },
};
use protocol::{role::Role, time::Instant};
use state::{AccessChange, Account, Act, Profile, Rejection, State, access::Grant, examiners::ExaminerId};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError, access::approvals, caller::OPS, machines::districts,
    query::district_name,
};

const INVITATION_LIFE_MS: i64 = 7 * 24 * 3_600_000;

impl Handler for GetCaller {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let operator = Profile {
            name: OPS.into(),
            roles: Role::ALL.into(),
            ..Profile::default()
        };
        Ok(service.centre.read(|state| CallerRow {
            profile: shown(state, caller.profile().unwrap_or(&operator)),
            strict: state.is_strict(),
        }))
    }
}

impl Handler for ListAccounts {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(|state| {
            let row = |one: &Account| AccountRow {
                profile: api::Profile {
                    // A dismissed officer's account has no role either.
                    examiner: one.profile.is_examiner() && !one.is_removed,
                    ..shown(state, &one.profile)
                },
                since: one.since.0,
                active: one.credentials.is_some() && !one.is_removed,
                removed: one.is_removed,
                reset_due: state.reset_due(one).map(|due| due.0),
                unconfirmed: state.is_unconfirmed(&Grant::Account(one.number)),
            };
            // A programme is no person. It is listed only while it waits for the officers' confirmation.
            let is_listed = |one: &&Account| {
                state.programme(ExaminerId(one.number)).is_none()
                    || state.is_unconfirmed(&Grant::Account(one.number))
            };
            state.accounts().filter(is_listed).map(row).collect()
        }))
    }
}

impl Handler for AddAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        decide(
            &service,
            &caller,
            AccessChange::AddAccount(stored(&service, self.body)?),
        )
        .await
    }
}

impl Handler for EditAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (held, edit) = (find(&service, &self.account)?.profile, self.body);
        let held = service.centre.read(|state| shown(state, &held));
        let roles = edit.roles.unwrap_or(held.roles);
        let kept = (held.examiner || roles.contains(&Role::District)).then_some(held.districts);
        let edited = api::Profile {
            name: held.name,
            phone: edit.phone.unwrap_or(held.phone),
            roles,
            districts: edit.districts.or(kept).unwrap_or_default(),
            examiner: held.examiner,
        };
        decide(
            &service,
            &caller,
            AccessChange::EditAccount(stored(&service, edited)?),
        )
        .await
    }
}

impl Handler for ResetAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = find(&service, &self.account)?.profile.name;
        decide(&service, &caller, AccessChange::ResetAccount(name)).await
    }
}

impl Handler for RemoveAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = find(&service, &self.account)?.profile.name;
        decide(&service, &caller, AccessChange::RemoveAccount(name)).await
    }
}

impl Handler for GetInvitation {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let account = find(&service, &self.account)?;
        let name = &account.profile.name;
        let open = account
            .invitation
            .as_ref()
            .zip(invitation_expires(&account))
            .filter(|(_, expires)| service.now() < *expires);
        let Some((invitation, expires)) = open else {
            let message = format!("{name} has no open invitation; for a new one, reset the account");
            return Err(ServiceError::conflict(message).remedy(Remedy::ResetAccount));
        };
        let is_theirs = |holder: Option<&str>| match holder {
            Some(_) => holder == caller.officer(),
            None if invitation.officers.is_empty() => {
                caller.profile().is_none()
                    || (caller.officer().is_some() && service.centre.read(State::approves_alone))
            }
            None => invitation
                .officers
                .iter()
                .any(|one| Some(one.as_str()) == caller.officer()),
        };
        let (own, others): (Vec<_>, Vec<_>) = invitation_parts(&service.cluster_key, &account)
            .into_iter()
            .partition(|(holder, _)| is_theirs(*holder));
        let (_, code) = own.into_iter().next().ok_or_else(|| {
            let who = if invitation.officers.is_empty() {
                "the operators' token".into()
            } else {
                invitation.officers.join(" and ")
            };
            ServiceError::forbidden(format!("only {who} can fetch the invitation of {name}"))
        })?;
        let other_part = others.first().and_then(|(holder, _)| holder.map(str::to_owned));
        Ok(InvitationPart {
            account: name.clone(),
            code: Secret(code),
            other_part,
            expires: expires.0,
        })
    }
}

impl Handler for SetStrict {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        decide(&service, &caller, AccessChange::SetStrict(self.body.on)).await
    }
}

pub(crate) fn invitation_expires(account: &Account) -> Option<Instant> {
    Some(account.invitation.as_ref()?.at.plus_ms(INVITATION_LIFE_MS))
}

pub(crate) fn find(service: &Service, name: &str) -> Result<Account, ServiceError> {
    Ok(service.centre.read(|state| state.account(name).cloned())?)
}

pub(crate) fn shown(state: &State, profile: &Profile) -> api::Profile {
    let Profile {
        name,
        phone,
        roles,
        districts,
    } = profile.clone();
    api::Profile {
        name,
        phone,
        examiner: profile.is_examiner(),
        roles,
        districts: districts.into_iter().map(|id| district_name(state, id)).collect(),
    }
}

pub(crate) fn stored(service: &Service, profile: api::Profile) -> Result<Profile, ServiceError> {
    check_examiner(&profile)?;
    let districts = districts::find_all(service, &profile.districts)?;
    let profile = Profile {
        name: profile.name.trim().into(),
        phone: profile.phone.trim().into(),
        roles: profile.roles,
        districts,
    };
    // The name is used as a segment of URL paths, so a name such as `..` must be refused.
    if profile.is_named(OPS) || !profile.name.contains(char::is_alphanumeric) {
        return Err(ServiceError::bad_request(format!(
            "give a name that has a letter or digit, and is not `{OPS}`"
        )));
    }
    Ok(profile)
}

/// The state takes any account without a role for an examiner's, so a role that was merely forgotten is refused here.
fn check_examiner(profile: &api::Profile) -> Result<(), ServiceError> {
    let why = match (profile.examiner, profile.roles.is_empty()) {
        (true, true) | (false, false) => return Ok(()),
        (true, false) => "an examiner cannot have a role; add a second account for that".to_owned(),
        (false, true) => format!("give at least one role: {}", Role::list(&Role::ALL)),
    };
    Err(Rejection::Invalid(why).into())
}

async fn decide(service: &Service, caller: &Caller, change: AccessChange) -> Result<Decided, ServiceError> {
    approvals::decide(service, caller, Act::Access(change)).await
}

//! Actions that two officers approve: releasing, scheduling and withdrawing papers, and appointing officers.
//! The state machine enforces the two-officer rule.

use ops_api::{
    Decided, OfficerRow,
    access::officer_secret::{self, token_hash},
    prepare::papers::{
        AppointOfficer, ListOfficers, ReleasePaper, RemoveOfficer, ScheduleRelease, UnscheduleRelease,
        WithdrawPaper,
    },
};
use papers::manual::is_same_person;
use protocol::{hash::Hash, time::Instant};
use state::Act;

use crate::{Caller, Handler, Remedy, Service, ServiceError, access::approvals::decide, lookup::paper_ref};

/// Releases a paper's key to the nodes: at once if there are no officers, and otherwise on the second approval.
impl Handler for ReleasePaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        decide(&service, &caller, Act::Release(paper_ref(&self.paper)?)).await
    }
}

impl Handler for ScheduleRelease {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (paper, at) = (paper_ref(&self.paper)?, Instant(self.body.at));
        decide(&service, &caller, Act::Schedule { paper, at }).await
    }
}

impl Handler for UnscheduleRelease {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let act = Act::Unschedule(paper_ref(&self.paper)?);
        decide(&service, &caller, act).await
    }
}

impl Handler for WithdrawPaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let act = Act::Withdraw {
            paper: paper_ref(&self.paper)?,
            reason: self.body.reason,
        };
        decide(&service, &caller, act).await
    }
}

impl Handler for ListOfficers {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(|state| {
            let row = |row: &state::OfficerRow| OfficerRow {
                name: row.name.clone(),
                since: row.since.0,
                removed: row.is_removed,
                token: None,
                // An officer who was added as an account has no secret.
                fingerprint: if row.token_hash == Hash::ZERO {
                    String::new()
                } else {
                    row.token_hash.fingerprint()
                },
            };
            state.officers().map(row).collect()
        }))
    }
}

/// Adds an officer. The officer generates their own secret. The centre receives only its hash, which both approvals
/// name.
impl Handler for AppointOfficer {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = self.body.name.trim().to_owned();
        let namesake = service.centre.read(|state| {
            let mut officers = state.officers().filter(|row| !row.is_removed && row.name != name);
            officers
                .find(|row| is_same_person(&row.name, &name))
                .map(|row| row.name.clone())
        });
        if let Some(namesake) = namesake {
            return Err(ServiceError::conflict(format!(
                "{namesake} is an officer already; another person needs a name that differs by more than capitals and blanks"
            )));
        }
        let Some(secret_hash) = &self.body.secret_hash else {
            return add_first_officer(&service, &caller, name).await;
        };
        let secret_hash = officer_secret::parse_hash(secret_hash).ok_or_else(|| {
            ServiceError::bad_request(
                "secret_hash is not the hash of an officer's secret: 64 hexadecimal digits, a dash and four more; a \
                 digit is missing or mistyped, so copy it whole",
            ).remedy(Remedy::MakeOfficerSecret)
        })?;
        let act = Act::AppointOfficer {
            name: name.clone(),
            secret_hash,
        };
        let decided = decide(&service, &caller, act).await?;
        Ok((decided, added(&service, name, &secret_hash, None)))
    }
}

/// Adds an officer for a client that sends no `secret_hash`, by generating the token here and returning it to the
/// caller. This is allowed only for the first two officers, because the operator could create both anyway. After that,
/// it would let one officer act as two.
async fn add_first_officer(
    service: &Service,
    caller: &Caller,
    name: String,
) -> Result<(Decided, OfficerRow), ServiceError> {
    let own_secret = || {
        ServiceError::conflict(format!(
            "{name} must make the secret themselves, so that nobody else has it"
        ))
        .remedy(Remedy::AppointByHash(name.clone()))
    };
    let has_two = |state: &state::State| state.officers().filter(|row| !row.is_removed).count() >= 2;
    if caller.officer().is_some() || service.centre.read(has_two) {
        return Err(own_secret());
    }
    let token = officer_secret::new();
    let token_hash = token_hash(&token);
    let act = Act::AddOfficer {
        name: name.clone(),
        token_hash,
    };
    let decided = decide(service, caller, act).await?;
    if !decided.done {
        return Err(own_secret());
    }
    Ok((decided, added(service, name, &token_hash, Some(token))))
}

fn added(service: &Service, name: String, secret_hash: &Hash, token: Option<String>) -> OfficerRow {
    OfficerRow {
        name,
        since: service.now().0,
        removed: false,
        token,
        fingerprint: secret_hash.fingerprint(),
    }
}

impl Handler for RemoveOfficer {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        decide(&service, &caller, Act::DismissOfficer { name: self.officer }).await
    }
}

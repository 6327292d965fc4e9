//! Authenticates callers and checks their permissions. Secrets are compared in constant time, or looked up by their
//! hash.
//!
//! The submodules cover signing in, passwords, rate limits on failed tries, idle sessions, and what the audit log
//! records about requests.

mod first_account;
mod fresh_code;
mod guesses;
mod idle;
pub(crate) mod limits;
mod personal_data;
mod records;
mod refusals;
mod sign_in;
mod strength;

use std::{net::IpAddr, time::Duration};

use cluster::keys::account_secrets::{self, SESSION_PREFIX};
use link::Identity;
use ops_api::{Parameters, Permission, Spec, access::token_secret::token_hash};
use protocol::{hash::Hash, role::Role};
use state::{Profile, State, access::Grant};

pub use self::idle::BrowserSession;
use crate::{
    Caller, ErrorKind, Remedy, Service, ServiceError,
    access::{gate, running_rounds},
    caller::OPS,
    machines::districts,
    verdicts,
};

/// The maximum length of a token. No valid token is longer, so a longer one is rejected without being hashed.
const TOKEN_BYTES_MAX: usize = 256;

/// How long a request waits for this coordinator to catch up with the leader. It is longer than a Raft election takes.
const CURRENT_WITHIN: Duration = Duration::from_secs(10);

/// The shorter catch-up timeout for overview and monitoring requests, which people also need while the centre is
/// unhealthy.
const LISTS_CURRENT_WITHIN: Duration = Duration::from_secs(2);

#[derive(Clone, Copy)]
pub struct Credentials<'a> {
    /// A session, a token of a program, the operators' token, or [`host_token`].
    pub token: Option<&'a str>,
    /// The request's source address, used to rate-limit failed tries.
    pub address: IpAddr,
}

/// Derives the token that commands on a coordinator's own machine use, so that no `ops.json` has to be stored there. It
/// comes from the coordinator's private key: anyone who can read that key can read all its data anyway.
pub fn host_token(identity: &Identity) -> String {
    let key = identity.key().to_pem();
    hex::encode(blake3::derive_key("pariksha own token v1", key.as_bytes()))
}

impl Service {
    /// Authenticates the caller and checks that they have the operation's permission. It runs before the request's body
    /// is read.
    pub async fn admit(&self, credentials: Credentials<'_>, spec: Spec) -> Result<Caller, ServiceError> {
        let authenticated = self.authenticate_currently(credentials, spec.permission).await;
        if let Ok(caller) = &authenticated {
            self.note_token_use(caller).await;
        }
        let (caller, error) = match authenticated {
            Ok(caller) if caller.may_call(spec) => return Ok(caller),
            Ok(caller) => (caller.clone(), denied(&caller, spec.permission)),
            // Requests without a token are not audited, because port scanners would fill the audit log.
            Err(error) if credentials.token.is_none() => return Err(error),
            Err(error) => (Caller::Anonymous(credentials.address), error),
        };
        Err(self
            .audit_refusal(&caller, spec, &Parameters::default(), error)
            .await)
    }

    /// Identifies the caller for an error page. It grants no permission, and writes nothing to the audit log.
    pub fn identify(&self, credentials: Credentials<'_>) -> Caller {
        self.authenticate(credentials, Permission::SignedIn)
            .unwrap_or(Caller::Anonymous(credentials.address))
    }

    /// Checks that the caller has `permission`, and may access the districts, markers, sittings and tests named in
    /// `parameters`.
    pub(crate) async fn authorize(
        &self,
        caller: &Caller,
        spec: Spec,
        parameters: &Parameters,
    ) -> Result<(), ServiceError> {
        let permission = spec.permission;
        let named = self
            .centre
            .read(|state| gate::check(state, caller, spec, parameters));
        if !caller.may_call(spec) {
            // A trainer learns nothing from this refusal about another trainer's test.
            let unknown = named.err().filter(|_| caller.programme().is_some());
            return Err(unknown.unwrap_or_else(|| denied(caller, permission)));
        }
        named?;
        let now = self.now();
        self.centre
            .read(|state| running_rounds::check(state, caller, (spec, parameters), now))?;
        self.centre.read(|state| {
            crate::prepare::exams::correction::member::check_list_decides(state, spec, parameters)
        })?;
        for (name, value) in &parameters.0 {
            match (name.as_str(), caller.profile()) {
                ("district", Some(_)) if !caller.scope(permission).sees(districts::find(self, value)?) => {
                    return Err(ServiceError::forbidden(format!(
                        "{value} is not one of your districts"
                    )));
                }
                // An officer may use any marker's name, in order to import the file of a marker who has no account.
                ("marker", Some(profile)) if !profile.is_officer() && !profile.is_named(value) => {
                    return Err(ServiceError::forbidden(format!(
                        "you can mark only under your own name, {}",
                        profile.name
                    )));
                }
                ("sitting" | "sittings", _) if permission.shows_verdicts() => {
                    let sittings = value.split(',').filter_map(|number| number.trim().parse().ok());
                    verdicts::require_open(self, caller, sittings.collect()).await?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Authenticates the caller after catching up with the leader, unless `permission` works without a majority. A
    /// coordinator that is cut off or lags would not know that an account was removed, nor about a write that another
    /// coordinator has just confirmed.
    async fn authenticate_currently(
        &self,
        credentials: Credentials<'_>,
        permission: Permission,
    ) -> Result<Caller, ServiceError> {
        let caller = self.authenticate(credentials, permission)?;
        if matches!(permission, Permission::Overview | Permission::Monitor) && self.centre.hears_majority() {
            self.centre.read_barrier(LISTS_CURRENT_WITHIN).await;
        }
        if permission == Permission::Host || permission.works_without_majority() {
            return Ok(caller);
        }
        if !self.centre.read_barrier(CURRENT_WITHIN).await && caller.profile().is_some() {
            return Err(ServiceError::unavailable(
                "this machine does not reach a majority of the main server's machines; try again",
            )
            .remedy(Remedy::CheckStatus));
        }
        self.authenticate(credentials, permission)
    }

    /// Checks the credentials that `permission` calls for against the local state, and ignores any others.
    fn authenticate(&self, credentials: Credentials, permission: Permission) -> Result<Caller, ServiceError> {
        let anonymous = Caller::Anonymous(credentials.address);
        let token = credentials
            .token
            .filter(|token| (1..=TOKEN_BYTES_MAX).contains(&token.len()));
        let caller = match permission {
            Permission::Anyone => return Ok(anonymous),
            Permission::Host => {
                let expected = token_hash(&host_token(&self.certificates.endpoint.identity()));
                return token
                    .filter(|token| is_token(token, &expected))
                    .map(|_| Caller::Host)
                    .ok_or_else(|| denied(&anonymous, permission));
            }
            _ => self
                .centre
                .read(|state| self.bearer(state, token))?
                .ok_or_else(|| denied(&anonymous, permission))?,
        };
        self.require_membership()?;
        Ok(caller)
    }

    /// Fails if this coordinator was removed from the centre, because its copy of the accounts may be long out of date.
    pub(crate) fn require_membership(&self) -> Result<(), ServiceError> {
        if self.centre.was_removed(self.centre.id()) {
            let message = "this machine was removed from the main server: ask another, and stop this one";
            return Err(ServiceError::new(ErrorKind::Removed, message));
        }
        Ok(())
    }

    fn bearer(&self, state: &State, token: Option<&str>) -> Result<Option<Caller>, ServiceError> {
        let cluster = state.cluster().ok_or_else(|| {
            ServiceError::unavailable("this machine has not finished joining the main server")
        })?;
        let Some(token) = token else { return Ok(None) };
        if token.starts_with(SESSION_PREFIX) {
            let ended = || {
                ServiceError::new(ErrorKind::TokenInvalid, "this session has ended; sign in again")
                    .remedy(Remedy::SignIn)
            };
            let account =
                account_secrets::account_of(&self.cluster_key, state, token, self.clock.for_sign_in())
                    .filter(|account| !sign_in::lacks_authenticator(state, account))
                    .ok_or_else(ended)?;
            require_confirmed(state, &Grant::Account(account.number), &account.profile)?;
            return Ok(Some(Caller::signed_in(account)));
        }
        Ok(if !is_token(token, &cluster.ops_token_hash) {
            let hash = token_hash(token);
            let Some(named) = state.token(&hash) else {
                let owned = state.owners_token(&hash);
                return owned.map(|one| self.token_holder(state, one)).transpose();
            };
            require_confirmed(state, &Grant::Token(hash), &named.profile)?;
            Some(Caller::Program(named.profile.clone()))
        } else if state.is_strict() {
            Some(Caller::Program(Profile {
                name: OPS.into(),
                roles: [Role::Engineer].into(),
                ..Profile::default()
            }))
        } else {
            Some(Caller::Operator)
        })
    }

    /// Returns whether `typed` is the secret that an earlier version gave the officer with this name. The secret only
    /// activates the officer's account.
    fn is_officers_secret(&self, name: &str, typed: &str) -> bool {
        self.centre.read(|state| {
            let mut officers = state.officers();
            officers.any(|row| !row.is_removed && row.name == name && is_token(typed, &row.token_hash))
        })
    }
}

fn require_confirmed(state: &State, grant: &Grant, profile: &Profile) -> Result<(), ServiceError> {
    if state.is_suspended(grant) {
        return Err(ServiceError::forbidden(format!(
            "one person alone gave {} access; ask two officers to confirm it under People",
            profile.name
        )));
    }
    Ok(())
}

fn denied(caller: &Caller, permission: Permission) -> ServiceError {
    let needed = Role::list(permission.roles()).replace(", ", " or ");
    match caller {
        _ if permission == Permission::Host => ServiceError::new(
            ErrorKind::TokenInvalid,
            "this is for the main server's own commands, on the same machine",
        ),
        Caller::Program(profile) if profile.name == OPS => ServiceError::forbidden(format!(
            "in strict mode the operators' token is only an engineer's; sign in with the role {needed}"
        ))
        .remedy(Remedy::SignIn),
        Caller::Token(holder) if holder.is_read_only => ServiceError::forbidden(
            "this token only reads people, progress and marks, and gets no question, link or code; use another token, or sign in",
        ),
        Caller::Token(_) => ServiceError::forbidden(
            "a token does less than its owner: it manages no access, gets no code and marks no essay; sign in for this",
        ),
        Caller::Acting(_) if caller.trainer().is_some() => {
            ServiceError::forbidden("a trainer cannot do this; ask a manager of the programme")
        }
        Caller::Acting(_) => ServiceError::forbidden(
            "a programme's list and rounds decide who sits its tests; import the list again, or plan or repeat a round",
        ),
        Caller::Examiner(..) if permission == Permission::Marking => ServiceError::forbidden(format!(
            "this needs the role {needed}; an examiner or trainer marks in the console, under Marking on the test's page"
        )),
        Caller::Examiner(_, Profile { name, .. }) => ServiceError::forbidden(format!(
            "this needs the role {needed}, and {name} is an examiner, who runs only her own tests"
        )),
        Caller::Person(Profile { name, roles, .. }) | Caller::Program(Profile { name, roles, .. }) => {
            ServiceError::forbidden(format!(
                "this needs the role {needed}, and {name} has {}; ask an officer for it",
                Role::list(roles)
            ))
        }
        Caller::Anonymous(_) | Caller::Operator | Caller::Officer(_) | Caller::Host => ServiceError::new(
            ErrorKind::TokenInvalid,
            "this needs a session, a named token or the operators' token of this main server",
        )
        .remedy(Remedy::GiveToken),
    }
}

/// Compares the hash of `token` with `expected` in constant time, which `blake3::Hash` equality guarantees.
fn is_token(token: &str, expected: &Hash) -> bool {
    blake3::Hash::from(token_hash(token).0) == blake3::Hash::from(expected.0)
}

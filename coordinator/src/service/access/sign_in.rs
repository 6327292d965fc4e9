//! Activating an account, signing in and out, and changing a password.

use daemon::Clock;
use ops_api::operations::accounts::{
    ActivateAccount, ChangePassword, Secret, Session, SignIn, SignOut, SignedIn,
};
use state::{Account, Command, Credentials};

use super::{accounts, limits::Guess};
use crate::{
    keys::{account_secrets as secrets, cluster_key},
    service::{Caller, ErrorKind, Handler, Service, ServiceError, blocking},
};

/// One exam day.
const SESSION_MS: i64 = 12 * 3_600_000;

const PASSWORD_CHARS: std::ops::RangeInclusive<usize> = 12..=200;

impl Handler for SignIn {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let has_majority = service.gateway.is_current().await;
        let (account, credentials, guess) =
            check_password(&service, &caller, &self.account, self.body.password).await?;
        let totp_step = match (credentials.wrapped_totp, self.body.code) {
            (None, _) => None,
            (Some(_), None) => {
                service.limits.release(&guess);
                return Ok(SignedIn::default());
            }
            (Some(wrapped), Some(code)) => {
                let secret = service
                    .cluster_key
                    .unwrap(cluster_key::Secret::Totp(account.number), &wrapped);
                Some(check_code(
                    &service,
                    &account,
                    secret.map_err(ServiceError::fault)?,
                    &code,
                )?)
            }
        };
        service.limits.release(&guess);
        if has_majority {
            record_sign_in(&service, &account, totp_step).await?;
        } else if totp_step.is_none_or(|step| service.limits.use_totp_step(account.number, step)) {
            // People must be able to see what is wrong with the centre.
            tracing::warn!(
                account = account.profile.name,
                "signed in without a majority, so the audit log lacks it"
            );
        } else {
            return Err(used_code());
        }
        Ok(session(&service, &account))
    }
}

impl Handler for ActivateAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let form = self.body;
        check_strength(&form.password)?;
        let (account, guess) = begin_guess(&service, &caller, &self.account)?;
        let account = account.filter(|account| is_invited(&service, account, &form.invitation.0)).ok_or_else(|| {
            refused("the name or the invitation is wrong, or it was used or is older than 7 days; an officer needs both of its parts")
        })?;
        service.limits.release(&guess);
        let (mut wrapped_totp, mut totp_step) = (None, None);
        if account.profile.is_officer() {
            let secret = secrets::new_totp_secret(&service.cluster_key, &account, &form.password.0);
            let Some(code) = form.code else {
                let uri = secrets::totp(secret, &account.profile.name).and_then(|totp| totp.to_url());
                return Ok(SignedIn {
                    session: None,
                    totp_uri: Some(Secret(uri.map_err(ServiceError::fault)?)),
                });
            };
            let wrapped = service
                .cluster_key
                .wrap(cluster_key::Secret::Totp(account.number), &secret);
            wrapped_totp = Some(wrapped.map_err(ServiceError::fault)?);
            totp_step = Some(check_code(&service, &account, secret, &code)?);
        }
        let account = set_credentials(&service, &account, form.password, wrapped_totp).await?;
        record_sign_in(&service, &account, totp_step).await?;
        Ok(session(&service, &account))
    }
}

impl Handler for ChangePassword {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        check_strength(&self.body.new)?;
        let (account, credentials, guess) =
            check_password(&service, &caller, own_name(&caller)?, self.body.old).await?;
        service.limits.release(&guess);
        let account = set_credentials(&service, &account, self.body.new, credentials.wrapped_totp).await?;
        Ok(session(&service, &account))
    }
}

impl Handler for SignOut {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let account = accounts::find(&service, own_name(&caller)?)?;
        service
            .propose(&caller, Command::SignOut(account.profile.name.clone()))
            .await?;
        next_generation(&service, &account).await.map(drop)
    }
}

fn own_name(caller: &Caller) -> Result<&str, ServiceError> {
    match caller {
        Caller::Person(profile) => Ok(&profile.name),
        _ => Err(ServiceError::bad_request(
            "this is for somebody who has signed in, and a token has not",
        )),
    }
}

fn begin_guess(
    service: &Service,
    caller: &Caller,
    name: &str,
) -> Result<(Option<Account>, Guess), ServiceError> {
    service.require_membership()?;
    service.require_upgrade()?;
    // Every account's name is compared with it, under the state's lock.
    let account = Some(name)
        .filter(|name| name.len() <= 2 * state::bounds::NAME_BYTES_MAX)
        .and_then(|name| accounts::find(service, name).ok());
    let guess = service.limits.guess(
        caller,
        name,
        account.as_ref().map(|one| one.number),
        service.clock.monotonic_ms(),
    )?;
    Ok((account, guess))
}

async fn check_password(
    service: &Service,
    caller: &Caller,
    name: &str,
    password: Secret,
) -> Result<(Account, Credentials, Guess), ServiceError> {
    let (account, guess) = begin_guess(service, caller, name)?;
    let credentials = account.as_ref().and_then(|account| account.credentials.clone());
    let hash = credentials
        .as_ref()
        .map(|credentials| credentials.password_hash.clone());
    let is_right = hashing(service, move || {
        secrets::is_password(&password.0, hash.as_deref())
    })
    .await?;
    let found = account.zip(credentials).filter(|_| is_right);
    let (account, credentials) =
        found.ok_or_else(|| refused("the name or the password is wrong, or the account is not activated"))?;
    Ok((account, credentials, guess))
}

/// Returns the code's time step.
fn check_code(
    service: &Service,
    account: &Account,
    secret: Vec<u8>,
    code: &Secret,
) -> Result<u64, ServiceError> {
    let totp = secrets::totp(secret, &account.profile.name).map_err(ServiceError::fault)?;
    match totp.check(&code.0.replace(' ', ""), service.now().0.unsigned_abs() / 1000) {
        Some(step) if step > account.totp_step => Ok(step),
        Some(_) => Err(used_code()),
        None => Err(refused(
            "the code is wrong; take the one that the app shows now, and check the phone's clock",
        )),
    }
}

fn is_invited(service: &Service, account: &Account, typed: &str) -> bool {
    match accounts::invitation_expires(account) {
        _ if account.credentials.is_some() => false,
        Some(expires) => {
            service.now() < expires && secrets::is_invitation(&service.cluster_key, account, typed)
        }
        None => service
            .officer_with(typed)
            .is_ok_and(|officer| officer.officer() == Some(&account.profile.name)),
    }
}

fn check_strength(password: &Secret) -> Result<(), ServiceError> {
    if PASSWORD_CHARS.contains(&password.0.chars().count()) {
        return Ok(());
    }
    let (min, max) = PASSWORD_CHARS.into_inner();
    Err(ServiceError::bad_request(format!(
        "a password has {min} to {max} characters; three or four unrelated words make a good one"
    )))
}

async fn set_credentials(
    service: &Service,
    account: &Account,
    password: Secret,
    wrapped_totp: Option<Vec<u8>>,
) -> Result<Account, ServiceError> {
    let password_hash = hashing(service, move || secrets::hash_password(&password.0))
        .await?
        .map_err(ServiceError::fault)?;
    let credentials = Credentials {
        password_hash,
        wrapped_totp,
    };
    let command = Command::SetCredentials {
        name: account.profile.name.clone(),
        generation: account.generation,
        credentials: credentials.clone(),
    };
    service
        .propose(&Caller::Person(account.profile.clone()), command)
        .await?;
    // If officers have reset it since, a session for these credentials is worth nothing, as it should be.
    Ok(Account {
        credentials: Some(credentials),
        ..next_generation(service, account).await?
    })
}

async fn next_generation(service: &Service, account: &Account) -> Result<Account, ServiceError> {
    service
        .wait_until_applied(|state| {
            state
                .account_by_number(account.number)
                .filter(|now| now.generation > account.generation)
                .cloned()
        })
        .await
}

async fn record_sign_in(
    service: &Service,
    account: &Account,
    totp_step: Option<u64>,
) -> Result<(), ServiceError> {
    let command = Command::SignIn {
        name: account.profile.name.clone(),
        totp_step,
    };
    service
        .propose(&Caller::Person(account.profile.clone()), command)
        .await
        .map(drop)
}

/// The permit moves to the thread, so a caller who hangs up does not free it early.
async fn hashing<T: Send + 'static>(
    service: &Service,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ServiceError> {
    let permit = service
        .limits
        .hashing
        .clone()
        .acquire_owned()
        .await
        .map_err(ServiceError::fault)?;
    blocking::run(move || {
        let _permit = permit;
        work()
    })
    .await
}

fn session(service: &Service, account: &Account) -> SignedIn {
    let expires = service.now().plus_ms(SESSION_MS);
    let session = Session {
        token: Secret(secrets::session(&service.cluster_key, account, expires)),
        expires: expires.0,
        profile: service
            .centre
            .read(|state| accounts::shown(state, &account.profile)),
    };
    SignedIn {
        session: Some(session),
        totp_uri: None,
    }
}

fn used_code() -> ServiceError {
    refused("this code was used already; wait for the next one")
}

fn refused(why: &str) -> ServiceError {
    ServiceError::new(ErrorKind::SignInRefused, why)
}

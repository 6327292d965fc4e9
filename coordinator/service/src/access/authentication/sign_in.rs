//! Activating an account, signing in and out, and changing a password.

use cluster::keys::{account_secrets as secrets, cluster_key};
use daemon::Clock;
use ops_api::access::accounts::{
    ActivateAccount, ChangePassword, Secret, Session, SignIn, SignOut, SignedIn,
};
use state::{Account, Command, Credentials, State, access::AccessCommand};

use super::{
    guesses::{Guess, too_many},
    records::Recorded,
    strength,
};
use crate::{Caller, ErrorKind, Handler, Service, ServiceError, access::accounts, blocking};

/// The lifetime of a session, which covers one exam day.
const SESSION_MS: i64 = 12 * 3_600_000;

impl Handler for SignIn {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let has_majority = service.gateway.is_current().await;
        let (name, password) = (self.account.as_str(), self.body.password);
        let found = find(&service, name)?;
        let secret = found.as_ref().map(|account| totp_secret(&service, account));
        let (account, totp_step) = match (found, secret.transpose()?.flatten(), self.body.code) {
            (Some(account), Some(_), None) => {
                check_password_without_code(&service, &caller, &account, password).await?;
                return Ok(SignedIn::default());
            }
            (Some(account), Some(secret), Some(code)) => {
                let step = check_both(&service, &caller, &account, password, (secret, &code.0)).await?;
                (account, Some(step))
            }
            (found, _, code) => {
                let account = check_password(&service, &caller, name, found, password.clone()).await?;
                if service.centre.read(|state| lacks_authenticator(state, &account)) {
                    return enrol(&service, &caller, &account, password, code).await;
                }
                (account, None)
            }
        };
        if has_majority {
            record_sign_in(&service, &account, totp_step).await?;
        } else if totp_step.is_none_or(|step| service.limits.use_totp_step(account.number, step)) {
            // Allow the sign-in without a majority, because people must be able to see what is wrong with the centre.
            tracing::warn!(
                account = account.profile.name,
                "signed in without a majority, so the audit log lacks it"
            );
        } else {
            return Err(used_code());
        }
        service.note_own_place(&caller, &account).await;
        Ok(session(&service, &account))
    }
}

impl Handler for ActivateAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let form = self.body;
        strength::check(&form.password.0, &self.account)?;
        let account = find(&service, &self.account)?;
        let guess = begin_open_guess(&service, &caller, &self.account, account.as_ref()).await?;
        let account = account.filter(|account| is_invited(&service, account, &form.invitation.0)).ok_or_else(|| {
            refused("the name or the invitation is wrong, or it was used or is older than 7 days; an officer needs both of its parts")
        })?;
        service.release_guess(&caller, &guess).await;
        enrol(&service, &caller, &account, form.password, form.code).await
    }
}

impl Handler for ChangePassword {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = own_name(&caller)?;
        strength::check(&self.body.new.0, name)?;
        let account = check_password(&service, &caller, name, find(&service, name)?, self.body.old).await?;
        let wrapped_totp = account.credentials.clone().and_then(|held| held.wrapped_totp);
        let account = set_credentials(&service, &account, self.body.new, wrapped_totp).await?;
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

/// Returns whether an account on a one-PC installation needs an authenticator app and has none. This happens to a sole
/// officer when a second officer is added. The account's sessions are then invalid, and its owner sets up an app at the
/// next sign-in.
pub(super) fn lacks_authenticator(state: &State, account: &Account) -> bool {
    state.is_one_pc()
        && account
            .credentials
            .as_ref()
            .is_some_and(|held| held.wrapped_totp.is_none())
        && state.needs_authenticator(&account.profile)
}

/// Sets the password and signs the person in. If the account needs an authenticator app and `code` is `None`, only
/// returns the TOTP URI, and the person calls again with a code.
async fn enrol(
    service: &Service,
    caller: &Caller,
    account: &Account,
    password: Secret,
    code: Option<Secret>,
) -> Result<SignedIn, ServiceError> {
    let (mut wrapped_totp, mut totp_step) = (None, None);
    if service
        .centre
        .read(|state| state.needs_authenticator(&account.profile))
    {
        let secret = secrets::new_totp_secret(&service.cluster_key, account, &password.0);
        let Some(code) = code else {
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
        totp_step = Some(check_code(service, account, secret, &code.0)?);
    }
    let account = set_credentials(service, account, password, wrapped_totp).await?;
    record_sign_in(service, &account, totp_step).await?;
    service.note_own_place(caller, &account).await;
    Ok(session(service, &account))
}

fn own_name(caller: &Caller) -> Result<&str, ServiceError> {
    match caller {
        Caller::Person(profile) | Caller::Examiner(_, profile) => Ok(&profile.name),
        Caller::Acting(acting) => Ok(&acting.profile.name),
        _ => Err(ServiceError::bad_request(
            "this is for somebody who has signed in, and a token has not",
        )),
    }
}

fn find(service: &Service, name: &str) -> Result<Option<Account>, ServiceError> {
    service.require_membership()?;
    // Bound the name's length, because it is compared with every account's name under the state's lock.
    Ok(Some(name)
        .filter(|name| name.len() <= 2 * state::bounds::NAME_BYTES_MAX)
        .and_then(|name| accounts::find(service, name).ok()))
}

/// Counts an attempt at a password or invitation against the rate limits. Fails once the limit for unfamiliar networks
/// is exhausted, because no second factor protects this secret.
async fn begin_open_guess(
    service: &Service,
    caller: &Caller,
    name: &str,
    account: Option<&Account>,
) -> Result<Guess, ServiceError> {
    let guess = service.begin_guess(caller, name, account).await?;
    if guess.is_crowded {
        return Err(too_many());
    }
    Ok(guess)
}

/// Checks a password under the rate limits, and returns the account if it is right. `found` is the account called
/// `name`, if one exists.
async fn check_password(
    service: &Service,
    caller: &Caller,
    name: &str,
    found: Option<Account>,
    password: Secret,
) -> Result<Account, ServiceError> {
    let guess = begin_open_guess(service, caller, name, found.as_ref()).await?;
    let is_right = is_password(service, found.as_ref(), password).await?;
    let account = found.filter(|_| is_right).ok_or_else(wrong_password)?;
    service.release_guess(caller, &guess).await;
    Ok(account)
}

/// Handles the first step of a two-factor sign-in. `Ok` means that the client should ask for the code.
///
/// If the rate limit for passwords without a code, or for unfamiliar networks, is exhausted, it returns `Ok` without
/// checking the password. That reveals nothing to a guesser, writes nothing, and lets the officer continue.
async fn check_password_without_code(
    service: &Service,
    caller: &Caller,
    account: &Account,
    password: Secret,
) -> Result<(), ServiceError> {
    let name = &account.profile.name;
    if !service
        .limits
        .count_without_code(account.number, service.clock.monotonic_ms())
    {
        return Ok(());
    }
    let is_right = async {
        let guess = service.begin_guess(caller, name, Some(account)).await?;
        if !guess.is_crowded && !is_password(service, Some(account), password).await? {
            return Err(wrong_password());
        }
        service.release_guess(caller, &guess).await;
        Ok(!guess.is_crowded)
    }
    .await;
    if !matches!(is_right, Ok(true)) {
        service.limits.release_without_code(account.number);
    } else if service
        .record(caller, AccessCommand::NotePassword(name.clone()))
        .await
        != Recorded::Yes
    {
        tracing::info!(
            by = caller.audit_name(),
            account = name,
            "a right password came without its code"
        );
    }
    is_right.map(drop)
}

/// Checks both password and code, and returns the code's TOTP step. Failed tries from unfamiliar networks do not lock
/// the officer out, but once they exhaust their limit, errors no longer reveal which secret was wrong.
async fn check_both(
    service: &Service,
    caller: &Caller,
    account: &Account,
    password: Secret,
    (secret, code): (Vec<u8>, &str),
) -> Result<u64, ServiceError> {
    let guess = service
        .begin_guess(caller, &account.profile.name, Some(account))
        .await?;
    let (guess, step) = match (
        is_password(service, Some(account), password).await?,
        guess.is_crowded,
    ) {
        (false, false) => return Err(wrong_password()),
        (false, true) => return Err(too_many()),
        (true, false) => (guess, check_code(service, account, secret, code)?),
        (true, true) => (
            service.begin_guess_at_code(caller, guess).await?,
            check_code(service, account, secret, code).map_err(|_| too_many())?,
        ),
    };
    service.release_guess(caller, &guess).await;
    Ok(step)
}

async fn is_password(
    service: &Service,
    account: Option<&Account>,
    password: Secret,
) -> Result<bool, ServiceError> {
    let hash = account.and_then(|account| Some(account.credentials.as_ref()?.password_hash.clone()));
    hashing(service, move || {
        secrets::is_password(&password.0, hash.as_deref())
    })
    .await
}

/// Unwraps the account's TOTP secret. Returns `None` if the person has no authenticator app.
pub(super) fn totp_secret(service: &Service, account: &Account) -> Result<Option<Vec<u8>>, ServiceError> {
    let wrapped = account
        .credentials
        .as_ref()
        .and_then(|held| held.wrapped_totp.as_ref());
    let purpose = cluster_key::Secret::Totp(account.number);
    let secret = wrapped.map(|wrapped| service.cluster_key.unwrap(purpose, wrapped));
    secret.transpose().map_err(ServiceError::fault)
}

/// Checks that `code` is right and unused, and returns its TOTP step.
pub(super) fn check_code(
    service: &Service,
    account: &Account,
    secret: Vec<u8>,
    code: &str,
) -> Result<u64, ServiceError> {
    let totp = secrets::totp(secret, &account.profile.name).map_err(ServiceError::fault)?;
    match totp.check(
        &code.replace(' ', ""),
        service.clock.for_sign_in().0.unsigned_abs() / 1000,
    ) {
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
        None => service.is_officers_secret(&account.profile.name, typed),
    }
}

pub(super) async fn hash_password(service: &Service, password: Secret) -> Result<String, ServiceError> {
    let password = secrets::normalise(&password.0);
    hashing(service, move || secrets::hash_password(&password))
        .await?
        .map_err(ServiceError::fault)
}

async fn set_credentials(
    service: &Service,
    account: &Account,
    password: Secret,
    wrapped_totp: Option<Vec<u8>>,
) -> Result<Account, ServiceError> {
    let password_hash = hash_password(service, password).await?;
    let credentials = Credentials {
        password_hash,
        wrapped_totp,
    };
    let command = Command::SetCredentials {
        name: account.profile.name.clone(),
        generation: account.generation,
        credentials: credentials.clone(),
    };
    service.propose(&Caller::signed_in(account), command).await?;
    // Return the credentials that were just set, not the stored ones. If officers have reset the account meanwhile, a
    // session made from them is then invalid, as it should be.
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
        .propose(&Caller::signed_in(account), command)
        .await
        .map(drop)
}

/// Runs password hashing on a blocking thread, with bounded concurrency. The permit moves to that thread, so a caller
/// who disconnects does not free it early.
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

pub(super) fn session(service: &Service, account: &Account) -> SignedIn {
    let expires = service.clock.for_sign_in().plus_ms(SESSION_MS);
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

fn wrong_password() -> ServiceError {
    refused("the name or the password is wrong, or the account is not activated")
}

fn used_code() -> ServiceError {
    refused("this code was used already; wait for the next one")
}

fn refused(why: &str) -> ServiceError {
    ServiceError::new(ErrorKind::SignInRefused, why)
}

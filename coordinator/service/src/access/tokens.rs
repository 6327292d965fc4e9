//! Handlers for tokens, and the caller that an owner's token stands for. Two officers add and revoke the board's tokens.
//! An examiner or a manager makes her own alone, and the state's wall confines it.

use std::time::Duration;

use daemon::Clock;
use ops_api::{
    ActKind, Decided,
    access::{
        accounts::{AccountRow, Secret},
        token_secret::{new_token, token_hash},
        tokens::{
            self as api, AddOwnToken, AddToken, DAYS_MAX, ListTokens, MadeToken, OwnedToken, RemoveToken,
            TokenRow,
        },
    },
};
use protocol::{hash::Hash, time::Instant};
use state::{
    AccessChange, Act, Command, Profile, State, SubjectCommand, Token,
    bounds::NAME_BYTES_MAX,
    examiners::ExaminerId,
    tokens::{NewToken, OwnersToken, TokenCommand, TokenEnd},
};

use super::{
    accounts::{shown, stored},
    approvals,
};
use crate::{Caller, ErrorKind, Handler, Service, ServiceError, caller::TokenHolder, lookup};

const DAY_MS: i64 = 24 * 3_600_000;

/// How long a request waits for the note of its token's use.
const NOTE_WITHIN: Duration = Duration::from_secs(2);

impl Handler for ListTokens {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let owner = owner(&service, &caller, self.programme.as_deref(), None)?;
        let now = service.clock.for_sign_in();
        let mut rows: Vec<_> = service.centre.read(|state| {
            let boards = state.tokens().filter(|_| owner.is_none());
            let owned = state
                .owners_tokens()
                .filter(|one| owner.is_none_or(|id| id == one.owner));
            let boards = boards.map(|one| boards_row(state, one));
            boards
                .chain(owned.map(|one| owners_row(state, one, now)))
                .collect()
        });
        rows.sort_by_key(|row| row.account.since);
        Ok(rows)
    }
}

impl Handler for AddToken {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let profile = stored(&service, self.body.profile)?;
        let secret_hash = self.body.secret_hash.trim().parse::<Hash>().ok();
        let secret_hash = secret_hash.filter(|hash| *hash != token_hash(""));
        let secret_hash = secret_hash.ok_or_else(|| {
            ServiceError::bad_request("secret_hash must be the BLAKE3 of a secret, in 64 hexadecimal digits")
        })?;
        let act = Act::Access(AccessChange::AddToken(profile, secret_hash));
        approvals::decide(&service, &caller, act).await
    }
}

impl Handler for AddOwnToken {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (owner, maker) = caller.examiner().zip(caller.person()).ok_or_else(|| {
            ServiceError::bad_request(
                "only an examiner or a programme's manager makes a token without roles; give roles for a token of the board",
            )
        })?;
        let asked = self.body;
        if asked.days.is_some_and(|days| !(1..=DAYS_MAX).contains(&days)) {
            return Err(ServiceError::bad_request(format!(
                "give 1 to {DAYS_MAX} days, or none for a token that does not expire"
            )));
        }
        // The secret is made here, so that nobody can choose a weak one, or bring a revoked one back.
        let (secret, now) = (new_token(), service.clock.for_sign_in());
        let secret_hash = token_hash(&secret);
        let expires = asked.days.map(|days| now.plus_ms(i64::from(days) * DAY_MS));
        let new = NewToken {
            name: asked.name.trim().to_owned(),
            owner,
            maker,
            is_read_only: asked.read_only,
            expires,
            secret_hash,
        };
        service.propose(&caller, command(TokenCommand::Add(new))).await?;
        // The token exists even if this coordinator lags, and no later reply has its secret.
        let _ = service
            .wait_until_applied(|state| state.owners_token(&secret_hash).map(drop))
            .await;
        Ok(MadeToken {
            secret: Secret(secret),
            expires: expires.map(|at| at.0),
        })
    }
}

impl Handler for RemoveToken {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        // A secret is longer than any name. The refusal of an unknown name would write it into the audit log.
        if self.token.len() > NAME_BYTES_MAX {
            return Err(ServiceError::bad_request(
                "give the token's name, and not its secret",
            ));
        }
        let Some(owner) = owner(
            &service,
            &caller,
            self.programme.as_deref(),
            self.examiner.as_deref(),
        )?
        else {
            return approvals::decide(
                &service,
                &caller,
                Act::Access(AccessChange::RemoveToken(self.token)),
            )
            .await;
        };
        let what = service.centre.read(|state| {
            format!(
                "revoking the token {} of {}",
                self.token,
                state.examiner_name(owner)
            )
        });
        service
            .propose(&caller, command(TokenCommand::Remove(owner, self.token)))
            .await?;
        service.centre.is_up_to_date(crate::APPLIED_WITHIN).await;
        Ok(Decided {
            kind: ActKind::Access,
            paper: None,
            what,
            done: true,
            changed: true,
            first: None,
            request: None,
            also: Vec::new(),
        })
    }
}

impl Service {
    /// Returns the caller for whom an owner's token stands. Fails with the reason if the token has ended.
    pub(super) fn token_holder(&self, state: &State, token: &OwnersToken) -> Result<Caller, ServiceError> {
        if let Some(end) = details(state, token, self.clock.for_sign_in()).ended {
            let message = format!(
                "the token {} of {} has ended, because {}; make a new one",
                token.name,
                state.examiner_name(token.owner),
                end.in_words()
            );
            return Err(ServiceError::new(ErrorKind::TokenInvalid, message));
        }
        Ok(Caller::Token(Box::new(TokenHolder {
            number: token.number,
            owner: token.owner,
            programme: programme_of(state, token),
            is_read_only: token.is_read_only,
            actor: state.token_actor(token),
            profile: profile(state, token),
        })))
    }

    /// Records that an owner's token is in use, at most once within the limiter's window. So a busy program causes four
    /// Raft entries an hour at each coordinator. A failure does not fail the request, and is not tried again sooner.
    pub(super) async fn note_token_use(&self, caller: &Caller) {
        let Caller::Token(holder) = caller else { return };
        if self.has_leader()
            && self
                .limits
                .token_uses
                .try_acquire(holder.number, 1, self.clock.monotonic_ms())
        {
            let note = Box::pin(
                self.centre
                    .propose(&holder.actor, command(TokenCommand::NoteUse(holder.number))),
            );
            if !matches!(tokio::time::timeout(NOTE_WITHIN, note).await, Ok(Ok(_))) {
                tracing::warn!(by = holder.actor, "the last use of a token may be out of date");
            }
        }
    }
}

/// Returns whose tokens a request is about, or `None` for the board's. The gate has checked an examiner's `programme`.
fn owner(
    service: &Service,
    caller: &Caller,
    programme: Option<&str>,
    examiner: Option<&str>,
) -> Result<Option<ExaminerId>, ServiceError> {
    match (caller.examiner(), programme, examiner) {
        (Some(_), _, Some(_)) => Err(ServiceError::forbidden(
            "only officers give `examiner`; leave it out",
        )),
        (None, Some(_), Some(_)) => Err(ServiceError::bad_request(
            "give `programme` or `examiner`, and not both",
        )),
        (None, Some(name), None) => lookup::programme(service, name).map(Some),
        (None, None, Some(name)) => Ok(Some(ExaminerId(super::accounts::find(service, name)?.number))),
        (own, ..) => Ok(own),
    }
}

fn command(own: TokenCommand) -> Command {
    Command::Subject(SubjectCommand::Tokens(own))
}

fn programme_of(state: &State, token: &OwnersToken) -> Option<String> {
    state
        .programme(token.owner)
        .map(|_| state.examiner_name(token.owner).to_owned())
}

/// Returns the token's name, with its owner's districts.
fn profile(state: &State, token: &OwnersToken) -> Profile {
    Profile {
        name: token.name.clone(),
        districts: state
            .examiner(token.owner)
            .map_or_default(|one| one.profile.districts.clone()),
        ..Profile::default()
    }
}

fn details(state: &State, token: &OwnersToken, now: Instant) -> OwnedToken {
    OwnedToken {
        programme: programme_of(state, token),
        made_by: state.examiner_name(token.maker).to_owned(),
        read_only: token.is_read_only,
        expires: token.expires.map(|at| at.0),
        last_used: token.used.map(|at| at.0),
        ended: state.token_end(token, now).map(|end| match end {
            TokenEnd::Expired => api::TokenEnd::Expired,
            TokenEnd::Lapsed => api::TokenEnd::Lapsed,
            TokenEnd::Restored => api::TokenEnd::Restored,
        }),
    }
}

fn owners_row(state: &State, token: &OwnersToken, now: Instant) -> TokenRow {
    let owned = details(state, token, now);
    TokenRow {
        account: AccountRow {
            profile: shown(state, &profile(state, token)),
            since: token.since.0,
            active: owned.ended.is_none(),
            removed: false,
            reset_due: None,
            unconfirmed: false,
        },
        owned: Some(owned),
    }
}

fn boards_row(state: &State, token: &Token) -> TokenRow {
    let grant = state.token_grant(&token.profile.name);
    TokenRow {
        account: AccountRow {
            profile: shown(state, &token.profile),
            since: token.since.0,
            active: true,
            removed: false,
            reset_due: None,
            unconfirmed: grant.is_some_and(|grant| state.is_unconfirmed(&grant)),
        },
        owned: None,
    }
}

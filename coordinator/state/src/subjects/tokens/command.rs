//! The commands that add and remove an owner's token, and note its use.

use numbered::numbered;
use protocol::{hash::Hash, time::Instant};
use serde::{Deserialize, Serialize};

use super::{ExaminerId, OwnersToken};
use crate::{
    model::{
        bounds::room,
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::time,
    },
    rules::Rules,
    state::State,
};

const TOKENS_LEVEL: u16 = 13;

/// The maximum number of one owner's tokens, including those that have ended.
pub const TOKENS_PER_OWNER_MAX: usize = 10;
/// The maximum number of all owners' tokens. Each act reads them all.
const TOKENS_MAX: usize = 2000;
const NAME_BYTES_MAX: usize = 20;

/// An owner's token to be added. [`OwnersToken`] explains the fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewToken {
    pub name: String,
    pub owner: ExaminerId,
    pub maker: ExaminerId,
    pub is_read_only: bool,
    pub expires: Option<Instant>,
    pub secret_hash: Hash,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TokenCommand {
    /// Adds a token. It replaces its owner's token of the same name, if that has ended.
    Add(NewToken) = 0,
    /// Records a use of the token with this number.
    NoteUse(u64) = 1,
    /// Revokes this owner's token of this name. One person is enough, because that only takes rights away.
    Remove(ExaminerId, String) = 2,
}

impl TokenCommand {
    /// Returns the owner whose tokens the command adds or removes.
    pub(crate) fn owner(&self) -> Option<ExaminerId> {
        match self {
            Self::Add(NewToken { owner, .. }) | Self::Remove(owner, _) => Some(*owner),
            Self::NoteUse(_) => None,
        }
    }
}

impl Rules for TokenCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Add(_) => ("add owner's token", AtMostOnce, Audited),
            Self::NoteUse(_) => ("note use of token", Idempotent, Unaudited),
            Self::Remove(..) => ("remove owner's token", AtMostOnce, Audited),
        };
        CommandSpec::new(name, TOKENS_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Add(new) => new.check(state, at),
            Self::NoteUse(_) => Ok(()),
            Self::Remove(owner, name) => named(state, *owner, name)
                .map(drop)
                .ok_or_else(|| Rejection::UnknownToken(name.escape_debug().to_string())),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Add(new) => {
                remove(state, new.owner, &new.name, changes);
                let token = OwnersToken {
                    number: state
                        .subjects
                        .tokens
                        .newest
                        .get(&())
                        .map_or(1, |newest| newest + 1),
                    name: new.name.clone(),
                    owner: new.owner,
                    maker: new.maker,
                    is_read_only: new.is_read_only,
                    since: at,
                    expires: new.expires,
                    used: None,
                    history: state.history_id(),
                    has_lapsed: false,
                };
                state.subjects.tokens.newest.put(changes, (), token.number);
                state.subjects.tokens.all.put(changes, new.secret_hash, token);
            }
            Self::NoteUse(number) => {
                let all = &mut state.subjects.tokens.all;
                let found = all.iter().find(|(_, one)| one.number == *number);
                if let Some((hash, mut token)) = found.map(|(hash, one)| (*hash, one.clone())) {
                    token.used = Some(at);
                    all.put(changes, hash, token);
                }
            }
            Self::Remove(owner, name) => remove(state, *owner, name, changes),
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Add(new) => {
                let rights = if new.is_read_only {
                    "reads"
                } else {
                    "reads and writes"
                };
                let until = new.expires.map(|at| format!(" until {}", time(at)));
                format!(
                    "token {} of {}, which {rights}{}",
                    new.name,
                    state.examiner_name(new.owner),
                    until.unwrap_or_default()
                )
            }
            Self::NoteUse(_) => String::new(),
            Self::Remove(owner, name) => format!("token {name} of {}", state.examiner_name(*owner)),
        }
    }
}

impl NewToken {
    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        // The name stands in URL paths and in the stored form of an actor.
        let is_allowed = |sign: char| sign.is_ascii_lowercase() || sign.is_ascii_digit() || sign == '-';
        if self.name.len() > NAME_BYTES_MAX
            || !self.name.starts_with(|sign: char| sign.is_ascii_alphanumeric())
            || !self.name.chars().all(is_allowed)
        {
            return Err(Rejection::Invalid(format!(
                "give the token a name of at most {NAME_BYTES_MAX} small letters, digits and dashes, such as teachers-app"
            )));
        }
        let refused = |why: String| Err(Rejection::NotPossible(why));
        if !state.may_hold_token(self.owner, self.maker) {
            return refused("only an examiner or a programme's manager makes such a token".into());
        }
        if state.owners_token(&self.secret_hash).is_some() {
            return refused("this is the secret of another token; make a new one".into());
        }
        match named(state, self.owner, &self.name) {
            Some((_, held)) if state.token_end(held, at).is_some() => Ok(()),
            Some(_) => refused(format!(
                "a token {} exists already; remove it, or give another name",
                self.name
            )),
            None if state
                .owners_tokens()
                .filter(|one| one.owner == self.owner)
                .count()
                >= TOKENS_PER_OWNER_MAX =>
            {
                refused(format!(
                    "{} has {TOKENS_PER_OWNER_MAX} tokens, which is the most; remove one first",
                    state.examiner_name(self.owner)
                ))
            }
            None => room(
                "tokens of examiners and programmes",
                state.subjects.tokens.all.len(),
                TOKENS_MAX,
            ),
        }
    }
}

fn named<'a>(state: &'a State, owner: ExaminerId, name: &str) -> Option<(&'a Hash, &'a OwnersToken)> {
    let mut all = state.subjects.tokens.all.iter();
    all.find(|(_, one)| one.owner == owner && one.name == name)
}

fn remove(state: &mut State, owner: ExaminerId, name: &str, changes: &mut Changes) {
    if let Some(hash) = named(state, owner, name).map(|(hash, _)| *hash) {
        state.subjects.tokens.all.remove(changes, &hash);
    }
}

//! Tokens for programs: the board's, which have roles, and those that act for an examiner or a programme.

use serde::{Deserialize, Serialize};

use super::accounts::{AccountRow, Profile, Secret};
use crate::{Decided, operation::operations};

/// The longest life that a token can be given.
pub const DAYS_MAX: u32 = 3650;

operations! {
    /// Lists the tokens, without their secrets. Officers and auditors get all, and an examiner gets her own.
    Get "/api/v1/tokens", Records,
    ListTokens {
        /// Lists the tokens of this programme instead.
        programme: Option<String>,
    } => Vec<TokenRow>;

    /// Adds a token of the board, with roles. The caller generates the token's secret, and sends only its hash.
    Post "/api/v1/tokens", Officers,
    AddToken {} with NewToken => Decided;

    /// Makes a token that acts for the calling examiner, or for a programme that she manages. It works at once, and its
    /// secret is only in this reply. It ends when she loses those rights or her account is reset, and at a restore.
    Post "/api/v1/me/tokens", Officers,
    AddOwnToken {
        /// The programme for which the token acts.
        programme: Option<String>,
    } with NewOwnToken => MadeToken;

    /// Revokes a token. One of the board's takes two officers. For an owner's, that owner or one officer is enough.
    Post "/api/v1/tokens/{token}/remove", Officers,
    RemoveToken {
        /// The token's name, not its secret.
        token: String,
        /// The programme whose token it is.
        programme: Option<String>,
        /// For officers: the examiner whose token it is.
        examiner: Option<String>,
    } => Decided;
}

/// A token of the board to be added.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewToken {
    /// The token's name and roles. A token cannot approve anything, even with the role `officer`.
    pub profile: Profile,
    /// The BLAKE3 hash of the token's secret, in hexadecimal.
    pub secret_hash: String,
}

/// A token to be made for an examiner or a programme.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewOwnToken {
    /// What the audit log calls the program: at most 20 small letters, digits and dashes. It replaces a token of this name
    /// that has ended.
    pub name: String,
    /// Whether it only reads people, progress, marks and certificates. It then gets no question, key or sign-in link.
    #[serde(default)]
    pub read_only: bool,
    /// After how many days it expires, at most 3,650. Without it, it does not expire.
    pub days: Option<u32>,
}

/// A new token of an examiner or a programme.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MadeToken {
    /// What the program sends as its bearer token. The main server stores only its hash.
    pub secret: Secret,
    /// When it expires. Null if it does not.
    pub expires: Option<i64>,
}

/// A token, without its secret.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TokenRow {
    /// Its name, its roles, and whether it works.
    #[serde(flatten)]
    pub account: AccountRow,
    /// Absent for a token of the board.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owned: Option<OwnedToken>,
}

/// The details of a token that acts for an examiner or a programme.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OwnedToken {
    /// The short name of the programme for which it acts. Null if it acts for its maker.
    pub programme: Option<String>,
    /// The name of the examiner or manager who made it.
    pub made_by: String,
    /// Whether it can only read.
    pub read_only: bool,
    /// When it expires. Null if it does not.
    pub expires: Option<i64>,
    /// When it was last used, to a quarter of an hour. Null if it never was.
    pub last_used: Option<i64>,
    /// Why it no longer works, and never will again. Null while it works.
    pub ended: Option<TokenEnd>,
}

/// Why an owner's token has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum TokenEnd {
    /// Its days are over.
    Expired,
    /// Its maker lost her rights, or her account was reset.
    Lapsed,
    /// The main server was restored from a backup, which may not know that the token was revoked.
    Restored,
}

impl TokenEnd {
    /// Returns the reason in English, such as `it has expired`.
    pub fn in_words(self) -> &'static str {
        match self {
            Self::Expired => "it has expired",
            Self::Lapsed => "its maker lost their rights, or their account was reset",
            Self::Restored => "the main server was restored",
        }
    }
}

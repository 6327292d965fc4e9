//! Shares of a paper's key that belong to accounts. Nobody sees more than their own.

use serde::{Deserialize, Serialize};

use crate::{Decided, ShareRow, operation::operations};

operations! {
    /// Splits a paper's key into shares, one for each named account. Shares from an earlier split can no longer be
    /// fetched.
    Post "/api/v1/papers/{paper}/dealing", Officers,
    DealToAccounts { paper: String } with NewDealing => Decided;

    /// Lists who holds key shares, without the shares themselves. Officers and auditors see all papers, and others only
    /// those of which they hold a share.
    Get "/api/v1/dealings", SignedIn,
    ListDealings {} => Vec<DealingRow>;

    /// Returns the caller's own share of a paper's key, which is the same each time. Each call is audited.
    Post "/api/v1/me/shares/{paper}", SignedIn,
    FetchShare { paper: String } => OwnShare;
}

/// The accounts among which a paper's key is to be split.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewDealing {
    /// The names of 2 to 16 activated accounts, each once. The first gets share 1.
    pub holders: Vec<String>,
    /// How many shares open the paper; at least 2.
    pub need: u8,
}

/// The latest split of a paper's key among accounts.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DealingRow {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// When it was approved.
    pub at: i64,
    /// The officers who approved it.
    pub by: String,
    /// How many shares open the paper.
    pub need: u8,
    /// The holders, in the order of their shares' numbers.
    pub holders: Vec<HolderRow>,
}

/// The account that holds one share of a paper's key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HolderRow {
    /// The account's name, as in the list of accounts.
    pub account: String,
    /// When they first fetched the share.
    pub fetched: Option<i64>,
    /// Whether the account has since been reset or removed, so that the share can no longer be fetched.
    pub forfeited: bool,
}

/// The caller's share of a paper's key. It is secret.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OwnShare {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The number of shares into which the key was split.
    pub shares: usize,
    /// The number of shares that are needed to open the paper.
    pub need: u8,
    /// The share's number and words.
    pub share: ShareRow,
}

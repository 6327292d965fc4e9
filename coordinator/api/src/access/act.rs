//! How replies name an act of two officers, so that no client has to read its words.

use serde::{Deserialize, Serialize};

/// What an act does. Later versions add kinds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ActKind {
    /// Releases a paper now.
    Release,
    /// Sets the time of a paper's release.
    Schedule,
    /// Takes the time of a release back.
    Unschedule,
    /// Withdraws a paper.
    Withdrawal,
    /// Deals a paper's key in shares.
    Shares,
    /// Draws papers from a bank.
    Draw,
    /// Changes officers, accounts, tokens or strict mode.
    Access,
    /// Plans a sitting of an exam on a paper that somebody could know.
    Plan,
    /// Changes a sitting, or sends a notice to it.
    Change,
    /// Plans a resit.
    Resit,
    /// Lets an exam be sat without locked computers.
    Unlock,
    /// Removes a site's last node during an exam.
    NodeRemoval,
    /// Stops waiting for a site's answers.
    WriteOff,
    /// Dismisses cases.
    Dismissal,
    /// Takes sittings by batch into an exam.
    Adoption,
    /// Closes an exam or a resit.
    Closing,
    /// Changes answer sheets after the closing.
    Exception,
    /// Corrects an answer key.
    KeyCorrection,
    /// Enters or withdraws marks, sets a tolerance, or decides an answer.
    Marking,
    /// Sets the rules of an exam's result.
    Rules,
    /// Withholds, disqualifies, reinstates, annuls, awards marks or revokes.
    Order,
    /// Publishes an exam's key or result.
    Publication,
    /// Changes the list of the debarred.
    Debarment,
    /// The centre is older and names no kind, or newer and names one that this program lacks.
    #[default]
    #[serde(other)]
    Unknown,
}

/// The requests that a call has become, where its own result has no place for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Awaited {
    /// What the requests would do.
    pub kind: ActKind,
    /// Why the caller cannot do it alone, in English.
    pub why: String,
    /// The ids that an officer must approve. A large file of marks makes several.
    pub requests: Vec<String>,
}

//! Machine-readable kinds of the acts that need two officers, so that no client has to parse an act's English
//! description.

use serde::{Deserialize, Serialize};

/// The kind of an act that officers approve. Later versions add kinds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ActKind {
    /// Releases a paper now.
    Release,
    /// Sets the time of a paper's release.
    Schedule,
    /// Cancels the scheduled release of a paper.
    Unschedule,
    /// Withdraws a paper.
    Withdrawal,
    /// Splits a paper's key into shares.
    Shares,
    /// Draws papers from a bank.
    Draw,
    /// Shares a bank with examiners, or ends its sharing.
    Sharing,
    /// Changes officers, accounts, tokens or strict mode.
    Access,
    /// Plans a sitting of an exam on a paper that somebody may already know.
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
    /// Dismisses cases, such as reports of misconduct.
    Dismissal,
    /// Moves sittings that were planned for a batch into an exam.
    Adoption,
    /// Closes an exam or a resit.
    Closing,
    /// Changes answer sheets after the closing.
    Exception,
    /// Corrects an answer key.
    KeyCorrection,
    /// Enters or withdraws marks, sets a tolerance, or decides which of two conflicting answers counts.
    Marking,
    /// Sets the rules of an exam's result.
    Rules,
    /// Gives an order that withholds results, disqualifies or reinstates candidates, annuls attempts, awards marks, or
    /// revokes an earlier order.
    Order,
    /// Publishes an exam's key or result.
    Publication,
    /// Changes the list of debarred people.
    Debarment,
    /// Changes who runs a test, or its options.
    Test,
    /// Adds or changes a programme.
    Programme,
    /// Changes the installation's time zone.
    Zone,
    /// Lets the portals link to addresses.
    Links,
    /// Sets the rule for a programme's certificates of completion.
    CertificateRule,
    /// The centre is older and sends no kind, or is newer and sends a kind that this client does not know.
    #[default]
    #[serde(other)]
    Unknown,
}

/// The approval requests that a call created instead of taking effect, for operations whose result has no other field
/// for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Awaited {
    /// What the requests would do.
    pub kind: ActKind,
    /// Why the caller cannot do it alone, in English.
    pub why: String,
    /// The ids of the requests that an officer must approve. A large file of marks creates several.
    pub requests: Vec<String>,
}

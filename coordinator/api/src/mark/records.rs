//! What the centre has recorded of a sitting: its tables, its merged attempts and their reconciliation.

use protocol::{
    ids::{CandidateId, SittingId},
    needs::Needs,
};
use serde::{Deserialize, Serialize};

use crate::{Download, ScoreWarning, operation::operations};

operations! {
    /// Exports one of a sitting's tables.
    Get "/api/v1/sittings/{sitting}/tables/{table}", Results [Shows("table of results")],
    ExportTable {
        sitting: SittingId,
        /// `events` or `marks`. A sitting with stored scores also has `results` and `responses`.
        table: String,
        /// Chooses a set of stored scores by its answer key. The default is the set that was finished last.
        key_version: Option<u16>,
        /// Chooses a set of stored scores by whether it counts late answers.
        count_late: Option<bool>,
    } => Download as [CSV];

    /// Checks that every candidate and answer is accounted for.
    Get "/api/v1/sittings/{sitting}/reconciliation", Records,
    Reconcile { sitting: SittingId } => Reconciliation;
}

/// One response of a merged attempt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ResponseRow {
    /// The item's number in the paper.
    pub item: u16,
    /// The epoch in which the response was given. An epoch is one device's turn at the attempt.
    pub epoch: u16,
    /// The response's sequence number within its epoch.
    pub seq: u32,
    /// The response. Null if it was cleared, or if devices disagree.
    pub response: Option<protocol::response::Response>,
    /// Whether the candidate flagged the item for review.
    pub marked: bool,
    /// Whether it came after the deadline.
    pub late: bool,
}

/// The submission that counts for an attempt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SubmissionRow {
    /// The id in the candidate's receipt, in hexadecimal digits.
    pub id: String,
    /// Who or what handed it in: the candidate, an invigilator or the deadline.
    pub by: protocol::record::SubmittedBy,
    /// When it was handed in.
    pub at: i64,
    /// The digest that was handed in.
    pub digest: String,
    /// How many items had a response.
    pub answered: u16,
}

/// A merged attempt; one line of the NDJSON.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AttemptRow {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// When the attempt started. Null if the centre has answers but no record of the start.
    pub started: Option<i64>,
    /// Its deadline, with extensions.
    pub deadline: Option<i64>,
    /// The latest response to each item, whether it was late or not. Answers that the hand-in excludes are left out.
    pub responses: Vec<ResponseRow>,
    /// The submission that counts. Null if there is none.
    pub submission: Option<SubmissionRow>,
    /// Items for which devices disagree.
    pub under_review: Vec<u16>,
    /// Items that were answered after the hand-in; those answers do not count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answered_after: Vec<u16>,
    /// The items that had a different answer on a device that was unreachable at the hand-in. Those answers do not
    /// count, although they were given before the hand-in.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answered_out_of_reach: Vec<u16>,
    /// The candidate's accommodations, such as a scribe, according to their registration while the attempt was open.
    #[serde(default, skip_serializing_if = "Needs::is_empty")]
    pub needs: Needs,
    /// The digest of the responses that came in time, which a receipt normally shows too.
    pub digest: String,
    /// How many items have a response that came in time.
    #[serde(default)]
    pub answered: u32,
    /// Whether `responses` and both digests are empty, because the sitting belongs to an exam and is not closed yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_sealed: bool,
}

impl AttemptRow {
    /// Removes the answers and their digests, and keeps counts and times.
    pub fn seal(&mut self) {
        self.responses.clear();
        self.digest.clear();
        if let Some(submission) = &mut self.submission {
            submission.digest.clear();
        }
        self.is_sealed = true;
    }
}

/// A sitting's reconciliation: the check that every candidate and answer is accounted for.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Reconciliation {
    /// The sitting that was checked.
    pub sitting: SittingId,
    /// Whether every district balances, and no stored scores are out of date.
    pub balances: bool,
    /// The counts and differences of each district.
    pub districts: Vec<ReconciledDistrict>,
    /// The stored scores' policy on late answers. Null if the sitting has none, and once its exam is closed.
    #[serde(default)]
    pub policy: Option<String>,
    /// What the board decided about the sitting, and the warnings about its stored scores.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
}

/// One district of a reconciliation.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReconciledDistrict {
    /// The district's number, which never changes.
    pub id: u16,
    /// The district's name today.
    pub name: String,
    /// The number of the sitting's candidates in the district.
    pub registered: u64,
    /// How many registered candidates did not start.
    pub absent: u64,
    /// How many candidates started the exam.
    pub started: u64,
    /// How many attempts were handed in.
    pub submitted: u64,
    /// How many candidates have a score.
    pub scored: u64,
    /// The number of answers that the centre has received in the logs of the district's nodes. If a node's signed log
    /// head shows that records are missing, `differences` reports that.
    pub acknowledged: u64,
    /// The number of answers from the district's nodes that were merged into attempts.
    pub committed: u64,
    /// The discrepancies, by candidate.
    pub differences: Vec<Difference>,
    /// What cannot be checked while nodes are disconnected, in sentences. The sitting can still balance, because a dead
    /// machine would otherwise block it for ever.
    pub not_known: Vec<String>,
}

/// A discrepancy that the reconciliation found.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Difference {
    /// The candidate's number, or 0 for the district as a whole.
    pub candidate: u32,
    /// What does not balance, in a sentence.
    pub what: String,
    /// Whether the discrepancy only means that the sitting has no result yet, or an outdated one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_scoring: bool,
}

//! The JSON bodies for scores, results, merged attempts and the reconciliation.

use protocol::{
    ids::{CandidateId, SittingId},
    needs::Needs,
};
use serde::{Deserialize, Serialize};

use crate::{MarksChange, ScoreWarning};

/// How a sitting is to be scored.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ScoreRequest {
    /// Whether to count responses that came after the deadline.
    pub count_late: bool,
}

/// The result of scoring a sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Scored {
    /// The sitting that was scored.
    pub sitting: SittingId,
    /// The answer key's version.
    pub key_version: u16,
    /// The number of attempts that were scored.
    pub scored: u64,
    /// The number of scored attempts with items that a person must decide.
    pub under_review: u64,
    /// The number of candidates whose total is new or differs from the previous scores. It is 0 at the first scoring.
    #[serde(default)]
    pub changed: u64,
    /// The first 1,000 changed totals, each with its cause.
    #[serde(default)]
    pub changes: Vec<MarksChange>,
    /// The warnings about the new scores.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
    /// The scoring of each reserve (stand-by) paper that a district or venue sat instead. Each is scored by its own
    /// key.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reserves: Vec<Scored>,
}

/// One candidate's result in one set of scores.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ResultRow {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The roll number at the time of the sitting, unless it was corrected.
    pub roll: String,
    /// The name at the time of the sitting, unless it was corrected.
    pub name: String,
    /// The name of the candidate's district.
    pub district: String,
    /// Total marks as exact decimal text.
    pub total: String,
    /// The maximum marks that the candidate could get.
    pub max: String,
    /// How many items were answered rightly.
    pub right: u16,
    /// How many items were answered wrongly.
    pub wrong: u16,
    /// How many items have no response.
    pub omitted: u16,
    /// The number of items that a person must decide.
    pub review: u16,
    /// The digest of the responses that were scored. It can differ from the receipt's, for example if late answers
    /// count.
    pub digest: String,
    /// The answer key's version.
    pub key_version: u16,
    /// Whether late answers count: `in-time-only` or `count-late`.
    pub policy: String,
    /// The number of items that were answered partly right.
    #[serde(default)]
    pub partial: u16,
    /// How many of `review` still wait for a person's mark.
    #[serde(default)]
    pub unmarked: u16,
    /// How many items the key leaves out for everybody.
    #[serde(default)]
    pub dropped: u16,
    /// How many items the key makes a bonus.
    #[serde(default)]
    pub bonus: u16,
    /// The marks in each section, as JSON text (`{"Physics":"12"}`). Empty if the paper has no sections.
    #[serde(default)]
    pub sections: String,
    /// The sections in which the marks are below the minimum, separated by `; `.
    #[serde(default)]
    pub below_minimum: String,
    /// Why the scores are out of date; empty if they are current.
    #[serde(default)]
    pub outdated: String,
    /// The kinds of the other warnings that concern the whole set, separated by `; `.
    #[serde(default)]
    pub warnings: String,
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
    /// The candidate's accommodations, such as a scribe, according to the roster while the attempt was open.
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
    /// Whether every district balances and the scores are current.
    pub balances: bool,
    /// The counts and differences of each district.
    pub districts: Vec<ReconciledDistrict>,
    /// The current scores' policy on late answers. Null until the sitting is scored, and once its exam is closed.
    #[serde(default)]
    pub policy: Option<String>,
    /// The warnings about the current scores.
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
    /// Whether the discrepancy only means that the sitting as a whole must be scored.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_scoring: bool,
}

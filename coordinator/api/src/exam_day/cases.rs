//! Cases: what the halls report that the board must decide on. In paths, `{case}` is a case's `id`.
//!
//! A resit or a withholding is requested through its usual operation, for the case's `unsettled` candidates. The case
//! is decided once two officers approve.

use std::fmt;

use protocol::{
    ids::{CandidateId, SittingId},
    wording::and_more,
};
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

/// The maximum number of cases in one page of the list, and in one dismissal.
pub const CASES_AT_ONCE: usize = 200;

operations! {
    /// Lists the open cases, the gravest first. Without an exam or a sitting, it covers the sittings of the last 180 days.
    Get "/api/v1/cases", Candidates [Shows("list of cases")],
    ListCases {
        /// Lists only the cases of this exam.
        exam: Option<String>,
        /// Lists only the cases of this sitting.
        sitting: Option<SittingId>,
        /// Lists only the cases that name this candidate.
        candidate: Option<CandidateId>,
        /// Also lists the decided cases, after the open ones.
        all: bool,
        /// The number of cases to skip.
        skip: Option<u32>,
        /// The most cases to return: up to 200, which is the default.
        limit: Option<u32>,
    } => CaseList;

    /// Returns one case with everything that the hall wrote.
    Get "/api/v1/cases/{case}", Candidates [Shows("one case")],
    GetCase { case: String } => Case;

    /// Dismisses cases, so that no action follows. Two officers are needed for a report of unfair means, a lead from
    /// screening, or an attempt begun at two places.
    Post "/api/v1/cases/dismissals", Officers,
    DismissCases {} with Dismissal => Decided;
}

/// One page of cases.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CaseList {
    /// The number of open cases on all pages.
    pub open: u64,
    /// The number of decided cases, whether they are listed or not.
    pub decided: u64,
    /// The cases of this page. In each, `people` has only the first three candidates.
    pub cases: Vec<Case>,
    /// The reasons why the list may be incomplete.
    pub warnings: Vec<String>,
}

/// One thing for the board to decide on.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Case {
    /// The case's id, such as `7-2-5e1ca07b33d0`.
    pub id: String,
    /// What it is about.
    pub kind: CaseKind,
    /// The case's sitting. For a reserve sitting, this is the one that it replaces.
    pub sitting: SittingId,
    /// The sitting's title.
    pub title: String,
    /// The name of the sitting's exam. Null for a sitting outside any exam.
    pub exam: Option<String>,
    /// The district's name.
    pub district: String,
    /// When the case was recorded. For the kind `not-begun`, this is when the sitting closed.
    pub at: i64,
    /// The invigilator who wrote the case down or marked the candidate present, or the officer who opened it for a lead
    /// from screening.
    pub by: String,
    /// The reference that is printed on the candidate's slip. Null for a case that no invigilator wrote down.
    pub reference: Option<String>,
    /// The invigilator's complete account of what happened, or the centre's description of a case that it found. It may
    /// be empty.
    pub text: String,
    /// The details of a report of unfair means. Null unless the kind is `unfair-means`.
    pub report: Option<CaseReport>,
    /// The numbers of all candidates whom the case names, in ascending order.
    pub candidates: Vec<CandidateId>,
    /// The details of the first 200 of `candidates`.
    pub people: Vec<CasePerson>,
    /// The case's candidates whom no resit and no order covers yet.
    pub unsettled: Vec<CandidateId>,
    /// The board's decision. Null while the case is open.
    pub decision: Option<CaseDecision>,
}

/// What a case is about. Lists show the halls' reports first, from the gravest down, then the leads from screening, and
/// last `unlocked` and `sat-elsewhere`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum CaseKind {
    /// A written report with witnesses.
    UnfairMeans,
    /// One attempt was begun at two places that different nodes serve. `text` names them.
    SatTwice,
    /// Misconduct without a report.
    Conduct,
    /// Somebody fell ill.
    Illness,
    /// A power cut.
    Power,
    /// A network fault that affected five or more candidates.
    Network,
    /// A computer fault that affected five or more candidates.
    Computer,
    /// A candidate was marked present, but had not begun when the sitting closed.
    NotBegun,
    /// A lead from screening: answers that agree too well.
    Agreement,
    /// A lead from screening: a good score in implausibly little time.
    Speed,
    /// The exam needs locked computers, and an invigilator allowed an unlocked one. `text` is the invigilator's reason.
    Unlocked,
    /// An attempt was begun at other nodes than those that serve the candidate's registered exam centre. `text` names
    /// both places.
    SatElsewhere,
}

/// The details that a report of unfair means has besides the account of what happened.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CaseReport {
    /// What was found or taken from the candidate.
    pub found: String,
    /// What the candidate says.
    pub statement: String,
    /// The name and position of each witness.
    pub witnesses: Vec<String>,
    /// Who crossed the report out in the hall. That does not close the case.
    pub crossed_out_by: Option<String>,
}

/// A candidate of a case.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CasePerson {
    /// The number on the admit card.
    pub number: CandidateId,
    /// The candidate's name. Empty if the number is in no list of candidates.
    pub name: String,
    /// Exam centre and hall, after the hall's corrections; may be empty.
    pub hall: String,
    /// The seat in the hall; may be empty.
    pub seat: String,
}

/// The board's decision on a case. If the case has several candidates, this is the decision for the first.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CaseDecision {
    /// What came of it.
    pub outcome: CaseOutcome,
    /// The resit's number; null for any other outcome.
    pub resit: Option<SittingId>,
    /// The reason for the decision. Null for a resit, whose reason, officers and time are in the audit log.
    pub reason: Option<String>,
    /// The officers who decided. Null for a resit.
    pub by: Option<String>,
    /// When the case was decided. Null for a resit.
    pub at: Option<i64>,
}

/// How a case ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum CaseOutcome {
    /// The case's candidates are named in a resit that is not cancelled.
    Resit,
    /// An order withholds the candidates' results.
    Withheld,
    /// An order disqualifies the candidates.
    Disqualified,
    /// An order has ended the withholding or disqualification.
    Reinstated,
    /// The case was dismissed: no action follows, or no further action.
    Dismissed,
}

/// A request to dismiss cases.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Dismissal {
    /// The ids of at most 200 open cases.
    pub cases: Vec<String>,
    /// The reason, as one line of at most 390 bytes. It is recorded in the audit log, so name candidates by number.
    pub reason: String,
}

/// How many cases of one kind are open in one sitting and district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OpenCases {
    /// The sitting. For a reserve sitting, this is the one that it replaces.
    pub sitting: SittingId,
    /// The district's name.
    pub district: String,
    /// The kind of the cases.
    pub kind: CaseKind,
    /// The number of open cases, at least 1.
    pub count: u64,
    /// The time of the newest of the cases.
    pub last: i64,
}

impl Case {
    /// Returns the default reason for a resit or a withholding that follows from `cases`. Candidates may read the
    /// reason, so it quotes nothing from the reports.
    pub fn reason_for(cases: &[Self]) -> String {
        match cases {
            [] => String::new(),
            [one] => format!("Case {}: {}", one.id, one.kind),
            [first, rest @ ..] => format!("Case {} {}", first.id, and_more(rest.len())),
        }
    }
}

/// Writes the kind in lower case, such as `unfair means`.
impl fmt::Display for CaseKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::UnfairMeans => "unfair means",
            Self::Conduct => "conduct",
            Self::Illness => "illness",
            Self::Power => "power cut",
            Self::Network => "network fault",
            Self::Computer => "computer fault",
            Self::SatTwice => "began at two places",
            Self::NotBegun => "present, but never began",
            Self::Agreement => "lead: answers agree",
            Self::Speed => "lead: very fast",
            Self::SatElsewhere => "began at another place",
            Self::Unlocked => "computer without a lock",
        })
    }
}

//! Matches of a person across exams and applications. They only produce warnings and never a refusal, because different
//! people can have the same name.

use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

/// The candidates of an exam whose identity an officer should check. Those who are removed or disqualified in it are left out.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PeopleToCheck {
    /// Everybody who matches the list of the debarred, or a disqualification in another exam.
    pub sanctioned: Vec<SanctionMatch>,
    /// Each group of candidates with the same name and date of birth, unless their mothers' names differ.
    pub applied_twice: Vec<Vec<CandidateId>>,
}

/// The candidates who match one debarment or disqualification.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SanctionMatch {
    /// Their numbers in this exam.
    pub candidates: Vec<CandidateId>,
    /// The debarment or disqualification that they match, the details that match, and its reason, in English.
    pub what: String,
}

/// Another exam of the same candidates, to which an officers' order or a change of details could apply too.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OtherExam {
    /// The exam's short name. A request includes the exam by naming it in `also`.
    pub exam: String,
    /// The exam's title as candidates read it.
    pub title: String,
    /// The candidates in the request for whom including this exam would change something.
    pub candidates: Vec<CandidateId>,
    /// The candidates with a different number, but the same name and date of birth as a candidate in the request. They
    /// are never included.
    pub namesakes: Vec<CandidateId>,
    /// Whether the request's `also` names this exam, or a request for these candidates already awaits approval in this
    /// exam.
    pub is_included: bool,
    /// Whether the change needs no second approval in this exam. That is so for the details of a candidate in an open
    /// exam.
    pub is_immediate: bool,
}

impl PeopleToCheck {
    /// Counts the matches with sanctions. A candidate can have several.
    pub fn match_count(&self) -> usize {
        self.sanctioned.iter().map(|one| one.candidates.len()).sum()
    }
}

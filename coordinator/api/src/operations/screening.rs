//! Screening a closed exam's answer sheets for copying. It gives leads for a committee, never verdicts.

use protocol::ids::{CandidateId, SittingId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::cases::CaseKind;
use crate::operation::operations;

/// The most false leads that a request may accept.
pub const FALSE_LEADS_MAX: u32 = 100;

operations! {
    /// Compares the answers within each hall and exam centre, and the working times within each medium. Changes nothing.
    Get "/api/v1/exams/{exam}/screening", Records,
    ScreenExam {
        exam: String,
        /// Looks wider: accepts so many false leads, from 1 to 100. Without it, an honest exam names nobody in 19 of 20 cases.
        false_leads: Option<u32>,
    } => Screening;

    /// Screens an exam, and opens a case for each lead that has none.
    Post "/api/v1/exams/{exam}/screening", Manage,
    OpenCasesForLeads { exam: String, false_leads: Option<u32> } => Screening;
}

/// What was compared, and what stands out.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Screening {
    /// Those with an attempt that counts.
    pub candidates: u64,
    /// The pairs who shared a hall.
    pub pairs_in_halls: u64,
    /// The pairs who shared an exam centre, and no hall.
    pub pairs_across_halls: u64,
    /// Those whose working time was compared.
    pub timed: u64,
    /// How many leads an honest exam of this shape gives on average, at most.
    pub false_leads: f64,
    /// Up to 1,000 of each kind in each sitting, the strongest first.
    pub leads: Vec<Lead>,
    /// Who was not compared, and which leads are not listed.
    pub warnings: Vec<String>,
}

/// Candidates whom a committee should look at.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Lead {
    /// `agreement` or `speed`.
    pub kind: CaseKind,
    /// The id that its case has, or would have.
    pub case: String,
    /// Whether that case exists, open or decided.
    pub has_case: bool,
    /// The one that they sat.
    pub sitting: SittingId,
    /// The district's name.
    pub district: String,
    /// The figures, in one sentence.
    pub text: String,
    /// One for speed. For agreement, all who are linked by pairs.
    pub candidates: Vec<CandidateId>,
    /// One for speed. For agreement, each candidate's strongest pair, and at most 50.
    pub findings: Vec<Finding>,
}

/// One pair, or one working time.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// One for speed, and two for agreement. The figures do not say who copied from whom.
    pub people: Vec<SeatedPerson>,
    /// The probability of such a figure for one honest pair or candidate.
    pub p_value: f64,
    /// Null for speed.
    pub agreement: Option<Agreement>,
    /// Null for agreement.
    pub speed: Option<Speed>,
}

/// A candidate as their answer sheet has them.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct SeatedPerson {
    /// The number on the admit card.
    pub number: CandidateId,
    /// As the exam's list had it.
    pub name: String,
    /// Exam centre, hall and seat; each may be empty.
    pub seat: [String; 3],
    /// One character for each question: the chosen option's number in base 36, or `-`.
    pub choices: String,
}

/// How well two candidates' answers agree.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema)]
pub struct Agreement {
    /// The questions of single choice that both answered.
    pub compared: u32,
    /// How many of them have the same answer.
    pub equal: u32,
    /// How many would, on average, if the first had worked alone.
    pub expected: f64,
    /// Wollack's index: the difference of the two, in standard deviations.
    pub omega: f64,
}

/// How fast somebody was.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema)]
pub struct Speed {
    /// From their start to their last answer.
    pub seconds: u32,
    /// The median in the better half of their medium.
    pub usual_seconds: u32,
}

impl SeatedPerson {
    /// Such as `Modern College, Hall 3, 14`.
    pub fn place(&self) -> String {
        let parts = self.seat.iter().filter(|part| !part.is_empty());
        parts.map(String::as_str).collect::<Vec<_>>().join(", ")
    }
}

//! Screening a closed exam's answer sheets for copying. It gives leads for a committee, never verdicts.

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{
    exam_day::cases::{CaseKind, CaseOutcome},
    operation::operations,
};

/// The largest `false_leads` that a screening request may specify.
pub const FALSE_LEADS_MAX: u32 = 100;

operations! {
    /// Compares the answers within each hall and exam centre, and the working times within each medium. Changes nothing.
    Get "/api/v1/exams/{exam}/screening", Records [Shows("leads of a screening")],
    ScreenExam {
        exam: String,
        /// Widens the screening to accept this many false leads, from 1 to 100. By default, 19 of 20 honest exams give
        /// no lead.
        false_leads: Option<u32>,
    } => Screening;

    /// Screens an exam, and opens cases for the leads. A candidate who already has a case of the lead's kind in that
    /// sitting gets no new one.
    Post "/api/v1/exams/{exam}/screening", Manage [Shows("leads of a screening")],
    OpenCasesForLeads { exam: String, false_leads: Option<u32> } => Screening;
}

/// The result of a screening: what was compared, and the leads that were found.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Screening {
    /// The number of candidates with an attempt that counts.
    pub candidates: u64,
    /// The number of pairs of candidates who shared a hall.
    pub pairs_in_halls: u64,
    /// The number of pairs of candidates who shared an exam centre, but not a hall.
    pub pairs_across_halls: u64,
    /// The number of candidates whose working time was compared.
    pub timed: u64,
    /// An upper bound on the average number of leads in an honest exam of the same size and seating.
    pub false_leads: f64,
    /// The leads, by sitting and kind, and then the strongest first. Each sitting has up to 1,000 of each kind.
    pub leads: Vec<Lead>,
    /// Who was not compared, and which leads are not listed.
    pub warnings: Vec<String>,
}

/// A lead: candidates whose similar answers or short working time a committee should look at.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Lead {
    /// `agreement` or `speed`.
    pub kind: CaseKind,
    /// The lead's cases. Each of its candidates belongs to one case. There are several cases if a wider screening has
    /// linked further candidates.
    pub cases: Vec<LeadCase>,
    /// The sitting that the lead's candidates sat.
    pub sitting: SittingId,
    /// The district's name.
    pub district: String,
    /// One sentence with the statistics behind the lead.
    pub text: String,
    /// For `speed`, one candidate. For `agreement`, all candidates who are linked by pairs with similar answers.
    pub candidates: Vec<CandidateId>,
    /// For `speed`, one finding. For `agreement`, each candidate's strongest pair, up to 50 pairs.
    pub findings: Vec<Finding>,
}

/// An existing or proposed case against some of a lead's candidates.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct LeadCase {
    /// The case's id, such as `7-2-s5e1ca07b33d0`.
    pub id: String,
    /// The candidates of the lead whom the case names.
    pub candidates: Vec<CandidateId>,
    /// Whether the case has been opened.
    pub exists: bool,
    /// The decision on the case. Null until it is decided.
    pub outcome: Option<CaseOutcome>,
}

/// The evidence on one pair with similar answers, or on one candidate's short working time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Finding {
    /// One person for `speed`, and two for `agreement`. The statistics do not show who copied from whom.
    pub people: Vec<SeatedPerson>,
    /// The probability of so extreme a value for one honest pair or candidate.
    pub p_value: f64,
    /// An upper bound on the average number of leads at least this strong in an honest exam of the same size and
    /// seating.
    pub false_leads: f64,
    /// The comparison of the pair's answers. Null in a lead of kind `speed`.
    pub agreement: Option<Agreement>,
    /// The candidate's working time. Null in a lead of kind `agreement`.
    pub speed: Option<Speed>,
}

/// A candidate, with the details on their answer sheet.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SeatedPerson {
    /// The number on the admit card.
    pub number: CandidateId,
    /// The name in the candidate's registration.
    pub name: String,
    /// Exam centre, hall and seat; each may be empty.
    pub seat: [String; 3],
    /// One character for each question: the chosen option's number in base 36, or `-`.
    pub choices: String,
}

/// How well two candidates' answers agree.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Agreement {
    /// The number of single-choice questions that both answered.
    pub compared: u32,
    /// The number of those questions to which both gave the same answer.
    pub equal: u32,
    /// The expected value of `equal` if the first candidate had worked alone.
    pub expected: f64,
    /// Wollack's index: the difference between `equal` and `expected`, in standard deviations.
    pub omega: f64,
}

/// A candidate's working time, and the usual time for comparison.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Speed {
    /// The time from the candidate's start to their last answer.
    pub seconds: u32,
    /// The median working time of the better half of the candidates with the same medium.
    pub usual_seconds: u32,
}

impl LeadCase {
    /// Returns the case's status for display, such as `open` or `withheld`.
    pub fn status(&self) -> &'static str {
        match self.outcome {
            None if self.exists => "open",
            None => "not opened",
            Some(CaseOutcome::Withheld) => "withheld",
            Some(CaseOutcome::Disqualified) => "disqualified",
            Some(CaseOutcome::Reinstated) => "reinstated",
            Some(CaseOutcome::Dismissed) => "nothing follows",
            Some(CaseOutcome::Resit) => "decided",
        }
    }
}

impl Finding {
    /// [`Self::false_leads`] as a sentence, rounded in the candidate's favour.
    pub fn strength(&self) -> String {
        let (exams, leads) = (
            (1.0 / self.false_leads).floor().min(1_000.0),
            self.false_leads.ceil(),
        );
        if exams >= 2.0 {
            format!("Chance gives a lead this strong in at most 1 of {exams} honest exams.")
        } else if leads >= 2.0 {
            format!("This may well be chance: an honest exam can give {leads} such leads.")
        } else {
            "This may well be chance: an honest exam can give such a lead.".into()
        }
    }
}

/// An answer sheet's seat in words, such as `Modern College, Hall 3, seat 14`.
pub fn place(seat: &[String; 3]) -> String {
    let [venue, hall, seat] = seat.clone();
    let seat = if seat.is_empty() {
        seat
    } else {
        format!("seat {seat}")
    };
    let parts = [venue, hall, seat].into_iter().filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_strength_of_a_finding_is_never_overstated() {
        let expected = [
            (0.0, "at most 1 of 1000 honest"),
            (1e-20, "at most 1 of 1000 honest"),
            (0.049, "at most 1 of 20 honest"),
            (0.6, "can give such a lead"),
            (11.2, "can give 12 such leads"),
        ];
        for (false_leads, words) in expected {
            let finding = Finding {
                people: Vec::new(),
                p_value: 0.0,
                false_leads,
                agreement: None,
                speed: None,
            };
            assert!(finding.strength().contains(words), "{}", finding.strength());
        }
    }
}

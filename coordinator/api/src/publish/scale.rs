//! The scale of an exam's normalisation, as officers see it before there are marks.

use results::rules::Treatment;
use serde::{Deserialize, Serialize};

/// Which of an exam's papers form the scale, with the facts that officers need to judge that.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScaleView {
    /// The exam's short name.
    pub exam: String,
    /// Who has chosen the scale so far.
    pub status: ScaleStatus,
    /// The scale and its status, as one line of English.
    pub summary: String,
    /// The papers that form the scale, such as `1v1`.
    pub scale: Vec<String>,
    /// The papers of the exam's shifts, of its resits and of the reserves in use, and any other paper of the scale.
    pub papers: Vec<ScalePaper>,
    /// Whether the papers' counts are of those who began. Otherwise they are of those who are registered.
    pub counts_attempts: bool,
    /// What officers should know about the scale, in English.
    pub warnings: Vec<String>,
}

/// Who has chosen an exam's scale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ScaleStatus {
    /// The rules declare no scale, and the main server proposes none.
    #[default]
    Undecided,
    /// The rules declare no scale, and the main server proposes all shifts' papers. The closing signs that.
    Proposed,
    /// Two officers have declared the scale in the rules.
    Declared,
    /// The closing has signed the scale, and no later rule has changed it.
    Signed,
    /// The exam is from before version 0.8.0 and the rules declare no scale, so it keeps its method.
    OlderMethod,
    /// The exam has slips and the rules declare no scale, so each paper's marks count as they are.
    AsScored,
}

/// One paper, and how its candidates came to sit it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScalePaper {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The titles of the paper's sittings. Empty if the rules name a paper that no sitting has.
    pub titles: Vec<String>,
    /// Whether a shift has the paper, and not only a reserve or a resit.
    pub is_shift: bool,
    /// Whether the paper is part of the scale.
    pub is_in_scale: bool,
    /// How the rules compare the paper's marks if it is not in the scale. Null if they do not say.
    pub treatment: Option<Treatment>,
    /// Whether all the paper's sittings are cancelled, or the paper is withdrawn.
    pub is_cancelled: bool,
    /// The districts in which the paper is sat.
    pub districts: Vec<String>,
    /// The districts that have another shift of the exam, but not this paper.
    pub missing_districts: Vec<String>,
    /// The number of candidates.
    pub candidates: u64,
    /// How the candidates got their shift. Null for a reserve or a resit, and in an exam from before version 0.8.0.
    pub placed: Option<PlacementCounts>,
}

/// How many of a paper's candidates got their shift in each way.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PlacementCounts {
    /// By the lot: the one draw that placed most candidates, where it chose among all shifts.
    pub by_lot: u64,
    /// By another draw, or by a draw that could not choose among all shifts for them.
    pub by_other_draws: u64,
    /// By a list or by an officer.
    pub by_hand: u64,
}

impl ScaleStatus {
    /// Whether the exam's marks are compared without a declared scale, so that its closing signs none.
    pub fn keeps_method(self) -> bool {
        matches!(self, Self::OlderMethod | Self::AsScored)
    }
}

impl ScalePaper {
    /// Says in English what the paper has to do with the scale.
    pub fn role_in_words(&self) -> &'static str {
        match self.treatment {
            _ if self.is_in_scale => "in the scale",
            Some(Treatment::Equate) => "normalised to the scale",
            Some(Treatment::AsScored) => "not normalised",
            Some(Treatment::Base) => "the base",
            None => "not declared",
        }
    }

    /// Describes the paper's districts in English, by those that it lacks if they are fewer.
    pub fn districts_in_words(&self) -> String {
        match (self.districts.len(), self.missing_districts.len()) {
            (count @ 4.., 0) => format!("all {count}"),
            (count @ 4.., missing) if missing < count => {
                format!("all but {}", self.missing_districts.join(", "))
            }
            _ => self.districts.join(", "),
        }
    }
}

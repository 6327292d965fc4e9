//! The scale of an exam's normalisation, as officers see it before there are marks.

use results::rules::Treatment;
use serde::{Deserialize, Serialize};

/// The papers to whose mean an exam's marks are normalised (its scale), and how each paper got its candidates.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScaleView {
    /// The exam's short name.
    pub exam: String,
    /// Whether the scale is proposed, declared or signed, or why the exam has none.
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

/// Whether an exam's scale is proposed, declared or signed, or why the exam has none.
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
    /// The candidates whom the exam's first seat draw placed, in districts where it chose among all shifts.
    pub by_lot: u64,
    /// The candidates whom another seat draw placed, or for whom no draw could choose among all shifts.
    pub by_other_draws: u64,
    /// The candidates whom a list or an officer placed, or who were renamed after the draw.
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

//! The words that people read for values that the code and signed files name otherwise.

use super::line::capitalised;
use crate::{
    exam_day::cases::CaseKind,
    publish::{
        publications::Stage,
        results::{Hold, Status},
    },
};

pub trait Label: Copy {
    /// Returns the words for display, which begin with a capital.
    fn label(self) -> &'static str;
}

impl Label for CaseKind {
    fn label(self) -> &'static str {
        match self {
            Self::UnfairMeans => "Unfair means",
            Self::Conduct => "Conduct",
            Self::Illness => "Illness",
            Self::Power => "Power cut",
            Self::Network => "Network fault",
            Self::Computer => "Computer fault",
            Self::SatTwice => "Began at two places",
            Self::NotBegun => "Present, but never began",
            Self::Agreement => "Lead: answers agree",
            Self::Speed => "Lead: very fast",
            Self::SatElsewhere => "Began at another exam centre",
            Self::Unlocked => "Computer without a lock",
        }
    }
}

impl Label for Status {
    fn label(self) -> &'static str {
        match self {
            Self::Qualified => "Qualified",
            Self::NotQualified => "Not qualified",
            Self::Scored => "Scored",
            Self::Absent => "Absent",
            Self::Cancelled => "Sitting cancelled",
            Self::Withheld => "Withheld",
            Self::Disqualified => "Disqualified",
            Self::Pending => "Pending",
            Self::NotReceived => "Answers not received",
        }
    }
}

impl Label for Hold {
    fn label(self) -> &'static str {
        match self {
            Self::Withhold => "Withhold",
            Self::Disqualify => "Disqualify",
            Self::Reinstate => "Reinstate",
        }
    }
}

impl Label for Stage {
    fn label(self) -> &'static str {
        match self {
            Self::Provisional => "Provisional key",
            Self::Interim => "Interim result",
            Self::Final => "Final result",
            Self::Correction => "Revised result",
        }
    }
}

/// Returns the words for the name of a changed field, as records store it.
pub fn field_label(field: &str) -> String {
    match field {
        "venue" | "centre" => "Exam centre".into(),
        _ => capitalised(field),
    }
}

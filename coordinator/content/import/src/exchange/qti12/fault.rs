//! Why an item or a group of QTI 1.2 is refused.

use qti::xml::Element;

use crate::{drafts::Reason, fault::excerpt};

#[derive(Debug, Clone, thiserror::Error)]
pub(super) enum Fault {
    #[error("the root element is `{0}`, not `questestinterop`; this is not QTI 1.2")]
    Root(String),
    #[error(
        "its group `{group}` picks {picked} of {held} questions, but here every candidate gets them all; let the group pick {held}, or \
         move the questions that you want out of it and delete it"
    )]
    Picks {
        group: String,
        picked: String,
        held: usize,
    },
    #[error(
        "it draws on a question bank, which is not in this file; add the questions to the quiz itself, and export it again"
    )]
    Bank,
    #[error(
        "the element `{name}` in line {line} is not imported; remove it, and write what it shows into the question's text"
    )]
    Element { name: String, line: u32 },
    #[error(
        "its scoring is not understood at `{name}` in line {line}; give the question plain right answers, or write it in a spreadsheet"
    )]
    Scoring { name: String, line: u32 },
    #[error(
        "`{0}` is scored, but it is none of the options; mark the right answer again, and export the quiz"
    )]
    NoSuchOption(String),
    #[error("two options have the identifier `{0}`; give each its own")]
    SameIdentifier(String),
    #[error("the question has {0} fields for answers; write a question for each field")]
    Fields(usize),
    #[error(
        "its prompts do not each have one right answer from the same list, for an equal part of the points; make them so"
    )]
    UnevenPairs,
    #[error("the equation `{0}`: {1}")]
    Equation(String, String),
    #[error("one text has too many equations; split the question")]
    TooManyEquations,
    #[error(transparent)]
    Other(#[from] Reason),
}

impl Fault {
    pub(super) fn element(element: &Element) -> Self {
        Self::Element {
            name: excerpt(&element.name),
            line: element.line,
        }
    }

    pub(super) fn scoring(element: &Element) -> Self {
        Self::Scoring {
            name: excerpt(&element.name),
            line: element.line,
        }
    }
}

impl From<Fault> for Reason {
    fn from(fault: Fault) -> Self {
        Self::Message(fault.to_string())
    }
}

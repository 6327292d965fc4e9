//! A facade over papers, questions, answer keys and rosters, for programs outside this repository. It only re-exports
//! the crates [`import`], [`papers`] and `qti`, which the project itself uses directly.

#![warn(missing_docs)]

pub use ::import;
pub use import::spreadsheet;
pub use papers::{
    AnswerKey, ItemKey, ItemScore, Key, ManualMarks, Marks, Number, Score, Verdict, analysis, answer_key,
    cards, manual, normalise, score, score_with, scoring, seal, wrap,
};
pub use qti::{archive, marks, number, xml};

/// Parses, checks and evaluates items and tests of QTI 2.1, 2.2 and 3.0, and imports packages.
pub mod qti {
    pub use ::qti::*;
    pub use import::package::{PartlyImported, paper, paper_partly};
}

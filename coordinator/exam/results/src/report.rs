//! The report: the share of the marks that groups of people earned on each topic, over one exam or many.
//!
//! It uses the same marks for each question as the result. It is computed on request, and is neither stored nor signed.
//! [`Builder`] takes the exams one by one, so that only one exam's sheets are in memory at a time.

mod builder;
mod figures;
mod known_sums;
mod marks;
mod marks_only;
mod notes;
mod people;
pub mod topics;

pub use self::{
    builder::{Builder, Member, RoundEntry},
    figures::{ANSWERS_MIN, Figure, GROUPS_MAX, Group, Grouping, LeftOut, QUESTIONS_MIN, Report, ReportRow},
    marks::{OwnTopic, PaperFacts, own_topics},
    marks_only::{ShownParts, shown_parts},
    people::{Listing, Matching, People},
};

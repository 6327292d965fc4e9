//! Formats the centre's warnings about a sitting's plan, with the commands that resolve them.

use ops_api::{PlanWarning, SittingRow};
use papers::plural::counted;
use protocol::language::Language;

use crate::times;

/// Returns advice for when the candidate list and the paper have different names for an elective.
pub(crate) fn matching_advice(exam: &str) -> String {
    format!(
        "match the electives on the exam's page in the console, or import the list again, which asks for them: parikshactl candidate import FILE --exam {exam}"
    )
}

pub(super) fn describe(warning: &PlanWarning, row: &SittingRow) -> String {
    let (id, exam) = (row.id, row.exam.as_deref().unwrap_or("EXAM"));
    let replan = |flag: &str| format!("if that is a slip: parikshactl sitting replan {id} --{flag} TIME");
    match warning {
        PlanWarning::ShortWindow => format!(
            "the exam lasts {}, but the sitting ends {} after it opens: nobody gets the full time",
            times::length(row.duration_ms.into()),
            times::length(row.closes - row.opens)
        ),
        PlanWarning::OpensInPast => format!("the sitting is open already, since {}", times::shown(row.opens)),
        PlanWarning::ClosesInPast => format!(
            "the sitting closed on {}, so nobody can sit it; plan another with the right date",
            times::shown(row.closes)
        ),
        PlanWarning::NoNode { districts } => format!(
            "no exam server has joined in {}, so nobody can sit there yet; invite one with parikshactl node invite",
            districts.join(", ")
        ),
        PlanWarning::RepeatedQuestions(repeated) => format!("{repeated}; consider another paper"),
        PlanWarning::PaperKnown => format!(
            "paper {} was used before: its questions may be known, and accounts see no results of it until this sitting is over",
            row.paper
        ),
        PlanWarning::UnknownElective { elective, candidates } => format!(
            "{candidates} chose `{elective}`, which the paper lacks; {}",
            matching_advice(exam)
        ),
        PlanWarning::OtherMaximum(other) => format!("{other}; correct their electives before they begin"),
        PlanWarning::OpensAtNight => format!(
            "the sitting opens at night, on {}; {}",
            times::shown(row.opens),
            replan("opens")
        ),
        PlanWarning::LongWindow { days } => format!(
            "the sitting stays open for {days} days, until {}; {}",
            times::shown(row.closes),
            replan("closes")
        ),
        PlanWarning::MissingMedium { medium, candidates } => {
            let language = Language::named(medium).map_or(medium.as_str(), |language| language.english_name);
            format!(
                "paper {} is not written in {language}, the medium of {candidates}; they would get its main language",
                row.paper
            )
        }
        PlanWarning::NeedsAllotment { candidates } => format!(
            "{} several sittings in their district, and cannot sit until: parikshactl exam allot {exam}",
            counted(candidates, "candidate has", "candidates have")
        ),
        PlanWarning::OutdatedCards { candidates } => {
            format!("the admit cards of {candidates} have the old times; make them again")
        }
    }
}

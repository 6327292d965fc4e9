//! Formats the centre's warnings about a sitting's plan, with the commands that resolve them.

use ops_api::{PlanWarning, SittingRow, prepare::sittings::FindSharedSeats};
use papers::plural::counted;
use protocol::language::Language;

use crate::{client::Client, output::Output, times};

/// Warns about seats that the roster gives to two candidates. Errors are ignored, because the change has already been
/// made.
pub(crate) async fn of_shared_seats(client: &Client, output: &Output) {
    for warning in client.call(FindSharedSeats {}).await.unwrap_or_default() {
        output.warn(&describe(&warning, &SittingRow::default()));
    }
}

/// Returns advice for when the candidate list and the paper have different names for an elective.
pub(crate) fn matching_advice(exam: Option<&str>) -> String {
    match exam {
        Some(exam) => format!(
            "match the electives on the exam's page in the console, or import the list again, which asks for them: parikshactl candidate import FILE --exam {exam}"
        ),
        None => "if they should get a section for it, spell it in their list as the paper does".into(),
    }
}

pub(super) fn describe(warning: &PlanWarning, row: &SittingRow) -> String {
    let id = row.id;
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
            matching_advice(row.exam.as_deref())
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
        PlanWarning::ExtraTimeOverlaps { other, candidates } => format!(
            "with their extra time, {candidates} may still be writing when the later of this sitting and {other} opens; {}",
            replan("opens")
        ),
        PlanWarning::SharedSeats {
            seats,
            example,
            candidates,
        } => format!(
            "{} two people at once, such as {example}. Give other seats to some of {candidates}",
            counted(seats, "seat has", "seats have")
        ),
        PlanWarning::NeedsAllotment { candidates } => format!(
            "{} several sittings in their district, and cannot sit until: parikshactl exam allot {}",
            counted(candidates, "candidate has", "candidates have"),
            row.exam.as_deref().unwrap_or("EXAM")
        ),
        PlanWarning::OutdatedCards { candidates } => {
            format!("the admit cards of {candidates} have the old times; make them again")
        }
        PlanWarning::Unknown => "the main server has a warning that needs a newer parikshactl".to_owned(),
    }
}

//! Offers to extend an order or an exception to the other exams of the people whom it names.

use std::collections::BTreeSet;

use ops_api::prepare::namesakes::OtherExam;

use crate::output::Output;

/// Asks at the terminal whether the order or exception should also apply to each of the candidates' other exams, and
/// adds those to `also`. A script is not asked, so it gets only the exams that it names.
pub(crate) fn offer(all: &[OtherExam], also: &mut BTreeSet<String>, output: &Output) {
    let offered = || all.iter().filter(|other| !other.candidates.is_empty());
    for name in also
        .iter()
        .filter(|name| !offered().any(|other| other.exam.eq_ignore_ascii_case(name)))
    {
        output.warn(&format!("--also {name} changes nothing in that exam"));
    }
    for other in offered().filter(|other| !other.is_included) {
        let answer = output.ask(&format!("Include exam {}? [y/N] ", other.exam));
        if answer.is_some_and(|answer| matches!(answer.to_lowercase().as_str(), "y" | "yes")) {
            also.insert(other.exam.clone());
        }
    }
}

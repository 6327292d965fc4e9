//! Formats warnings about people who are registered in several exams, or twice in one. It also offers to extend an
//! order or an exception to their other exams.

use std::collections::BTreeSet;

use lists::application_file::Summary;
use ops_api::prepare::namesakes::OtherExam;
use papers::plural::counted;
use protocol::wording::and_more;

use crate::output::{Output, printable};

/// At most this many people are listed. A state-wide list has hundreds who applied twice, which would push everything
/// else off the screen.
const SHOWN_MAX: usize = 20;

/// Warns about imported applicants who match a sanctioned person or seem to have applied twice. Matches with a sanction
/// are always listed in full.
pub(crate) fn warn_of_applicants(summary: &Summary, output: &Output) {
    for line in &summary.sanctioned {
        output.warn(&printable(line));
    }
    if !summary.applied_twice.is_empty() {
        output.warn(&format!(
            "{} to have applied twice:",
            counted(summary.applied_twice.len(), "person seems", "people seem")
        ));
        for line in shortened(summary.applied_twice.iter().map(|line| printable(line))) {
            output.note(&format!("  {line}"));
        }
    }
    if !(summary.sanctioned.is_empty() && summary.applied_twice.is_empty()) {
        output.note("An import takes these rows too, because namesakes exist. Check them; `parikshactl candidate remove` takes somebody out.");
    }
}

fn shortened(lines: impl ExactSizeIterator<Item = String>) -> impl Iterator<Item = String> {
    let more = lines.len().saturating_sub(SHOWN_MAX);
    lines
        .take(SHOWN_MAX)
        .chain((more > 0).then(|| format!("{} (--json and the console list all)", and_more(more))))
}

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

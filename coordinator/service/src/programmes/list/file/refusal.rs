//! Shortens the errors of a long list to what a person can read.

use std::collections::HashMap;

use ops_api::InputError;
use papers::plural::counted;

use crate::ServiceError;

/// How many errors a refusal lists.
const ERRORS_MAX: usize = 200;

/// Lists the first errors, and counts all. Rows with the same fault, such as one unknown district, share an entry.
pub(super) fn refusal(errors: Vec<InputError>, unlisted: usize) -> ServiceError {
    let total = errors.len() + unlisted;
    let (mut entries, mut places) = (Vec::<(InputError, Vec<u64>)>::new(), HashMap::new());
    for error in errors {
        let place = *places
            .entry((error.column.clone(), error.problem.clone()))
            .or_insert(entries.len());
        match entries.get_mut(place) {
            Some((_, lines)) => lines.push(error.line),
            None => entries.push((error, Vec::new())),
        }
    }
    let more = entries
        .iter()
        .skip(ERRORS_MAX)
        .map(|(_, lines)| 1 + lines.len())
        .sum::<usize>()
        + unlisted;
    let entries = entries.into_iter().take(ERRORS_MAX).map(|(mut error, lines)| {
        if !lines.is_empty() {
            error.problem = format!("{} (also in {})", error.problem, import::lines_in_words(&lines));
        }
        error
    });
    let rest = (more > 0).then(|| InputError {
        line: 0,
        column: String::new(),
        problem: format!("and {more} more; mend these first"),
    });
    let mut refusal = ServiceError::input(entries.chain(rest).collect());
    refusal.message = format!(
        "the list has {}; nothing was imported",
        counted(total, "error", "errors")
    );
    refusal
}

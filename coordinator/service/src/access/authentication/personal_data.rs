//! Audits access to candidates' personal data. The log records who read it, but none of the data itself, because
//! nothing can be erased from a hash chain.

use std::collections::HashSet;

use daemon::Clock;
use ops_api::{Parameters, PersonalData, Spec};
use state::access::AccessCommand;

use super::records::Recorded;
use crate::{Caller, ErrorKind, Service, ServiceError};

/// The request parameters that identify whose data was read. No other parameter is included in a read's audit entry.
const SUBJECTS: [&str; 19] = [
    "bank",
    "candidate",
    "district",
    "districts",
    "exam",
    "exams",
    "false_leads",
    "file",
    "groups",
    "list",
    "log",
    "number",
    "programme",
    "request",
    "round",
    "sitting",
    "sittings",
    "table",
    "venue",
];

/// The parameter that contains a search's text. It distinguishes one read from another, but is never logged.
pub(super) const SEARCH_WORDS: &str = "text";

const SUBJECT_CHARS_MAX: usize = 250;

impl Service {
    /// Audits a successful operation if it returned personal data. Repeats within the rate limiter's window, such as
    /// further pages of a list or a console page that refreshes, share one entry.
    pub(crate) async fn audit_reading(&self, caller: &Caller, spec: Spec, parameters: &Parameters) {
        let PersonalData::Shows(what) = spec.personal_data else {
            return;
        };
        let (by, subjects) = (caller.audit_name(), subjects(parameters));
        let words = parameters.0.iter().find(|(name, _)| name == SEARCH_WORDS);
        let key = blake3::hash(format!("{by:?} {what:?} {subjects:?} {words:?}").as_bytes());
        let what = describe(what, &subjects);
        if !self
            .limits
            .readings
            .try_acquire(key, 1, self.clock.monotonic_ms())
        {
            return;
        }
        if self
            .record(caller, AccessCommand::NoteReading(what.clone()))
            .await
            != Recorded::Yes
        {
            self.limits.readings.release(&key);
            tracing::warn!(by, what, "personal data was read, and the audit log may lack it");
        }
    }
}

/// Returns the reason for a refusal, reworded where the error message might quote personal data, so that the audit log
/// may keep it.
pub(super) fn reason(spec: Spec, error: &ServiceError) -> String {
    let may_quote = spec.personal_data != PersonalData::None;
    let why = match error.kind {
        ErrorKind::Conflict if may_quote => "it contradicts what is stored",
        ErrorKind::Invalid if may_quote => "a value is not allowed",
        ErrorKind::NotFound if may_quote => "something that it names is not there",
        // The remaining messages contain no candidate's personal data: they are about the caller, or give counts.
        _ => return error.message.clone(),
    };
    let numbers = error.message.split("candidate ").skip(1).filter_map(|after| {
        let digits = after.split(|sign: char| !sign.is_ascii_digit()).next()?;
        digits.parse::<u32>().ok()
    });
    numbers.fold(why.to_owned(), |text, number| {
        format!("{text}; candidate {number}")
    })
}

/// Returns the parameters that say whose data was read. A list loses its empty and repeated entries, which could push the others
/// out of the audit entry.
fn subjects(parameters: &Parameters) -> Vec<String> {
    let named = parameters
        .0
        .iter()
        .filter(|(name, _)| SUBJECTS.contains(&name.as_str()));
    let each = named.map(|(name, value)| {
        let mut seen = HashSet::from([String::new()]);
        let entries = value.split(',').map(str::trim);
        let entries: Vec<_> = entries
            .filter(|entry| seen.insert(entry.to_lowercase()))
            .collect();
        format!(", {name} {}", entries.join(",")).replace(char::is_control, "")
    });
    each.collect()
}

/// If the subjects do not fit into the entry, each gets the same share of it.
fn describe(what: &str, subjects: &[String]) -> String {
    let room = SUBJECT_CHARS_MAX.saturating_sub(what.chars().count());
    let needed: usize = subjects.iter().map(|one| one.chars().count()).sum();
    let share = if needed > room {
        room / subjects.len()
    } else {
        room
    };
    let cut = subjects.iter().flat_map(|one| one.chars().take(share));
    what.chars().chain(cut).collect()
}

#[cfg(test)]
mod tests {
    use ops_api::{Operation, machines::districts::AddDistrict, prepare::sittings::ReopenAttempt};

    use super::*;

    #[test]
    fn padding_does_not_keep_an_exam_out_of_the_entry() {
        let parameters = [
            ("bank", "x".repeat(300)),
            ("exams", format!("{}tet", "a, A,,".repeat(100))),
            ("groups", "person".into()),
        ];
        let parameters = Parameters(parameters.map(|(name, value)| (name.into(), value)).into());
        let entry = describe("marks", &subjects(&parameters));
        assert!(entry.ends_with("x, exams a,tet, groups person"), "{entry}");
        assert!(entry.len() <= SUBJECT_CHARS_MAX);
    }

    #[test]
    fn a_refusal_names_a_candidate_by_number_only() {
        let error = ServiceError::conflict("the exam of candidate 27001 (Asha Kale) is not opened again");
        assert_eq!(
            reason(ReopenAttempt::SPEC, &error),
            "it contradicts what is stored; candidate 27001"
        );
        let error = ServiceError::conflict("the name is taken");
        assert_eq!(reason(AddDistrict::SPEC, &error), error.message);
    }
}

//! Records refused requests in the audit log.

use std::time::Duration;

use daemon::Clock;
use ops_api::{Method, Parameters, Spec};
use state::Command;

use super::personal_data::{self, SEARCH_WORDS};
use crate::{Caller, ErrorKind, Service, ServiceError};

/// How long the caller waits for the audit entry. Waiting puts the entry in the log before the caller's next request.
const WRITE_WITHIN: Duration = Duration::from_secs(1);

const TEXT_CHARS_MAX: usize = 300;

impl Service {
    /// Audits `error` if it is a denied permission or a rejected change, and returns it unchanged.
    pub(crate) async fn audit_refusal(
        &self,
        caller: &Caller,
        spec: Spec,
        parameters: &Parameters,
        error: ServiceError,
    ) -> ServiceError {
        let is_refusal = match error.kind {
            ErrorKind::TokenInvalid
            | ErrorKind::SignInRefused
            | ErrorKind::Forbidden
            | ErrorKind::RateLimited => true,
            ErrorKind::Conflict
            | ErrorKind::Invalid
            | ErrorKind::InputHasErrors
            | ErrorKind::Full
            | ErrorKind::NotFound => spec.method != Method::Get && !self.is_dry_run(),
            ErrorKind::BadRequest
            | ErrorKind::CodeNeeded
            | ErrorKind::AwaitsApproval
            | ErrorKind::TooLarge
            | ErrorKind::TooSlow
            | ErrorKind::Fault
            | ErrorKind::OutcomeUnknown
            | ErrorKind::Unavailable
            | ErrorKind::Removed
            | ErrorKind::DiskFull => false,
        };
        if !is_refusal {
            return error;
        }
        let Some(left_out) = self.limits.refusal(caller, spec.name, self.clock.monotonic_ms()) else {
            return error;
        };
        // Log an account name only if it exists, because people sometimes type their password into the name field.
        let is_shown = |(name, value): &&(String, String)| {
            name != SEARCH_WORDS
                && (name != "account" || self.centre.read(|state| state.account(value).is_ok()))
        };
        let named: Vec<String> = parameters
            .0
            .iter()
            .filter(is_shown)
            .map(|(name, value)| format!("{name} {value}"))
            .collect();
        let reason = printable(&personal_data::reason(spec, &error));
        let why = match left_out {
            0 => reason,
            count => format!("{reason} ({count} earlier refusals like it were over the rate limit)"),
        };
        let command = Command::NoteRefusal {
            operation: words(spec.name),
            subject: printable(&named.join(", ")),
            why,
        };
        if !matches!(
            tokio::time::timeout(WRITE_WITHIN, self.propose(caller, command)).await,
            Ok(Ok(_))
        ) {
            tracing::warn!(
                by = caller.audit_name(),
                operation = spec.name,
                "a refusal may be missing from the audit log"
            );
        }
        error
    }
}

/// `ChangeSitting` becomes `change sitting`.
fn words(name: &str) -> String {
    let spaced = name.chars().flat_map(|letter| {
        letter
            .is_uppercase()
            .then_some(' ')
            .into_iter()
            .chain(letter.to_lowercase())
    });
    spaced.skip(1).collect()
}

fn printable(text: &str) -> String {
    text.chars()
        .filter(|sign| !sign.is_control())
        .take(TEXT_CHARS_MAX)
        .collect()
}

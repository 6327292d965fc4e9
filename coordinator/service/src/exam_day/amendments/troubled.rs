//! Lists candidates who may deserve a resit. The list is only a suggestion, and officers decide.

use std::{cmp::Reverse, collections::BTreeSet};

use ops_api::{
    Permission,
    exam_day::overview::{ListTroubled, Troubled},
};
use protocol::{hall::TimeParts, merge::MergedAttempt};

use crate::{Caller, Handler, Service, ServiceError, attempt_scan, prepare::candidates, query::halls};

/// The minimum time that a candidate must have lost to be listed for that reason. Time is lost when the sitting's close
/// cuts an attempt short, or while the candidate's computer is offline.
const SHORT_MS_MIN: i64 = 5 * 60_000;

impl Handler for ListTroubled {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let original = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        let (scope, now, mut found) = (caller.scope(Permission::Candidates), service.now(), Vec::new());
        attempt_scan::visit(&service, &original, |state, sitter| {
            let attempt = sitter.begun.map(|(_, attempt)| attempt.get());
            let attempt = attempt.as_deref();
            let is_turned_away = sitter.is_waiting && state.terms(&original, sitter.site).closes() <= now;
            if !scope.sees(sitter.district) || (attempt.is_none() && !is_turned_away) {
                return;
            }
            let extra_permille = state
                .entrant(original.exam(), sitter.id)
                .map_or(0, |one| one.extra_permille);
            let full_ms = i64::from(original.duration_ms) * (1_000 + i64::from(extra_permille)) / 1_000;
            let had_ms = attempt.and_then(|attempt| Some(attempt.deadline()?.since_ms(attempt.started?.at)));
            let short_ms = (full_ms - had_ms.unwrap_or(0)).max(0);
            let given_back_ms = i64::from(attempt.map_or(0, MergedAttempt::extra_time_ms));
            let devices = attempt
                .iter()
                .flat_map(|attempt| &attempt.epochs)
                .map(|epoch| epoch.device)
                .collect::<BTreeSet<_>>()
                .len();
            let silent_ms = sitter
                .begun
                .map_or(0, |(sitting, _)| halls::silent_ms(state, sitting, sitter.id));
            if is_turned_away || short_ms.max(silent_ms) >= SHORT_MS_MIN || given_back_ms > 0 || devices > 1 {
                let (began, amendment) = (attempt.is_some(), state.terms(&original, sitter.site).amendment);
                let time = began.then(|| {
                    TimeParts::of(
                        &amendment.apply(&original),
                        amendment.time,
                        extra_permille,
                        attempt,
                    )
                });
                found.extend(state.entrant(original.exam(), sitter.id).map(|one| Troubled {
                    candidate: candidates::row(state, &one),
                    began,
                    short_ms,
                    given_back_ms,
                    silent_ms,
                    devices,
                    time,
                }));
            }
        })
        .await?;
        found.sort_by_key(|one| Reverse((one.short_ms.saturating_add(one.silent_ms), one.given_back_ms)));
        Ok(found)
    }
}

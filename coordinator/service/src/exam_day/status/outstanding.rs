//! Reports the sites that have not delivered a sitting, as rows of the status and as alarms.

use ops_api::{Alarm, AlarmKind, OutstandingSite};
use protocol::time::Instant;
use state::State;

use crate::{
    exam_day::deliveries::{self, Sessions},
    machines::districts::place::site_place,
    query::{self, shortfalls},
};

/// How long connected nodes have to deliver, counted from the last moment at which one of their candidates could
/// answer.
const OVERDUE_AFTER_MS: i64 = 10 * 60_000;

/// How long the status lists a site after it was written off. The sitting's page lists it for ever.
const WRITTEN_OFF_LISTED_MS: i64 = 7 * 24 * 60 * 60_000;

/// Returns the sites that have not delivered an ended sitting, and their alarms. A site with a disconnected node raises
/// an alarm at once, and any other once it is overdue. A test's answers are its examiner's business.
pub(super) fn of(state: &State, sessions: &Sessions, now: Instant) -> (Vec<OutstandingSite>, Vec<Alarm>) {
    let (mut listed, mut alarms) = (Vec::new(), Vec::new());
    let unsettled = state.unsettled_sittings();
    for original in unsettled.filter(|one| !state.is_examiners_exam(one.exam())) {
        let mut shortfalls = shortfalls::ended(state, original, now);
        shortfalls.retain(|one| {
            one.write_off
                .is_none_or(|decision| now.since_ms(decision.at) < WRITTEN_OFF_LISTED_MS)
        });
        let rows = deliveries::rows(state, &shortfalls, sessions, now);
        let label = std::cell::LazyCell::new(|| query::label(state, original));
        for (shortfall, row) in shortfalls
            .iter()
            .zip(&rows)
            .filter(|(one, _)| one.write_off.is_none())
        {
            let site = shortfall.terms.site;
            let over = shortfall.due.max(state.busy_until(original.id, site));
            if row.nodes.iter().any(|node| !node.is_heard) || now.since_ms(over) >= OVERDUE_AFTER_MS {
                let kind = AlarmKind::AnswersOutstanding {
                    candidates: row.candidates.count as u64,
                    detail: row.detail(),
                };
                let place = site_place(state, site).with_sitting(original.id.0, &label);
                alarms.push(
                    Alarm::new(kind, place).since(Some(shortfall.terms.ends()).filter(|ends| *ends <= now)),
                );
            }
        }
        listed.extend(rows);
    }
    (listed, alarms)
}

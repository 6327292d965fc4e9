//! Rules for extra time that staff grant. Staff specify an addition or a total, but the record is always a total. So a
//! request that two partitioned nodes both accept counts once.

use protocol::{
    amendment::BoardTime,
    hall::{Act, Deed, EntryId, FullEntry, TimeParts},
    ids::GrantId,
    merge::MergedAttempt,
    record::Event,
    sitting::Sitting,
    time::Instant,
};

use super::{
    extend::{ExtendRefusal, MINUTES_MAX, MoreTime, decide_extension},
    is_closed_by_person,
    reopen::undo_what_is_ahead,
};
use crate::attempts::state::AttemptState;

const MINUTE_MS: u32 = 60_000;

#[derive(Debug, Clone, Copy)]
pub struct TimeRequest<'a> {
    /// The sitting, with its current (amended) window.
    pub sitting: &'a Sitting,
    /// The time that the board has added to the sitting.
    pub board: BoardTime,
    /// The candidate's extra time in thousandths of the duration, according to the current registration.
    pub extra_permille: u16,
    /// Whether the time is an entitlement for a disability, and not compensation for lost time.
    pub entitled: bool,
    pub amount: Amount,
    pub why: &'a str,
}

#[derive(Debug, Clone, Copy)]
pub enum Amount {
    /// The new total in milliseconds, for the request's kind of extra time. For an entitlement, it includes the extra
    /// time that the registration gives.
    Total(u32),
    /// An addition to what the candidate already has.
    Added {
        ms: u32,
        /// The granted time that staff saw when they made the request. Adding `ms` to it yields the same total at every
        /// node, whichever records that node has. With `None`, this node's current grant is used.
        had_ms: Option<u32>,
    },
}

/// An attempt's time after a request for extra time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Extension {
    pub deadline: Instant,
    /// The breakdown of the attempt's total time.
    pub time: TimeParts,
    /// The sum of the two grants that staff can make: lost time and entitlement.
    pub extra_ms: u32,
    /// The time of the requested kind (lost time or entitlement) that was granted before the request.
    pub had_ms: u32,
    /// The time that the request added, either now or when it was first sent.
    pub added_ms: u32,
    /// Whether the attempt already had this time, so that no grant was logged.
    pub already: bool,
}

#[derive(Debug)]
pub struct TimeDecision {
    /// The grant, and any events that undo submissions dated in the future.
    pub events: Vec<Event>,
    /// The entry to log. `None` if no time is added, or if the request is a repeat.
    pub entry: Option<Deed>,
    /// The attempt's time after these events.
    pub extension: Extension,
}

/// Decides a staff request for extra time. `id` is the id of the request's entry. If the attempt already has that
/// entry, the request is a repeat and adds nothing.
pub fn decide_time(
    state: &AttemptState,
    request: &TimeRequest<'_>,
    id: EntryId,
    now: Instant,
) -> Result<TimeDecision, ExtendRefusal> {
    let granted_ms = state.merged.granted_ms(request.grant());
    let is_repeat = state.has_entry(id);
    let (total_ms, added_ms) = match FullEntry::read(&state.merged.incidents, id).map(|entry| entry.deed) {
        Some(Deed::TimeAdded { added_ms, .. }) => (granted_ms, added_ms),
        Some(_) if matches!(request.amount, Amount::Total(_)) => (granted_ms, 0),
        _ if is_repeat => return Err(ExtendRefusal::Changed),
        _ => request.total_and_gain(state, now)?,
    };
    let (mut events, mut after) = (Vec::new(), state.merged.clone());
    if total_ms > granted_ms {
        after.extensions.insert(request.grant(), total_ms);
        events.push(Event::Extended {
            id: request.grant(),
            extra_ms: total_ms,
        });
    }
    // Only a grant for lost time undoes submissions dated in the future. An entitlement does not.
    if !request.entitled && !is_repeat {
        events.extend(undo_what_is_ahead(state, now));
    }
    Ok(TimeDecision {
        entry: (added_ms > 0 && !is_repeat).then(|| Deed::TimeAdded {
            minutes: request.minutes_in_all(&after),
            entitled: request.entitled,
            why: request.why.into(),
            added_ms,
        }),
        extension: Extension {
            deadline: after.deadline().ok_or(ExtendRefusal::NotBegun)?,
            time: request.parts(&after),
            extra_ms: after.extra_time_ms() + after.entitled_ms(),
            had_ms: total_ms.saturating_sub(added_ms),
            added_ms,
            already: events.is_empty(),
        },
        events,
    })
}

impl TimeRequest<'_> {
    fn grant(&self) -> GrantId {
        if self.entitled {
            GrantId::ENTITLED_TIME
        } else {
            GrantId::EXTRA_TIME
        }
    }

    fn parts(&self, attempt: &MergedAttempt) -> TimeParts {
        TimeParts::of(self.sitting, self.board, self.extra_permille, Some(attempt))
    }

    fn minutes_in_all(&self, attempt: &MergedAttempt) -> u16 {
        let parts = self.parts(attempt);
        let ms = if self.entitled {
            parts.roster_ms + parts.entitled_ms
        } else {
            parts.lost_ms
        };
        u16::try_from(ms / MINUTE_MS).unwrap_or(u16::MAX)
    }

    fn total_and_gain(&self, state: &AttemptState, now: Instant) -> Result<(u32, u32), ExtendRefusal> {
        let granted_ms = state.merged.granted_ms(self.grant());
        let more = match self.amount {
            Amount::Added { ms, had_ms } => {
                let total_ms = self.total_after(state, had_ms.unwrap_or(granted_ms), ms, now)?;
                return Ok((total_ms, ms));
            }
            Amount::Total(ms) if self.entitled => {
                MoreTime::Entitled(ms, Box::new(self.board.without_late_start(self.sitting)))
            }
            Amount::Total(ms) => MoreTime::Lost(ms),
        };
        Ok(match decide_extension(state, &more, now)? {
            Some(Event::Extended { extra_ms, .. }) => (extra_ms, extra_ms - granted_ms),
            _ => (granted_ms, 0),
        })
    }

    fn total_after(
        &self,
        state: &AttemptState,
        had_ms: u32,
        added_ms: u32,
        now: Instant,
    ) -> Result<u32, ExtendRefusal> {
        let ends = state.merged.deadline().ok_or(ExtendRefusal::NotBegun)?;
        if is_closed_by_person(&state.merged) {
            return Err(ExtendRefusal::HandedIn);
        }
        let (granted_ms, total_ms) = (
            state.merged.granted_ms(self.grant()),
            had_ms.saturating_add(added_ms),
        );
        // The first try may have reached a node that then died. The candidate's token then brings that grant here
        // without its log entry. Do not mistake it for a grant by somebody else.
        let is_own = granted_ms == total_ms && !self.has_entry_for_grant(state);
        if granted_ms > had_ms && !is_own {
            return Err(ExtendRefusal::Changed);
        }
        if total_ms > u32::from(MINUTES_MAX) * MINUTE_MS {
            return Err(ExtendRefusal::TooMuch);
        }
        if now >= ends.plus_ms((total_ms - granted_ms).into()) {
            let ago_minutes = now.since_ms(ends) / i64::from(MINUTE_MS) + 1;
            return Err(ExtendRefusal::Over { ago_minutes });
        }
        Ok(total_ms)
    }

    fn has_entry_for_grant(&self, state: &AttemptState) -> bool {
        let held = (self.minutes_in_all(&state.merged), self.entitled);
        let mut acts = state.entries.iter().map(|(_, entry)| &entry.act);
        acts.any(
            |act| matches!(act, Act::MoreTime { minutes, entitled, .. } if (*minutes, *entitled) == held),
        )
    }
}

//! Reopening: an invigilator reopens an attempt that a candidate submitted by mistake.

use std::cmp::Reverse;

use protocol::{
    hall::Act,
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    Caller, Error, Operation, Service,
    lookup::{check_texts, exams_of},
};
use crate::attempts::{
    Failure,
    rules::{MINUTES_MAX, ReopenRefusal},
};

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReopenForm {
    pub candidate: CandidateId,
    /// The sitting, which an invigilator must name. With `None`, the latest sitting that the candidate has begun is
    /// used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// The minimum number of minutes that the candidate gets from now. It has no effect if more of their own time is
    /// left.
    #[serde(default)]
    pub minutes: u16,
    /// The reason, for the record.
    pub why: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReopenedAttempt {
    pub candidate: CandidateId,
    /// The registered name, by which the invigilator checks that it is the right person.
    pub name: String,
    pub roll: String,
    pub sitting: SittingId,
    /// The attempt's deadline, in district time.
    pub deadline: Instant,
    /// The current district time.
    pub now: Instant,
}

impl Service {
    /// Reopens the candidate's latest begun attempt, or the one in the named sitting, and logs the reason.
    pub async fn reopen(&self, caller: &Caller, form: &ReopenForm) -> Result<ReopenedAttempt, Error> {
        if form.why.trim().is_empty() {
            return Err(Error::Invalid("say why: it is kept with the exam".into()));
        }
        if form.minutes > MINUTES_MAX {
            return Err(Error::Invalid(format!("give {MINUTES_MAX} minutes at most")));
        }
        let why = form.why.trim();
        let deed = Act::Reopened { why: why.into() }.into();
        check_texts(&deed, 1)?;
        self.authorize(caller, form.sitting, &[form.candidate])?;
        self.admit(caller, Operation::Reopen)?;
        let (catalogue, attempts) = (self.deps.feed.catalogue(), &self.deps.attempts);
        let (who, mut sittings) = exams_of(&catalogue, attempts.table(), form.candidate, form.sitting)?;
        sittings.sort_by_key(|sitting| Reverse((sitting.opens, sitting.id)));
        let key = |sitting| AttemptKey {
            sitting,
            candidate: who.id,
        };
        let last = sittings
            .iter()
            .find(|sitting| attempts.table().has_begun(key(sitting.id)));
        let refused = |why| Error::NotReopened(who.id, who.name.clone(), why);
        let sitting = last.ok_or_else(|| refused(ReopenRefusal::NotBegun))?;
        if catalogue.is_closed(sitting.id) {
            return Err(Error::Closed(sitting.id));
        }
        let left_ms = u32::from(form.minutes) * 60_000;
        let author = caller.author();
        let id = author.request.ending().record_id().0;
        let deadline = attempts.reopen(key(sitting.id), left_ms, id).await;
        let deadline = deadline.map_err(|failure| match failure {
            Failure::Refused(why) => refused(why),
            Failure::Log(error) => Error::Log(error),
        })?;
        if attempts.write_entry(key(sitting.id), &author, deed).await? {
            attempts
                .note_reopening(key(sitting.id), "in the hall", why, id)
                .await;
        }
        Ok(ReopenedAttempt {
            candidate: who.id,
            name: who.name.clone(),
            roll: who.roll.clone(),
            sitting: sitting.id,
            deadline,
            now: self.deps.time.now(),
        })
    }
}

//! Reopening: an invigilator opens an exam again that a candidate submitted by mistake.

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

/// Which exam is to be opened again.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReopenForm {
    /// The candidate who submitted by mistake.
    pub candidate: CandidateId,
    /// In which sitting; in the one that they began last where none is named.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// How many minutes the candidate has from now on, where more of their own time is not left.
    #[serde(default)]
    pub minutes: u16,
    /// The reason, for the record.
    pub why: String,
}

/// An exam that is open again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReopenedAttempt {
    /// The candidate who can continue.
    pub candidate: CandidateId,
    /// The name in the roster, by which the invigilator checks that it is the right person.
    pub name: String,
    /// Their roll number.
    pub roll: String,
    /// In which sitting.
    pub sitting: SittingId,
    /// When it ends, in district time.
    pub deadline: Instant,
    /// District time now.
    pub now: Instant,
}

impl Service {
    /// Reopens the exam that the candidate began last, and notes the reason in the log.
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

//! `POST /attempts/reopen`: an invigilator opens an exam again that a candidate submitted by mistake. Asked by
//! `pariksha-node attempt reopen` on this machine.

use std::{cmp::Reverse, sync::Arc};

use axum::{
    Json,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use protocol::{
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Port, exams_meant::exams_of, extend_attempts::MINUTES_MAX, said};
use crate::attempts::{Failure, rules::ReopenRefusal};

/// Which exam is to be opened again.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReopenForm {
    /// Whose.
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
    /// The candidate.
    pub candidate: CandidateId,
    /// Their name.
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

pub(super) async fn reopen(State(port): State<Arc<Port>>, Json(form): Json<ReopenForm>) -> Response {
    if form.why.trim().is_empty() {
        return said(StatusCode::BAD_REQUEST, "say why: it is kept with the exam");
    }
    if form.minutes > MINUTES_MAX {
        return said(
            StatusCode::BAD_REQUEST,
            &format!("give {MINUTES_MAX} minutes at most"),
        );
    }
    if !port.reopened.take(port.parts.time.monotonic_ms()) {
        return said(
            StatusCode::TOO_MANY_REQUESTS,
            "too many were opened again; wait a minute",
        );
    }
    match reopened(&port, &form).await {
        Ok(answer) => Json(answer).into_response(),
        Err((status, sentence)) => said(status, &sentence),
    }
}

async fn reopened(port: &Port, form: &ReopenForm) -> Result<ReopenedAttempt, (StatusCode, String)> {
    let (catalogue, attempts) = (port.parts.feed.catalogue(), &port.parts.attempts);
    let found = exams_of(&catalogue, attempts.book(), form.candidate, form.sitting);
    let (who, mut sittings) = found.map_err(|refusal| (StatusCode::NOT_FOUND, refusal.to_string()))?;
    sittings.sort_by_key(|sitting| Reverse((sitting.opens, sitting.id)));
    let key = |sitting| AttemptKey {
        sitting,
        candidate: who.id,
    };
    let last = sittings
        .iter()
        .find(|sitting| attempts.book().has_begun(key(sitting.id)));
    let refused = |why: String| {
        let sentence = format!(
            "the exam of candidate {} ({}) is not opened again: {why}",
            who.id, who.name
        );
        (StatusCode::CONFLICT, sentence)
    };
    let sitting = last.ok_or_else(|| refused(ReopenRefusal::NotBegun.to_string()))?;
    let left_ms = u32::from(form.minutes) * 60_000;
    let deadline = attempts.reopen(key(sitting.id), left_ms, rand::random()).await;
    let deadline = deadline.map_err(|failure| match failure {
        Failure::Refused(why) => refused(why.to_string()),
        Failure::Log(error) => (StatusCode::SERVICE_UNAVAILABLE, error.to_string()),
    })?;
    attempts
        .note_reopening(key(sitting.id), "in the hall", form.why.trim(), rand::random())
        .await;
    Ok(ReopenedAttempt {
        candidate: who.id,
        name: who.name.clone(),
        roll: who.roll.clone(),
        sitting: sitting.id,
        deadline,
        now: port.parts.time.now(),
    })
}

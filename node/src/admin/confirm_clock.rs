//! `POST /clock/confirm`: a person has compared this machine's clock with a watch, because it was off and nobody can be asked for
//! the time. Asked by `pariksha-node clock confirm` on this machine.

use std::sync::Arc;

use axum::{
    Json,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{Port, said};
use crate::clock::ClockIsBehind;

/// The clock may be set between the person's look and this; then something else was confirmed.
const LOOKED_AT_MAX_MS: u64 = 5 * 60_000;

/// What the person saw.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConfirmClockForm {
    /// What this machine's clock showed them, in milliseconds since 1970 (UTC).
    pub shown: Instant,
    /// Nothing is confirmed yet: the person is told what it would do.
    #[serde(default)]
    pub preview: bool,
}

/// What came of it.
#[derive(Debug, Serialize, Deserialize)]
pub struct ConfirmedClock {
    /// District time now.
    pub now: Instant,
    /// Whether the time was known already: then nothing has changed.
    pub already: bool,
    /// How far district time moves on by it, in milliseconds: so long the machine was off, by its clock.
    #[serde(default)]
    pub moved_ms: i64,
    /// Open exams that are over by the new time.
    #[serde(default)]
    pub ended: usize,
}

impl ConfirmedClock {
    /// What a person should know before they confirm, and the centre afterwards.
    pub fn consequence(&self) -> String {
        let minutes = self.moved_ms.max(0) / 60_000;
        let off = format!(
            "By this clock the node was off for {} h {} min",
            minutes / 60,
            minutes % 60
        );
        match self.ended {
            0 => format!("{off}."),
            count => format!("{off}, and open exams are over and are handed in: {count}."),
        }
    }
}

/// How far the clock is behind, and what to do, in the words of who stands before the machine.
fn remedy(behind: ClockIsBehind) -> String {
    let certain = jiff::Timestamp::from_millisecond(behind.certain.0).and_then(|at| at.in_tz("Asia/Kolkata"));
    let certain = certain.map_or_else(
        |_| behind.certain.to_string(),
        |at| at.strftime("%A, %-d %B %Y, %H:%M").to_string(),
    );
    format!(
        "this machine's clock is behind: this node knows that it was {certain} in India already. {}\nThen give this command again",
        upkeep::centre::set_clock_by_hand()
    )
}

pub(super) async fn confirm(State(port): State<Arc<Port>>, Json(form): Json<ConfirmClockForm>) -> Response {
    let time = &port.parts.time;
    let before = time.now();
    if time.is_measured() {
        let nothing = ConfirmedClock {
            now: before,
            already: true,
            moved_ms: 0,
            ended: 0,
        };
        return Json(nothing).into_response();
    }
    let clock = before.plus_ms(-time.offset_ms());
    let told = ConfirmedClock {
        now: before,
        already: false,
        moved_ms: clock.since_ms(before),
        ended: port.parts.attempts.book().ending_between(before, clock),
    };
    if form.preview {
        return Json(told).into_response();
    }
    if clock.since_ms(form.shown).unsigned_abs() > LOOKED_AT_MAX_MS {
        return said(
            StatusCode::CONFLICT,
            "this machine's clock was set meanwhile: give the command again, and compare what it shows now",
        );
    }
    let now = match time.confirm() {
        Ok(now) => now,
        Err(behind) => return said(StatusCode::CONFLICT, &remedy(behind)),
    };
    tracing::warn!(%now, "a person has confirmed this machine's clock");
    let note = format!(
        "a person compared this machine's clock with a watch and confirmed it, because neither the centre nor another node could be asked. {}",
        told.consequence()
    );
    if let Err(error) = port.parts.attempts.note_incident(&note, rand::random()).await {
        tracing::error!(%error, "that the clock was confirmed could not be noted in the log");
    }
    Json(ConfirmedClock { now, ..told }).into_response()
}

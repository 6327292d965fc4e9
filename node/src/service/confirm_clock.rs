//! Confirming the clock: the machine was off and can ask nobody for the time, so a person compares its clock with a watch.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{Caller, Error, Service};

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
            "By this clock the exam server was off for {} h {} min",
            minutes / 60,
            minutes % 60
        );
        match self.ended {
            0 => format!("{off}."),
            count => format!("{off}, and open exams are over and are handed in: {count}."),
        }
    }
}

impl Service {
    /// Makes this machine's clock the district time, or with `preview` only says what that would do. Any caller may.
    pub async fn confirm_clock(
        &self,
        caller: &Caller,
        form: &ConfirmClockForm,
    ) -> Result<ConfirmedClock, Error> {
        let time = &self.deps.time;
        let before = time.now();
        if time.is_measured() {
            return Ok(ConfirmedClock {
                now: before,
                already: true,
                moved_ms: 0,
                ended: 0,
            });
        }
        let clock = before.plus_ms(-time.offset_ms());
        let effect = ConfirmedClock {
            now: before,
            already: false,
            moved_ms: clock.since_ms(before),
            ended: self.deps.attempts.table().ending_between(before, clock),
        };
        if form.preview {
            return Ok(effect);
        }
        if clock.since_ms(form.shown).unsigned_abs() > LOOKED_AT_MAX_MS {
            return Err(Error::ClockWasSet);
        }
        let now = time
            .confirm()
            .map_err(|behind| Error::ClockIsBehind(behind.certain))?;
        tracing::warn!(%now, "a person has confirmed this machine's clock");
        let note = format!(
            "a person compared this machine's clock with a watch and confirmed it, because neither the main server nor another exam server could be asked. {}",
            effect.consequence()
        );
        if let Err(error) = self.deps.attempts.note_incident(&note, rand::random()).await {
            tracing::error!(%error, "that the clock was confirmed could not be noted in the log");
        }
        self.note_for_node(caller, "clock confirmed").await;
        Ok(ConfirmedClock { now, ..effect })
    }
}

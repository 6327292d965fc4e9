//! Manual confirmation of the clock. If the machine was off and cannot reach the centre or a peer for the time, a
//! person compares its clock with a watch.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{Caller, Error, Service};

/// The maximum difference between the time that the person saw and the machine's clock now. A larger difference means
/// that the clock may have been changed since they checked it.
const LOOKED_AT_MAX_MS: u64 = 5 * 60_000;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConfirmClockForm {
    /// The time that this machine's clock showed the person, in milliseconds since 1970 (UTC).
    pub shown: Instant,
    /// If true, only report the effect, without confirming.
    #[serde(default)]
    pub preview: bool,
}

/// The effect of confirming the clock.
#[derive(Debug, Serialize, Deserialize)]
pub struct ConfirmedClock {
    /// The current district time.
    pub now: Instant,
    /// Whether the time was already confirmed, in which case nothing has changed.
    pub already: bool,
    /// The milliseconds by which district time jumps forward. By the machine's clock, that is how long it was off.
    #[serde(default)]
    pub moved_ms: i64,
    /// The number of open attempts that are over at the new time.
    #[serde(default)]
    pub ended: usize,
}

impl ConfirmedClock {
    /// Describes the effect in a sentence, for the person before they confirm and for the centre afterwards.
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
    /// Sets district time from this machine's clock, or with `preview` only reports the effect. A test's code cannot do this.
    pub async fn confirm_clock(
        &self,
        caller: &Caller,
        form: &ConfirmClockForm,
    ) -> Result<ConfirmedClock, Error> {
        caller.refuse_test()?;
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
        let now = time.confirm().map_err(|behind| {
            Error::ClockIsBehind(behind.certain, self.deps.feed.catalogue().zone.clone())
        })?;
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

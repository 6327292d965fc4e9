//! Checks that every instant in a request is plausible. A time in the wrong unit would otherwise be stored, and some
//! times can never be moved back.
//!
//! The service checks each request before its handler runs. A test sends a value in the wrong unit for every instant in
//! the OpenAPI document.

use protocol::time::Instant;

use crate::{
    BadRequest, CreateSitting, ScheduleRequest,
    exam_day::amendments::{Change, ChangeRequest, ResitRequest},
    machines::one_pc::NewTime,
    prepare::{
        class_tests::{NewClassTest, NewMakeUp},
        shifts::ReleaseWay,
        sittings::Replan,
    },
    publish::portal::NewTiming,
};

/// Refuses a time outside [`Instant::PLAUSIBLE`]. Zero is accepted: it is the same in every unit, and programs send it
/// for "from the beginning".
fn check(field: &str, ms: impl Into<Option<i64>>) -> Result<(), BadRequest> {
    match ms.into() {
        Some(ms) if ms != 0 && !Instant::PLAUSIBLE.contains(&Instant(ms)) => Err(BadRequest(format!(
            "the time `{field}` must lie in the years 2000 to 2199; check its year. A program must send milliseconds since 1970, and this was {ms}"
        ))),
        Some(_) | None => Ok(()),
    }
}

impl CreateSitting {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("opens", self.opens)?;
        check("closes", self.closes)
    }
}

impl Replan {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("opens", self.opens)?;
        check("closes", self.closes)
    }
}

impl ResitRequest {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("opens", self.opens)?;
        check("closes", self.closes)
    }
}

impl NewClassTest {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("opens", self.opens)?;
        self.starts
            .iter()
            .try_for_each(|start| check("opens", start.opens))
    }
}

impl NewMakeUp {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("opens", self.opens)
    }
}

impl ScheduleRequest {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("at", self.at)
    }
}

impl ReleaseWay {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("at", self.at)
    }
}

impl NewTime {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        // Zero would set the time to 1970 here, so it is replaced by a value that `check` refuses.
        check("at", self.at.map(|ms| if ms == 0 { 1 } else { ms }))
    }
}

impl NewTiming {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        check("live_at", self.live_at)?;
        check("objections_until", self.objections_until)
    }
}

impl ChangeRequest {
    pub(crate) fn check_instants(&self) -> Result<(), BadRequest> {
        match self.change {
            Change::Move { opens } => check("opens", opens),
            Change::StartLate { .. }
            | Change::MoreTime { .. }
            | Change::Paper { .. }
            | Change::Cancel
            | Change::Notice { .. } => Ok(()),
        }
    }
}

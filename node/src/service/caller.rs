//! Who asks for an operation, and whom they may ask about.

use protocol::{
    hall::{Act, Day, EntryId, HallId, hall_key},
    ids::{CandidateId, SittingId},
    sitting::Sitting,
};
use serde::{Deserialize, Serialize};

use super::{Error, Service};
use crate::attempts::Author;

/// An exam of one evening may run so far into the next day.
pub(super) const NIGHT_MS: i64 = 5 * 3_600_000;

/// The adapter that makes one has authenticated them.
#[derive(Debug, Clone)]
pub enum Caller {
    /// Somebody who administers this node. They may ask about every candidate.
    Operator,
    /// They may ask about the candidates of one hall, in the sittings of one day.
    Invigilator(Invigilator),
}

/// One request of a hall page.
#[derive(Debug, Clone)]
pub struct Invigilator {
    pub(super) session: Session,
    pub(super) request: EntryId,
}

/// What a hall page's token says.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Session {
    pub(super) name: String,
    pub(super) hall: HallId,
    pub(super) day: Day,
    /// The entry of the sign-in, and the sitting that has it. A hall for which nothing was ever planned has none.
    pub(super) id: EntryId,
    pub(super) sitting: Option<SittingId>,
}

impl Invigilator {
    pub(super) fn author(&self) -> Author {
        Author {
            name: self.session.name.clone(),
            request: self.request,
        }
    }

    pub(super) fn has_day_of(&self, sitting: &Sitting) -> bool {
        days_of(sitting).contains(&self.session.day)
    }

    /// For the operations that commands have too.
    pub fn caller(&self) -> Caller {
        Caller::Invigilator(self.clone())
    }
}

impl Caller {
    pub(super) fn author(&self) -> Author {
        match self {
            Self::Operator => Author::command(),
            Self::Invigilator(who) => who.author(),
        }
    }

    pub(super) fn hall(&self) -> Option<HallId> {
        match self {
            Self::Operator => None,
            Self::Invigilator(who) => Some(who.session.hall),
        }
    }
}

/// The days on which a sitting may be sat.
pub(super) fn days_of(sitting: &Sitting) -> std::ops::RangeInclusive<Day> {
    Day::of(sitting.opens)..=Day::of(sitting.closes.plus_ms(sitting.duration_ms.into()))
}

impl Service {
    /// An invigilator must name the sitting and each candidate.
    pub(super) fn authorize(
        &self,
        caller: &Caller,
        sitting: Option<SittingId>,
        candidates: &[CandidateId],
    ) -> Result<(), Error> {
        let Caller::Invigilator(who) = caller else {
            return Ok(());
        };
        let catalogue = self.deps.feed.catalogue();
        let is_here = |id: &CandidateId| match sitting.filter(|id| catalogue.sittings.contains_key(id)) {
            Some(sitting) => catalogue
                .members(who.session.hall, sitting)
                .binary_search(id)
                .is_ok(),
            None => catalogue.is_in_hall(who.session.hall, *id),
        };
        if candidates.is_empty() || !candidates.iter().all(is_here) {
            return Err(Error::OtherHall);
        }
        let sitting = sitting.and_then(|id| catalogue.sittings.get(&id));

        sitting
            .filter(|sitting| who.has_day_of(sitting))
            .map(drop)
            .ok_or(Error::OtherDay)
    }

    /// Writes down who did something that concerns the whole node. It is done already, so a failure is only logged.
    pub(super) async fn note_for_node(&self, caller: &Caller, what: &str) {
        let Caller::Invigilator(who) = caller else { return };
        let Some(sitting) = who.session.sitting else {
            return;
        };
        let act = Act::ForNode {
            hall: who.session.hall,
            what: what.to_owned(),
        };
        if let Err(error) = self
            .deps
            .attempts
            .write_entry(hall_key(sitting), &who.author(), act)
            .await
        {
            tracing::error!(%error, "what an invigilator did could not be noted in the log");
        }
    }
}

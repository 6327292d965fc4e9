//! Who asks for an operation, and whom they may ask about.

use protocol::{
    hall::{Act, Day, EntryId, HallId, hall_key},
    ids::{CandidateId, SittingId},
};
use serde::{Deserialize, Serialize};

use super::{Error, Service};
use crate::attempts::{Author, placement};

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
    /// Of the code that it began with.
    #[serde(default)]
    pub(super) generation: u32,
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

    /// The hall and the day of their code.
    pub(super) fn scope(&self) -> (HallId, Day) {
        (self.session.hall, self.session.day)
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
        let (catalogue, table) = (&*self.deps.feed.catalogue(), self.deps.attempts.table());
        let (hall, sitting) = (
            who.session.hall,
            sitting.and_then(|id| catalogue.sittings.get(&id)),
        );
        let members = sitting.map(|sitting| placement::members(catalogue, table, hall, sitting));
        let is_here = |id: &CandidateId| match &members {
            Some(members) => members.binary_search(id).is_ok(),
            None => placement::is_in_hall(catalogue, table, hall, *id),
        };
        if candidates.is_empty() || !candidates.iter().all(is_here) {
            return Err(Error::OtherHall);
        }
        sitting
            .filter(|sitting| self.is_in_scope(catalogue, who.scope(), sitting))
            .map(drop)
            .ok_or(Error::OtherDay)
    }

    /// The same for all of the caller's hall in a sitting.
    pub(super) fn authorize_hall(&self, who: &Invigilator, sitting: SittingId) -> Result<(), Error> {
        let (catalogue, table) = (self.deps.feed.catalogue(), self.deps.attempts.table());
        let known = catalogue.sittings.get(&sitting).ok_or(Error::OtherDay)?;
        let members = placement::members(&catalogue, table, who.session.hall, known);
        self.authorize(&who.caller(), Some(sitting), &members)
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

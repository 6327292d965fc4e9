//! The caller of an operation, and the check of which candidates they may act on.

use protocol::{
    exam::ExamId,
    hall::{Act, Day, EntryId, HallId, hall_key},
    ids::{CandidateId, SittingId},
};
use serde::{Deserialize, Serialize};

use super::{Error, Service};
use crate::{
    attempts::{Author, placement, wall},
    feed::Catalogue,
};

/// An authenticated caller. The adapter that creates this value must have authenticated them.
#[derive(Debug, Clone)]
pub enum Caller {
    /// An administrator of this node, who may act on every candidate.
    Operator,
    /// An invigilator, who may act on the candidates of one hall in the sittings of one day.
    Invigilator(Invigilator),
}

/// A signed-in invigilator, with the id of their current request.
#[derive(Debug, Clone)]
pub struct Invigilator {
    pub(super) session: Session,
    pub(super) request: EntryId,
}

/// The claims in a hall page's token.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Session {
    pub(super) name: String,
    pub(super) hall: HallId,
    pub(super) day: Day,
    /// The generation of the hall code that was used to sign in. It changes when the board replaces the code.
    #[serde(default)]
    pub(super) generation: u32,
    /// The id of the log entry that records the sign-in. That entry is stored under `sitting`, which is `None` for a
    /// hall that never had a sitting planned.
    pub(super) id: EntryId,
    pub(super) sitting: Option<SittingId>,
    /// The examiner's test whose code was used. Its people have no hall, so `hall` is then the default hall.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) test: Option<ExamId>,
}

/// What a code is for: a hall of the board, or an examiner's test, on one day.
#[derive(Debug, Clone, Copy)]
pub(super) struct Scope {
    pub(super) hall: HallId,
    pub(super) day: Day,
    pub(super) test: Option<ExamId>,
}

impl Session {
    pub(super) fn scope(&self) -> Scope {
        Scope {
            hall: self.hall,
            day: self.day,
            test: self.test,
        }
    }
}

impl Invigilator {
    pub(super) fn author(&self) -> Author {
        Author {
            name: self.session.name.clone(),
            request: self.request,
        }
    }

    pub(super) fn scope(&self) -> Scope {
        self.session.scope()
    }

    /// Wraps this invigilator as a [`Caller`], for the operations that the command line also offers.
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

    pub(super) fn scope(&self) -> Option<Scope> {
        match self {
            Self::Operator => None,
            Self::Invigilator(who) => Some(who.scope()),
        }
    }

    /// Returns the examiner's test whose code the caller signed in with.
    pub(super) fn test(&self) -> Option<ExamId> {
        self.scope()?.test
    }

    /// Refuses the holder of a test's code. Every operation that concerns the whole node, or moves a file, calls this.
    pub(super) fn refuse_test(&self) -> Result<(), Error> {
        match self.test() {
            Some(_) => Err(Error::Unable(
                "a test's code cannot do this; ask whoever looks after this exam server".into(),
            )),
            None => Ok(()),
        }
    }
}

impl Service {
    /// Checks that `caller` may act on `candidates` in `sitting`. The operator always may. An invigilator must name a
    /// sitting in their scope and at least one candidate, and all candidates must be in their hall.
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
            sitting
                .and_then(|id| catalogue.sittings.get(&id))
                .filter(|one| wall::test_of(catalogue, one) == who.session.test),
        );
        let members = sitting.map(|sitting| placement::members(catalogue, table, hall, sitting));
        let is_here = |id: &CandidateId| match &members {
            Some(members) => members.binary_search(id).is_ok(),
            None => self.sees(catalogue, who.scope(), *id),
        };
        if candidates.is_empty() || !candidates.iter().all(is_here) {
            return Err(Error::OtherHall);
        }
        sitting
            .filter(|sitting| self.is_in_scope(catalogue, who.scope(), sitting))
            .map(drop)
            .ok_or(Error::OtherDay)
    }

    /// Returns whether the holder of a code may see `candidate` at all.
    pub(super) fn sees(&self, catalogue: &Catalogue, scope: Scope, candidate: CandidateId) -> bool {
        match scope.test {
            Some(test) => catalogue.is_listed(test, candidate),
            None => {
                placement::is_in_hall(catalogue, self.deps.attempts.table(), scope.hall, candidate)
                    && !wall::is_only_in_tests(catalogue, self.deps.attempts.table(), candidate)
            }
        }
    }

    /// Like [`Self::authorize`], for all candidates of the invigilator's hall in `sitting`.
    pub(super) fn authorize_hall(&self, who: &Invigilator, sitting: SittingId) -> Result<(), Error> {
        let (catalogue, table) = (self.deps.feed.catalogue(), self.deps.attempts.table());
        let known = catalogue.sittings.get(&sitting).ok_or(Error::OtherDay)?;
        let members = placement::members(&catalogue, table, who.session.hall, known);
        self.authorize(&who.caller(), Some(sitting), &members)
    }

    /// Records in the answer log which invigilator did something that affects the whole node. The action is already
    /// done, so a failure is traced and not returned.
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

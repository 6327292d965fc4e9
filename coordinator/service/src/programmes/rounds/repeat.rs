//! Chooses the people of a repeat. They are stored with it, so a later correction of marks changes nobody's invitation.

use std::collections::BTreeSet;

use ops_api::programmes::planning::{RepeatRound, RoundPlan};
use papers::plural::counted;
use protocol::ids::CandidateId;
use state::{
    RoaringBitmap,
    rounds::{Audience, Round},
};

use super::{Key, find, plan::Planner, planning};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    programmes::standings::{self, MarkStatus, Source, was_missed},
};

/// The most people whom a preview names as left out.
const NAMED_MAX: usize = 100;

/// Whom a repeat is to be for.
struct Choice {
    absent: bool,
    below_percent: Option<u8>,
    /// A round without slots, whose audience narrows the choice.
    among: Round,
}

impl Handler for RepeatRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let ((programme, id), asked) = (find(&service, &self.programme, &self.round)?, self.body);
        if !(asked.absent || asked.below_percent.is_some())
            || asked.below_percent.is_some_and(|one| !(1..=100).contains(&one))
        {
            return Err(ServiceError::bad_request(
                "say whom the repeat is for: the absentees, or those below a percentage from 1 to 100, or both",
            ));
        }
        let planner = Planner::new(
            (service.clone(), caller),
            &self.programme,
            (&(id.number, &asked), &[]),
            self.confirmed,
        )?;
        let _turn = planner.turn().await;
        if let Some(plan) = planner.earlier().await? {
            return Ok(plan);
        }
        let mut request = planner.request(asked.round, Some(id.number))?;
        let choice = Choice {
            absent: asked.absent,
            below_percent: asked.below_percent,
            among: Round {
                audience: request.audience.take().unwrap_or_default(),
                ..Round::default()
            },
        };
        let (people, awaited) =
            blocking::run(move || choice.people(&service, (programme, id.original()))).await??;
        if people.is_empty() {
            let rest = match awaited.len() {
                0 => String::new(),
                count => format!(
                    "; ask again when the marks of {} are there",
                    counted(count, "person", "people")
                ),
            };
            return Err(ServiceError::conflict(format!("nobody needs this repeat{rest}")));
        }
        request.audience = Some(Audience {
            people,
            ..Audience::default()
        });
        Ok(RoundPlan {
            awaited: awaited.len() as u32,
            awaited_names: awaited.into_iter().take(NAMED_MAX).collect(),
            ..Box::pin(planner.plan(request)).await?
        })
    }
}

impl Choice {
    /// Returns the chosen people, and the numbers and names of those whose marks are awaited. Blocks the thread.
    fn people(
        &self,
        service: &Service,
        (programme, id): Key,
    ) -> Result<(RoaringBitmap, Vec<(CandidateId, String)>), ServiceError> {
        let now = service.now();
        let tests = service.centre.read(|state| {
            let mut own = state
                .rounds(programme)
                .filter(|(other, _)| other.number == id.number);
            if own.any(|(other, _)| planning(state, programme, other).is_running) {
                return Err(ServiceError::unavailable(
                    "the round's tests are being changed; ask again in a moment",
                ));
            }
            Ok(standings::tests_with_repeats(state, programme, id.number))
        })?;
        let best = standings::best_in(service, tests.clone(), Source::Present)?;
        service.centre.read(|state| {
            let round = state.known_round(programme, id)?;
            let unclosed = tests.iter().filter(|(_, exam)| {
                state.unclosed_sittings(*exam).next().is_some() && !was_missed(state, *exam, now)
            });
            let unfinished: BTreeSet<_> = unclosed
                .flat_map(|(_, exam)| state.candidates_in(*exam, None))
                .collect();
            let (mut people, mut awaited) = (RoaringBitmap::new(), Vec::new());
            for (person, member) in state.members_from(programme, CandidateId(0)) {
                // `None` means that it is too early to tell.
                let is_chosen = match best.get(&person) {
                    _ if member.is_removed || !self.among.is_for(person, &member.group) => Some(false),
                    None => Some(self.absent && round.is_for(person, &member.group)),
                    Some(own) => self.takes(
                        own.standing,
                        state
                            .originals_in(own.exam)
                            .any(|one| state.has_begun(one.id, person)),
                    ),
                };
                match is_chosen {
                    Some(false) => {}
                    Some(true) if !unfinished.contains(&person) => people.extend([person.0]),
                    Some(true) | None => awaited.push((person, member.name.clone())),
                }
            }
            Ok((people, awaited))
        })
    }

    fn takes(&self, standing: MarkStatus, has_begun: bool) -> Option<bool> {
        match standing {
            MarkStatus::Absent => Some(self.absent),
            MarkStatus::Marks(marks) => Some(self.below_percent.is_some_and(|percent| {
                i128::from(marks.total.0) * 100 < i128::from(marks.max.0) * i128::from(percent)
            })),
            MarkStatus::Awaited | MarkStatus::HeldBack => {
                (has_begun && self.below_percent.is_none()).then_some(false)
            }
        }
    }
}

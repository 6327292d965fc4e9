//! The steps of a draw. Each step is rejected once it has been done, so two leaders cannot both store a deal or seal
//! the same drawn paper.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use numbered::numbered;
use protocol::{hash::Hash, ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

use super::{Draw, WRAPPED_BYTES_MAX};
use crate::{
    model::{
        act::Act,
        bounds::size,
        command::{
            Audit::{Audited, Unaudited},
            Command, CommandSpec,
            Retry::{AtMostOnce, Idempotent},
            Stamped,
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::row::Offset,
};

/// The commands that create a bank and draw papers from it. In `Deal`, `Fail` and `Seal`, which the leader proposes,
/// the first field is the draw's number.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankCommand {
    /// Stores the wrapped tags of a paper that is about to be published, under the hash of its sealed bytes.
    NoteTags(Hash, Vec<u8>) = 0,
    /// Begins a draw, with two officers' approval. It withdraws the source papers permanently.
    Draw(BTreeSet<PaperRef>, Box<Blueprint>) = 1,
    /// Stores the deal: the encrypted assignment of questions to the new papers.
    Deal(u32, Vec<u8>) = 2,
    /// Ends a draw whose questions could not be assigned to papers, with the reason.
    Fail(u32, String) = 3,
    /// Publishes the drawn paper at this zero-based index, by applying the enclosed [`Command::PublishPaper`].
    Seal(u32, u16, Box<Command>) = 4,
}

impl Rules for BankCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::NoteTags(..) => CommandSpec::new("note tags of paper", 11, Idempotent, Unaudited),
            Self::Draw(..) => CommandSpec::new("draw papers", 11, AtMostOnce, Audited),
            Self::Deal(..) => CommandSpec::new("store deal", 11, AtMostOnce, Unaudited),
            Self::Fail(..) => CommandSpec::new("end draw without papers", 11, AtMostOnce, Audited),
            Self::Seal(..) => CommandSpec::new("seal drawn paper", 11, AtMostOnce, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::Draw(..))
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        // `place` is the number of papers that must be sealed already, or `None` if the deal must not be stored yet.
        let is_next = |number: u32, place: Option<usize>| {
            let draw = state.paper_draw(number).filter(|draw| draw.is_running());
            let due = draw.filter(|draw| state.wrapped_deal(number).map(|_| draw.papers.len()) == place);
            due.map(drop)
                .ok_or_else(|| Rejection::NotPossible(format!("this step of draw {number} is not the next")))
        };
        match self {
            Self::NoteTags(_, wrapped) => size("the tags of a paper", wrapped.len(), WRAPPED_BYTES_MAX),
            Self::Draw(sources, blueprint) => state.check_paper_draw(sources, blueprint),
            Self::Deal(number, wrapped) => {
                size("a deal", wrapped.len(), WRAPPED_BYTES_MAX).and(is_next(*number, None))
            }
            Self::Fail(number, _) => is_next(*number, None),
            Self::Seal(number, place, inner) if matches!(**inner, Command::PublishPaper { .. }) => {
                is_next(*number, Some((*place).into()))
            }
            Self::Seal(..) => Err(Rejection::Misrouted),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::NoteTags(blob, wrapped) => state.subjects.banks.tags.put(changes, *blob, wrapped.clone()),
            Self::Draw(sources, blueprint) => {
                let number = state.subjects.banks.draws.len() as u32 + 1;
                state.withdraw_sources(sources, number, (by, at), changes)?;
                let draw = Draw {
                    sources: sources.clone(),
                    blueprint: Blueprint::clone(blueprint),
                    by: by.into(),
                    at,
                    papers: Vec::new(),
                    failure: None,
                };
                state.subjects.banks.draws.put(changes, Offset(number), draw);
            }
            Self::Deal(number, wrapped) => {
                state
                    .subjects
                    .banks
                    .deals
                    .put(changes, Offset(*number), wrapped.clone());
            }
            Self::Fail(number, why) => {
                update(state, *number, changes, |draw| draw.failure = Some(why.clone()));
            }
            Self::Seal(number, _, inner) => {
                let outcome = state.decide(
                    &Stamped {
                        at,
                        by: by.into(),
                        command: Command::clone(inner),
                    },
                    changes,
                )?;
                if let Outcome::Paper(paper) = outcome {
                    state.subjects.banks.drawn.put(changes, paper, *number);
                    state.index_owned_paper(paper, changes);
                    update(state, *number, changes, |draw| draw.papers.push(paper));
                }
                return Ok(outcome);
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::NoteTags(blob, _) => blob.to_string(),
            Self::Draw(sources, plan) => format!(
                "{}: {} × {} questions from {}",
                plan.title,
                plan.papers,
                plan.questions(),
                list(sources)
            ),
            Self::Deal(number, _) | Self::Fail(number, _) => format!("draw {number}"),
            Self::Seal(number, _, inner) => match &**inner {
                Command::PublishPaper { outline, blob, .. } => {
                    format!("draw {number}: paper {}, sealed as {blob}", outline.paper)
                }
                _ => format!("draw {number}"),
            },
        }
    }
}

impl State {
    /// Withdraws those `sources` that are in no bank yet. `draw` is the number of the draw that does so, or 0.
    pub(crate) fn withdraw_sources(
        &mut self,
        sources: &BTreeSet<PaperRef>,
        draw: u32,
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        for &paper in sources {
            if !self.is_in_bank(paper) {
                let withdrawal = Act::Withdraw {
                    paper,
                    reason: "It is part of a bank.".into(),
                };
                self.registry.carry_out(&withdrawal, &[by], at, changes)?;
                self.subjects.banks.sources.put(changes, paper, draw);
            }
        }
        Ok(())
    }
}

fn update(state: &mut State, number: u32, changes: &mut Changes, change: impl FnOnce(&mut Draw)) {
    if let Some(mut draw) = state.paper_draw(number).cloned() {
        change(&mut draw);
        state.subjects.banks.draws.put(changes, Offset(number), draw);
    }
}

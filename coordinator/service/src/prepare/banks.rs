//! Draws papers from a question bank. A *hand* is one paper's questions, and a *deal* is all the hands of one draw.
//!
//! `bank` opens the source papers, [`super::questions`] knows the past of their questions, and `plan` finds a deal.
//! `assemble` turns a hand into a paper, and the leader's `dealer` seals the papers. Only the dealer ever has the
//! random seed. `supply` previews a draw, and `begin` begins it.

mod assemble;
mod bank;
mod begin;
pub(crate) mod dealer;
mod minimums;
mod plan;
mod supply;

use std::collections::BTreeSet;

use ops_api::prepare::banks::{
    CountBank, DrawPapers, ListDraws, NewDraw, PaperDrawRow, PreviewDraw, TracePaper, TracedQuestion,
};
use protocol::ids::{ItemNo, PaperRef};
use state::{
    banks::Draw,
    examiners::{ExaminerId, Side},
};

pub(crate) use self::{
    bank::{Bank, Question},
    begin::draw_for,
    supply::{check_enough, count_used, counts, in_words, require_enough},
};
use super::{
    deals::{self, Deal},
    papers::unsealed,
    pools::{self, Pool},
    questions::History,
};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

impl Handler for CountBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sources = parse_sources(self.sources.unwrap_or_default().split_terminator(','))?;
        let owner = owner_of(&service, &caller, &sources);
        let reuse = service.centre.read(|state| {
            pools::check_takes(state, owner, &sources)?;
            state.check_sources(&sources)?;
            Ok::<_, ServiceError>(self.reuse || sources.iter().any(|paper| state.is_shared(*paper)))
        })?;
        blocking::run(move || {
            let bank = Bank::open(&service, owner, &sources)?;
            let history = History::visible(&service, Pool::of_owner(owner), &bank.prints)?;
            Ok(counts(&bank, &history, reuse))
        })
        .await?
    }
}

impl Handler for ListDraws {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let row = |(number, draw): (u32, &Draw)| PaperDrawRow {
            number,
            request: NewDraw {
                sources: draw.sources.iter().map(ToString::to_string).collect(),
                blueprint: draw.blueprint.clone(),
            },
            by: draw.by.clone(),
            at: draw.at.0,
            papers: draw.papers.iter().map(ToString::to_string).collect(),
            is_running: draw.is_running(),
            failure: draw.failure.clone(),
        };
        let pool = Pool::of_owner(caller.examiner());
        Ok(service
            .centre
            .read(|state| pool.draws(state).into_iter().map(row).collect()))
    }
}

impl Handler for PreviewDraw {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sources = parse_sources(self.body.sources.iter().map(String::as_str))?;
        let blueprint = supply::with_shared_reuse(&service, &sources, self.body.blueprint);
        supply::preview(
            &service,
            owner_of(&service, &caller, &sources),
            &sources,
            &blueprint,
        )
        .await
    }
}

impl Handler for DrawPapers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sources = parse_sources(self.body.sources.iter().map(String::as_str))?;
        let owner = owner_of(&service, &caller, &sources);
        Ok(
            begin::draw(&service, &caller, owner, sources, self.body.blueprint)
                .await?
                .0,
        )
    }
}

/// Returns for whom the caller draws from `sources`, or `None` for the board. One PC's sole officer draws for her tests if
/// any source is not the board's.
fn owner_of(service: &Service, caller: &Caller, sources: &BTreeSet<PaperRef>) -> Option<ExaminerId> {
    service.centre.read(|state| {
        let is_for_tests = |paper: &PaperRef| state.side_of_paper(*paper) != Side::Board;
        lookup::test_owner(state, caller)
            .filter(|owner| *owner != ExaminerId::OFFICER || sources.iter().any(is_for_tests))
    })
}

impl Handler for TracePaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.paper)?;
        let (number, draw) = service.centre.read(|state| {
            let is_own = unsealed::is_own(state, &caller, paper);
            let is_boards = caller.examiner().is_none() && Pool::of_paper(state, paper) == Pool::Board;
            let found = state
                .draw_of(paper)
                .filter(|_| is_own || is_boards)
                .and_then(|number| Some((number, state.paper_draw(number)?.clone())));
            let found =
                found.ok_or_else(|| ServiceError::not_found(format!("no draw has made a paper {paper}")))?;
            (is_own || state.key_opened(paper).is_some())
                .then_some(found)
                .ok_or_else(|| {
                    ServiceError::forbidden(format!(
                        "the questions of paper {paper} are traced once it was sat and its exam is closed"
                    ))
                })
        })?;
        let deal = Deal::read(&service, number)?.unwrap_or_default();
        let hand = draw.papers.iter().zip(deal.hands).find(|(own, _)| **own == paper);
        let mut hand = hand.map_or_default(|(_, hand)| hand);
        if let owner @ Some(_) = service.centre.read(|state| pools::owner_of_draw(state, number)) {
            let (worker, draw) = (service.clone(), draw.clone());
            let sort = move || {
                let bank = Bank::open(&worker, owner, &draw.sources)?;
                assemble::in_paper_order(&bank, &draw.blueprint, &hand)
            };
            hand = blocking::run(sort).await??;
        }
        let origins = deals::origins(&draw, &hand);
        let traced = (1..)
            .zip(origins)
            .map(|(item, (source, source_item))| TracedQuestion {
                item: ItemNo(item),
                source: source.to_string(),
                title: service
                    .centre
                    .read(|state| state.paper(source).map(|row| row.title.clone()))
                    .unwrap_or_default(),
                source_item,
            });
        Ok(traced.collect())
    }
}

fn parse_sources<'a>(names: impl Iterator<Item = &'a str>) -> Result<BTreeSet<PaperRef>, ServiceError> {
    names.map(|name| lookup::paper_ref(name.trim())).collect()
}

//! Draws papers from a question bank. A *hand* is one paper's questions, and a *deal* is all the hands of one draw.
//!
//! `bank` opens the source papers, [`super::questions`] knows the past of their questions, and `plan` finds a deal.
//! `assemble` turns a hand into a paper, and the leader's `dealer` seals the papers. Only the dealer ever has the
//! random seed.

mod assemble;
mod bank;
pub(crate) mod dealer;
mod minimums;
mod plan;

use std::collections::{BTreeMap, BTreeSet};

use exams::blueprint::{self, Blueprint};
use ops_api::prepare::banks::{
    BankCounts, CountBank, DrawPapers, DrawPreview, ListDraws, NewDraw, PaperDrawRow, PreviewDraw,
    TracePaper, TracedQuestion,
};
use protocol::{
    choices::Elective,
    ids::{ItemNo, PaperRef},
};
use state::{
    Act, SubjectCommand,
    banks::{BankCommand, Draw},
};

use self::bank::Bank;
use super::deals::{self, Deal};
use super::questions::History;
use crate::{Caller, Handler, Service, ServiceError, access::approvals, blocking, lookup};

impl Handler for CountBank {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sources = parse_sources(self.sources.unwrap_or_default().split_terminator(','))?;
        service.centre.read(|state| state.check_sources(&sources))?;
        blocking::run(move || {
            let bank = Bank::open(&service, &sources)?;
            let history = History::visible(&service, &bank.prints)?;
            let mut all: Vec<_> = bank.groups.iter().flatten().collect();
            all.retain(|one| {
                let ruling = bank.ruling(&history, one);
                !ruling.is_faulty && !ruling.is_disputed && (self.reuse || !history.is_used(&one.prints))
            });
            let all = all.into_iter();
            let mut tags = BTreeMap::new();
            for (kind, value) in all.clone().flat_map(|one| &one.tags) {
                tags.entry((kind, exams::fold(value)))
                    .or_insert_with(|| (kind.clone(), value.clone(), 0))
                    .2 += 1;
            }
            Ok(BankCounts {
                electives: all.clone().filter_map(|one| one.elective.clone()).collect(),
                units: blueprint::units(all.map(|one| {
                    (
                        &one.tags,
                        one.item.marks.as_str(),
                        one.elective.as_ref().map(Elective::as_str),
                    )
                })),
                tags: tags.into_values().collect(),
            })
        })
        .await?
    }
}

impl Handler for ListDraws {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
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
        Ok(service
            .centre
            .read(|state| state.paper_draws().map(row).collect()))
    }
}

impl Handler for PreviewDraw {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        preview(
            &service,
            &parse_sources(self.body.sources.iter().map(String::as_str))?,
            &self.body.blueprint,
        )
        .await
    }
}

impl Handler for DrawPapers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.has_room()?;
        let sources = parse_sources(self.body.sources.iter().map(String::as_str))?;
        let next = service.centre.read(|state| state.paper_draws().count()) as u32 + 1;
        let act = Act::Subject(SubjectCommand::Banks(BankCommand::Draw(
            sources,
            self.body.blueprint.into(),
        )));
        let decided = approvals::decide(&service, &caller, act).await?;
        if decided.done {
            service
                .wait_until_applied(|state| state.paper_draw(next).map(drop))
                .await?;
        }
        Ok(decided)
    }
}

impl Handler for TracePaper {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.paper)?;
        let (number, draw) = service.centre.read(|state| {
            let found = state
                .draw_of(paper)
                .and_then(|number| Some((number, state.paper_draw(number)?.clone())));
            let found =
                found.ok_or_else(|| ServiceError::not_found(format!("no draw has made a paper {paper}")))?;
            state.key_opened(paper).map(|_| found).ok_or_else(|| {
                ServiceError::forbidden(format!(
                    "the questions of paper {paper} are traced once it was sat and its exam is closed"
                ))
            })
        })?;
        let deal = Deal::read(&service, number)?.unwrap_or_default();
        let hands = draw
            .papers
            .iter()
            .zip(&deal.hands)
            .filter(|(own, _)| **own == paper);
        let origins = hands.flat_map(|(_, hand)| deals::origins(&draw, hand));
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

/// Describes a draw for the second officer to read before approving it.
pub(crate) async fn in_words(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<Option<String>, ServiceError> {
    let found = preview(service, sources, blueprint).await?;
    let rows = found
        .rows
        .iter()
        .map(|one| format!("{} of {} ({})", one.row.questions, one.available, one.row));
    let penalty = blueprint
        .penalty
        .as_ref()
        .map(|marks| format!(" A wrong answer costs {marks}."))
        .unwrap_or_default();
    let reuse = if blueprint.reuse {
        " Used questions may be drawn again."
    } else {
        ""
    };
    Ok(Some(format!(
        "{found}. Each paper takes {}.{penalty}{reuse} The sources can never be sat",
        rows.collect::<Vec<_>>().join("; ")
    )))
}

/// Refuses the approval of a draw if the bank has too few questions for its blueprint.
pub(crate) async fn require_enough(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<(), ServiceError> {
    preview(service, sources, blueprint)
        .await?
        .shortage()
        .map_or(Ok(()), |why| Err(ServiceError::conflict(why)))
}

async fn preview(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<DrawPreview, ServiceError> {
    service.require_level(11, "drawing papers")?;
    service
        .centre
        .read(|state| state.check_paper_draw(sources, blueprint))?;
    let (service, sources, blueprint) = (service.clone(), sources.clone(), blueprint.clone());
    blocking::run(move || {
        let bank = Bank::open(&service, &sources)?;
        let history = History::visible(&service, &bank.prints)?;
        Ok(plan::rehearse(&bank, &history, &blueprint)?.0)
    })
    .await?
}

fn parse_sources<'a>(names: impl Iterator<Item = &'a str>) -> Result<BTreeSet<PaperRef>, ServiceError> {
    names.map(|name| lookup::paper_ref(name.trim())).collect()
}

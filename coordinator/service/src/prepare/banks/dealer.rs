//! The leader's task that carries out approved draws of papers, one at a time and the board's first. The chosen
//! questions are stored before the first paper is sealed, so a new leader continues with the same ones. The seed itself
//! is never stored.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use daemon::CancellationToken;
use protocol::ids::{ItemNo, PaperRef};
use state::{
    Command, State, SubjectCommand,
    banks::{BankCommand, Draw},
};

use super::{assemble, bank::Bank, plan};
use crate::prepare::deals::{Deal, Origin};
use crate::{
    Caller, Service, ServiceError, blocking,
    prepare::{
        papers::{
            publish::{self, Hand, Sealing},
            tags::Notes,
        },
        pools::{self, Pool},
        questions::History,
    },
};

const POLL_EVERY: Duration = Duration::from_millis(500);
const BETWEEN_DRAWS: Duration = Duration::from_millis(20);
const RETRY_AFTER: Duration = Duration::from_secs(5);

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        let mut last = 0;
        loop {
            let due = service.centre.read(|state| next_draw(state, last));
            let Some((number, draw)) = due.filter(|_| service.centre.is_leader()) else {
                tokio::time::sleep(POLL_EVERY).await;
                continue;
            };
            last = number;
            if let Err(error) = carry_out(&service, number, draw).await {
                tracing::warn!(number, %error, "a draw of papers broke off, and will continue");
                tokio::time::sleep(RETRY_AFTER).await;
            }
            tokio::time::sleep(BETWEEN_DRAWS).await;
        }
    };
    stop.run_until_cancelled(work).await;
}

/// Returns the board's oldest running draw, or else an examiner's. The examiners' take turns after draw `last`, so one that
/// keeps breaking off holds up no other.
fn next_draw(state: &State, last: u32) -> Option<(u32, Draw)> {
    let running = state.paper_draws().filter(|(_, draw)| draw.is_running());
    let (number, draw) = running.min_by_key(|(number, _)| {
        let is_examiners = Pool::of_draw(state, *number) != Pool::Board;
        (is_examiners, is_examiners && *number <= last, *number)
    })?;
    Some((number, draw.clone()))
}

async fn carry_out(service: &Service, number: u32, draw: Draw) -> Result<(), ServiceError> {
    let (worker, sealed, title) = (service.clone(), draw.papers.len(), draw.blueprint.title.clone());
    let owner = service.centre.read(|state| pools::owner_of_draw(state, number));
    let pool = Pool::of_owner(owner);
    let sources = draw.sources.clone();
    let read = move || {
        let bank = Bank::open(&worker, owner, &draw.sources)?;
        let history = History::complete(&worker, pool, &bank.prints)?;
        Ok::<_, ServiceError>(Arc::new((bank, history, draw.blueprint)))
    };
    let inputs = blocking::run(read).await??;
    if service.centre.read(|state| state.wrapped_deal(number).is_none()) {
        let (worker, own) = (service.clone(), inputs.clone());
        let deal = move || {
            let visible = History::visible(&worker, pool, &own.0.prints)?;
            Ok::<_, ServiceError>(plan::deal(&own.0, (&visible, &own.1), &own.2, rand::random()))
        };
        let step = match blocking::run(deal).await?? {
            Ok(deal) => BankCommand::Deal(number, deal.wrap(service, number)?),
            Err(error) => BankCommand::Fail(number, error.message),
        };
        service
            .propose(&Caller::Host, Command::Subject(SubjectCommand::Banks(step)))
            .await?;
    }
    let Deal {
        hands, gzip_bytes, ..
    } = Deal::read(service, number)?.unwrap_or_default();
    let dealt = hands
        .iter()
        .map(|hand| assemble::in_paper_order(&inputs.0, &inputs.2, hand));
    let (worker, dealt) = (service.clone(), dealt.collect::<Result<Vec<_>, _>>()?);
    let all_notes = blocking::run(move || notes_of(&worker, &sources, &dealt)).await??;
    for ((place, hand), notes) in (0..).zip(hands).zip(all_notes).skip(sealed) {
        service.has_room()?;
        let own = inputs.clone();
        let (paper, key) = blocking::run(move || assemble::paper(&own.0, &own.1, &own.2, &hand)).await??;
        let sealing = Sealing {
            title: format!("{title}, set {}", place + 1),
            notes,
            hand: Some(Hand {
                draw: number,
                place,
                gzip_bytes,
            }),
            ..Sealing::default()
        };
        publish::publish(service, &Caller::Host, (paper, key.into()), &sealing).await?;
    }
    Ok(())
}

/// Returns each hand's tags and explanations, under the numbers that its questions get. Blocks the thread.
fn notes_of(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    hands: &[Vec<Origin>],
) -> Result<Vec<Notes>, ServiceError> {
    let mut all = vec![Notes::default(); hands.len()];
    for (index, source) in sources.iter().enumerate() {
        let source = Notes::read(service, *source)?;
        for (notes, hand) in all.iter_mut().zip(hands) {
            for (no, (own, item)) in (1..).map(ItemNo).zip(hand) {
                if usize::from(*own) == index {
                    notes.copy(no, &source, *item);
                }
            }
        }
    }
    Ok(all)
}

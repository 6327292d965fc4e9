//! The leader's task that carries out approved draws of papers, one at a time. The chosen questions are stored before
//! the first paper is sealed, so a new leader continues with the same ones. The seed itself is never stored.

use std::{sync::Arc, time::Duration};

use daemon::CancellationToken;
use state::{
    Command, SubjectCommand,
    banks::{BankCommand, Draw},
};

use super::{assemble, bank::Bank, plan};
use crate::prepare::deals::Deal;
use crate::{
    Caller, Service, ServiceError, blocking,
    prepare::{
        papers::publish::{self, Hand, Sealing},
        questions::History,
    },
};

const POLL_EVERY: Duration = Duration::from_millis(500);
const RETRY_AFTER: Duration = Duration::from_secs(5);

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        loop {
            tokio::time::sleep(POLL_EVERY).await;
            let due = service.centre.read(|state| {
                let (number, draw) = state.paper_draws().find(|(_, draw)| draw.is_running())?;
                Some((number, draw.clone()))
            });
            if let Some((number, draw)) = due.filter(|_| service.centre.is_leader())
                && let Err(error) = carry_out(&service, number, draw).await
            {
                tracing::warn!(number, %error, "a draw of papers broke off, and will continue");
                tokio::time::sleep(RETRY_AFTER).await;
            }
        }
    };
    stop.run_until_cancelled(work).await;
}

async fn carry_out(service: &Service, number: u32, draw: Draw) -> Result<(), ServiceError> {
    let (worker, sealed, title) = (service.clone(), draw.papers.len(), draw.blueprint.title.clone());
    let read = move || {
        let bank = Bank::open(&worker, &draw.sources)?;
        let history = History::complete(&worker, &bank.prints)?;
        Ok::<_, ServiceError>(Arc::new((bank, history, draw.blueprint)))
    };
    let inputs = blocking::run(read).await??;
    if service.centre.read(|state| state.wrapped_deal(number).is_none()) {
        let (worker, own) = (service.clone(), inputs.clone());
        let deal = move || {
            let visible = History::visible(&worker, &own.0.prints)?;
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
    for (place, hand) in (0..).zip(hands).skip(sealed) {
        service.has_room()?;
        let own = inputs.clone();
        let (paper, key) = blocking::run(move || assemble::paper(&own.0, &own.1, &own.2, &hand)).await??;
        let sealing = Sealing {
            title: format!("{title}, set {}", place + 1),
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

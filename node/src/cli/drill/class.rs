//! The simulated candidates of a drill. They use the candidates' HTTPS API as the exam page does, and remember which
//! answers were acknowledged.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use protocol::{
    feed::NodeEntry,
    ids::{ItemNo, SittingId},
    wire::peer::Drill,
};
use teacher::{Client, Given, any_response, submission_id};
use tokio::runtime::Runtime;
use upkeep::within;

use crate::{
    feed::drill::{ITEMS, KIND, sign_ins},
    peers::requests::page_address,
};

/// The maximum number of tries for a request, which rotate through the nodes.
const TRIES: usize = 6;

const ANSWER_MAX: Duration = Duration::from_secs(10);

/// The timeout for the centre to receive all answers.
const DELIVERED_WITHIN: Duration = Duration::from_secs(90);

/// The number of items that each candidate answers in one step. A drill has three steps in which candidates answer.
const AT_ONCE: u16 = ITEMS / 3;

pub(super) struct Class {
    runtime: Runtime,
    sitting: SittingId,
    clients: Vec<Client>,
    answered: u16,
}

impl Class {
    /// Creates the candidates, and spreads them evenly over `nodes`.
    pub(super) fn of(drill: &Drill, nodes: &[NodeEntry]) -> Result<Self> {
        // Skip certificate validation: `doctor` checks names and certificates, and a drill has no secrets.
        let http = reqwest::Client::builder()
            .no_proxy()
            .tls_danger_accept_invalid_certs(true);
        let http = http.timeout(ANSWER_MAX).build()?;
        let url = |node: &NodeEntry| match page_address(node) {
            Some(address) if node.candidate_url.starts_with("https:") => format!("https://{address}"),
            _ => node.candidate_url.clone(),
        };
        let mut urls: Vec<String> = nodes.iter().map(url).collect();
        let clients = sign_ins(drill).map(|(candidate, code)| {
            urls.rotate_left(1);
            Client::new(http.clone(), urls.clone(), candidate, &code)
        });
        Ok(Self {
            runtime: tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()?,
            sitting: drill.sitting,
            clients: clients.collect(),
            answered: 0,
        })
    }

    /// Signs each candidate in and starts the exam. There is no failover here, so that an unreachable node fails the
    /// step.
    pub(super) fn begin(&mut self) -> Result<String> {
        let sitting = self.sitting;
        let begin = async |client: &mut Client| {
            client.sign_in().await.with_context(|| client.node().to_owned())?;
            client
                .start(sitting)
                .await
                .with_context(|| client.node().to_owned())
        };
        let begun = self
            .runtime
            .block_on(try_join_all(self.clients.iter_mut().map(begin)))?;
        Ok(format!("{} candidates", begun.len()))
    }

    /// Answers the next items. Returns how many answers were acknowledged, and how many of those are on two nodes.
    pub(super) fn answer_some(&mut self) -> Result<(usize, usize)> {
        let first = self.answered + 1;
        self.answered += AT_ONCE;
        let answer = async |client: &mut Client| {
            let mut copied = 0;
            for item in first..first + AT_ONCE {
                let given = Given {
                    item: ItemNo(item),
                    seq: item.into(),
                    response: Some(any_response(&KIND, &mut rand::rng())),
                    marked: false,
                };
                let saved = client.save_with_retry(&[given], TRIES).await?;
                ensure!(saved.acknowledged.len() == 1, "an answer was refused");
                copied += usize::from(saved.durability == "district");
            }
            Ok(copied)
        };
        let copied = self
            .runtime
            .block_on(try_join_all(self.clients.iter_mut().map(answer)))?;
        Ok((copied.len() * usize::from(AT_ONCE), copied.into_iter().sum()))
    }

    /// Returns how many acknowledged answers the centre lacks, according to the candidates' nodes.
    pub(super) fn undelivered(&self) -> Result<usize> {
        let attempts = self
            .runtime
            .block_on(try_join_all(self.clients.iter().map(Client::attempt)))?;
        let held = attempts
            .iter()
            .flat_map(|attempt| attempt["responses"].as_array().into_iter().flatten());
        Ok(self
            .confirmed()
            .saturating_sub(held.filter(|response| response["delivered"] == true).count()))
    }

    pub(super) fn await_delivery(&self) -> Result<String> {
        let is_all_there = within(DELIVERED_WITHIN, || {
            // Nodes rate-limit each candidate's status requests.
            std::thread::sleep(Duration::from_secs(1));
            self.undelivered().is_ok_and(|lacking| lacking == 0)
        });
        ensure!(
            is_all_there,
            "the main server lacks {} answers: is the outside line up?",
            self.undelivered()?
        );
        Ok(format!("it has all {}", self.confirmed()))
    }

    /// Submits every attempt. This also shows that nothing was lost, because a node issues a receipt only if it has
    /// exactly the acknowledged answers.
    pub(super) fn hand_in(&mut self) -> Result<String> {
        let hand_in = async |client: &mut Client| client.submit(&submission_id(&mut rand::rng())).await;
        let receipts = self
            .runtime
            .block_on(try_join_all(self.clients.iter_mut().map(hand_in)))?;
        Ok(format!(
            "{} receipts, {} answers, none lost",
            receipts.len(),
            self.confirmed()
        ))
    }

    fn confirmed(&self) -> usize {
        self.clients
            .iter()
            .map(|client| client.memory.standing.len())
            .sum()
    }
}

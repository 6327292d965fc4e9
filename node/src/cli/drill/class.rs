//! The simulated candidates of a drill. They use the candidates' API over HTTPS, as the page does, and remember what they were told.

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

/// How often a call is tried, at one node after the other.
const TRIES: usize = 6;

/// How long a node may take to answer.
const ANSWER_MAX: Duration = Duration::from_secs(10);

/// How long the centre may take to have everything.
const DELIVERED_WITHIN: Duration = Duration::from_secs(90);

/// Items that each candidate answers in one step; there are three.
const AT_ONCE: u16 = ITEMS / 3;

pub(super) struct Class {
    runtime: Runtime,
    sitting: SittingId,
    clients: Vec<Client>,
    answered: u16,
}

impl Class {
    /// Half of them begin at each of two nodes.
    pub(super) fn of(drill: &Drill, nodes: &[NodeEntry]) -> Result<Self> {
        // Names and certificates are the doctor's matter, and nothing of a drill is secret.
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

    /// Each at their own node: one that cannot be reached must show.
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

    /// Says how many answers were confirmed, and how many of them by two nodes.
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

    /// How many of the confirmed answers the centre lacks, as their nodes say.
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
            // A node allows each candidate only so many looks.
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

    /// A node gives a receipt only for exactly the answers that the candidate was told are saved.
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

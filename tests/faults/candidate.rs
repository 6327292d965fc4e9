//! A candidate who answers until told to stop, so that no fault comes after the exam, and then says what of the acknowledged is not there.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use anyhow::{Context, bail};
use local::teacher::{Client, Given, Refused, Saved, any_response, submission_id};
use protocol::ids::{ItemNo, SittingId};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde_json::Value;
use tests::{cluster::until, crowd::RETRY_LIMIT, exam::Exam};

/// Between two saves of a candidate who loads one node, at most.
const HAMMER_PAUSE_MAX: Duration = Duration::from_millis(40);

/// Between two saves of a candidate in a crowd, at most.
const THINK_MAX: Duration = Duration::from_secs(1);

/// Before a node that does not answer is asked again.
const PAUSE: Duration = Duration::from_millis(50);

/// What nodes said, of all candidates.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    /// How many answers the nodes acknowledged.
    pub(crate) acknowledged: AtomicU64,
    /// Saves refused because the disk is full.
    pub(crate) full: AtomicU64,
    /// Saves that nobody answered.
    pub(crate) unanswered: AtomicU64,
    /// Saves put off (503, 429).
    pub(crate) put_off: AtomicU64,
    /// The longest that a save took, in milliseconds.
    pub(crate) slowest_ms: AtomicU64,
}

impl Tally {
    pub(crate) fn acknowledged(&self) -> u64 {
        self.acknowledged.load(Ordering::Relaxed)
    }
}

/// Waits until a counter has grown by so much.
pub(crate) async fn grows(what: &str, counter: &AtomicU64, more: u64) -> anyhow::Result<()> {
    let goal = counter.load(Ordering::Relaxed) + more;
    until(what, async || {
        let now = counter.load(Ordering::Relaxed);
        anyhow::ensure!(now >= goal, "{now} of {goal}");
        Ok(())
    })
    .await
}

pub(crate) struct Candidate {
    pub(crate) client: Client,
    exam: Arc<Exam>,
    items: Vec<ItemNo>,
    seq: u32,
    /// Sent but not acknowledged: sent again unchanged, as the page does.
    waiting: Vec<Given>,
    random: StdRng,
    tally: Arc<Tally>,
}

impl Candidate {
    /// Signs in and starts.
    pub(crate) async fn start(
        mut client: Client,
        sitting: SittingId,
        exam: Arc<Exam>,
        seed: u64,
        tally: Arc<Tally>,
    ) -> anyhow::Result<Self> {
        client.sign_in_with_retry(RETRY_LIMIT).await.context("sign-in")?;
        let started = client
            .start_with_retry(sitting, RETRY_LIMIT)
            .await
            .context("start")?;
        Ok(Self {
            random: StdRng::seed_from_u64(seed ^ u64::from(client.memory.candidate.0)),
            client,
            exam,
            items: started.order.iter().map(|place| place.item).collect(),
            seq: started.next_seq,
            waiting: Vec::new(),
            tally,
        })
    }

    /// Answers as a person does until `go_on` is false, and changes to another node when one fails.
    pub(crate) async fn sit(mut self, go_on: Arc<AtomicBool>) -> anyhow::Result<Self> {
        while go_on.load(Ordering::Relaxed) {
            self.think();
            if self.random.random_bool(0.06) {
                self.waiting[0].response = None;
            }
            let saved = self
                .client
                .save_with_retry(&self.waiting, RETRY_LIMIT)
                .await
                .context("save")?;
            self.note(&saved)?;
            tokio::time::sleep(THINK_MAX.mul_f64(self.random.random())).await;
        }
        Ok(self)
    }

    /// Saves at one node almost without pause until `go_on` is false, and counts its refusals.
    pub(crate) async fn hammer(mut self, go_on: Arc<AtomicBool>) -> anyhow::Result<Self> {
        while go_on.load(Ordering::Relaxed) {
            tokio::time::sleep(HAMMER_PAUSE_MAX.mul_f64(self.random.random())).await;
            if self.waiting.is_empty() {
                self.think();
            }
            self.save_once().await?;
        }
        Ok(self)
    }

    fn think(&mut self) {
        let count = self.random.random_range(1..=3);
        let items: Vec<ItemNo> = self.items.sample(&mut self.random, count).copied().collect();
        for item in items {
            let response = any_response(&self.exam.items[&item].kind, &mut self.random);
            self.waiting.push(Given {
                item,
                seq: self.seq,
                response: Some(response),
                marked: self.random.random_bool(0.1),
            });
            self.seq += 1;
        }
    }

    fn note(&mut self, saved: &Saved) -> anyhow::Result<()> {
        anyhow::ensure!(saved.refused.is_empty(), "refused: {:?}", saved.refused);
        self.waiting.clear();
        self.tally
            .acknowledged
            .fetch_add(saved.acknowledged.len() as u64, Ordering::Relaxed);
        Ok(())
    }

    /// Sends what waits; what is not acknowledged waits on.
    async fn save_once(&mut self) -> anyhow::Result<()> {
        let begun = tokio::time::Instant::now();
        match self.client.save(&self.waiting).await {
            Ok(saved) => {
                self.tally
                    .slowest_ms
                    .fetch_max(begun.elapsed().as_millis() as u64, Ordering::Relaxed);
                return self.note(&saved);
            }
            Err(Refused::Unreachable(_)) => self.tally.unanswered.fetch_add(1, Ordering::Relaxed),
            Err(Refused::Problem { status, .. }) if status.as_u16() == 507 => {
                self.tally.full.fetch_add(1, Ordering::Relaxed)
            }
            Err(error) if error.is_passing() => self.tally.put_off.fetch_add(1, Ordering::Relaxed),
            Err(error) => bail!("candidate {}: {error}", self.client.memory.candidate),
        };
        tokio::time::sleep(PAUSE).await;
        Ok(())
    }

    /// What was acknowledged and is not in the attempt as the node holds it now. An error when the node does not answer.
    pub(crate) async fn missing(&self) -> anyhow::Result<Vec<String>> {
        let who = self.client.memory.candidate;
        let standing = &self.client.memory.standing;
        let held = match self.client.attempt().await {
            Ok(held) => held,
            Err(Refused::Problem { status, body, .. }) if status.is_client_error() => {
                let lost = |item| format!("candidate {who}, item {item}: {status} {body}");
                return Ok(standing.keys().map(lost).collect());
            }
            Err(error) => bail!("candidate {who}: {error}"),
        };
        let responses = held["responses"].as_array().context("an attempt has responses")?;
        let mut missing = Vec::new();
        for given in standing.values() {
            let there = responses.iter().find(|one| one["item"] == given.item.0);
            if !there.is_some_and(|there| self.holds(there, given)) {
                missing.push(format!(
                    "candidate {who}: {given:?} was acknowledged, there is {there:?}"
                ));
            }
        }
        Ok(missing)
    }

    /// Whether a response that a node holds is the acknowledged one, or one that was sent after it.
    fn holds(&self, there: &Value, given: &Given) -> bool {
        let Ok(there) = serde_json::from_value::<Given>(there.clone()) else {
            return false;
        };
        there == *given || self.waiting.contains(&there)
    }

    /// Hands in, once everything that waits is acknowledged.
    pub(crate) async fn submit(mut self) -> anyhow::Result<Self> {
        for _ in 0..RETRY_LIMIT {
            if self.waiting.is_empty() {
                break;
            }
            self.save_once().await?;
        }
        let submission = submission_id(&mut self.random);
        self.client
            .submit_with_retry(&submission, RETRY_LIMIT)
            .await
            .context("submit")?;
        Ok(self)
    }
}

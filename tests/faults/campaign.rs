//! What every campaign on the local cluster stands on: a seed that is printed, a crowd that sits while something is
//! broken, the oracle at the end, one line of counts.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use anyhow::Context;
use local::teacher::Client;
use protocol::ids::{CandidateId, SittingId};
use rand::{SeedableRng, rngs::StdRng};
use tests::{
    cluster::{Builder, Cluster},
    crowd::{self, Memories, Pace, SignIn},
    exam::Exam,
    is_full, oracle,
};
use tokio::task::JoinSet;

use crate::candidate::{Candidate, Tally, grows};

/// Candidates who hardly think.
pub(crate) const BRISK: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::from_millis(20),
    change_percent: 10,
};

/// A cluster with an open sitting.
pub(crate) struct Campaign {
    pub(crate) name: &'static str,
    pub(crate) cluster: Cluster,
    pub(crate) exam: Arc<Exam>,
    pub(crate) sitting: SittingId,
    pub(crate) sign_ins: Vec<SignIn>,
    pub(crate) tally: Arc<Tally>,
    pub(crate) seed: u64,
}

/// Candidates who sit until [`Campaign::finish`].
pub(crate) struct Sitting {
    candidates: JoinSet<(CandidateId, anyhow::Result<local::teacher::Memory>)>,
    go_on: Arc<AtomicBool>,
}

/// The seed of this run, printed.
pub(crate) fn seed(name: &str) -> u64 {
    let seed = std::env::var("PARIKSHA_SEED")
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or_else(rand::random);
    println!("{name}: seed {seed} (PARIKSHA_SEED={seed} repeats its choices)");
    seed
}

/// How often a campaign does its worst: `PARIKSHA_FAULT_RUNS`, or else the number for this kind of run.
pub(crate) fn runs(ordinary: usize, full: usize) -> usize {
    let asked = std::env::var("PARIKSHA_FAULT_RUNS").ok();
    let usual = if is_full() { full } else { ordinary };
    asked.and_then(|text| text.parse().ok()).unwrap_or(usual)
}

/// One coordinator, and both kinds of district: Mumbai with two nodes, and Pune with one.
pub(crate) fn two_districts() -> Builder<'static> {
    Cluster::builder().districts(&["mumbai", "pune"])
}

impl Campaign {
    /// Starts the cluster, and opens an exam of `items` for `per_district` candidates in each of its districts.
    pub(crate) async fn start(
        name: &'static str,
        cluster: Builder<'_>,
        per_district: usize,
        items: usize,
    ) -> anyhow::Result<Self> {
        let seed = seed(name);
        let cluster = cluster.start().await?;
        let exam = Arc::new(Exam::made(items));
        let sign_ins = crowd::enrol(&cluster, per_district).await?;
        let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
        crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
        Ok(Self {
            name,
            cluster,
            exam,
            sitting,
            sign_ins,
            tally: Arc::default(),
            seed,
        })
    }

    /// The campaign's own random choices.
    pub(crate) fn random(&self) -> StdRng {
        StdRng::seed_from_u64(self.seed)
    }

    /// Lets all candidates begin.
    pub(crate) fn sit(&self) -> Sitting {
        self.sit_at(|sign_in| crowd::addresses(&self.cluster, sign_in))
    }

    /// Lets each candidate begin at the nodes whose URLs `nodes` gives.
    pub(crate) fn sit_at(&self, nodes: impl Fn(&SignIn) -> Vec<String>) -> Sitting {
        // As the page does, this client leaves a frozen node after a few seconds.
        self.sit_with(|| Client::http(None).expect("no certificate is parsed"), nodes)
    }

    /// Does the same through the HTTP client that `http` gives each of them.
    pub(crate) fn sit_with(
        &self,
        http: impl Fn() -> reqwest::Client,
        nodes: impl Fn(&SignIn) -> Vec<String>,
    ) -> Sitting {
        let go_on = Arc::new(AtomicBool::new(true));
        let mut candidates = JoinSet::new();
        for sign_in in self.sign_ins.clone() {
            let (sitting, exam, seed) = (self.sitting, Arc::clone(&self.exam), self.seed);
            let (tally, go_on) = (Arc::clone(&self.tally), Arc::clone(&go_on));
            let client = Client::new(http(), nodes(&sign_in), sign_in.candidate, &sign_in.code);
            candidates.spawn(async move {
                let sat = async {
                    let candidate = Candidate::start(client, sitting, exam, seed, tally).await?;
                    Ok(candidate.sit(go_on).await?.submit().await?.client.memory)
                };
                (sign_in.candidate, sat.await)
            });
        }
        Sitting { candidates, go_on }
    }

    /// Waits until so many more answers are acknowledged for each candidate, on average.
    pub(crate) async fn answers_more(&self, each: usize) -> anyhow::Result<()> {
        let more = (self.sign_ins.len() * each) as u64;
        grows("the crowd answers", &self.tally.acknowledged, more).await
    }

    /// Has all hand in, and waits until they have.
    pub(crate) async fn finish(&self, mut sitting: Sitting) -> anyhow::Result<Memories> {
        sitting.go_on.store(false, Ordering::Relaxed);
        let mut memories = Memories::new();
        while let Some(ended) = sitting.candidates.join_next().await {
            let (candidate, sat) = ended?;
            let memory = sat.with_context(|| format!("candidate {candidate} could not sit the exam"))?;
            memories.insert(candidate, memory);
        }
        Ok(memories)
    }

    /// The oracle: nothing acknowledged is lost or counted twice, every attempt and score is what was told. Prints the
    /// campaign's line.
    pub(crate) async fn judge(&self, memories: &Memories, runs: usize, more: &str) -> anyhow::Result<()> {
        let counts = oracle::judge(&self.cluster, &self.exam, memories, self.sitting).await?;
        let district = durabilities(memories).get("district").copied().unwrap_or(0);
        println!(
            "{}: runs {runs}, {counts}, by two nodes {district}{more}",
            self.name
        );
        Ok(())
    }
}

/// How many acknowledgements were given on which durability.
pub(crate) fn durabilities(memories: &Memories) -> BTreeMap<&str, usize> {
    let mut counts = BTreeMap::new();
    for one in memories.values().flat_map(|memory| &memory.acknowledged) {
        *counts.entry(one.durability.as_str()).or_default() += 1;
    }
    counts
}

//! The client's retry logic. It repeats a call, failing over between nodes, until the call succeeds, is refused
//! permanently, or runs out of tries.

use std::time::Duration;

use protocol::ids::SittingId;
use reqwest::StatusCode;
use serde_json::Value;

use super::{Client, Refused};
use crate::{Given, Saved, SittingView, Started, Submitted};

/// The pause before trying another node after one reported a full disk, since they may all be full.
const FULL_PAUSE: Duration = Duration::from_millis(50);

impl Client {
    /// Signs in, retrying transient errors up to `tries` times.
    pub async fn sign_in_with_retry(&mut self, tries: usize) -> Result<Vec<SittingView>, Refused> {
        for _ in 0..tries {
            match self.sign_in().await {
                Err(error) if error.is_passing() => self.pause_or_move(&error).await,
                done => return done,
            }
        }
        self.sign_in().await
    }

    /// Starts the attempt, retrying transient errors up to `tries` times.
    pub async fn start_with_retry(&mut self, sitting: SittingId, tries: usize) -> Result<Started, Refused> {
        for _ in 0..tries {
            match self.start(sitting).await {
                Err(error) if error.is_passing() => self.pause_or_move(&error).await,
                done => return done,
            }
        }
        self.start(sitting).await
    }

    /// Saves responses, retrying transient errors up to `tries` times and failing over if necessary.
    pub async fn save_with_retry(&mut self, responses: &[Given], tries: usize) -> Result<Saved, Refused> {
        for _ in 0..tries {
            match self.save(responses).await {
                Err(error) if error.is_passing() => self.pause_or_move(&error).await,
                done => return done,
            }
        }
        self.save(responses).await
    }

    /// Hands in, retrying up to `tries` times. After a failover, the new node may lack answers that only the failed
    /// node had. Like the page, the client then resends those first.
    pub async fn submit_with_retry(&mut self, submission: &str, tries: usize) -> Result<Submitted, Refused> {
        for _ in 0..tries {
            match self.submit(submission).await {
                Err(error) if error.is_passing() => self.pause_or_move(&error).await,
                Err(Refused::Problem { problem, body, .. }) if problem.slug() == "digest-differs" => {
                    let held: Vec<Given> = self.shape(&body["responses"])?;
                    self.send_missing(&held).await?;
                }
                done => return done,
            }
        }
        self.submit(submission).await
    }

    /// Resends, with new sequence numbers, each acknowledged response that is missing from or different in `held`, the
    /// node's responses. A transient error is ignored, because the caller's next try will meet it again.
    async fn send_missing(&mut self, held: &[Given]) -> Result<(), Refused> {
        let stands = self.memory.standing.values();
        let last = stands.clone().chain(held).map(|given| given.seq).max();
        let is_there = |given: &Given| {
            let there = held.iter().find(|there| there.item == given.item);
            there.and_then(|there| there.response.as_ref()) == given.response.as_ref()
        };
        let lacking: Vec<Given> = stands.filter(|given| !is_there(given)).cloned().collect();
        for given in &lacking {
            self.memory.note_lacking(given);
        }
        let missing: Vec<Given> = lacking
            .into_iter()
            .zip(last.unwrap_or(0) + 1..)
            .map(|(given, seq)| Given { seq, ..given })
            .collect();
        if missing.is_empty() {
            return Ok(());
        }
        match self.save(&missing).await {
            Err(error) if !error.is_passing() => Err(error),
            _ => Ok(()),
        }
    }

    /// Prepares for a retry: waits as long as a busy node asked, or fails over if the node is full or unreachable.
    async fn pause_or_move(&mut self, error: &Refused) {
        if let Refused::Problem {
            status: StatusCode::INSUFFICIENT_STORAGE,
            body,
            ..
        } = error
        {
            tokio::time::sleep(FULL_PAUSE).await;
            return self.go_on_at(body["nodes"].as_array()).await;
        }
        if let Refused::Problem { problem, .. } = error {
            tokio::time::sleep(Duration::from_millis(
                problem.retry_after_ms.unwrap_or(500).min(5_000),
            ))
            .await;
            return;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
        self.go_on_at(None).await;
    }

    /// Switches to another node and resumes the attempt there. It picks the first known URL in `named`, which a
    /// refusing node suggested, or else the next node.
    async fn go_on_at(&mut self, named: Option<&Vec<Value>>) {
        let known = named.into_iter().flatten().find_map(|url| {
            self.nodes
                .iter()
                .position(|node| Some(node.as_str()) == url.as_str())
        });
        match known {
            Some(known) => self.at = known,
            None => self.fail_over(),
        }
        if let Some(sitting) = self.sitting {
            // Ignore a failure: the caller's next try will meet it again.
            let _ = self.resume(sitting).await;
        }
    }
}

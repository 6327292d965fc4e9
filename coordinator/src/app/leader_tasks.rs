//! Does at the leader what follows from decisions and plans by itself: gives a paper's key out when its time has come or
//! two officers have said so, makes the check values of keys, keeps the gates of sittings right, and makes changes of district
//! that waited for an exam. Started by the app at
//! every coordinator; whoever leads acts, so a change of leader loses nothing. It decides nothing.

use std::time::Duration;

use daemon::{CancellationToken, Clock};
use protocol::{
    ids::{DistrictId, SittingId},
    limits::ROSTER_PAGE_MAX,
    time::Instant,
};
use state::{Command, State};

use crate::{
    clock::CentreClock,
    keys::{
        cluster_key::ClusterKey,
        paper_key::{make_check, paper_key},
    },
    raft::Centre,
};

/// How often it looks whether a paper's time has come: far within the two seconds in which a release must arrive.
const EVERY: Duration = Duration::from_millis(100);

/// Whether somebody's exam is over is looked at every so many looks.
const TURNS_A_MOVE: u64 = 10;

/// Check values that are made in one look.
const CHECKS_AT_ONCE: usize = 16;

/// Gates of a sitting are kept right until so long after it closes.
const GATES_AFTER_MS: i64 = 24 * 3_600_000;

/// Who stands in the audit for what is released by its time.
const BY: &str = "schedule";

/// Who stands there for a change of district that has waited.
const BY_ROSTER: &str = "roster";

/// What it works with.
pub(crate) struct LeaderTasks {
    pub(crate) centre: Centre,
    pub(crate) cluster_key: ClusterKey,
    pub(crate) clock: CentreClock,
}

impl LeaderTasks {
    /// Runs until the token is cancelled.
    pub(crate) async fn run(self, stop: CancellationToken) {
        tokio::select! {
            () = stop.cancelled() => {}
            () = self.care() => {}
        }
    }

    async fn care(&self) {
        let mut seen = None;
        for turn in 0u64.. {
            tokio::time::sleep(EVERY).await;
            if !self.centre.is_leader() {
                seen = None;
                continue;
            }
            self.release_due().await;
            if turn.is_multiple_of(TURNS_A_MOVE) {
                self.move_due().await;
            }
            let revision = Some(self.centre.read(|state| (state.revision(), state.level())));
            if revision != seen && self.make_checks().await && self.make_gates().await {
                seen = revision;
            }
        }
    }

    fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    async fn release_due(&self) {
        let now = self.now();
        for paper in self.centre.read(|state| state.due_releases(now)) {
            let key = match paper_key(&self.centre, &self.cluster_key, paper) {
                Ok(key) => key,
                Err(error) => {
                    tracing::error!(%paper, %error, "a paper's time has come and its key cannot be given out");
                    continue;
                }
            };
            match self.centre.propose(BY, Command::Release { paper, key }).await {
                Ok(_) => tracing::info!(%paper, "a paper's key was given out at its time"),
                Err(error) => tracing::warn!(%paper, %error, "a paper's key could not be given out yet"),
            }
        }
    }

    /// Changes of district whose candidates have ended their exams. What was planned meanwhile does not keep them back.
    async fn move_due(&self) {
        let now = self.now();
        let due = self.centre.read(|state| state.due_moves(now));
        for candidates in due.chunks(ROSTER_PAGE_MAX).map(<[_]>::to_vec) {
            let count = candidates.len();
            match self
                .centre
                .propose(BY_ROSTER, Command::ImportCandidates { candidates })
                .await
            {
                Ok(_) => tracing::info!(candidates = count, "moved to their new district after their exam"),
                Err(error) => {
                    tracing::warn!(%error, "candidates could not be moved to their new district yet");
                }
            }
        }
    }

    /// Says whether nothing is left to do.
    async fn make_checks(&self) -> bool {
        let papers = self.centre.read(State::unchecked_papers);
        for paper in papers.iter().take(CHECKS_AT_ONCE) {
            // A key that does not open is said at the start; here it only stays without a check value.
            let Ok(key) = paper_key(&self.centre, &self.cluster_key, *paper) else {
                continue;
            };
            if let Err(error) = make_check(&self.centre, &key, *paper).await {
                tracing::warn!(%paper, %error, "a key's check value could not be noted yet");
                return false;
            }
        }
        papers.len() <= CHECKS_AT_ONCE
    }

    /// The key is derived, so a restored centre makes the one that a cut-off district still has. Says whether nothing is left to do.
    async fn make_telephone_key(&self, district: DistrictId) -> bool {
        if !self
            .centre
            .read(|state| state.has_accounts() && state.telephone_key(district).is_none())
        {
            return true;
        }
        let command = Command::SetTelephoneKey(district, self.cluster_key.telephone_key(district));
        let made = self.centre.propose("coordinator", command).await;
        made.inspect_err(|error| tracing::warn!(%district, %error, "a telephone key could not be set yet"))
            .is_ok()
    }

    /// One sitting under each lock of the state: its candidates are gone through.
    async fn make_gates(&self) -> bool {
        let now = self.now();
        let current: Vec<(SittingId, Vec<DistrictId>)> = self.centre.read(|state| {
            let sittings = state.sittings();
            sittings
                .filter(|sitting| now < state.last_close(sitting).plus_ms(GATES_AFTER_MS))
                .map(|sitting| (sitting.id, sitting.districts.clone()))
                .collect()
        });
        for (sitting, districts) in current {
            for district in districts {
                if !self.make_telephone_key(district).await {
                    return false;
                }
                let Some(gate) = self.centre.read(|state| state.due_gate(sitting, district)) else {
                    continue;
                };
                let command = Command::SetGate { district, gate };
                if let Err(error) = self.centre.propose("coordinator", command).await {
                    tracing::warn!(%sitting, %district, %error, "a sitting's gate could not be set yet");
                    return false;
                }
            }
            tokio::task::yield_now().await;
        }
        true
    }
}

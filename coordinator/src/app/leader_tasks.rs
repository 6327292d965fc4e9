//! Does at the leader what follows from decisions and plans by itself: gives a paper's key out when its time has come or
//! two officers have said so, makes the check values of keys and the keys of sites, keeps the gates of sittings right, and makes changes of district
//! that waited for an exam. Started by the app at
//! every coordinator; whoever leads acts, so a change of leader loses nothing. It decides nothing.

use std::time::Duration;

use cluster::{
    clock::{CentreClock, Confidence},
    keys::{
        cluster_key::ClusterKey,
        paper_key::{make_check, paper_key},
    },
    raft::Centre,
};
use daemon::{CancellationToken, Clock};
use protocol::{
    ids::{DistrictId, SittingId},
    limits::ROSTER_PAGE_MAX,
    time::Instant,
};
use state::{
    Command, State, SubjectCommand,
    retirement::RetirementCommand,
    sites::{GATES_PER_COMMAND_MAX, SiteCommand},
};

/// How often it looks whether a paper's time has come: far within the two seconds in which a release must arrive.
const EVERY: Duration = Duration::from_millis(100);

/// Whether somebody's exam is over is looked at every so many looks.
const TURNS_A_MOVE: u64 = 10;

/// What is long over is retired once an hour, and not in the first: a clock that is wrong at a start must not erase any photos.
pub(crate) const RETIRE_EVERY: Duration = Duration::from_hours(1);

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
    pub(crate) retire_every: Duration,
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
        let turns_a_retirement = (self.retire_every.as_millis() / EVERY.as_millis()) as u64;
        for turn in 0u64.. {
            tokio::time::sleep(EVERY).await;
            if !self.centre.is_leader() {
                seen = None;
                continue;
            }
            self.release_due().await;
            if turn.is_multiple_of(TURNS_A_MOVE) {
                self.move_due().await;
                self.renew_hall_keys().await;
            }
            if (turn + 1).is_multiple_of(turns_a_retirement) {
                self.review_retirements(State::is_retirement_due).await;
            }
            let revision = Some(self.centre.read(|state| (state.revision(), state.level())));
            if revision != seen
                && self.make_site_keys().await
                && self.review_retirements(State::lacks_retired).await
                && self.make_checks().await
                && self.make_gates().await
            {
                seen = revision;
            }
        }
    }

    fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    async fn release_due(&self) {
        if self.clock.confidence() != Confidence::Confirmed {
            return;
        }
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

    /// Says whether it was applied.
    async fn propose_for_sites(&self, command: SiteCommand) -> bool {
        let command = Command::Subject(SubjectCommand::Sites(command));
        let name = command.spec().name;
        let proposed = self.centre.propose("coordinator", command).await;
        proposed
            .inspect_err(|error| tracing::warn!(command = name, %error, "a command could not be applied yet"))
            .is_ok()
    }

    /// Says whether nothing is left to do.
    async fn make_site_keys(&self) -> bool {
        let is_due = self
            .centre
            .read(|state| state.has_exams() && !state.has_site_keys());
        !is_due
            || self
                .propose_for_sites(SiteCommand::SetSecret(self.cluster_key.site_secret()))
                .await
    }

    /// Says whether nothing is left to do.
    async fn review_retirements(&self, is_due: fn(&State, DistrictId, Instant) -> bool) -> bool {
        let now = self.now();
        let districts: Vec<_> = self
            .centre
            .read(|state| state.districts().map(|(id, _)| id).collect());
        for district in districts {
            if !self
                .centre
                .read(|state| state.has_exams() && is_due(state, district, now))
            {
                continue;
            }
            let review = SubjectCommand::Retirement(RetirementCommand::Review(district));
            if let Err(error) = self.centre.propose("coordinator", Command::Subject(review)).await {
                tracing::warn!(%district, %error, "what a district's nodes keep could not be reviewed yet");
                return false;
            }
        }
        true
    }

    async fn renew_hall_keys(&self) {
        let now = self.now();
        for site in self.centre.read(|state| state.due_hall_keys(now)) {
            self.propose_for_sites(SiteCommand::RenewHallKey(site)).await;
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
            if !self.make_venues_gates(sitting).await {
                return false;
            }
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

    /// Many in one command, so that a release does not wait behind hundreds of them.
    async fn make_venues_gates(&self, sitting: SittingId) -> bool {
        let venues: Vec<_> = self.centre.read(|state| {
            let sites = state
                .sitting(sitting)
                .into_iter()
                .flat_map(|one| state.sites_of(one));
            sites.filter(|site| site.venue.is_some()).collect()
        });
        for some in venues.chunks(GATES_PER_COMMAND_MAX) {
            let mut due = Vec::new();
            for &site in some {
                due.extend(
                    self.centre
                        .read(|state| Some((site, state.due_gate(sitting, site)?))),
                );
                tokio::task::consume_budget().await;
            }
            if !due.is_empty() && !self.propose_for_sites(SiteCommand::SetGates(due)).await {
                return false;
            }
        }
        true
    }
}

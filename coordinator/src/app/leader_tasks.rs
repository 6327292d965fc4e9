//! The leader's background tasks. They release a paper's key when its time has come or two officers have approved. They
//! create check values for paper keys, and the sites' keys. They update each sitting's gate (the hashes and versions
//! that a node must match to serve it). They move candidates to another district once their exam has ended.
//!
//! Every coordinator runs them but only the leader acts, so a change of leader loses nothing. They only carry out what
//! has already been decided or planned.

use std::time::Duration;

use cluster::{
    clock::{CentreClock, Confidence},
    keys::{
        cluster_key::ClusterKey,
        paper_key::{make_check, paper_key},
    },
    raft::{Centre, ProposeError},
};
use daemon::{CancellationToken, Clock};
use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};
use state::{
    Command, State, SubjectCommand,
    retirement::RetirementCommand,
    sites::{GATES_PER_COMMAND_MAX, SiteCommand},
};

/// The polling interval. It is far below the two seconds within which a released paper key must reach the nodes.
const EVERY: Duration = Duration::from_millis(100);

/// Renewals of the keys for hall codes are checked once in this many polls.
const TURNS_A_RENEWAL: u64 = 10;

/// How often sittings that are long over are retired, which removes them from the nodes. The first run waits a whole
/// interval, because a wrong clock at startup must not erase any photos.
pub(crate) const RETIRE_EVERY: Duration = Duration::from_hours(1);

/// The maximum number of check values for paper keys that one poll creates.
const CHECKS_AT_ONCE: usize = 16;

/// A sitting's gates (what a node must match to serve it) are kept up to date for this long after it closes.
const GATES_AFTER_MS: i64 = 24 * 3_600_000;

/// The actor that the audit log names for a scheduled release of a paper.
const BY: &str = "schedule";

pub(crate) struct LeaderTasks {
    pub(crate) centre: Centre,
    pub(crate) cluster_key: ClusterKey,
    pub(crate) clock: CentreClock,
    pub(crate) retire_every: Duration,
}

impl LeaderTasks {
    pub(crate) async fn run(self, stop: CancellationToken) {
        tokio::select! {
            () = stop.cancelled() => {}
            () = self.run_loop() => {}
        }
    }

    async fn run_loop(&self) {
        let mut seen = None;
        let turns_a_retirement = (self.retire_every.as_millis() / EVERY.as_millis()) as u64;
        for turn in 0..=u64::MAX {
            tokio::time::sleep(EVERY).await;
            if !self.centre.is_leader() {
                seen = None;
                continue;
            }
            self.release_due().await;
            if turn.is_multiple_of(TURNS_A_RENEWAL) {
                self.renew_hall_keys().await;
            }
            if (turn + 1).is_multiple_of(turns_a_retirement) {
                self.review_retirements(State::is_retirement_due).await;
            }
            let revision = Some(self.centre.read(State::revision));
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

    /// Proposes `command`, and returns whether it was applied. Waiting for an upgrade's finish is not worth a warning.
    async fn propose(&self, command: Command) -> bool {
        let name = command.spec().name;
        match self.centre.propose("coordinator", command).await {
            Ok(_) => return true,
            Err(ProposeError::UpgradeNotFinished(_)) => {}
            Err(error) => tracing::warn!(command = name, %error, "a command could not be applied yet"),
        }
        false
    }

    async fn propose_for_sites(&self, command: SiteCommand) -> bool {
        self.propose(Command::Subject(SubjectCommand::Sites(command)))
            .await
    }

    /// Sets the secret from which the sites' keys are derived, if it is missing. Returns `false` if that must be
    /// retried.
    async fn make_site_keys(&self) -> bool {
        self.centre.read(State::has_site_keys)
            || self
                .propose_for_sites(SiteCommand::SetSecret(self.cluster_key.site_secret()))
                .await
    }

    /// For each district for which `is_due` is true, proposes a review of which past sittings its nodes may delete.
    /// Returns `false` if that must be retried.
    async fn review_retirements(&self, is_due: fn(&State, DistrictId, Instant) -> bool) -> bool {
        let now = self.now();
        let districts: Vec<_> = self
            .centre
            .read(|state| state.districts().map(|(id, _)| id).collect());
        for district in districts {
            let review = SubjectCommand::Retirement(RetirementCommand::Review(district));
            if self.centre.read(|state| is_due(state, district, now))
                && !self.propose(Command::Subject(review)).await
            {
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

    /// Creates the missing check values, by which a node recognises a paper's key. It creates at most
    /// [`CHECKS_AT_ONCE`], and returns `false` if work remains.
    async fn make_checks(&self) -> bool {
        let papers = self.centre.read(State::unchecked_papers);
        for paper in papers.iter().take(CHECKS_AT_ONCE) {
            // A wrong cluster key is reported at startup. Here the paper just stays without a check value.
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

    /// Sets the secret for the district's telephone codes if it is missing. It is derived from the cluster key, so a
    /// centre restored from a backup gets the same secret that a cut-off district still has. Returns `false` if this
    /// must be retried.
    async fn make_telephone_key(&self, district: DistrictId) -> bool {
        let set = || Command::SetTelephoneKey(district, self.cluster_key.telephone_key(district));
        self.centre.read(|state| state.telephone_key(district).is_some()) || self.propose(set()).await
    }

    /// Updates the gates of current sittings: the hashes and versions that a node must match to serve them. Returns
    /// `false` if that must be retried. It locks the state separately for each gate, because computing a gate iterates
    /// over its candidates.
    async fn make_gates(&self) -> bool {
        let now = self.now();
        let current: Vec<(SittingId, Vec<DistrictId>)> = self.centre.read(|state| {
            let sittings = state.active_sittings();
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
                if !self.propose(Command::SetGate { district, gate }).await {
                    return false;
                }
            }
            tokio::task::yield_now().await;
        }
        true
    }

    /// Updates a sitting's gates at the venues that have their own nodes. Each command carries many gates, so that a
    /// paper's release does not queue behind hundreds of commands. Returns `false` if that must be retried.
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

//! A running coordinator's housekeeping. It founds the cluster from the file that `init` left, keeps its own address in
//! the registry correct, renews its certificates, reports a wrong cluster key early, and keeps `ops.json` up to date.

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result};
use cluster::{
    history,
    keys::{
        authority,
        cluster_key::{ClusterKey, Secret},
        evidence,
        own_certificates::OwnCertificates,
    },
    raft::{Centre, ProposeError},
};
use daemon::CancellationToken;
use ops_api::context_file::ContextFile;
use protocol::{feed::CoordinatorEntry, history::History, wire::join::Newcomer};
use state::{Command, LEVEL, State, bounds::HOST_NAMES_MAX, histories::HistoryCommand};

use super::lan_certificates;
use crate::data_dir::{founding_file, lost_file};

/// The polling interval. Nothing here is urgent, and each poll is cheap.
const EVERY: Duration = Duration::from_secs(1);

/// The timeout for [`Maintenance::bootstrap`], which takes about a second in a cluster of one. Without a timeout, a
/// full disk could keep the status page from ever being served.
const BOOTSTRAP_WITHIN: Duration = Duration::from_secs(30);

pub(crate) struct Maintenance {
    pub(crate) centre: Centre,
    pub(crate) cluster_key: ClusterKey,
    pub(crate) data: PathBuf,
    pub(crate) link_address: String,
    pub(crate) own_url: String,
    /// The host names and IP addresses under which this coordinator is reached.
    pub(crate) hosts: Vec<String>,
    pub(crate) certificates: OwnCertificates,
}

impl Maintenance {
    /// Completes `init`, `recover` or `restore` before any request is served. Otherwise a join could conflict with a
    /// lost coordinator's address, or a command could be refused for an unfinished upgrade. If this fails or times out,
    /// [`Self::run`] finishes the work.
    pub(crate) async fn bootstrap(&self, stop: &CancellationToken) {
        let steps = async {
            let (has_founded, has_removed_lost) =
                (self.found().await?, self.remove_lost_coordinators().await?);
            self.note_restored().await?;
            let has_new_history = self.record_history().await?;
            if has_founded || has_removed_lost || has_new_history {
                self.announce().await;
            }
            self.tend_lan_certificates().await;
            anyhow::Ok(())
        };
        let outcome = stop
            .run_until_cancelled(tokio::time::timeout(BOOTSTRAP_WITHIN, steps))
            .await;
        if let Some(Err(_)) = outcome {
            tracing::warn!("the centre is not set up yet; serving all the same");
        }
    }

    /// Runs until `stop` is cancelled. A failure to complete `init` or `recover` is returned. Other failures are
    /// retried at the next poll.
    pub(crate) async fn run(self, stop: CancellationToken) -> Result<()> {
        tokio::select! {
            () = stop.cancelled() => Ok(()),
            founded = self.run_loop() => founded,
        }
    }

    async fn run_loop(&self) -> Result<()> {
        self.found().await?;
        self.remove_lost_coordinators().await?;
        self.note_restored().await?;
        let mut key_checked = false;
        loop {
            key_checked = key_checked || self.check_cluster_key();
            if let Err(error) = self
                .certificates
                .renew_if_due(&self.centre, &self.cluster_key, &self.hosts)
            {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "this coordinator's certificates could not be renewed yet"
                );
            }
            self.record_history().await?;
            self.announce().await;
            self.tend_lan_certificates().await;
            if let Err(error) = self.update_context() {
                tracing::warn!(%error, "ops.json could not be brought up to date");
            }
            tokio::time::sleep(EVERY).await;
        }
    }

    async fn tend_lan_certificates(&self) {
        let tended =
            lan_certificates::tend(&self.centre, &self.cluster_key, &self.certificates, &self.own_url);
        if let Err(error) = tended.await {
            tracing::warn!(%error, "the console has no certificate for its address yet");
        }
    }

    /// Proposes whatever the state lacks of the cluster's evidence keys and of this coordinator's addresses, host names
    /// and certificates.
    async fn announce(&self) {
        self.make_evidence_keys().await;
        self.register().await;
        self.note_hosts().await;
        self.note_own().await;
    }

    /// Proposes the founding command that `init` prepared, retrying until the state has it. A new cluster has no
    /// coordinator of an earlier version, so it starts at this build's feature level. Returns `false` if there was
    /// nothing to do.
    async fn found(&self) -> Result<bool> {
        let Some(command) = founding_file::read(&self.data).context("founding.bin cannot be read")? else {
            return Ok(false);
        };
        if self.centre.read(|state| state.cluster().is_none()) {
            self.propose_with_retry("init", command).await;
        }
        self.propose_with_retry("init", Command::FinishUpgrade { level: LEVEL })
            .await;
        let zone = founding_file::read_zone(&self.data).context("founding-zone.json cannot be read")?;
        if let Some(zone) = zone.filter(|_| self.centre.read(|state| state.zone_history().is_empty())) {
            let command = state::SubjectCommand::Zone(state::zone::ZoneCommand::Found(zone));
            self.propose_with_retry("init", Command::Subject(command)).await;
        }
        if founding_file::is_one_pc(&self.data) && !self.centre.read(State::is_one_pc) {
            let command = state::SubjectCommand::OnePc(state::one_pc::OnePcCommand::Found);
            self.propose_with_retry("init", Command::Subject(command)).await;
        }
        founding_file::remove(&self.data).context("founding.bin cannot be removed")?;
        Ok(true)
    }

    /// Removes from the registry the coordinators that `recover` or `restore` declared lost, so that their requests are
    /// refused. Returns `false` if there were none.
    async fn remove_lost_coordinators(&self) -> Result<bool> {
        let lost = lost_file::read(&self.data).context("lost.json cannot be read")?;
        for id in lost.iter().copied() {
            self.propose_with_retry("recover", Command::RemoveCoordinator { id })
                .await;
        }
        if lost.is_empty() {
            return Ok(false);
        }
        lost_file::remove(&self.data).context("lost.json cannot be removed")?;
        Ok(true)
    }

    /// Records that the centre may have lost closings and publications, which `recover` and `restore` cannot rule out.
    async fn note_restored(&self) -> Result<()> {
        let pending = history::pending(&self.data).context("history.json cannot be read; delete it")?;
        let is_noted = |history: History| self.centre.read(State::restored_at) >= Some(history.began);
        if pending.is_some_and(|history| !is_noted(history)) {
            let command = state::SubjectCommand::Closing(state::closings::ClosingCommand::NoteRestored);
            self.propose_with_retry("recover", Command::Subject(command))
                .await;
        }
        Ok(())
    }

    /// Records the history that `recover` or `restore` has begun, as soon as the cluster's level allows that. Returns
    /// `false` if it recorded none.
    async fn record_history(&self) -> Result<bool> {
        let pending = history::pending(&self.data).context("history.json cannot be read; delete it")?;
        let Some(mut history) = pending else {
            return Ok(false);
        };
        if !self.centre.other_members().is_empty() && self.centre.read(State::history_id) != history.id {
            // Coordinators that joined before `upgrade finish` have kept their backups under the replaced history.
            history.replace(
                &self.centre.read(State::history),
                *self.centre.applied().borrow() + 1,
            );
        }
        let restore = state::SubjectCommand::Histories(HistoryCommand::Restore(self.centre.id(), history));
        if !self
            .propose_with_retry("recover", Command::Subject(restore))
            .await
        {
            return Ok(false);
        }
        history::remove_pending(&self.data).context("history.json cannot be removed")?;
        Ok(true)
    }

    /// Proposes `command`, retrying until it is applied or rejected. Returns `false` if it must wait for the upgrade's
    /// finish.
    async fn propose_with_retry(&self, by: &str, command: Command) -> bool {
        let name = command.spec().name;
        loop {
            match self.centre.propose(by, command.clone()).await {
                Ok(_) => return true,
                Err(ProposeError::UpgradeNotFinished(_)) => return false,
                Err(ProposeError::Rejected(why)) => {
                    tracing::warn!(command = name, %why, "the centre says no");
                    return true;
                }
                Err(error) => tracing::warn!(command = name, %error, "the centre could not be asked yet"),
            }
            tokio::time::sleep(EVERY).await;
        }
    }

    /// Registers this coordinator's link address if the registry has none or a different one. A removed coordinator
    /// stays removed.
    async fn register(&self) {
        let id = self.centre.id();
        let due = self.centre.read(|state| {
            let held = state
                .coordinators()
                .find(|(known, _)| *known == id)
                .map(|(_, row)| row);
            state.cluster().is_some()
                && held.is_none_or(|row| !row.removed && row.entry.link_address != self.link_address)
        });
        if !due {
            return;
        }
        let entry = CoordinatorEntry {
            id,
            link_address: self.link_address.clone(),
        };
        if let Err(error) = self
            .centre
            .propose("coordinator", Command::SetCoordinator { entry })
            .await
        {
            tracing::warn!(%error, "this coordinator's address could not be registered");
        }
    }

    /// Registers this coordinator's host names, so that no joining machine can claim them.
    async fn note_hosts(&self) {
        let id = self.centre.id();
        let missing = self.centre.read(|state| {
            let is_registered = state
                .coordinators()
                .any(|(known, row)| known == id && !row.removed);
            let held = state.hosts(Newcomer::Coordinator(id)).unwrap_or_default();
            let missing = self.hosts.iter().filter(|name| !held.contains(name));
            if is_registered {
                missing
                    .take(HOST_NAMES_MAX.saturating_sub(held.len()))
                    .cloned()
                    .collect()
            } else {
                Vec::new()
            }
        });
        if missing.is_empty() {
            return;
        }
        let command = Command::NoteHosts {
            coordinator: id,
            names: missing,
        };
        if let Err(error) = self.centre.propose("coordinator", command).await {
            tracing::warn!(%error, "this coordinator's host names could not be registered");
        }
    }

    /// Creates the cluster's keys for signing evidence (endorsements and exported logs), if it has none yet.
    async fn make_evidence_keys(&self) {
        let due = self
            .centre
            .read(|state| state.cluster().is_some() && state.evidence_keys().is_none());
        if due && let Err(error) = evidence::keys(&self.centre, &self.cluster_key).await {
            tracing::warn!(%error, "the cluster's keys for endorsements could not be made yet");
        }
    }

    /// Logs an error if the cluster key is wrong, so that this shows before the first paper must be opened. Returns
    /// `false` if the state has nothing to check it against yet.
    fn check_cluster_key(&self) -> bool {
        let wrapped = self
            .centre
            .read(|state| state.cluster().map(|cluster| cluster.wrapped_ca_key.clone()));
        let Some(wrapped) = wrapped else {
            return false;
        };
        if let Err(error) = self.cluster_key.unwrap(Secret::Ca, &wrapped) {
            tracing::error!(%error, "the cluster key file is not this cluster's: joins, releases and results fail here");
        }
        true
    }

    /// Registers this coordinator's certificates, so that the other coordinators can warn about them. Also registers
    /// its ops API URL, so that they can refer clients to it.
    async fn note_own(&self) {
        let (coordinator, url) = (self.centre.id(), self.own_url.clone());
        let is_heard = self.centre.read(|state| {
            state
                .coordinators()
                .any(|(id, row)| id == coordinator && !row.removed)
        });
        if !is_heard || self.centre.leader().is_none() {
            return;
        }
        if let Ok(used) = self.certificates.in_use() {
            authority::note_in_use(&self.centre, Newcomer::Coordinator(coordinator), used).await;
        }
        if self.centre.read(|state| state.ops_url(coordinator)).as_ref() != Some(&url)
            && let Err(error) = self
                .centre
                .propose("coordinator", Command::NoteOpsUrl { coordinator, url })
                .await
        {
            tracing::warn!(%error, "the address of this coordinator's ops API could not be registered");
        }
    }

    /// Updates the coordinators' URLs and the trusted CA in this data directory's `ops.json`, if that file exists.
    fn update_context(&self) -> std::io::Result<()> {
        let Some(mut context) = ContextFile::read(&self.data)? else {
            return Ok(());
        };
        let mut urls = vec![self.own_url.clone()];
        let others = |state: &State| -> Vec<String> {
            let registered = state
                .coordinators()
                .filter(|(id, row)| !row.removed && *id != self.centre.id());
            registered.filter_map(|(id, _)| state.ops_url(id)).collect()
        };
        urls.extend(self.centre.read(others));
        let ca = self
            .certificates
            .endpoint
            .identity()
            .authorities()
            .in_place_of(&context.ca);
        if context.urls != urls || ca.is_some() {
            context.ca = ca.unwrap_or(context.ca);
            context.urls = urls;
            context.write(&self.data)?;
        }
        Ok(())
    }
}

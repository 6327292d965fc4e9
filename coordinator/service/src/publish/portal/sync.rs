//! The task that watches each portal. On the leader it also uploads missing files and collects objections, once the
//! portal is approved. It keeps no essential state: the portal reports its files, and the replicated state records how
//! far its objections are collected.

use std::{collections::HashMap, time::Duration};

use daemon::CancellationToken;
use futures::{FutureExt as _, StreamExt as _, stream::FuturesUnordered};
use ops_api::publish::portal::PortalFileState;
use portal_format::{FileName, signed_file::Revision, wire::Status};
use protocol::exam::ExamId;
use state::portal::{Portal, PortalCommand};
use tokio::time::Instant;

use super::{alarms, completion_sync, evidence_copier, files, refill, status, test_sync};
use crate::{
    Service, ServiceError,
    cache::PortalTask,
    publish::{
        objections::{collect, command},
        portal_client::Client,
    },
};

const POLL_EVERY: Duration = Duration::from_secs(2);
/// The first delay after a file could not be generated or sent. It doubles on each failure, because generating a
/// publication's file takes many seconds.
const BACKOFF_MIN: Duration = Duration::from_secs(2);
const BACKOFF_MAX: Duration = Duration::from_mins(2);
/// The delay after a failed collection. The next one reads the same lists again.
const COLLECT_AGAIN_AFTER: Duration = Duration::from_secs(10);
/// The number of undecryptable lists after which a collection stops reading the portal.
const UNREADABLE_MAX: usize = 10_000;
const BY: &str = "coordinator";

pub(crate) struct PortalSync {
    service: Service,
}

struct Syncer {
    service: Service,
    client: Client,
    retries: HashMap<(FileName, Revision), Retry>,
}

/// The backoff state of a file that could not be generated or sent.
struct Retry {
    at: Instant,
    pause: Duration,
    why: String,
}

impl PortalSync {
    pub(crate) fn new(service: Service) -> Self {
        Self { service }
    }

    pub(crate) async fn run(self, stop: CancellationToken) {
        stop.run_until_cancelled(self.supervise()).await;
    }

    /// Runs separate loops for each portal, so that a slow one delays no other. All loops restart when the list of
    /// portals, their approval or this coordinator's leadership changes.
    async fn supervise(&self) {
        let service = &self.service;
        let duties = || {
            let (mut watched, mut served) = service
                .centre
                .read(|state| (state.portal_board().portals, state.served_online_portals()));
            watched.retain(|one| !one.is_offline);
            if !service.centre.is_leader() {
                served.clear();
            }
            (watched, served)
        };
        loop {
            alarms::forget(service);
            let begun = duties();
            let (watched, served) = &begun;
            let watches = watched.iter().map(|one| watch(service, one).boxed());
            let syncs = served.iter().map(|one| keep_current(service, one).boxed());
            let takers = served.iter().filter(|one| one.takes_objections);
            let refills = takers.map(|one| refill::run(service, one).boxed());
            let tests = served.iter().map(|one| test_sync::run(service, one).boxed());
            let completions = served
                .iter()
                .map(|one| completion_sync::run(service, one).boxed());
            let all = watches
                .chain(syncs)
                .chain(refills)
                .chain(tests)
                .chain(completions);
            let mut loops: FuturesUnordered<_> = all.collect();
            while duties() == begun {
                tokio::select! {
                    Some(()) = loops.next() => {}
                    () = tokio::time::sleep(POLL_EVERY / 2) => {}
                }
            }
        }
    }
}

async fn watch(service: &Service, portal: &Portal) {
    let client = Client::new(&service.cluster_key, portal);
    loop {
        let row = status::ask(service, portal, client.as_ref()).await;
        alarms::note(service, &portal.url, PortalTask::Watch, row.problems);
        tokio::time::sleep(POLL_EVERY).await;
    }
}

async fn keep_current(service: &Service, portal: &Portal) {
    // Errors in creating the client or fetching the status are reported by `watch`.
    let Ok(client) = Client::new(&service.cluster_key, portal) else {
        return;
    };
    let mut syncer = Syncer {
        service: service.clone(),
        client,
        retries: HashMap::new(),
    };
    loop {
        if let Ok(said) = syncer.client.status().await {
            syncer.send_files(&said).await;
            let failed = syncer.collect_all(&said).await.err().map(|error| error.message);
            let pause = if failed.is_some() {
                COLLECT_AGAIN_AFTER
            } else {
                Duration::ZERO
            };
            let stuck = syncer
                .retries
                .values()
                .filter(|one| one.pause > BACKOFF_MIN)
                .map(|one| one.why.clone());
            alarms::note(
                service,
                &portal.url,
                PortalTask::Sync,
                stuck.chain(failed).collect(),
            );
            tokio::time::sleep(pause).await;
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
}

impl Syncer {
    /// Collects the changed objections of every exam. A failure in one exam does not hold up the others.
    async fn collect_all(&self, said: &Status) -> Result<(), ServiceError> {
        let changed = self
            .service
            .centre
            .read(|state| status::uncollected(state, &self.client.portal.url, said));
        let mut outcome = Ok(());
        for (exam, cursor) in changed {
            outcome = outcome.and(self.collect(&exam, cursor).await);
        }
        outcome
    }

    async fn send_files(&mut self, said: &Status) {
        let mut lacking = self.service.centre.read(files::wanted);
        lacking.retain(|name, _| !matches!(name, FileName::Completions(_)));
        lacking.retain(|name, revision| {
            matches!(
                status::file_state(said, name, Some(*revision)),
                PortalFileState::Sending | PortalFileState::Refused
            )
        });
        self.retries
            .retain(|(name, revision), _| lacking.get(name) == Some(revision));
        for file in lacking {
            let retry = self.retries.get(&file);
            if retry.is_some_and(|retry| retry.at > Instant::now()) {
                continue;
            }
            let pause = retry.map_or(BACKOFF_MIN, |retry| BACKOFF_MAX.min(retry.pause * 2));
            let name = &file.0;
            match self.send(name).await {
                Ok(()) => {
                    tracing::info!(portal = self.client.portal.url, %name, "a portal has a new file");
                    self.retries.remove(&file);
                }
                Err(error) => {
                    let why = format!("{name} does not reach it: {}", error.message);
                    self.retries.insert(
                        file,
                        Retry {
                            at: Instant::now() + pause,
                            pause,
                            why,
                        },
                    );
                }
            }
        }
    }

    async fn send(&self, name: &FileName) -> Result<(), ServiceError> {
        let file = files::make(&self.service, name.clone()).await?;
        Ok(self.client.upload(name, file).await?)
    }

    /// Collects one exam's objections, and then stores `cursor`. The cursor was read before the first page, so
    /// concurrent changes are collected next time.
    async fn collect(&self, name: &str, cursor: String) -> Result<(), ServiceError> {
        let (url, exam) = (&self.client.portal.url, ExamId::of(name));
        let since = self
            .service
            .centre
            .read(|state| state.objections_cursor(url, exam).map(str::to_owned));
        let (mut after, mut unreadable) = (None, Vec::new());
        loop {
            let page = self.client.objections(name, since.as_deref(), after).await?;
            let Some(last) = page
                .lists
                .last()
                .map(|one| one.candidate)
                .filter(|last| Some(*last) > after)
            else {
                break;
            };
            after = Some(last);
            evidence_copier::prefetch(&self.service, &self.client, name, &page).await;
            unreadable.extend(collect(&self.service, BY, name, page).await?.unreadable);
            if unreadable.len() > UNREADABLE_MAX {
                break;
            }
        }
        // Do not advance the cursor, so that the portal shows as not current until somebody has dealt with the
        // undecryptable lists.
        if !unreadable.is_empty() {
            return Err(ServiceError::conflict(format!(
                "the objections of candidate {} and {} others in exam {name} do not open; delete their files on the portal and restart it, and it gets back what was collected",
                unreadable[0],
                unreadable.len() - 1
            )));
        }
        self.service
            .centre
            .propose(BY, command(PortalCommand::NoteCursor(url.clone(), exam, cursor)))
            .await?;
        Ok(())
    }
}

//! Sends programmes' certificates of completion to a portal. A programme's file has all its certificates, and changes
//! with each test that closes. So after sending one the leader pauses, the longer the more certificates it has.

use std::{collections::BTreeMap, time::Duration};

use ops_api::publish::portal::PortalFileState;
use portal_format::FileName;
use state::portal::Portal;
use tokio::time::Instant;

use super::{alarms, completion_file::issued, files, status};
use crate::{Service, ServiceError, cache::PortalTask, publish::portal_client::Client};

const POLL_EVERY: Duration = Duration::from_secs(1);
/// With 100,000 certificates, a portal gets their file every five minutes at most.
const PAUSE_PER_CERTIFICATE: Duration = Duration::from_millis(3);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(5);

pub(super) async fn run(service: &Service, portal: &Portal) {
    // Errors in creating the client or fetching the status are reported by the task that watches the portal.
    let Ok(client) = Client::new(&service.cluster_key, portal) else {
        return;
    };
    let (mut paused_until, mut failures) = (BTreeMap::new(), BTreeMap::new());
    loop {
        tokio::time::sleep(POLL_EVERY).await;
        let all: Vec<_> = service.centre.read(|state| {
            let each = issued(state).map(|(name, own)| (name, own.revision.0, own.count));
            each.collect()
        });
        if all.is_empty() {
            continue;
        }
        let Ok(said) = client.status().await else { continue };
        for (name, revision, count) in all {
            let state = status::file_state(&said, &name, Some(revision));
            if matches!(state, PortalFileState::Held | PortalFileState::Ahead) {
                failures.remove(&name);
            } else if paused_until
                .get(&name)
                .is_none_or(|until| *until <= Instant::now())
            {
                let mut pause = PAUSE_PER_CERTIFICATE * count;
                if let Err(error) = send(service, &client, &name).await {
                    pause += PAUSE_AFTER_FAILURE;
                    failures.insert(
                        name.clone(),
                        format!("{name} does not reach it: {}", error.message),
                    );
                } else {
                    failures.remove(&name);
                }
                paused_until.insert(name, Instant::now() + pause);
            }
        }
        let problems = failures.values().cloned().collect();
        alarms::note(service, &portal.url, PortalTask::Completions, problems);
    }
}

async fn send(service: &Service, client: &Client, name: &FileName) -> Result<(), ServiceError> {
    let file = files::make(service, name.clone()).await?;
    Ok(client.upload(name, file).await?)
}

//! Sends programmes' certificates of completion to a portal. A programme's file has all its certificates, and changes
//! with each test that closes. So after sending one the leader pauses, the longer the more certificates it has.

use std::{collections::BTreeMap, io::Write, time::Duration};

use ops_api::publish::portal::PortalFileState;
use portal_format::{
    FileName,
    completions::{self, Head, Holder},
    signed_file::Revision,
};
use state::{
    State,
    completions::{Certificates, Completion},
    portal::Portal,
};
use tokio::time::Instant;

use super::{alarms, files, status};
use crate::{
    Service, ServiceError, cache::PortalTask, programmes::certificates, publish::portal_client::Client,
};

const POLL_EVERY: Duration = Duration::from_secs(1);
/// With 100,000 certificates, a portal gets their file every five minutes at most.
const PAUSE_PER_CERTIFICATE: Duration = Duration::from_millis(3);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(5);

/// Returns the files of the programmes that have issued a certificate.
fn issued(state: &State) -> impl Iterator<Item = (FileName, &Certificates)> {
    let all = state.all_certificates().filter(|(_, own)| own.count > 0);
    all.map(|(id, own)| {
        (
            FileName::Completions(state.examiner_name(id).to_ascii_lowercase()),
            own,
        )
    })
}

pub(super) fn wanted(state: &State) -> impl Iterator<Item = (FileName, Revision)> {
    issued(state).map(|(name, own)| (name, own.revision.0))
}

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

/// Writes a programme's file. The revision is read first, so a concurrent change raises it, and the file is sent again.
pub(super) fn write(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let (programme, all) = service.centre.read(|state| {
        let programme = state.programme_named(name)?;
        Ok::<_, ServiceError>((programme, state.programme_certificates(programme).cloned()))
    })?;
    let all = all.ok_or_else(|| ServiceError::not_found(format!("programme {name} has no certificates")))?;
    let head = Head {
        programme: all.programme_title,
        title: all.rule.title,
        hours: all.rule.hours,
        count: all.count,
    };
    let holders = certificates::each(service, programme, |state, id, one| {
        (state.code_hash(id), holder(one))
    });
    let keys = (
        &service.cluster_key.portal_key(),
        &files::portal_keys(service)?,
        &service.cluster_key.board_key(),
    );
    completions::write(out, (name, all.revision.0), keys, &head, holders).map_err(ServiceError::fault)
}

fn holder(one: &Completion) -> Holder {
    let former = one.former_names.iter().filter(|name| **name != one.name);
    Holder {
        name: one.name.clone(),
        former_names: former.cloned().collect(),
        id: one.person_id.clone(),
        issued_at: one.issued_at,
        withdrawn_at: one.withdrawn_at(),
    }
}

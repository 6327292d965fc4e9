//! Lets candidates continue after the address of a `pariksha serve` node changes in mid-exam. A browser stores its
//! device token by origin, so at the new address every computer counts as a new device. Without this module, one person
//! would have to unlock a whole lab seat by seat.
//!
//! An attempt that was last used at the new address needs no unlock, and must not have one: its own browser still has
//! the token.

use std::{collections::BTreeMap, fs, path::PathBuf, time::Duration};

use daemon::Tasks;
use futures::future::join_all;
use protocol::ids::{AttemptKey, DeviceTag};
use serde::{Deserialize, Serialize};
use store::whole_file;
use tokio::time::sleep;

use crate::{
    attempts::{Attempts, Author, Completion},
    disk_work::disk_work,
    feed::Feed,
};

const LOOK_EVERY: Duration = Duration::from_millis(250);

/// An attempt, and the device that currently holds it.
type Holder = (AttemptKey, DeviceTag);

/// Records at which of this node's URLs each browser stores its token.
#[derive(Default, Serialize, Deserialize)]
struct Origins {
    /// The node's URL since its last change of address. It is the origin of every device that is not in `listed`.
    current: Option<String>,
    /// The attempts that were open at the last change of address, each with the URL at which it was last used.
    listed: Vec<(Holder, String)>,
}

impl Origins {
    fn moved_to(self, url: &str, holders: Vec<Holder>) -> Self {
        let mut known: BTreeMap<_, _> = self.listed.into_iter().collect();
        let with_origin = |holder| Some((holder, known.remove(&holder).or_else(|| self.current.clone())?));
        Self {
            current: Some(url.to_owned()),
            listed: holders.into_iter().filter_map(with_origin).collect(),
        }
    }
}

/// Starts the task that unlocks open attempts after a change of address. Must be called before the node serves
/// candidates or changes its address. The unlocks are ordinary ones: logged, and valid for one device and ten minutes.
pub(super) fn start(file: PathBuf, feed: Feed, attempts: Attempts, tasks: &Tasks) {
    let own = attempts.table().own();
    let url = move || feed.catalogue().node(own).map(|node| node.candidate_url.clone());
    let mut origins: Origins =
        serde_json::from_slice(&fs::read(&file).unwrap_or_default()).unwrap_or_default();
    origins.current = origins.current.or_else(&url);
    // `serve` restarts the node for each change of address, so any device that connects from now on uses the new
    // address.
    let at_start = holders(&attempts);
    tasks.spawn_endless("readmission", async move {
        loop {
            sleep(LOOK_EVERY).await;
            // Wait until the time is confirmed. Otherwise the clock could jump past the unlock's ten minutes.
            if attempts.is_time_in_question() {
                continue;
            }
            let Some(url) = url().filter(|url| Some(url) != origins.current.as_ref()) else {
                continue;
            };
            let now = attempts.when().at;
            let open = holders(&attempts).into_iter().filter(|(key, device)| {
                at_start.get(key) == Some(device) && attempts.table().completion(*key, now) == Completion::Open
            });
            origins = origins.moved_to(&url, open.collect());
            readmit(&attempts, &origins.listed, &url).await;
            let (file, json) = (file.clone(), serde_json::to_vec(&origins));
            if let Err(error) = disk_work(move || whole_file::replace(&file, &json?)).await {
                tracing::warn!(%error, "the change of address was not stored, so the next start may unlock open exams again");
            }
        }
    });
}

/// Returns the device of each unsubmitted attempt that this node serves. Attempts at a second node are unaffected by
/// this node's address.
fn holders(attempts: &Attempts) -> BTreeMap<AttemptKey, DeviceTag> {
    let (table, mut found) = (attempts.table(), BTreeMap::new());
    table.each_slot(|slot| {
        slot.read(|state| {
            if state.node() == Some(table.own()) && state.merged.submission().is_none() {
                found.extend(state.merged.epoch().map(|epoch| (state.key, epoch.device)));
            }
        });
    });
    found
}

async fn readmit(attempts: &Attempts, open: &[(Holder, String)], url: &str) {
    let changes = open.iter().map(|((key, _), origin)| async move {
        let changed = if origin == url {
            attempts.revoke_unlock(*key, &Author::command()).await
        } else {
            attempts
                .unlock_for(*key, None, &Author::command())
                .await
                .map(drop)
        };
        if let Err(error) = changed {
            tracing::warn!(candidate = %key.candidate, %error, "an invigilator must look after this exam");
        }
    });
    join_all(changes).await;
    if !open.is_empty() {
        let exams = open.iter().filter(|(_, origin)| origin != url).count();
        tracing::info!(exams, "open exams were unlocked for the new address");
    }
}

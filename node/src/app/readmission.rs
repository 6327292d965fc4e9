//! Lets candidates go on after the node of `pariksha serve` has got another address in mid-exam. A browser keeps its device token by
//! origin, so at the new address every computer is another device, and one person would have to unlock a whole lab seat by seat.

use std::time::Duration;

use daemon::Tasks;
use futures::future::join_all;
use tokio::time::sleep;

use crate::{
    attempts::{Attempts, Author, Completion},
    feed::Feed,
};

const LOOK_EVERY: Duration = Duration::from_millis(250);

/// Must be called before the node can move. The unlocks are the ordinary ones: in the log, for one device, and for ten minutes.
pub(super) fn start(feed: Feed, attempts: Attempts, tasks: &Tasks) {
    let own = attempts.table().own();
    let url = move || feed.catalogue().node(own).map(|node| node.candidate_url.clone());
    let mut known = url();
    tasks.spawn_endless("readmission", async move {
        loop {
            sleep(LOOK_EVERY).await;
            // The ten minutes must not be gone when a person confirms the time, and the clock jumps.
            if attempts.is_time_in_question() {
                continue;
            }
            let before = std::mem::replace(&mut known, url());
            if before.is_some() && before != known {
                unlock_open(&attempts).await;
            }
        }
    });
}

async fn unlock_open(attempts: &Attempts) {
    let (table, now) = (attempts.table(), attempts.when().at);
    let open =
        table.select_keys(|key| table.has_begun(key) && table.completion(key, now) == Completion::Open);
    let unlocks = open.into_iter().map(|key| async move {
        if let Err(error) = attempts.unlock_for(key, None, &Author::command()).await {
            tracing::warn!(candidate = %key.candidate, %error, "an invigilator must unlock this exam");
        }
    });
    let exams = join_all(unlocks).await.len();
    tracing::info!(exams, "open exams were unlocked for the new address");
}

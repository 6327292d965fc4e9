//! Replicates log entries to one follower, over a line of any speed. openraft offers batches of a fixed size. This sends
//! only what the follower lacks, and only as much as the line carries in a few seconds.

use std::{sync::atomic::Ordering, time::Duration};

use tokio::time::Instant;

use super::{
    message::{Append, Appended},
    peers::AskError,
    target::Target,
    types::EntryId,
};

/// Batches are sized to take about this long. A follower of link version 7 or older times out on a message after 10 s.
const BATCH_TIME: Duration = Duration::from_secs(2);

/// Sends entries to one follower, one batch at a time.
pub(super) struct Appender {
    target: Target,
    /// The last entry that the follower is known to have, where the next batch starts. `None` if that must be probed
    /// first.
    follower_end: Option<EntryId>,
    entries_max: usize,
}

impl Appender {
    pub(super) fn new(target: Target) -> Self {
        Self {
            target,
            follower_end: None,
            entries_max: usize::MAX,
        }
    }

    /// Replicates a prefix of the entries, at least one. A success is always [`Appended::UpTo`].
    pub(super) async fn append(&mut self, append: Append) -> Result<Appended, AskError> {
        let (target, vote) = (self.target.clone(), append.vote);
        let sendable_from = target.peers.own().sendable_from.load(Ordering::Relaxed);
        if append.prev_log_id.map_or(0, |entry| entry.index + 1) < sendable_from {
            let why = "it lacks entries that are being purged, and needs a snapshot".to_owned();
            return Err(AskError::Unanswered { id: target.id, why });
        }
        let appended = tokio::select! {
            appended = self.deliver(append) => appended?,
            higher = target.send_transfer_heartbeats(vote) => Appended::HigherVote(higher),
        };
        // Record progress while the follower is still catching up, even if each batch finishes before a heartbeat is due.
        if let Appended::UpTo(Some(held)) = &appended
            && target.own(|metrics| metrics.last_log_index).flatten() > Some(held.index)
        {
            target.sending.record();
        }
        Ok(appended)
    }

    /// Sends one batch, first probing so that no entry is sent that the follower already has or would reject. openraft
    /// itself searches for the end of the follower's log with full batches.
    async fn deliver(&mut self, mut append: Append) -> Result<Appended, AskError> {
        let follower_end = self.follower_end.take();
        if follower_end.is_none() || follower_end != append.prev_log_id {
            let held = count_held(&self.target, &append).await?;
            if let Some(last) = append.entries[..held].last() {
                self.follower_end = (held < append.entries.len()).then_some(last.log_id);
                return Ok(Appended::UpTo(Some(last.log_id)));
            }
            let response = self.target.append(probe(&append, append.prev_log_id)).await?;
            if response != Appended::All {
                return Ok(response);
            }
        }
        append.entries.truncate(self.entries_max);
        let (count, last) = (append.entries.len(), append.last_log_id());
        let began = Instant::now();
        let response = self.target.append(append).await;
        self.entries_max = entries_in_time(count, began.elapsed());
        Ok(match response? {
            Appended::All => {
                self.follower_end = last;
                Appended::UpTo(last)
            }
            other => other,
        })
    }
}

/// Returns how many of the entries the follower already has. It uses binary search, because a follower that has an
/// entry has all earlier ones.
async fn count_held(target: &Target, append: &Append) -> Result<usize, AskError> {
    let (mut least, mut most) = (0, append.entries.len());
    // Probe the first entry first, because most followers lack it.
    let mut count = 1;
    while least < most {
        let entry = append.entries[count - 1].log_id;
        if target.append(probe(append, Some(entry))).await? == Appended::All {
            least = count;
        } else {
            most = count - 1;
        }
        count = (least + most).div_ceil(2);
    }
    Ok(least)
}

/// Builds an `AppendEntries` request without entries, which succeeds if the follower has `entry`.
fn probe(append: &Append, entry: Option<EntryId>) -> Append {
    Append {
        vote: append.vote,
        prev_log_id: entry,
        leader_commit: append.leader_commit,
        entries: Vec::new(),
    }
}

/// Returns how many entries fit into [`BATCH_TIME`], given that `count` entries needed the time `took`. The result is
/// at least 1.
fn entries_in_time(count: usize, took: Duration) -> usize {
    let entries = (count as u128 * BATCH_TIME.as_millis()).div_ceil(took.as_millis().max(1));
    usize::try_from(entries).unwrap_or(usize::MAX).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_shrink_on_a_slow_line_and_grow_on_a_fast_one() {
        assert_eq!(entries_in_time(8, BATCH_TIME * 4), 2);
        assert_eq!(entries_in_time(1, BATCH_TIME * 30), 1);
        assert_eq!(entries_in_time(1, BATCH_TIME / 100), 100);
        assert!(entries_in_time(1, Duration::ZERO) > 64);
    }
}

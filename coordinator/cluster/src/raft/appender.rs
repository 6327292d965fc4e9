//! Replicates log entries to one follower, over a line of any speed.
//!
//! openraft cancels each `AppendEntries` call after one heartbeat interval, and calls again. Even a single entry can
//! take longer than that, so smaller batches (`PayloadTooLarge`) do not help. Here the transfer outlives the call: the
//! next call awaits the same transfer, and no second transfer begins until it has ended. The transfer is a stored
//! future, not a task, so it runs only during openraft's calls.

use std::{
    sync::{Mutex, PoisonError},
    time::Duration,
};

use futures::{FutureExt, future::BoxFuture};
use openraft::raft::AppendEntriesResponse::{self, HigherVote, PartialSuccess, Success};
use tokio::time::Instant;

use super::{
    message::Append,
    peers::AskError,
    target::Target,
    types::{EntryId, Vote},
};

/// Batches are sized to take about this long. A follower of link version 7 or older times out on a message after 10 s.
const BATCH_TIME: Duration = Duration::from_secs(2);

type Appended = Result<AppendEntriesResponse<u64>, AskError>;

/// Sends entries to one follower, one batch at a time.
pub(super) struct Appender {
    target: Target,
    pace: Pace,
    /// The transfer in progress. The mutex is never locked: it only makes the future `Sync`, as openraft requires.
    in_flight: Mutex<Option<BoxFuture<'static, TransferOutcome>>>,
}

/// What earlier transfers have shown about the follower's log and the right batch size.
#[derive(Debug, Clone, Copy)]
struct Pace {
    /// The last entry that the follower is known to have, where the next batch starts. `None` if that must be probed
    /// first.
    follower_end: Option<EntryId>,
    entries_max: usize,
}

/// The result of a transfer. Every success is a [`PartialSuccess`], which names the last entry that the follower has.
struct TransferOutcome {
    request: (Vote, Option<EntryId>),
    appended: Appended,
    pace: Pace,
}

impl Appender {
    pub(super) fn new(target: Target) -> Self {
        Self {
            target,
            pace: Pace {
                follower_end: None,
                entries_max: usize::MAX,
            },
            in_flight: Mutex::default(),
        }
    }

    /// Replicates a prefix of the entries, at least one. Cancel-safe: a later call resumes the transfer where this call
    /// was dropped.
    pub(super) async fn append(&mut self, append: Append) -> Appended {
        let request = (append.vote, append.prev_log_id);
        let last = append.entries.last().map(|entry| entry.log_id);
        let in_flight = self.in_flight.get_mut().unwrap_or_else(PoisonError::into_inner);
        let mut unsent = Some(append);
        loop {
            let transfer = in_flight.get_or_insert_with(|| {
                let append = unsent.take().expect("its own transfer ends the loop");
                transfer(self.target.clone(), append, self.pace).boxed()
            });
            let outcome = transfer.await;
            *in_flight = None;
            self.pace = outcome.pace;
            if outcome.request == request {
                return outcome.appended.map(|response| match response {
                    PartialSuccess(held) => PartialSuccess(held.min(last)),
                    other => other,
                });
            }
        }
    }
}

async fn transfer(target: Target, append: Append, mut pace: Pace) -> TransferOutcome {
    let request = (append.vote, append.prev_log_id);
    let appended = tokio::select! {
        appended = deliver(&target, append, &mut pace) => appended,
        higher = target.send_transfer_heartbeats(request.0) => Ok(HigherVote(higher)),
    };
    // Record progress while the follower is still catching up, even if each batch finishes before a heartbeat is due.
    if let Ok(PartialSuccess(Some(held))) = &appended
        && target.own(|metrics| metrics.last_log_index).flatten() > Some(held.index)
    {
        target.sending.record();
    }
    TransferOutcome {
        request,
        appended,
        pace,
    }
}

/// Sends one batch, first probing so that no entry is sent that the follower already has or would reject. openraft
/// itself searches for the end of the follower's log with full batches.
async fn deliver(target: &Target, mut append: Append, pace: &mut Pace) -> Appended {
    let follower_end = pace.follower_end.take();
    if follower_end.is_none() || follower_end != append.prev_log_id {
        let held = count_held(target, &append).await?;
        if let Some(last) = append.entries[..held].last() {
            pace.follower_end = (held < append.entries.len()).then_some(last.log_id);
            return Ok(PartialSuccess(Some(last.log_id)));
        }
        let response = target.append(probe(&append, append.prev_log_id)).await?;
        if response != Success {
            return Ok(response);
        }
    }
    append.entries.truncate(pace.entries_max);
    let (count, last) = (
        append.entries.len(),
        append.entries.last().map(|entry| entry.log_id),
    );
    let began = Instant::now();
    let response = target.append(append).await;
    pace.entries_max = entries_in_time(count, began.elapsed());
    Ok(match response? {
        Success => {
            pace.follower_end = last;
            PartialSuccess(last)
        }
        other => other,
    })
}

/// Returns how many of the entries the follower already has. It uses binary search, because a follower that has an
/// entry has all earlier ones.
async fn count_held(target: &Target, append: &Append) -> Result<usize, AskError> {
    let (mut least, mut most) = (0, append.entries.len());
    // Probe the first entry first, because most followers lack it.
    let mut count = 1;
    while least < most {
        let entry = append.entries[count - 1].log_id;
        if target.append(probe(append, Some(entry))).await? == Success {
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

//! Purges the Raft log, and holds it for its readers: the other members, and the continuous backup
//! (`docs/decisions/0006-an-own-log-for-raft.md`). openraft would purge after each snapshot, whatever a reader still
//! needs. A member would then need the whole state after each restart, and on a slow line again and again.

use std::sync::atomic::Ordering;

use protocol::ids::CoordinatorId;

use super::centre::Centre;

/// The log is held up to this fraction of the free disk space, if that is less than
/// [`super::RaftSettings::held_bytes_max`].
const FREE_SPACE_DIVISOR: u64 = 4;

/// The most bytes of entries that stay if no reader needs them. A backlog's entries are so large that the usual number of
/// them would take five times as much, and each start reads them all.
const UNNEEDED_BYTES_MAX: u64 = 128 << 20;

/// Another member or the continuous backup, which needs the entries after its position.
#[derive(Debug, Clone, Copy)]
struct Reader {
    /// The member's id, or `None` for the backup.
    member: Option<CoordinatorId>,
    /// The index of the last entry that the reader is known to have.
    position: u64,
    /// Whether the reader is a running member, which is sent a snapshot if the log does not reach back to its position.
    takes_snapshot: bool,
}

impl Centre {
    /// Requests that the entries after `index` are held for the backup. `None` withdraws the request.
    pub(crate) fn hold_log_after(&self, index: Option<u64>) {
        self.inner
            .backed_up
            .store(index.unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    /// Purges the entries that a snapshot covers and that are held for no reader. Followers do the same as the leader,
    /// because any of them may lead by the time an absent member returns.
    pub(super) async fn purge_log(&self) {
        let Self { inner } = self;
        let progress = self.progress();
        let bytes_max = (inner.own.disk.free_bytes() / FREE_SPACE_DIVISOR).min(inner.settings.held_bytes_max);
        let log = inner.files.log.clone();
        let reach_back =
            move || [bytes_max, UNNEEDED_BYTES_MAX].map(|bytes| log.reach_back(progress.purged, bytes));
        let Ok([reach, too_long_before]) = daemon::blocking::spawn(reach_back).await else {
            return;
        };
        if too_long_before > progress.snapshot {
            // A snapshot copies nothing. This fails only when Raft has shut down.
            let _ = inner.raft.trigger().snapshot().await;
        }
        let kept_from = progress.snapshot.saturating_sub(inner.settings.entries_kept);
        let due = kept_from.max(too_long_before.min(progress.snapshot));
        let readers = self.log_readers();
        let upto = purge_upto(due, reach, &readers);
        if upto <= progress.purged {
            return;
        }
        for Reader { member, position, .. } in readers.into_iter().filter(|one| !one.takes_snapshot) {
            if (progress.purged..upto).contains(&position) {
                let reader = member.map_or_else(|| "the backup".to_owned(), |id| format!("coordinator {id}"));
                tracing::warn!(
                    reader,
                    bytes_max,
                    "the log is no longer held for a reader that is too far behind"
                );
            }
        }
        self.purge_through(upto).await;
    }

    /// Purges the entries up to `upto`, which a snapshot must cover. openraft postpones that for as long as it streams
    /// those entries to a slow follower, so the log would grow without a bound. Ending that stream lets it go on.
    pub(super) async fn purge_through(&self, upto: u64) {
        // This fails only when Raft has shut down, which the supervisor detects itself.
        let _ = self.inner.raft.trigger().purge_log(upto).await;
        self.inner
            .own
            .sendable_from
            .fetch_max(upto + 1, Ordering::Relaxed);
    }

    fn log_readers(&self) -> Vec<Reader> {
        let Self { inner } = self;
        let members = self.members().into_iter().filter(|member| member.id != inner.id);
        let members = members.map(|member| Reader {
            member: Some(member.id),
            position: inner
                .others
                .last_reported(member.id)
                .unwrap_or(inner.purged_at_start),
            takes_snapshot: member.up == Some(true) || inner.others.applied(member.id).is_some(),
        });
        let backup = Reader {
            member: None,
            position: inner.backed_up.load(Ordering::Relaxed),
            takes_snapshot: false,
        };
        members.chain([backup]).collect()
    }
}

/// Returns the last entry to purge, which is `due` at most. The entries after `reach` are stored and within the bound.
///
/// A reader further back than `reach` must start again from the whole state, so nothing is held for it while it is
/// away. While a snapshot is on its way to it, all that fits is held, or it would need the next snapshot at once.
fn purge_upto(due: u64, reach: u64, readers: &[Reader]) -> u64 {
    let served = readers
        .iter()
        .filter(|reader| reader.position >= reach || reader.takes_snapshot);
    served
        .map(|reader| reader.position.max(reach))
        .fold(due, u64::min)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn away(position: u64) -> Reader {
        Reader {
            member: None,
            position,
            takes_snapshot: false,
        }
    }

    fn running(position: u64) -> Reader {
        Reader {
            takes_snapshot: true,
            ..away(position)
        }
    }

    #[test]
    fn the_log_is_held_for_the_slowest_reader_within_the_bound() {
        assert_eq!(purge_upto(900, 70, &[]), 900);
        assert_eq!(purge_upto(900, 70, &[running(950), away(u64::MAX)]), 900);
        assert_eq!(purge_upto(900, 70, &[running(300), away(500)]), 300);
        assert_eq!(purge_upto(900, 70, &[running(300), away(70)]), 70);
    }

    #[test]
    fn a_reader_beyond_the_bound_holds_nothing_and_costs_the_others_nothing() {
        assert_eq!(purge_upto(900, 70, &[away(69)]), 900);
        assert_eq!(purge_upto(900, 70, &[away(69), away(500)]), 500);
    }

    #[test]
    fn all_that_fits_is_held_for_a_member_that_takes_a_snapshot() {
        assert_eq!(purge_upto(900, 70, &[running(0), away(500)]), 70);
        assert_eq!(purge_upto(900, 950, &[running(0)]), 900);
    }
}

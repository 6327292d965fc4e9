//! Purges the Raft log. openraft would purge after each snapshot, regardless of what a follower still needs. On a slow
//! line, the next entries would then be gone by the time a snapshot has arrived, and the whole state would be sent
//! again and again.

use std::time::Duration;

use protocol::ids::CoordinatorId;
use store::disk::SpaceState;

use super::centre::Centre;

/// The maximum number of entries retained for a lagging follower, in addition to [`super::RaftSettings::entries_kept`].
const ENTRIES_HELD_MAX: u64 = 100_000;

impl Centre {
    /// Purges the entries that a snapshot covers. While the disk has room, it retains those that the backup or a
    /// responsive follower still needs.
    pub(super) async fn purge_log(&self) {
        let Self { inner } = self;
        let metrics = inner.raft.metrics().borrow().clone();
        let covered = metrics.snapshot.map_or(0, |entry| entry.index);
        let purged = metrics.purged.map_or(0, |entry| entry.index);
        let lately = Duration::from_millis(inner.settings.election_max_ms);
        let followers = metrics.replication.iter().flatten();
        let slowest = followers
            .filter(|(id, _)| inner.peers.answered_within(CoordinatorId(**id), lately))
            .map(|(_, matched)| matched.map_or(0, |entry| entry.index))
            .min()
            .filter(|_| inner.own.disk.space().state == SpaceState::Ample);
        let upto = purge_upto(covered.saturating_sub(inner.settings.entries_kept), slowest);
        let upto = if upto > purged {
            upto.min(self.backup_allows_purge_to(purged))
        } else {
            upto
        };
        if upto > purged {
            // This fails only when Raft has shut down, which the caller detects itself.
            let _ = inner.raft.trigger().purge_log(upto).await;
        }
    }
}

fn purge_upto(due: u64, slowest: Option<u64>) -> u64 {
    slowest.map_or(due, |has| has.clamp(due.saturating_sub(ENTRIES_HELD_MAX), due))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_are_held_for_a_follower_up_to_a_bound() {
        assert_eq!(purge_upto(900, None), 900);
        assert_eq!(purge_upto(900, Some(950)), 900);
        assert_eq!(purge_upto(900, Some(30)), 30);
        assert_eq!(purge_upto(ENTRIES_HELD_MAX + 900, Some(30)), 900);
    }
}

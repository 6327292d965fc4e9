//! Restricts a coordinator that has just restarted, because its disk may have been rolled back. It would then have
//! forgotten votes that it cast and committed entries that it had acknowledged. To stay safe, it first learns from its
//! peers how far the cluster is. Until then it neither votes nor follows a leader. Afterwards it refuses candidates and
//! leaders that are behind that point, and stands for election only once it has caught up itself.
//!
//! These rules do no I/O. `peer_heartbeat` collects the replies.

use std::time::Duration;

use super::{
    message::{Candidacy, HeartbeatReply},
    types::{EntryId, Vote},
};

/// How long to wait for replies from all peers before a majority suffices. One of three coordinators may be down when
/// another starts.
const ALL_WITHIN: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(super) enum HeartbeatOutcome {
    /// No reply came in time.
    Silence,
    /// The peer runs an earlier version, which has no peer heartbeat.
    Earlier,
    Reply(HeartbeatReply),
}

/// What this coordinator has learnt since it started, which decides whether it may vote, follow or stand for election.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum RollbackGuard {
    /// Too few peers have replied so far.
    Asking,
    /// This process is a clone: the peers accept another process with the same id, at this address.
    Second(String),
    /// The peers have replied: the cluster had come at least this far when this coordinator started.
    Knows(Floor),
}

/// A lower bound on the cluster's progress.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct Floor {
    /// The highest entry that a peer has applied, which is therefore committed.
    pub(super) entry: Option<EntryId>,
    /// The highest committed vote among the peers, which identifies the latest leader.
    pub(super) vote: Option<Vote>,
}

/// Derives the guard from one round of heartbeats. Returns `None` if too few peers have replied.
pub(super) fn judge(outcomes: &[HeartbeatOutcome], waited: Duration) -> Option<RollbackGuard> {
    let replies = || {
        outcomes.iter().filter_map(|one| match one {
            HeartbeatOutcome::Reply(reply) => Some(reply),
            HeartbeatOutcome::Silence | HeartbeatOutcome::Earlier => None,
        })
    };
    if let Some(address) = replies().find_map(|reply| reply.elsewhere.clone()) {
        return Some(RollbackGuard::Second(address));
    }
    let answered = outcomes
        .iter()
        .filter(|one| !matches!(one, HeartbeatOutcome::Silence))
        .count();
    let are_most = (answered + 1) * 2 > outcomes.len() + 1;
    if answered < outcomes.len() && (!are_most || waited < ALL_WITHIN) {
        return None;
    }
    let votes = replies()
        .map(|reply| reply.own.vote)
        .filter(|vote| vote.committed);
    Some(RollbackGuard::Knows(Floor {
        entry: replies().filter_map(|reply| reply.own.applied).max(),
        vote: votes.fold(None, |greatest: Option<Vote>, vote| {
            Some(greatest.filter(|greatest| *greatest > vote).unwrap_or(vote))
        }),
    }))
}

impl RollbackGuard {
    /// Returns the reason to refuse a vote request, or `None` if Raft may handle it.
    pub(super) fn refuses_vote(&self, asked: &Candidacy) -> Option<String> {
        let Self::Knows(floor) = self else {
            return self.refuses();
        };
        if asked.last < floor.entry {
            return Some("you lack entries that count".to_owned());
        }
        self.refuses_lead(&asked.vote)
    }

    /// Returns the reason not to follow the leader with this `vote`, or `None` if it may be followed.
    pub(super) fn refuses_lead(&self, vote: &Vote) -> Option<String> {
        match self {
            Self::Knows(floor) => floor
                .vote
                .filter(|latest| vote < latest)
                .map(|latest| format!("there was a later leader ({latest})")),
            _ => self.refuses(),
        }
    }

    /// Returns whether this coordinator may stand for election, given the `last` index in its log.
    pub(super) fn may_stand(&self, last: Option<u64>) -> bool {
        match self {
            Self::Knows(floor) => last >= floor.entry.map(|entry| entry.index),
            Self::Asking | Self::Second(_) => false,
        }
    }

    fn refuses(&self) -> Option<String> {
        match self {
            Self::Asking => {
                Some("this coordinator has just started and asks how far the others are".to_owned())
            }
            Self::Second(address) => Some(format!(
                "this is a copy of the coordinator that runs at {address}"
            )),
            Self::Knows(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::message::Heartbeat;

    const LONG: Duration = ALL_WITHIN;
    const SHORT: Duration = Duration::ZERO;

    fn entry(term: u64, index: u64) -> EntryId {
        crate::raft::types::entry_id(term, 1, index)
    }

    fn reply(term: u64, applied: u64) -> HeartbeatOutcome {
        HeartbeatOutcome::Reply(HeartbeatReply {
            own: Heartbeat {
                life: 1,
                link_address: String::new(),
                applied: Some(entry(term, applied)),
                vote: Vote::new_committed(term, 1),
                space: None,
            },
            had: None,
            elsewhere: None,
            copy: None,
        })
    }

    fn knows(outcomes: &[HeartbeatOutcome]) -> RollbackGuard {
        judge(outcomes, LONG).unwrap()
    }

    #[test]
    fn all_are_waited_for_a_while_and_a_majority_for_ever() {
        assert!(judge(&[], SHORT).is_some(), "it is alone");
        assert!(judge(&[reply(1, 5), HeartbeatOutcome::Earlier], SHORT).is_some());
        assert_eq!(judge(&[reply(1, 5), HeartbeatOutcome::Silence], SHORT), None);
        assert!(judge(&[reply(1, 5), HeartbeatOutcome::Silence], LONG).is_some());
        assert_eq!(
            judge(&[HeartbeatOutcome::Silence, HeartbeatOutcome::Silence], LONG),
            None
        );
        let four_others = [
            reply(1, 5),
            HeartbeatOutcome::Silence,
            HeartbeatOutcome::Silence,
            HeartbeatOutcome::Silence,
        ];
        assert_eq!(judge(&four_others, LONG), None, "two of five are no majority");
    }

    #[test]
    fn who_has_less_than_the_cluster_had_gets_no_vote_from_an_old_copy() {
        let guard = knows(&[reply(3, 90), reply(2, 95)]);
        let ask = |vote, last| Candidacy {
            vote: Vote::new(vote, 2),
            last,
        };
        assert!(guard.refuses_vote(&ask(4, Some(entry(2, 95)))).is_some());
        assert!(guard.refuses_vote(&ask(4, Some(entry(3, 90)))).is_none());
        assert!(
            guard.refuses_vote(&ask(2, Some(entry(3, 90)))).is_some(),
            "a term that is over"
        );
        assert!(guard.refuses_lead(&Vote::new_committed(2, 2)).is_some());
        assert!(guard.refuses_lead(&Vote::new_committed(3, 1)).is_none());
        assert!(!guard.may_stand(Some(89)) && guard.may_stand(Some(90)));
    }

    #[test]
    fn a_copy_of_one_that_runs_does_nothing() {
        let HeartbeatOutcome::Reply(mut said) = reply(1, 5) else {
            unreachable!()
        };
        said.elsewhere = Some("10.0.0.1:7400".into());
        let guard = judge(&[HeartbeatOutcome::Reply(said), HeartbeatOutcome::Silence], SHORT).unwrap();
        assert!(guard.refuses_lead(&Vote::new_committed(9, 1)).is_some());
        assert!(
            guard
                .refuses_vote(&Candidacy {
                    vote: Vote::new(9, 1),
                    last: Some(entry(9, 9))
                })
                .is_some()
        );
        assert!(!guard.may_stand(Some(9)));
    }
}

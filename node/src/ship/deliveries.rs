//! Tracks how far the centre has each log on this disk, with one cursor per log, and picks the log to ship next. Pure.
//!
//! This node's current log goes first. Other logs are sent only when it has nothing to send. A copy of a peer's log is
//! sent only if the centre lacks frames of it and has received none for a while, because normally the peer delivers it.
//! The nodes of a site share one line, so shipping a copy alongside its original would halve the rate of both.

use std::collections::BTreeMap;

use protocol::{
    ids::{LogId, NodeId, Sequence},
    watermark::Watermark,
    wire::centre::Refusal,
};

use super::cursor::Cursor;

/// Unsent records are shipped once their log has not grown for this long. It is longer than the interval between paced
/// commits.
pub const LINGER_MS: u64 = 100;

/// How long the oldest unsent record waits for more records while the log keeps growing, not counting `HOLD_MAX_MS`.
/// Waiting pays, because each batch costs every coordinator a Raft entry and two fsyncs, and no candidate waits for
/// shipping.
const LINGER_MAX_MS: u64 = 500;

/// The maximum additional time for which new records wait for the previous batch's acknowledgement, in milliseconds.
/// This is Nagle's algorithm: a busy centre gets fewer and larger batches. The centre proposes only one delivery of a
/// node at a time anyway.
pub const HOLD_MAX_MS: u64 = 1_500;

/// With this many unsent records, a batch is sent without waiting for more.
const RECORDS_ENOUGH: u64 = 512;

/// How long delivery of a peer's log may stall before this node ships its copy, if that peer is connected to the
/// centre. The largest frame needs a minute when two nodes share 16 kbit/s.
const LINKED_PEER_PATIENCE_MS: u64 = 120_000;

#[derive(Debug)]
pub struct Deliveries {
    own: LogId,
    patience_ms: u64,
    logs: BTreeMap<LogId, Tracked>,
    linked_peers: Vec<NodeId>,
}

#[derive(Debug, Default)]
struct Tracked {
    cursor: Cursor,
    head: Sequence,
    /// Since when the centre has lacked frames of this log without its watermark advancing.
    lacking_since_ms: Option<u64>,
    /// Since when there have been unsent records.
    unsent_since_ms: Option<u64>,
    /// When the log last grew.
    grown_ms: u64,
    /// Whether the last batch reached the log's head, so that any unsent records are new and not a backlog.
    was_drained: bool,
    /// Whether the log's own node has reconnected to the centre since this node last shipped it. That node then takes
    /// over again.
    is_handed_back: bool,
}

impl Tracked {
    fn is_behind(&self) -> bool {
        self.cursor.delivered().sequence < self.head
    }

    /// Returns the sequence from which to send, if the cursor allows it and the unsent records are either numerous
    /// enough or overdue.
    fn next(&self, now_ms: u64) -> Option<Sequence> {
        let from = self.cursor.next(self.head, now_ms)?;
        let has_waited = self.due_ms().is_some_and(|due| now_ms >= due);
        (has_waited || self.cursor.unsent(self.head) >= RECORDS_ENOUGH).then_some(from)
    }

    /// Returns the time at which the unsent records must be sent, or `None` if there are none.
    fn due_ms(&self) -> Option<u64> {
        let lingered = (self.grown_ms + LINGER_MS).min(self.unsent_since_ms? + LINGER_MAX_MS);
        let is_held = self.was_drained && self.cursor.is_under_way();
        Some(if is_held { lingered + HOLD_MAX_MS } else { lingered })
    }

    fn look(&mut self, before: Sequence, now_ms: u64) {
        if self.cursor.unsent(self.head) == 0 {
            self.unsent_since_ms = None;
        } else {
            self.unsent_since_ms.get_or_insert(now_ms);
        }
        let moved = self.cursor.delivered().sequence > before;
        if !self.is_behind() || moved {
            self.lacking_since_ms = self.is_behind().then_some(now_ms);
        } else {
            self.lacking_since_ms.get_or_insert(now_ms);
        }
    }
}

impl Deliveries {
    /// Creates the tracker with only the log `own`. This node ships its copy of a peer's log once that log's delivery
    /// has stalled for `patience_ms`.
    pub fn new(own: LogId, patience_ms: u64) -> Self {
        let logs = BTreeMap::from([(own, Tracked::default())]);
        Self {
            own,
            patience_ms,
            logs,
            linked_peers: Vec::new(),
        }
    }

    /// Records that `log` extends to `head` on this disk, and starts tracking it if it is new.
    pub fn head(&mut self, log: LogId, head: Sequence, now_ms: u64) {
        let tracked = self.logs.entry(log).or_default();
        if head > tracked.head {
            (tracked.head, tracked.grown_ms) = (head, now_ms);
        }
        let before = tracked.cursor.delivered().sequence;
        tracked.look(before, now_ms);
    }

    /// Stops tracking every log except this node's current log and `others`.
    pub fn keep_only(&mut self, others: &[LogId]) {
        let own = self.own;
        self.logs.retain(|log, _| *log == own || others.contains(log));
    }

    /// Sets the peers that report being connected to the centre. A newly connected peer takes over the shipping of its
    /// own logs.
    pub fn set_linked_peers(&mut self, peers: Vec<NodeId>) {
        for (log, tracked) in &mut self.logs {
            if peers.contains(&log.node) && !self.linked_peers.contains(&log.node) {
                tracked.is_handed_back = true;
                tracked.lacking_since_ms = None;
            }
        }
        self.linked_peers = peers;
    }

    /// Returns the peers that report being connected to the centre.
    pub fn linked_peers(&self) -> &[NodeId] {
        &self.linked_peers
    }

    /// Resets all cursors for a new connection, on which the centre must be asked for every log's watermark.
    pub fn reconnected(&mut self) {
        for tracked in self.logs.values_mut() {
            tracked.cursor.reconnected();
            tracked.lacking_since_ms = None;
        }
    }

    /// Handles the centre's reply to a watermark query for `log`.
    pub fn watermark(&mut self, log: LogId, watermark: Watermark, now_ms: u64) {
        self.change(log, now_ms, |cursor| cursor.watermark(watermark));
    }

    pub fn delivered_to(&mut self, log: LogId, watermark: Watermark, now_ms: u64) {
        self.change(log, now_ms, |cursor| cursor.delivered_to(watermark));
    }

    pub fn refused(&mut self, log: LogId, refusal: &Refusal, now_ms: u64) {
        self.change(log, now_ms, |cursor| cursor.refused(refusal, now_ms));
    }

    pub fn sent(&mut self, log: LogId, last: Sequence) {
        if let Some(tracked) = self.logs.get_mut(&log) {
            tracked.cursor.sent(last);
            tracked.is_handed_back = false;
            tracked.was_drained = tracked.cursor.unsent(tracked.head) == 0;
            if tracked.was_drained {
                tracked.unsent_since_ms = None;
            }
        }
    }

    /// Returns the log to ship next and the sequence to start from, or `None` if nothing is due.
    pub fn next(&self, now_ms: u64) -> Option<(LogId, Sequence)> {
        let own = self.logs.get(&self.own);
        if let Some(from) = own.and_then(|own| own.next(now_ms)) {
            return Some((self.own, from));
        }
        let copies = self.logs.iter().filter(|(log, _)| **log != self.own);
        let orphans = copies.filter(|(log, tracked)| self.is_orphan(**log, tracked, now_ms));
        orphans
            .into_iter()
            .find_map(|(log, tracked)| Some((*log, tracked.next(now_ms)?)))
    }

    /// Returns whether any log has the maximum number of unacknowledged batches.
    pub fn is_any_window_full(&self) -> bool {
        self.logs.values().any(|tracked| tracked.cursor.is_window_full())
    }

    /// Returns the milliseconds until the current log's unsent records are due, or `None` if nothing of it can be sent.
    pub fn wakes_in_ms(&self, now_ms: u64) -> Option<u64> {
        let own = self.logs.get(&self.own)?;
        own.cursor.next(own.head, now_ms)?;
        Some(own.due_ms()?.saturating_sub(now_ms))
    }

    /// Returns whether this node should ship `log` because nobody else delivers it. That is always so for this node's
    /// own earlier logs.
    fn is_orphan(&self, log: LogId, tracked: &Tracked, now_ms: u64) -> bool {
        let patience_ms = if self.linked_peers.contains(&log.node) {
            self.patience_ms.max(LINKED_PEER_PATIENCE_MS)
        } else {
            self.patience_ms
        };
        log.node == self.own.node
            || tracked
                .lacking_since_ms
                .is_some_and(|since| now_ms.saturating_sub(since) >= patience_ms)
            || (tracked.cursor.is_under_way() && !tracked.is_handed_back)
    }

    pub fn logs(&self) -> Vec<LogId> {
        self.logs.keys().copied().collect()
    }

    /// Returns the logs, other than the current one, that the centre is not known to have completely. Their watermarks
    /// must be polled, because other nodes may advance them.
    pub fn unfinished(&self) -> Vec<LogId> {
        let others = self.logs.iter().filter(|(log, _)| **log != self.own);
        let lacking = others.filter(|(_, tracked)| tracked.cursor.delivered().sequence < tracked.head);
        lacking.map(|(log, _)| *log).collect()
    }

    /// Returns the logs that are not fully delivered and that the centre would accept, each with the centre's last
    /// sequence.
    pub fn behind(&self) -> Vec<(LogId, Sequence)> {
        let behind = self
            .logs
            .iter()
            .filter(|(_, tracked)| tracked.is_behind() && tracked.cursor.is_deliverable());
        behind
            .map(|(log, tracked)| (*log, tracked.cursor.delivered().sequence))
            .collect()
    }

    /// Returns the watermark up to which the centre is known to have `log`.
    pub fn delivered(&self, log: &LogId) -> Watermark {
        self.logs
            .get(log)
            .map_or_default(|tracked| tracked.cursor.delivered())
    }

    /// Returns the sequence up to which no record of `log` awaits delivery, or `None` until the centre has reported on
    /// it. For a forked log other than the current one this is its head, because nothing more of it will be delivered.
    pub fn settled(&self, log: &LogId) -> Option<Sequence> {
        let tracked = self.logs.get(log)?;
        if tracked.cursor.fork().is_some() && *log != self.own {
            return Some(tracked.head);
        }
        let delivered = tracked.cursor.delivered().sequence;
        (tracked.cursor.is_deliverable() || delivered > Sequence(0)).then_some(delivered)
    }

    /// Returns the sequence at which the centre has a conflicting history of this node's current log, if it does.
    pub fn own_fork(&self) -> Option<Sequence> {
        self.logs.get(&self.own).and_then(|own| own.cursor.fork())
    }

    fn change(&mut self, log: LogId, now_ms: u64, change: impl FnOnce(&mut Cursor)) {
        // Ignore an unexpected reply about a log that is not tracked.
        if let Some(tracked) = self.logs.get_mut(&log) {
            let before = tracked.cursor.delivered().sequence;
            change(&mut tracked.cursor);
            tracked.look(before, now_ms);
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{Incarnation, NodeId};

    use super::*;

    const OWN: LogId = LogId {
        node: NodeId(1),
        incarnation: Incarnation(1),
    };
    const EARLIER: LogId = LogId {
        node: NodeId(1),
        incarnation: Incarnation(7),
    };
    const PEER: LogId = LogId {
        node: NodeId(2),
        incarnation: Incarnation(1),
    };

    fn mark(sequence: u64) -> Watermark {
        Watermark {
            sequence: Sequence(sequence),
            ..Watermark::default()
        }
    }

    fn deliveries_of(heads: &[(LogId, u64)]) -> Deliveries {
        let mut deliveries = Deliveries::new(OWN, 3_000);
        for (log, head) in heads {
            deliveries.head(*log, Sequence(*head), 0);
            deliveries.watermark(*log, mark(0), 0);
        }
        deliveries
    }

    #[test]
    fn a_record_waits_a_little_for_company_and_a_backlog_does_not() {
        let mut deliveries = deliveries_of(&[(OWN, 1)]);
        assert_eq!(deliveries.next(LINGER_MS - 1), None);
        assert_eq!(deliveries.next(LINGER_MS), Some((OWN, Sequence(1))));
        deliveries.head(OWN, Sequence(2), LINGER_MS);
        deliveries.sent(OWN, Sequence(2));
        deliveries.head(OWN, Sequence(3), LINGER_MS);
        assert_eq!(deliveries.next(LINGER_MS + 1), None, "the next batch waits anew");
        deliveries.head(OWN, Sequence(3 + RECORDS_ENOUGH), LINGER_MS + 1);
        assert_eq!(deliveries.next(LINGER_MS + 1), Some((OWN, Sequence(3))));
        deliveries.sent(OWN, Sequence(4));
        deliveries.reconnected();
        deliveries.watermark(OWN, mark(0), LINGER_MS + 2);
        assert_eq!(deliveries.next(LINGER_MS + 2), Some((OWN, Sequence(1))));
    }

    #[test]
    fn a_log_that_keeps_growing_is_sent_when_its_oldest_record_has_waited_the_longest_time() {
        let mut deliveries = deliveries_of(&[(OWN, 1)]);
        for now_ms in (10..LINGER_MAX_MS).step_by(10) {
            deliveries.head(OWN, Sequence(now_ms / 10), now_ms);
            assert_eq!(deliveries.next(now_ms), None);
        }
        assert_eq!(deliveries.wakes_in_ms(LINGER_MAX_MS - 10), Some(10));
        assert_eq!(deliveries.next(LINGER_MAX_MS), Some((OWN, Sequence(1))));
    }

    #[test]
    fn new_records_wait_a_while_for_the_last_acknowledgement_and_a_backlog_does_not() {
        let mut deliveries = deliveries_of(&[(OWN, 2)]);
        deliveries.sent(OWN, Sequence(1));
        assert_eq!(deliveries.next(LINGER_MS), Some((OWN, Sequence(2))));
        deliveries.sent(OWN, Sequence(2));
        deliveries.head(OWN, Sequence(3), 200);
        let lingered = 200 + LINGER_MS;
        assert_eq!(deliveries.next(lingered), None);
        assert_eq!(deliveries.wakes_in_ms(lingered), Some(HOLD_MAX_MS));
        assert_eq!(deliveries.next(lingered + HOLD_MAX_MS), Some((OWN, Sequence(3))));
        deliveries.delivered_to(OWN, mark(2), lingered);
        assert_eq!(deliveries.next(lingered), Some((OWN, Sequence(3))));
    }

    #[test]
    fn a_copy_is_sent_only_when_the_centre_got_nothing_of_it_for_a_while() {
        let mut deliveries = deliveries_of(&[(PEER, 10)]);
        assert_eq!(deliveries.next(2_999), None);
        deliveries.watermark(PEER, mark(4), 2_999);
        assert_eq!(deliveries.next(5_000), None, "its own node delivers it");
        assert_eq!(deliveries.next(6_000), Some((PEER, Sequence(5))));
    }

    #[test]
    fn a_copy_that_is_being_sent_goes_on_without_a_pause() {
        let mut deliveries = deliveries_of(&[(PEER, 10)]);
        deliveries.sent(PEER, Sequence(2));
        deliveries.sent(PEER, Sequence(4));
        deliveries.delivered_to(PEER, mark(2), 3_100);
        assert_eq!(deliveries.next(3_101), Some((PEER, Sequence(5))));
    }

    #[test]
    fn a_linked_peer_delivers_its_log_itself_unless_nothing_of_it_arrives_for_minutes() {
        let mut deliveries = deliveries_of(&[(PEER, 10)]);
        deliveries.sent(PEER, Sequence(2));
        assert_eq!(deliveries.next(4_000), Some((PEER, Sequence(3))));
        deliveries.set_linked_peers(vec![PEER.node]);
        deliveries.head(PEER, Sequence(10), 4_000);
        assert_eq!(deliveries.next(60_000), None);
        let later = 4_000 + LINKED_PEER_PATIENCE_MS;
        assert_eq!(deliveries.next(later), Some((PEER, Sequence(3))));
        deliveries.sent(PEER, Sequence(4));
        deliveries.delivered_to(PEER, mark(2), later);
        deliveries.set_linked_peers(vec![PEER.node]);
        assert_eq!(deliveries.next(later), Some((PEER, Sequence(5))));
    }

    #[test]
    fn the_own_log_goes_first_and_its_earlier_lives_need_no_patience() {
        let mut deliveries = deliveries_of(&[(OWN, 1), (EARLIER, 3), (PEER, 10)]);
        assert_eq!(deliveries.next(9_000), Some((OWN, Sequence(1))));
        deliveries.sent(OWN, Sequence(1));
        assert_eq!(deliveries.next(LINGER_MS), Some((EARLIER, Sequence(1))));
    }

    #[test]
    fn what_the_centre_holds_is_never_sent() {
        let mut deliveries = deliveries_of(&[(OWN, 5), (PEER, 10)]);
        deliveries.delivered_to(OWN, mark(5), 0);
        deliveries.watermark(PEER, mark(10), 0);
        assert_eq!(deliveries.next(1_000_000), None);
        assert!(deliveries.delivered(&PEER).sequence == Sequence(10));
    }
}

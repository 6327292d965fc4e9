//! The cursor: how far one log has been sent, and how far the centre has it. The shipper, or the simulation, asks it
//! what to send next and passes it every reply. It never skips a sequence, and the centre deduplicates what is sent
//! twice. Pure.

use std::collections::VecDeque;

use protocol::{ids::Sequence, watermark::Watermark, wire::centre::Refusal};

/// The maximum number of unacknowledged batches of one log. This keeps a high-latency line and the centre busy (it
/// proposes three at once), and limits what is resent after an outage to 1.5 MiB. A coordinator still has room for two
/// more logs at the same speed.
pub const IN_FLIGHT_MAX: usize = 6;

/// The pause in shipping a log after a transient refusal.
const BACKOFF_MS: u64 = 500;

/// The pause after a refusal that a person must fix, after which shipping is retried in case somebody has.
const LONG_BACKOFF_MS: u64 = 30_000;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Cursor {
    /// The highest watermark that the centre has acknowledged. Only the first reply on a connection can lower it.
    delivered: Watermark,
    /// Whether the centre has reported its watermark for the log on the current connection.
    is_known: bool,
    sent: Sequence,
    /// The last sequence of each unacknowledged batch.
    in_flight: VecDeque<Sequence>,
    retry_at_ms: u64,
    fork: Option<Sequence>,
}

impl Cursor {
    /// Resets the cursor for a new connection: nothing is in flight, and the centre must be asked for its watermark.
    pub fn reconnected(&mut self) {
        self.is_known = false;
        self.in_flight.clear();
        self.retry_at_ms = 0;
    }

    /// Returns the sequence from which to send next, or `None` if nothing may be sent now. `head` is the log's last
    /// sequence on this disk.
    pub fn next(&self, head: Sequence, now_ms: u64) -> Option<Sequence> {
        let may = self.is_deliverable() && now_ms >= self.retry_at_ms && !self.is_window_full();
        (may && self.sent < head).then(|| self.sent.next())
    }

    /// Returns whether the centre has reported its watermark on this connection, and has no conflicting history.
    pub fn is_deliverable(&self) -> bool {
        self.is_known && self.fork.is_none()
    }

    /// Returns whether [`IN_FLIGHT_MAX`] batches are unacknowledged.
    pub fn is_window_full(&self) -> bool {
        self.in_flight.len() >= IN_FLIGHT_MAX
    }

    /// Returns the number of records up to `head` that have not been sent yet.
    pub fn unsent(&self, head: Sequence) -> u64 {
        head.0.saturating_sub(self.sent.0)
    }

    pub fn sent(&mut self, last: Sequence) {
        self.sent = self.sent.max(last);
        self.in_flight.push_back(last);
    }

    /// Handles the centre's reply to a watermark query. The first reply on a connection sets where sending resumes. It
    /// counts even if it is lower than before, because the centre may have been restored from a backup.
    pub fn watermark(&mut self, watermark: Watermark) {
        if std::mem::replace(&mut self.is_known, true) {
            self.advance(watermark);
        } else {
            (self.delivered, self.sent) = (watermark, watermark.sequence);
        }
    }

    pub fn delivered_to(&mut self, watermark: Watermark) {
        self.advance(watermark);
        while self
            .in_flight
            .front()
            .is_some_and(|last| *last <= watermark.sequence)
        {
            self.in_flight.pop_front();
        }
    }

    pub fn refused(&mut self, refusal: &Refusal, now_ms: u64) {
        // The batches after the refused one are refused too, so all of them are resent.
        self.in_flight.clear();
        match refusal {
            Refusal::Busy(_) => {
                self.sent = self.delivered.sequence;
                self.retry_at_ms = now_ms + BACKOFF_MS;
            }
            Refusal::Gap(from) => self.sent = Sequence(from.0.saturating_sub(1)),
            Refusal::Fork(at) => self.fork = Some(*at),
            Refusal::Damaged(_) | Refusal::NotYours(_) => {
                self.sent = self.delivered.sequence;
                self.retry_at_ms = now_ms + LONG_BACKOFF_MS;
            }
        }
    }

    /// Returns whether any batch is unacknowledged.
    pub fn is_under_way(&self) -> bool {
        !self.in_flight.is_empty()
    }

    /// Returns the highest watermark that the centre has acknowledged.
    pub fn delivered(&self) -> Watermark {
        self.delivered
    }

    /// Returns the sequence at which the centre has a conflicting history, if it does.
    pub fn fork(&self) -> Option<Sequence> {
        self.fork
    }

    fn advance(&mut self, watermark: Watermark) {
        if watermark.sequence > self.delivered.sequence {
            self.delivered = watermark;
        }
        self.sent = self.sent.max(self.delivered.sequence);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(sequence: u64) -> Watermark {
        Watermark {
            sequence: Sequence(sequence),
            ..Watermark::default()
        }
    }

    fn known_at(sequence: u64) -> Cursor {
        let mut cursor = Cursor::default();
        cursor.watermark(mark(sequence));
        cursor
    }

    #[test]
    fn nothing_is_sent_before_the_centre_says_where_to_go_on() {
        let mut cursor = Cursor::default();
        assert_eq!(cursor.next(Sequence(9), 0), None);
        cursor.watermark(mark(4));
        assert_eq!(cursor.next(Sequence(9), 0), Some(Sequence(5)));
        assert_eq!(cursor.next(Sequence(4), 0), None);
    }

    #[test]
    fn a_few_batches_are_in_flight_and_an_acknowledgement_makes_room() {
        let mut cursor = known_at(0);
        for last in 1..=IN_FLIGHT_MAX as u64 {
            assert_eq!(cursor.next(Sequence(99), 0), Some(Sequence(last)));
            cursor.sent(Sequence(last));
        }
        assert_eq!(cursor.next(Sequence(99), 0), None);
        cursor.delivered_to(mark(2));
        assert_eq!(
            cursor.next(Sequence(99), 0),
            Some(Sequence(IN_FLIGHT_MAX as u64 + 1))
        );
        cursor.delivered_to(mark(2));
        cursor.delivered_to(mark(1));
        assert_eq!(cursor.delivered(), mark(2));
    }

    #[test]
    fn after_a_cut_it_goes_on_from_what_the_centre_holds() {
        let mut cursor = known_at(0);
        cursor.sent(Sequence(10));
        cursor.sent(Sequence(20));
        cursor.delivered_to(mark(10));
        cursor.reconnected();
        assert_eq!(cursor.next(Sequence(30), 0), None);
        cursor.watermark(mark(10));
        assert_eq!(cursor.next(Sequence(30), 0), Some(Sequence(11)));
    }

    #[test]
    fn a_restored_centre_gets_all_that_it_lacks_and_not_only_one_window() {
        let mut cursor = known_at(100);
        cursor.reconnected();
        cursor.watermark(mark(1));
        // Only the first reply lowers it.
        cursor.watermark(mark(0));
        for next in 2..=100 {
            assert_eq!(cursor.delivered(), mark(next - 1));
            assert_eq!(cursor.next(Sequence(100), 0), Some(Sequence(next)));
            cursor.sent(Sequence(next));
            cursor.delivered_to(mark(next));
        }
    }

    #[test]
    fn a_busy_centre_gets_the_same_again_after_a_rest() {
        let mut cursor = known_at(5);
        cursor.sent(Sequence(8));
        cursor.refused(&Refusal::Busy("no leader".into()), 1_000);
        assert_eq!(cursor.next(Sequence(9), 1_000), None);
        assert_eq!(cursor.next(Sequence(9), 1_000 + BACKOFF_MS), Some(Sequence(6)));
    }

    #[test]
    fn a_gap_is_filled_from_where_the_centre_says() {
        let mut cursor = known_at(5);
        cursor.sent(Sequence(8));
        cursor.refused(&Refusal::Gap(Sequence(3)), 0);
        assert_eq!(cursor.next(Sequence(9), 0), Some(Sequence(3)));
    }

    #[test]
    fn a_fork_stops_the_log() {
        let mut cursor = known_at(5);
        cursor.refused(&Refusal::Fork(Sequence(3)), 0);
        cursor.reconnected();
        cursor.watermark(mark(5));
        assert_eq!(
            (cursor.next(Sequence(9), u64::MAX), cursor.fork()),
            (None, Some(Sequence(3)))
        );
    }
}

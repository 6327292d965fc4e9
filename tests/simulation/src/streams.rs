//! How far the streams of a node's logs to the other one are.

use std::collections::BTreeMap;

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
};

use super::{
    event::{Event, Party, PeerMessage},
    step::Step,
};

/// A stream that hears nothing for so long is opened anew; so is one on which a message was lost.
pub(super) const SILENCE_MS: u64 = 1_000;

/// The streams of this node's logs to the other.
#[derive(Default)]
pub struct Streams {
    pub(super) by_log: BTreeMap<LogId, Stream>,
    connections: u64,
    pub(super) asked_logs_ms: u64,
    /// What the other held when it was asked before.
    pub(super) before: BTreeMap<LogId, Sequence>,
}

/// A stream of one log.
pub struct Stream {
    pub(super) connection: u64,
    /// Whether the other said how far it is, and its history is a beginning of this one.
    pub(super) is_open: bool,
    pub(super) sent: Sequence,
    pub(super) confirmed: Sequence,
    pub(super) heard_ms: u64,
}

impl Streams {
    /// Whether frames of this log leave as they are made.
    pub fn is_subscribed(&self, log: &LogId) -> bool {
        self.by_log.contains_key(log)
    }

    /// How far the other has it on its disk.
    pub fn confirmed(&self, log: &LogId) -> Sequence {
        self.by_log
            .get(log)
            .map_or(Sequence(0), |stream| stream.confirmed)
    }

    /// Whether the other is there and confirming.
    pub fn is_peer_live(&self, log: &LogId, now_ms: u64) -> bool {
        let stream = self.by_log.get(log);
        stream.is_some_and(|stream| stream.is_open && now_ms < stream.heard_ms + SILENCE_MS)
    }

    /// Sends a frame that was just made, if it is the stream's next; else it is sent from the disk later.
    pub fn send_live(&mut self, node: usize, frame: &Frame, step: &mut Step<'_>) {
        if let Some(stream) = self.by_log.get_mut(&frame.log())
            && stream.is_open
            && frame.first() == stream.sent.next()
        {
            stream.sent = frame.last();
            let message = PeerMessage::Frame(frame.bytes().clone());
            to_peer(node, stream.connection, frame.log(), message, step);
        }
    }

    /// The other process is a new one: every link to the old one is gone, and it must say again how far it is. It may have
    /// lost its disk.
    pub fn peer_restarted(&mut self, own: &LogId) {
        for (log, stream) in &mut self.by_log {
            stream.is_open = false;
            stream.heard_ms = 0;
            // What the old process said last may still be on its way.
            self.connections += 1;
            stream.connection = self.connections;
            // What was acknowledged stays acknowledged; an earlier life must be there whole.
            if log != own {
                stream.confirmed = Sequence(0);
            }
        }
    }

    pub(super) fn open(&mut self, log: LogId, now_ms: u64) -> u64 {
        self.connections += 1;
        let confirmed = self.confirmed(&log);
        let stream = Stream {
            connection: self.connections,
            is_open: false,
            sent: Sequence(0),
            confirmed,
            heard_ms: now_ms,
        };
        self.by_log.insert(log, stream);
        self.connections
    }
}

/// Sends something to the other node.
pub(super) fn to_peer(from: usize, connection: u64, log: LogId, message: PeerMessage, step: &mut Step<'_>) {
    let node = 1 - from;
    let event = Event::Peer {
        node,
        connection,
        log,
        message,
    };
    step.send(Party::Node(from), Party::Node(node), event);
}

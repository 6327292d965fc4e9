//! The state of the demonstration's simulated lines: cut, one-way, lossy, delayed or slow. Commands set it, and the
//! relays read it for every datagram. Each district has one line for its WAN, and one for the link between its nodes.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::time::Instant;

pub use crate::demo::conditions::{Conditions, Line, Way};
use crate::demo::plan::{LineName, Plan};

/// The IPv4 and UDP overhead of each datagram, which counts towards the line's rate.
pub const HEADER_BYTES: u64 = 28;

/// A slow line queues what it can transmit in this time, or [`QUEUE_BYTES_MIN`] if that is more. Further datagrams are
/// dropped.
const QUEUE_TIME: Duration = Duration::from_secs(1);
const QUEUE_BYTES_MIN: u64 = 16 * 1024;

/// The state of all simulated lines. Clones share it.
#[derive(Debug, Clone)]
pub struct Lines {
    lines: Arc<BTreeMap<LineName, Mutex<Switch>>>,
}

/// The state of one line. All relays of the line share it, and so share its rate limit.
#[derive(Debug, Default)]
struct Switch {
    conditions: Conditions,
    from_home: Direction,
    to_home: Direction,
}

#[derive(Debug, Default)]
struct Direction {
    carried: Carried,
    /// When the last queued datagram will have been transmitted.
    busy_until: Option<Instant>,
}

/// The traffic that a line has carried in one direction since the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct Carried {
    /// How many datagrams the line has passed on.
    pub datagrams: u64,
    /// The total payload of those datagrams, without [`HEADER_BYTES`].
    pub bytes: u64,
    /// The bytes that were dropped because the line's queue was full.
    #[serde(default)]
    pub dropped_bytes: u64,
}

/// The traffic that a line has carried in both directions since the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct Traffic {
    /// Traffic away from the home end: the district on a WAN line, or the district's first node on a peer link.
    pub from_home: Carried,
    pub to_home: Carried,
}

// === impl Lines ===

impl Lines {
    /// Creates the lines of `plan`, all without faults.
    pub fn of(plan: &Plan) -> Self {
        let relays = plan.all_relays().into_iter();
        Self {
            lines: Arc::new(relays.map(|relay| (relay.line, Mutex::default())).collect()),
        }
    }

    /// Applies `change` to a district's WAN, and returns the new conditions. Returns `None` if there is no such
    /// district.
    pub fn set_wan(&self, district: &str, change: Line) -> Option<Conditions> {
        self.set(
            |name| matches!(name, LineName::Wan(known) if *known == district),
            change,
        )
    }

    /// Applies `change` to the link between a district's nodes, and returns the new conditions. Returns `None` unless a
    /// district of that name has several nodes.
    pub fn set_peers(&self, district: &str, change: Line) -> Option<Conditions> {
        self.set(
            |name| matches!(name, LineName::Peers(known) if *known == district),
            change,
        )
    }

    fn set(&self, is_meant: impl Fn(&LineName) -> bool, change: Line) -> Option<Conditions> {
        let mut switch = self.switch(self.lines.keys().copied().find(is_meant)?)?;
        switch.conditions = switch.conditions.with(change);
        Some(switch.conditions)
    }

    pub fn get(&self, name: LineName) -> Conditions {
        self.switch(name).map_or_default(|switch| switch.conditions)
    }

    /// Simulates sending a datagram of `bytes`, and returns when it arrives, or `None` if it is lost. `dice` is a
    /// random number below 100.
    pub(crate) fn carry(
        &self,
        name: LineName,
        way: Way,
        bytes: u64,
        dice: u8,
        now: Instant,
    ) -> Option<Instant> {
        let Some(mut switch) = self.switch(name) else {
            return Some(now);
        };
        let conditions = switch.conditions;
        if !conditions.carries(way, dice) {
            return None;
        }
        let direction = match way {
            Way::FromHome => &mut switch.from_home,
            Way::ToHome => &mut switch.to_home,
        };
        Some(direction.queue(conditions, bytes, now)? + conditions.delay())
    }

    pub fn traffic(&self, name: LineName) -> Traffic {
        self.switch(name).map_or_default(|switch| Traffic {
            from_home: switch.from_home.carried,
            to_home: switch.to_home.carried,
        })
    }

    fn switch(&self, name: LineName) -> Option<MutexGuard<'_, Switch>> {
        let switch = self.lines.get(&name)?;
        Some(switch.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

// === impl Direction ===

impl Direction {
    /// Queues a datagram, and returns when its last bit is transmitted. Returns `None` if the queue is full.
    fn queue(&mut self, conditions: Conditions, bytes: u64, now: Instant) -> Option<Instant> {
        let begins = self
            .busy_until
            .filter(|until| *until > now && conditions.has_rate());
        let begins = begins.unwrap_or(now);
        if begins - now > QUEUE_TIME.max(conditions.time_for(QUEUE_BYTES_MIN)) {
            self.carried.dropped_bytes += bytes;
            return None;
        }
        self.carried.datagrams += 1;
        self.carried.bytes += bytes;
        self.busy_until = Some(begins + conditions.time_for(bytes + HEADER_BYTES));
        self.busy_until
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_line_carries_its_rate_each_way_and_drops_what_its_queue_cannot_hold() {
        let (lines, pune, now) = (
            Lines::of(&Plan::of_directory("x".as_ref(), 0)),
            LineName::Wan("pune"),
            Instant::now(),
        );
        lines.set_wan("pune", Line::Rate(80)).unwrap();
        lines.set_wan("pune", Line::Delay(300)).unwrap();
        // With headers, each datagram has 1,000 bytes and takes a tenth of a second.
        let arrival = |way| Some((lines.carry(pune, way, 972, 0, now)? - now).as_millis());
        let arrivals: Vec<u128> = (0..30).filter_map(|_| arrival(Way::FromHome)).collect();
        assert_eq!(arrivals, (1..=17).map(|n| 300 + 100 * n).collect::<Vec<_>>());
        assert_eq!(lines.traffic(pune).from_home.dropped_bytes, 13 * 972);
        assert_eq!(arrival(Way::ToHome), Some(400));
        lines.set_wan("pune", Line::Whole).unwrap();
        assert_eq!(arrival(Way::FromHome), Some(0));
    }

    #[test]
    fn only_districts_of_several_nodes_have_a_link_to_cut() {
        let lines = Lines::of(&Plan::of_directory("x".as_ref(), 0));
        assert!(lines.set_peers("mumbai", Line::Cut).is_some());
        assert!(lines.set_peers("pune", Line::Cut).is_none());
        assert!(lines.set_wan("atlantis", Line::Cut).is_none());
        assert_eq!(lines.get(LineName::Peers("mumbai")).to_string(), "cut");
        assert_eq!(lines.get(LineName::Wan("mumbai")).to_string(), "whole");
    }
}

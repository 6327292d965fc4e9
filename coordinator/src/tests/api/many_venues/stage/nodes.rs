//! What the nodes deliver and report.

use std::collections::BTreeMap;

use cluster::{samples::PAPER, sessions::LinkOpen};
use protocol::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    epoch::Epoch,
    frame::{EncodedRecord, FrameBuilder},
    hash::Hash,
    ids::{AttemptKey, DeviceTag, Incarnation, LogId, NodeId, Sequence},
    record::{Event, Record},
    time::{Instant, When},
    watermark::Watermark,
    wire::{
        centre::{Counts, Health, Report},
        preparation::{DrillOutcome, Preparation},
    },
};
use state::Command;

use super::{DAY, MINUTE, SITTING, Stage};
use crate::tests::api::many_venues::places::{CUT, TestVenue};

impl Stage {
    /// All begin at their first node, but for those of the one venue that lacks the paper. Then each node reports.
    pub(super) async fn begin(&mut self) {
        let (mut frames, mut heads) = (Vec::new(), BTreeMap::new());
        let when = When {
            at: Instant(daemon::Clock::wall_ms(&daemon::SystemClock)),
            elapsed_ms: 0,
            error_ms: 1,
        };
        for (index, place) in self
            .places
            .iter()
            .enumerate()
            .filter(|(_, one)| !one.is("Gadchiroli", 1))
        {
            let node = self.read(|state| state.nodes_at(place.site()).next().unwrap().0);
            let mut builder = FrameBuilder::new(log_of(node), Sequence(1), Hash::ZERO);
            for (_, candidate) in self.candidates(index) {
                let event = Event::Started {
                    epoch: Epoch::first(DeviceTag(9)),
                    paper: PAPER,
                    deadline: self.now.plus_ms(130 * MINUTE),
                };
                let attempt = AttemptKey {
                    sitting: SITTING,
                    candidate,
                };
                builder.push(&EncodedRecord::new(&Record { when, attempt, event }).unwrap());
            }
            let frame = builder.finish().unwrap();
            heads.insert(node, Watermark::after(&frame));
            frames.push(frame.bytes().clone());
        }
        self.propose(frames.chunks(4).map(|frames| Command::Frames {
            frames: frames.to_vec(),
        }))
        .await;
        self.links = self
            .places
            .iter()
            .flat_map(|place| self.report(place, &heads))
            .collect();
    }

    fn report(&self, place: &TestVenue, heads: &BTreeMap<NodeId, Watermark>) -> Vec<LinkOpen> {
        let (sessions, site) = (self.cluster.running.gateway().book(), place.site());
        let (nodes, blob, roster) = self.read(|state| {
            let joined = state.nodes_at(site).filter(|(_, row)| row.contact.is_some());
            let gate = state
                .due_gate(SITTING, site)
                .or(state.gate(SITTING, site).cloned())
                .unwrap();
            (
                joined.map(|(id, _)| id).collect::<Vec<_>>(),
                gate.blob,
                gate.accommodations,
            )
        });
        let is_cut = CUT.iter().any(|(district, first)| place.is(district, *first));
        // The others stay heard, however long the test takes.
        let heard = self.now.plus_ms(if is_cut { -8 * MINUTE } else { DAY });
        let mut preparation = Preparation {
            rosters: vec![(SITTING, if place.is("Satara", 1) { Hash::ZERO } else { roster })],
            web_certificate_ends: Some(self.now.plus_ms(if place.is("Akola", 2) {
                3 * DAY
            } else {
                80 * DAY
            })),
            has_right_time: !place.is("Nashik", 3),
            ..Preparation::default()
        };
        let failed = place.is("Nagpur", 2).then_some("the second node takes over");
        preparation.drill = (!place.is("Thane", 5))
            .then(|| DrillOutcome::new(self.now.plus_ms(-DAY), nodes.clone(), failed, true));
        let (sittings, reason) = match () {
            () if place.is("Gadchiroli", 1) => (vec![], Some("1 sealed papers have not come yet")),
            () if place.is("Sangli", 1) => (
                vec![(SITTING, blob)],
                Some("the disk can hold only 90 more files"),
            ),
            () => (vec![(SITTING, blob)], None),
        };
        let health = Health {
            is_replicated: nodes.len() > 1,
            sittings,
            slow_line: None,
        };
        let linked = nodes.into_iter().filter_map(|node| {
            let checkpoint = Checkpoint {
                log: log_of(node),
                head: heads.get(&node).copied().unwrap_or_default(),
                at: heard,
            };
            let report = Report {
                checkpoint: SignedCheckpoint {
                    checkpoint,
                    signature: Vec::new(),
                },
                lag_ms: 0,
                asked_ms: 0,
                counts: Counts::default(),
                version: env!("CARGO_PKG_VERSION").into(),
            };
            sessions.reported(node, &report, heard);
            sessions.set_health(node, Some(health.clone()), self.now);
            sessions.set_preparation(node, Some(preparation.clone()), self.now);
            sessions.not_ready(node, reason.into_iter().map(str::to_owned).collect(), self.now);
            (!is_cut).then(|| sessions.opened(node, heard))
        });
        linked.collect()
    }
}

fn log_of(node: NodeId) -> LogId {
    LogId {
        node,
        incarnation: Incarnation(7),
    }
}
